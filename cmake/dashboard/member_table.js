// The member table, with its filters and keyboard navigation.
'use strict';
const collapsedRows = 30, maxRows = 500, minIdDigits = 4;
const phone = matchMedia('(max-width: 720px)');
const tableView = { sortBy: 'state', descending: false, state: '', service: '', allRows: false, allServices: false };
const rowsById = new Map();

/** From 0 for a dead member to 5 for one that has left. */
function urgencyRank(member) {
  const has = health => member.services.some(service => service.health === health);
  const isShaky = member.state === 'suspect' || Boolean(impairmentOf(member));
  return [member.state === 'dead', isShaky, has('critical'), has('warning'), member.state === 'alive', true]
    .indexOf(true);
}
const sortKeys = {
  name: member => member.name,
  state: urgencyRank,
  since: member => -member.since,
  version: member => member.version,
  endpoint: member => member.endpoint,
  rtt: member => member.round_trip_us ?? Infinity,
};
/** A few digits occur in most ids and addresses, so these match only a word that looks like one. */
function matchesWord(member, word) {
  if (word.length >= minIdDigits && member.id.startsWith(word)) return true;
  const services = member.services.flatMap(service => [service.name, healthText(service)]);
  const texts = [member.name, member.state, member.impairment, member.version, ...labelsOf(member), ...member.roles];
  if (/[.:]/.test(word)) texts.push(member.endpoint, ...member.services.map(serviceName));
  return [...texts, ...services].join(' ').toLowerCase().includes(word) ||
    member.services.some(service => String(service.port) === word);
}
function matchingMembers() {
  const { state, service, sortBy, descending } = tableView;
  const words = $('search').value.toLowerCase().split(/\s+/).filter(Boolean);
  return (state ? membersIn(state) : currentMembers())
    .filter(member => !service || member.services.some(offered => offered.name === service))
    .filter(member => words.every(word => matchesWord(member, word)))
    .sort((a, b) => compare(sortKeys[sortBy](a), sortKeys[sortBy](b)) * (descending ? -1 : 1));
}

function newRow(id) {
  const row = element('tr');
  row.dataset.id = id;
  const classes = ['name', '', 'tablet', 'services', 'laptop version', 'desktop labels', 'laptop address',
    'desktop right'];
  row.append(...classes.map(className => element('td', '', className)));
  row.cells[0].append(Object.assign(element('button'), { tabIndex: -1 }), element('small'),
    element('small', '', 'detour'));
  row.cells[1].append(element('span'));
  for (const column of [4, 6]) row.cells[column].append(element('div'));
  return row;
}
function serviceTag({ name, health, status }) {
  const tag = element('span', name + ' ', 'service');
  tag.append(element('span', status, health));
  return tag;
}
function updatedRow(member) {
  if (!rowsById.has(member.id)) rowsById.set(member.id, newRow(member.id));
  const row = rowsById.get(member.id), [name, state, age, services, version, labels, address, rtt] = row.cells;
  row.className = ['is-bad', 'is-warn', 'is-bad', 'is-warn'][urgencyRank(member)] ?? '';
  row.classList.toggle('selected', member.id === selectedId);
  render(name.firstChild, member.name, breakable);
  setText(name.children[1], member.self ? ' this node' : '');
  setText(name.lastChild, detourTo(member) || ''); // for screens without the address column
  setText(state.firstChild, stateText(member));
  state.firstChild.className = stateClass(member);
  setText(age, ageOf(member));
  const tags = member.services.map(service => ({
    name: serviceName(service),
    health: service.health,
    status: healthText(service) + (service.reason && ': ' + truncate(service.reason, 80)),
  }));
  render(services, tags, () => tags.flatMap(tag => [serviceTag(tag), ' ']));
  setText(version.firstChild, member.version);
  render(labels, labelsOf(member), texts => texts.flatMap(text => [element('span', text, 'tag'), ' ']));
  setText(address.firstChild, detourTo(member) || member.endpoint);
  setText(rtt, formatRtt(isLive(member) ? member.round_trip_us : undefined));
  return row;
}

function showStateFilters() {
  for (const button of $('states').children) {
    const { state } = button.dataset, count = membersIn(state).length;
    setText(button.firstChild, String(count));
    button.firstChild.className = count ? state : '';
    button.setAttribute('aria-pressed', state === tableView.state);
    button.hidden = state === 'replaced' && !count && state !== tableView.state;
  }
}
function serviceFilter({ name, usable, total }) {
  const button = element('button', name + ' '), shade = !usable ? 'dead' : usable < total ? 'suspect' : 'alive';
  button.dataset.service = name;
  button.append(element('b', `${usable} of ${total}`, shade), ' usable');
  return button;
}
function showServiceFilters() {
  const byName = groupBy(currentMembers().flatMap(member => member.services), service => service.name);
  // Only the user ends a filter, even if its service has gone.
  if (tableView.service && !byName.has(tableView.service)) byName.set(tableView.service, []);
  const usableShare = ({ usable, total }) => usable / (total || 1);
  const services = [...byName]
    .map(([name, all]) => ({ name, usable: all.filter(instance => instance.usable).length, total: all.length }))
    .sort((a, b) => usableShare(a) - usableShare(b) || compare(a.name, b.name));
  const collapsedServices = phone.matches ? 4 : 8;
  const offered = services.filter(({ name }, rank) =>
    tableView.allServices || rank < collapsedServices || name === tableView.service);
  const focusedService = document.activeElement.dataset.service;
  render($('services'), offered, () => offered.map(serviceFilter));
  for (const button of $('services').children) {
    button.setAttribute('aria-pressed', button.dataset.service === tableView.service);
    if (button.dataset.service === focusedService) button.focus({ preventScroll: true });
  }
  const omitted = services.length - offered.length, canCollapse = services.length > collapsedServices;
  setNotice($('more-services'),
    omitted ? plural(omitted, 'more service') : tableView.allServices && canCollapse ? 'Fewer services' : '');
}
const showMembers = throttled(() => {
  showStateFilters();
  showServiceFilters();
  const matching = matchingMembers(), body = $('members'), focused = document.activeElement;
  const rows = matching.slice(0, tableView.allRows ? maxRows : collapsedRows).map(updatedRow);
  setChildren(body, rows);
  for (const [id, row] of rowsById) if (!row.isConnected) rowsById.delete(id);
  // A row loses the focus when it moves.
  if (focused !== document.activeElement && body.contains(focused)) focused.focus({ preventScroll: true });
  if (rows.length && !body.querySelector('[tabindex="0"]')) rows[0].querySelector('button').tabIndex = 0;
  $('no-match').hidden = rows.length > 0;
  const total = tableView.state === 'replaced' ? cluster.members.size : currentMembers().length;
  const advice = rows.length === maxRows && matching.length > maxRows ? '; filter to see the others' : '';
  setText($('shown'), rows.length === total ? String(total) : `${rows.length} of ${total}${advice}`);
  const collapsible = Math.min(matching.length, maxRows) - collapsedRows;
  setNotice($('more-members'), collapsible <= 0 ? '' : tableView.allRows ? 'Show fewer' : `Show ${collapsible} more`);
});
function showAges() {
  for (const [id, row] of rowsById) if (cluster.members.has(id)) setText(row.cells[2], ageOf(cluster.members.get(id)));
}

function changeView(changes) {
  Object.assign(tableView, changes);
  showMembers();
}
$('filters').onclick = event => {
  const { state, service } = event.target.closest('button')?.dataset ?? {};
  if (state) changeView({ state: state === tableView.state ? '' : state });
  if (service) changeView({ service: service === tableView.service ? '' : service });
};
$('more-services').onclick = () => changeView({ allServices: !tableView.allServices });
$('more-members').onclick = () => changeView({ allRows: !tableView.allRows });
for (const heading of document.querySelectorAll('th[data-by]')) {
  heading.firstChild.onclick = () => {
    const sortBy = heading.dataset.by, descending = sortBy === tableView.sortBy && !tableView.descending;
    document.querySelector('th[aria-sort]').removeAttribute('aria-sort');
    heading.setAttribute('aria-sort', descending ? 'descending' : 'ascending');
    changeView({ sortBy, descending });
  };
}
$('search').oninput = showMembers;
$('search').onkeydown = event => {
  if (event.key !== 'Enter') return;
  const matching = matchingMembers(), named = matching.filter(member => member.name === $('search').value.trim());
  const onlyMatch = [matching, named].find(members => members.length === 1)?.[0];
  if (onlyMatch) selectMember(onlyMatch.id);
};
$('members').onclick = event => {
  if (getSelection().isCollapsed || event.target.matches('button')) selectMember(event.target.closest('tr').dataset.id);
};

function focusRow(row) {
  if (!row) return;
  $('members').querySelector('[tabindex="0"]')?.setAttribute('tabindex', -1);
  Object.assign(row.querySelector('button'), { tabIndex: 0 }).focus();
}
document.onkeydown = event => {
  const { key, target } = event, row = target.closest('#members tr'), body = $('members');
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if (key === 'Escape') return selectMember('');
  if (key === '/' && !target.matches('input, select')) {
    event.preventDefault();
    return $('search').focus();
  }
  const destinations = row
    ? { ArrowDown: row.nextSibling, ArrowUp: row.previousSibling, Home: body.firstChild, End: body.lastChild }
    : { ArrowDown: target === $('search') && body.firstChild };
  if (!destinations[key]) return;
  event.preventDefault();
  focusRow(destinations[key]);
  if (selectedId) selectMember(destinations[key].dataset.id);
};
