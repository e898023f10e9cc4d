// The search for events, and the page of one event with its timeline.

import { get } from './api.js';
import { deadButtons, pendingButtons, reasonList } from './deliveries.js';
import { excerptButton, payloadButton } from './dialogs.js';
import {
  badge, card, counted, eventLink, facts, h, heading, isRoute, jobLink, link, patch, routeLink, table, timeColumn,
  timeline, utc,
} from './dom.js';
import { JOBS_FIELD, filterForm, filterOf, hidingJobs, timeFields } from './fields.js';
import { isSearching, pager, searchProgress, searchStep } from './paging.js';
import { replayButton } from './replays.js';

const FIELDS = [
  { label: 'Any field', name: 'search', hint: 'id, seq or header' },
  { label: 'Aggregate', name: 'aggregate', hint: 'order/4711' },
  { label: 'Type', name: 'type' },
  { label: 'State', name: 'state', choices: ['unrouted', 'held', 'routed'] },
  ...timeFields('Written'),
  JOBS_FIELD,
];
const CHEAP_SEARCH_MS = 500;

const aggregateOf = (event) => event.aggregate_type && `${event.aggregate_type}/${event.aggregate_id}`;

const COLUMNS = [
  ['Event', (row) => eventLink(row.id, row.type)],
  ['Aggregate', aggregateOf],
  ['Delivery', (row) => badge(row.delivery)],
  timeColumn('Written', 'created_at'),
  ['Seq', 'seq', 'end muted'],
];

/** A long search runs in steps of one second, shows its progress, and is not repeated. */
export function eventsView(query) {
  const filter = { id: query.get('id'), ...filterOf(FIELDS, query) };
  const request = hidingJobs(filter);
  const after = query.get('after');
  const progress = h('div', { class: 'toolbar middle', role: 'status' });
  const list = h('section', { class: 'card' });
  const pages = h('div', { class: 'pager' });
  let found;
  let cheap = true;
  const searching = () => isSearching(found);

  async function load() {
    if (!cheap && !searching()) return found;
    const began = performance.now();
    found = await searchStep(found, 'events', after,
      (page) => get('events', { ...request, ...page, scan_timeout: '1s' }));
    cheap &&= !searching() && (!Object.values(request).some(Boolean) || performance.now() - began < CHEAP_SEARCH_MS);
    return found;
  }

  function update(overview, page) {
    const { events, next } = page;
    const running = isSearching(page);
    patch(progress, running && searchProgress(page, events, 'event'),
      page.search.headers_hidden && h('span', { class: 'muted' }, 'Only an operator can search the values of headers.'),
      !running && !cheap && h('span', { class: 'muted' }, 'This result does not refresh itself. Filter again to update it.'));
    patch(list, table('Events', COLUMNS, events, running ? 'No match so far.' : 'No events found.'));
    patch(pages, running ? [] : pager(filter, after, events.length, next));
  }

  return { elements: [filterForm(FIELDS, filter), progress, list, pages], load, update, unfinished: searching };
}

function routeActions(event, entry, replayable) {
  const { route, kind, state, delivery_id: id, reasons } = entry;
  const failed = state === 'failed' && id && deadButtons(id);
  const has = (code) => reasons.some((reason) => reason.code === code);
  if (has('replay_pending')) return [];
  if (kind === 'job') return [failed, id && jobLink(id, 'Show the job')];
  if (state === 'waiting' && id && route) return pendingButtons(id, reasons);
  if (failed || !replayable.includes(route) || ['waiting', 'running'].includes(state)) return [failed];
  const only = { since: event.created_at, until: event.created_at, type: event.type, aggregate: aggregateOf(event) };
  return [replayButton(route, { ...only, include_discarded: true }, event.id, has('replayed') ? 'Replay again' : 'Replay')];
}

function routeTitle({ route }) {
  if (isRoute(route)) return routeLink(route);
  return route ? 'Job' : 'No route';
}

const routeEntry = (event, replayable) => (entry) => ({
  state: entry.state,
  at: entry.at,
  title: [routeTitle(entry), ' ', badge(entry.state)],
  content: [
    entry.to && h('p', { class: 'muted' }, entry.to),
    entry.failure_code && h('p', {}, `${counted(entry.attempts, 'failed attempt')}: `,
      h('strong', {}, entry.failure_code), entry.failure_detail && ` (${entry.failure_detail})`),
    reasonList(entry.reasons, entry),
    h('div', { class: 'toolbar middle' }, routeActions(event, entry, replayable),
      entry.attempts > 0 && excerptButton(event.id, entry.route)),
  ],
});

function eventPage(event, replayable) {
  const aggregate = aggregateOf(event);
  const details = facts([
    ['Id', event.id],
    ['Seq', event.seq],
    ['Aggregate', aggregate && link(`#events?${new URLSearchParams({ aggregate, jobs: 'shown' })}`, aggregate)],
    ['Version', event.aggregate_version],
    ['Delayed until', utc(event.available_at)],
    ['Content type', event.content_type],
    ['Payload', counted(event.payload_bytes, 'byte')],
    ['Headers', event.header_names.join(', ')],
    ['Malformed', event.malformed],
  ]);
  const entries = [{ state: 'done', at: event.created_at, title: 'Written' },
    event.routed_at && { state: 'done', at: event.routed_at, title: 'Routed' },
    ...event.timeline.map(routeEntry(event, replayable))].filter(Boolean);
  const assumed = !event.routes_recorded && event.routed_at && h('p', { class: 'note muted' },
    'No relay recorded the routes at that time, so this timeline assumes the current configuration.');
  return [
    heading([event.type, aggregate && ` · ${aggregate}`], badge(event.delivery), payloadButton(event.id)),
    h('div', { class: 'columns' }, card('Timeline', timeline(entries), assumed), card('Details', details)),
  ];
}

export function eventView(id) {
  const stack = h('div', { class: 'stack' });
  return {
    elements: [stack],
    load: () => get(`events/${encodeURIComponent(id)}`),
    update: (overview, event) => patch(stack, eventPage(event, overview.publish_routes)),
  };
}
