// Polls the node, and asks for its token. A browser has only six connections per host for all its tabs, so the page
// never holds one open.
'use strict';
const link = {
  isLost: false,
  lockReason: '', // why the page is asking for the token
  askedAt: 0, // when the running refresh began; 0 if there is none
  answeredAt: 0, // when a refresh last succeeded
  historyReadAt: 0,
  lastEventId: '',
  refreshNow: () => {}, // ends the pause between two refreshes
};
const sampleInterval = 5000;
const pollInterval = () => (document.hidden && !link.isLost ? 5000 : 1000) + cluster.members.size;

/** Browsers that block storage throw on access; the token then lasts until the page is reloaded. */
function withStorage(use) {
  try {
    return use(sessionStorage);
  } catch {
    return null;
  }
}
let token = withStorage(storage => storage.getItem('peerkit-token'));
function askForToken() {
  if (link.lockReason) return;
  link.lockReason = token ? 'The node does not accept this token' : 'This node requires its API token';
  token = null;
  withStorage(storage => storage.removeItem('peerkit-token'));
  showAll();
  $('token').focus();
}
$('login').onsubmit = event => {
  event.preventDefault();
  token = $('token').value.trim();
  $('token').value = '';
  withStorage(storage => storage.setItem('peerkit-token', token));
  link.lockReason = '';
  link.refreshNow();
};

async function request(path, headers = {}) {
  const sentToken = token;
  if (sentToken) headers.Authorization = 'Bearer ' + sentToken;
  const response = await fetch(path, { cache: 'no-store', signal: AbortSignal.timeout(20000), headers });
  // `health` has this header even with status 200, if it leaves out its details.
  const needsToken = response.headers.get('WWW-Authenticate')?.includes('Bearer realm="peerkit"');
  if (needsToken && sentToken === token) askForToken();
  const isLeaving = response.status === 503 && path === 'health';
  if (needsToken || !(response.ok || isLeaving)) throw new Error(`${path} returned ${response.status}`);
  return response;
}
const getJson = async (path, headers) => (await request(path, headers)).json();

/** Returns a function that starts `read` unless it is still running. The page works without these responses. */
function inBackground(read, onFailure = () => {}) {
  let running = null;
  return () => {
    running ??= read().catch(onFailure).finally(() => (running = null));
  };
}
const refreshHistory = inBackground(async () => {
  const now = Date.now(), missed = Math.floor(Math.abs(now - link.historyReadAt) / sampleInterval);
  if (!missed && cluster.samples.length) return;
  addSamples((await getJson(cluster.samples.length ? 'history?last=' + (missed + 2) : 'history')).samples);
  link.historyReadAt = now;
  drawCharts();
});
// An application may have no topics, and a remote client may not read them.
const refreshTopics = inBackground(async () => showTopics(await getJson('topic-stats')), () => showTopics(null));

/** Yields the server-sent events of a response as they arrive, so that a slow download is not all lost. */
async function* serverSentEvents(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = '', chunk; !(chunk = await reader.read()).done;) {
    const blocks = (rest + chunk.value).split('\n\n');
    rest = blocks.pop();
    for (const block of blocks)
      yield Object.fromEntries(block.split('\n').map(line => /^(\w*):? ?(.*)/s.exec(line).slice(1)));
  }
}
const refreshEvents = inBackground(async () => {
  const response = await request('events?poll=yes', link.lastEventId ? { 'Last-Event-ID': link.lastEventId } : {});
  let restriction = '';
  for await (const { id, event: type, data } of serverSentEvents(response)) {
    link.lastEventId = id ?? link.lastEventId;
    if (type === 'hidden') restriction = JSON.parse(data).text;
    else if (type) logServerEvent(type, JSON.parse(data));
  }
  setNotice($('hidden'), restriction);
}, () => setNotice($('hidden'), 'Cannot read the events. Retrying.'));

/** In a large cluster, the ring has arrows only for the selected member. */
async function readProbeOrder() {
  if (currentMembers().length < minGroupedMembers) return (await getJson('probes')).order;
  return selectedId ? (await getJson('probes?around=' + selectedId)).order : [];
}
async function refresh() {
  link.askedAt = Date.now();
  try {
    const changes = 'changes' + (cluster.cursor && '?since=' + cluster.cursor);
    updateCluster(...await Promise.all([getJson('health', { Prefer: 'return=minimal' }), getJson(changes)]));
    cluster.probeOrder = await readProbeOrder();
  } catch {
    return markLost();
  } finally {
    link.askedAt = 0;
  }
  link.answeredAt = Date.now();
  link.isLost = false;
  refreshEvents();
  refreshHistory();
  refreshTopics();
  showAll();
}
function markLost() {
  if (link.isLost || link.lockReason) return;
  link.isLost = true;
  showAll();
}
/** Notices a node that hangs, which closes no connection, and figures from before the computer slept. */
function checkLink() {
  const now = Date.now(), isHanging = link.askedAt && now - link.askedAt > 3000 + cluster.members.size;
  const isStale = cluster.node && now - link.answeredAt > 12000 + 3 * pollInterval();
  if (isHanging || isStale) markLost();
}
/** A background tab runs `setInterval` only once a minute, but not so a timer that is set after a response. */
async function pollForever() {
  for (;;) {
    if (!link.lockReason) await refresh().catch(reportError);
    await new Promise(resolve => {
      link.refreshNow = resolve;
      setTimeout(resolve, pollInterval());
    });
  }
}
