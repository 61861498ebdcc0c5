// Formats times, quantities and lists of names.
'use strict';
const collator = new Intl.Collator(undefined, { numeric: true });
const compare = (a, b) => (typeof a === 'string' ? collator.compare(a, b) : a < b ? -1 : a > b ? 1 : 0);
function groupBy(items, keyOf) {
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(item);
  }
  return groups;
}

function formatDuration(ms) {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const [size, unit] =
    seconds < 60 ? [1, 's'] : seconds < 3600 ? [60, 'min'] : seconds < 172800 ? [3600, 'h'] : [86400, 'days'];
  return Math.floor(seconds / size) + ' ' + unit;
}
const formatClock = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' }).format;
const formatDay = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' }).format;
/** The time of day, with the date unless it is today. */
const formatTime = ms => (formatDay(ms) === formatDay(Date.now()) ? '' : formatDay(ms) + ' ') + formatClock(ms);

function formatScaled(amount, units, base = 1000) {
  let power = 0;
  while (power + 1 < units.length && amount >= base ** (power + 1)) ++power;
  const value = amount / base ** power;
  return +value.toFixed(power && value < 10 ? 1 : 0) + ' ' + units[power];
}
const formatRtt = us => (us === undefined ? '\u2013' : formatScaled(us, ['\u00b5s', 'ms', 's']));
const formatThroughput = bytes => formatScaled(bytes, ['B/s', 'kB/s', 'MB/s']);
const formatSize = bytes => formatScaled(bytes, ['B', 'KiB', 'MiB', 'GiB'], 1024);
const formatNumber = number => number.toLocaleString('en-GB');
const plural = (count, noun) => formatNumber(count) + ' ' + noun + (count === 1 ? '' : 's');

/** "a", "a and b" or "a, b and c". */
const listAll = names => (names.length < 2 ? names.join('') : names.slice(0, -1).join(', ') + ' and ' + names.at(-1));
/** Like `listAll`, but a long list becomes "a, b, c and 7 more". */
const listSome = (names, more = 'more') =>
  listAll(names.length > 4 ? [...names.slice(0, 3), names.length - 3 + ' ' + more] : names);
const truncate = (text, maxLength) => (text.length > maxLength ? text.slice(0, maxLength - 1) + '\u2026' : text);
/** Removes the parts of an error message that are for programmers, as in "net: ... (errno 111) (dial)". */
const plainError = message => message.replace(/^\w+: /, '').replace(/ \(errno \d+\)( \([\w.]+\))?/, '');

/** Shortens names to `maxLength` characters and keeps them distinct. Returns them in the same order. */
function abbreviate(names, maxLength) {
  const sharedLength = (a, b) => {
    let length = 0;
    while (length < a.length && a[length] === b[length]) ++length;
    return length;
  };
  const choices = names.map((name, index) => {
    if (name.length <= maxLength) return [name, name, name];
    // Host names tend to differ in the middle, so keep the word in which this one differs from the most similar one.
    const shared = Math.max(0, ...names.filter(other => other !== name).map(other => sharedLength(name, other)));
    const wordEnd = shared + Math.min(name.slice(shared).search(/[-._]|$/), 4);
    const fittingWords = name.slice(0, maxLength).replace(/[-._][^-._]*$|.$/, '');
    const stem = name.slice(0, Math.max(wordEnd, fittingWords.length));
    const suffix = stem === name ? '' : '\u2026', room = maxLength - suffix.length - 1, half = Math.floor(room / 2);
    const numbered = `${truncate(name, maxLength - 3)}#${index + 1}`;
    if (stem.length <= room + 1) return [stem + suffix, stem + suffix, numbered];
    const lastWords = stem.slice(-room - 1).replace(/^[^-._]{0,3}[-._]|^./, '');
    return [`\u2026${lastWords}${suffix}`, `${stem.slice(0, half)}\u2026${stem.slice(half - room)}${suffix}`, numbered];
  });
  const isUnique = (text, rank) => choices.filter(others => others[rank] === text).length === 1;
  return choices.map(own => own.find(isUnique) ?? own.at(-1));
}
