// The list of queues, and the page of one queue with its chart, its job names and its workers.

import { get, refreshNow } from './api.js';
import { timeChart } from './charts.js';
import { pauseButton } from './dialogs.js';
import {
  badge, card, countColumn, counted, duration, h, heading, jobsLink, number, patch, queueLink, table, tile, utc,
} from './dom.js';
import { localPage } from './paging.js';
import { blockagesOf, blockedCard, errorQuotes, readyAge } from './subscribers.js';

const COUNTS = ['due', 'delayed', 'dispatched', 'overdue', 'completed', 'failed'];
const WINDOWS = [['5m', '5 minutes'], ['1h', '1 hour'], ['24h', '24 hours'], ['7d', '7 days']];
const INTERVALS = 60;

const sumsOf = (rows) =>
  Object.fromEntries(COUNTS.map((key) => [key, rows.reduce((sum, row) => sum + row[key], 0)]));

/** From the sample: `GET queues` would count all jobs again at every refresh. */
export function queuesOf(status) {
  const queues = new Map();
  const entry = (queue) => queues.get(queue) ?? queues.set(queue, { queue, names: [], workers: 0 }).get(queue);
  for (const counts of status?.jobs ?? []) entry(counts.queue).names.push(counts);
  for (const state of status?.queues ?? []) Object.assign(entry(state.queue), state);
  for (const work of status?.backlogs.filter(({ feature }) => feature === 'jobs') ?? []) {
    const { state, workers, unattended, blocked } = work;
    Object.assign(entry(work.name), { state, workers, unattended, blocked, wait_ms: readyAge(work, 'oldest_age_ms') });
  }
  return [...queues.values()].map((queue) => ({ ...queue, ...sumsOf(queue.names), estimated: status.estimated }))
    .sort((a, b) => a.queue.localeCompare(b.queue));
}

export const isBehind = (queue) => queue.state === 'stuck';

function stateBadge(queue) {
  if (queue.paused) return badge('paused');
  if (queue.unattended) return badge('no worker', 'bad');
  if (isBehind(queue)) return badge('behind', 'bad');
  if (queue.blocked) return badge('blocked');
  if (queue.failed) return badge('has failures', 'warn');
  return queue.workers || queue.dispatched ? badge('active') : badge('idle');
}

const queuePauseButton = ({ queue, paused }) =>
  pauseButton('queue', queue, paused, 'No new jobs start. Running jobs continue.');

/** A count that leads to the jobs which it counts. */
const jobsColumn = (title, key, status, tone) => [title, (row) => (row[key]
  ? jobsLink({ queue: row.queue, job: row.job, status }, h('span', { class: tone }, number(row[key])))
  : h('span', { class: 'muted' }, '0')), 'end'];

const COUNT_COLUMNS = [
  jobsColumn('Due', 'due', 'pending'),
  jobsColumn('Delayed', 'delayed', 'pending'),
  jobsColumn('Running', 'dispatched', 'running'),
  jobsColumn('Failed', 'failed', 'failed', 'bad'),
];

export const queuesCard = (queues, ...notes) => card('Queues', table('Queues', [
  ['Queue', (row) => queueLink(row.queue)],
  ['State', stateBadge],
  ['Workers', (row) => h('span', { class: row.unattended && 'bad' }, number(row.workers)), 'end'],
  ...COUNT_COLUMNS,
  ['Longest wait', (row) => duration(row.wait_ms), 'end'],
  ['Action', queuePauseButton, 'end'],
], queues, 'No queue has jobs or workers.'), notes);

/** The four figures of one queue, or of all of them. */
export function queueTiles(queues) {
  const { due, delayed, dispatched, completed, failed } = sumsOf(queues);
  const wait = Math.max(0, ...queues.map((each) => each.wait_ms ?? 0));
  const blocked = queues.reduce((sum, each) => sum + (each.blocked ?? 0), 0);
  const served = queues.filter((each) => each.workers).length;
  const workers = queues.length === 1 ? counted(queues[0].workers, 'worker') : `${served} of ${queues.length} queues served`;
  const about = queues.some((each) => each.estimated) ? 'about ' : '';
  return h('div', { class: 'tiles' },
    tile('Due jobs', number(due), `${blocked ? `${number(blocked)} of them blocked, ` : ''}${number(delayed)} more delayed`),
    tile('Longest wait', duration(wait), `of a job that is due${blocked ? ' and not blocked' : ''}`, queues.some(isBehind)),
    tile('Running', number(dispatched), workers, queues.some((each) => each.unattended)),
    tile('Failed jobs', number(failed), `${about}${number(completed)} completed`, failed > 0));
}

/** The server leaves out the intervals in which nothing has happened. */
function withEmptyIntervals({ interval_ms: step, intervals }, now) {
  const byTime = new Map(intervals.map((each) => [Date.parse(each.at), each]));
  const last = Math.max(now - (now % step), ...byTime.keys());
  return Array.from({ length: INTERVALS }, (_, index) => last - (INTERVALS - 1 - index) * step).map((at) =>
    byTime.get(at) ?? { at: new Date(at).toISOString(), completed: 0, failed: 0, failed_attempts: 0 });
}

/** The chart loads its own data. That reads all jobs, so it rests twenty times as long as it took. */
export function jobsChart(queue) {
  let restUntil = 0;
  let now;
  const choice = h('select', { 'aria-label': 'Time shown', change: () => { restUntil = 0; load(); } },
    WINDOWS.map(([value, label]) => new Option(label, value, false, value === '1h')));
  const chart = timeChart('Completed and failed jobs', [
    { label: 'Failed', key: 'failed', tone: 'bad', bar: true },
    { label: 'Completed', key: 'completed', tone: 'good', bar: true },
    { label: 'Failed attempts', key: 'failed_attempts', tone: 'warn', dashed: true },
  ], { format: number, least: 4, bars: true }, choice);

  async function load() {
    const [began, window] = [performance.now(), choice.value];
    if (began < restUntil || !now) return;
    restUntil = Infinity;
    const history = await get('queues/history', { queue, window }).catch((error) => error);
    if (window !== choice.value) return;
    restUntil = performance.now() + Math.max(2000, 20 * (performance.now() - began));
    if (history instanceof Error) chart.fail(history.message);
    else if (chart.element.isConnected) chart.update(withEmptyIntervals(history, now));
  }
  const update = (status) => {
    now = Date.parse(status.sampled_at);
    load();
  };
  return { ...chart, update };
}

const WORKER_COLUMNS = [
  ['Worker', 'name'],
  ['State', (row) => badge(row.state)],
  ['Queues', (row) => row.queues.flatMap((queue, index) => [index > 0 && ', ', queueLink(queue)])],
  ['Host', 'host'],
  countColumn('Running', 'running'),
  countColumn('Stuck', 'stuck', 'bad'),
  ['Last seen', (row) => `${duration(row.last_seen_age_ms)} ago`, 'end'],
];

function workersCard(workers, query, empty) {
  const { rows, pager } = localPage(workers, query, 'workers');
  return card('Workers', table('Workers', WORKER_COLUMNS, rows, empty), pager);
}

export function queuesView(query) {
  const stack = h('div', { class: 'stack' });
  return {
    elements: [stack],
    load: () => get('workers'),
    update({ status }, workers) {
      const { rows, pager } = localPage(queuesOf(status), query, 'queues');
      patch(stack, queuesCard(rows, pager), workersCard(workers, query, 'No worker is running.'));
    },
  };
}

const NAME_COLUMNS = [
  ['Job', (row) => jobsLink({ queue: row.queue, job: row.job }, row.job)],
  ...COUNT_COLUMNS,
  jobsColumn('Completed', 'completed', 'completed'),
  ['Longest wait', (row) => duration(row.oldest_due_age_ms), 'end'],
];

function queueNotices({ paused, paused_at: at, paused_by: by, reason, unattended, due, rate_limit: limit, ...queue }) {
  return [
    paused && h('p', { class: 'banner warn' }, `${by} paused this queue at ${utc(at)}${reason ? `: ${reason}` : '.'}`),
    unattended && h('p', { class: 'banner bad' }, `No worker serves this queue, which has ${counted(due, 'job')} due.`),
    limit && h('p', { class: 'banner muted' }, `At most ${counted(limit, 'job')} start per ${duration(queue.rate_period_ms)}.`),
  ];
}

export function queueView(name, query) {
  const chart = jobsChart(name);
  const quoteOf = errorQuotes(refreshNow);
  const top = h('div', { class: 'stack' });
  const lists = h('div', { class: 'stack' });
  return {
    elements: [top, chart.element, lists],
    load: () => get('workers'),
    update({ status }, workers) {
      const queue = queuesOf(status).find((each) => each.queue === name);
      chart.element.hidden = !queue;
      if (!queue) {
        patch(top, heading(name), h('p', { class: 'card empty' },
          status ? 'This queue has no jobs and no workers.' : 'Waiting for the database…'));
        patch(lists);
        return;
      }
      chart.update(status);
      const { rows, pager } = localPage(queue.names.sort((a, b) => b.failed - a.failed), query, 'names');
      patch(top, heading(name, stateBadge(queue), queuePauseButton(queue)), queueNotices(queue), queueTiles([queue]),
        blockedCard(status, blockagesOf(status).filter((each) => each.queue === name), quoteOf));
      patch(lists,
        card('Jobs by name', table('Jobs by name', NAME_COLUMNS, rows, 'This queue has no jobs.'), pager),
        workersCard(workers.filter((each) => each.queues.includes(name)), query, 'No worker serves this queue.'));
    },
    destroy: chart.destroy,
  };
}
