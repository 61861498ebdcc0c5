// The probe ring: the members on a circle, by name in a small cluster and grouped by a label in a large one.
'use strict';
const minGroupedMembers = 30, maxGroups = 16;
const captionLineHeight = 16, captionCharWidth = 7.8, captionGap = 18; // in pixels
const usualGroupLabels = ['zone', 'region', 'datacenter', 'dc', 'site', 'rack'];
let ringPositions = new Map(); // by member id
let preferredGroupLabel = null; // empty if the user wants no groups

const labelValue = (member, key) => (Object.hasOwn(member.labels, key) ? member.labels[key] : '');
/** Offers the labels that divide the members into a few groups, and returns the chosen one. */
function chooseGroupLabel(members) {
  const rank = key => (usualGroupLabels.includes(key) ? usualGroupLabels.indexOf(key) : usualGroupLabels.length);
  const keys = [...new Set(members.flatMap(member => Object.keys(member.labels)))].filter(key => {
    const values = new Set(members.map(member => labelValue(member, key))).size;
    return values > 1 && values <= maxGroups;
  }).sort((a, b) => rank(a) - rank(b) || compare(a, b));
  render($('group'), keys, () => [...keys.map(key => new Option(key, key)), new Option('nothing', '')]);
  $('grouping').hidden = !keys.length;
  const chosen = preferredGroupLabel === '' || keys.includes(preferredGroupLabel) ? preferredGroupLabel : keys[0] ?? '';
  if ($('group').value !== chosen) $('group').value = chosen;
  return chosen;
}

const onCircle = ({ x, y }, angle, radius) => [x + radius * Math.sin(angle), y - radius * Math.cos(angle)];
/** Sets `ringPositions` and each group's `angle`, and returns the radius of a member's mark. */
function placeMembers(circle, groups, gap) {
  // Many members stand in several lanes, so that each mark stays large enough to see.
  const lanes = Math.ceil(Math.sqrt(groups.flatMap(group => group.members).length / 60));
  const columnsOf = group => Math.ceil(group.members.length / lanes);
  const step = (2 * Math.PI - gap * groups.length) / groups.reduce((sum, group) => sum + columnsOf(group), 0);
  const pitch = Math.min(16, (step * circle.radius) / (1 + step * (lanes - 1)));
  ringPositions = new Map();
  let start = gap / 2;
  for (const group of groups) {
    group.members.forEach((member, index) => {
      const angle = start + (Math.floor(index / lanes) + 0.5) * step;
      ringPositions.set(member.id, onCircle(circle, angle, circle.radius - (index % lanes) * pitch));
    });
    group.angle = start + (columnsOf(group) * step) / 2;
    start += columnsOf(group) * step + gap;
  }
  return Math.max(0.8, pitch * 0.39);
}
/** Moves ascending positions apart until they are `spacing` apart, within `spacing / 2` of 0 and `limit`. */
function spreadOut(positions, spacing, limit) {
  const pushed = (values, direction, edge) => {
    let last = edge - (direction * spacing) / 2;
    return values.map(value => (last = direction * Math.max(direction * value, direction * last + spacing)));
  };
  const pushedDown = values => pushed(values, 1, 0);
  const pushedUp = values => pushed([...values].reverse(), -1, limit).reverse();
  const low = pushedUp(pushedDown(positions)), high = pushedDown(pushedUp(positions));
  return low.map((position, index) => (position + high[index]) / 2);
}
/** Puts the captions in a column on either side of the circle, each with a line to its group. */
function captionShapes(circle, groups, markRadius) {
  return [1, -1].flatMap(side => {
    const column = groups.filter(group => group.caption && (group.angle < Math.PI + 0.001) === (side > 0));
    if (side < 0) column.reverse();
    const anchors = column.map(group => onCircle(circle, group.angle, circle.radius + markRadius + 2));
    const spacing = captionLineHeight * (column[0]?.caption.length ?? 1);
    const x = circle.x + side * (circle.radius + captionGap);
    const wanted = column.map(group => onCircle(circle, group.angle, circle.radius + captionGap)[1]);
    return spreadOut(wanted, spacing, 2 * circle.y).flatMap((y, index) => [
      svgElement('path', { d: `M${svgPoint(...anchors[index])}L${svgPoint(x - 3 * side, y)}`, class: 'leader' }),
      ...column[index].caption.map(({ text, shade }, line) => svgElement('text', {
        x, y: y - spacing / 2 + captionLineHeight * line + 12, 'text-anchor': side > 0 ? 'start' : 'end', class: shade,
      }, text)),
    ]);
  });
}
function arrowShapes(circle, markRadius, showsAll) {
  const order = cluster.probeOrder.filter(id => ringPositions.has(id)), paths = { probe: '', near: '' };
  order.forEach((from, index) => {
    const to = order[(index + 1) % order.length], isSelected = from === selectedId || to === selectedId;
    if (from === to || !(showsAll || isSelected)) return;
    const [fromX, fromY] = ringPositions.get(from), [toX, toY] = ringPositions.get(to);
    const bendX = 0.39 * (fromX + toX) + 0.22 * circle.x, bendY = 0.39 * (fromY + toY) + 0.22 * circle.y;
    const heading = Math.atan2(toY - bendY, toX - bendX);
    const beforeTarget = (distance, turn = 0) =>
      svgPoint(toX - distance * Math.cos(heading + turn), toY - distance * Math.sin(heading + turn));
    const tip = beforeTarget(markRadius + 3);
    paths[isSelected ? 'near' : 'probe'] += `M${svgPoint(fromX, fromY)}Q${svgPoint(bendX, bendY)} ${tip}` +
      `M${beforeTarget(markRadius + 10, 0.2)}L${tip}L${beforeTarget(markRadius + 10, -0.2)}`;
  });
  return Object.entries(paths).map(([className, d]) => svgElement('path', { d, class: className }));
}
/** Each state has its own shape, so that it does not depend on colour: a dot, a triangle, a cross and a dash. */
const markPaths = {
  alive: (x, y) => `M${svgPoint(x, y)}h0`,
  suspect: (x, y, r) => `M${svgPoint(x, y - r)}L${svgPoint(x + r, y + r)}L${svgPoint(x - r, y + r)}z`,
  dead: (x, y, r) =>
    `M${svgPoint(x - r, y - r)}L${svgPoint(x + r, y + r)}M${svgPoint(x - r, y + r)}L${svgPoint(x + r, y - r)}`,
  left: (x, y, r) => `M${svgPoint(x - r, y)}H${x + r}`,
};
function markShapes(markRadius) {
  const shapes = Object.entries(markPaths).map(([state, pathAt]) => {
    // A few failures among hundreds of members must still stand out.
    const members = membersIn(state), isRare = (state === 'suspect' || state === 'dead') && members.length <= 20;
    const radius = isRare ? Math.max(6, markRadius) : markRadius;
    return svgElement('path', {
      d: members.map(member => pathAt(...ringPositions.get(member.id), radius * 0.75)).join(''),
      class: 'mark ' + state,
      'stroke-width': state === 'alive' ? 2 * radius : Math.max(1, radius / 2.5),
    });
  });
  if (!ringPositions.has(selectedId)) return shapes;
  const [cx, cy] = ringPositions.get(selectedId);
  return [...shapes, svgElement('circle', { cx, cy, r: markRadius + 3, class: 'near' })];
}

const groupOfOne = member =>
  ({ members: [member], caption: [{ text: member.name, shade: member.state === 'alive' ? 'plain' : member.state }] });
function groupsByLabel(members, key) {
  if (!key) return [{ members }];
  const byValue = [...groupBy(members, member => labelValue(member, key))].sort(([a], [b]) => compare(a, b));
  return byValue.map(([value, group]) => ({
    members: group,
    caption: [
      { text: value ? `${key}=${value}` : 'no ' + key, shade: 'plain strong' },
      {
        text: `${group.filter(member => member.state === 'alive').length} of ${group.length}`,
        shade: group.some(member => member.state === 'dead') ? 'dead' : 'dim',
      },
    ],
  }));
}
const ruler = element('canvas').getContext('2d');
/** Shortens the captions as far as a ring of this width requires, and returns the width of a column of them. */
function fitCaptions(groups, width) {
  const lines = groups.flatMap(group => group.caption ?? []);
  const titles = groups.flatMap(group => group.caption?.[0] ?? []);
  const maxLength = Math.max(8, Math.floor((width / 2 - Math.max(70, width / 5) - captionGap) / captionCharWidth));
  abbreviate(titles.map(title => title.text), maxLength).forEach((text, index) => (titles[index].text = text));
  ruler.font = `600 12px ${getComputedStyle($('ring')).fontFamily}`;
  return Math.max(0, ...lines.map(line => ruler.measureText(line.text).width));
}
const drawRing = throttled(() => {
  const members = currentMembers(), isSmall = members.length < minGroupedMembers;
  const key = chooseGroupLabel(isSmall ? [] : members);
  const groups = isSmall ? members.map(groupOfOne) : groupsByLabel(members, key);
  // If one group is very large, all other captions are on one side.
  $('ring').parentNode.style.setProperty('--captions', (key ? 2 * groups.length * captionLineHeight : 0) + 'px');
  const { width, height } = $('ring').getBoundingClientRect(), x = width / 2, y = height / 2;
  if (!width) return;
  const circle = { x, y, radius: Math.max(40, Math.min(x - fitCaptions(groups, width) - captionGap - 4, y - 32)) };
  const markRadius = placeMembers(circle, groups, key ? 0.14 : 0), hasArrows = isSmall && cluster.probeOrder.length > 1;
  const centred = (offset, shade, text) => svgElement('text', { x, y: y + offset, class: 'middle ' + shade }, text);
  const centre = isSmall ? [] : [
    centred(0, 'plain total', `${membersIn('alive').length} of ${members.length}`),
    centred(18, 'dim', link.isLost ? 'were alive' : 'alive'),
  ];
  if (isSmall && !hasArrows) centre.push(centred(4, 'dim', 'No member to probe'));
  $('ring').replaceChildren(svgElement('circle', { cx: x, cy: y, r: isSmall ? circle.radius : 0, class: 'grid' }),
    ...arrowShapes(circle, markRadius, isSmall), ...captionShapes(circle, groups, markRadius),
    ...markShapes(markRadius), ...centre);
  setText($('ring-note'), hasArrows ? 'an arrow points to the probed member' : '');
});

function memberUnder(pointer) {
  const { left, top } = $('ring').getBoundingClientRect();
  let nearest = { id: '', distance: 16 };
  for (const [id, [x, y]] of ringPositions) {
    const distance = Math.hypot(left + x - pointer.clientX, top + y - pointer.clientY);
    if (distance < nearest.distance) nearest = { id, distance };
  }
  return cluster.members.get(nearest.id);
}
$('ring').onclick = event => selectMember(memberUnder(event)?.id ?? '');
$('ring').onpointermove = event => {
  const member = memberUnder(event);
  $('ring').parentNode.title = member ? `${member.name}: ${stateText(member)}` : '';
  $('ring').style.cursor = member ? 'pointer' : '';
};
$('group').onchange = () => {
  preferredGroupLabel = $('group').value;
  drawRing();
};
