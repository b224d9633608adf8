// A queued job: its state in words, its details and its actions.
import {
  ago, button, buttons, empty, facts, h, nodeLink, now, number, span, unknown, until,
} from './page.js';
import { jobArguments } from './states.js';

/**
 * @typedef {'ready' | 'blocked' | 'scheduled' | 'running' | 'failed'} JobState
 * @typedef {{ result: 'completed' | 'failed' | 'cancelled', ended: string, milliseconds: number }} LastRun
 * @typedef {{ queue: string, id: string, label: string, state: JobState | 'completed', isStopping: boolean,
 *   key?: string, schedule?: string, enqueuedAt: string, since?: string, nextAttemptAt?: string, attempts: number,
 *   node?: string, error?: string, isFailing: boolean, lastRun?: LastRun }} Job
 */

/** @type {(word: string) => string} */
export const capital = (word) => word[0].toUpperCase() + word.slice(1);

/** Jobs also change while their queue's counts do not, so the one in view is read again whenever this changes. */
export const jobsVersion = () => Math.floor(Date.now() / 2000);

/** @param {Job} job */
export const describe = (job) => [job.isFailing && [h('span', { class: 'bad' }, 'Failing'), '. '], stateOf(job)];

/** @param {Job} job */
export function stateOf({ state: current, isStopping, since, nextAttemptAt }) {
  if (isStopping) return [h('span', { class: 'bad' }, 'Told to stop'), ', still running after ', ago(since)];
  if (nextAttemptAt) return ['Due ', Date.parse(nextAttemptAt) > now() ? until(nextAttemptAt) : 'now'];
  if (current === 'failed') return ['Failed ', ago(since), ' ago'];
  return [capital(current), since && [' for ', ago(since)]];
}

const results = { completed: ['Completed', ''], failed: ['Failed', 'bad'], cancelled: ['Cancelled', 'warn'] };

/**
 * Says how the latest attempt of a recurring job has ended.
 * @param {Job} job
 */
export function lastRunOf({ lastRun, isFailing }) {
  // A job may have no recorded run, and a newer node may record an unknown result.
  if (!lastRun)
    return isFailing ? h('span', { class: 'bad' }, 'Failed') : h('span', { class: 'soft' }, 'None recorded');
  const { result, ended, milliseconds } = lastRun;
  const [word, level] = results[result] ?? ['Ended', ''];
  return [h('span', { class: level }, word), ' ', ago(ended), ' ago',
    h('span', { class: 'soft wide' }, `, took ${milliseconds < 1000 ? `${milliseconds} ms` : span(milliseconds)}`)];
}

/** @param {Job} job */
export const runNowButton = (job) =>
  job.state === 'scheduled' && button('member', 'Run now', job.schedule ? runNow(job) : retry(job));

/**
 * @param {string} path The name of the queue, a slash, and the id.
 * @param {Job | null | undefined} job Null if there is no such job, undefined while it is read.
 * @param {object} reading What has been read of its arguments.
 */
export function queuedJobDetail(path, job, reading) {
  if (job === null) return empty('No such job', 'It has completed, or was deleted.');
  if (!job) return h('p', { class: 'soft' }, unknown());
  const hasEnded = job.state === 'failed' || job.state === 'completed';
  return [
    facts(['State', describe(job)], ['Key', job.key && h('code', null, job.key)], ['Schedule', job.schedule],
      ['Last run', !!job.schedule && lastRunOf(job)],
      ['Enqueued', [ago(job.enqueuedAt), ' ago']], ['Attempts', number(job.attempts)], ['Node', nodeLink(job.node)]),
    buttons(
      job.state === 'failed' && button('member', 'Retry', retry(job)),
      runNowButton(job),
      !hasEnded && !job.isStopping && button('member', 'Cancel job', cancel(job)),
      button('member', 'Delete', remove(job))),
    job.state !== 'completed' && jobArguments(path, reading),
    job.error && h('section', { key: 'error' }, h('h3', null, 'Last error'),
      h('pre', { tabindex: 0, role: 'group', 'aria-label': 'Last error' }, job.error)),
  ];
}

/** @typedef {(job: Job) => import('./page.js').Action} JobAction */

const ifRunning = 'If it is running, its token is cancelled, and it stays running until its handler returns.';

/** @type {JobAction} */
const retry = ({ queue, id, label }) => ({
  action: 'retry-queued-job', body: { queue, id }, question: `Make the job ${label} due now?`,
  text: 'It waits for a worker like any other. A failed job gets all its retries again.', done: `Requeued ${label}.`,
});

/** @type {JobAction} */
const runNow = ({ queue, id, label, attempts }) => ({
  action: 'retry-queued-job', body: { queue, id }, question: `Run the job ${label} now?`,
  text: `${attempts > 0 ? 'Its next retry' : 'An extra run'} starts as soon as a worker of ${queue} is free. `
    + 'The schedule is unchanged.',
  done: `Requested a run of ${label}.`,
});

/** @type {JobAction} */
const cancel = ({ queue, id, label, schedule }) => ({
  action: 'cancel-queued-job', body: { queue, id }, question: `Cancel the job ${label}?`,
  text: `${schedule ? 'It skips its current or next run.' : 'It moves to the failed list.'} ${ifRunning}`,
  done: `Cancelled ${label}.`,
});

/** @type {JobAction} */
const remove = ({ queue, id, label }) => ({
  action: 'delete-queued-job', body: { queue, id }, question: `Delete the job ${label}?`,
  text: `It is permanently removed, with any schedule. ${ifRunning}`, done: `Deleted ${label}.`,
});
