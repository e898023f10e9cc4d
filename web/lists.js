// The views that list rows. Filter and page are part of the address, so a link shows a colleague
// the same list. No view loads more than one page.

import { get, post } from './api.js';
import {
  changeButton, confirmChange, inspectButton, operatorButton, pauseButton, toast,
} from './dialogs.js';
import { badge, card, countColumn, counted, duration, h, patch, table, time } from './dom.js';

export const PAGE_ROWS = 50;
const STATUSES = ['pending', 'dispatched', 'completed', 'failed', 'discarded', 'cancelled'];

export const timeColumn = (title, key) => [`${title} (UTC)`, (row) => time(row[key]), 'muted'];

function addressWith(parameters) {
  const given = Object.entries(parameters).filter(([, value]) => value);
  return `${location.hash.split('?')[0]}?${new URLSearchParams(given)}`;
}

/** Only the view's own fields: a link must not slip further parameters into a change. */
export const filterOf = (fields, query) => Object.fromEntries(fields.map(([, name]) => [name, query.get(name)]));

/** A field is [label, parameter, choices]. */
export function filterForm(fields, filter) {
  const control = ([label, name, choices]) => h('label', {}, label, choices
    ? h('select', { name }, ['', ...choices].map((each) =>
      new Option(each || 'any', each, false, each === filter[name])))
    : h('input', { name, value: filter[name] }));
  const submit = (event) => {
    event.preventDefault();
    location.hash = addressWith(Object.fromEntries(new FormData(event.target)));
  };
  return h('form', { class: 'toolbar', role: 'search', submit },
    fields.map(control), h('button', {}, 'Filter'));
}

const pagedView = ({ path, member = path, fields = [], columns, links = ['Newest', 'Older'] }) => (query) => {
  const filter = filterOf(fields, query);
  const after = query.get('after');
  const list = h('section', { class: 'card' });
  const pager = h('div', { class: 'toolbar spread' });
  return {
    elements: [...(fields.length ? [filterForm(fields, filter)] : []), list, pager],
    load: () => get(path, { ...filter, after, limit: PAGE_ROWS }),
    update(overview, page) {
      const empty = page.next ? 'No match in this stretch. Try older rows.' : `No ${member} found.`;
      patch(list, table(member, columns, page[member], empty));
      patch(pager, after && h('a', { href: addressWith(filter) }, links[0]),
        page.next && h('a', { href: addressWith({ ...filter, after: page.next }) }, links[1]));
    },
  };
};

export const eventsView = pagedView({
  path: 'events',
  fields: [['Type', 'type'], ['Aggregate (type/id)', 'aggregate'], ['Event id', 'id'],
    ['State', 'state', ['unrouted', 'held', 'routed']]],
  columns: [
    ['Seq', 'seq'],
    ['Type', 'type'],
    ['Aggregate', (row) => row.aggregate_type && `${row.aggregate_type}/${row.aggregate_id}`],
    ['State', (row) => badge(row.state)],
    countColumn('Bytes', 'payload_bytes'),
    timeColumn('Written', 'created_at'),
    ['Action', (row) => inspectButton('Event', 'events', row.id), 'end'],
  ],
});

export const jobsView = pagedView({
  path: 'jobs',
  fields: [['Queue', 'queue'], ['Job', 'job'], ['Status', 'status', STATUSES]],
  columns: [
    ['Job', 'job'],
    ['Queue', 'queue'],
    ['Status', (row) => badge(row.status)],
    countColumn('Failed attempts', 'attempts', 'warn'),
    ['Progress', (row) => (row.percent == null ? null : `${row.percent} %`), 'end'],
    timeColumn('Due', 'available_at'),
    ['Actions', (row) => [
      ['pending', 'dispatched'].includes(row.status)
        && changeButton('Cancel', 'job', row.id, 'A waiting job ends now; a running one is asked to stop.'),
      inspectButton('Job', 'jobs', row.id),
    ], 'end'],
  ],
});

export const auditView = pagedView({
  path: 'audit',
  member: 'records',
  columns: [timeColumn('Time', 'at'), ['Who', 'who'], ['Action', 'action'], ['Object', 'object'],
    ['Reason', 'reason'], ['Detail', 'detail']],
});

// ---- Dead letters

const DEAD_FIELDS = [['Route', 'route'], ['Event type', 'type'], ['Failure code', 'code']];
const DEAD_COLUMNS = [
  ['Route', 'route'],
  ['Event type', 'event_type'],
  ['Aggregate', 'aggregate'],
  ['Failure', (row) => [row.failure_code, ' ', row.ambiguous && badge('may have arrived')]],
  countColumn('Attempts', 'attempts'),
  timeColumn('Failed', 'finished_at'),
  ['Action', (row) => inspectButton('Dead letter', 'dead', row.id), 'end'],
];
const DEAD_CHANGES = [
  { verb: 'Retry', done: 'retried', text: 'They are sent again now, with the same event ids.' },
  { verb: 'Discard', done: 'discarded', danger: true, text: 'They will never be delivered. This cannot be undone.' },
];

/** Counts first, and then changes no more rows than the person has agreed to. */
async function changeDead(change, selection) {
  const path = `dead/${change.verb.toLowerCase()}`;
  const { matched } = await post(path, { ...selection, dry_run: true });
  if (matched === 0) return toast('No dead letter matches.');
  const act = async (reason) => {
    const { changed } = await post(path, { ...selection, limit: matched, yes: true, reason });
    return `${counted(changed, 'dead letter')} ${change.done}.`;
  };
  return confirmChange({ ...change, title: `${change.verb} ${counted(matched, 'dead letter')}?`, act });
}

export function deadView(query) {
  const filter = filterOf(DEAD_FIELDS, query);
  const selected = new Set();
  const actions = h('div', { class: 'toolbar' });
  const list = h('section', { class: 'card' });
  const more = h('div', { class: 'muted', hidden: true },
    `Showing the oldest ${PAGE_ROWS}. Filter to find others.`);
  const showActions = () => {
    const scope = selected.size ? `${selected.size} selected` : 'all matching';
    const selection = () => (selected.size ? { ids: [...selected] } : { ...filter, all: true });
    patch(actions, DEAD_CHANGES.map((change) =>
      operatorButton(`${change.verb} ${scope}`, '', () => changeDead(change, selection()))));
  };
  const toggle = ({ target }) => {
    if (!selected.delete(target.value)) selected.add(target.value);
    showActions();
  };
  const checkbox = ({ id }) => Object.assign(
    h('input', { type: 'checkbox', value: id, 'aria-label': `Select ${id}`, change: toggle }),
    { checked: selected.has(id) });
  return {
    elements: [h('div', { class: 'toolbar spread' }, filterForm(DEAD_FIELDS, filter), actions), list, more],
    load: () => get('dead', { ...filter, limit: PAGE_ROWS }),
    update(overview, letters) {
      for (const id of selected) if (!letters.some((each) => each.id === id)) selected.delete(id);
      patch(list, table('Dead letters', [['Select', checkbox], ...DEAD_COLUMNS], letters, 'No dead letters.'));
      more.hidden = letters.length < PAGE_ROWS;
      actions.hidden = letters.length === 0;
      showActions();
    },
  };
}

// ---- Inbox

function inboxButton(id, verb, text, danger) {
  const act = (reason) => post(`inbox/${verb.toLowerCase()}`, { ids: [id], reason }).then(() => 'Done.');
  return operatorButton(verb, `message ${id}`,
    () => confirmChange({ title: `${verb} message ${id}?`, text, verb: `${verb} message`, danger, act }));
}

export const inboxView = pagedView({
  path: 'inbox',
  member: 'messages',
  links: ['Oldest', 'Newer'],
  fields: [['Consumer', 'consumer'], ['Status', 'status', ['pending', 'failed']]],
  columns: [
    ['Consumer', 'consumer'],
    ['Type', 'type'],
    ['Status', (row) => badge(row.status)],
    ['Aggregate', 'ordering_key'],
    ['Failure', (row) => row.failure_code || null],
    countColumn('Attempts', 'attempts'),
    timeColumn('Received', 'received_at'),
    ['Actions', ({ id, status }) => [
      status === 'failed' && inboxButton(id, 'Discard', 'It will never be processed. This cannot be undone.', true),
      inboxButton(id, 'Retry', 'It becomes due now, with all its attempts.'),
    ], 'end'],
  ],
});

// ---- Queues, workers, schedules

const QUEUE_COLUMNS = [
  ['Queue', 'queue'],
  ['State', (row) => badge(row.paused ? 'paused' : 'active')],
  ['Rate limit', (row) => row.rate_limit && `${row.rate_limit} per ${duration(row.rate_period_ms)}`],
  countColumn('Due', 'due'),
  countColumn('Delayed', 'delayed'),
  countColumn('Running', 'dispatched'),
  countColumn('Dead', 'failed', 'bad'),
  ['Action', (row) => pauseButton('queue', row.queue, row.paused, 'Its jobs wait; running ones go on.'), 'end'],
];
const WORKER_COLUMNS = [
  ['Worker', 'name'],
  ['State', (row) => badge(row.state)],
  ['Queues', (row) => row.queues.join(', ')],
  ['Host', 'host'],
  countColumn('Running', 'running'),
  ['Last seen', (row) => `${duration(row.last_seen_age_ms)} ago`, 'end'],
];
const SCHEDULE_COLUMNS = [
  ['Schedule', 'schedule'],
  ['State', (row) => badge(row.state)],
  ['Cron', 'cron'],
  ['Time zone', 'time_zone'],
  timeColumn('Next', 'next_slot_at'),
  timeColumn('Last', 'last_slot_at'),
  ['Actions', (row) => [
    changeButton('Run', 'schedule', row.schedule, 'Its event is written now, beside its slots.'),
    pauseButton('schedule', row.schedule, row.paused_at, 'Its slots pass without an event.'),
  ], 'end'],
];

/** From the sample: `GET queues` would count all jobs again at every refresh. */
function queuesOf({ jobs = [], queues = [] }) {
  const names = [...new Set([...jobs, ...queues].map((each) => each.queue))].sort();
  return names.map((queue) => {
    const own = jobs.filter((each) => each.queue === queue);
    const sums = ['due', 'delayed', 'dispatched', 'failed']
      .map((key) => [key, own.reduce((sum, each) => sum + each[key], 0)]);
    return { queue, ...queues.find((each) => each.queue === queue), ...Object.fromEntries(sums) };
  });
}

export function queuesView() {
  const stack = h('div', { class: 'stack' });
  const section = (title, ...rest) => card(title, table(title, ...rest));
  return {
    elements: [stack],
    load: () => Promise.all([get('workers'), get('schedules')]),
    update: ({ status }, [workers, schedules]) => patch(stack,
      section('Jobs by queue', QUEUE_COLUMNS, queuesOf(status ?? {}), 'No queue has jobs.'),
      section('Workers', WORKER_COLUMNS, workers, 'No worker is running.'),
      section('Schedules', SCHEDULE_COLUMNS, schedules, 'No schedules are configured.')),
  };
}
