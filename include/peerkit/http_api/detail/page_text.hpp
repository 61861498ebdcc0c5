// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Made by cmake/embed_page.cmake from the files in cmake/dashboard/. Edit those, and run the script.
#ifndef PEERKIT_HTTP_API_DETAIL_PAGE_TEXT_HPP
#define PEERKIT_HTTP_API_DETAIL_PAGE_TEXT_HPP

#include <peerkit/detail/config.hpp>

#include <array>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

// clang-format off
inline constexpr std::array<std::string_view, 7> page_pieces{
R"page(<!doctype html>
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
:root {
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
h1 { font-size: 18px; font-weight: 650; margin: 0; flex: none; max-width: 40%; }
h2, h3 { font-size: 14px; font-weight: 650; margin: 0; }
small { font-size: 12px; color: var(--dim); }
button, input, select { font: inherit; color: inherit; }
button { background: none; border: 0; padding: 0; cursor: pointer; text-align: inherit; }
input, select, #copy, #unlock {
  font-size: 13px; background: var(--card); border: 1px solid var(--edge); border-radius: 6px; padding: 4px 10px;
  min-width: 0;
}
input { width: 260px; }
::placeholder { color: var(--dim); }
:focus-visible { outline: 2px solid var(--accent); outline-offset: 1px; }
.scroll:focus-visible, #detail:focus-visible { outline-offset: -2px; }
code, pre { font: 12.5px/1.55 ui-monospace, 'DejaVu Sans Mono', monospace; }
.whole { display: inline-block; }
.end { margin-left: auto; }
.spoken { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); }
.dim, .unknown { color: var(--dim); }
.alive, .passing { color: var(--alive); }
.suspect, .warning { color: var(--suspect); }
.dead, .critical { color: var(--dead); }
.left, .replaced, .maintenance { color: var(--left); }
.sent { color: var(--sent); }
.received { color: var(--received); }
.accent { color: var(--accent); }
.state { display: inline-flex; align-items: center; gap: 6px; font-weight: 600; font-size: 13px; white-space: nowrap; }
.state::before { content: ''; flex: none; width: 8px; height: 8px; border-radius: 50%; background: currentColor; }
#link { margin-left: auto; }
#stop { white-space: normal; overflow-wrap: anywhere; }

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
#dropped { margin-top: auto; border-top: 1px solid var(--line); border-bottom: 0; }
summary { cursor: pointer; }
details div { max-height: 160px; overflow: auto; }
#lone, #login { padding: 18px; gap: 8px; }
#login div { display: flex; gap: 8px; }
#unlock { flex: none; }
#lone p, #login p { margin: 0; color: var(--dim); }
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
#services { display: contents; }
#more-services, #more-members { color: var(--accent); font-weight: 600; }
#more-members { padding: 9px; border-top: 1px solid var(--line); text-align: center; outline-offset: -2px; }
#table, #held .scroll { max-height: none; }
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
/* Similar names may differ anywhere, so long texts wrap and are never cut off. */
td:is(.name, .services, .labels, .version, .address), #maps td, #topics td:first-child {
  white-space: normal; overflow-wrap: anywhere;
}
td.name button { font-weight: 600; width: max-content; max-width: 29ch; }
td.name > * { vertical-align: middle; }
td.name small { white-space: nowrap; }
td.name .detour { display: none; white-space: normal; }
td:is(.version, .address) div { width: max-content; max-width: 22ch; }
td.services { min-width: 20ch; }
td.labels { min-width: 18ch; }
#members tr { cursor: pointer; }
#members .is-bad { background: var(--bad-back); }
#members .is-warn { background: var(--warn-back); }
#members tr:hover, #members .selected { background: var(--soft); }
#members .selected td:first-child { box-shadow: inset 3px 0 var(--accent); }
.service, .tag { display: inline-block; max-width: 46ch; overflow-wrap: anywhere; }
.service:not(:last-child) { margin-right: 10px; }
.service span { font-size: 13px; }
.service .critical, .service .warning, .service .maintenance { font-weight: 600; }
.tag { background: var(--soft); border-radius: 5px; padding: 0 7px; margin: 1px 0; font-size: 12.5px; }

#topics td:first-child { min-width: 10ch; }
#maps td:first-child { font-weight: 600; min-width: 16ch; }
#maps td { vertical-align: top; }
#maps td:is(:nth-child(2), :nth-child(3), :nth-child(4)) { white-space: nowrap; }
#maps td:nth-child(n + 5) { min-width: 22ch; }
#maps small { display: block; }
.bar { width: 100%; max-width: 160px; height: 4px; margin: 2px 0; border-radius: 2px; background: var(--line); }
.bar div { height: 100%; border-radius: inherit; background: currentColor; }
.ring { flex: 1; position: relative; min-height: max(360px, var(--captions, 0px)); }
#ring { position: absolute; width: 100%; height: 100%; }
main svg :is(path, circle) { fill: none; stroke: currentColor; stroke-linecap: round; stroke-linejoin: round; }
main svg text { fill: currentColor; font-size: 12px; }
main svg .grid { color: var(--line); }
main svg .probe { color: var(--edge); opacity: 0.7; }
main svg .leader { color: var(--edge); stroke-dasharray: 1 3; }
main svg .near { color: var(--accent); stroke-width: 1.6; }
main svg .line { stroke-width: 1.8; }
main svg .line.suspect { stroke-dasharray: 0.5 4; }
main svg .line:is(.dead, .received) { stroke-dasharray: 6 4; }
main svg path.area { fill: currentColor; fill-opacity: 0.08; stroke: none; }
main svg .strong { font-weight: 600; }
main svg text.total { font-size: 15px; font-weight: 650; }
main svg .middle, main svg .time { text-anchor: middle; }
main svg .value { text-anchor: end; }
main svg :is(.value, .time) { color: var(--dim); font-size: 11px; }
.chart { padding: 8px 16px 6px; }
.chart + .chart { border-top: 1px solid var(--line); }
.chart svg { display: block; width: 100%; height: 96px; }
.legend { display: flex; flex-wrap: wrap; gap: 0 14px; font-size: 12.5px; color: var(--dim); }
.legend h3, .chart .legend b { color: var(--text); font-size: inherit; font-weight: 600; }
.legend i { display: inline-block; width: 18px; border-top: 2px solid; margin: 0 5px 3px 0; }
.legend i.suspect { border-top-style: dotted; }
.legend i:is(.dead, .received) { border-top-style: dashed; }
.legend.marks { justify-content: center; padding: 0 16px 10px; }
.legend .when { margin-left: auto; }
)page",
R"page(
#log, #found { list-style: none; margin: 0; padding: 0; font-size: 13px; overflow-wrap: anywhere; }
#log { display: grid; grid-template-columns: auto auto 1fr; gap: 6px 16px; padding: 10px 16px; }
.newer { position: relative; }
#newer {
  position: absolute; top: 8px; right: 24px; z-index: 1; padding: 3px 12px; border-radius: 15px;
  background: var(--accent); color: var(--card); font-size: 13px; font-weight: 600;
}
#log:empty { display: none; }
#log li { display: grid; grid-column: 1 / -1; grid-template-columns: subgrid; }
#log time { color: var(--dim); white-space: nowrap; }
#log b { font-weight: 600; white-space: nowrap; }
#found li { display: grid; grid-template-columns: 1fr auto; gap: 0 10px; padding: 7px 16px; }
#found li + li { border-top: 1px solid var(--line); }
#found :is(p, small) { grid-column: 1 / -1; margin: 0; }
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
/* These classes name the smallest screen that shows a column. */
@media (max-width: 1360px) {
  .desktop { display: none; }
}
@media (max-width: 1100px) {
  .pair, .pair.logs { grid-template-columns: 1fr; }
  th, td { padding-inline: 8px; }
  td:is(.version, .address) div { max-width: 18ch; }
}
@media (max-width: 1020px) {
  .laptop, #held thead { display: none; }
  td.name .detour { display: block; }
  #held :is(table, tbody) { display: block; }
  #maps tr { display: grid; grid-template-columns: repeat(3, 1fr); gap: 6px 16px; padding: 10px 16px; }
  #maps tr + tr { border-top: 1px solid var(--line); }
  #maps tr > td:nth-child(n) { padding: 0; border: 0; min-width: 0; }
  #maps td:is(:first-child, :nth-child(n + 5)) { grid-column: 1 / -1; }
  #maps td + td::before { content: attr(data-heading); color: var(--dim); font-size: 12px; }
}
@media (max-width: 720px) {
  header, main { padding-inline: 10px; }
  main { padding-bottom: 12px; }
  .tablet, .keys, #ring-note, .legend .when { display: none; }
  .summary { padding: 12px; gap: 10px; }
  #sentence { font-size: 15px; line-height: 1.45; }
  input { flex: 1; width: 120px; text-overflow: ellipsis; }
  #table :is(table, thead, tbody) { display: block; }
  #table tr { display: grid; grid-template-columns: 1fr auto; gap: 0 12px; padding: 6px 16px; }
  #members tr { border-top: 1px solid var(--line); }
  #table :is(th, td) { padding: 0; border: 0; min-width: 0; }
  td.name button { width: auto; max-width: none; }
  td.services { grid-column: 1 / -1; }
  #members .selected td:first-child { box-shadow: none; }
  #maps tr { grid-template-columns: 1fr; gap: 3px; }
  #maps td + td { display: grid; grid-template-columns: 72px 1fr; gap: 0 12px; align-items: baseline; }
  #maps td + td > * { grid-column: 2; }
  #pubsub tr > :is(:nth-child(2), :nth-child(5)) { display: none; }
  .ring { min-height: max(280px, var(--captions, 0px)); }
  #log li { row-gap: 0; }
  #log li > div { grid-column: 1 / -1; }
}
</style>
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
  <form class="card" id="login" hidden>
    <h2><label for="token">API token</label></h2>
    <div><input type="password" id="token" autocomplete="current-password" required pattern="\s*[!-~]+\s*"
      aria-describedby="token-help"><button id="unlock">Sign in</button></div>
    <p id="token-help">Enter the first line of the node's --api-token-file. It is kept until you close this tab.</p>
  </form>
  <section class="card" id="lone" aria-labelledby="h-lone" hidden>
    <h2 id="h-lone">Start a second node</h2>
    <div class="command"><code id="command"></code><button id="copy">Copy</button></div>
    <p><span id="key-file">Replace KEY_FILE with this node's network key file.</span>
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
          <button data-state="replaced" hidden><b>0</b> replaced</button>
        </div>
        <div role="group" aria-label="Show only members with a service">
          <span id="services"></span><button id="more-services" hidden></button></div>
      </div>
      <div class="scroll" id="table"><table aria-labelledby="h-members">
        <thead><tr>
          <th data-by="name"><button>Name</button></th>
          <th data-by="state" aria-sort="ascending"><button>State</button></th>
          <th data-by="since" class="tablet"><button>For</button></th>
          <th class="tablet">Services</th>
          <th data-by="version" class="laptop"><button>Version</button></th>
          <th class="desktop">Labels</th>
          <th data-by="endpoint" class="laptop"><button>Address</button></th>
          <th data-by="rtt" class="desktop right"><button>Round trip</button></th>
        </tr></thead><tbody id="members"></tbody></table>
        <div class="empty" id="no-match" hidden>No member matches.</div></div>
      <button id="more-members" hidden></button>
    </section>
    <div id="detail" role="dialog" aria-labelledby="who" hidden>
      <div class="head"><h2 id="who"></h2><span id="who-state"></span>
        <button class="end" id="close" aria-label="Close">&times;</button></div>
      <dl id="facts"></dl><pre id="why"></pre>
    </div>
    <section class="card" id="held" aria-labelledby="h-maps" hidden>
      <div class="head"><h2 id="h-maps">Maps</h2><span class="end" id="stop"></span></div>
      <div class="scroll" tabindex="0" role="group" aria-labelledby="h-maps"><table aria-labelledby="h-maps">
        <thead><tr>
          <th>Name</th><th>Kind</th><th>Keys here</th><th>Memory</th><th>Stored on</th><th>State</th>
        </tr></thead><tbody id="maps"></tbody></table></div>
    </section>
    <section class="card" id="pubsub" aria-labelledby="h-topics" hidden>
      <div class="head"><h2 id="h-topics">Topics</h2><span class="dim end">by prefix, on this node</span></div>
      <div class="scroll" tabindex="0" role="group" aria-labelledby="h-topics"><table aria-labelledby="h-topics">
        <thead><tr>
          <th>Prefix</th><th>Subscribed nodes</th><th>Published</th><th>Received</th><th>Queued</th><th>Gaps</th>
        </tr></thead><tbody id="topics"></tbody></table></div>
    </section>
    <div class="pair">
      <section class="card" aria-labelledby="h-ring">
        <div class="head"><h2 id="h-ring">Probe ring</h2><span class="dim end" id="ring-note"></span>
          <label class="dim" id="grouping" hidden>Group by <select id="group"></select></label></div>
        <div class="ring"><svg id="ring" role="img"
          aria-label="The members of the table on a circle, with arrows to the members that they probe"></svg></div>
        <div class="legend marks"><span><b class="alive">&#9679;</b> alive</span>
          <span><b class="suspect">&#9651;</b> suspect</span><span><b class="dead">&#10005;</b> dead</span>
          <span><b class="left">&ndash;</b> left</span></div>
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
        <div class="newer"><button id="newer" hidden></button></div>
        <div class="scroll" id="log-scroll" tabindex="0" role="group" aria-labelledby="h-log">
          <ol id="log"></ol><div class="empty" id="quiet">No events yet.</div></div>
        <div class="hint" id="dropped" hidden></div>
      </section>
      <section class="card" aria-labelledby="h-found">
        <div class="head"><h2 id="h-found">Discovery</h2></div>
        <div class="scroll" tabindex="0" role="group" aria-labelledby="h-found">
          <ul id="found"></ul><div class="empty" id="none-found">Discovery has found no other node.</div></div>
      </section>
    </div>
    <p class="keys"><kbd>/</kbd> filter members &nbsp; <kbd>&uarr;</kbd> <kbd>&darr;</kbd> select &nbsp;
      <kbd>Enter</kbd> why a member has its state &nbsp; <kbd>Esc</kbd> close</p>
  </div>
</main>
<script>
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
</script>
<script>
// Builds and updates elements. Members choose their names, labels and reasons, so the page writes text, never markup.
'use strict';
const $ = id => document.getElementById(id);
const element = (tag, text = '', className = '') =>
  Object.assign(document.createElement(tag), { textContent: text, className });
function svgElement(tag, attributes, text = '') {
  const shape = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) shape.setAttribute(name, value);
  shape.textContent = text;
  return shape;
}
const svgPoint = (x, y) => x.toFixed(1) + ' ' + y.toFixed(1);
)page",
R"page(
/** Writes only if the text differs, so that a selection survives and a screen reader does not repeat it. */
function setText(target, text) {
  if (target.textContent !== text) target.textContent = text;
}
/** Shows `target` with this text, or hides it if the text is empty. */
function setNotice(target, text) {
  setText(target, text);
  target.hidden = !text;
}
const renderedData = new WeakMap();
/** Replaces the children of `target` with `build(data)`, but only if `data` has changed. */
function render(target, data, build) {
  const serialised = JSON.stringify(data);
  if (renderedData.get(target) !== serialised) target.replaceChildren(...build(data));
  renderedData.set(target, serialised);
}
/** Like `replaceChildren`, but children that stay in order are not touched, so they keep their focus and selection. */
function setChildren(parent, children) {
  const wanted = new Set(children);
  for (const child of [...parent.children]) if (!wanted.has(child)) child.remove();
  let next = parent.firstChild;
  for (const child of children) {
    if (child === next) next = next.nextSibling;
    else parent.insertBefore(child, next);
  }
}
/** Returns the parts of a host name, with a line break opportunity after each dot and underscore. */
const breakable = name => name.split(/(?<=[._])/).flatMap(part => [part, element('wbr')]);
/** Returns the parts of a text, so that a line breaks inside a host name only if that is longer than the line. */
const withWholeNames = text =>
  text.split(/( )/).map(word => (word.includes('-') ? element('span', word, 'whole') : word));
function prose(tag, text, className) {
  const container = element(tag, '', className);
  container.append(...withWholeNames(text));
  return container;
}
/** Returns a `summary` that the user can expand to `content`. */
function expandable(summary, content) {
  const details = element('details');
  details.append(element('summary', summary), element('div', content));
  return details;
}

/** Returns a function that runs `draw` once for all calls that come together, and less often if it takes long. */
function throttled(draw) {
  let timer = 0, delay = 30;
  return () => {
    timer ||= setTimeout(() => {
      const start = performance.now();
      timer = 0;
      draw();
      delay = Math.max(30, Math.min(2000, 4 * (performance.now() - start)));
    }, delay);
  };
}
</script>
<script>
// The page's copy of what its node knows about the cluster.
'use strict';
const cluster = {
  node: null, // the last response of `health`
  candidates: [],
  members: new Map(), // by id, sorted by name
  cursor: '', // of the last response of `changes`
  probeOrder: [], // member ids
  samples: [], // oldest first
};
const impairments = {
  stalling: 'keeps stalling', lossy: 'loses most of its packets', flapping: 'keeps becoming unreachable',
};

const membersIn = (...states) => [...cluster.members.values()].filter(member => states.includes(member.state));
/** A replaced member has the name and address of its successor, so it would look like a duplicate. */
const currentMembers = () => membersIn('alive', 'suspect', 'dead', 'left');
const isLive = member => member.state === 'alive' || member.state === 'suspect';
/** Accepts a full id or its beginning. */
function memberName(id) {
  const member = cluster.members.get(id) ?? [...cluster.members.values()].find(other => other.id.startsWith(id));
  return member?.name ?? id.slice(0, 16);
}
const impairmentOf = member => member.state === 'alive' && member.impairment;
const labelsOf = member => Object.entries(member.labels).map(label => label.join('='));
const stateText = member =>
  (link.isLost && (isLive(member) || member.state === 'dead') ? 'was ' : '') + (impairmentOf(member) || member.state);
const stateClass = member => 'state ' + (impairmentOf(member) ? 'suspect' : member.state);
/** How this node reaches a live member; false if it does so directly. */
const detourTo = member =>
  isLive(member) && (member.relay ? 'through ' + memberName(member.relay) : member.path === 'none' && 'no path');
const serviceName = service => service.name + (service.port ? ':' + service.port : '');
const healthText = service => (service.health === 'unknown' ? 'no check' : service.health);
const sourcesOf = candidate => candidate.sources.split('+');

/** Durations stop growing when the connection is lost, because the page does not know what has happened since. */
const elapsed = since => formatDuration((link.isLost ? link.answeredAt : Date.now()) - since);
/** For how long a member or service has been in its state. */
const ageOf = ({ since, at_least }) => (at_least ? 'at least ' : '') + elapsed(since);
/** When a member or service entered its state. */
const startOf = ({ since, at_least }) => formatTime(since) + (at_least ? ' or earlier' : '');

/** The node counts in whole seconds; keeping the previous result stops the shown time from jumping. */
function startTime(secondsAgo, previous) {
  const start = Date.now() - secondsAgo * 1000;
  return Math.abs(start - previous) < 2000 ? Math.min(start, previous) : start;
}

/** Combines a service that a member announces with the node's `report` on it. */
function describeService(member, announced, report, previous) {
  const health = member.state === 'dead' ? 'critical' : announced.health;
  const service = { ...announced, member, health, usable: report?.usable ?? health !== 'critical', reason: '' };
  if (member.state === 'dead' || report?.health !== health) return service;
  const maintenance = /^maintenance(?:$|: (.*))/.exec(report.reason ?? '');
  return {
    ...service,
    health: maintenance ? 'maintenance' : health,
    reason: (maintenance ? maintenance[1] : report.reason) ?? '',
    since: startTime(report.since_s, previous?.since),
    at_least: report.at_least,
  };
}

/** Applies the responses of `health` and `changes`. */
function updateCluster(health, changes) {
  const reports = new Map(changes.services.map(report => [report.id + report.name, report]));
  let needsSorting = changes.complete;
  for (const member of changes.members) {
    const previous = cluster.members.get(member.id);
    needsSorting ||= previous?.name !== member.name;
    if (member.replaced_by) member.state = 'replaced';
    member.since = startTime(member.in_state_s, previous?.since);
    member.services = (isLive(member) || member.state === 'dead' ? member.services : []).map(announced =>
      describeService(member, announced, reports.get(member.id + announced.name),
        previous?.services.find(service => service.name === announced.name)));
  }
  if (changes.complete) cluster.members.clear();
  for (const id of changes.removed) cluster.members.delete(id);
  for (const member of changes.members) cluster.members.set(member.id, member);
  if (needsSorting) cluster.members = new Map([...cluster.members].sort(([, a], [, b]) => compare(a.name, b.name)));
  cluster.cursor = changes.cursor;
  cluster.candidates = changes.candidates ?? cluster.candidates;
  cluster.node = { ...health, started: startTime(health.uptime_s, cluster.node?.started) };
}

/** Appends samples of `history`, which may overlap with the known ones, and keeps the last hour. */
function addSamples(samples) {
  if (!samples.length) return;
  const earlier = cluster.samples.filter(sample => sample.time_ms < samples[0].time_ms);
  cluster.samples = [...earlier, ...samples].filter(sample => sample.time_ms >= samples.at(-1).time_ms - 3600000);
}
</script>
<script>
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
</script>
<script>
// The headline, which says in one sentence whether anything needs attention.
'use strict';
const nameOf = item => item.name;
const placeOf = service => `${service.name} on ${service.member.name}`;

/** "a has been dead for 3 min". The duration is separate, so that a screen reader does not announce every second. */
function clauseAbout(items, describe, more, state) {
  const isSingle = items.length === 1, names = list => listSome(list.map(describe), more);
  if (!items.every(item => item.since)) return { text: `${names(items)} ${isSingle ? 'is' : 'are'} ${state}` };
  // The newest come first, so that old problems do not hide a new one.
  const byAge = [...items].sort((a, b) => b.since - a.since), newest = byAge[0].since, oldest = byAge.at(-1).since;
  const areTogether = newest - oldest < 30000;
  const range = [...new Set((areTogether ? [oldest] : [newest, oldest]).map(elapsed))].join(' to ');
  return {
    text: `${names(areTogether ? items : byAge)} ${isSingle ? 'has' : 'have'} been ${state}`,
    duration: items.some(item => item.at_least) ? 'at least ' + elapsed(newest) : range,
  };
}
const memberClause = (members, state) => clauseAbout(members, nameOf, 'more members', state);
const serviceClause = (services, state) => clauseAbout(services, placeOf, 'more services', state);

/** The page may still have samples from before the node restarted. */
const lastSampleWithPeers = () =>
  cluster.samples.findLast(sample => sample.alive > 1 && sample.time_ms >= cluster.node.started);
/** For how long this node has been without other members. The history covers only the last hour. */
function timeAlone() {
  const { node } = cluster, others = currentMembers().filter(member => !member.self);
  const lastContact = Math.max(0, ...others.map(member => member.since), lastSampleWithPeers()?.time_ms ?? 0);
  if (!lastContact && node.uptime_s > 3600) return 'more than 1 h';
  const isLowerBound = others.length > 0 && others.every(member => member.at_least);
  return ageOf({ since: Math.max(lastContact, node.started), at_least: isLowerBound });
}
/** Returns a label whose members are all dead, and which most of the dead members have. */
function labelOfPartition(dead) {
  const pairs = membersIn('alive', 'suspect', 'dead').flatMap(member => labelsOf(member).map(label => [label, member]));
  return [...groupBy(pairs, ([label]) => label)].find(([, group]) =>
    group.length > Math.max(2, dead.length / 2) && group.every(([, member]) => member.state === 'dead'))?.[0];
}
)page",
R"page(
/** Sorts the members and services into the groups that the headline talks about. */
function survey() {
  const { node, candidates } = cluster;
  const [alive, suspect, dead] = ['alive', 'suspect', 'dead'].map(state => membersIn(state));
  const services = currentMembers().flatMap(member => member.services);
  const [critical, warning, maintained] = ['critical', 'warning', 'maintenance'].map(health =>
    services.filter(service => service.health === health && service.member.state !== 'dead'));
  const isAlone = [...alive, ...suspect].every(member => member.self);
  const leavers = membersIn('left').filter(member => !member.self && !member.at_least);
  const hasJoined = leavers.length > 0 || Boolean(lastSampleWithPeers());
  const troubles = [...node.troubles, ...(node.memory?.trouble ? [node.memory.trouble] : [])];
  if (node.load_factor > 1)
    troubles.push(`${node.name} is overloaded and has stretched its timers ${node.load_factor}x. Check its host.`);
  return {
    alive, suspect, dead, leavers, services, critical, warning, maintained, troubles, isAlone,
    impaired: alive.filter(impairmentOf),
    findings: node.alone ?? [],
    isCutOff: isAlone && dead.length > 1,
    cannotJoin: isAlone && !hasJoined && !dead.length && node.troubles.length > 0 &&
      candidates.some(candidate => candidate.last === 'refused' || candidate.last === 'called'),
  };
}
function severeClauses({ dead, critical, isCutOff, cannotJoin }) {
  const { node } = cluster, clauses = [];
  if (node.status !== 'ok') clauses.push({ text: node.name + ' is leaving the cluster' });
  else if (isCutOff) clauses.push({ text: node.name + ' has reached no other member', duration: timeAlone() });
  else if (cannotJoin) clauses.push({ text: node.name + ' has been unable to join', duration: timeAlone() });
  if (dead.length && !isCutOff) clauses.push(memberClause(dead, 'dead'));
  if (critical.length) clauses.push(serviceClause(critical, 'critical'));
  const failingMaps = (node.maps ?? []).filter(map => map.trouble || map.replication?.unavailable);
  if (failingMaps.length) clauses.push({ text: `Calls to ${listSome(failingMaps.map(nameOf))} may fail` });
  return clauses;
}
/** Adds lesser problems to the `severe` ones while the sentence is short. */
function allClauses(severe, { suspect, impaired, warning, maintained }) {
  const clauses = [...severe];
  if (suspect.length && clauses.length < 2) clauses.push(memberClause(suspect, 'suspect'));
  if (impaired.length && clauses.length < 2)
    clauses.push(memberClause(impaired.map(({ name }) => ({ name })), 'impaired'));
  if (warning.length && !severe.length) clauses.push(serviceClause(warning, 'in a warning state'));
  if (maintained.length && !clauses.length) clauses.push(serviceClause(maintained, 'in maintenance'));
  return clauses;
}
function detailLines(isSevere, { dead, impaired, services, critical, warning, troubles, findings, isCutOff }) {
  const { node } = cluster, lines = [];
  const addSome = (texts, limit, noun) => {
    lines.push(...texts.slice(0, limit));
    if (texts.length > limit) lines.push(`"peerkit-node status" lists ${plural(texts.length - limit, noun)}.`);
  };
  const label = dead.length > 0 && !isCutOff && labelOfPartition(dead);
  if (label) lines.push(`All members with ${label} are dead. The network may be partitioned.`);
  if (isCutOff && node.status === 'ok')
    lines.push(`It has declared ${listSome(dead.map(nameOf))} dead. Check the network of ${node.name} first.`);
  lines.push(...impaired.slice(0, 3).map(member => `${member.name} ${impairments[member.impairment]}.`));
  const unusable = [...groupBy(services, nameOf)]
    .filter(([, instances]) => !instances.some(instance => instance.usable)).map(([name]) => name);
  if (unusable.length) lines.push(`${listSome(unusable)} ${unusable.length > 1 ? 'have' : 'has'} no usable instance.`);
  const explained = (isSevere ? critical : warning).filter(service => service.reason);
  lines.push(...explained.slice(0, 3).map(service => `${placeOf(service)}: ${truncate(service.reason, 200)}`));
  addSome(troubles, 3, 'more problem');
  addSome(findings, 8, 'more finding');
  return lines;
}

/** Returns the headline's `level`, `clauses` and `details`, and whether to suggest starting a second node. */
function assess() {
  const { node } = cluster;
  if (link.lockReason) return { level: 'warn', clauses: [{ text: link.lockReason }], details: [] };
  if (!node) return { level: 'lost', clauses: [{ text: 'No connection to the node' }], details: [] };
  if (link.isLost) {
    return {
      level: 'lost',
      clauses: [{ text: 'No connection to ' + node.name, duration: formatDuration(Date.now() - link.answeredAt) }],
      details: [`Everything below is from ${formatTime(link.answeredAt)} and may be out of date. Trying to reconnect.`],
    };
  }
  const facts = survey(), { alive, dead, leavers, services, troubles, findings } = facts;
  const severe = severeClauses(facts), clauses = allClauses(severe, facts);
  const details = detailLines(severe.length > 0, facts);
  const isLone = facts.isAlone && !dead.length && !facts.cannotJoin && node.status === 'ok';
  const verdict = (level, text) => ({ level, clauses: text ? [{ text }] : clauses, details, isLone });
  if (clauses.length) return verdict(severe.length ? 'bad' : 'warn');
  if (isLone && leavers.length) {
    const names = listSome(leavers.map(nameOf), 'more members'), verb = leavers.length > 1 ? 'have' : 'has';
    return verdict(details.length ? 'warn' : 'lone', `${node.name} is alone because ${names} ${verb} left`);
  }
  if (troubles.length) return verdict('warn', `${node.name} reports ${plural(troubles.length, 'problem')}`);
  if (isLone && findings.length) return verdict('warn', node.name + ' is alone');
  if (isLone && node.alone) details.push('It has no discovery source, so it waits to be contacted.');
  if (isLone) return verdict('lone', node.name + ' is running and is the only member');
  const aboutServices = services.length ? ' and no service is critical' : '';
  return verdict('well', `All is well: ${alive.length} members are alive${aboutServices}`);
}

const shellQuoted = word => (/^[\w.:=,/-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
function secondNodeCommand() {
  const { node } = cluster, endpoint = cluster.members.get(node.id)?.endpoint ?? '', port = +endpoint.split(':').at(-1);
  const words = ['peerkit-node', '--name', node.name === 'second' ? 'third' : 'second'];
  words.push('--port', String(port > 0 && port < 65535 ? port + 1 : 0), '--peers', port ? endpoint : 'HOST:PORT');
  if (node.network && node.network !== 'peerkit') words.push('--network', node.network);
  words.push(...(node.open ? ['--open-network'] : ['--network-key-file', 'KEY_FILE']));
  return words.map(shellQuoted).join(' ');
}
$('copy').hidden = !navigator.clipboard;
$('copy').onclick = async () => {
  await navigator.clipboard.writeText($('command').textContent);
  $('copy').textContent = 'Copied';
  setTimeout(() => ($('copy').textContent = 'Copy'), 2000);
};

const icon = document.querySelector('link[rel=icon]'), plainIcon = icon.href;
function showInTab(level, headline) {
  const status = level === 'well' ? membersIn('alive').length + ' alive' : headline;
  const title = `${status} \u00b7 ${$('title').textContent}`;
  if (document.title !== title) document.title = title;
  const tinted = plainIcon.replaceAll('0d9488', { lost: '888888', bad: 'dc2626', warn: 'd97706' }[level] ?? '0d9488');
  if (icon.href !== tinted) icon.href = tinted;
}
function showSummary() {
  if (!cluster.node && !link.isLost && !link.lockReason) return;
  const { level, clauses, details, isLone } = assess(), headline = clauses.map(clause => clause.text).join('; ');
  document.body.classList.toggle('lost', link.isLost && !link.lockReason);
  $('summary').className = 'summary is-' + level;
  const timed = clauses.map(({ text, duration }) => (duration ? `${text} for ${duration}` : text));
  render($('sentence'), timed.join('; ') + '.', withWholeNames);
  setText($('spoken'), headline);
  render($('details'), details, lines => lines.map(line => prose('li', line)));
  setText($('link'), link.lockReason ? 'locked' : link.isLost ? 'not connected' : 'live');
  $('link').className = 'state ' + (link.lockReason ? 'left' : link.isLost ? 'dead' : 'alive');
  $('login').hidden = !link.lockReason;
  showInTab(level, headline);
  $('lone').hidden = !isLone;
  if (!isLone) return;
  setText($('command'), secondNodeCommand());
  $('key-file').hidden = cluster.node.open;
}
</script>
<script>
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
)page",
R"page(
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
</script>
<script>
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
</script>
<script>
// The event log.
'use strict';
// As in the node, membership events have a history of their own, so that messages cannot push them out.
const eventLog = {
  membership: { capacity: 1024, entries: [] }, // newest first
  other: { capacity: 256, entries: [] },
  added: 0, // the number of entries so far
  drawn: 0, // the value of `added` when the list was last drawn
  dropped: 0, // by the node or by this page
  hasUnknownGap: false,
};
const maxLineLength = 200;
const routineKinds = ['discovery-started', 'discovery-found', 'peer-found', 'peer-named', 'peers-recalled', 'listening',
  'announced', 'address-observed'];
const stateChangeKinds = ['up', 'suspected', 'refuted', 'dead', 'left', 'removed'];
const fixedTexts = new Map([
  ['joined', 'this node has reached other members'], ['isolated', 'no other member is alive'],
]);
const shadeOfKind = new Map(Object.entries({
  alive: ['up', 'refuted', 'joined', 'cluster-merged'],
  suspect: ['suspected', 'self-refuted', 'join-failed', 'discovery-failed', 'refused', 'datagrams-blocked',
    'unreachable-address', 'broadcasts-lost', 'warning'],
  dead: ['dead', 'conflict', 'isolated', 'error'],
  left: ['left', 'removed'],
}).flatMap(([shade, kinds]) => kinds.map(kind => [kind, shade])));

/** An entry that `folds` replaces an earlier one with the same text, and counts it. */
function addEntry({ entries, capacity }, entry) {
  const index = entry.folds ? entries.findIndex(({ kind, text }) => kind === entry.kind && text === entry.text) : -1;
  const earlier = index < 0 ? null : entries.splice(index, 1)[0], time = Date.parse(entry.time);
  entries.unshift({
    ...entry, time, number: ++eventLog.added, firstTime: earlier?.firstTime ?? time, count: (earlier?.count ?? 0) + 1,
  });
  eventLog.dropped += entries.splice(capacity).length;
  if (![...$('kind').options].some(option => option.value === entry.kind))
    $('kind').add(new Option(entry.kind, entry.kind));
}
function logNodeEvent(event) {
  const { time, event: kind, name } = event, { membership, other } = eventLog;
  if (routineKinds.includes(kind) || event.key?.startsWith('peerkit/')) return;
  if (kind === 'lagged') {
    eventLog.dropped += event.count ?? 0;
    eventLog.hasUnknownGap ||= !event.count;
  } else if (kind === 'updated') {
    for (const change of event.changes ?? [])
      addEntry(membership, { time, kind, text: change.includes(` on ${name} `) ? change : `${name}: ${change}` });
  } else if (fixedTexts.has(kind)) {
    addEntry(membership, { time, kind, text: fixedTexts.get(kind) });
  } else {
    const text = kind.endsWith('-failed') && event.error
      ? [event.endpoint, plainError(event.error)].filter(Boolean).join(': ')
      : event.text.replace(/^\S+\s*/, '').replace(/ \[[0-9a-f]{16}\]/, '');
    if (stateChangeKinds.includes(kind)) addEntry(membership, { time, kind, text, name });
    else addEntry(name && !kind.startsWith('entry-') ? membership : other, { time, kind, text, folds: true });
  }
}
/** Logs a server-sent event of `GET /events`. */
function logServerEvent(type, data) {
  const { time } = data;
  if (type === 'event') logNodeEvent(data);
  if (type === 'log') addEntry(eventLog.other, { time, kind: data.level, text: data.message, folds: true });
  if (type === 'message')
    addEntry(eventLog.other, { time, kind: 'message', text: `${data.topic} from ${data.from}: ${data.payload}` });
  showLog();
}

/** Makes one entry of five or more members that had the same event within ten seconds. */
function withoutBursts(entries) {
  const bursts = [], latestByKind = new Map(), replacements = new Map();
  for (const entry of entries.filter(({ name }) => name)) {
    const burst = latestByKind.get(entry.kind);
    if (burst && burst[0].time - entry.time < 10000) {
      burst.push(entry);
    } else {
      bursts.push([entry]);
      latestByKind.set(entry.kind, bursts.at(-1));
    }
  }
  for (const burst of bursts) {
    const names = [...new Set(burst.map(entry => entry.name))].sort(compare);
    if (names.length < 5) continue;
    for (const entry of burst) replacements.set(entry, []);
    replacements.set(burst[0], { ...burst[0], text: listSome(names, 'more members') });
  }
  return entries.flatMap(entry => replacements.get(entry) ?? entry);
}
const linesByEntry = new WeakMap();
function lineOf(entry) {
  if (!linesByEntry.has(entry)) {
    const { time, kind, text, count, firstTime } = entry, line = element('li'), content = element('div');
    const summary = `${truncate(text, maxLineLength / 2)} (${plural(text.length, 'character')})`;
    content.append(...(text.length > maxLineLength ? [expandable(summary, text)] : withWholeNames(text)));
    if (count > 1) content.append(element('small', ` (${count} times since ${formatTime(firstTime)})`));
    line.append(element('time'), element('b', kind, shadeOfKind.get(kind)), content);
    linesByEntry.set(entry, line);
  }
  const line = linesByEntry.get(entry);
  setText(line.firstChild, formatTime(entry.time)); // gains its date at midnight
  return line;
}
function drawLog() {
  const kind = $('kind').value, filter = $('grep').value.toLowerCase(), { dropped, hasUnknownGap } = eventLog;
  const entries = [...eventLog.membership.entries, ...eventLog.other.entries].sort((a, b) => b.number - a.number);
  const matching = entries.filter(entry =>
    (!kind || entry.kind === kind) && (!filter || `${entry.kind} ${entry.text}`.toLowerCase().includes(filter)));
  setChildren($('log'), (kind || filter ? matching : withoutBursts(matching)).map(lineOf));
  eventLog.drawn = eventLog.added;
  setNotice($('quiet'), matching.length ? '' : entries.length ? 'No event matches.' : 'No events yet.');
  setNotice($('dropped'), [
    dropped && `${plural(dropped, 'older event')} ${dropped === 1 ? 'was' : 'were'} dropped.`,
    hasUnknownGap && 'Events from before the node restarted may be missing.',
  ].filter(Boolean).join(' '));
}
/** New events wait while the user has scrolled down to read older ones. */
const showLog = throttled(() => {
  if ($('log-scroll').scrollTop < 1) drawLog();
  const waiting = eventLog.added - eventLog.drawn;
  setNotice($('newer'), waiting ? '\u2191 ' + plural(waiting, 'new event') : '');
});
$('log-scroll').onscroll = showLog;
$('kind').onchange = $('grep').oninput = $('newer').onclick = () => {
  $('log-scroll').scrollTop = 0;
  showLog();
};
</script>
<script>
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
)page",
R"page(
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
</script>
<script>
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
</script>
<script>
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
)page",
R"page(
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
</script>
<script>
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
</script>
<script>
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
</script>
</body>
</html>
)page",
};
// clang-format on

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
