// Lists of queued jobs, a page at a time: those of a state, the recurring ones, and those that a search finds.
import { detailLink, h, here, link, now, number, place, state, table, unknown, until } from './page.js';
import { polled } from './polled.js';
import { capital, describe, lastRunOf, runNowButton, stateOf } from './queued.js';

/**
 * @typedef {import('./queued.js').Job} Job
 * @typedef {{ jobs: Job[], next?: string }} JobPage It may be short or empty, and still have a next one.
 * @typedef {[title: unknown, type: string, cell: (job: Job) => unknown]} Column
 */

/** @type {(path: string) => import('./polled.js').Answer<JobPage>} */
const read = polled();

/** @param {Job} job */
const jobLink = ({ queue, id, label }) =>
  h('a', { href: detailLink({ job_: '', queued_: `${queue}/${id}` }) }, h('code', { class: 'brief' }, label));

/** @param {Job} job */
const queueLink = ({ queue, state: shown }) =>
  h('a', { href: link('queues', { queue, state: shown }) }, h('code', { class: 'brief' }, queue));

/**
 * Returns the columns that name a job. In a list of all queues, a phone shows the queue below the id.
 * @type {(queue: string) => Column[]}
 */
const nameColumns = (queue) => (queue ? [['Job', 'name', jobLink]] : [
  ['Job', 'name', (job) => [jobLink(job), h('small', { class: 'narrow soft' }, job.queue)]],
  ['Queue', 'name wide', queueLink],
]);
/** @type {Column[]} */
const attemptColumns = [
  ['Key', 'name wide', ({ key }) => key && h('code', { class: 'brief' }, key)],
  ['State', 'phrase', describe],
  ['Attempts', 'number wide', ({ attempts }) => attempts > 0 && number(attempts)],
  ['Last error', 'name wide', ({ error }) => error && h('code', { class: 'brief' }, error.split('\n')[0])],
];
/** @type {Column[]} */
const scheduleColumns = [
  ['Schedule', 'wide', ({ schedule }) => schedule],
  ['Last run', '', lastRunOf],
  ['Next run', '', nextRunOf],
  [h('span', { class: 'hidden' }, 'Actions'), 'number wide', runNowButton],
];

/** @param {Job} job */
function nextRunOf(job) {
  /** @type {import('./queues.js').Queue[]} */
  const queues = state.queues;
  const queue = queues.find(({ name }) => name === job.queue);
  const obstacle = job.state !== 'running' && (queue?.isPaused ? 'queue paused' : queue?.nodes === 0 && 'no workers');
  const isLater = job.nextAttemptAt && Date.parse(job.nextAttemptAt) > now();
  return [
    isLater ? [job.attempts > 0 && 'Retry ', until(job.nextAttemptAt)] : stateOf(job),
    obstacle && [', ', h('span', { class: 'warn' }, obstacle)],
  ];
}

/** @type {(queue: string, shown: string) => unknown} */
export const drawJobList = (queue, shown) => h('section', { key: 'jobs' },
  h('h2', null, `${capital(shown)} jobs`, shown === 'failed' && ', newest first'),
  drawPage({ key: queue, state: shown }, [...nameColumns(queue), ...attemptColumns], 'None.'));

/** @param {string} queue Empty for all. */
export const drawRecurring = (queue) => h('section', { key: 'jobs' },
  h('h2', null, queue ? 'Recurring jobs' : 'Recurring jobs in queues'),
  drawPage({ key: queue, state: 'recurring' }, [...nameColumns(queue), ...scheduleColumns],
    'None. A job appears here once it is declared or enqueued with a recurring schedule.'));

/** @type {(queue: string, search: string) => unknown} The queue is empty for all. */
export const drawFound = (queue, search) => h('section', { key: 'jobs' },
  h('h2', { class: 'name' }, 'Jobs with the id or key ', h('code', null, search)),
  drawPage({ key: queue, search }, [...nameColumns(queue), ...attemptColumns],
    'None. The id or key must match exactly. A job that has completed is usually deleted.'));

/**
 * A search may read many jobs, so it starts on Enter and not with each letter.
 * @param {string} queue Empty for all.
 */
export function searchField(queue) {
  const search = place().query.get('search') ?? '';
  /** @param {any} event */
  const onsubmit = (event) => {
    event.preventDefault();
    location.hash = here({ search: event.target.search.value, after: '', queued_: '' });
  };
  const label = `Find a job by id or key${queue ? '' : ', in all queues'}`;
  return h('form', { role: 'search', onsubmit },
    h('input', { type: 'search', name: 'search', 'aria-label': label, placeholder: label, value: search }),
    h('button', null, 'Find'));
}

/** @type {Map<string, string>} The position of the page from which the user has gone to another. */
const earlier = new Map();

/**
 * @param {Record<string, string>} filter
 * @param {Column[]} columns
 * @param {string} none What to say if the whole list is empty.
 */
function drawPage(filter, columns, none) {
  const after = place().query.get('after') ?? '';
  const path = `api/queue-jobs?${new URLSearchParams({ ...filter, after })}`;
  const { value, problem } = read(path);
  if (problem) return h('p', { class: 'bad' }, problem);
  if (!value) return h('p', { class: 'soft' }, unknown());

  const { jobs, next } = value;
  const previous = earlier.get(after);
  const rows = jobs.map((job) => [`${job.queue}/${job.id}`, ...columns.map(([, , cell]) => cell(job))]);
  const nothing = next ? 'None so far. The next page continues the search.' : after ? 'No more.' : none;
  return [
    jobs.length > 0 ? table('Jobs', columns, rows) : h('p', { class: 'soft' }, nothing),
    (after || next) && h('p', { key: 'pages', class: 'more choice' },
      after && h('a', { href: here({ after: '' }) }, 'First page'),
      previous && h('a', { href: here({ after: previous }) }, 'Previous page'),
      next && h('a', { href: here({ after: next }), onclick: () => { earlier.set(next, after); } }, 'Next page')),
  ];
}
