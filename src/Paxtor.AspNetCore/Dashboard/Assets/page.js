// What all views share: the state, drawing, links, wording, requests and actions. It imports no view.

/** @type {Record<string, any>} */
export const state = {}; // now, you, cluster, members, nodes, keys, services, queues, pools, events, activity
/** @type {(selector: string) => any} */
export const $ = (selector) => document.querySelector(selector);
const svg = 'http://www.w3.org/2000/svg';

// ── Drawing ─────────────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * @typedef {Record<string, any>} Props
 * @typedef {{ tag: string, props: Props, children: unknown[] }} Tag
 * @typedef {any} Drawn A node of the document, with the `key` and `props` of the tag that it shows.
 */

/**
 * Describes an element. A property `key` finds the same element again, `made` is called once with the new element.
 * @type {(tag: string, props?: Props | null, ...children: unknown[]) => Tag}
 */
export const h = (tag, props, ...children) => ({ tag, props: props ?? {}, children });

/** @type {(item: unknown) => boolean} */
const isShown = (item) => item !== null && item !== undefined && item !== false && item !== '';

/**
 * Makes the children of an element what they should be, and touches only what differs. So focus and scroll stay.
 * @type {(parent: Drawn, wanted: unknown) => void}
 */
export function patch(parent, wanted) {
  const items = /** @type {any[]} */ ([wanted].flat(Infinity)).filter(isShown);
  const keys = new Set(items.map((item) => item.props?.key));
  const keyed = new Map();
  for (const child of [...parent.childNodes]) {
    if (child.key === undefined) continue;
    // An element without a key is found only at its place. So those that have gone are removed first.
    if (keys.has(child.key)) keyed.set(child.key, child);
    else child.remove();
  }
  let at = parent.firstChild;
  for (const item of items) {
    let node;
    if (typeof item !== 'object') {
      node = at?.nodeType === Node.TEXT_NODE ? at : document.createTextNode('');
      if (node.data !== String(item)) node.data = item;
    } else {
      const { tag, props, children } = item;
      node = props.key !== undefined ? keyed.get(props.key) : at?.key === undefined ? at : null;
      if (node?.localName !== tag) {
        node = tag === 'svg' || tag === 'path' ? document.createElementNS(svg, tag) : document.createElement(tag);
        node.key = props.key;
        props.made?.(node);
      }
      setProperties(node, props);
      if (!props.made) patch(node, children);
    }
    if (node === at) at = at.nextSibling;
    else parent.insertBefore(node, at);
  }
  while (at) {
    const next = at.nextSibling;
    at.remove();
    at = next;
  }
}

/**
 * Does the same, and moves the focus to another element if the one that had it has gone.
 * @type {(parent: Element, wanted: unknown, another: () => HTMLElement | null) => void}
 */
export function patchFocused(parent, wanted, another) {
  const hadFocus = parent.contains(document.activeElement);
  patch(parent, wanted);
  if (hadFocus && !parent.contains(document.activeElement)) another()?.focus({ preventScroll: true });
}

/** @type {(node: Drawn, props: Props) => void} */
function setProperties(node, props) {
  const before = node.props ?? {};
  for (const name of Object.keys(before)) if (!(name in props)) setProperty(node, name, null);
  for (const [name, value] of Object.entries(props)) if (before[name] !== value) setProperty(node, name, value);
  node.props = props;
}

/** @type {(node: Drawn, name: string, value: any) => void} */
function setProperty(node, name, value) {
  if (name === 'key' || name === 'made') return;
  if (name.startsWith('on')) node[name] = value;
  else if (name === 'top') node.style.top = value + 'px';
  else if (name === 'width') node.style.width = value * 100 + '%';
  else if (name === 'checked') node.checked = !!value;
  else if (name === 'value' && node.localName === 'input') node.value !== value && (node.value = value);
  else if (value === null || value === undefined || value === false) node.removeAttribute(name);
  else node.setAttribute(name, value === true && !name.startsWith('aria-') ? '' : value);
}

let drawing = false;
let drawPage = () => {};
/** @param {() => void} drawAll Draws the whole page from the state. */
export const onDraw = (drawAll) => { drawPage = drawAll; };

/** Draws the page soon, once for all changes until then. */
export function draw() {
  if (drawing) return;
  drawing = true;
  requestAnimationFrame(() => {
    drawing = false;
    drawPage();
    if ($('dialog').open) drawQuestion();
  });
}

// ── Places: #view?query ─────────────────────────────────────────────────────────────────────────────────────────────

export function place() {
  const [view, query] = location.hash.slice(1).split('?');
  return { view: view || 'overview', query: new URLSearchParams(query) };
}

/** @type {(view: string, query?: Record<string, string>) => string} */
export function link(view, query = {}) {
  const text = new URLSearchParams(Object.entries(query).filter(([, value]) => value)).toString();
  return `#${view}${text && '?' + text}`;
}

/**
 * Returns the link to this place with another query.
 * @type {(change: Record<string, string>) => string}
 */
export function here(change) {
  const { view, query } = place();
  return link(view, { ...Object.fromEntries(query), ...change });
}

/**
 * Returns the link that opens one detail, such as `{ lock_: key }`, in place of another node, lock or actor.
 * @type {(detail: Record<string, string>) => string}
 */
export const detailLink = (detail) => here({ node_: '', lock_: '', name_: '', ...detail });

/** @type {(name?: string) => Tag | '' | undefined} */
export const nodeLink = (name) => name && h('a', { href: detailLink({ node_: name }) }, shortName(name));

/**
 * The name of a node without its host, unless another node has the same.
 * @type {(name: string) => string}
 */
export function shortName(name) {
  const parts = name.split('@');
  return parts.length === 2 && (fullNames().get(parts[0]) ?? name) === name ? parts[0] : name;
}

/**
 * Returns a function that computes a value from parts of the state, once per state. There may be 1,000 nodes.
 * @type {<T>(names: string[], compute: (...parts: any[]) => T) => () => T}
 */
export function once(names, compute) {
  /** @type {any[]} */
  let seen = [];
  /** @type {any} */
  let result;
  return () => {
    const parts = names.map((name) => state[name]);
    if (seen.length === 0 || parts.some((part, i) => part !== seen[i])) result = compute(...(seen = parts));
    return result;
  };
}

const fullNames = once(['nodes'], (nodes = []) => {
  const all = new Map();
  for (const { name } of nodes) all.set(name.split('@')[0], all.has(name.split('@')[0]) ? '' : name);
  return all;
});

/** @type {(key: string) => Tag} */
export const lockLink = (key) => h('a', { href: detailLink({ lock_: key }) }, h('code', null, plain(key)));

/**
 * A key that is a text, without its quotes. Characters that would turn the text around them are named instead.
 * @type {(key: string) => string}
 */
export const plain = (key) => (/^"([^"\\]+)"$/.exec(key)?.[1] ?? key)
  .replace(/[\u200e\u200f\u202a-\u202e\u2066-\u2069]/g, (turn) => '\\u' + turn.charCodeAt(0).toString(16));

// ── Words and figures ───────────────────────────────────────────────────────────────────────────────────────────────

// Made once, since `toLocaleString` makes one each time, which is slow.
const numbers = new Intl.NumberFormat('en');
const clocks = new Intl.DateTimeFormat([],
  { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' });
const moments = new Intl.DateTimeFormat([], { dateStyle: 'medium', timeStyle: 'medium' });
/** @type {(value: number) => string} */
export const number = (value) => numbers.format(value);
/** @type {(value: number, one: string, many?: string) => string} */
export const count = (value, one, many = one + 's') => `${number(value)} ${value === 1 ? one : many}`;
/** @type {(time: string | number) => string} */
export const clock = (time) => clocks.format(new Date(time));
export const now = () => Date.now() + (state.ahead ?? 0);

/** @type {(milliseconds: number) => string} */
export function span(milliseconds) {
  const seconds = Math.max(0, Math.round(milliseconds / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 172800) return `${Math.floor(seconds / 3600)} h`;
  return `${number(Math.floor(seconds / 86400))} days`;
}

/** @type {(time: string, text?: string) => Tag} */
export const at = (time, text = clock(time)) =>
  h('time', { datetime: time, title: moments.format(new Date(time)) }, text);
/** @type {(time?: string) => Tag | '' | undefined} */
export const ago = (time) => time && at(time, span(now() - Date.parse(time)));
/** @type {(time?: string) => Tag | '' | undefined} */
export const until = (time) => time && at(time, `in ${span(Date.parse(time) - now())}`);
/** @type {(words: string[]) => string} */
export const list = (words) => new Intl.ListFormat('en').format(words);
/** @type {(title: string, ...text: unknown[]) => Tag} */
export const empty = (title, ...text) => h('p', { class: 'empty' }, h('b', null, title), text);
/**
 * Whether the store is one database server, which has neither votes nor a leader.
 * @type {(cluster?: { engine?: string }) => boolean}
 */
export const isDatabase = (cluster) => cluster?.engine === 'PostgreSQL';
/** Stands where something is not known yet. */
export const unknown = () => (state.cluster?.hasQuorum ? 'Loading …'
  : `Unavailable without ${isDatabase(state.cluster) ? 'the database' : 'a quorum'}`);

/**
 * A table. A column is [title, class], a row [key, ...cells].
 * @type {(label: string, columns: unknown[][], rows: unknown[][]) => Tag}
 */
export const table = (label, columns, rows) => h('table', { 'aria-label': label },
  h('thead', null, h('tr', null, columns.map(([title, type]) => h('th', { class: type }, title)))),
  h('tbody', null, rows.map(([key, ...cells]) => h('tr', { key },
    cells.map((content, i) =>
      h(i === 0 ? 'th' : 'td', { class: columns[i][1], scope: i === 0 && 'row' }, content))))));

/** @type {(...pairs: [string, unknown][]) => Tag} */
export const facts = (...pairs) => h('dl', null, pairs.filter(([, value]) => isShown(value))
  .map(([name, value]) => [h('dt', null, name), h('dd', null, value)]));

/** @type {(records: number, command: string) => Tag | false} */
export function unreadable(records, command) {
  return records > 0 && h('p', { key: 'unreadable', class: 'bad' },
    `The list omits ${count(records, 'unreadable record')}. For details, run `,
    h('code', null, `paxtor ${command}`), '.');
}

// ── Requests and actions ────────────────────────────────────────────────────────────────────────────────────────────

/**
 * Asks the server. The `problem` is a sentence for the user; without one, `value` is the answer.
 * @param {string} path
 * @param {RequestInit} [init]
 * @returns {Promise<{ value?: any, problem?: string, isReached: boolean }>}
 */
export async function request(path, init) {
  const response = await fetch(path, init).catch(() => null);
  if (!response) return { problem: 'The server is unreachable.', isReached: false };
  const value = response.status === 204 ? null : await response.json().catch(() => undefined);
  return response.ok && value !== undefined ? { value, isReached: true }
    : { problem: value?.message ?? `The server returned HTTP ${response.status}.`, isReached: true };
}

/**
 * @typedef {{ action: string, body: object, question: string, text: string, done: string, choices?: string[],
 *   needsChoice?: boolean }} Action
 */

const roles = ['viewer', 'member', 'operator'];
/** @type {(...items: unknown[]) => Tag | false} */
export const buttons = (...items) => items.some((item) => item) && h('div', { class: 'buttons' }, items);

/**
 * A button for users who have at least this role.
 * @type {(role: string, text: string, action: Action | (() => Action)) => Tag | false}
 */
export const button = (role, text, action) =>
  roles.indexOf(state.you?.role) >= roles.indexOf(role) && h('button', { onclick: () => ask(text, action) }, text);

/** Draws the question that is open. */
let drawQuestion = () => {};

/**
 * Asks whether to do something, and does it. A function as action is called whenever the state has changed.
 * @type {(verb: string, wanted: Action | (() => Action)) => void}
 */
function ask(verb, wanted) {
  const dialog = $('dialog');
  let chosen = '', isWorking = false, problem = '';
  const drawMine = drawQuestion = () => {
    const { action, body, question, text, choices = [], needsChoice, done } =
      typeof wanted === 'function' ? wanted() : wanted;
    const by = choices.includes(chosen) ? chosen : choices[0];
    patch(dialog, [
      h('h2', { id: 'question' }, question),
      h('p', null, text),
      choices.length > 0 && h('label', { key: 'by' }, 'Replace with ',
        h('select', { onchange: (/** @type {any} */ event) => { chosen = event.target.value; drawQuestion(); } },
          choices.map((name) => h('option', { key: name, selected: name === by }, name)))),
      problem && h('p', { key: 'problem', class: 'bad', role: 'alert' }, problem),
      h('div', { key: 'buttons', class: 'buttons' },
        h('button', { autofocus: true, onclick: () => dialog.close() }, 'Cancel'),
        h('button', {
          // A disabled button would lose the focus.
          class: 'main', 'aria-disabled': isWorking, disabled: needsChoice && choices.length === 0,
          onclick: async () => {
            if (isWorking) return;
            [isWorking, problem] = [true, ''];
            drawQuestion();
            problem = await send(action, choices.length > 0 ? { ...body, by } : body);
            isWorking = false;
            if (!dialog.open || drawQuestion !== drawMine) return tell(problem || done); // It was closed meanwhile.
            if (problem) return drawQuestion();
            dialog.close();
            tell(done);
          },
        }, isWorking ? 'Working …' : verb)),
    ]);
  };
  dialog.replaceChildren();
  drawQuestion();
  dialog.showModal();
}

/**
 * Sends an action. Returns what went wrong, or an empty text.
 * @type {(action: string, body: object) => Promise<string>}
 */
async function send(action, body) {
  const headers = { 'Content-Type': 'application/json', 'Paxtor-Action': action };
  const answer = await request(`api/actions/${action}`, { method: 'POST', headers, body: JSON.stringify(body) });
  return answer.isReached ? answer.problem ?? '' : `${answer.problem} The outcome of the action is unknown.`;
}

let telling = 0;
/** @type {(text: string) => void} */
function tell(text) {
  $('.done').textContent = text;
  clearTimeout(telling);
  telling = setTimeout(() => { $('.done').textContent = ''; }, 6000);
}
