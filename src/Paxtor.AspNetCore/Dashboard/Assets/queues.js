// Job queues: their list, the page of one with its actions, and their part of the overview.
import { completedByQueue, drawHistory } from './history.js';
import { drawFound, drawJobList, drawRecurring, searchField } from './joblists.js';
import { button, buttons, count, empty, h, link, number, place, span, state, table, unknown } from './page.js';

/**
 * @typedef {import('./queued.js').JobState} JobState
 * @typedef {JobState | 'failing' | 'recurring'} JobList A job that recurs is also in the list of its state.
 * @typedef {Record<JobState | 'failing', number> & { name: string, isPaused: boolean, isFull: boolean,
 *   lacksWorkers: boolean, nodes: number, oldestAgeSeconds: number }} Queue
 */

/** @type {JobState[]} */
const states = ['ready', 'blocked', 'scheduled', 'running', 'failed'];
/** @type {JobList[]} */
const lists = [...states, 'failing', 'recurring'];
/** @type {Map<string, JobState[]>} What each figure of the overview counts. */
const groups = new Map([
  ['running', ['running']], ['waiting', ['ready', 'blocked']], ['scheduled', ['scheduled']], ['failed', ['failed']],
]);

/** @type {(numbers: number[]) => number} */
const sum = (numbers) => numbers.reduce((total, one) => total + one, 0);
/** @type {(queue: Queue, group: string) => number} */
const jobsIn = (queue, group) => sum((groups.get(group) ?? []).map((one) => queue[one]));

/** @param {URLSearchParams} query */
export function drawQueues(query) {
  /** @type {Queue[] | undefined} */
  const queues = state.queues;
  const title = h('h1', null, 'Queues');
  if (!queues) return [title, h('p', { class: 'soft' }, unknown())];
  if (queues.length === 0)
    return [title, empty('No job queues', 'Add one with ', h('code', null, 'AddJobQueue<TJob, THandler>(name)'), '.')];
  const open = queues.find(({ name }) => name === query.get('queue'));
  const search = query.get('search');
  if (open) return drawQueue(open, search ? null : lists.find((one) => one === query.get('state')) ?? 'ready', search);
  const group = !search && [...groups.keys()].find((one) => one === query.get('with'));
  const top = [title, h('div', { class: 'filter' }, searchField(''),
    group && h('span', { class: 'chip' }, `with ${group} jobs`,
      h('button', { class: 'plain', 'aria-label': 'Show all queues', onclick: () => { location.hash = 'queues'; } },
        '×')))];
  if (search) return [top, drawFound('', search)];

  const columns = [['Queue'], ['Status'], ['Ready', 'number'], ['Blocked', 'number wide'], ['Scheduled', 'number wide'],
    ['Running', 'number wide'], ['Failed', 'number'], ['Oldest', 'number'], ['Completed in 24 h', 'number wide']];
  const completed = completedByQueue();
  const shown = group ? queues.filter((queue) => jobsIn(queue, group) > 0) : queues;
  return [top, table('Queues', columns, shown.map((queue) => [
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
  const completed = completedByQueue();
  return [
    h('a', { key: 'completed', href: '#queues' },
      h('b', null, completed ? number(sum([...completed.values()])) : '–'),
      h('span', null, 'jobs completed in 24 h')),
    [...groups.keys()].map((group) => {
      const jobs = sum(queues.map((queue) => jobsIn(queue, group)));
      return h('a', { key: group, href: link('queues', { with: jobs > 0 ? group : '' }) },
        h('b', { class: group === 'failed' && jobs > 0 && 'bad' }, number(jobs)), h('span', null, group));
    }),
  ];
}

/** @type {(queue: Queue, shown: JobList) => string} */
const jobsLink = ({ name }, shown) =>
  link('queues', { queue: name, state: shown, period: place().query.get('period') ?? '' });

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

/** @type {(queue: Queue, shown: JobList | null, search: string | null) => unknown[]} */
function drawQueue(queue, shown, search) {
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
    !search && !place().query.get('after') && drawHistory(name),
    h('div', { key: 'filter', class: 'filter spaced' }, searchField(name),
      h('a', { href: jobsLink(queue, 'recurring') }, 'Recurring jobs')),
    search && drawFound(name, search),
    shown === 'recurring' ? drawRecurring(name) : shown && drawJobList(name, shown),
  ];
}

/** @typedef {(queue: string) => import('./page.js').Action} QueueAction */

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
