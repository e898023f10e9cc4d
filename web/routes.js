// The list of routes, and the page of one route with its health, charts, backlog and replays.

import { get, getSeldom, post, refreshNow } from './api.js';
import { timeChart } from './charts.js';
import { DEAD_COLUMNS, WAITING_COLUMNS, reasonList } from './deliveries.js';
import { openDialog, operatorButton, pauseButton } from './dialogs.js';
import {
  badge, card, countColumn, duration, h, heading, isRoute, link, number, patch, prose, routeLink, table, utc,
} from './dom.js';
import { loadReplays, replayButton, replaysCard } from './replays.js';
import {
  blockagesOf, blockedCard, errorQuotes, findSubscriber, readyAge, subscriberBadge, subscriberFacts, subscriberPauseButton,
  subscriberTiles, subscribersCard,
} from './subscribers.js';

const SHOWN_ROWS = 5;
const HEALTH_REASONS = ['route_down', 'route_failing', 'route_throttled'];
const TEST_VERDICTS = {
  ok: ['muted', 'The connection works. Delivery was not tested.'],
  failed: ['bad', 'The test failed.'],
};
const HEALTH_WORDS = { down: 'is down', failing: 'refuses most messages', throttled: 'is throttled' };

/** This relay knows of an outage a moment before the database does. */
export function healthOf({ status, open_circuits: circuits }, route) {
  const stored = status?.route_health?.find((each) => each.route === route);
  return stored ?? (Object.hasOwn(circuits, route) ? { route, state: 'down', code: circuits[route] } : null);
}

const healthInWords = ({ route, state, code, detail, since }) => [
  'The destination of ', h('strong', {}, routeLink(route)), ` ${HEALTH_WORDS[state]}`,
  since && ` (since ${utc(since)})`, `: ${(detail || code).replace(/\.$/, '')}. Its events wait in the database.`,
];

export const isLeased = (partition) => partition.owner != null && partition.remaining_ms != null;
const isPaused = ({ status }, route) => Boolean(status?.paused_routes.includes(route));
const owedBacklog = ({ status }, route) =>
  status?.backlogs.find(({ feature, name }) => feature === 'route' && name === route);

function stateBadge(overview, route) {
  if (isPaused(overview, route)) return badge('paused');
  if (owedBacklog(overview, route)?.unattended) return badge('unserved', 'bad');
  if (blockagesOf(overview.status).some((each) => each.route === route)) return badge('blocked');
  const lacksRelay = overview.status && !overview.status.partitions.some(isLeased);
  return badge(healthOf(overview, route)?.state ?? (lacksRelay ? 'no relay' : 'active'));
}

/** While no route can send, the relay leaves events unrouted, and it is not known whose they are. */
function unroutedFor(overview, route) {
  if (!overview.status || !(isPaused(overview, route) || healthOf(overview, route))) return 0;
  return Math.max(overview.status.events.unrouted - overview.status.total.held, 0);
}

function dueCell(overview, row) {
  const unrouted = unroutedFor(overview, row.route);
  return unrouted ? `up to ${number(row.due + unrouted)}` : countColumn('Due', 'due')[1](row);
}

function longestWait(overview, row) {
  const wait = readyAge(row, 'oldest_due_age_ms');
  return unroutedFor(overview, row.route) ? Math.max(wait ?? 0, overview.status.events.oldest_unrouted_age_ms ?? 0) : wait;
}

const routePauseButton = (overview, route) => (isPaused(overview, route) || overview.publish_routes.includes(route))
  && pauseButton('route', route, isPaused(overview, route), 'Its events wait in the database until you resume it.');

const otherRoutes = (status) => status?.routes.filter(({ route }) => isRoute(route) && !findSubscriber(status, route)) ?? [];
const hasOnlySubscribers = (status) => status?.only_subscribers && otherRoutes(status).length === 0;

export const routesCard = (overview, extraColumns = []) => !hasOnlySubscribers(overview.status) && card('Routes', table('Routes', [
  ['Route', (row) => routeLink(row.route)],
  ...extraColumns,
  ['State', (row) => stateBadge(overview, row.route)],
  ['Due', (row) => dueCell(overview, row), 'end'],
  countColumn('Delayed', 'delayed'),
  countColumn('In flight', 'dispatched'),
  countColumn('Dead', 'failed', 'bad'),
  ['Longest wait', (row) => duration(longestWait(overview, row)), 'end'],
  ['Action', (row) => routePauseButton(overview, row.route), 'end'],
], otherRoutes(overview.status), 'No routes are configured.'));

export function routesView() {
  const stack = h('div', { class: 'stack' });
  return {
    elements: [stack],
    load: () => Promise.all([getSeldom('routes'), loadReplays()]),
    update(overview, [routes, replays]) {
      const destination = ['Destination', (row) => routes.find((each) => each.route === row.route)?.to];
      patch(stack, subscribersCard(overview.status), routesCard(overview, [destination]), replaysCard(replays));
    },
  };
}

async function testRoute(name) {
  const result = h('div', { class: 'stack', role: 'status' }, h('p', { class: 'banner muted' }, 'Connecting…'));
  openDialog(`Connection test of route ${name}`, [h('p', {}, 'The test connects to the destination and sends no event.'), result]);
  const { status, detail } = await post(`routes/${encodeURIComponent(name)}/test`)
    .then(({ tests }) => tests[0], (error) => ({ status: 'failed', detail: error.message }));
  const [tone, verdict] = TEST_VERDICTS[status] ?? ['warn', 'This destination cannot be tested.'];
  patch(result, h('div', { class: `banner ${tone}` }, h('strong', {}, verdict), h('p', {}, prose(detail))));
}

function summary(overview, name, route) {
  const health = healthOf(overview, name);
  const sends = overview.publish_routes.includes(name);
  const reasons = route?.reasons.filter(({ code }) => !HEALTH_REASONS.includes(code)) ?? [];
  return [
    heading(name, stateBadge(overview, name),
      sends && overview.configured_routes.includes(name) && operatorButton('Test connection', `of route ${name}`, () => testRoute(name)),
      (sends || route?.kind === 'job') && replayButton(name),
      routePauseButton(overview, name)),
    h('p', { class: 'muted' }, route ? `Destination: ${route.to}` : 'This route is not in the configuration.'),
    health && h('p', { class: 'banner bad' }, healthInWords(health),
      health.next_probe_at && !health.stale && ` The next probe is at ${utc(health.next_probe_at)}.`,
      health.stale && ' The relay that reported this has stopped.'),
    reasons.length > 0 && h('div', { class: 'banner warn' }, reasonList(reasons, { route: name })),
  ];
}

function subscriberSummary({ status }, subscriber, route, blocked) {
  const reasons = route?.reasons.filter(({ code }) => code === 'route_paused') ?? [];
  return [
    heading(subscriber.name, subscriberBadge(status, subscriber), replayButton(subscriber.route), subscriberPauseButton(subscriber)),
    subscriber.workers?.length === 0
      && h('p', { class: `banner ${subscriber.unattended ? 'bad' : 'warn'}` },
        'No running worker has this subscriber. Its events wait until you start one.'),
    reasons.map(({ text }) => h('p', { class: 'banner warn' }, text)),
    blocked, subscriberTiles(subscriber), subscriberFacts(subscriber),
  ];
}

const backlogCard = (title, columns, rows, next, address) => (rows.length > 0 || next) && card(title,
  table(title, columns, rows, 'None were found in the rows that were searched.'),
  h('p', { class: 'note' }, next && h('span', { class: 'muted' }, `Only the first ${rows.length} rows are shown. `),
    link(address, `Show all ${title.toLowerCase()}`)));

function pointsOf({ at, routes }, name) {
  const columns = Object.hasOwn(routes, name) ? routes[name] : { waiting: [], dead: [], lag_ms: [] };
  const value = (key, index) => (key === 'delivered_per_second' ? columns[key]?.[index] : columns[key][index] ?? 0);
  return at.map((time, index) =>
    ({ at: time, ...Object.fromEntries(Object.keys(columns).map((key) => [key, value(key, index)])) }));
}

export function routeView(name) {
  const charts = [
    timeChart('Throughput', [{ label: 'Delivered by this relay', key: 'delivered_per_second', tone: 'accent' }],
      { format: (value) => `${number(value)}/s`, least: 4 }),
    timeChart('Backlog', [
      { label: 'Waiting', key: 'waiting', tone: 'accent' },
      { label: 'Dead', key: 'dead', tone: 'bad', dashed: true },
    ], { format: number, least: 4 }),
    timeChart('Lag', [{ label: 'Longest wait', key: 'lag_ms', tone: 'warn' }], { format: duration, least: 1000 }),
  ];
  const top = h('div', { class: 'stack' });
  const lists = h('div', { class: 'stack' });
  const quoteOf = errorQuotes(refreshNow);
  const own = { route: name, limit: SHOWN_ROWS };
  return {
    elements: [top, h('div', { class: 'charts' }, charts.map((chart) => chart.element)), lists],
    load: () => Promise.all([getSeldom('routes'), get('history'), loadReplays(name),
      get('deliveries', { ...own, status: 'pending' }), get('dead', { ...own, page: true })]),
    update(overview, [routes, history, replays, waiting, dead]) {
      const { status } = overview;
      const subscriber = findSubscriber(status, name);
      const stored = subscriber?.route ?? name;
      const points = pointsOf(history, stored);
      // Only the process that delivers knows a route's throughput.
      charts[0].element.hidden = points.every((point) => point.delivered_per_second == null);
      charts.forEach((chart) => chart.update(points));
      const query = new URLSearchParams({ route: name });
      const route = routes.find((each) => each.route === stored);
      const blocked = blockedCard(status, blockagesOf(status).filter((each) => each.route === stored), quoteOf);
      patch(top, subscriber ? subscriberSummary(overview, subscriber, route, blocked) : [summary(overview, name, route), blocked]);
      patch(lists,
        replays.replays.length > 0 && replaysCard(replays),
        backlogCard('Dead letters', DEAD_COLUMNS, dead.dead_letters, dead.next, `#dead?${query}`),
        backlogCard('Waiting deliveries', WAITING_COLUMNS, waiting.deliveries, waiting.next,
          `#deliveries?${query}&status=pending&jobs=shown`)
          || h('p', { class: 'card empty' }, unroutedFor(overview, name)
            ? ['Its events wait among ', link('#events?state=unrouted&jobs=shown', 'the unrouted events'), '.']
            : 'No deliveries are waiting.'));
    },
    destroy: () => charts.forEach((chart) => chart.destroy()),
  };
}
