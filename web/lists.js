// The audit log, the inbox, and queues with their workers and schedules.

import { get, post } from './api.js';
import { changeButton, confirmChange, operatorButton, pauseButton } from './dialogs.js';
import { badge, card, countColumn, duration, h, link, patch, table, timeColumn } from './dom.js';
import { timeFields } from './fields.js';
import { pagedView } from './paging.js';

export const auditView = pagedView({
  path: 'audit',
  member: 'records',
  fields: timeFields('Recorded'),
  columns: [timeColumn('Time', 'at'), ['Who', 'who'], ['Action', 'action'], ['Object', 'object'],
    ['Reason', 'reason'], ['Detail', 'detail', 'wrap']],
});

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
  fields: [{ label: 'Consumer', name: 'consumer' }, { label: 'Status', name: 'status', choices: ['pending', 'failed'] },
    ...timeFields('Received')],
  columns: [
    ['Consumer', 'consumer'],
    ['Queue', (row) => row.queue || null],
    ['Type', 'type'],
    ['Status', (row) => badge(row.status)],
    ['Aggregate', 'ordering_key'],
    ['Failure', (row) => [row.failure_code, row.failure_detail].filter(Boolean).join(': ') || null],
    countColumn('Attempts', 'attempts'),
    timeColumn('Received', 'received_at'),
    ['Actions', ({ id, status }) => [
      status === 'failed' && inboxButton(id, 'Discard', 'It will never be processed. This cannot be undone.', true),
      inboxButton(id, 'Retry', 'It is processed again now, with a new set of attempts.'),
    ], 'end'],
  ],
});

// ---- Queues, workers, schedules

const QUEUE_COLUMNS = [
  ['Queue', ({ queue }) => link(`#jobs?${new URLSearchParams({ queue })}`, queue)],
  ['State', (row) => badge(row.paused ? 'paused' : 'active')],
  ['Rate limit', (row) => row.rate_limit && `${row.rate_limit} per ${duration(row.rate_period_ms)}`],
  countColumn('Due', 'due'),
  countColumn('Delayed', 'delayed'),
  countColumn('Running', 'dispatched'),
  countColumn('Dead', 'failed', 'bad'),
  ['Action', (row) => pauseButton('queue', row.queue, row.paused, 'No new jobs start. Running jobs continue.'), 'end'],
];
const WORKER_COLUMNS = [
  ['Worker', 'name'],
  ['State', (row) => badge(row.state)],
  ['Queues', (row) => row.queues.join(', ')],
  ['Host', 'host'],
  countColumn('Running', 'running'),
  countColumn('Stuck', 'stuck', 'bad'),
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
    changeButton('Run', 'schedule', row.schedule, 'Its event is written now. The regular runs are not affected.'),
    pauseButton('schedule', row.schedule, row.paused_at, 'It writes no events until you resume it.'),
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
