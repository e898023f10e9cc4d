// The first view: whether anything is wrong, and where.

import { timeChart } from './charts.js';
import { badge, card, countColumn, counted, duration, h, isRoute, link, number, patch, table, tile } from './dom.js';
import { localPage } from './paging.js';
import { exceeds, problemsCard } from './problems.js';
import { isBehind, jobsChart, queueTiles, queuesCard, queuesOf } from './queues.js';
import { healthOf, isLeased, routesCard } from './routes.js';
import { readyAge, subscribersCard } from './subscribers.js';

const SHOWN_ROWS = 10;

/** An application with only jobs or only an inbox is shown no routes and no relays. */
export const usesEvents = (status) => status.needs_relay || status.partitions.some(isLeased)
  || status.routes.some(({ route, held }) => held > 0 || isRoute(route));

const lagOf = ({ events, routes }) => Math.max(events.oldest_unrouted_age_ms ?? 0,
  ...routes.filter(({ route }) => isRoute(route)).map((each) => readyAge(each, 'oldest_due_age_ms') ?? 0));

function tiles({ status, history }) {
  const { events, total } = status;
  const lag = lagOf(status);
  const blocked = status.routes.reduce((sum, each) => sum + (each.blocked ?? 0), 0);
  const failedJobs = status.jobs.reduce((sum, each) => sum + each.failed, 0);
  const rate = history.length ? number(history.at(-1).routed_per_second) : '–';
  const stored = `of ${status.estimated ? 'about ' : ''}${counted(events.total, 'event')}`;
  return h('div', { class: 'tiles' },
    tile('Lag', duration(lag), 'longest current wait', exceeds(status, 'unrouted_age', 'due_age')),
    tile('Throughput', rate, 'events per second'),
    tile('Backlog', number(events.unrouted + total.due),
      `${number(events.unrouted)} unrouted, ${number(total.due - blocked)} due${blocked ? `, ${number(blocked)} blocked` : ''}`),
    tile('Dead letters', number(total.failed),
      failedJobs ? `including ${counted(failedJobs, 'failed job')}` : stored, total.failed > 0));
}

function fullest(partitions) {
  const waiting = partitions.filter((each) => each.backlog).sort((a, b) => b.backlog - a.backlog);
  return waiting.slice(0, 3).map((each) => `#${each.partition}: ${number(each.backlog)}`).join(' · ') || null;
}

function relays({ status: { partitions } }) {
  const ownerOf = (partition) => (isLeased(partition) ? partition.owner : null);
  const rows = [...new Set(partitions.map(ownerOf))].map((owner) => {
    const owned = partitions.filter((each) => ownerOf(each) === owner);
    const backlog = owned.reduce((sum, each) => sum + each.backlog, 0);
    return { owner, owned, backlog, crashes: Math.max(...owned.map((each) => each.crashes)) };
  });
  return card('Relays', table('Relays', [
    ['Relay', (row) => row.owner ?? badge('no relay', 'bad')],
    ['Partitions', (row) => `${row.owned.length} of ${partitions.length}`, 'end'],
    countColumn('Backlog', 'backlog'),
    ['Largest backlogs', (row) => fullest(row.owned), 'end'],
    countColumn('Consecutive crashes', 'crashes', 'bad'),
  ], rows, 'No relay holds a lease.'));
}

function backgroundWork(overview, query) {
  const { status } = overview;
  const stateOf = ({ feature, name, state }) =>
    (feature === 'route' && state === 'ok' && healthOf(overview, name)?.state) || state;
  const { rows, pager } = localPage(status.backlogs.filter(({ feature }) => feature !== 'jobs'), query, 'work');
  return rows.length > 0 && card('Background work', table('Background work', [
    ['Feature', 'feature'],
    ['Name', 'name'],
    ['State', (row) => badge(stateOf(row))],
    countColumn('Waiting', 'waiting'),
    countColumn('Failed', 'failed', 'bad'),
    ['Oldest', (row) => duration(row.oldest_age_ms), 'end'],
    ['Last failure', 'last_failure', 'wrap'],
  ], rows), pager);
}

/** The queues that need attention come first. */
function mainQueues(queues) {
  const rank = (queue) => [queue.unattended, isBehind(queue), queue.failed, queue.paused, queue.due, true].findIndex(Boolean);
  return queuesCard([...queues].sort((a, b) => rank(a) - rank(b)).slice(0, SHOWN_ROWS),
    queues.length > SHOWN_ROWS && h('p', { class: 'note' }, link('#queues', `Show all ${number(queues.length)} queues`)));
}

export function overviewView(query) {
  const charts = [
    timeChart('Throughput', [
      { label: 'Written', key: 'written_per_second', tone: 'muted', dashed: true },
      { label: 'Routed', key: 'routed_per_second', tone: 'accent' },
    ], { format: (value) => `${number(value)}/s`, least: 4 }),
    timeChart('Lag', [{ label: 'Longest wait', key: 'lag_ms', tone: 'warn' }],
      { format: duration, least: 1000 }),
  ];
  const jobs = jobsChart();
  const stack = (...children) => h('div', { class: 'stack' }, children);
  const summary = stack();
  const [eventTiles, routes, jobTiles, queueList, rest] = [stack(), stack(), stack(), stack(), stack()];
  const subscribers = stack();
  const eventPart = stack(eventTiles, subscribers,
    h('div', { class: 'charts' }, charts.map((chart) => chart.element)), routes);
  const jobPart = stack(jobTiles, jobs.element, queueList);
  eventPart.hidden = true;
  jobPart.hidden = true;
  return {
    elements: [summary, eventPart, jobPart, rest],
    update(overview) {
      const { status } = overview;
      if (!status) {
        if (!summary.firstChild) patch(summary, h('p', { class: 'empty' }, 'Waiting for the database…'));
        return;
      }
      const queues = queuesOf(status);
      eventPart.hidden = !usesEvents(status);
      jobPart.hidden = queues.length === 0 && !eventPart.hidden;
      patch(summary, problemsCard(overview));
      if (!eventPart.hidden) {
        charts.forEach((chart) => chart.update(overview.history));
        patch(eventTiles, tiles(overview));
        patch(subscribers, subscribersCard(status));
        subscribers.hidden = !subscribers.firstChild;
        patch(routes, routesCard(overview));
        routes.hidden = !routes.firstChild;
      }
      if (!jobPart.hidden) {
        jobs.update(status);
        patch(jobTiles, queueTiles(queues));
        patch(queueList, mainQueues(queues));
      }
      patch(rest, backgroundWork(overview, query), !eventPart.hidden && !status.only_subscribers && relays(overview));
    },
    destroy: () => [...charts, jobs].forEach((chart) => chart.destroy()),
  };
}
