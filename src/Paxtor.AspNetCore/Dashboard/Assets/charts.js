// The charts of the overview: what all nodes have done in the last minutes.
import { count, h, list, shortName, state } from './page.js';

/**
 * Each series has a value for each step, the latest last, and null where there is none.
 * @typedef {(number | null)[]} Series
 * @typedef {object} Activity
 * @property {number} stepSeconds
 * @property {Series} locks
 * @property {Series} waitMs
 * @property {Series} calls
 * @property {Series} commitMs
 * @property {string[]} missing The nodes that have not answered.
 */

const digits = new Intl.NumberFormat('en', { maximumSignificantDigits: 3, notation: 'compact' });
/** @param {number} value */
const rate = (value) => `${value > 0 && value < 0.01 ? '<0.01' : digits.format(value)}/s`;
/** @param {number} ms */
const duration = (ms) => (ms < 1000 ? `${digits.format(ms)} ms` : `${digits.format(ms / 1000)} s`);

/**
 * @param {boolean} hasLocks Whether to draw the charts of locks.
 * @param {boolean} hasActors Whether to draw that of actors.
 */
export function drawCharts(hasLocks, hasActors) {
  /** @type {Activity | undefined} */
  const activity = state.activity;
  const period = activity ? count((activity.stepSeconds * activity.locks.length) / 60, 'minute') : 'minutes';
  return h('section', { key: 'charts' },
    h('h2', null, `Last ${period}`),
    h('div', { class: 'charts' },
      hasLocks && chart('Locks acquired', activity?.locks, rate),
      hasLocks && chart('Mean lock wait', activity?.waitMs, duration),
      hasActors && chart('Actor calls', activity?.calls, rate),
      chart('Mean commit latency', activity?.commitMs, duration)),
    activity && omitted(activity.missing));
}

/**
 * Says which nodes the charts do not cover.
 * @param {string[]} missing
 */
function omitted(missing) {
  if (missing.length === 0) return null;
  const names = missing.slice(0, 3).map(shortName);
  if (missing.length > names.length) names.push(count(missing.length - names.length, 'more node'));
  return h('p', { class: 'soft more' }, `No recent data from ${list(names)}. `, state.cluster?.engine
    ? `With ${state.cluster.engine}, the charts of the last 5 minutes include another node only if it is up to date `
      + 'and has a reachable Listen address. Locks and jobs work without one.'
    : 'A node reports only if it is up to date and connected to a voter that is.');
}

/**
 * @param {string} title
 * @param {Series | undefined} series Undefined until it has arrived. The chart keeps its room meanwhile.
 * @param {(value: number) => string} format
 */
function chart(title, series = [], format) {
  const known = series.filter((value) => value !== null);
  const peak = Math.max(0, ...known);
  const latest = series.at(-1) ?? null;
  const summary = known.length === 0 ? 'no data'
    : `lowest ${format(Math.min(...known))}, peak ${format(peak)}, now ${latest === null ? 'none' : format(latest)}`;
  return h('figure', null,
    h('figcaption', null, title, h('b', null, latest === null ? '–' : format(latest))),
    h('svg', {
      role: 'img', 'aria-label': `${title}: ${summary}`,
      viewBox: `0 0 ${Math.max(1, series.length)} 100`, preserveAspectRatio: 'none',
    }, h('path', { d: bars(series, peak) })),
    h('p', { class: 'soft' }, known.length === 0 ? 'No data' : `Peak ${format(peak)}`));
}

/**
 * Returns the outline of a bar for each value. A small value still has a visible bar, to tell it from none.
 * @param {Series} series
 * @param {number} peak
 */
export const bars = (series, peak) => series
  .map((value, step) => (value ? `M${step} 100v-${Math.max(3, Math.round((100 * value) / peak))}h.8V100z` : ''))
  .join('');
