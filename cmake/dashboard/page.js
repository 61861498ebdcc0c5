'use strict';
const $ = id => document.getElementById(id);
// Members choose their names, labels and reasons, so the script writes only text, never markup.
const make = (tag, text = '', name = '') =>
  Object.assign(document.createElement(tag), { textContent: text, className: name });
/** Writes only if the text differs, so that a selection survives and a screen reader does not repeat it. */
const write = (element, text) => {
  if (element.textContent !== text) element.textContent = text;
};
/** Replaces the children of `element` only if `data` has changed. */
const fill = (element, data, children) => {
  const shown = JSON.stringify(data);
  if (element.shown !== shown) element.replaceChildren(...children(data));
  element.shown = shown;
};
const span = ms => {
  const s = Math.max(0, Math.floor(ms / 1000));
  const [size, unit] = s < 60 ? [1, 's'] : s < 3600 ? [60, 'min'] : s < 172800 ? [3600, 'h'] : [86400, 'days'];
  return Math.floor(s / size) + ' ' + unit;
};
const timeFormat = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const dayFormat = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });
const clock = ms => timeFormat.format(ms);
const moment = ms => (dayFormat.format(ms) === dayFormat.format(Date.now()) ? '' : dayFormat.format(ms) + ' ') +
  clock(ms);
const scaled = (n, units, base = 1000) => {
  const power = n < base ? 0 : n < base ** 2 ? 1 : n < base ** 3 || !units[3] ? 2 : 3, value = n / base ** power;
  return +value.toFixed(power && value < 10 ? 1 : 0) + ' ' + units[power];
};
const trip = us => (us === undefined ? '\u2013' : scaled(us, ['\u00b5s', 'ms', 's']));
const bytes = n => scaled(n, ['B/s', 'kB/s', 'MB/s']);
const count = (n, noun) => n + ' ' + noun + (n === 1 ? '' : 's');
/** "a", "a and b", or "a, b, c and 7 more". */
const listed = (names, more = 'more') => {
  const all = names.length > 4 ? [...names.slice(0, 3), names.length - 3 + ' ' + more] : names;
  return all.length < 2 ? all.join('') : all.slice(0, -1).join(', ') + ' and ' + all.at(-1);
};
const collator = new Intl.Collator(undefined, { numeric: true });
const compare = (a, b) => (typeof a === 'string' ? collator.compare(a, b) : a < b ? -1 : a > b ? 1 : 0);
const groupBy = (list, keyOf) => {
  const groups = new Map();
  for (const one of list) (groups.get(keyOf(one)) || groups.set(keyOf(one), []).get(keyOf(one))).push(one);
  return groups;
};
/** Runs `draw` once for all calls that come together, and less often if it takes long. */
const soon = draw => {
  let due = 0, wait = 30;
  return () => {
    due ||= setTimeout(() => {
      const begin = performance.now();
      due = 0;
      draw();
      wait = Math.max(30, Math.min(2000, 4 * (performance.now() - begin)));
    }, wait);
  };
};

// ---- State ----
const states = ['alive', 'suspect', 'dead', 'left'];
const impairments = {
  stalling: 'keeps stalling', lossy: 'loses most of its packets', flapping: 'keeps becoming unreachable',
};
let node = null; // the last answer of `health`, with the candidates
let cursor = ''; // of the last answer of `changes`
let members = new Map(); // by id, in the order of their names
let order = [], samples = [], chosen = '';
const link = {
  lost: false,
  locked: '', // why the page is asking for the token
  changed: true, // an event has made the members out of date
  history: false, // the node has sent its past samples
  asked: 0, // when the running read began; 0 if there is none
  ended: 0, // when the last read ended
  pause: 0, // the least time between two reads, in milliseconds
  answered: 0, // when a read last succeeded
  streamed: 0, // when the event stream was opened or last sent something
};
const inState = (...wanted) => [...members.values()].filter(m => wanted.includes(m.state));
const labelOf = (m, key) => (Object.hasOwn(m.labels, key) ? m.labels[key] : undefined);
/** Durations stop growing when the connection is lost: the page does not know what has happened since. */
const age = since => span((link.lost ? link.answered : Date.now()) - since);

/** Browsers that block storage throw on access; the token then lasts until the page is reloaded. */
const stored = use => {
  try {
    return use(sessionStorage);
  } catch {
    return null;
  }
};
let token = stored(storage => storage.getItem('peerkit-token'));
async function request(path, signal, headers = {}) {
  const sent = token;
  if (sent) headers.Authorization = 'Bearer ' + sent;
  const answer = await fetch(path, { cache: 'no-store', signal, headers });
  // `health` also has this header if it leaves out its details.
  if (!answer.headers.get('WWW-Authenticate')?.includes('Bearer realm="peerkit"')) return answer;
  if (sent === token) lock();
  throw new Error();
}
function lock() {
  if (link.locked) return;
  link.locked = token ? 'The node does not accept this token' : 'This node requires its API token';
  token = null;
  stored(storage => storage.removeItem('peerkit-token'));
  stream?.abort();
  showAll();
  $('token').focus();
}
$('login').onsubmit = e => {
  e.preventDefault();
  token = $('token').value.trim();
  $('token').value = '';
  stored(storage => storage.setItem('peerkit-token', token));
  Object.assign(link, { locked: '', changed: true, ended: 0 });
  follow();
  watch();
};
async function get(path, headers) {
  const answer = await request(path, AbortSignal.timeout(20000), headers);
  // `health` answers 503 while the node leaves.
  if (!answer.ok && !(answer.status === 503 && path === 'health')) throw new Error();
  return answer.json();
}
/** The node counts in whole seconds; keeping the earlier result stops the shown time from jumping. */
const began = (seconds, before) => {
  const since = Date.now() - seconds * 1000;
  return Math.abs(since - before) < 2000 ? Math.min(since, before) : since;
};
function take(health, changes) {
  const details = new Map(changes.services.map(s => [s.id + s.name, s]));
  let reorders = changes.complete;
  for (const m of changes.members) {
    const before = members.get(m.id);
    reorders ||= before?.name !== m.name;
    m.since = began(m.in_state_s, before?.since);
    m.services = (m.state === 'left' ? [] : m.services).map(s => {
      const health = m.state === 'dead' ? 'critical' : s.health, more = details.get(m.id + s.name);
      const known = m.state !== 'dead' && more?.health === health, reason = known ? more.reason : '';
      const since = known ? began(more.since_s, before?.services.find(b => b.name === s.name)?.since) : 0;
      const usable = more?.usable ?? health !== 'critical', planned = /^maintenance(?:$|: (.*))/.exec(reason ?? '');
      if (planned) return { ...s, member: m, health: 'maintenance', since, reason: planned[1] ?? '', usable };
      return { ...s, member: m, health, since, reason, usable };
    });
  }
  if (changes.complete) members.clear();
  for (const id of changes.removed) members.delete(id);
  for (const m of changes.members) members.set(m.id, m);
  if (reorders) members = new Map([...members].sort(([, a], [, b]) => compare(a.name, b.name)));
  cursor = changes.cursor;
  health.started = began(health.uptime_s, node?.started);
  health.candidates = changes.candidates ?? node.candidates;
  node = health;
}
async function readHistory() {
  const past = (await get('history')).samples;
  // Samples of the event stream can arrive before this answer, which then contains them as well.
  samples = [...past, ...samples.filter(s => s.time_ms > (past.at(-1)?.time_ms ?? 0))];
  link.history = true;
  drawCharts();
}
/** The ring has arrows between a few members. Among many, only the chosen one has them. */
async function readOrder() {
  if (members.size < groupedFrom) return (await get('probes')).order;
  return chosen ? (await get('probes?around=' + chosen)).order : [];
}
/** Events only cause a new read. Their own copy of a member can be old, because the node repeats past events. */
async function read() {
  link.asked = Date.now();
  link.changed = false;
  try {
    const since = cursor && '?since=' + cursor;
    take(...await Promise.all([get('health', { Prefer: 'return=minimal' }), get('changes' + since)]));
    order = await readOrder();
    readTopics();
    link.pause = 250 + members.size;
    link.answered = Date.now();
    // A stream that hung can stay open for ever without another event.
    if (link.lost || link.answered - link.streamed > 15000) follow();
    link.lost = false;
    showAll();
  } catch {
    link.pause = 1000;
    lose();
  }
  link.ended = Date.now();
  link.asked = 0;
}
function lose() {
  if (link.lost || link.locked) return;
  link.lost = true;
  showAll();
}
/** A node that hangs closes no connection, so the page asks it regularly and limits the time for the answer. */
function watch() {
  if (link.locked) return;
  const now = Date.now(), idle = Math.abs(now - link.ended);
  // The second condition is true after the computer has slept.
  if ((link.asked && now - link.asked > 3000 + members.size) || (node && now - link.answered > 12000 + 3 * link.pause))
    lose();
  if (!link.asked && idle >= link.pause + (link.changed || link.lost ? 0 : 1500)) read();
}
let stream = null, lastEvent = [];
const handlers = {
  event(what) {
    if (noteEvent(what) || what.event === 'updated' || what.key?.startsWith('peerkit/health/')) link.changed = true;
  },
  message: m => note({ time: m.time, kind: 'message', text: `${m.topic} from ${m.from}: ${m.payload}` }),
  log: what => note({ time: what.time, kind: what.level, text: what.message, folds: true }),
  hidden: what => hint(what.text),
  sample(sample) {
    // The clock of the node can go back.
    samples = [...samples.filter(s => s.time_ms < sample.time_ms), sample].slice(-720);
    drawCharts();
  },
};
function dispatch({ id, event, data }) {
  if (!Object.hasOwn(handlers, event)) return;
  link.streamed = Date.now();
  if (id) {
    const [run, number] = id.split('-');
    if (run === lastEvent[0] && +number <= lastEvent[1]) return;
    lastEvent = [run, +number];
  }
  handlers[event](JSON.parse(data));
  watch(); // the timers of a tab in the background run only once a minute
}
/** Reads server-sent events with fetch, because EventSource cannot send the token in a header. */
async function readEvents(signal, resumes) {
  const answer = await request('events', signal, resumes ? { 'Last-Event-ID': lastEvent.join('-') } : {});
  if (!answer.ok) return hint('The event stream is disconnected. Retrying.');
  $('hidden').hidden = true;
  const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = '', part; !(part = await reader.read()).done;) {
    const blocks = (rest + part.value).split('\n\n');
    rest = blocks.pop();
    for (const block of blocks)
      dispatch(Object.fromEntries(block.split('\n').map(line => /^(\w*):? ?(.*)/s.exec(line).slice(1))));
  }
}
async function follow() {
  stream?.abort();
  const { signal } = (stream = new AbortController());
  link.streamed = Date.now();
  readHistory().catch(() => {});
  for (let resumes = false; !signal.aborted; resumes = lastEvent.length > 0) {
    await readEvents(signal, resumes).catch(() => {});
    if (!signal.aborted) link.changed = true;
    await new Promise(resolve => setTimeout(resolve, 1000));
  }
}
function hint(text) {
  $('hidden').textContent = text;
  $('hidden').hidden = false;
}

/** "a has been dead for 3 min", in two parts. The second one is empty if the node reports no time. */
function clause(all, nameOf, more, what) {
  const one = all.length === 1, names = list => listed(list.map(nameOf), more);
  if (!all.every(item => item.since)) return [`${names(all)} ${one ? 'is' : 'are'} ${what}`, ''];
  // The newest come first, so that old problems do not hide a new one.
  const newest = [...all].sort((a, b) => b.since - a.since), times = [newest[0].since, newest.at(-1).since];
  const together = times[0] - times[1] < 30000;
  return [
    `${names(together ? all : newest)} ${one ? 'has' : 'have'} been ${what}`,
    ' for ' + [...new Set(times.slice(together ? 1 : 0).map(age))].join(' to '),
  ];
}
/** For how long this node has been without other members. The history shows only the last hour. */
function timeAlone() {
  const others = [...members.values()].filter(m => !m.self).map(m => m.since);
  const last = Math.max(0, ...others, samples.findLast(s => s.alive > 1)?.time_ms ?? 0);
  return !last && node.uptime_s > 3600 ? 'more than 1 h' : age(Math.max(last, node.started));
}
/** A label whose members are all dead, and which most of the dead members have. */
function deadLabel(dead) {
  const present = groupBy(inState('alive', 'suspect', 'dead').flatMap(m => Object.entries(m.labels).map(l => [l, m])),
    ([label]) => label.join('='));
  return [...present].find(([, all]) => all.length > Math.max(2, dead.length / 2) &&
    all.every(([, m]) => m.state === 'dead'))?.[0];
}
function assess() {
  if (link.locked) return { level: 'warn', clauses: [[link.locked]], details: [] };
  if (link.lost) {
    if (!node) return { level: 'lost', clauses: [['No connection to the node', '']], details: [] };
    return {
      level: 'lost',
      clauses: [['No connection to ' + node.name, ' for ' + span(Date.now() - link.answered)]],
      details: [`Everything below is from ${moment(link.answered)} and may be out of date. Trying to reconnect.`],
    };
  }
  const [alive, suspect, dead] = states.map(s => inState(s)), clauses = [], details = [];
  const name = m => m.name, place = s => `${s.name} on ${s.member.name}`;
  const services = [...members.values()].flatMap(m => m.services);
  const [critical, warning, maintained] = ['critical', 'warning', 'maintenance'].map(health =>
    services.filter(s => s.health === health && s.member.state !== 'dead'));
  const alone = ![...alive, ...suspect].some(m => !m.self);
  const failed = alone && node.troubles.length > 0 &&
    node.candidates.some(c => c.last === 'refused' || c.last === 'called');
  if (node.status !== 'ok') clauses.push([node.name + ' is leaving the cluster', '']);
  else if (alone && dead.length > 1) {
    clauses.push([node.name + ' has reached no other member', ' for ' + timeAlone()]);
    details.push(`It has declared ${listed(dead.map(name))} dead. Check the network of ${node.name} first.`);
  } else if (failed && !dead.length) {
    clauses.push([node.name + ' has been unable to join', ' for ' + timeAlone()]);
  }
  if (dead.length && !(alone && dead.length > 1)) {
    clauses.push(clause(dead, name, 'more members', 'dead'));
    const label = deadLabel(dead);
    if (label) details.push(`All members with ${label} are dead. The network may be partitioned.`);
  }
  if (critical.length) clauses.push(clause(critical, place, 'more services', 'critical'));
  const failing = (node.maps ?? []).filter(m => m.trouble || m.replication?.unavailable).map(name);
  if (failing.length) clauses.push([`Calls to ${listed(failing)} may fail`]);
  const severe = clauses.length > 0;
  if (suspect.length && clauses.length < 2) clauses.push(clause(suspect, name, 'more members', 'suspect'));
  const impaired = alive.filter(m => m.impairment);
  if (impaired.length && clauses.length < 2) {
    clauses.push(clause(impaired.map(m => ({ name: m.name })), name, 'more members', 'impaired'));
  }
  details.push(...impaired.slice(0, 3).map(m => `${m.name} ${impairments[m.impairment]}.`));
  if (warning.length && !severe) clauses.push(clause(warning, place, 'more services', 'in a warning state'));
  if (maintained.length && !clauses.length) clauses.push(clause(maintained, place, 'more services', 'in maintenance'));
  const gone = [...groupBy(services, name)].filter(([, all]) => !all.some(s => s.usable)).map(([key]) => key);
  if (gone.length) details.push(`${listed(gone)} ${gone.length > 1 ? 'have' : 'has'} no usable instance.`);
  const explained = (severe ? critical : warning).filter(s => s.reason);
  details.push(...explained.slice(0, 3).map(s => `${place(s)}: ${s.reason}`));
  const troubles = [...node.troubles, ...(node.memory?.trouble ? [node.memory.trouble] : [])];
  if (node.load_factor > 1) {
    troubles.push(`${node.name} is overloaded and has stretched its timers ${node.load_factor}x. Check its host.`);
  }
  details.push(...troubles.slice(0, 3));
  if (troubles.length > 3) details.push(`"peerkit-node status" lists ${count(troubles.length - 3, 'more problem')}.`);
  const findings = node.alone ?? [];
  details.push(...findings.slice(0, 8));
  if (findings.length > 8) details.push(`"peerkit-node status" lists ${count(findings.length - 8, 'more finding')}.`);
  if (!clauses.length && troubles.length) clauses.push([`${node.name} reports ${count(troubles.length, 'problem')}`]);
  const lone = alone && !dead.length && !failed && node.status === 'ok';
  if (clauses.length) return { level: severe ? 'bad' : 'warn', clauses, details, lone };
  if (lone && findings.length) return { level: 'warn', clauses: [[node.name + ' is alone']], details, lone };
  if (lone && node.alone) details.push('It has no discovery source, so it waits to be contacted.');
  if (lone) return { level: 'lone', clauses: [[node.name + ' is running and is the only member']], details, lone };
  const served = services.length ? ' and no service is critical' : '';
  return { level: 'well', clauses: [[`All is well: ${alive.length} members are alive${served}`]], details };
}
const quoted = word => (/^[\w.:=,/-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
function secondNode() {
  const here = members.get(node.id)?.endpoint ?? '', port = +here.split(':').at(-1);
  const words = ['peerkit-node', '--name', node.name === 'second' ? 'third' : 'second'];
  words.push('--port', String(port > 0 && port < 65535 ? port + 1 : 0), '--peers', port ? here : 'HOST:PORT');
  if (node.network && node.network !== 'peerkit') words.push('--network', node.network);
  words.push(...(node.open ? ['--open-network'] : ['--network-key-file', 'KEY_FILE']));
  return words.map(quoted).join(' ');
}
const icon = document.querySelector('link[rel=icon]'), plainIcon = icon.href;
function showSummary() {
  if (!node && !link.lost && !link.locked) return;
  const { level, clauses, details, lone } = assess(), timeless = clauses.map(c => c[0]).join('; ');
  document.body.classList.toggle('lost', link.lost && !link.locked);
  $('summary').className = 'summary is-' + level;
  write($('sentence'), clauses.map(c => c.join('')).join('; ') + '.');
  write($('spoken'), timeless);
  fill($('details'), details, all => all.map(text => make('li', text)));
  write($('link'), link.locked ? 'locked' : link.lost ? 'not connected' : 'live');
  $('link').className = 'state ' + (link.locked ? 'left' : link.lost ? 'dead' : 'alive');
  $('login').hidden = !link.locked;
  const title = `${level === 'well' ? inState('alive').length + ' alive' : timeless} \u00b7 ${$('title').textContent}`;
  if (document.title !== title) document.title = title;
  const tinted = plainIcon.replaceAll('0d9488', { lost: '888888', bad: 'dc2626', warn: 'd97706' }[level] ?? '0d9488');
  if (icon.href !== tinted) icon.href = tinted;
  $('lone').hidden = !lone;
  if (!lone) return;
  write($('command'), secondNode());
  $('key-file').hidden = node.open;
}
function showAll() {
  $('cluster').hidden = !node || !!link.locked;
  if (node) {
    write($('title'), node.network || 'peerkit');
    write($('about'), 'seen by ' + node.name + (node.open ? ', open network' : ''));
    showMembers();
    showMaps();
    showFound();
    explain();
  }
  showSummary();
}

// ---- Members ----
const mostRows = 500, rows = new Map();
let sort = { by: 'state', down: false }, only = '', onlyService = '';
// How this node reaches a live member, unless it does so directly.
const relayName = id => [...members.values()].find(m => m.id.startsWith(id))?.name ?? id;
const detour = m => (m.state === 'alive' || m.state === 'suspect') &&
  (m.relay ? 'through ' + relayName(m.relay) : m.path === 'none' && 'no path');
const impairmentOf = m => m.state === 'alive' && m.impairment;
const stateWord = m => (link.lost && m.state !== 'left' ? 'was ' : '') + (impairmentOf(m) || m.state);
const stateClass = m => 'state ' + (impairmentOf(m) ? 'suspect' : m.state);
const healthWord = s => (s.health === 'unknown' ? 'no check' : s.health);
const serviceName = s => s.name + (s.port ? ':' + s.port : '');
const labelsOf = m => Object.entries(m.labels).map(label => label.join('='));
const searched = m =>
  [m.name, m.id, m.endpoint, m.state, m.impairment, m.version, ...labelsOf(m), ...m.roles,
    ...m.services.map(s => serviceName(s) + ' ' + healthWord(s))].join(' ').toLowerCase();
const has = (m, health) => m.services.some(s => s.health === health);
const urgency = m =>
  [m.state === 'dead', m.state === 'suspect' || Boolean(impairmentOf(m)), has(m, 'critical'), has(m, 'warning'),
    m.state === 'alive', true].indexOf(true);
const sortKey = {
  name: m => m.name,
  state: urgency,
  since: m => -m.since,
  version: m => m.version,
  endpoint: m => m.endpoint,
  trip: m => m.round_trip_us ?? Infinity,
};
const serviceTags = all =>
  all.flatMap(([name, health, word, reason]) => {
    const tag = make('span', name + ' ', 'service');
    tag.append(make('span', word + (reason ? ': ' + reason : ''), health));
    return [tag, ' '];
  });
function rowOf(m) {
  if (!rows.has(m.id)) {
    const row = make('tr');
    row.dataset.id = m.id;
    row.append(...['name', '', 'wider', 'wraps', 'wider version', 'wraps widest', 'wider', 'widest right']
      .map(name => make('td', '', name)));
    row.cells[0].append(Object.assign(make('button'), { tabIndex: -1 }), make('small'));
    row.cells[1].append(make('span'));
    rows.set(m.id, row);
  }
  const row = rows.get(m.id), [name, state, since, services, version, labels, address, roundTrip] = row.cells;
  row.className = ['is-bad', 'is-warn', 'is-bad', 'is-warn', '', ''][urgency(m)] + (m.id === chosen ? ' chosen' : '');
  write(name.firstChild, m.name);
  write(name.lastChild, m.self ? ' this node' : '');
  write(state.firstChild, stateWord(m));
  state.firstChild.className = stateClass(m);
  write(since, age(m.since));
  fill(services, m.services.map(s => [serviceName(s), s.health, healthWord(s), s.reason]), serviceTags);
  write(version, m.version);
  fill(labels, labelsOf(m), all => all.flatMap(label => [make('span', label, 'tag'), ' ']));
  write(address, detour(m) || m.endpoint);
  write(roundTrip, trip(m.state === 'dead' || m.state === 'left' ? undefined : m.round_trip_us));
  return row;
}
function showFilters(all) {
  for (const button of $('states').children) {
    const state = button.dataset.state, n = inState(state).length;
    write(button.firstChild, String(n));
    button.firstChild.className = n ? state : '';
    button.setAttribute('aria-pressed', state === only);
  }
  const offered = [...groupBy(all.flatMap(m => m.services), s => s.name)]
    .map(([name, list]) => ({ name, usable: list.filter(s => s.usable).length, all: list.length }))
    .sort((a, b) => a.usable / a.all - b.usable / b.all || compare(a.name, b.name)).slice(0, 8);
  if (!offered.some(s => s.name === onlyService)) onlyService = '';
  const focused = document.activeElement.dataset.service;
  fill($('services'), offered, () => offered.map(s => {
    const button = make('button', s.name + ' ');
    button.dataset.service = s.name;
    button.append(make('b', `${s.usable} of ${s.all}`, !s.usable ? 'dead' : s.usable < s.all ? 'suspect' : 'alive'),
      ' usable');
    return button;
  }));
  for (const button of $('services').children) {
    button.setAttribute('aria-pressed', button.dataset.service === onlyService);
    if (button.dataset.service === focused) button.focus({ preventScroll: true });
  }
}
const showMembers = soon(() => {
  const all = [...members.values()], words = $('search').value.toLowerCase().split(/\s+/).filter(Boolean);
  showFilters(all);
  const matching = all.filter(m => (!only || m.state === only) && words.every(w => searched(m).includes(w)) &&
    (!onlyService || m.services.some(s => s.name === onlyService)));
  matching.sort((a, b) => compare(sortKey[sort.by](a), sortKey[sort.by](b)) * (sort.down ? -1 : 1));
  const wanted = matching.slice(0, mostRows).map(rowOf), body = $('members'), focused = document.activeElement;
  let next = body.firstChild;
  for (const row of wanted) {
    if (row === next) next = next.nextSibling;
    else body.insertBefore(row, next);
  }
  while (body.rows.length > wanted.length) body.lastChild.remove();
  for (const [id, row] of rows) if (!row.isConnected) rows.delete(id);
  // A row loses the focus when it moves.
  if (focused !== document.activeElement && body.contains(focused)) focused.focus({ preventScroll: true });
  if (wanted.length && !body.querySelector('[tabindex="0"]')) wanted[0].querySelector('button').tabIndex = 0;
  $('no-match').hidden = wanted.length > 0;
  write($('shown'), wanted.length === all.length ? String(all.length) : `${wanted.length} of ${all.length}` +
    (matching.length > mostRows ? '; filter to see the others' : ''));
  drawRing();
});
$('filters').onclick = e => {
  const { state, service } = e.target.closest('button')?.dataset ?? {};
  if (state) only = only === state ? '' : state;
  if (service) onlyService = onlyService === service ? '' : service;
  showMembers();
};
for (const column of document.querySelectorAll('th[data-by]'))
  column.firstChild.onclick = () => {
    sort = { by: column.dataset.by, down: sort.by === column.dataset.by && !sort.down };
    document.querySelector('th[aria-sort]').removeAttribute('aria-sort');
    column.setAttribute('aria-sort', sort.down ? 'descending' : 'ascending');
    showMembers();
  };
$('search').oninput = showMembers;
$('members').onclick = e => {
  if (getSelection().isCollapsed || e.target.matches('button')) choose(e.target.closest('tr').dataset.id);
};

// ---- One member ----
function focusRow(row) {
  if (!row) return;
  $('members').querySelector('[tabindex="0"]')?.setAttribute('tabindex', -1);
  Object.assign(row.querySelector('button'), { tabIndex: 0 }).focus();
}
function choose(id) {
  if (!id && $('detail').contains(document.activeElement)) focusRow(rows.get(chosen));
  if (id !== chosen) $('why').textContent = '';
  if (id !== chosen && members.size >= groupedFrom) {
    order = [];
    link.ended = 0; // read its neighbours now
  }
  chosen = id;
  $('detail').hidden = !id;
  explain();
  showMembers();
}
async function explain() {
  if (!chosen) return;
  const m = members.get(chosen);
  if (!m) return choose('');
  write($('who'), m.name);
  write($('who-state'), stateWord(m));
  $('who-state').className = stateClass(m);
  const at = order.length > 1 ? order.indexOf(m.id) : -1;
  const neighbour = step => at >= 0 && members.get(order.at((at + step) % order.length))?.name;
  const found = node.candidates.find(c => c.id === m.id || c.addresses.includes(m.endpoint));
  const service = s => `${serviceName(s)} ${healthWord(s)}` +
    (s.since && s.health !== 'unknown' ? ' since ' + moment(s.since) : '') + (s.reason ? ': ' + s.reason : '');
  const facts = [
    ['Not live', link.lost && `No connection; this is from ${moment(link.answered)}.`],
    ['Since', moment(m.since)],
    ['Services', m.services.map(service).join('\n')],
    ['Version', m.version],
    ['Addresses', m.addresses.join('\n') || m.endpoint],
    ['Path', detour(m) && detour(m) + (m.relay ? '' : '. Enable relaying on a member that all others can reach.')],
    ['Round trip', m.state !== 'dead' && m.round_trip_us && trip(m.round_trip_us)],
    ['Labels', labelsOf(m).join('\n')],
    ['Roles', m.roles.join(', ')],
    ['Capabilities', m.capabilities.join(', ')],
    ['Probes', neighbour(1)],
    ['Probed by', neighbour(-1)],
    ['Found by', !m.self && (found ? sources(found) : 'gossip')],
    ['Id', m.id],
    ['If it is gone', m.state === 'dead' && 'peerkit-node force-leave ' + m.id.slice(0, 16)],
  ];
  fill($('facts'), facts.filter(f => f[1]), all => all.flatMap(([name, text]) => [make('dt', name), make('dd', text)]));
  if (link.lost) return;
  const why = await get('members?explain=' + m.id).catch(() => ({}));
  if (chosen === m.id) write($('why'), why.text ?? '');
}
$('close').onclick = () => choose('');
document.onkeydown = e => {
  if (e.ctrlKey || e.metaKey || e.altKey) return;
  const row = e.target.closest('#members tr'), body = $('members');
  if (e.key === 'Escape') return choose('');
  if (e.key === '/' && !e.target.matches('input, select')) {
    e.preventDefault();
    return $('search').focus();
  }
  const moves = row
    ? { ArrowDown: row.nextSibling, ArrowUp: row.previousSibling, Home: body.firstChild, End: body.lastChild }
    : { ArrowDown: e.target === $('search') && body.firstChild };
  if (!moves[e.key]) return;
  e.preventDefault();
  focusRow(moves[e.key]);
  if (chosen) choose(moves[e.key].dataset.id);
};
$('copy').hidden = !navigator.clipboard;
$('copy').onclick = async () => {
  await navigator.clipboard.writeText($('command').textContent);
  $('copy').textContent = 'Copied';
  setTimeout(() => ($('copy').textContent = 'Copy'), 2000);
};

// ---- Events ----
const events = [];
const routine = ['discovery-started', 'discovery-found', 'peer-found', 'peer-named', 'peers-recalled', 'listening',
  'announced', 'address-observed'];
const ofMembers = ['up', 'suspected', 'refuted', 'dead', 'left', 'removed'];
const shades = new Map(Object.entries({
  alive: ['up', 'refuted', 'joined', 'cluster-merged'],
  suspect: ['suspected', 'self-refuted', 'join-failed', 'discovery-failed', 'refused', 'datagrams-blocked',
    'unreachable-address', 'lagged', 'broadcasts-lost', 'warning'],
  dead: ['dead', 'conflict', 'isolated', 'error'],
  left: ['left', 'removed'],
}).flatMap(([shade, kinds]) => kinds.map(kind => [kind, shade])));
/** Returns false for an event that the page does not list. */
function noteEvent(what) {
  const { time, event: kind, name } = what;
  if (routine.includes(kind) || what.key?.startsWith('peerkit/')) return false;
  if (kind === 'updated') {
    const named = text => (text.includes(` on ${name} `) ? text : `${name}: ${text}`);
    for (const text of what.changes ?? []) note({ time, kind, text: named(text) });
    return true;
  }
  if (kind === 'joined' || kind === 'isolated') {
    note({ time, kind, text: kind === 'joined' ? 'this node has reached other members' : 'no other member is alive' });
    return true;
  }
  const text = kind.endsWith('-failed') && what.error
    ? [what.endpoint, what.error.replace(/^\w+: /, '')].filter(Boolean).join(': ')
    : what.text.replace(/^\S+\s*/, '').replace(/ \[[0-9a-f]{16}\]/, '');
  const ofMember = ofMembers.includes(kind);
  note({ time, kind, text, name: ofMember && name, folds: !ofMember });
  return !kind.startsWith('entry-');
}
/** An event that `folds` replaces an earlier one with the same text, and counts it. */
function note(event) {
  const at = event.folds ? events.findIndex(e => e.kind === event.kind && e.text === event.text) : -1;
  const before = at < 0 ? null : events.splice(at, 1)[0], time = Date.parse(event.time);
  events.unshift({ ...event, time, first: before?.first ?? time, times: (before?.times ?? 0) + 1 });
  events.length = Math.min(events.length, 1000);
  if (![...$('kind').options].some(o => o.value === event.kind)) $('kind').add(new Option(event.kind, event.kind));
  showLog();
}
/** Makes one line of five or more members that had the same event within ten seconds. */
function withoutBursts(all) {
  const groups = [];
  const open = new Map();
  for (const e of all) {
    const group = e.name && open.get(e.kind);
    if (group && group[0].time - e.time < 10000) group.push(e);
    else groups.push(e.name ? open.set(e.kind, [e]).get(e.kind) : [e]);
  }
  const replaced = new Map();
  for (const group of groups) {
    const names = [...new Set(group.map(e => e.name))].sort(compare);
    if (names.length < 5) continue;
    for (const e of group) replaced.set(e, e === group[0] ? { ...e, text: listed(names, 'more members') } : []);
  }
  return all.flatMap(e => replaced.get(e) ?? e);
}
const showLog = soon(() => {
  const kind = $('kind').value, words = $('grep').value.toLowerCase();
  const matching = events.filter(e => (!kind || e.kind === kind) &&
    `${e.kind} ${e.text}`.toLowerCase().includes(words));
  const shown = (kind || words ? matching : withoutBursts(matching)).slice(0, 200);
  fill($('log'), shown, () => shown.map(e => {
    const line = make('li'), text = make('span', e.text);
    if (e.times > 1) text.append(make('small', ` (${e.times} times since ${moment(e.first)})`));
    line.append(make('time', moment(e.time)), make('b', e.kind, shades.get(e.kind)), text);
    return line;
  }));
  $('quiet').hidden = shown.length > 0;
  write($('quiet'), events.length ? 'No event matches.' : 'No events yet.');
});
$('kind').onchange = $('grep').oninput = showLog;

// ---- Discovery ----
const sources = candidate => candidate.sources.replaceAll('+', ', ');
const outcomes = {
  refused: ['failed', 'dead'],
  called: ['no answer yet', 'suspect'],
  untried: ['not contacted', 'left'],
  answered: ['answered', 'alive'],
};
/** Lists only the addresses at which there is no member; the table shows the others. */
function showFound() {
  const known = new Set([...members.values()].flatMap(m => [m.id, ...m.addresses]));
  const isMember = c => [c.id, ...c.addresses].some(one => known.has(one));
  const rank = c => Object.keys(outcomes).indexOf(c.last);
  const others = node.candidates.filter(c => !isMember(c)).sort((a, b) => rank(a) - rank(b)).slice(0, 100);
  const found = [...groupBy(node.candidates.filter(isMember).flatMap(c => c.sources.split('+')), name => name)];
  const lines = [
    ...others.map(c => [c.name || c.addresses[0], ...(outcomes[c.last] ?? [c.last, 'left']),
      [c.addresses.filter(a => a !== c.name).join(', '), sources(c), c.why].filter(Boolean).join(' \u00b7 ')]),
    ...found.map(([name, all]) => [name, count(all.length, 'member'), '', '']),
  ];
  fill($('found'), lines, () => lines.map(([name, word, shade, more]) => {
    const line = make('li', name);
    line.append(make('span', word, shade ? 'state ' + shade : 'dim'), make('small', more));
    return line;
  }));
  $('none-found').hidden = lines.length > 0;
}

// ---- Maps and topics ----
const size = n => scaled(n, ['B', 'KiB', 'MiB', 'GiB'], 1024);
const number = n => n.toLocaleString('en-GB');
const memberName = id => members.get(id)?.name ?? id.slice(0, 16);
/** Each cell is a text, or `{ text, note, shade, bar }` with a `bar` from 0 to 1. */
function showRows(body, lines, looks) {
  fill(body, lines, () => lines.map(cells => {
    const row = make('tr');
    row.append(...cells.map((cell, column) => {
      const element = make('td', cell.text ?? cell, `${looks[column]} ${cell.shade ?? ''}`);
      if (cell.bar !== undefined) {
        const bar = element.appendChild(make('div', '', 'bar ' + (cell.shade ?? 'accent')));
        bar.appendChild(make('div')).style.width = Math.min(100, 100 * cell.bar) + '%';
      }
      if (cell.note) element.append(make('small', cell.note));
      return element;
    }));
    return row;
  }));
}
const peakLag = new Map(); // by map, since its lag was last zero
function mapState(m) {
  const r = m.replication ?? {}, peak = m.lag && Math.max(m.lag, peakLag.get(m.name) ?? 0);
  peakLag.set(m.name, peak);
  if (m.trouble) return { text: 'cannot be stored: ' + m.trouble, shade: 'dead' };
  if (r.unavailable) return { text: count(r.unavailable, 'partition') + ' unavailable', shade: 'dead' };
  if (r.under_replicated)
    return { text: count(r.under_replicated, 'partition') + ' under-replicated', shade: 'suspect' };
  if (m.lag) {
    const moves = [r.incoming && `${r.incoming} to receive`, r.outgoing && `${r.outgoing} to hand off`].filter(Boolean);
    const text = m.kind === 'replicated' ? count(m.lag, 'write') + ' behind'
      : `${r.draining ? 'draining' : 'rebalancing'} partitions: ${moves.join(', ')}`;
    return { text, bar: 1 - m.lag / peak };
  }
  if (!m.ready) return { text: 'waiting for the other replicas' };
  return { text: r.draining ? 'drained' : r.synced === false ? 'waiting for other nodes to sync' : 'up to date' };
}
function mapCells(m) {
  const r = m.replication, level = m.bytes / m.max_bytes;
  return [
    m.name,
    { text: m.kind, note: count(r?.replicas ?? m.holders, 'replica') + ' per key' },
    number(m.keys),
    { text: `${Math.floor(100 * level)}% full`, note: `${size(m.bytes)} of ${size(m.max_bytes)}`, bar: level,
      shade: level >= 0.9 ? 'suspect' : undefined },
    { text: listed(m.nodes.map(memberName).sort(compare)),
      note: r?.absent.length ? 'absent: ' + listed(r.absent.map(memberName)) : '' },
    { ...mapState(m), note: m.stop_risk && 'Not safe to stop: ' + m.stop_risk },
  ];
}
function showMaps() {
  showRows($('maps'), (node.maps ?? []).map(mapCells), ['', 'wider', '', 'wraps', 'wider wraps', 'wraps']);
  write($('stop'), link.lost ? '' : `${node.name} is ${node.safe_to_stop ? '' : 'not '}safe to stop`);
  $('stop').className = 'end state ' + (node.safe_to_stop ? 'alive' : 'suspect');
  $('held').hidden = !node.maps;
}
let topicCounts = { time: 0, rows: new Map() };
async function readTopics() {
  // An application may have no topics, and a remote client may not read them.
  const stats = await get('topic-stats').catch(() => null), time = performance.now();
  $('pubsub').hidden = !stats || !(stats.prefixes.length || stats.published || stats.received);
  if (!stats || (topicCounts.time && time - topicCounts.time < 1000)) return;
  const all = [stats, ...stats.prefixes.sort((a, b) => b.lost - a.lost).slice(0, mostRows)];
  const perSecond = (row, name) => {
    const value = (1000 * (row[name] - topicCounts.rows.get(row.prefix)?.[name])) / (time - topicCounts.time);
    return value >= 0 ? number(+value.toFixed(value < 10 ? 1 : 0)) + '/s' : '\u2013';
  };
  showRows($('topics'), all.map(row => [
    row === stats ? 'Total' : row.prefix + '*', row.subscribers ?? '', perSecond(row, 'published'),
    perSecond(row, 'received'), size(row.queued_bytes),
    row.lost ? { text: number(row.lost) + ' lost', shade: 'dead' } : 'none',
  ]), ['wraps', 'wider', '', '', 'wider', '']);
  topicCounts = { time, rows: new Map(all.map(row => [row.prefix, row])) };
}

const shape = (tag, attributes, text = '') => {
  const made = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.textContent = text;
  return made;
};
const point = (x, y) => x.toFixed(1) + ' ' + y.toFixed(1);
const short = (text, most) => (text.length > most ? text.slice(0, most - 1) + '\u2026' : text);

// ---- The ring ----
const groupedFrom = 30, mostGroups = 16;
let places = new Map(), wantedLabel = null;
/** Offers the labels that divide the members into a few groups, and returns the chosen one. */
function groupLabel(all) {
  const usual = ['zone', 'region', 'datacenter', 'dc', 'site', 'rack'];
  const rank = key => (usual.includes(key) ? usual.indexOf(key) : usual.length);
  const keys = [...groupBy(all.flatMap(m => Object.keys(m.labels)), key => key).keys()].filter(key => {
    const values = new Set(all.map(m => labelOf(m, key))).size;
    return values > 1 && values <= mostGroups;
  }).sort((a, b) => rank(a) - rank(b) || compare(a, b));
  fill($('group'), keys, () => [...keys.map(key => new Option(key, key)), new Option('nothing', '')]);
  $('grouping').hidden = !keys.length;
  const key = wantedLabel === '' || keys.includes(wantedLabel) ? wantedLabel : keys[0] ?? '';
  if ($('group').value !== key) $('group').value = key;
  return key;
}
const drawRing = soon(() => {
  const all = [...members.values()], few = all.length < groupedFrom;
  const { width, height } = $('ring').getBoundingClientRect(), x = width / 2, y = height / 2;
  if (!width) return;
  const key = groupLabel(few ? [] : all);
  const groups = [...groupBy(all, m => (key ? labelOf(m, key) ?? '' : ''))].sort((a, b) => compare(a[0], b[0]));
  const radius = Math.max(40, Math.min(x - (few || key ? 88 : 16), y - (key ? 46 : 32)));
  const at = (angle, r) => [x + r * Math.sin(angle), y - r * Math.cos(angle)];
  // Many members stand in several lanes, so that each dot stays large enough to see.
  const lanes = Math.ceil(Math.sqrt(all.length / 60)), gap = key ? 0.14 : 0;
  const step = (2 * Math.PI - gap * groups.length) / groups.reduce((n, g) => n + Math.ceil(g[1].length / lanes), 0);
  const pitch = Math.min(16, (step * radius) / (1 + step * (lanes - 1))), dot = Math.max(0.8, pitch * 0.39);
  const texts = [], caption = (angle, r, lines) => {
    const side = Math.sin(angle), [tx, ty] = at(angle, r);
    const anchor = Math.abs(side) < 0.1 ? 'middle' : side > 0 ? 'start' : 'end';
    const room = anchor === 'middle' ? 20 : Math.max(6, Math.floor((x - Math.abs(tx - x)) / 7.2));
    const top = ty + 4 - 4 * Math.cos(angle) - 7.5 * (lines.length - 1) * (1 + Math.cos(angle));
    lines.forEach(([text, name], i) => texts.push(
      shape('text', { x: tx, y: top + 15 * i, 'text-anchor': anchor, class: name }, short(text, Math.min(room, 20)))));
  };
  places = new Map();
  let angle = few ? -step / 2 : gap / 2;
  for (const [value, group] of groups) {
    const size = Math.ceil(group.length / lanes) * step, alive = group.filter(m => m.state === 'alive').length;
    group.forEach((m, i) => {
      const own = angle + (Math.floor(i / lanes) + 0.5) * step;
      places.set(m.id, at(own, radius - (i % lanes) * pitch));
      if (few) caption(own, radius + 14, [[m.name, m.state === 'alive' ? 'plain' : m.state]]);
    });
    if (key)
      caption(angle + size / 2, radius + 14, [
        [value ? `${key}=${value}` : 'no ' + key, 'plain strong'],
        [`${alive} of ${group.length}`, group.some(m => m.state === 'dead') ? 'dead' : 'dim'],
      ]);
    angle += size + gap;
  }
  const ring = order.filter(id => places.has(id)), paths = { probe: '', near: '' };
  ring.forEach((id, i) => {
    const to = ring[(i + 1) % ring.length], near = id === chosen || to === chosen;
    if (id === to || !(few || near)) return;
    const [ax, ay] = places.get(id), [bx, by] = places.get(to);
    const mx = 0.39 * (ax + bx) + 0.22 * x, my = 0.39 * (ay + by) + 0.22 * y, way = Math.atan2(by - my, bx - mx);
    const back = (r, turn = 0) => point(bx - r * Math.cos(way + turn), by - r * Math.sin(way + turn));
    paths[near ? 'near' : 'probe'] += `M${point(ax, ay)}Q${point(mx, my)} ${back(dot + 3)}` +
      `M${back(dot + 10, 0.2)}L${back(dot + 3)}L${back(dot + 10, -0.2)}`;
  });
  // Dead members are crosses, so that their state does not depend on colour.
  const marks = states.map(state => {
    const r = dot * 0.75, cross = state === 'dead';
    const d = inState(state).map(m => places.get(m.id)).map(([px, py]) => cross
      ? `M${point(px - r, py - r)}l${point(2 * r, 2 * r)}m${point(-2 * r, 0)}l${point(2 * r, -2 * r)}`
      : `M${point(px, py)}h0`).join('');
    return shape('path', { d, class: 'mark ' + state, 'stroke-width': cross ? Math.max(1, dot / 2) : 2 * dot });
  });
  if (places.has(chosen)) {
    const [cx, cy] = places.get(chosen);
    marks.push(shape('circle', { cx, cy, r: dot + 3, class: 'near' }));
  }
  const middle = (dy, name, text) => texts.push(shape('text', { x, y: y + dy, class: 'middle ' + name }, text));
  if (!few) {
    middle(0, 'plain large', `${inState('alive').length} of ${all.length}`);
    middle(20, 'dim', link.lost ? 'were alive' : 'alive');
  } else if (ring.length < 2) middle(0, 'dim', 'No other member to probe');
  $('ring').replaceChildren(shape('circle', { cx: x, cy: y, r: few ? radius : 0, class: 'grid' }),
    ...Object.entries(paths).map(([name, d]) => shape('path', { d, class: name })), ...marks, ...texts);
  write($('ring-note'), few && ring.length > 1 ? 'an arrow points to the probed member' : '');
});
const memberAt = e => {
  const box = $('ring').getBoundingClientRect();
  let best = 16, id = '';
  for (const [member, [px, py]] of places) {
    const away = Math.hypot(box.left + px - e.clientX, box.top + py - e.clientY);
    if (away < best) [best, id] = [away, member];
  }
  return id;
};
$('ring').onclick = e => choose(memberAt(e));
$('ring').onpointermove = e => {
  const m = members.get(memberAt(e));
  $('ring').parentNode.title = m ? `${m.name}: ${stateWord(m)}` : '';
  $('ring').style.cursor = m ? 'pointer' : '';
};
$('group').onchange = () => {
  wantedLabel = $('group').value;
  drawRing();
};

// ---- Charts ----
/** Samples come every five seconds. A longer gap means that the node hung or was restarted. */
const continues = i => i > 0 && samples[i].time_ms - samples[i - 1].time_ms < 15000;
const growth = (i, name) => {
  const grown = continues(i) ? samples[i][name] - samples[i - 1][name] : NaN;
  return grown >= 0 ? grown : NaN;
};
const rate = name => i => (1000 * growth(i, name)) / growth(i, 'time_ms');
const charts = [
  { title: 'Members', unit: String, lines: states.slice(0, 3).map(state => [state, state, i => samples[i][state]]) },
  { title: 'Traffic', unit: bytes,
    lines: [['sent', 'sent', rate('bytes_sent')], ['received', 'received', rate('bytes_received')]] },
  { title: 'Round trip', unit: trip,
    lines: [['mean', 'accent', i => growth(i, 'round_trips_us') / growth(i, 'round_trips')]] },
];
for (const chart of charts) {
  const box = make('div', '', 'chart'), legend = make('div', '', 'legend');
  chart.values = chart.lines.map(() => make('b'));
  chart.when = make('span', '', 'when');
  chart.svg = shape('svg', { role: 'img' });
  legend.append(make('h3', chart.title), ...chart.lines.map(([name, shade], i) => {
    const label = make('span');
    label.append(make('i', '', shade), name + ' ', chart.values[i]);
    return label;
  }), chart.when);
  box.append(legend, chart.svg);
  $('charts').append(box);
  chart.svg.onpointermove = e => pointAt(chart.timeAt?.(e.clientX - chart.svg.getBoundingClientRect().left));
  chart.svg.onpointerleave = () => pointAt();
}
let pointed;
function pointAt(time) {
  pointed = time;
  drawCharts();
}
function drawChart(chart, from, to, shown) {
  const { width, height } = chart.svg.getBoundingClientRect(), left = 64, right = width - 8, bottom = height - 20;
  if (!width) return;
  const series = chart.lines.map(line => samples.map((_, i) => line[2](i)));
  const most = Math.max(1, ...series.flat().filter(Number.isFinite));
  const power = 10 ** Math.floor(Math.log10(most / 2));
  const half = Math.ceil([1, 1.5, 2, 3, 4, 5, 6, 8, 10].find(n => 2 * n * power >= most) * power);
  const x = time => left + ((right - left) * (time - from)) / (to - from);
  const y = value => bottom - ((bottom - 8) * value) / (2 * half);
  chart.timeAt = px => from + ((px - left) * (to - from)) / (right - left);
  const parts = [], empty = !series.flat().some(Number.isFinite);
  for (const value of [0, half, 2 * half]) {
    parts.push(shape('path', { d: `M${point(left, y(value))}H${right}`, class: 'grid' }));
    if (!empty) parts.push(shape('text', { x: left - 8, y: y(value) + 4, class: 'value' },
      value ? chart.unit(value) : '0'));
  }
  const every = 1000 * ([15, 30, 60, 120, 300, 600, 900, 1800, 3600].find(s => x(from + 1000 * s) - left >= 76) ??
    Math.ceil((to - from) / 7200000) * 3600);
  for (let time = Math.ceil(from / every) * every; time <= to; time += every) {
    parts.push(shape('path', { d: `M${point(x(time), 8)}V${bottom + 4}`, class: 'grid' }));
    const label = clock(time).slice(0, every < 60000 ? 8 : 5);
    if (x(time) < width - 26) parts.push(shape('text', { x: x(time), y: height - 3, class: 'time' }, label));
  }
  // The first line is drawn last, so that it is on top.
  chart.lines.map(([, shade], n) => {
    const runs = [];
    series[n].forEach((value, i) => {
      if (!Number.isFinite(value)) return;
      if (!continues(i) || !Number.isFinite(series[n][i - 1])) runs.push([]);
      runs.at(-1).push([x(samples[i].time_ms), y(value)]);
    });
    const line = run => 'M' + run.map(p => point(...p)).join('L') + 'h0';
    const value = series[n][shown];
    write(chart.values[n], Number.isFinite(value) ? chart.unit(value) : '\u2013');
    if (n > 0 && !series[n].some(v => v > 0)) return [];
    return [
      shape('path', { d: runs.map(run => `${line(run)}V${bottom}H${run[0][0]}z`).join(''), class: 'area ' + shade }),
      shape('path', { d: runs.map(line).join(''), class: 'line ' + shade }),
    ];
  }).reverse().forEach(paths => parts.push(...paths));
  if (empty) parts.push(shape('text', { x: (left + right) / 2, y: y(half) - 6, class: 'time' }, 'No data yet'));
  if (pointed) parts.push(shape('path', { d: `M${point(x(samples[shown].time_ms), 8)}V${bottom}`, class: 'near' }));
  write(chart.when, 'at ' + moment(samples[shown].time_ms));
  chart.svg.setAttribute('aria-label', `${chart.title} from ${clock(from)} to ${clock(to)}` +
    (empty ? ': no data' : `: at most ${chart.unit(most)}`));
  chart.svg.replaceChildren(...parts);
}
const drawCharts = soon(() => {
  if (!link.history || !samples.length) return;
  const to = samples.at(-1).time_ms;
  samples = samples.filter(s => s.time_ms >= to - 3600000);
  const from = Math.min(samples[0].time_ms, to - 60000), away = i => Math.abs(samples[i].time_ms - (pointed ?? to));
  const shown = samples.reduce((best, _, i) => (away(i) < away(best) ? i : best), 0);
  write($('h-charts'), 'The last ' + (to - from > 3540000 ? 'hour' : to - from < 120000 ? 'minute' : span(to - from)));
  for (const chart of charts) drawChart(chart, from, to, shown);
});

// ---- Start ----
follow();
watch();
setInterval(watch, 250);
setInterval(() => {
  showSummary();
  if (!document.hidden)
    for (const [id, row] of rows) write(row.cells[2], age(members.get(id)?.since ?? Date.now()));
}, 1000);
document.onvisibilitychange = watch;
new ResizeObserver(() => {
  drawRing();
  drawCharts();
}).observe($('cluster'));
