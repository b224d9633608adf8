// The charts of completed and failed jobs, for one queue or all.
import { bars } from './charts.js';
import { draw, h, here, number, place, state, unknown } from './page.js';
import { polled } from './polled.js';

/**
 * @typedef {'completed' | 'givenUp' | 'retried'} Outcome
 * @typedef {Record<Outcome, number[]> & { start: string, stepSeconds: number }} Series The current step is the last.
 * @typedef {{ minutes: Series, hours: Series, queues: { name: string, completed: number }[] }} History
 * @typedef {{ title: string, series: 'minutes' | 'hours', steps: number, unit: string }} Period
 * @typedef {{ values: number[], timeOf: (step: number) => string, unit: string }} Chart
 */

/** @type {Record<string, Period>} */
const periods = {
  hour: { title: 'Hour', series: 'minutes', steps: 60, unit: 'per minute' },
  day: { title: '24 hours', series: 'hours', steps: 24, unit: 'per hour' },
  week: { title: '7 days', series: 'hours', steps: 7 * 24, unit: 'per hour' },
};

/** @type {[Outcome, string, string][]} The title of each, and the class of its bars. */
const outcomes = [
  ['completed', 'Jobs completed', ''],
  ['givenUp', 'Jobs failed and given up', 'bad'],
  ['retried', 'Attempts failed and retried', 'warn'],
];

const times = new Intl.DateTimeFormat([], { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
const dates = new Intl.DateTimeFormat([],
  { day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });

/** @type {(path: string) => import('./polled.js').Answer<History>} */
const read = polled();
/** @param {string} queue Empty for all. */
const historyOf = (queue) => read(`api/queue-history?key=${encodeURIComponent(queue)}`);

/**
 * Returns the jobs that each queue has completed in the last 24 hours, or undefined until they are known.
 * @returns {Map<string, number> | undefined}
 */
export function completedByQueue() {
  const queues = historyOf('').value?.queues;
  return queues && new Map(queues.map(({ name, completed }) => [name, completed]));
}

/** @type {number | undefined} The position under the pointer, from 0 to 1. All charts show the numbers of that step. */
let pointed;

/** @param {string} queue Empty for all. */
export function drawHistory(queue) {
  const asked = place().query.get('period') ?? '';
  const chosen = Object.hasOwn(periods, asked) ? asked : 'day';
  const period = periods[chosen];
  const { value, problem } = historyOf(queue);
  return h('section', { key: 'history' },
    h('div', { class: 'head' },
      h('h2', null, `Jobs in the last ${period.title.toLowerCase()}`),
      h('p', { class: 'choice' }, Object.entries(periods).map(([name, { title }]) =>
        h('a', { href: here({ period: name }), 'aria-current': name === chosen }, title)))),
    problem && h('p', { key: 'problem', class: 'soft' }, state.cluster?.hasQuorum ? problem : unknown()),
    !problem && h('div', { key: 'charts', class: 'charts history' }, outcomes.map(([outcome, title, level]) =>
      drawChart(title, level, value && chartOf(value[period.series], outcome, period)))));
}

/** @type {(series: Series, outcome: Outcome, period: Period) => Chart} */
function chartOf(series, outcome, { steps, unit }) {
  const skipped = series[outcome].length - steps;
  const format = series.stepSeconds < 3600 ? times : dates;
  return {
    values: series[outcome].slice(skipped),
    timeOf: (step) => format.format(Date.parse(series.start) + (skipped + step) * series.stepSeconds * 1000),
    unit,
  };
}

/**
 * @param {string} title
 * @param {string} level
 * @param {Chart} chart Undefined until it has arrived. The figure keeps its room meanwhile.
 */
function drawChart(title, level, { values, timeOf, unit } = { values: [], timeOf: () => '', unit: '' }) {
  const total = values.reduce((sum, value) => sum + value, 0);
  const peak = Math.max(0, ...values);
  const step = pointed === undefined || values.length === 0 ? -1
    : Math.min(values.length - 1, Math.floor(pointed * values.length));
  const summary = total > 0 && `peak ${number(peak)} ${unit}, at ${timeOf(values.lastIndexOf(peak))}`;
  return h('figure', null,
    h('figcaption', null, title,
      h('span', { class: 'head' },
        h('b', { class: total > 0 && level }, values.length === 0 ? '–' : number(total)),
        step >= 0 ? `${number(values[step])} at ${timeOf(step)}` : total > 0 && `Peak ${number(peak)} ${unit}`)),
    h('svg', {
      role: 'img', 'aria-label': `${title}: ${summary || 'none'}`, class: level,
      viewBox: `0 0 ${Math.max(1, values.length)} 100`, preserveAspectRatio: 'none',
      onpointerdown: point, onpointermove: point, onpointerleave: leave,
    },
    h('path', { class: 'pointed', d: step >= 0 && `M${step} 0h.8V100h-.8z` }),
    h('path', { d: bars(values, peak) })),
    h('p', { class: 'head soft' }, h('span', null, timeOf(0)), h('span', null, 'now')));
}

/** @param {PointerEvent} event */
function point(event) {
  const { left, width } = /** @type {Element} */ (event.currentTarget).getBoundingClientRect();
  pointed = Math.max(0, (event.clientX - left) / width);
  draw();
}

/** @param {PointerEvent} event A finger leaves as soon as it is lifted, and would hide the numbers until then. */
function leave(event) {
  if (event.pointerType !== 'touch') pointed = undefined;
  draw();
}
