// What discovery has found.
'use strict';
const maxCandidates = 100;
/** By a candidate's `last`, the most urgent first. */
const contactOutcomes = {
  refused: { status: 'failed', shade: 'state dead' },
  called: { status: 'no answer yet', shade: 'state suspect' },
  untried: { status: 'not contacted', shade: 'state left' },
  answered: { status: 'answered', shade: 'state alive' },
};

/** Makes a sentence of an error message. Those of the `contact` domain lack a subject: "refuses the connection". */
function failureSentence(message) {
  const text = (message.startsWith('contact: ') ? 'It ' : '') + plainError(message);
  return text.charAt(0).toUpperCase() + text.slice(1) + '.';
}
function describeCandidate(candidate) {
  const title = candidate.name || candidate.addresses[0];
  const addresses = candidate.addresses.filter(address => address !== title).join(', ');
  return {
    title,
    ...contactOutcomes[candidate.last] ?? { status: candidate.last, shade: 'state left' },
    failure: candidate.why && failureSentence(candidate.why),
    origin: [addresses, 'found by ' + listAll(sourcesOf(candidate))].filter(Boolean).join(', '),
  };
}
function discoveryLine({ title, status, shade, failure, origin }) {
  const line = element('li', title);
  line.append(element('span', status, shade));
  if (failure) line.append(element('p', failure));
  if (origin) line.append(element('small', origin));
  return line;
}
/** Lists the addresses at which there is no member, and only counts the others, which are in the member table. */
function showDiscovery() {
  const known = new Set([...cluster.members.values()].flatMap(member => [member.id, ...member.addresses]));
  const isMember = candidate => [candidate.id, ...candidate.addresses].some(key => known.has(key));
  const rank = candidate => Object.keys(contactOutcomes).indexOf(candidate.last);
  const strangers = cluster.candidates.filter(candidate => !isMember(candidate)).sort((a, b) => rank(a) - rank(b));
  const bySource = groupBy(cluster.candidates.filter(isMember).flatMap(sourcesOf), source => source);
  const lines = [
    ...strangers.slice(0, maxCandidates).map(describeCandidate),
    ...[...bySource].map(([title, found]) => ({ title, status: plural(found.length, 'member'), shade: 'dim' })),
  ];
  render($('found'), lines, () => lines.map(discoveryLine));
  $('none-found').hidden = lines.length > 0;
}
