// Job queues: their list, the jobs of one by state, and the details and actions of a job.
import { completedByQueue, drawHistory } from './history.js';
import {
  ago, button, buttons, count, detailLink, draw, empty, facts, h, link, nodeLink, now, number, request, span, state,
  table, unknown, until,
} from './page.js';
import { jobArguments } from './states.js';

/**
 * @typedef {'ready' | 'blocked' | 'scheduled' | 'running' | 'failed'} JobState
 * @typedef {JobState | 'failing'} JobList A failing job recurs, and is also in the list of its state.
 * @typedef {Record<JobList, number> & { name: string, isPaused: boolean, isFull: boolean, lacksWorkers: boolean,
 *   nodes: number, oldestAgeSeconds: number }} Queue
 * @typedef {{ id: string, label: string, state: JobState | 'completed', isStopping: boolean, key?: string,
 *   schedule?: string, enqueuedAt: string, since?: string, nextAttemptAt?: string, attempts: number, node?: string,
 *   error?: string, isFailing: boolean }} Job
 */

/** @type {JobState[]} */
const states = ['ready', 'blocked', 'scheduled', 'running', 'failed'];
/** @type {JobList[]} */
const lists = [...states, 'failing'];
/** The server's limit. */
const maxListed = 50;

/** @type {(word: string) => string} */
const capital = (word) => word[0].toUpperCase() + word.slice(1);

/** Jobs also change while their queue's counts do not, so those in view are read again whenever this changes. */
export const jobsVersion = () => Math.floor(Date.now() / 2000);

/** @param {URLSearchParams} query */
export function drawQueues(query) {
  /** @type {Queue[] | undefined} */
  const queues = state.queues;
  const title = h('h1', null, 'Queues');
  if (!queues) return [title, h('p', { class: 'soft' }, unknown())];
  if (queues.length === 0)
    return [title, empty('No job queues', 'Add one with ', h('code', null, 'AddJobQueue<TJob, THandler>(name)'), '.')];
  const open = queues.find(({ name }) => name === query.get('queue'));
  if (open) return drawQueue(open, lists.find((one) => one === query.get('state')) ?? 'ready');

  const columns = [['Queue'], ['Status'], ['Ready', 'number'], ['Blocked', 'number wide'], ['Scheduled', 'number wide'],
    ['Running', 'number wide'], ['Failed', 'number'], ['Oldest', 'number'], ['Completed in 24 h', 'number wide']];
  const completed = completedByQueue();
  return [title, table('Queues', columns, queues.map((queue) => [
    queue.name,
    h('a', { href: jobsLink(queue, firstListOf(queue)) }, h('code', null, queue.name)),
    statusOf(queue),
    ...states.map((one) => queue[one] > 0
      && h('a', { href: jobsLink(queue, one), class: one === 'failed' && 'bad' }, number(queue[one]))),
    oldestOf(queue),
    !!completed?.get(queue.name) && number(completed.get(queue.name) ?? 0),
  ]))];
}

/** Draws the overview's figures: the jobs of all queues. */
export function queueFigures() {
  /** @type {Queue[]} */
  const queues = state.queues;
  /** @type {(numbers: number[]) => number} */
  const sum = (numbers) => numbers.reduce((total, one) => total + one, 0);
  /** @type {(...wanted: JobState[]) => number} */
  const jobs = (...wanted) => sum(queues.flatMap((queue) => wanted.map((one) => queue[one])));
  const completed = completedByQueue();
  /** @type {(what: string, value?: number, level?: string) => unknown} */
  const figure = (what, value, level) => h('a', { key: what, href: '#queues' },
    h('b', { class: !!value && level }, value === undefined ? '–' : number(value)), h('span', null, what));
  return [
    figure('jobs completed in 24 h', completed && sum([...completed.values()])),
    figure('running', jobs('running')),
    figure('waiting', jobs('ready', 'blocked')),
    figure('scheduled', jobs('scheduled')),
    figure('failed', jobs('failed'), 'bad'),
  ];
}

/** @type {(queue: Queue, shown: JobList) => string} */
const jobsLink = ({ name }, shown) => link('queues', { queue: name, state: shown });

/** @param {Queue} queue */
const firstListOf = (queue) => states.find((one) => queue[one] > 0) ?? 'ready';

/** @param {Queue} queue */
const oldestOf = ({ oldestAgeSeconds }) => oldestAgeSeconds > 0 && span(oldestAgeSeconds * 1000);

/** @param {Queue} queue */
function activityOf({ isPaused, isFull, nodes }) {
  if (nodes === 0) return h('span', { class: 'warn' }, isPaused ? 'Paused, no workers' : 'No workers');
  const running = isFull ? 'Workers' : 'Active';
  return [isPaused ? h('span', { class: 'warn' }, 'Paused') : running, ` on ${count(nodes, 'node')}`];
}

/** @param {Queue} queue */
const failingLink = (queue) =>
  h('a', { href: jobsLink(queue, 'failing'), class: 'bad' }, `${count(queue.failing, 'recurring job')} failing`);

/** @param {Queue} queue */
const statusOf = (queue) => [
  queue.isFull && [h('span', { class: 'bad' }, 'Full'), '. '],
  activityOf(queue),
  queue.failing > 0 && ['; ', failingLink(queue)],
];

/**
 * Draws the overview's alert for the queues that are full, lack workers or have failing jobs.
 * @param {number} most The number of queues to name.
 */
export function troubledQueues(most) {
  /** @type {Queue[]} */
  const all = state.queues ?? [];
  const queues = all.filter((queue) => queue.isFull || queue.lacksWorkers || queue.failing > 0);
  return queues.length > 0 && h('section', { class: 'alert', key: 'queues' },
    h('h2', { class: 'bad' }, `${count(queues.length, 'queue')} with problems`),
    h('ul', null, queues.slice(0, most).map((queue) => h('li', { key: queue.name },
      h('a', { href: jobsLink(queue, firstListOf(queue)) }, h('code', null, queue.name)), ': ', statusOf(queue), '.'))),
    queues.length > most && h('a', { href: '#queues' }, `${queues.length - most} more`));
}

/** @type {(queue: Queue, shown: JobList) => unknown[]} */
function drawQueue(queue, shown) {
  const { name } = queue;
  const showsFailed = shown === 'failed' && queue.failed > 0;
  return [
    h('h1', { class: 'name' }, `Queue ${name}`),
    h('p', { class: 'soft' }, statusOf(queue), oldestOf(queue) && `; the oldest due job has waited ${oldestOf(queue)}`),
    h('div', { class: 'figures' }, states.map((one) =>
      h('a', { href: jobsLink(queue, one), 'aria-current': one === shown },
        h('b', { class: one === 'failed' && queue.failed > 0 && 'bad' }, number(queue[one])), h('span', null, one)))),
    buttons(
      queue.isPaused ? button('member', 'Resume', resume(name)) : button('member', 'Pause', pause(name)),
      showsFailed && button('member', 'Retry all failed', retryFailed(name)),
      showsFailed && button('member', 'Delete all failed', deleteFailed(name))),
    drawHistory(name),
    h('section', null, h('h2', null, `${capital(shown)} jobs`), drawJobs(queue, shown)),
  ];
}

/** @type {{ path: string, version?: number, isLoading?: boolean, jobs?: Job[], problem?: string }} */
let listing = { path: '' };

async function readJobs() {
  const mine = listing; // The user may open another list meanwhile.
  mine.isLoading = true;
  const { value, problem } = await request(mine.path);
  Object.assign(mine, { isLoading: false, version: jobsVersion(), jobs: value, problem });
  draw();
}

/** @type {(queue: Queue, shown: JobList) => unknown} */
function drawJobs(queue, shown) {
  const path = `api/queue?${new URLSearchParams({ key: queue.name, state: shown })}`;
  if (listing.path !== path) listing = { path };
  if (!listing.isLoading && listing.version !== jobsVersion()) readJobs();
  const { jobs, problem } = listing;
  if (problem) return h('p', { class: 'bad' }, problem);
  if (!jobs?.length) return h('p', { class: 'soft' }, jobs ? 'None.' : unknown());

  const columns = [['Job', 'name'], ['Key', 'name wide'], ['State'], ['Attempts', 'number wide'],
    ['Last error', 'name wide']];
  return [
    table('Jobs', columns, jobs.map((job) => [
      job.id,
      h('a', { href: detailLink({ queued_: `${queue.name}/${job.id}` }) }, h('code', null, job.label)),
      job.key && h('code', null, job.key),
      describe(job),
      job.attempts > 0 && number(job.attempts),
      job.error && h('code', { class: 'brief' }, job.error.split('\n')[0]),
    ])),
    jobs.length === maxListed && queue[shown] > maxListed && h('p', { class: 'more soft' },
      `The first ${maxListed}. For more, run `, h('code', null, `paxtor queues jobs ${queue.name} --state ${shown}`),
      ' with ', h('code', null, '--limit'), '.'),
  ];
}

/** @param {Job} job */
const describe = (job) => [job.isFailing && [h('span', { class: 'bad' }, 'Failing'), '. '], stateOf(job)];

/** @param {Job} job */
function stateOf({ state: current, isStopping, since, nextAttemptAt }) {
  if (isStopping) return [h('span', { class: 'bad' }, 'Told to stop'), ', still running after ', ago(since)];
  if (nextAttemptAt) return ['Due ', Date.parse(nextAttemptAt) > now() ? until(nextAttemptAt) : 'now'];
  if (current === 'failed') return ['Failed ', ago(since), ' ago'];
  return [capital(current), since && [' for ', ago(since)]];
}

/**
 * @param {string} path The name of the queue, a slash, and the id.
 * @param {Job | null | undefined} job Null if there is no such job, undefined while it is read.
 * @param {object} reading What has been read of its arguments.
 */
export function queuedJobDetail(path, job, reading) {
  if (job === null) return empty('No such job', 'It has completed, or was deleted.');
  if (!job) return h('p', { class: 'soft' }, unknown());
  const [queue] = path.split('/');
  const hasEnded = job.state === 'failed' || job.state === 'completed';
  return [
    facts(['State', describe(job)], ['Key', job.key && h('code', null, job.key)], ['Schedule', job.schedule],
      ['Enqueued', [ago(job.enqueuedAt), ' ago']], ['Attempts', number(job.attempts)], ['Node', nodeLink(job.node)]),
    buttons(
      job.state === 'failed' && button('member', 'Retry', retry(queue, job)),
      job.state === 'scheduled' && button('member', 'Run now', retry(queue, job)),
      !hasEnded && !job.isStopping && button('member', 'Cancel job', cancel(queue, job)),
      button('member', 'Delete', remove(queue, job))),
    job.state !== 'completed' && jobArguments(path, reading),
    job.error && h('section', { key: 'error' }, h('h3', null, 'Last error'),
      h('pre', { tabindex: 0, role: 'group', 'aria-label': 'Last error' }, job.error)),
  ];
}

/**
 * @typedef {(queue: string) => import('./page.js').Action} QueueAction
 * @typedef {(queue: string, job: Job) => import('./page.js').Action} JobAction
 */

const ifRunning = 'If it is running, its token is cancelled, and it stays running until its handler returns.';

/** @type {JobAction} */
const retry = (queue, { id, label }) => ({
  action: 'retry-queued-job', body: { queue, id }, question: `Make the job ${label} due now?`,
  text: 'It waits for a worker like any other. A failed job gets all its retries again.', done: `Requeued ${label}.`,
});

/** @type {JobAction} */
const cancel = (queue, { id, label, schedule }) => ({
  action: 'cancel-queued-job', body: { queue, id }, question: `Cancel the job ${label}?`,
  text: `${schedule ? 'It skips its current or next run.' : 'It moves to the failed list.'} ${ifRunning}`,
  done: `Cancelled ${label}.`,
});

/** @type {JobAction} */
const remove = (queue, { id, label }) => ({
  action: 'delete-queued-job', body: { queue, id }, question: `Delete the job ${label}?`,
  text: `It is permanently removed, with any schedule. ${ifRunning}`, done: `Deleted ${label}.`,
});

/** @type {QueueAction} */
const retryFailed = (queue) => ({
  action: 'retry-failed-jobs', body: { queue }, question: `Retry all failed jobs of ${queue}?`,
  text: 'Each gets all its retries again. Cancelled jobs are skipped.',
  done: `Requeued the failed jobs of ${queue}.`,
});

/** @type {QueueAction} */
const deleteFailed = (queue) => ({
  action: 'delete-failed-jobs', body: { queue }, question: `Delete all failed jobs of ${queue}?`,
  text: 'They are permanently removed, including those that are not listed here.',
  done: `Deleted the failed jobs of ${queue}.`,
});

/** @type {QueueAction} */
const pause = (queue) => ({
  action: 'pause-queue', body: { queue }, question: `Pause the queue ${queue}?`,
  text: 'Running jobs continue, and jobs can still be enqueued. None starts until it is resumed, even after restarts.',
  done: `Paused ${queue}.`,
});

/** @type {QueueAction} */
const resume = (queue) => ({
  action: 'resume-queue', body: { queue }, question: `Resume the queue ${queue}?`,
  text: 'Workers take its jobs again.', done: `Resumed ${queue}.`,
});
