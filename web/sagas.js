// The list of sagas, and one saga with its diagram, what it waits for, and its history.

import { get, post } from './api.js';
import { changeButton, confirmChange, operatorButton } from './dialogs.js';
import { badge, card, h, patch, table, time, timeColumn, toneOf } from './dom.js';
import { errorsButton } from './errors.js';
import { timeFields } from './fields.js';
import { pagedView } from './paging.js';

const STATES = ['running', 'waiting', 'compensating', 'completed', 'compensated', 'undo_failed',
  'needs_decision', 'needs_version', 'cancelled', 'abandoned'];
const FIELDS = [{ label: 'Saga', name: 'saga' }, { label: 'Key', name: 'key' },
  { label: 'State', name: 'state', choices: STATES }, { label: 'Stuck', name: 'stuck', choices: ['true'] },
  ...timeFields('Started')];

const link = (id, text) => h('a', { href: `#sagas?${new URLSearchParams({ id })}` }, text);
const stateOf = ({ state, stuck_reason: reason }) =>
  [badge(state), ' ', reason && reason !== state && badge(reason, 'bad')];

const COLUMNS = [
  ['Key', (row) => link(row.id, row.key ?? row.id)],
  ['Saga', (row) => `${row.saga} v${row.version}`],
  ['State', stateOf],
  ['Failure', 'failure_code'],
  timeColumn('Started', 'started_at'),
  timeColumn('Changed', 'updated_at'),
];
const HISTORY_COLUMNS = [timeColumn('Time', 'at'), ['What', 'what'], ['Step', 'step'], ['Who', 'actor'],
  ['Note', (row) => row.note || null]];

const UNANSWERED = ['sent', 'running', 'asking', 'undecided', 'undoing', 'undo_failed'];
const REPAIRS = [
  { verb: 'Retry', path: 'retry-step', states: UNANSWERED, text: 'Its command or compensation is sent again.' },
  { verb: 'Signal', path: 'signal', states: ['waiting'], text: 'The saga continues as if the signal had arrived.' },
  { verb: 'Succeeded', path: 'answer', outcome: 'ok', states: UNANSWERED,
    text: 'Record this only if you know that the participant has done what it was last asked to do.' },
  { verb: 'Refused', path: 'answer', outcome: 'refused', states: ['sent', 'asking', 'undecided'],
    text: 'Record this only if you know that the participant has done nothing, and will not.' },
];

function repairButton(saga, { step }, { verb, path, outcome, text }) {
  const act = (reason) =>
    post(`sagas/${encodeURIComponent(saga.id)}/${path}`, { step, outcome, reason }).then(() => 'Recorded.');
  const title = outcome ? `Record ${step} as ${verb.toLowerCase()}?` : `${verb} ${step}?`;
  return operatorButton(verb, `step ${step}`, () => confirmChange({ title, text, verb: 'Confirm', act }));
}

function stepBox(saga, step, definition) {
  const note = (label, value) => (value ? h('div', { class: 'muted' }, `${label} ${value}`) : null);
  const repairs = REPAIRS.filter(({ states }) => !saga.finished_at && definition.name && states.includes(step.state));
  return h('div', { class: `step ${toneOf(step.state)}` },
    h('div', { class: 'toolbar spread' }, h('strong', {}, step.step), badge(step.state)),
    note('Command:', definition.command), note('Signal:', definition.signal), note('Undo:', definition.undo),
    note('Pivot:', step.kind === 'pivot' && 'the saga cannot be undone after it'),
    note('Attempt', step.attempts > 1 && step.attempts), note('Code:', step.code),
    step.waits_for && h('div', {}, `Waits for ${step.waits_for}`),
    h('div', { class: 'toolbar' }, repairs.map((repair) => repairButton(saga, step, repair))));
}

function diagram(saga, graph) {
  const stages = [];
  for (const step of saga.steps) {
    const definition = graph.steps.find(({ name }) => name === step.step) ?? {};
    if (!definition.parallel) stages.push([]);
    stages.at(-1).push(stepBox(saga, step, definition));
  }
  return h('ol', { class: 'flow', tabindex: '0', 'aria-label': 'Steps' }, stages.map((boxes) => h('li', {}, boxes)));
}

const isCode = (saga) => saga.fingerprint === 'code';

/** A saga that is written as code has no diagram in advance, so its steps appear as they begin. */
function timeline(saga) {
  const lastError = ({ step }) =>
    saga.history.findLast((entry) => entry.step === step && entry.what.endsWith('error'))?.note;
  const applies = (step, { path, states }) => !saga.finished_at && step.kind !== 'sleep' && states.includes(step.state)
    && (step.kind !== 'children' || (step.state === 'undo_failed' && path === 'answer'));
  const repairs = (step) =>
    h('div', { class: 'toolbar' }, REPAIRS.filter((each) => applies(step, each)).map((each) => repairButton(saga, step, each)));
  return table('Timeline', [timeColumn('Began', 'since'), ['Step', 'step'], ['Kind', 'kind'],
    ['State', (step) => badge(step.state)], ['Attempts', 'attempts', 'end'],
    ['Outcome', (step) => step.code ?? lastError(step)], ['Waits for', 'waits_for'], ['Repair', repairs]],
  saga.steps, 'No step has begun yet.');
}

function facts(saga) {
  const rows = [
    ['State', stateOf(saga)],
    ['Failure', saga.failure_code],
    ['Started', `${time(saga.started_at)} UTC`],
    ['Next timer', saga.next_timer && `${time(saga.next_timer_at)} UTC (${saga.next_timer})`],
    ['Parent', saga.parent_id && link(saga.parent_id, saga.parent_id)],
    ['Id', saga.id],
  ].filter(([, value]) => value);
  return h('div', { class: 'toolbar spread summary' },
    h('dl', {}, rows.flatMap(([name, value]) => [h('dt', {}, name), h('dd', {}, value)])),
    h('div', { class: 'toolbar' },
      isCode(saga) && errorsButton('View errors', `of saga ${saga.id}`, `sagas/${encodeURIComponent(saga.id)}`),
      !saga.finished_at && changeButton('Cancel', 'saga', saga.id, 'Its steps are undone, unless it is past its pivot.')));
}

function instanceView(id) {
  const stack = h('div', { class: 'stack' });
  let graph;
  return {
    elements: [stack],
    async load() {
      const saga = await get(`sagas/${encodeURIComponent(id)}`);
      if (!isCode(saga) && graph?.version !== saga.version) {
        graph = await get('sagas/graph', { name: saga.saga, version: saga.version });
      }
      return saga;
    },
    update: (overview, saga) => patch(stack,
      card([`${saga.saga} v${saga.version}`, saga.key && ` · ${saga.key}`], facts(saga)),
      isCode(saga) ? card('Timeline', timeline(saga)) : card('Steps', diagram(saga, graph)),
      card('History', table('History', HISTORY_COLUMNS, [...saga.history].reverse(), 'Nothing has happened yet.'))),
  };
}

const listView = pagedView({ path: 'sagas', parameters: { page: true }, fields: FIELDS, columns: COLUMNS });

export const sagasView = (query) => (query.has('id') ? instanceView(query.get('id')) : listView(query));
