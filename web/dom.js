// Building blocks. Data reaches the page only as text nodes and attribute values; the server's
// content security policy makes the browser refuse HTML strings.

// Controls, and the invisible characters that break lines or change the direction of writing.
const INVISIBLE = /(?![\t\n\r])[\p{Cc}\p{Bidi_Control}\u200b\u2028\u2029\u2060-\u206f\ufeff]/gu;

/** Escapes what could make data look like other data, as the command line does. */
export const visible = (text) =>
  text.replace(INVISIBLE, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Makes an element. A function among the attributes listens to the event of its name. */
export function h(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') element.addEventListener(name, value);
    else if (value && name === 'title') element.title = visible(value);
    else if (value) element.setAttribute(name, value === true ? '' : value);
  }
  element.append(...children.flat(Infinity).filter((child) => child != null && child !== false && child !== '')
    .map((child) => (typeof child === 'string' ? visible(child) : child)));
  return element;
}

/**
 * Makes `children` the content of `parent` and keeps the nodes that did not change, so that a
 * refresh takes away neither focus nor scroll position. A control that looks the same keeps its
 * old listener, so its `aria-label` has to name what it acts on.
 */
export function patch(parent, ...children) {
  const wanted = children.flat(Infinity).filter(Boolean);
  wanted.forEach((node, index) => {
    const old = parent.childNodes[index];
    if (old?.nodeName === 'DETAILS' && node.nodeName === 'DETAILS') node.open = old.open;
    if (!old) parent.append(node);
    else if (old.isEqualNode(node)) return;
    else if (node.nodeName !== 'BUTTON' && old.cloneNode().isEqualNode(node.cloneNode())) {
      patch(old, ...node.childNodes);
    } else old.replaceWith(node);
  });
  while (parent.childNodes.length > wanted.length) parent.lastChild.remove();
}

export const number = (value) => value.toLocaleString('en', { maximumFractionDigits: 1 });
export const counted = (count, noun) => `${number(count)} ${noun}${count === 1 ? '' : 's'}`;
export const time = (text) => text && `${text.slice(0, 10)} ${text.slice(11, 19)}`;
export const utc = (text) => text && `${time(text)} UTC`;

export function duration(ms) {
  if (ms == null) return null;
  const units = [[86400e3, 'd'], [3600e3, 'h'], [60e3, 'min'], [1e3, 's']];
  const [size, unit] = units.find(([least]) => ms >= least) ?? [1, 'ms'];
  return `${number(ms / size)} ${unit}`;
}

/** `now` is a time of the server, because the browser's clock may be wrong. */
export function ago(at, now) {
  const ms = (now ? Date.parse(now) : Date.now()) - Date.parse(at);
  if (Math.abs(ms) < 60e3) return ms < -10e3 ? 'within a minute' : 'just now';
  const rounded = duration(Math.abs(ms)).replace(/\.\d/, '');
  return ms < 0 ? `in ${rounded}` : `${rounded} ago`;
}

const TONES = {
  good: ['active', 'done', 'delivered', 'completed', 'ok'],
  busy: ['running', 'dispatched', 'sent', 'asking'],
  warn: ['waiting', 'unrouted', 'paused', 'blocked', 'throttled', 'held', 'late', 'compensating', 'undoing', 'unknown', 'refused'],
  bad: ['failed', 'dead', 'down', 'failing', 'stuck', 'unattended', 'undo_failed', 'undecided', 'needs_decision',
    'needs_version'],
};

export const toneOf = (state) => Object.keys(TONES).find((name) => TONES[name].includes(state)) ?? 'muted';
export const badge = (state, tone = toneOf(state)) =>
  h('span', { class: `badge ${tone}` }, state.replaceAll('_', ' '));

/** A column of counts; `tone` marks those that are not zero. */
export const countColumn = (title, key, tone) =>
  [title, (row) => h('span', { class: row[key] ? tone : 'muted' }, number(row[key])), 'end'];

export const timeColumn = (title, key) => [`${title} (UTC)`, (row) => time(row[key]), 'muted'];

/** A column is [title, key or function of the row, class]. */
export function table(name, columns, rows, empty) {
  if (rows.length === 0) return h('p', { class: 'empty' }, empty);
  const head = columns.map(([title, , kind]) => h('th', { scope: 'col', class: kind }, title));
  const cell = (row, [label, value, kind]) => {
    const content = typeof value === 'function' ? value(row) : row[value];
    const title = typeof content === 'string' && content.length > 40 && content;
    return h('td', { class: kind, title, 'data-label': label }, content ?? h('span', { class: 'muted' }, '–'));
  };
  const body = rows.map((row) => h('tr', {}, columns.map((column) => cell(row, column))));
  return h('div', { class: 'scroll', role: 'region', 'aria-label': name, tabindex: '0' },
    h('table', {}, h('thead', {}, h('tr', {}, head)), h('tbody', {}, body)));
}

export const card = (title, ...content) =>
  h('section', { class: 'card' }, h('h2', {}, title), content);

export const tile = (title, value, note, alarming) => h('div', { class: 'card tile' }, title,
  h('strong', { class: alarming && 'bad' }, value), h('span', { class: 'muted' }, note));

export const link = (href, text) => h('a', { href }, text);
export const queueLink = (name) => link(`#queues/${encodeURIComponent(name)}`, name);
export const jobsLink = (filter, text) =>
  link(`#jobs?${new URLSearchParams(Object.entries(filter).filter(([, value]) => value))}`, text);

/** Jobs that were enqueued directly are stored under this name, which is not a route. */
export const isRoute = (name) => Boolean(name) && name !== '@enqueue';
/** By route, the names that the code gives its subscribers. Each overview renews them. */
export const subscriberNames = new Map();
export const routeLink = (name) => link(`#routes/${encodeURIComponent(name)}`, subscriberNames.get(name) ?? name);
export const eventLink = (id, text) => link(`#events/${encodeURIComponent(id)}`, text);
export const jobLink = (id, text) => link(`#jobs/${encodeURIComponent(id)}`, text);

/** Shows a message of the server, in which commands are between backticks. */
export const prose = (text) => text.split('`').map((part, index) => (index % 2 ? h('code', {}, part) : part));

/** A row is [name, value]. Rows without a value are left out. */
export const facts = (rows) => h('dl', {},
  rows.filter(([, value]) => value).map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]));

/** The title of a page about one thing, with its state and its actions. */
export const heading = (title, state, ...actions) => h('div', { class: 'toolbar middle heading' },
  h('h1', {}, title), state, h('div', { class: 'toolbar' }, actions));

/** An entry is {state, title, at?, content?}. */
export const timeline = (entries) => h('ol', { class: 'timeline' }, entries.map(({ state, title, at, content }) =>
  h('li', { class: toneOf(state) }, h('div', { class: 'entry' },
    h('div', { class: 'toolbar spread' }, h('strong', {}, title), h('span', { class: 'muted' }, utc(at))), content))));
