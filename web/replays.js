// Starting a replay, and the table that shows the progress of replays.

import { get, post, refreshNow } from './api.js';
import { changeButton, confirmChange, openDialog, operatorButton, toast } from './dialogs.js';
import { badge, card, counted, h, link, number, patch, prose, routeLink, table, time, timeColumn, utc } from './dom.js';
import { control, timeFields, valuesOf } from './fields.js';
import { pagedView } from './paging.js';

const FIELDS = [
  ...timeFields('Written'),
  { label: 'Type', name: 'type', hint: 'all types' },
  { label: 'Aggregate', name: 'aggregate', hint: 'all aggregates' },
  { label: 'Events per second', name: 'rate', hint: '1000' },
  { label: 'Reason, for the audit log', name: 'reason' },
];
const FLAGS = [
  ['archive', 'Include archived events'],
  ['include_discarded', 'Include discarded events'],
  ['include_empty', 'Include erased events'],
  ['include_purged', 'Include events whose jobs were deleted'],
  ['out_of_order', 'Let jobs follow newer events of their aggregate'],
  ['skip_failed', 'Skip events that fail'],
];
const LEFT_OUT = {
  has_job: 'with a job', undelivered: 'not delivered yet', discarded: 'discarded', empty: 'erased', unreadable: 'damaged',
  possible_jobs: 'from an old archive that may be jobs',
};
const TYPING_PAUSE_MS = 400;
const SHOWN_REPLAYS = 10;

function planInWords(plan) {
  const leftOut = Object.entries(LEFT_OUT).filter(([key]) => plan.left_out[key])
    .map(([key, why]) => `${number(plan.left_out[key])} ${why}`);
  return [
    h('strong', {}, counted(plan.total, 'event')),
    ` of ${plan.type ? `type ${plan.type}` : 'all types'} and ${plan.aggregate ?? 'all aggregates'}, written`,
    plan.since && ` from ${time(plan.since)}`, ` until ${utc(plan.until)}.`,
    leftOut.length > 0 && ` Left out: ${leftOut.join(', ')}.`,
    plan.follow_newer > 0 && ` ${counted(plan.follow_newer, 'event')} would follow a newer event of the same aggregate.`,
    plan.purged_jobs > 0 && ` The jobs of ${counted(plan.purged_jobs, 'event')} have been deleted, and may have run.`,
  ];
}

/** The dialog counts the events while the operator types, and starts exactly what it has counted. */
function openReplayDialog(route, preset) {
  const summary = h('div', { role: 'status' });
  const accept = h('button', { class: 'primary', disabled: true }, 'Start replay');
  const say = (tone, ...text) => patch(summary, h('p', { class: `banner ${tone}` }, text));
  const chosen = () => ({
    route,
    ...valuesOf(FIELDS, form),
    ...Object.fromEntries(FLAGS.map(([name]) => [name, form.elements[name].checked])),
  });
  let plan;
  let timer;
  let edits = 0;
  let counting = Promise.resolve(); // A count may read many rows, so only one runs at a time.

  async function count(edit) {
    if (edit !== edits || !dialog.open) return;
    const result = await post('replays/start', { ...chosen(), dry_run: true }).catch((error) => error);
    if (edit !== edits) return;
    if (result instanceof Error) {
      say('bad', result.message);
      return;
    }
    plan = result;
    const isRefused = plan.breaks_order && !form.elements.out_of_order.checked;
    say(isRefused ? 'bad' : 'busy', planInWords(plan),
      isRefused && ' Allow that, or keep the order with the command postrider rebuild.');
    accept.disabled = plan.total === 0 || isRefused;
  }
  function recount(delay) {
    const edit = ++edits;
    accept.disabled = true;
    say('muted', 'Counting the events…');
    clearTimeout(timer);
    timer = setTimeout(() => { counting = counting.then(() => count(edit)); }, delay);
  }
  async function submit(event) {
    event.preventDefault();
    accept.disabled = true;
    try {
      const started = await post('replays/start', { ...chosen(), since: plan.since, until: plan.until, yes: true });
      toast(started.id ? `Started a replay of ${counted(started.total, 'event')}.` : 'No event matches.');
      dialog.close();
      refreshNow();
    } catch (error) {
      say('bad', error.message);
      accept.disabled = false;
    }
  }

  const dialog = openDialog(`Replay events to ${route}`, [
    h('p', {}, 'The events are sent again with the same ids, in order per aggregate. Other routes receive nothing.',
      ' A subscriber or a job route gets only the events that have no job yet.'),
    h('div', { class: 'fields' }, FIELDS.map((field) => control(field, preset[field.name])),
      FLAGS.map(([name, label]) =>
        h('label', { class: 'flag' }, h('input', { type: 'checkbox', name, checked: preset[name] }), label))),
    summary,
  ], { dismiss: 'Back', actions: [accept], submit });
  const form = dialog.querySelector('form');
  form.addEventListener('input', ({ target }) => target.name === 'reason' || recount(TYPING_PAUSE_MS));
  recount(0);
}

export const replayButton = (route, preset = { since: '1h' }, subject = 'events', label = 'Replay') =>
  operatorButton(label, `${subject} to ${route}`, () => openReplayDialog(route, preset));

function skipButton(id) {
  const act = (reason) => post(`replays/${id}/resume`, { skip_failed: true, reason }).then(() => 'Resumed the replay.');
  return operatorButton('Skip failures', `of replay ${id}`, () => confirmChange({
    title: `Resume replay ${id}?`, text: 'Events that cannot be delivered are skipped.', verb: 'Resume replay', act,
  }));
}

function actions({ id, state }) {
  if (state === 'completed') return false;
  if (state === 'running' || state === 'waiting') {
    return changeButton('Cancel', 'replay', id, 'It stops within a second. You can resume it later.');
  }
  return [changeButton('Resume', 'replay', id, 'It continues where it stopped.'), state === 'failed' && skipButton(id)];
}

const COLUMNS = [
  ['Replay', (row) => [`${row.id} to `, routeLink(row.route)]],
  ['Events', (row) => [row.type, row.aggregate, row.since && `since ${time(row.since)}`, `until ${time(row.until)}`]
    .filter(Boolean).join(', '), 'wrap'],
  ['State', (row) => [badge(row.state), row.detail && h('div', { class: 'muted' }, prose(row.detail))], 'wrap'],
  ['Progress', (row) => [
    h('progress', { max: String(row.total), value: String(row.sent + row.failed), 'aria-label': 'Progress' }),
    ` ${number(row.sent)} of ${number(row.total)} sent`, row.failed > 0 && `, ${number(row.failed)} failed`,
  ]],
  ['By', 'created_by'],
  timeColumn('Started', 'created_at'),
  ['Actions', actions, 'end'],
];

/** A database that has not been migrated has no replays, and the rest of the page still works. */
export const loadReplays = (route) =>
  get('replays', { route, limit: SHOWN_REPLAYS }).catch((error) => ({ replays: [], error: error.message }));

export const replaysCard = ({ replays, more, error }) => card('Replays',
  table('Replays', COLUMNS, replays, prose(error ?? 'No events have been replayed.')),
  more && h('p', { class: 'note' }, link('#replays', 'Show all replays')));

export const replaysView = pagedView({
  path: 'replays', parameters: { page: true }, fields: [{ label: 'Route', name: 'route' }], columns: COLUMNS,
});
