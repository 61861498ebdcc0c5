// The headline, which says in one sentence whether anything needs attention.
'use strict';
const nameOf = item => item.name;
const placeOf = service => `${service.name} on ${service.member.name}`;

/** "a has been dead for 3 min". The duration is separate, so that a screen reader does not announce every second. */
function clauseAbout(items, describe, more, state) {
  const isSingle = items.length === 1, names = list => listSome(list.map(describe), more);
  if (!items.every(item => item.since)) return { text: `${names(items)} ${isSingle ? 'is' : 'are'} ${state}` };
  // The newest come first, so that old problems do not hide a new one.
  const byAge = [...items].sort((a, b) => b.since - a.since), newest = byAge[0].since, oldest = byAge.at(-1).since;
  const areTogether = newest - oldest < 30000;
  const range = [...new Set((areTogether ? [oldest] : [newest, oldest]).map(elapsed))].join(' to ');
  return {
    text: `${names(areTogether ? items : byAge)} ${isSingle ? 'has' : 'have'} been ${state}`,
    duration: items.some(item => item.at_least) ? 'at least ' + elapsed(newest) : range,
  };
}
const memberClause = (members, state) => clauseAbout(members, nameOf, 'more members', state);
const serviceClause = (services, state) => clauseAbout(services, placeOf, 'more services', state);

/** The page may still have samples from before the node restarted. */
const lastSampleWithPeers = () =>
  cluster.samples.findLast(sample => sample.alive > 1 && sample.time_ms >= cluster.node.started);
/** For how long this node has been without other members. The history covers only the last hour. */
function timeAlone() {
  const { node } = cluster, others = currentMembers().filter(member => !member.self);
  const lastContact = Math.max(0, ...others.map(member => member.since), lastSampleWithPeers()?.time_ms ?? 0);
  if (!lastContact && node.uptime_s > 3600) return 'more than 1 h';
  const isLowerBound = others.length > 0 && others.every(member => member.at_least);
  return ageOf({ since: Math.max(lastContact, node.started), at_least: isLowerBound });
}
/** Returns a label whose members are all dead, and which most of the dead members have. */
function labelOfPartition(dead) {
  const pairs = membersIn('alive', 'suspect', 'dead').flatMap(member => labelsOf(member).map(label => [label, member]));
  return [...groupBy(pairs, ([label]) => label)].find(([, group]) =>
    group.length > Math.max(2, dead.length / 2) && group.every(([, member]) => member.state === 'dead'))?.[0];
}

/** Sorts the members and services into the groups that the headline talks about. */
function survey() {
  const { node, candidates } = cluster;
  const [alive, suspect, dead] = ['alive', 'suspect', 'dead'].map(state => membersIn(state));
  const services = currentMembers().flatMap(member => member.services);
  const [critical, warning, maintained] = ['critical', 'warning', 'maintenance'].map(health =>
    services.filter(service => service.health === health && service.member.state !== 'dead'));
  const isAlone = [...alive, ...suspect].every(member => member.self);
  const leavers = membersIn('left').filter(member => !member.self && !member.at_least);
  const hasJoined = leavers.length > 0 || Boolean(lastSampleWithPeers());
  const troubles = [...node.troubles, ...(node.memory?.trouble ? [node.memory.trouble] : [])];
  if (node.load_factor > 1)
    troubles.push(`${node.name} is overloaded and has stretched its timers ${node.load_factor}x. Check its host.`);
  return {
    alive, suspect, dead, leavers, services, critical, warning, maintained, troubles, isAlone,
    impaired: alive.filter(impairmentOf),
    findings: node.alone ?? [],
    isCutOff: isAlone && dead.length > 1,
    cannotJoin: isAlone && !hasJoined && !dead.length && node.troubles.length > 0 &&
      candidates.some(candidate => candidate.last === 'refused' || candidate.last === 'called'),
  };
}
function severeClauses({ dead, critical, isCutOff, cannotJoin }) {
  const { node } = cluster, clauses = [];
  if (node.status !== 'ok') clauses.push({ text: node.name + ' is leaving the cluster' });
  else if (isCutOff) clauses.push({ text: node.name + ' has reached no other member', duration: timeAlone() });
  else if (cannotJoin) clauses.push({ text: node.name + ' has been unable to join', duration: timeAlone() });
  if (dead.length && !isCutOff) clauses.push(memberClause(dead, 'dead'));
  if (critical.length) clauses.push(serviceClause(critical, 'critical'));
  const failingMaps = (node.maps ?? []).filter(map => map.trouble || map.replication?.unavailable);
  if (failingMaps.length) clauses.push({ text: `Calls to ${listSome(failingMaps.map(nameOf))} may fail` });
  return clauses;
}
/** Adds lesser problems to the `severe` ones while the sentence is short. */
function allClauses(severe, { suspect, impaired, warning, maintained }) {
  const clauses = [...severe];
  if (suspect.length && clauses.length < 2) clauses.push(memberClause(suspect, 'suspect'));
  if (impaired.length && clauses.length < 2)
    clauses.push(memberClause(impaired.map(({ name }) => ({ name })), 'impaired'));
  if (warning.length && !severe.length) clauses.push(serviceClause(warning, 'in a warning state'));
  if (maintained.length && !clauses.length) clauses.push(serviceClause(maintained, 'in maintenance'));
  return clauses;
}
function detailLines(isSevere, { dead, impaired, services, critical, warning, troubles, findings, isCutOff }) {
  const { node } = cluster, lines = [];
  const addSome = (texts, limit, noun) => {
    lines.push(...texts.slice(0, limit));
    if (texts.length > limit) lines.push(`"peerkit-node status" lists ${plural(texts.length - limit, noun)}.`);
  };
  const label = dead.length > 0 && !isCutOff && labelOfPartition(dead);
  if (label) lines.push(`All members with ${label} are dead. The network may be partitioned.`);
  if (isCutOff && node.status === 'ok')
    lines.push(`It has declared ${listSome(dead.map(nameOf))} dead. Check the network of ${node.name} first.`);
  lines.push(...impaired.slice(0, 3).map(member => `${member.name} ${impairments[member.impairment]}.`));
  const unusable = [...groupBy(services, nameOf)]
    .filter(([, instances]) => !instances.some(instance => instance.usable)).map(([name]) => name);
  if (unusable.length) lines.push(`${listSome(unusable)} ${unusable.length > 1 ? 'have' : 'has'} no usable instance.`);
  const explained = (isSevere ? critical : warning).filter(service => service.reason);
  lines.push(...explained.slice(0, 3).map(service => `${placeOf(service)}: ${truncate(service.reason, 200)}`));
  addSome(troubles, 3, 'more problem');
  addSome(findings, 8, 'more finding');
  return lines;
}

/** Returns the headline's `level`, `clauses` and `details`, and whether to suggest starting a second node. */
function assess() {
  const { node } = cluster;
  if (link.lockReason) return { level: 'warn', clauses: [{ text: link.lockReason }], details: [] };
  if (!node) return { level: 'lost', clauses: [{ text: 'No connection to the node' }], details: [] };
  if (link.isLost) {
    return {
      level: 'lost',
      clauses: [{ text: 'No connection to ' + node.name, duration: formatDuration(Date.now() - link.answeredAt) }],
      details: [`Everything below is from ${formatTime(link.answeredAt)} and may be out of date. Trying to reconnect.`],
    };
  }
  const facts = survey(), { alive, dead, leavers, services, troubles, findings } = facts;
  const severe = severeClauses(facts), clauses = allClauses(severe, facts);
  const details = detailLines(severe.length > 0, facts);
  const isLone = facts.isAlone && !dead.length && !facts.cannotJoin && node.status === 'ok';
  const verdict = (level, text) => ({ level, clauses: text ? [{ text }] : clauses, details, isLone });
  if (clauses.length) return verdict(severe.length ? 'bad' : 'warn');
  if (isLone && leavers.length) {
    const names = listSome(leavers.map(nameOf), 'more members'), verb = leavers.length > 1 ? 'have' : 'has';
    return verdict(details.length ? 'warn' : 'lone', `${node.name} is alone because ${names} ${verb} left`);
  }
  if (troubles.length) return verdict('warn', `${node.name} reports ${plural(troubles.length, 'problem')}`);
  if (isLone && findings.length) return verdict('warn', node.name + ' is alone');
  if (isLone && node.alone) details.push('It has no discovery source, so it waits to be contacted.');
  if (isLone) return verdict('lone', node.name + ' is running and is the only member');
  const aboutServices = services.length ? ' and no service is critical' : '';
  return verdict('well', `All is well: ${alive.length} members are alive${aboutServices}`);
}

const shellQuoted = word => (/^[\w.:=,/-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
function secondNodeCommand() {
  const { node } = cluster, endpoint = cluster.members.get(node.id)?.endpoint ?? '', port = +endpoint.split(':').at(-1);
  const words = ['peerkit-node', '--name', node.name === 'second' ? 'third' : 'second'];
  words.push('--port', String(port > 0 && port < 65535 ? port + 1 : 0), '--peers', port ? endpoint : 'HOST:PORT');
  if (node.network && node.network !== 'peerkit') words.push('--network', node.network);
  words.push(...(node.open ? ['--open-network'] : ['--network-key-file', 'KEY_FILE']));
  return words.map(shellQuoted).join(' ');
}
$('copy').hidden = !navigator.clipboard;
$('copy').onclick = async () => {
  await navigator.clipboard.writeText($('command').textContent);
  $('copy').textContent = 'Copied';
  setTimeout(() => ($('copy').textContent = 'Copy'), 2000);
};

const icon = document.querySelector('link[rel=icon]'), plainIcon = icon.href;
function showInTab(level, headline) {
  const status = level === 'well' ? membersIn('alive').length + ' alive' : headline;
  const title = `${status} \u00b7 ${$('title').textContent}`;
  if (document.title !== title) document.title = title;
  const tinted = plainIcon.replaceAll('0d9488', { lost: '888888', bad: 'dc2626', warn: 'd97706' }[level] ?? '0d9488');
  if (icon.href !== tinted) icon.href = tinted;
}
function showSummary() {
  if (!cluster.node && !link.isLost && !link.lockReason) return;
  const { level, clauses, details, isLone } = assess(), headline = clauses.map(clause => clause.text).join('; ');
  document.body.classList.toggle('lost', link.isLost && !link.lockReason);
  $('summary').className = 'summary is-' + level;
  const timed = clauses.map(({ text, duration }) => (duration ? `${text} for ${duration}` : text));
  render($('sentence'), timed.join('; ') + '.', withWholeNames);
  setText($('spoken'), headline);
  render($('details'), details, lines => lines.map(line => prose('li', line)));
  setText($('link'), link.lockReason ? 'locked' : link.isLost ? 'not connected' : 'live');
  $('link').className = 'state ' + (link.lockReason ? 'left' : link.isLost ? 'dead' : 'alive');
  $('login').hidden = !link.lockReason;
  showInTab(level, headline);
  $('lone').hidden = !isLone;
  if (!isLone) return;
  setText($('command'), secondNodeCommand());
  $('key-file').hidden = cluster.node.open;
}
