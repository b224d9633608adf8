// Application data, which is read only when the user asks: actors' states and reminders, and queued jobs' arguments.
import {
  buttons, count, detailLink, draw, empty, facts, h, now, number, plain, request, state, until,
} from './page.js';

/**
 * @typedef {{ format: string, text: string, bytes: number, shownBytes: number, version: number }} StateText
 * @typedef {StateText & { context: { key: string, value: string }[] }} JobArguments
 * @typedef {{ name: string, schedule: string, due: string, failures: number }} Reminder
 * @typedef {{ value?: StateText, store?: string, reminders: Reminder[], reminderCount: number }} ActorState
 * @typedef {{ keys: string[], isPartial: boolean }} StoredActors
 */

/**
 * A question to the server, and its latest answer.
 * @template T
 * @typedef {{ answer?: T, problem?: string, isLoading?: boolean }} Reading
 */

/**
 * @template T
 * @param {Reading<T>} reading
 * @param {string} path
 * @param {(answer: T) => T} prepare Work that is not to be repeated with each drawing.
 */
async function read(reading, path, prepare = (answer) => answer) {
  if (reading.isLoading) return;
  reading.isLoading = true;
  draw();
  const { value, problem } = await request(path);
  Object.assign(reading, { isLoading: false, answer: problem ? undefined : prepare(value), problem });
  draw();
}

/** @param {Reading<unknown>} reading */
const problemOf = ({ problem }) => problem && h('p', { class: 'bad', role: 'alert' }, problem);

const denied = h('p', { class: 'soft' }, 'Hidden. The option ', h('code', null, 'CanReadState'), ' grants access.');

/**
 * Draws the part of an actor's details that has its state and reminders.
 * @param {string} key
 * @param {Reading<ActorState>} reading
 */
export function storedState(key, reading) {
  const title = h('h3', null, 'Stored state');
  if (!state.you?.canReadState) return h('section', { key: 'state' }, title, denied);
  const { answer } = reading;
  const onclick = () => read(reading, `api/state?key=${encodeURIComponent(key)}`, layOut);
  return h('section', { key: 'state' }, title,
    // A disabled button would lose the focus.
    buttons(h('button', { onclick, 'aria-disabled': reading.isLoading }, answer ? 'Refresh' : 'Show state')),
    problemOf(reading),
    answer && [drawValue(answer), drawReminders(answer)]);
}

/**
 * Draws the part of a queued job's details that has its arguments and request context.
 * @param {string} path
 * @param {Reading<JobArguments | null>} reading
 */
export function jobArguments(path, reading) {
  const title = h('h3', null, 'Arguments');
  if (!state.you?.canReadState) return h('section', { key: 'arguments' }, title, denied);
  const { answer } = reading;
  const onclick = () =>
    read(reading, `api/arguments?key=${encodeURIComponent(path)}`, (value) => value && layOutText(value));
  return h('section', { key: 'arguments' }, title,
    buttons(h('button', { onclick, 'aria-disabled': reading.isLoading }, answer ? 'Refresh' : 'Show arguments')),
    problemOf(reading),
    answer && [drawText(answer, 'Arguments', 'paxtor queues show'), drawContext(answer)]);
}

/** @param {JobArguments} job */
const drawContext = ({ context }) => h('section', null, h('h3', null, 'Request context'),
  context.length === 0 ? h('p', { class: 'soft' }, 'None recorded.')
    : h('dl', { class: 'context' }, context.map(({ key, value }) =>
      [h('dt', null, h('code', null, key)), h('dd', null, h('code', null, value))])));

/** @param {ActorState} actor */
function drawValue({ value, store }) {
  if (store !== undefined)
    return empty('Kept in an external store', 'The states of this class are in the state store ',
      h('code', null, store), '. Look there, or call the actor.');
  if (!value) return empty('No state', 'The actor has not saved one, or has deleted it.');
  return drawText(value, 'Saved value', 'paxtor state show --raw');
}

/** @type {(value: StateText, label: string, command: string) => unknown[]} */
function drawText(value, label, command) {
  return [
    facts(
      ['Size', count(value.bytes, 'byte')],
      ['Format', { json: 'JSON', text: 'Text', binary: 'Binary' }[value.format]],
      ['Version', value.version > 0 && value.version]),
    h('pre', { tabindex: 0, role: 'group', 'aria-label': label }, value.text),
    value.shownBytes < value.bytes && h('p', { class: 'soft' },
      `The first ${count(value.shownBytes, 'byte')}. For all, run `, h('code', null, command), '.'),
  ];
}

/** @param {ActorState} actor */
const drawReminders = ({ reminders, reminderCount }) => h('section', null,
  h('h3', null, reminderCount === 0 ? 'No reminders' : count(reminderCount, 'reminder')),
  reminders.length < reminderCount && h('p', { class: 'soft' }, `The next ${number(reminders.length)}:`),
  reminderCount > 0 && h('ol', { class: 'queue' }, reminders.map(({ name, schedule, due, failures }) => h('li', null,
    h('code', null, name), ' is due ', Date.parse(due) > now() ? until(due) : 'now',
    failures > 0 && [', after ', h('span', { class: 'warn' }, count(failures, 'failed attempt'))],
    h('p', { class: 'soft' }, schedule)))));

/** @param {ActorState} actor */
const layOut = (actor) => ({ ...actor, value: actor.value && layOutText(actor.value) });

/**
 * @template {StateText} T
 * @param {T} value
 */
function layOutText(value) {
  if (value.format === 'json') value.text = indent(value.text);
  if (value.format === 'binary') value.text = value.text.replace(/../g, '$& ').replace(/.{24}/g, '$&\n');
  return value;
}

/**
 * Lays out JSON, or its beginning. It is not parsed, which would round large numbers.
 * @param {string} json
 */
function indent(json) {
  let depth = 0;
  const line = () => '\n' + '  '.repeat(Math.min(depth, 16));
  return json.replace(/"(?:[^"\\]|\\.)*"?|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, (token) => {
    if (token === '{' || token === '[') return depth++, token + line();
    if (token === '}' || token === ']') return depth--, line() + token;
    return token === ',' ? token + line() : token === ':' ? ': ' : token.trim() && token;
  });
}

/** @type {Reading<StoredActors> & { search: string }} */
let lookup = { search: '' };

/**
 * The list of actors has only the active ones. This finds the others by their stored states.
 * @param {string} search
 * @returns The button, and what it has found.
 */
export function storedActors(search) {
  if (!state.you?.canReadState) return [];
  if (lookup.search !== search) lookup = { search };
  const { answer } = lookup;
  const onclick = () => read(lookup, `api/states?search=${encodeURIComponent(search)}`);
  const summary = answer && (answer.keys.length === 0
    ? `No stored actor${search && ' has exactly this key'}.`
    : `${count(answer.keys.length, 'actor')} found, active or not.`)
    + (answer.isPartial ? ' There may be more: search for a whole key, such as ("cart.v1", "ada").' : '');
  return [
    h('button', { key: 'stored', onclick, 'aria-disabled': lookup.isLoading }, 'Find inactive actors'),
    h('div', { key: 'found', class: 'found' },
      problemOf(lookup),
      h('p', { class: 'soft', role: 'status' }, summary),
      answer && h('ul', null, answer.keys.map((key) => h('li', { key },
        h('a', { href: detailLink({ name_: key }) }, h('code', null, plain(key))))))),
  ];
}
