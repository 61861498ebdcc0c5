// Charts of the node's samples.
'use strict';
/** A gap of three intervals between samples means that the node hung or was restarted. */
const followsPrevious = index =>
  index > 0 && cluster.samples[index].time_ms - cluster.samples[index - 1].time_ms < 3 * sampleInterval;
function increase(index, counter) {
  const { samples } = cluster;
  const amount = followsPrevious(index) ? samples[index][counter] - samples[index - 1][counter] : NaN;
  return amount >= 0 ? amount : NaN;
}
const perSecond = counter => index => (1000 * increase(index, counter)) / increase(index, 'time_ms');
const meanRtt = index => increase(index, 'round_trips_us') / increase(index, 'round_trips');
const countLine = state => ({ name: state, shade: state, valueAt: index => cluster.samples[index][state] });
const charts = [
  { title: 'Members', format: String, lines: ['alive', 'suspect', 'dead'].map(countLine) },
  {
    title: 'Traffic',
    format: formatThroughput,
    lines: ['sent', 'received'].map(name => ({ name, shade: name, valueAt: perSecond('bytes_' + name) })),
  },
  { title: 'Round trip', format: formatRtt, lines: [{ name: 'mean', shade: 'accent', valueAt: meanRtt }] },
];

let pointedTime; // undefined unless the pointer is over a chart
function pointAt(time) {
  pointedTime = time;
  drawCharts();
}
for (const chart of charts) {
  const box = element('div', '', 'chart'), legend = element('div', '', 'legend');
  chart.timeLabel = element('span', '', 'when');
  chart.svg = svgElement('svg', { role: 'img' });
  legend.append(element('h3', chart.title), ...chart.lines.map(line => {
    const label = element('span');
    line.valueLabel = element('b');
    label.append(element('i', '', line.shade), line.name + ' ', line.valueLabel);
    return label;
  }), chart.timeLabel);
  box.append(legend, chart.svg);
  $('charts').append(box);
  chart.svg.onpointermove = event => pointAt(chart.timeAt?.(event.clientX - chart.svg.getBoundingClientRect().left));
  chart.svg.onpointerleave = () => pointAt();
}

/** Returns a round number that is at least half of `maximum`. */
function gridStep(maximum) {
  const power = 10 ** Math.floor(Math.log10(maximum / 2));
  return Math.ceil([1, 1.5, 2, 3, 4, 5, 6, 8, 10].find(factor => 2 * factor * power >= maximum) * power);
}
function timeAxisShapes({ from, to, left, right, top, bottom, x }) {
  const seconds = [15, 30, 60, 120, 300, 600, 900, 1800].find(step => x(from + 1000 * step) - left >= 76) ?? 3600;
  const step = 1000 * seconds, shapes = [];
  for (let time = Math.ceil(from / step) * step; time <= to; time += step) {
    shapes.push(svgElement('path', { d: `M${svgPoint(x(time), top)}V${bottom + 4}`, class: 'grid' }));
    const label = formatClock(time).slice(0, seconds < 60 ? 8 : 5);
    if (x(time) < right - 18) shapes.push(svgElement('text', { x: x(time), y: bottom + 17, class: 'time' }, label));
  }
  return shapes;
}
function lineShapes({ bottom, x, y }, values, shade) {
  const runs = [];
  values.forEach((value, index) => {
    if (!Number.isFinite(value)) return;
    if (!followsPrevious(index) || !Number.isFinite(values[index - 1])) runs.push([]);
    runs.at(-1).push([x(cluster.samples[index].time_ms), y(value)]);
  });
  const outline = run => 'M' + run.map(point => svgPoint(...point)).join('L') + 'h0';
  const area = run => `${outline(run)}V${bottom}H${run[0][0]}z`;
  return [
    svgElement('path', { d: runs.map(area).join(''), class: 'area ' + shade }),
    svgElement('path', { d: runs.map(outline).join(''), class: 'line ' + shade }),
  ];
}
/** Draws the times `from` to `to`. The legend shows the sample at `shownIndex`. */
function drawChart(chart, from, to, shownIndex) {
  const { width, height } = chart.svg.getBoundingClientRect();
  if (!width) return;
  const left = 64, right = width - 8, top = 8, bottom = height - 20, shownTime = cluster.samples[shownIndex].time_ms;
  const series = chart.lines.map(line => cluster.samples.map((_, index) => line.valueAt(index)));
  const known = series.flat().filter(Number.isFinite), maximum = Math.max(1, ...known), step = gridStep(maximum);
  const x = time => left + ((right - left) * (time - from)) / (to - from);
  const y = value => bottom - ((bottom - top) * value) / (2 * step);
  const plot = { from, to, left, right, top, bottom, x, y }, shapes = timeAxisShapes(plot);
  chart.timeAt = pixel => from + ((pixel - left) * (to - from)) / (right - left);
  for (const value of [0, step, 2 * step]) {
    shapes.push(svgElement('path', { d: `M${svgPoint(left, y(value))}H${right}`, class: 'grid' }));
    const label = value ? chart.format(value) : '0';
    if (known.length) shapes.push(svgElement('text', { x: left - 8, y: y(value) + 4, class: 'value' }, label));
  }
  // The first line is drawn last, so that it is on top.
  for (const [index, line] of [...chart.lines.entries()].reverse()) {
    const values = series[index];
    setText(line.valueLabel, Number.isFinite(values[shownIndex]) ? chart.format(values[shownIndex]) : '\u2013');
    if (index === 0 || values.some(value => value > 0)) shapes.push(...lineShapes(plot, values, line.shade));
  }
  if (!known.length)
    shapes.push(svgElement('text', { x: (left + right) / 2, y: y(step) - 6, class: 'time' }, 'No data yet'));
  if (pointedTime) shapes.push(svgElement('path', { d: `M${svgPoint(x(shownTime), top)}V${bottom}`, class: 'near' }));
  setText(chart.timeLabel, 'at ' + formatTime(shownTime));
  chart.svg.setAttribute('aria-label', `${chart.title} from ${formatClock(from)} to ${formatClock(to)}: ` +
    (known.length ? 'at most ' + chart.format(maximum) : 'no data'));
  chart.svg.replaceChildren(...shapes);
}
const drawCharts = throttled(() => {
  const { samples } = cluster;
  if (!samples.length) return;
  const to = samples.at(-1).time_ms, from = Math.min(samples[0].time_ms, to - 60000), length = to - from;
  const distance = index => Math.abs(samples[index].time_ms - (pointedTime ?? to));
  const shownIndex = samples.reduce((best, _, index) => (distance(index) < distance(best) ? index : best), 0);
  const period = length > 3540000 ? 'hour' : length < 120000 ? 'minute' : formatDuration(length);
  setText($('h-charts'), 'The last ' + period);
  for (const chart of charts) drawChart(chart, from, to, shownIndex);
});
