// The tables of maps and topics.
'use strict';
const maxListedReplicas = 8, maxTopics = 500;

/** `bar` is a fraction from 0 to 1, and the user can expand `text` to `expanded`. */
function cellContent({ text, shade = '', expanded, bar, warning, note }) {
  const content = [expanded ? expandable(text, expanded) : prose('div', text, shade)];
  if (bar !== undefined) {
    const track = element('div', '', 'bar ' + (shade || 'accent'));
    track.appendChild(element('div')).style.width = Math.min(100, 100 * bar) + '%';
    content.push(track);
  }
  if (warning) content.push(prose('div', warning, 'suspect'));
  if (note) content.push(element('small', note));
  return content;
}
/** Each cell is a text or an argument of `cellContent`. Phones show its column's heading beside it. */
function showRows(body, rows) {
  const headings = [...body.parentNode.tHead.rows[0].cells].map(heading => heading.textContent);
  while (body.rows.length > rows.length) body.deleteRow(-1);
  rows.forEach((cells, index) => {
    const row = body.rows[index] ?? body.insertRow();
    cells.forEach((cell, column) => {
      const target = row.cells[column] ?? row.insertCell();
      target.dataset.heading = headings[column];
      render(target, typeof cell === 'string' ? { text: cell } : cell, cellContent);
    });
  });
}

/** A replicated map is complete on every replica, so it does not miss one that has been replaced. */
const absentReplicas = map =>
  (map.absent ?? []).filter(id => map.kind !== 'replicated' || cluster.members.get(id)?.state !== 'replaced');
const peakLag = new Map(); // by map name, since its lag was last zero
function mapState(map) {
  const { unavailable, under_replicated, incoming, outgoing, draining, synced } = map.replication ?? {};
  const peak = map.lag && Math.max(map.lag, peakLag.get(map.name) ?? 0), absent = absentReplicas(map).length;
  peakLag.set(map.name, peak);
  if (map.trouble) return { text: 'cannot be stored: ' + map.trouble, shade: 'dead' };
  if (unavailable) return { text: plural(unavailable, 'partition') + ' unavailable', shade: 'dead' };
  if (under_replicated) return { text: plural(under_replicated, 'partition') + ' under-replicated', shade: 'suspect' };
  if (map.lag) {
    const moves = [incoming && `${incoming} to receive`, outgoing && `${outgoing} to hand off`].filter(Boolean);
    const text = map.kind === 'replicated' ? plural(map.lag, 'write') + ' behind'
      : `${draining ? 'draining' : 'rebalancing'} partitions: ${moves.join(', ')}`;
    return { text, bar: 1 - map.lag / peak };
  }
  if (!map.ready) return { text: 'waiting for the other replicas' };
  if (absent) return { text: `${absent} of ${absent + map.nodes.length} replicas absent`, shade: 'suspect' };
  return { text: draining ? 'drained' : synced === false ? 'waiting for other nodes to sync' : 'up to date' };
}
function replicaCell(map) {
  const [present, absent] = [map.nodes, absentReplicas(map)].map(ids => ids.map(memberName).sort(compare));
  const absence = absent.length ? 'absent: ' + listAll(absent) : '';
  if (present.length + absent.length <= maxListedReplicas) return { text: listAll(present), warning: absence };
  return {
    text: plural(present.length, 'node'),
    expanded: [listAll(present), absence].filter(Boolean).join('; '),
    warning: absence && 'absent: ' + listSome(absent),
  };
}
function mapCells(map) {
  const fill = map.bytes / map.max_bytes;
  return [
    map.name,
    { text: map.kind, note: plural(map.replication?.replicas ?? map.holders, 'replica') + ' per key' },
    formatNumber(map.keys),
    {
      text: `${Math.floor(100 * fill)}% full`, bar: fill, shade: fill >= 0.9 ? 'suspect' : '',
      note: `${formatSize(map.bytes)} of ${formatSize(map.max_bytes)}`,
    },
    replicaCell(map),
    { ...mapState(map), note: map.stop_risk && 'Not safe to stop: ' + map.stop_risk },
  ];
}
function showMaps() {
  const { maps, name, safe_to_stop: isSafe } = cluster.node;
  showRows($('maps'), (maps ?? []).map(mapCells));
  setNotice($('stop'), link.isLost ? '' : `${name} is ${isSafe ? '' : 'not '}safe to stop`);
  $('stop').className = 'end state ' + (isSafe ? 'alive' : 'suspect');
  $('held').hidden = !maps;
}

let previousTopics = { time: 0, byPrefix: new Map() };
/** `stats` is the response of `topic-stats`, or null. */
function showTopics(stats) {
  const time = performance.now(), interval = time - previousTopics.time;
  $('pubsub').hidden = !stats || !(stats.prefixes.length || stats.published || stats.received);
  if (!stats || (previousTopics.time && interval < 1000)) return;
  const topics = [stats, ...stats.prefixes.sort((a, b) => b.lost - a.lost).slice(0, maxTopics)];
  const rateOf = (topic, counter) => {
    const rate = (1000 * (topic[counter] - previousTopics.byPrefix.get(topic.prefix)?.[counter])) / interval;
    return rate >= 0 ? formatNumber(+rate.toFixed(rate < 10 ? 1 : 0)) + '/s' : '\u2013';
  };
  showRows($('topics'), topics.map(topic => [
    topic === stats ? 'Total' : topic.prefix + '*',
    String(topic.subscribers ?? ''),
    rateOf(topic, 'published'),
    rateOf(topic, 'received'),
    formatSize(topic.queued_bytes),
    topic.lost ? { text: formatNumber(topic.lost) + ' lost', shade: 'dead' } : 'none',
  ]));
  previousTopics = { time, byPrefix: new Map(topics.map(topic => [topic.prefix, topic])) };
}
