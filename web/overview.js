// The first view: whether anything is wrong, and where.

import { timeChart } from './charts.js';
import { badge, card, countColumn, counted, duration, h, number, patch, prose, routeLink, table } from './dom.js';
import { healthInWords, healthOf, routesCard } from './routes.js';

const LAG_LIMIT_MS = 5 * 60e3; // as the alert rule and `postrider check`

const isLeased = (partition) => partition.owner != null && partition.remaining_ms != null;

// Failed jobs and sagas have findings of their own, with links.
const isTroubled = ({ feature, state }) =>
  state === 'stuck' || (state === 'failing' && !['jobs', 'sagas'].includes(feature));

function findings(overview) {
  const { status, reload_refused: refused } = overview;
  const { held, failed } = status.total;
  const found = [];
  const add = (tone, ...text) => found.push({ tone, text });
  if (!status.partitions.some(isLeased)) add('bad', 'No relay is running.');
  if (status.lag_ms > LAG_LIMIT_MS) add('bad', `Delivery is ${duration(status.lag_ms)} behind.`);
  for (const health of status.routes.map(({ route }) => healthOf(overview, route)).filter(Boolean)) {
    add('bad', healthInWords(health));
  }
  for (const work of status.backlogs.filter(isTroubled)) {
    add(work.state === 'stuck' ? 'bad' : 'warn', `${work.feature} ${work.name} is ${work.state}. `,
      prose([work.last_failure, work.advice].filter(Boolean).join(' ')));
  }
  if (refused) add('warn', 'The last reload was refused; the log says why. The old configuration is in use.');
  if (failed) add('warn', h('a', { href: '#dead' }, counted(failed, 'dead letter')), ' to retry or discard.');
  if (held) add('warn', h('a', { href: '#events?state=held' }, counted(held, 'event')), ' without a route.');
  if (status.inbox_failed) {
    add('warn', h('a', { href: '#inbox?status=failed' }, counted(status.inbox_failed, 'received message')), ' failed.');
  }
  if (status.stuck_sagas) {
    add('warn', h('a', { href: '#sagas?stuck=true' }, counted(status.stuck_sagas, 'stuck saga')), ' to repair.');
  }
  for (const route of status.paused_routes) add('warn', 'The route ', routeLink(route), ' is paused.');
  for (const { queue } of status.queues.filter((each) => each.paused)) {
    add('warn', `The queue ${queue} is paused.`);
  }
  if (found.length === 0) add('good', 'Nothing needs attention.');
  const worst = found.find((each) => each.tone === 'bad') ?? found[0];
  return h('ul', { class: `banner ${worst.tone}` }, found.map(({ text }) => h('li', {}, text)));
}

function tiles({ status, history }) {
  const tile = (title, value, note, alarming) => h('div', { class: 'card tile' }, title,
    h('strong', { class: alarming && 'bad' }, value), h('span', { class: 'muted' }, note));
  const { events, total, lag_ms: lag } = status;
  const rate = history.length ? number(history.at(-1).routed_per_second) : '–';
  return h('div', { class: 'tiles' },
    tile('Lag', duration(lag), 'longest current wait', lag > LAG_LIMIT_MS),
    tile('Throughput', rate, 'events per second'),
    tile('Backlog', number(events.unrouted + total.due),
      `${number(events.unrouted)} unrouted, ${number(total.due)} due`),
    tile('Dead letters', number(total.failed), `of ${counted(events.total, 'event')}`, total.failed > 0));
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

function backgroundWork({ status: { backlogs } }) {
  return backlogs.length > 0 && card('Background work', table('Background work', [
    ['Feature', 'feature'],
    ['Name', 'name'],
    ['State', (row) => badge(row.state)],
    countColumn('Waiting', 'waiting'),
    countColumn('Failed', 'failed', 'bad'),
    ['Oldest', (row) => duration(row.oldest_age_ms), 'end'],
    ['Last failure', 'last_failure'],
  ], backlogs));
}

export function overviewView() {
  const charts = [
    timeChart('Throughput', [
      { label: 'Written', key: 'written_per_second', tone: 'muted', dashed: true },
      { label: 'Routed', key: 'routed_per_second', tone: 'accent' },
    ], { format: (value) => `${number(value)}/s`, least: 4 }),
    timeChart('Lag', [{ label: 'Longest wait', key: 'lag_ms', tone: 'warn' }],
      { format: duration, least: 1000 }),
  ];
  const summary = h('div', { class: 'stack' }, h('p', { class: 'empty' }, 'Waiting for the database…'));
  const tables = h('div', { class: 'stack' });
  return {
    elements: [summary, h('div', { class: 'charts' }, charts.map((chart) => chart.element)), tables],
    update(overview) {
      charts.forEach((chart) => chart.update(overview.history));
      if (!overview.status) return;
      patch(summary, findings(overview), tiles(overview));
      patch(tables, routesCard(overview), backgroundWork(overview), relays(overview));
    },
    destroy: () => charts.forEach((chart) => chart.destroy()),
  };
}
