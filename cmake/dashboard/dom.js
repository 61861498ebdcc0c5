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
