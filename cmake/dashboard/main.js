// Starts the page. The scripts share one scope, and index.html lists them in order.
'use strict';
function showAll() {
  const { node } = cluster;
  $('cluster').hidden = !node || Boolean(link.lockReason);
  if (node) {
    setText($('title'), node.network || 'peerkit');
    render($('about'), 'seen by ' + node.name + (node.open ? ', open network' : ''), withWholeNames);
    showMembers();
    showPanel();
    showMaps();
    showDiscovery();
    drawRing();
  }
  showSummary();
}

pollForever();
setInterval(() => {
  checkLink();
  showSummary();
  if (!document.hidden) showAges();
}, 1000);
document.onvisibilitychange = () => {
  checkLink();
  link.refreshNow();
};
new ResizeObserver(() => {
  drawRing();
  drawCharts();
}).observe($('cluster'));
