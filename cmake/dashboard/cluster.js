// The page's copy of what its node knows about the cluster.
'use strict';
const cluster = {
  node: null, // the last response of `health`
  candidates: [],
  members: new Map(), // by id, sorted by name
  cursor: '', // of the last response of `changes`
  probeOrder: [], // member ids
  samples: [], // oldest first
};
const impairments = {
  stalling: 'keeps stalling', lossy: 'loses most of its packets', flapping: 'keeps becoming unreachable',
};

const membersIn = (...states) => [...cluster.members.values()].filter(member => states.includes(member.state));
/** A replaced member has the name and address of its successor, so it would look like a duplicate. */
const currentMembers = () => membersIn('alive', 'suspect', 'dead', 'left');
const isLive = member => member.state === 'alive' || member.state === 'suspect';
/** Accepts a full id or its beginning. */
function memberName(id) {
  const member = cluster.members.get(id) ?? [...cluster.members.values()].find(other => other.id.startsWith(id));
  return member?.name ?? id.slice(0, 16);
}
const impairmentOf = member => member.state === 'alive' && member.impairment;
const labelsOf = member => Object.entries(member.labels).map(label => label.join('='));
const stateText = member =>
  (link.isLost && (isLive(member) || member.state === 'dead') ? 'was ' : '') + (impairmentOf(member) || member.state);
const stateClass = member => 'state ' + (impairmentOf(member) ? 'suspect' : member.state);
/** How this node reaches a live member; false if it does so directly. */
const detourTo = member =>
  isLive(member) && (member.relay ? 'through ' + memberName(member.relay) : member.path === 'none' && 'no path');
const serviceName = service => service.name + (service.port ? ':' + service.port : '');
const healthText = service => (service.health === 'unknown' ? 'no check' : service.health);
const sourcesOf = candidate => candidate.sources.split('+');

/** Durations stop growing when the connection is lost, because the page does not know what has happened since. */
const elapsed = since => formatDuration((link.isLost ? link.answeredAt : Date.now()) - since);
/** For how long a member or service has been in its state. */
const ageOf = ({ since, at_least }) => (at_least ? 'at least ' : '') + elapsed(since);
/** When a member or service entered its state. */
const startOf = ({ since, at_least }) => formatTime(since) + (at_least ? ' or earlier' : '');

/** The node counts in whole seconds; keeping the previous result stops the shown time from jumping. */
function startTime(secondsAgo, previous) {
  const start = Date.now() - secondsAgo * 1000;
  return Math.abs(start - previous) < 2000 ? Math.min(start, previous) : start;
}

/** Combines a service that a member announces with the node's `report` on it. */
function describeService(member, announced, report, previous) {
  const health = member.state === 'dead' ? 'critical' : announced.health;
  const service = { ...announced, member, health, usable: report?.usable ?? health !== 'critical', reason: '' };
  if (member.state === 'dead' || report?.health !== health) return service;
  const maintenance = /^maintenance(?:$|: (.*))/.exec(report.reason ?? '');
  return {
    ...service,
    health: maintenance ? 'maintenance' : health,
    reason: (maintenance ? maintenance[1] : report.reason) ?? '',
    since: startTime(report.since_s, previous?.since),
    at_least: report.at_least,
  };
}

/** Applies the responses of `health` and `changes`. */
function updateCluster(health, changes) {
  const reports = new Map(changes.services.map(report => [report.id + report.name, report]));
  let needsSorting = changes.complete;
  for (const member of changes.members) {
    const previous = cluster.members.get(member.id);
    needsSorting ||= previous?.name !== member.name;
    if (member.replaced_by) member.state = 'replaced';
    member.since = startTime(member.in_state_s, previous?.since);
    member.services = (isLive(member) || member.state === 'dead' ? member.services : []).map(announced =>
      describeService(member, announced, reports.get(member.id + announced.name),
        previous?.services.find(service => service.name === announced.name)));
  }
  if (changes.complete) cluster.members.clear();
  for (const id of changes.removed) cluster.members.delete(id);
  for (const member of changes.members) cluster.members.set(member.id, member);
  if (needsSorting) cluster.members = new Map([...cluster.members].sort(([, a], [, b]) => compare(a.name, b.name)));
  cluster.cursor = changes.cursor;
  cluster.candidates = changes.candidates ?? cluster.candidates;
  cluster.node = { ...health, started: startTime(health.uptime_s, cluster.node?.started) };
}

/** Appends samples of `history`, which may overlap with the known ones, and keeps the last hour. */
function addSamples(samples) {
  if (!samples.length) return;
  const earlier = cluster.samples.filter(sample => sample.time_ms < samples[0].time_ms);
  cluster.samples = [...earlier, ...samples].filter(sample => sample.time_ms >= samples.at(-1).time_ms - 3600000);
}
