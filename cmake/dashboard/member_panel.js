// The panel with one member's details. It covers a phone's screen, so it has a history entry that Back can leave.
'use strict';
let selectedId = history.state?.memberId ?? '';

/** Opens a member's panel, or closes the panel if `id` is empty. */
function selectMember(id) {
  if (id === selectedId) return;
  if (!id) history.back();
  else if (selectedId) history.replaceState({ memberId: id }, '');
  else history.pushState({ memberId: id }, '');
  applySelection(id);
}
function applySelection(id) {
  if (id === selectedId) return;
  if (!id && $('detail').contains(document.activeElement)) focusRow(rowsById.get(selectedId));
  selectedId = id;
  setText($('why'), '');
  if (currentMembers().length >= minGroupedMembers) {
    cluster.probeOrder = [];
    link.refreshNow();
  }
  showPanel();
  showMembers();
  drawRing();
}
$('close').onclick = () => selectMember('');
onpopstate = () => applySelection(history.state?.memberId ?? '');

/** Returns pairs of a heading and a text, which is falsy if it does not apply. */
function factsAbout(member) {
  const { probeOrder, candidates } = cluster, position = probeOrder.length > 1 ? probeOrder.indexOf(member.id) : -1;
  const neighbour = step => position >= 0 && memberName(probeOrder.at((position + step) % probeOrder.length));
  const candidate = candidates.find(({ id, addresses }) => id === member.id || addresses.includes(member.endpoint));
  const serviceLine = service => `${serviceName(service)} ${healthText(service)}` +
    (service.since && service.health !== 'unknown' ? ' since ' + startOf(service) : '') +
    (service.reason && ': ' + service.reason);
  const detour = detourTo(member);
  return [
    ['Not live', link.isLost && `No connection; this is from ${formatTime(link.answeredAt)}.`],
    ['Replaced by', member.replaced_by && `${member.replaced_by.slice(0, 16)}, which has the same name and address`],
    ['Since', startOf(member)],
    ['Services', member.services.map(serviceLine).join('\n')],
    ['Version', member.version],
    ['Addresses', member.addresses.join('\n') || member.endpoint],
    ['Path', detour && detour + (member.relay ? '' : '. Enable relaying on a member that all others can reach.')],
    ['Round trip', isLive(member) && member.round_trip_us && formatRtt(member.round_trip_us)],
    ['Labels', labelsOf(member).join('\n')],
    ['Roles', member.roles.join(', ')],
    ['Capabilities', member.capabilities.join(', ')],
    ['Probes', neighbour(1)],
    ['Probed by', neighbour(-1)],
    ['Found by', !member.self && (candidate ? sourcesOf(candidate).join(', ') : 'gossip')],
    ['Id', member.id],
    ['If it is gone', member.state === 'dead' && 'peerkit-node force-leave ' + member.id.slice(0, 16)],
  ];
}
async function showPanel() {
  const member = cluster.members.get(selectedId);
  $('detail').hidden = !member;
  if (!member) return selectMember('');
  render($('who'), member.name, breakable);
  setText($('who-state'), stateText(member));
  $('who-state').className = stateClass(member);
  render($('facts'), factsAbout(member).filter(([, text]) => text),
    facts => facts.flatMap(([heading, text]) => [element('dt', heading), element('dd', text)]));
  if (link.isLost || link.lockReason) return;
  const explanation = await getJson('members?explain=' + member.id).catch(() => ({}));
  if (selectedId === member.id) setText($('why'), explanation.text ?? '');
}
