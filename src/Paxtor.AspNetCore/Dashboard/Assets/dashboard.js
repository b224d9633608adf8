// The dashboard. The server sends the state of the cluster as events; `state` holds the newest of each, and the whole
// page is drawn from it. Lists of locks and names fetch the rows in view.
// @ts-nocheck

import { drawCharts } from './charts.js';
import { drawHistory } from './history.js';
import { drawJobs, failingJobs, jobDetail } from './jobs.js';
import {
  $, ago, at, button, buttons, clock, count, detailLink, draw, empty, facts, h, here, isDatabase, link, list, lockLink,
  nodeLink, number, once, onDraw, patch, patchFocused, place, plain, request, shortName, span, state, table, unknown,
  unreadable, until,
} from './page.js';
import { jobsVersion, queuedJobDetail } from './queued.js';
import { drawQueues, queueFigures, troubledQueues } from './queues.js';
import { storedActors, storedState } from './states.js';

const views = {
  overview: ['Overview', drawOverview],
  locks: ['Locks', (query) => drawList(locks, query)],
  names: ['Actors', (query) => drawList(names, query)],
  nodes: ['Nodes', (query) => drawList(nodes, query)],
  services: ['Schedules', drawJobs],
  queues: ['Queues', drawQueues],
  pools: ['Pools', drawPools],
  events: ['Events', () => [h('h1', null, 'Events'), eventList(state.events, true)]],
};

function drawPage() {
  const { view: asked, query } = place();
  const view = Object.hasOwn(views, asked) ? asked : 'overview';
  document.title = `${views[view][0]} · ${state.cluster?.cluster ?? 'Paxtor'}`;
  const isUseful = {
    queues: state.queues?.length > 0, pools: state.pools?.length > 0, nodes: allNodes().length > longTable,
  };
  patch($('nav'), Object.entries(views).filter(([name]) => (isUseful[name] ?? true) || name === view).map(
    ([name, [title]]) => h('a', { key: name, href: '#' + name, 'aria-current': name === view && 'page' }, title, badge(name))));
  patch($('.you'), state.you && ['as seen by ', shortName(state.you.node), state.you.role === 'viewer' && ', read only']);
  patch($('.banner'), connectionProblem());
  const main = $('main');
  // Each queue is a page of its own, and so is each part of a long list.
  const content = [view, query.get('queue'), query.get('after')].join();
  if (main.dataset.view !== content) {
    main.dataset.view = content;
    if (main.contains(document.activeElement)) main.focus(); // The link that was followed is about to go.
    main.replaceChildren();
    main.scrollTop = 0;
  }
  patch(main, state.cluster || connection.lost ? views[view][1](query) : h('p', { class: 'soft' }, 'Connecting …'));
  drawDetail(query);
}

function badge(view) {
  if (view === 'queues') {
    const failed = state.queues?.reduce((sum, queue) => sum + queue.failed + queue.failing, 0);
    return failed > 0 && [' ', h('span', { class: 'count bad' }, `${number(failed)} failed`)];
  }
  const stuck = state.keys?.deadlocks?.length;
  return view === 'locks' && stuck > 0 && [' ', h('span', { class: 'count bad' }, count(stuck, 'deadlock'))];
}

function connectionProblem() {
  const { lost, refused, heard } = connection;
  if (refused) return 'You no longer have access to this page. Reload it to sign in.';
  // A connection that is soon there again is not worth a word.
  if (!lost || Date.now() - lost < 2000) return null;
  return heard
    ? `Disconnected from the server. Showing data from ${clock(heard)}. Reconnecting …`
    : 'The server is unreachable. Retrying …';
}

const days = new Intl.DateTimeFormat([], { dateStyle: 'full' });
const either = (words) => new Intl.ListFormat('en', { type: 'disjunction' }).format(words);
const hidden = (text) => h('span', { class: 'hidden' }, text);

// ── Overview ────────────────────────────────────────────────────────────────────────────────────────────────────────

/** The level, title and remedy for a cluster on one database server. */
function databaseHealth({ engine, hasQuorum, problem, servers: [server] }) {
  const cause = problem ?? server?.problem;
  if (!hasQuorum)
    return ['bad', `${engine} unavailable: locks cannot be acquired`,
      `${cause ?? 'The server does not respond.'} The data below may be stale.`];
  return cause ? ['bad', `${engine} needs attention`, cause]
    : ['', `${engine} healthy`, server ? `The cluster's data is at ${server.endpoint}.` : ''];
}

function health() {
  const { cluster, members } = state;
  if (!cluster) return ['bad', 'Cluster status unknown', ''];
  if (isDatabase(cluster)) return databaseHealth(cluster);
  if (!cluster.hasVoters)
    return cluster.hasQuorum
      ? ['', 'Cluster healthy', 'Its data is kept in an external store, such as etcd.']
      : ['bad', 'Store unreachable', cluster.problem ?? 'No locks can be acquired until the store responds.'];
  // The members of etcd have formed their cluster already, and do not say how many of them may fail.
  const voters = cluster.servers ?? cluster.voters;
  const [one, many] = cluster.servers ? [`${cluster.engine} member`, `${cluster.engine} members`] : ['voter', 'voters'];
  const isFormed = cluster.id || cluster.servers;
  const all = voters.length;
  const works = voters.filter((voter) => voter.works).length;
  const namesOf = (voters) => voters.map((voter) => shortName(voter.name));
  const away = namesOf(voters.filter((voter) => !voter.isReached));
  const majority = Math.floor(all / 2) + 1;
  if (cluster.isSplit)
    return ['bad', `Split brain: the ${many} belong to several clusters`, cluster.problem ?? voters.find((voter) => voter.problem)?.problem ?? ''];
  if (!cluster.hasQuorum) {
    const needed = isFormed ? majority : all;
    if (isFormed && works >= needed)
      return ['bad', `${shortName(state.you.node)} has no quorum`, [
        cluster.problem ?? `The ${many} are healthy, but this node has stopped or is partitioned from them.`,
        ' The data below may be stale.']];
    const start = away.length > 0 && `Start ${away.length > needed - all + away.length ? either(away) : list(away)}. `;
    return isFormed
      ? ['bad', 'No quorum: locks cannot be acquired', [
        `${all - away.length} of ${all} ${many} reachable, ${needed} required. `,
        start, 'The data below may be stale.']]
      : ['warn', 'Bootstrapping the cluster', ['All ', all, ' voters must be running to bootstrap it. ', start]];
  }
  const broken = cluster.servers?.find((server) => server.works && server.problem);
  if (broken) return ['bad', `${broken.name} needs attention`, broken.problem];
  const spare = cluster.servers ? Math.max(0, works - majority) : members?.spare;
  const may = spare === undefined ? ''
    : spare === 0 ? 'Any failure now loses the quorum.' : `${spare} ${works < all ? 'more ' : ''}can fail.`;
  if (works < all)
    return [spare === 0 ? 'bad' : 'warn', `${works} of ${all} ${many} healthy`,
      `${may} Start or replace ${list(namesOf(voters.filter((voter) => !voter.works)))}.`];
  return ['', `${all} of ${all} ${all === 1 ? one : many} healthy`,
    members?.waitsFor ? `Waiting for ${members.waitsFor}.` : may];
}

function drawOverview() {
  const [level, title, remedy] = health();
  const { keys, pools = [] } = state;
  const waiting = keys?.locks.waiting ?? 0;
  const jobs = pools.flatMap((pool) => pool.members).reduce((sum, member) => sum + (member.running ?? 0), 0);
  // An application that has queues may use nothing else.
  const hasQueues = state.queues?.length > 0;
  const hasLocks = !hasQueues || keys?.locks.total > 0 || state.activity?.locks.some((rate) => rate > 0);
  const hasActors = !hasQueues || keys?.names.total > 0 || state.activity?.calls.some((rate) => rate > 0);
  return [
    h('div', { class: 'state ' + level, role: 'status' }, h('h1', null, title), h('p', null, remedy)),
    h('div', { class: 'figures' },
      hasQueues && queueFigures(),
      hasLocks && figure('locks', keys?.locks, 'locks', waiting > 0 && `${number(waiting)} with waiters`),
      hasActors && figure('names', keys?.names, 'actors'),
      pools.length > 0 && h('a', { href: '#pools' }, h('b', null, number(jobs)), h('span', null, 'jobs running'))),
    deadlocks(3),
    failingJobs(3),
    troubledQueues(3),
    hasQueues && drawHistory(''),
    drawCharts(hasLocks, hasActors),
    state.cluster?.servers?.length > 0 && !isDatabase(state.cluster) && drawServers(state.cluster),
    h('section', null, h('h2', null, 'Nodes'), drawNodes()),
    h('section', null,
      h('div', { class: 'head' }, h('h2', null, 'Latest events'), h('a', { href: '#events' }, 'All events')),
      eventList(state.events?.slice(-8))),
  ];
}

const figure = (view, index, what, more) =>
  h('a', { key: view, href: '#' + view }, h('b', null, index && index.read !== 0 ? number(index.total) : '–'), h('span', null, what), more && h('span', { class: 'soft' }, ', ' + more));

const byName = new Intl.Collator('en', { numeric: true });
/** All nodes, the voters first. */
const allNodes = once(['nodes', 'cluster'], (nodes = [], cluster) => {
  const all = new Map(nodes.map((node) => [node.name, node]));
  for (const voter of cluster?.voters ?? []) all.set(voter.name, { ...all.get(voter.name), name: voter.name, voter });
  return [...all.values()].sort((a, b) => !a.voter - !b.voter || byName.compare(a.name, b.name));
});

/** Shows the members of etcd. They are no nodes. */
const drawServers = ({ engine, servers }) => h('section', { key: 'servers' }, h('h2', null, `${engine} members`),
  table(`${engine} members`, [['Member'], ['Endpoint', 'wide'], ['Role'], ['State']], servers.map((server) =>
    [server.name, server.name, server.endpoint, vote({ name: server.name, voter: server }), nodeState({ voter: server })])));

/** A table with more nodes than this has only those that vote or need attention. Otherwise these would not be seen. */
const longTable = 50;

function drawNodes() {
  const all = allNodes();
  if (all.length === 0) return h('p', { class: 'empty' }, 'No node has a session yet.');
  const isLong = all.length > longTable;
  const shown = isLong ? all.filter((node) => node.voter || nodeState(node).props.class !== 'soft').slice(0, longTable) : all;
  const ifVoters = (cell) => (state.cluster?.servers ? [] : [cell]); // With etcd, no node votes.
  return [
    table('Nodes', [['Node'], ...ifVoters(['Role']), ['State'], ['Locks', 'number'],
      ['Actors', 'number']], shown.map((node) =>
      [node.name, nodeLink(node.name), ...ifVoters(vote(node)), nodeState(node), node.locks > 0 && owned('locks', node), node.names > 0 && owned('names', node)])),
    isLong && h('p', { class: 'more' }, h('a', { href: '#nodes' }, `Show all ${number(all.length)} nodes`)),
  ];
}

/** A link to the locks or names of a node. */
const owned = (what, node) => h('a', {
  href: link(what, { node: node.name }),
  'aria-label': `${count(node[what] ?? 0, what === 'names' ? 'actor' : 'lock')} on ${shortName(node.name)}`,
}, number(node[what] ?? 0));

const vote = ({ name, voter }) => (!voter ? '' : state.cluster.leader === name ? 'Leader' : 'Voter');

/** Shows the state of a node, with the colour of the attention that it needs. */
function nodeState(node) {
  const { voter } = node;
  const is = (level, ...text) => h('span', { class: level }, text);
  if (node.lostAt) return is('bad', 'Lost ', ago(node.lostAt), ' ago');
  if (voter && !voter.isReached) return is('bad', 'Unreachable');
  if (voter?.problem) return is('bad', voter.problem);
  if (voter && !voter.works) return is('warn', 'No leader');
  if (node.endsAt) return is('warn', 'Unresponsive, session expires ', until(node.endsAt));
  if (voter?.lag > 0) return is('warn', `${number(voter.lag)} entries behind`);
  if (node.keepsOutNames) return is('warn', 'Not accepting actors: in maintenance, starved, starting or stopping');
  return is('soft', voter || state.cluster?.hasQuorum ? 'Healthy' : 'Unknown');
}

/** Shows the deadlocks, one line each until it is opened. */
function deadlocks(most = Infinity) {
  const all = state.keys?.deadlocks ?? [];
  if (all.length === 0) return null;
  return h('section', { class: 'alert', key: 'deadlocks' },
    h('h2', { class: 'bad' }, count(all.length, 'deadlock')),
    all.slice(0, most).map((deadlock) =>
      h('details', { key: JSON.stringify(deadlock.members) },
        h('summary', null, deadlock.members.length === 1
          ? ['A caller on ', shortName(deadlock.members[0].node), ' is waiting for itself']
          : [list(deadlock.members.map((member) => shortName(member.node))), ' are waiting for each other']),
        h('ul', null, deadlock.members.map((member) =>
          h('li', null, nodeLink(member.node), ' holds ', lockLink(member.has),
            ' and is waiting for ', lockLink(member.waitsFor), member.call && [' in ', h('code', null, member.call)]))),
        h('p', null, 'Releasing one of these locks breaks the deadlock. ', deadlock.remedy))),
    all.length > most && h('a', { href: '#locks' }, `${all.length - most} more`));
}

/** The key of a named process without its class, which the list shows beside it. */
const plainName = (name) => {
  const start = `("${name.class}", `;
  return plain(name.key.startsWith(start) ? name.key.slice(start.length, -1) : name.key);
};

// ── Events and pools ───────────────────────────────────────────────────────────────────────────────────────────────

function eventList(events, hasDays) {
  if (!events) return h('p', { class: 'soft' }, unknown());
  if (events.length === 0)
    return empty('No events yet',
      'Elections, lost sessions, actor migrations, voter changes and operator actions appear here.');
  const rows = [];
  let day;
  for (const event of [...events].reverse()) {
    const date = days.format(new Date(event.at));
    if (hasDays && date !== day) rows.push(h('li', { class: 'day', key: (day = date) }, h('h2', null, date)));
    rows.push(h('li', { key: event.id }, at(event.at), h('span', null, withLinks(event.text))));
  }
  return h('ol', { class: 'events' }, rows);
}

const knownNodes = once(['nodes', 'cluster', 'events'], (nodes, cluster, events = []) => // also those that have left
  new Set([...allNodes(), ...events.map((event) => ({ name: event.node }))].map((node) => node.name)));

/** Makes links of the nodes that are named in a text. */
function withLinks(text) {
  return text.split(/([^\s,;:()"]+@[^\s,;()"]*[\w\]])/).map((part) => (knownNodes().has(part) ? nodeLink(part) : part));
}

function drawPools() {
  const { pools = [] } = state;
  if (pools.length === 0)
    return [h('h1', null, 'Pools'),
      empty('No worker pools', 'The dashboard shows only the pools of the application that hosts it.')];
  return pools.map((pool) => h('section', { key: pool.name },
    h('div', { class: 'head' }, h('h1', null, pool.name),
      h('p', { class: 'soft' }, `${count(pool.succeeded, 'job')} succeeded, `,
        h('span', { class: pool.failed > 0 && 'bad' }, `${number(pool.failed)} failed`))),
    table(`Members of ${pool.name}`, [['Member'], ['Load', 'wide'], ['Running', 'number'], ['Waiting', 'number'], [hidden('Actions'), 'number']], pool.members.map((member) => [
      member.node,
      [member.node, member.kind !== 'worker' && h('span', { class: 'soft' }, ` ${member.kind}`),
        member.isDraining && h('span', { class: 'warn' }, ' draining')],
      load(member), [member.running ?? '–', member.slots && h('span', { class: 'soft' }, ` of ${member.slots}`)], member.load ?? '–',
      member.kind !== 'master' && member.kind !== 'standby' && !member.isDraining && button('member', 'Drain', drain(pool, member))])),
    pool.failures.length > 0 && h('section', null, h('h2', null, 'Failed jobs'),
      table(`Failed jobs of ${pool.name}`, [['When'], ['Job'], ['Member', 'wide'],
        ['Error', 'why']], pool.failures.map((job) =>
        [undefined, at(job.at), h('code', null, job.job.split(/(?<=\.)/).map((part) => [h('wbr'), part])), job.node, `${job.error}: ${job.message}`])))));
}

/** A bar for the eye; the figures beside it say the same. */
const load = ({ slots, running, load: waiting }) =>
  slots > 0 && h('span', { class: 'load' + (waiting > 0 ? ' warn' : ''), 'aria-hidden': 'true' }, h('span', { width: Math.min(1, (running ?? 0) / slots) }));

// ── Lists of locks and names ────────────────────────────────────────────────────────────────────────────────────────

/** The rows of a list that are in view or near it. Others are fetched when they come into view. */
class Rows {
  /** Browsers limit the height of an element. Above this height, the list scrolls by its own measure. */
  static maxHeight = 5_000_000;

  constructor(path, columns, drawRow) {
    this.parameter = path.slice(0, -1) + '_'; // In the address, for the row that is open: lock_, name_ or node_.
    Object.assign(this, { path, columns, drawRow, rows: new Map(), total: 0, top: 0, bar: 0, active: 0, filter: null });
  }

  /** Takes the element that scrolls. */
  begin(element) {
    this.element = element;
    patch(element, [h('div', { class: 'view' }), h('div', { class: 'space' })]);
    element.addEventListener('scroll', () => this.scrolled(), { passive: true });
    element.addEventListener('keydown', (event) => this.pressed(event));
    new ResizeObserver(() => this.draw()).observe(element);
    this.top = this.bar = this.height = 0;
  }

  get rowHeight() {
    return parseFloat(getComputedStyle(document.documentElement).fontSize) * parseFloat(getComputedStyle(document.documentElement).getPropertyValue('--row'));
  }

  /** Fetches what has changed. */
  update(filter, version) {
    if (filter !== this.filter) {
      Object.assign(this, { filter, rows: new Map(), total: 0, top: 0, active: 0, loaded: false });
      if (this.element) this.element.scrollTop = this.bar = 0;
      this.fetch();
    } else if (version !== this.version || (this.problem && Date.now() > this.retryAt)) this.fetch();
    this.version = version;
    this.draw();
  }

  async fetch() {
    if (this.fetching) {
      this.again = true;
      return;
    }
    this.fetching = true;
    const { filter } = this;
    const shown = Math.ceil((this.element?.clientHeight ?? 800) / this.rowHeight);
    const from = Math.max(0, Math.floor(this.top / this.rowHeight) - Math.max(0, Math.floor((100 - shown) / 2)));
    const { value, problem } = await request(`api/${this.path}?offset=${from}&count=100&${filter}`);
    this.fetching = false;
    this.retryAt = Date.now() + 2000;
    if (filter !== this.filter) this.again = true;
    else if (problem) this.problem = problem;
    else this.take(value.total, value.offset, value.rows);
    if (this.again) {
      this.again = false;
      this.fetch();
    }
    draw();
  }

  /** Takes new rows. The active one stays active if it has moved. */
  take(total, offset, rows) {
    const key = this.rows.get(this.active)?.key;
    const at = rows.findIndex((row) => row.key === key);
    if (at >= 0) this.active = offset + at;
    // Said once for each search. The number beside the title changes with every lock.
    if (!this.loaded) this.found = this.filter && `${number(total)} found`;
    Object.assign(this, { total, rows: new Map(rows.map((row, i) => [offset + i, row])), problem: null, loaded: true });
  }

  /**
   * The bar of a very long list moves less than the rows. So a small step of the bar moves the rows by the same number
   * of pixels, and a large one, as when the bar is dragged, moves them to the place that it shows.
   */
  scrolled() {
    const { element } = this;
    const step = element.scrollTop - this.bar;
    this.bar = element.scrollTop;
    if (step === 0) return;
    const [rows, bar] = this.ranges();
    this.top = rows === bar ? this.bar : Math.abs(step) < 2 * element.clientHeight ? this.top + step : (this.bar / bar) * rows;
    this.top = Math.min(Math.max(0, this.top), rows);
    this.draw();
    clearTimeout(this.settling);
    // A step whose event has not come yet would be lost.
    if (rows !== bar) this.settling = setTimeout(() => element.scrollTop === this.bar && this.settle(), 200);
  }

  /** Puts the bar where the rows are. */
  settle() {
    const [rows, bar] = this.ranges();
    const at = Math.round((this.top / rows) * bar);
    this.element.scrollTop = this.bar = this.top > 0 && this.top < rows ? Math.min(Math.max(1, at), bar - 1) : at;
    this.bar = this.element.scrollTop;
  }

  /** How far the rows and the bar can move. */
  ranges() {
    const height = this.total * this.rowHeight;
    const view = this.element.clientHeight;
    return [Math.max(0, height - view), Math.max(0, Math.min(height, Rows.maxHeight) - view)];
  }

  pressed(event) {
    const page = Math.floor(this.element.clientHeight / this.rowHeight) - 1;
    const step = { ArrowDown: 1, ArrowUp: -1, PageDown: page, PageUp: -page, Home: -Infinity, End: Infinity }[event.key];
    if (event.key === 'Enter') event.target.click();
    if (!step || this.total === 0) return;
    event.preventDefault();
    this.active = Math.min(Math.max(0, this.active + step), this.total - 1);
    const top = this.active * this.rowHeight;
    const [rows] = this.ranges();
    if (top < this.top) this.top = top;
    if (top + this.rowHeight > this.top + this.element.clientHeight) this.top = top + this.rowHeight - this.element.clientHeight;
    this.top = Math.min(this.top, rows);
    this.settle();
    this.draw();
    this.element.querySelector('[tabindex="0"]')?.focus({ preventScroll: true });
  }

  draw() {
    const { element, total, rowHeight } = this;
    if (!element?.isConnected) return;
    const height = Math.min(total * rowHeight, Rows.maxHeight);
    if (this.height !== height) element.lastChild.style.height = (this.height = height) + 'px';
    element.previousSibling.style.marginRight = `${element.offsetWidth - element.clientWidth}px`; // The scroll bar may take room.
    const first = Math.floor(this.top / rowHeight);
    const last = Math.min(total, Math.ceil((this.top + element.clientHeight) / rowHeight));
    if (this.active < first || this.active >= last) this.active = first;
    const rows = [];
    let missing = false;
    for (let i = first; i < last; i++) {
      const row = this.rows.get(i);
      missing ||= !row;
      rows.push(h('div', {
        key: row?.key ?? i, role: 'row', class: 'row', top: i * rowHeight - this.top, 'aria-rowindex': i + 2, tabindex: i === this.active ? 0 : -1,
        'aria-selected': !!row && this.isOpen(row), onclick: row && (() => { this.active = i; this.open(row); }),
      }, row ? this.drawRow(row) : h('span', { role: 'gridcell', class: 'soft' }, '…')));
    }
    patchFocused(element.firstChild, rows, () => element.querySelector('[tabindex="0"]'));
    // The rows may have become fewer meanwhile. Then the same question would have the same answer.
    const asked = missing && `${first} ${this.version}`;
    if (asked === this.asked || (missing && (this.fetching || this.problem))) return;
    this.asked = asked;
    if (missing) this.fetch();
  }

  isOpen(row) {
    return place().query.get(this.parameter) === row.key;
  }

  open(row) {
    location.hash = detailLink({ [this.parameter]: row.key });
  }
}

/** The nodes are all here already. */
class NodeRows extends Rows {
  fetch() {
    const search = (new URLSearchParams(this.filter).get('search') ?? '').toLowerCase();
    const found = allNodes().filter((node) => node.name.toLowerCase().includes(search));
    this.take(found.length, 0, found.map((node) => ({ ...node, key: node.name })));
  }
}

const cell = (content, props) => h('span', { role: 'gridcell', ...props }, content);
const locks = new Rows('locks', ['Lock', 'Owner', 'Since', 'Waiting', 'Token'], (lock) => [
  cell(plain(lock.key), { class: 'key', role: 'rowheader' }),
  cell([lock.holders.slice(0, 1).map((owner) => shortName(owner.node)), lock.holderCount > 1 && ` and ${number(lock.holderCount - 1)} more`]),
  cell(ago(lock.holders[0]?.since)),
  lock.standbyCount > 0 && lock.standbyCount === lock.waiterCount
    ? cell(count(lock.standbyCount, 'standby'), { class: 'soft' })
    : cell(lock.waiterCount > 0 ? number(lock.waiterCount - lock.standbyCount) : '',
      { class: lock.isDeadlocked ? 'bad' : 'warn' }),
  cell(lock.holders[0]?.token, { class: 'wide soft' }),
]);
const names = new Rows('names', ['Actor', 'Node', 'Class', 'Since', 'Restarts'], (name) => [
  cell(plainName(name), { class: 'key', role: 'rowheader' }),
  cell(name.node ? shortName(name.node) : 'Restarting', { class: !name.node && 'warn' }),
  cell(name.class, { class: 'soft wide' }),
  cell(ago(name.since)),
  cell(name.restarts > 0 && number(name.restarts), { class: 'wide' }),
]);
const nodes = new NodeRows('nodes', ['Node', 'Role', 'State', 'Locks', 'Actors'], (node) => [
  cell(shortName(node.name), { role: 'rowheader' }),
  cell(vote(node)),
  cell(nodeState(node)),
  cell(node.locks > 0 && number(node.locks), { class: 'wide' }),
  cell(node.names > 0 && number(node.names), { class: 'wide' }),
]);

function drawList(list, query) {
  const index = list === nodes ? { version: allNodes(), total: allNodes().length } : state.keys?.[list.path];
  const filter = new URLSearchParams([...query].filter(([name]) => !name.endsWith('_'))).toString();
  list.update(filter, index?.version);
  const isLocks = list === locks;
  const [title] = views[list.path];
  const [findStored, stored] = list === names ? storedActors(query.get('search') ?? '') : [];
  return h('div', { class: 'full ' + list.path },
    h('div', { class: 'head' }, h('h1', null, title), h('p', { class: 'soft' }, summary(list, index, filter)), h('p', { class: 'hidden', role: 'status' }, list.found)),
    unreadable(index?.unreadable, list.path),
    isLocks && deadlocks(),
    h('div', { class: 'filter' },
      h('input', {
        key: 'search', type: 'search', 'aria-label': `Search ${title.toLowerCase()}`,
        placeholder: list === nodes ? 'Search nodes' : `Search ${title.toLowerCase()} and nodes`,
        value: query.get('search') ?? '',
        oninput: (event) => { history.replaceState(null, '', here({ search: event.target.value })); draw(); },
      }),
      isLocks && h('label', null, h('input', {
        type: 'checkbox', checked: query.get('waiting') === '1',
        onchange: (event) => { history.replaceState(null, '', here({ waiting: event.target.checked ? '1' : '' })); draw(); },
      }), ' with waiters'),
      findStored,
      query.get('node') && h('span', { class: 'chip' }, `on ${shortName(query.get('node'))}`,
        h('button', { class: 'plain', 'aria-label': 'Show all nodes', onclick: () => { location.hash = here({ node: '' }); } }, '×'))),
    stored,
    list.problem ? h('p', { class: 'empty' }, h('b', { class: 'bad' }, list.problem),
      !state.cluster?.hasQuorum && ['See the ', h('a', { href: '#overview' }, 'overview'), ' for what to do.'])
      : list.total === 0 && list.loaded && isKnown(index) ? nothing(isLocks, filter)
      : h('div', { key: 'grid', class: 'full', role: 'grid', 'aria-label': title, 'aria-rowcount': list.total + 1 },
        h('div', { class: 'row heading', role: 'row' }, list.columns.map((title) => h('span', { role: 'columnheader' }, title))),
        h('div', { class: 'list', role: 'rowgroup', tabindex: -1, made: (element) => list.begin(element) })));
}

function summary(list, index, filter) {
  if (!isKnown(index)) return unknown();
  const found = filter ? `${number(list.total)} of ${number(index.total)}` : number(index.total);
  if (index.read !== undefined) return `${found}, ${Math.floor(index.read * 100)} % loaded`;
  return index.isDelayed ? `${found} as of ${clock(index.asOf)} (delayed: the list changes rapidly)` : found;
}

/** Whether a part of the list was read. */
const isKnown = (index) => !!index && index.read !== 0;

function nothing(isLocks, filter) {
  if (filter) return empty('No matches', 'Search for part of a key or node name.');
  return isLocks
    ? empty('No locks held', 'Locks appear here while they are held: ',
      h('code', null, 'await locks.AcquireAsync("orders")'))
    : empty('No active actors', 'Virtual actors appear here when they are first called: ',
      h('code', null, 'names.Get<ICart>("ada")'));
}

// ── Details ─────────────────────────────────────────────────────────────────────────────────────────────────────────

const details = { node_: nodeDetail, lock_: lockDetail, name_: nameDetail, job_: jobDetail, queued_: queuedJobDetail };
const detail = {}; // kind, key, value: the lock, name or job that is open

function drawDetail(query) {
  const panel = $('aside');
  const kind = Object.keys(details).find((name) => query.get(name));
  const key = kind && query.get(kind);
  const isNew = detail.kind !== kind || detail.key !== key;
  if (isNew) Object.assign(detail, { kind, key, value: undefined, version: undefined, stored: {} });
  if (!kind) {
    const hadFocus = panel.contains(document.activeElement);
    panel.hidden = true;
    panel.replaceChildren();
    if (hadFocus) (detail.opener?.isConnected ? detail.opener : ($('.list [tabindex="0"]') ?? $('main'))).focus({ preventScroll: true });
    return;
  }
  const index = kind === 'job_' ? { version: JSON.stringify(state.services?.find((job) => job.key === key) ?? 0) }
    : kind === 'queued_' ? { version: jobsVersion() }
    : state.keys?.[kind === 'lock_' ? 'locks' : 'names'];
  if (kind !== 'node_' && detail.version !== index?.version) fetchDetail(index?.version);
  if (isNew && !panel.contains(document.activeElement)) detail.opener = $(':focus');
  panel.hidden = false;
  panel.setAttribute('aria-label', plain(key));
  patchFocused(panel, [
    h('div', { class: 'head' },
      h('h2', { tabindex: -1, class: kind !== 'node_' && 'key' }, plain(key)),
      h('button', { class: 'plain', 'aria-label': 'Close', onclick: close }, '×')),
    detail.value?.message ? h('p', { class: 'bad' }, detail.value.message)
      : details[kind](key, detail.value, detail.stored),
  ], () => panel.querySelector('h2'));
  if (isNew) panel.querySelector('h2').focus();
}

const close = () => { location.hash = detailLink({ job_: '', queued_: '' }); };

let detailTurns = 0; // An answer may overtake the one before it.

async function fetchDetail(version) {
  detail.version = version;
  const { kind, key } = detail;
  const turn = ++detailTurns;
  const { value, problem, isReached } = await request(`api/${kind.slice(0, -1)}?key=${encodeURIComponent(key)}`);
  if (detail.kind !== kind || detail.key !== key || turn < detail.shown) return;
  detail.shown = turn;
  if (problem) setTimeout(() => { detail.version = null; }, 2000); // The next drawing asks again.
  if (!problem) detail.value = value;
  else if (isReached && detail.value === undefined) detail.value = { message: problem };
  draw();
}

function nodeDetail(name) {
  const node = allNodes().find((one) => one.name === name);
  if (!node) return h('p', { class: 'empty' }, 'This node has no session. It is down, or has left the cluster.');
  const { voter } = node;
  return [
    facts(
      ['State', nodeState(node)],
      ['Role', vote(node)],
      ['Endpoint', voter?.endpoint ?? node.endpoint],
      ['Zone', state.members?.members.find((one) => one.name === name)?.zone],
      ['Certificate', voter?.certificateExpires && ['Expires ', until(voter.certificateExpires)]],
      ['Session', node.timeToLive && `Expires ${span(node.timeToLive * 1000)} after the last renewal`],
      ['Locks', owned('locks', node)],
      ['Actors', owned('names', node)]),
    h('div', { class: 'buttons' },
      node.classes > 0 && button('operator', 'Move actors off', moveNames(name)),
      node.keepsOutNames && button('operator', 'Accept actors again', takeNames(name)),
      voter && state.cluster.changesVoters && button('operator', 'Replace voter', replaceVoter(name))),
  ];
}

function lockDetail(key, lock) {
  if (lock === undefined) return h('p', { class: 'soft' }, 'Loading …');
  if (lock === null) return empty('This lock is free', 'It currently has no owner.');
  const waiting = lock.waiterCount - lock.standbyCount;
  const queued = [waiting > 0 && `${number(waiting)} waiting`,
    lock.standbyCount > 0 && count(lock.standbyCount, 'standby')];
  return [
    lock.isDeadlocked && h('p', { class: 'bad' }, 'A request for this lock is deadlocked, or blocked by a deadlock.'),
    h('section', null, h('h3', null, lock.holderCount === 1 ? 'Owner' : count(lock.holderCount, 'owner')),
      h('ol', { class: 'queue' }, lock.holders.map((owner) => h('li', { key: owner.pid },
        nodeLink(owner.node), owner.isUpgrading && h('span', { class: 'warn' }, ' is waiting to upgrade to exclusive'),
        facts(['Pid', h('code', null, owner.pid)], ['Since', ago(owner.since)], ['Fencing token', owner.token],
          ['Mode', owner.mode !== 'exclusive' && owner.mode]),
        buttons(button('operator', 'Release', release(key, owner))))))),
    lock.waiterCount > 0 && h('section', null, h('h3', null, queued.filter(Boolean).join(', ')),
      h('ol', { class: 'queue' }, lock.waiters.map((waiter) => h('li', { key: waiter.pid },
        nodeLink(waiter.node), waiter.isStandby ? ' on standby for ' : ' for ', ago(waiter.askedAt),
        waiter.call && [' in ', h('code', null, waiter.call)],
        waiter.holds.length > 0 && h('p', null, 'The caller holds ',
          waiter.holds.map((held, i) => [i > 0 && ', ', lockLink(held)])))))),
  ];
}

function nameDetail(key, name) {
  if (name === undefined) return h('p', { class: 'soft' }, 'Loading …');
  const stored = storedState(key, detail.stored);
  if (name === null) return [empty('This actor is not active', 'The next call activates it.'), stored];
  return [
    facts(
      ['State', name.node ? 'Running' : h('span', { class: 'warn' }, 'Restarting')],
      ['Node', nodeLink(name.node)],
      ['Pid', name.pid && h('code', null, name.pid)],
      ['Class', h('code', null, name.class)],
      ['Since', ago(name.since)],
      ['Restarts', name.isPermanent && number(name.restarts)],
      ['Fencing token', name.token > 0 && name.token]),
    buttons(
      name.pid && button('member', name.isPermanent ? 'Restart' : 'Stop', endProcess(key, name)),
      name.isPermanent && button('member', 'Remove', removeName(key))),
    stored,
  ];
}

// ── Actions ─────────────────────────────────────────────────────────────────────────────────────────────────────────

const release = (key, owner) => ({
  action: 'release-lock', body: { key, token: owner.token }, question: `Release the lock ${plain(key)}?`,
  text: `The owner on ${owner.node} is notified that it has lost the lock, and the next waiter acquires it.`,
  done: `Released ${plain(key)}.`,
});
const endProcess = (key, name) => ({
  action: 'end-process', body: { key, pid: name.pid },
  question: `${name.isPermanent ? 'Restart' : 'Stop'} the actor ${key}?`,
  text: name.isPermanent
    ? 'The actor is asked to exit, and is then restarted.'
    : 'The actor is asked to exit. The next call activates it again.',
  done: `${key} was asked to exit.`,
});
const removeName = (key) => ({
  action: 'remove-name', body: { key }, question: `Remove the permanent actor ${key}?`,
  text: 'The actor stops and is not restarted. Its state is kept for its next activation.', done: `Removed ${key}.`,
});
const moveNames = (node) => ({
  action: 'move-names', body: { node }, question: `Move all actors off ${node}?`,
  text: 'Its virtual actors migrate to other nodes with their state. '
    + 'The node accepts no actors until you allow it again or it restarts.',
  done: `Moved all actors off ${node}.`,
});
const takeNames = (node) => ({
  action: 'take-names', body: { node }, question: `Let ${node} accept actors again?`,
  text: 'New activations are placed on this node as on any other.', done: `${node} can accept actors again.`,
});
const drain = (pool, member) => ({
  action: 'drain-worker', body: { pool: pool.name, node: member.node }, question: `Drain ${member.node}?`,
  text: 'The worker receives no new jobs, completes those it already has, and then leaves the pool.',
  done: `Drained ${member.node}.`,
});
const replaceVoter = (voter) => () => {
  const willing = state.members?.willing ?? [];
  return {
    action: 'replace-voter', body: { voter }, question: `Replace the voter ${voter}?`,
    text: willing.length > 0
      ? 'The replacement first receives a copy of the data, then takes over as a voter.'
      : 'No node is eligible to replace it. '
        + 'Start one with an empty data directory and the current voters in its Quorum setting.',
    choices: willing.map((node) => node.name), needsChoice: true, done: `${voter} is being replaced.`,
  };
};

// ── The feed ────────────────────────────────────────────────────────────────────────────────────────────────────────

const parts = [
  'now', 'you', 'cluster', 'members', 'nodes', 'keys', 'services', 'queues', 'pools', 'events', 'activity',
];
const connection = {}; // feed, since: when it was opened, heard: when it last sent something, lost: since when it fails, refused

/** Follows the cluster, while the page is in view. */
function follow() {
  connection.feed?.close();
  clearTimeout(connection.again);
  if (document.hidden) return;
  const feed = new EventSource('events');
  Object.assign(connection, { feed, since: Date.now() });
  feed.onopen = () => {
    Object.assign(connection, { lost: null, refused: false });
    locks.version = names.version = detail.version = null; // Those of another server may have the same numbers.
    draw();
  };
  feed.onerror = async () => {
    connection.lost ??= Date.now();
    draw();
    if (feed.readyState !== EventSource.CLOSED) return;
    // The browser does not try again after an answer such as 502. Nor does it say whether the user was refused.
    connection.again = setTimeout(follow, 3000);
    const answer = await fetch('icon.svg', { redirect: 'manual' }).catch(() => null);
    connection.refused = answer?.type === 'opaqueredirect' || [401, 403].includes(answer?.status);
  };
  for (const part of parts)
    feed.addEventListener(part, (event) => {
      const value = JSON.parse(event.data);
      if (part === 'you' && state.you && state.you.version !== value.version) location.reload(); // The server was updated.
      state[part] = value;
      connection.heard = Date.now();
      if (part === 'now') state.ahead = new Date(state.now) - connection.heard;
      draw();
    });
}

document.addEventListener('visibilitychange', follow);
addEventListener('hashchange', draw);
addEventListener('keydown', (event) => { if (event.key === 'Escape' && !$('aside').hidden && !$('dialog').open) close(); });
// The button that asked may have gone, together with the lock that it released.
$('dialog').addEventListener('close', () => {
  if (document.activeElement === document.body || $('dialog').contains(document.activeElement)) ($('aside h2') ?? $('main')).focus();
});
$('.skip').addEventListener('click', (event) => { event.preventDefault(); $('main').focus(); });
setInterval(() => {
  if (document.hidden) return;
  // The server sends the time every 15 s. After a sleep of this computer, the browser may not notice that it is gone.
  if (Date.now() - Math.max(connection.since, connection.heard ?? 0) > 40_000) follow();
  draw(); // ages
}, 1000);
onDraw(drawPage);
follow();
draw();
