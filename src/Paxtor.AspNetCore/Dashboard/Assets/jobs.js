// Scheduled jobs: their list, and the history and actions of one.
import { drawRecurring } from './joblists.js';
import {
  ago, button, buttons, count, detailLink, empty, facts, h, lockLink, nodeLink, now, plain, span, state, table,
  unknown, unreadable, until,
} from './page.js';

/**
 * @typedef {{ begun?: string, ended?: string, isStopping?: boolean,
 *   outcome?: 'running' | 'succeeded' | 'failed' | 'interrupted' | 'cancelled' }} Attempt
 * @typedef {Attempt & { trigger: string, attempt: number, node: string, error?: string,
 *   retriesExhausted: boolean }} Run
 * @typedef {Attempt & { key: string, schedule: string, node?: string, next?: string, nextRetry?: string,
 *   isPaused: boolean, isRunRequested: boolean, runningDue?: string, error?: string, problem?: string }} Job
 */

/** @returns {Job[] | undefined} */
const allJobs = () => state.services;

export function drawJobs() {
  const jobs = allJobs()?.filter((job) => !job.problem);
  const columns = [['Job'], ['Schedule', 'wide'], ['Last run'], ['Next run'], ['Node', 'wide']];
  const hasQueues = state.queues?.length > 0;
  const title = h('h1', null, 'Schedules');
  if (hasQueues && allJobs()?.length === 0) return [title, drawRecurring('')];
  return [
    title,
    unreadable((allJobs()?.length ?? 0) - (jobs?.length ?? 0), 'jobs'),
    !jobs ? h('p', { class: 'soft' }, unknown()) : jobs.length === 0
      ? empty('No scheduled jobs',
        'Add one with ', h('code', null, 'AddClusterSingleton<T>(key, Schedule.Cron(…))'),
        '. It runs on exactly one node each time it is due.')
      : table('Schedules', columns, jobs.map((job) => [
        job.key, jobLink(job), job.schedule, outcomeOf(job), nextRun(job), leaderOf(job)])),
    hasQueues && drawRecurring(''),
  ];
}

/**
 * Shows the jobs that have not succeeded since a failure. Whoever has paused one knows about it.
 * @param {number} most
 */
export function failingJobs(most) {
  const jobs = allJobs()?.filter((job) => job.error && !job.isPaused) ?? [];
  return jobs.length > 0 && h('section', { class: 'alert', key: 'jobs' },
    h('h2', { class: 'bad' }, count(jobs.length, 'failing job')),
    h('ul', null, jobs.slice(0, most).map((job) => h('li', { key: job.key },
      jobLink(job), ': ', outcomeOf(job), '.', !job.runningDue && [' Next run: ', nextRun(job), '.'],
      h('p', null, h('code', null, job.error))))),
    jobs.length > most && h('a', { href: '#services' }, `${jobs.length - most} more`));
}

/** @param {Job} job */
const jobLink = ({ key }) => h('a', { href: detailLink({ job_: key }) }, h('code', null, plain(key)));

/** @param {Job} job */
const leaderOf = ({ node }) => nodeLink(node) ?? h('span', { class: 'warn' }, 'None');

/** @param {Job} job */
function nextRun({ isPaused, isRunRequested, next, nextRetry, node }) {
  if (isPaused) return h('span', { class: 'warn' }, isRunRequested ? 'Paused, one run requested' : 'Paused');
  // Without a node, it will not start.
  const due = h('span', { class: !node && 'warn' }, isRunRequested ? 'Requested' : 'Due');
  if (isRunRequested) return due;
  if (nextRetry) return Date.parse(nextRetry) > now() ? ['Retry ', until(nextRetry)] : due;
  return !next ? 'None' : Date.parse(next) > now() ? until(next) : due;
}

const outcomes = {
  running: ['Running', ''],
  succeeded: ['Succeeded', ''],
  failed: ['Failed', 'bad'],
  interrupted: ['Interrupted', 'warn'],
  cancelled: ['Cancelled', 'warn'],
};

/** @param {Attempt} attempt */
function outcomeOf({ begun, ended, outcome, isStopping }) {
  if (!begun) return h('span', { class: 'soft' }, 'Never');
  // A run without a history has no outcome, and a newer node may record an unknown one.
  const [word, level] = (outcome && outcomes[outcome]) ?? ['Started', ''];
  if (isStopping) return [h('span', { class: 'bad' }, 'Told to stop'), ', still running after ', ago(begun)];
  if (outcome === 'running') return [word, ' for ', ago(begun)];
  const took = ended ? Math.max(0, Date.parse(ended) - Date.parse(begun)) : null;
  return [h('span', { class: level }, word), ' ', ago(begun), ' ago',
    took !== null && `, took ${took < 1000 ? `${took} ms` : span(took)}`];
}

/**
 * @param {string} key
 * @param {Run[] | null | undefined} runs Null if there is no such job, undefined while they are read.
 */
export function jobDetail(key, runs) {
  const job = allJobs()?.find((one) => one.key === key && !one.problem);
  if (runs === null) return empty('No such job', 'A job appears once a node that registers it has started.');
  if (!runs || !job) return h('p', { class: 'soft' }, unknown());
  return [
    facts(['Schedule', job.schedule], ['Next run', nextRun(job)], ['Node', leaderOf(job)], ['Lock', lockLink(key)]),
    buttons(
      button('member', 'Run now', runNow(key)),
      !!job.runningDue && button('member', 'Cancel run', cancel(key, job.runningDue)),
      job.isPaused ? button('member', 'Resume', resume(key)) : button('member', 'Pause', pause(key))),
    job.isStopping && h('p', { class: 'bad' },
      'The run timed out or was cancelled. No other run starts until it returns or its node is restarted.'),
    h('section', null, h('h3', null, 'Latest runs'),
      runs.length === 0 ? h('p', { class: 'soft' }, 'None recorded.') : h('ol', { class: 'queue' }, runs.map(drawRun))),
  ];
}

/** @param {Run} run */
const drawRun = (run) => h('li', null,
  outcomeOf(run),
  h('p', { class: 'soft' }, { manual: 'On request', startup: 'At startup' }[run.trigger] ?? 'Scheduled',
    ', on ', nodeLink(run.node), run.attempt > 1 && `, attempt ${run.attempt}`,
    run.retriesExhausted && ', no retries left'),
  run.error && h('code', null, run.error));

/** @param {string} key */
const runNow = (key) => ({
  action: 'run-job', body: { key }, question: `Run the job ${plain(key)} now?`,
  text: 'An extra run starts as soon as none is in progress, even if the job is paused. The schedule is unchanged.',
  done: `Requested a run of ${plain(key)}.`,
});

/**
 * @param {string} key
 * @param {string} due
 */
const cancel = (key, due) => ({
  action: 'cancel-job', body: { key, due }, question: `Cancel the current run of ${plain(key)}?`,
  text: 'Its stopping token is cancelled, and it is not retried. The schedule is unchanged.',
  done: `Cancelled the run of ${plain(key)}.`,
});

/** @param {string} key */
const pause = (key) => ({
  action: 'pause-job', body: { key }, question: `Pause the job ${plain(key)}?`,
  text: 'A run in progress continues. No scheduled run or retry starts until the job is resumed, even after restarts.',
  done: `Paused ${plain(key)}.`,
});

/** @param {string} key */
const resume = (key) => ({
  action: 'resume-job', body: { key }, question: `Resume the job ${plain(key)}?`,
  text: 'It runs again at its next due time. Recurring runs that were due during the pause are skipped.',
  done: `Resumed ${plain(key)}.`,
});
