// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/node_page.hpp: the markup and the style of the page. Its script is in page_script.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_PAGE_IPP
#define PEERKIT_NET_IMPL_NODE_PAGE_IPP

#include <peerkit/net/impl/page_script.hpp>
#include <peerkit/net/node_page.hpp>

#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace page {

inline constexpr std::string_view top = R"page(<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>peerkit</title>
<link rel="icon" href="data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'%3E
%3Cg fill='%230d9488'%3E%3Ccircle cx='8' cy='2.6' r='2.2'/%3E%3Ccircle cx='2.8' cy='12' r='2.2'/%3E
%3Ccircle cx='13.2' cy='12' r='2.2'/%3E%3C/g%3E
%3Cpath d='M8 2.6 2.8 12h10.4z' fill='none' stroke='%230d9488'/%3E%3C/svg%3E">
<style>
)page";

/// Light and dark, for a screen and for a phone.
inline constexpr std::string_view style = R"page(:root {
  --back: #f4f6f8; --card: #fff; --line: #dfe4ea; --soft: #eef1f5; --text: #17202b; --dim: #56616f; --edge: #858f9b;
  --accent: #0b7a70; --alive: #13743f; --suspect: #925000; --dead: #b9222f; --left: #5b6672; --sent: #2f6fd0;
  --received: #8a4fc7; --well-back: #e9f6ee; --warn-back: #fff6e3; --bad-back: #fdeff0; --stripe: #e4e8ed;
}
@media (prefers-color-scheme: dark) {
  :root {
    --back: #0e1318; --card: #171e25; --line: #2a343e; --soft: #222c35; --text: #e6ecf2; --dim: #9eabb8;
    --edge: #667482; --accent: #35c9b8; --alive: #3ecb82; --suspect: #f0a63c; --dead: #ff838b; --left: #9aa6b2;
    --sent: #6ea8fe; --received: #c59bf3; --well-back: #12261d; --warn-back: #2b2314; --bad-back: #2e1b20;
    --stripe: #1b222a;
  }
}
* { box-sizing: border-box; }
[hidden] { display: none !important; }
body {
  margin: 0; background: var(--back); color: var(--text);
  font: 14px/1.5 system-ui, 'Segoe UI', Roboto, 'DejaVu Sans', sans-serif; font-variant-numeric: tabular-nums;
}
header, main { max-width: 1440px; margin: 0 auto; padding: 0 20px; }
header { display: flex; align-items: center; gap: 0 12px; padding-block: 14px; overflow-wrap: anywhere; }
header svg { width: 26px; height: 26px; color: var(--accent); flex: none; }
h1 { font-size: 18px; font-weight: 650; margin: 0; }
h2, h3 { font-size: 14px; font-weight: 650; margin: 0; }
small { font-size: 12px; color: var(--dim); }
button, input, select { font: inherit; color: inherit; }
button { background: none; border: 0; padding: 0; cursor: pointer; text-align: inherit; }
input, select, #copy {
  font-size: 13px; background: var(--card); border: 1px solid var(--edge); border-radius: 6px; padding: 4px 10px;
  min-width: 0;
}
input { width: 260px; }
::placeholder { color: var(--dim); }
:focus-visible { outline: 2px solid var(--accent); outline-offset: 1px; }
.scroll:focus-visible, #detail:focus-visible { outline-offset: -2px; }
code, pre { font: 12.5px/1.55 ui-monospace, 'DejaVu Sans Mono', monospace; }
.end { margin-left: auto; }
.spoken { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); }
.dim, .unknown { color: var(--dim); }
.alive, .passing { color: var(--alive); }
.suspect, .warning { color: var(--suspect); }
.dead, .critical { color: var(--dead); }
.left { color: var(--left); }
.sent { color: var(--sent); }
.received { color: var(--received); }
.accent { color: var(--accent); }
.state { display: inline-flex; align-items: center; gap: 6px; font-weight: 600; font-size: 13px; white-space: nowrap; }
.state::before { content: ''; width: 8px; height: 8px; border-radius: 50%; background: currentColor; }
#link { margin-left: auto; }

.summary {
  --tone: var(--dim); display: flex; gap: 14px; padding: 14px 18px; border-radius: 10px; background: var(--card);
  border: 1px solid var(--tone); overflow-wrap: anywhere;
}
.summary::before {
  content: 'i' / ''; flex: none; width: 26px; height: 26px; border-radius: 50%; background: var(--tone);
  color: var(--card); font-weight: 700; line-height: 26px; text-align: center;
}
.summary.is-well { --tone: var(--alive); background: var(--well-back); }
.summary.is-warn { --tone: var(--suspect); background: var(--warn-back); }
.summary.is-bad { --tone: var(--dead); background: var(--bad-back); }
.summary.is-well::before { content: '\2713' / ''; }
.summary:is(.is-warn, .is-bad, .is-lost)::before { content: '!' / ''; }
#sentence { margin: 0; font-size: 17px; line-height: 26px; font-weight: 600; }
#details { margin: 0; padding: 0; list-style: none; }
#details li { margin-top: 3px; }
.summary.is-lost {
  --tone: #fff; --card: #a51d29; position: sticky; top: 0; z-index: 3; color: #fff; border-color: var(--card);
  box-shadow: 0 4px 16px #0005;
}
body.lost { background: repeating-linear-gradient(135deg, var(--back) 0 12px, var(--stripe) 12px 24px); }
.lost header { background: var(--back); }
.lost #cluster {
  --text: var(--dim); --alive: var(--dim); --suspect: var(--dim); --dead: var(--dim); --sent: var(--dim);
  --received: var(--dim); --accent: var(--dim); --warn-back: var(--card); --bad-back: var(--card); color: var(--dim);
}
.lost #cluster path { opacity: 0.55; }
.lost .card { border-style: dashed; border-color: var(--edge); }
.lost #cluster .state::before { background: none; border: 1px solid; }

.card {
  min-width: 0; margin-top: 12px; overflow: hidden; background: var(--card); border: 1px solid var(--line);
  border-radius: 10px; display: flex; flex-direction: column;
}
.pair { display: grid; gap: 0 12px; grid-template-columns: 5fr 8fr; }
.pair.logs { grid-template-columns: 8fr 4fr; }
.head {
  display: flex; align-items: center; flex-wrap: wrap; gap: 6px 10px; padding: 8px 16px; min-height: 48px;
  border-bottom: 1px solid var(--line);
}
.head .dim { font-size: 13px; }
.scroll { overflow: auto; max-height: 360px; }
.empty { padding: 26px 16px; color: var(--dim); text-align: center; }
.hint { padding: 9px 16px; color: var(--dim); border-bottom: 1px solid var(--line); }
#lone { padding: 18px; gap: 8px; }
#lone p { margin: 0; color: var(--dim); }
.command {
  display: flex; align-items: center; gap: 12px; padding: 10px 14px; border-radius: 8px; background: var(--soft);
}
#command { flex: 1; font-size: 13.5px; overflow-wrap: anywhere; user-select: all; }

#filters, #filters div { display: flex; flex-wrap: wrap; gap: 6px; }
#filters { padding: 9px 16px; gap: 6px 24px; justify-content: space-between; border-bottom: 1px solid var(--line); }
#filters button {
  padding: 3px 11px; border: 1px solid var(--line); border-radius: 15px; font-size: 13px; overflow-wrap: anywhere;
}
#filters button:hover { border-color: var(--edge); }
#filters button[aria-pressed='true'] { border-color: var(--accent); box-shadow: inset 0 0 0 1px var(--accent); }
#table { max-height: 440px; scroll-padding-top: 40px; }
table { border-collapse: separate; border-spacing: 0; width: 100%; }
th, td { text-align: left; padding: 5px 10px; border-bottom: 1px solid var(--line); white-space: nowrap; }
tr > :first-child { padding-left: 16px; }
tr > :last-child { padding-right: 16px; }
tbody tr:last-child td { border-bottom: 0; }
th { position: sticky; top: 0; background: var(--card); font-size: 12px; color: var(--dim); font-weight: 600; }
table button { min-height: 24px; min-width: 24px; }
th[aria-sort='ascending'] button::after { content: ' \2191' / ''; }
th[aria-sort='descending'] button::after { content: ' \2193' / ''; }
.right { text-align: right; }
td.wraps { white-space: normal; }
td.name button { font-weight: 600; max-width: 24ch; overflow: hidden; text-overflow: ellipsis; }
td.name > * { vertical-align: middle; }
td.version { max-width: 28ch; overflow: hidden; text-overflow: ellipsis; }
#members tr { cursor: pointer; }
#members .is-bad { background: var(--bad-back); }
#members .is-warn { background: var(--warn-back); }
#members tr:hover, #members .chosen { background: var(--soft); }
#members .chosen td:first-child { box-shadow: inset 3px 0 var(--accent); }
.service, .tag { display: inline-block; max-width: 46ch; overflow-wrap: anywhere; }
.service:not(:last-child) { margin-right: 10px; }
.service span { font-size: 13px; }
.service .critical, .service .warning { font-weight: 600; }
.tag { background: var(--soft); border-radius: 5px; padding: 0 7px; margin: 1px 0; font-size: 12.5px; }

.ring { flex: 1; position: relative; min-height: 380px; }
#ring { position: absolute; width: 100%; height: 100%; }
main svg :is(path, circle) { fill: none; stroke: currentColor; stroke-linecap: round; stroke-linejoin: round; }
main svg text { fill: currentColor; font-size: 12px; }
main svg .grid { color: var(--line); }
main svg .probe { color: var(--edge); opacity: 0.7; }
main svg .near { color: var(--accent); stroke-width: 1.6; }
main svg .line { stroke-width: 1.8; }
main svg path.area { fill: currentColor; fill-opacity: 0.08; stroke: none; }
main svg .strong { font-weight: 600; }
main svg text.large { font-size: 20px; font-weight: 650; }
main svg .middle, main svg .time { text-anchor: middle; }
main svg .value { text-anchor: end; }
main svg :is(.value, .time) { color: var(--dim); font-size: 11px; }
.chart { padding: 8px 16px 6px; }
.chart + .chart { border-top: 1px solid var(--line); }
.chart svg { display: block; width: 100%; height: 96px; }
.legend { display: flex; flex-wrap: wrap; gap: 0 14px; font-size: 12.5px; color: var(--dim); }
.legend h3, .legend b { color: var(--text); font-size: inherit; font-weight: 600; }
.legend i { display: inline-block; width: 12px; border-top: 3px solid; margin: 0 5px 3px 0; }
.legend .when { margin-left: auto; }

#log, #found { list-style: none; margin: 0; padding: 0; font-size: 13px; overflow-wrap: anywhere; }
#log { display: grid; grid-template-columns: auto auto 1fr; gap: 6px 16px; padding: 10px 16px; }
#log:empty { display: none; }
#log li { display: grid; grid-column: 1 / -1; grid-template-columns: subgrid; }
#log time { color: var(--dim); white-space: nowrap; }
#log b { font-weight: 600; white-space: nowrap; }
#found li { display: grid; grid-template-columns: 1fr auto; gap: 0 10px; padding: 7px 16px; }
#found li + li { border-top: 1px solid var(--line); }
#found small { grid-column: 1 / -1; }
#detail {
  position: fixed; inset: 0 0 0 auto; width: min(460px, 100%); background: var(--card); overflow: auto; z-index: 5;
  border-left: 1px solid var(--line); box-shadow: -8px 0 32px #0003;
}
#detail .head { position: sticky; top: 0; background: var(--card); flex-wrap: nowrap; }
#who { font-size: 16px; overflow-wrap: anywhere; }
#close { font-size: 22px; line-height: 1; padding: 4px 8px; border-radius: 6px; }
dl { display: grid; grid-template-columns: 96px 1fr; gap: 7px 12px; margin: 0; padding: 14px 16px; }
dt { color: var(--dim); }
dd { margin: 0; overflow-wrap: anywhere; white-space: pre-line; }
pre {
  margin: 0; padding: 12px 16px; white-space: pre-wrap; overflow-wrap: anywhere; border-top: 1px solid var(--line);
}
.keys { color: var(--dim); font-size: 12.5px; margin: 0; padding: 16px 0 22px; }
kbd { border: 1px solid var(--line); border-radius: 4px; padding: 0 5px; font: inherit; background: var(--card); }
@media (max-width: 1100px) {
  .pair, .pair.logs { grid-template-columns: 1fr; }
  .widest { display: none; }
}
@media (max-width: 720px) {
  header, main { padding-inline: 10px; }
  main { padding-bottom: 12px; }
  .wider, .keys, #ring-note, .legend .when { display: none; }
  .summary { padding: 12px; gap: 10px; }
  #sentence { font-size: 15px; line-height: 1.45; }
  input { flex: 1; width: 120px; }
  th, td { padding-inline: 6px; }
  td.name button { max-width: 12ch; }
  td.name small { display: block; }
  .ring { min-height: 300px; }
  #log li { row-gap: 0; }
  #log span { grid-column: 1 / -1; }
}
)page";

inline constexpr std::string_view middle = R"page(</style>
</head>
<body>
<header>
  <svg viewBox="0 0 16 16" aria-hidden="true">
    <path d="M8 2.6 2.8 12h10.4z" fill="none" stroke="currentColor" stroke-width=".9"/>
    <g fill="currentColor">
      <circle cx="8" cy="2.6" r="2.2"/><circle cx="2.8" cy="12" r="2.2"/><circle cx="13.2" cy="12" r="2.2"/>
    </g>
  </svg>
  <h1 id="title">peerkit</h1><span class="dim" id="about"></span>
  <span class="state left" id="link">connecting</span>
</header>
<main>
  <div class="summary" id="summary">
    <div><p id="sentence">Connecting to the node&hellip;<noscript> This page needs JavaScript.</noscript></p>
      <ul id="details"></ul></div>
  </div>
  <div class="spoken" id="spoken" role="status"></div>
  <section class="card" id="lone" aria-labelledby="h-lone" hidden>
    <h2 id="h-lone">Start a second node</h2>
    <div class="command"><code id="command"></code><button id="copy">Copy</button></div>
    <p><span id="key-file">Replace KEY_FILE with the file that has the network key of this node.</span>
      The new member appears here when it has joined.</p>
  </section>
  <div id="cluster" hidden>
    <section class="card" aria-labelledby="h-members">
      <div class="head"><h2 id="h-members">Members</h2><span class="dim" id="shown"></span>
        <input class="end" type="search" id="search" placeholder="Name, service, label, version"
          aria-label="Filter members"></div>
      <div id="filters">
        <div id="states" role="group" aria-label="Show only members in a state">
          <button data-state="alive"><b>0</b> alive</button><button data-state="suspect"><b>0</b> suspect</button>
          <button data-state="dead"><b>0</b> dead</button><button data-state="left"><b>0</b> left</button>
        </div>
        <div id="services" role="group" aria-label="Show only members with a service"></div>
      </div>
      <div class="scroll" id="table"><table aria-labelledby="h-members">
        <thead><tr>
          <th data-by="name"><button>Name</button></th>
          <th data-by="state" aria-sort="ascending"><button>State</button></th>
          <th data-by="since" class="wider"><button>For</button></th>
          <th>Services</th>
          <th data-by="version" class="wider"><button>Version</button></th>
          <th class="widest">Labels</th>
          <th data-by="endpoint" class="wider"><button>Address</button></th>
          <th data-by="trip" class="widest right"><button>Round trip</button></th>
        </tr></thead><tbody id="members"></tbody></table>
        <div class="empty" id="no-match" hidden>No member matches.</div></div>
    </section>
    <div id="detail" role="dialog" aria-labelledby="who" hidden>
      <div class="head"><h2 id="who"></h2><span id="who-state"></span>
        <button class="end" id="close" aria-label="Close">&times;</button></div>
      <dl id="facts"></dl><pre id="why"></pre>
    </div>
    <div class="pair">
      <section class="card" aria-labelledby="h-ring">
        <div class="head"><h2 id="h-ring">Probe ring</h2><span class="dim end" id="ring-note"></span>
          <label class="dim" id="grouping" hidden>Group by <select id="group"></select></label></div>
        <div class="ring"><svg id="ring" role="img"
          aria-label="The members of the table on a circle, with arrows to the members that they probe"></svg></div>
      </section>
      <section class="card" aria-labelledby="h-charts">
        <div class="head"><h2 id="h-charts">History</h2><span class="dim end">as this node sees it</span></div>
        <div id="charts"></div>
      </section>
    </div>
    <div class="pair logs">
      <section class="card" aria-labelledby="h-log">
        <div class="head"><h2 id="h-log">Events</h2>
          <select class="end" id="kind" aria-label="Kind of event"><option value="">all kinds</option></select>
          <input type="search" id="grep" placeholder="Filter events" aria-label="Filter events"></div>
        <div class="hint" id="hidden" hidden></div>
        <div class="scroll" tabindex="0" role="group" aria-labelledby="h-log">
          <ol id="log"></ol><div class="empty" id="quiet">No events yet.</div></div>
      </section>
      <section class="card" aria-labelledby="h-found">
        <div class="head"><h2 id="h-found">Discovery</h2></div>
        <div class="scroll" tabindex="0" role="group" aria-labelledby="h-found">
          <ul id="found"></ul><div class="empty" id="none-found">Discovery has found no other node.</div></div>
      </section>
    </div>
    <p class="keys"><kbd>/</kbd> filter members &nbsp; <kbd>&uarr;</kbd> <kbd>&darr;</kbd> choose &nbsp;
      <kbd>Enter</kbd> why a member has its state &nbsp; <kbd>Esc</kbd> close</p>
  </div>
</main>
<script>
)page";

inline constexpr std::string_view bottom = R"page(</script>
</body>
</html>
)page";

} // namespace page

PEERKIT_DECL std::string node_page() {
    std::string whole;
    for (auto const part : {page::top, page::style, page::middle, page::script_connection, page::script_summary,
                            page::script_lists, page::script_drawing, page::bottom})
        whole += part;
    return whole;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
