// The event log.
'use strict';
// As in the node, membership events have a history of their own, so that messages cannot push them out.
const eventLog = {
  membership: { capacity: 1024, entries: [] }, // newest first
  other: { capacity: 256, entries: [] },
  added: 0, // the number of entries so far
  drawn: 0, // the value of `added` when the list was last drawn
  dropped: 0, // by the node or by this page
  hasUnknownGap: false,
};
const maxLineLength = 200;
const routineKinds = ['discovery-started', 'discovery-found', 'peer-found', 'peer-named', 'peers-recalled', 'listening',
  'announced', 'address-observed'];
const stateChangeKinds = ['up', 'suspected', 'refuted', 'dead', 'left', 'removed'];
const fixedTexts = new Map([
  ['joined', 'this node has reached other members'], ['isolated', 'no other member is alive'],
]);
const shadeOfKind = new Map(Object.entries({
  alive: ['up', 'refuted', 'joined', 'cluster-merged'],
  suspect: ['suspected', 'self-refuted', 'join-failed', 'discovery-failed', 'refused', 'datagrams-blocked',
    'unreachable-address', 'broadcasts-lost', 'warning'],
  dead: ['dead', 'conflict', 'isolated', 'error'],
  left: ['left', 'removed'],
}).flatMap(([shade, kinds]) => kinds.map(kind => [kind, shade])));

/** An entry that `folds` replaces an earlier one with the same text, and counts it. */
function addEntry({ entries, capacity }, entry) {
  const index = entry.folds ? entries.findIndex(({ kind, text }) => kind === entry.kind && text === entry.text) : -1;
  const earlier = index < 0 ? null : entries.splice(index, 1)[0], time = Date.parse(entry.time);
  entries.unshift({
    ...entry, time, number: ++eventLog.added, firstTime: earlier?.firstTime ?? time, count: (earlier?.count ?? 0) + 1,
  });
  eventLog.dropped += entries.splice(capacity).length;
  if (![...$('kind').options].some(option => option.value === entry.kind))
    $('kind').add(new Option(entry.kind, entry.kind));
}
function logNodeEvent(event) {
  const { time, event: kind, name } = event, { membership, other } = eventLog;
  if (routineKinds.includes(kind) || event.key?.startsWith('peerkit/')) return;
  if (kind === 'lagged') {
    eventLog.dropped += event.count ?? 0;
    eventLog.hasUnknownGap ||= !event.count;
  } else if (kind === 'updated') {
    for (const change of event.changes ?? [])
      addEntry(membership, { time, kind, text: change.includes(` on ${name} `) ? change : `${name}: ${change}` });
  } else if (fixedTexts.has(kind)) {
    addEntry(membership, { time, kind, text: fixedTexts.get(kind) });
  } else {
    const text = kind.endsWith('-failed') && event.error
      ? [event.endpoint, plainError(event.error)].filter(Boolean).join(': ')
      : event.text.replace(/^\S+\s*/, '').replace(/ \[[0-9a-f]{16}\]/, '');
    if (stateChangeKinds.includes(kind)) addEntry(membership, { time, kind, text, name });
    else addEntry(name && !kind.startsWith('entry-') ? membership : other, { time, kind, text, folds: true });
  }
}
/** Logs a server-sent event of `GET /events`. */
function logServerEvent(type, data) {
  const { time } = data;
  if (type === 'event') logNodeEvent(data);
  if (type === 'log') addEntry(eventLog.other, { time, kind: data.level, text: data.message, folds: true });
  if (type === 'message')
    addEntry(eventLog.other, { time, kind: 'message', text: `${data.topic} from ${data.from}: ${data.payload}` });
  showLog();
}

/** Makes one entry of five or more members that had the same event within ten seconds. */
function withoutBursts(entries) {
  const bursts = [], latestByKind = new Map(), replacements = new Map();
  for (const entry of entries.filter(({ name }) => name)) {
    const burst = latestByKind.get(entry.kind);
    if (burst && burst[0].time - entry.time < 10000) {
      burst.push(entry);
    } else {
      bursts.push([entry]);
      latestByKind.set(entry.kind, bursts.at(-1));
    }
  }
  for (const burst of bursts) {
    const names = [...new Set(burst.map(entry => entry.name))].sort(compare);
    if (names.length < 5) continue;
    for (const entry of burst) replacements.set(entry, []);
    replacements.set(burst[0], { ...burst[0], text: listSome(names, 'more members') });
  }
  return entries.flatMap(entry => replacements.get(entry) ?? entry);
}
const linesByEntry = new WeakMap();
function lineOf(entry) {
  if (!linesByEntry.has(entry)) {
    const { time, kind, text, count, firstTime } = entry, line = element('li'), content = element('div');
    const summary = `${truncate(text, maxLineLength / 2)} (${plural(text.length, 'character')})`;
    content.append(...(text.length > maxLineLength ? [expandable(summary, text)] : withWholeNames(text)));
    if (count > 1) content.append(element('small', ` (${count} times since ${formatTime(firstTime)})`));
    line.append(element('time'), element('b', kind, shadeOfKind.get(kind)), content);
    linesByEntry.set(entry, line);
  }
  const line = linesByEntry.get(entry);
  setText(line.firstChild, formatTime(entry.time)); // gains its date at midnight
  return line;
}
function drawLog() {
  const kind = $('kind').value, filter = $('grep').value.toLowerCase(), { dropped, hasUnknownGap } = eventLog;
  const entries = [...eventLog.membership.entries, ...eventLog.other.entries].sort((a, b) => b.number - a.number);
  const matching = entries.filter(entry =>
    (!kind || entry.kind === kind) && (!filter || `${entry.kind} ${entry.text}`.toLowerCase().includes(filter)));
  setChildren($('log'), (kind || filter ? matching : withoutBursts(matching)).map(lineOf));
  eventLog.drawn = eventLog.added;
  setNotice($('quiet'), matching.length ? '' : entries.length ? 'No event matches.' : 'No events yet.');
  setNotice($('dropped'), [
    dropped && `${plural(dropped, 'older event')} ${dropped === 1 ? 'was' : 'were'} dropped.`,
    hasUnknownGap && 'Events from before the node restarted may be missing.',
  ].filter(Boolean).join(' '));
}
/** New events wait while the user has scrolled down to read older ones. */
const showLog = throttled(() => {
  if ($('log-scroll').scrollTop < 1) drawLog();
  const waiting = eventLog.added - eventLog.drawn;
  setNotice($('newer'), waiting ? '\u2191 ' + plural(waiting, 'new event') : '');
});
$('log-scroll').onscroll = showLog;
$('kind').onchange = $('grep').oninput = $('newer').onclick = () => {
  $('log-scroll').scrollTop = 0;
  showLog();
};
