// The list of sagas, and one saga with its diagram, what it waits for, and its history.

import { get, post, refreshNow } from './api.js';
import { changeButton, confirmChange, operatorButton, toast } from './dialogs.js';
import { badge, card, duration, h, patch, table, time, timeColumn, toneOf } from './dom.js';
import { errorsButton } from './errors.js';
import { filterOf, timeFields } from './fields.js';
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
  { verb: 'Signal', path: 'signal', states: ['waiting'], value: 'Value', text: 'The saga continues as if the signal had arrived.' },
  { verb: 'Succeeded', path: 'answer', outcome: 'ok', states: UNANSWERED, value: 'Result',
    text: 'Record this only if you know that the participant has done what it was last asked to do.' },
  { verb: 'Refused', path: 'answer', outcome: 'refused', states: ['sent', 'asking', 'undecided'],
    text: 'Record this only if you know that the participant has done nothing, and will not.' },
];

const REPLACE = { verb: 'Replace result', path: 'answer', outcome: 'ok', value: 'Result', isValueRequired: true,
  text: 'The step does not run again. The saga goes on as if it had returned this result.' };
const HAVE_RESULTS = ['transaction', 'step', 'call', 'wait', 'children'];
const MAX_SHOWN_CHARACTERS = 2000;

const isCode = (saga) => saga.fingerprint === 'code';

function repairButton(saga, { step, state }, { verb, path, outcome, text, value, isValueRequired }) {
  const title = outcome && !isValueRequired ? `Record ${step} as ${verb.toLowerCase()}?` : `${verb}${isValueRequired ? ' of' : ''} ${step}?`;
  return operatorButton(verb, `step ${step}`, () => {
    const takesValue = value && isCode(saga) && !state.startsWith('undo');
    const input = takesValue && h('input', { autocomplete: 'off', spellcheck: 'false', required: isValueRequired });
    const act = (reason) => post(`sagas/${encodeURIComponent(saga.id)}/${path}`,
      { step, outcome, reason, value: input ? input.value.trim() : undefined }).then(() => 'Recorded.');
    const fields = input && h('label', {}, `${value}, as JSON${isValueRequired ? '' : ' (optional)'}`, input);
    confirmChange({ title, text, fields, verb: 'Confirm', act });
  });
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

function childLinks({ children, child_ids: ids }) {
  if (!children) return null;
  const links = ids.map((id, index) => [link(id, `Child ${index + 1}`), ' ']);
  return h('div', {}, links, children > ids.length && `and ${children - ids.length} more`);
}

/** `values` are those that an operator has asked for, and do not follow later changes. */
function valueColumns(values) {
  const byStep = new Map(values?.steps.map((each) => [each.step, each]));
  const cell = (field) => ({ step }) => {
    const text = byStep.get(step)?.[field];
    return text ? h('code', {}, text.slice(0, MAX_SHOWN_CHARACTERS), text.length > MAX_SHOWN_CHARACTERS && '…') : null;
  };
  return values ? ['Input', 'Result', 'Error'].map((title) => [title, cell(title.toLowerCase()), 'wrap']) : [];
}

/** A saga that is written as code has no diagram in advance, so its steps appear as they begin. */
function timeline(saga, values) {
  const lastError = ({ step }) =>
    saga.history.findLast((entry) => entry.step === step && entry.what.endsWith('error'))?.note;
  const applies = (step, { path, states }) => !saga.finished_at && step.kind !== 'sleep' && states.includes(step.state)
    && (step.kind !== 'children' || (step.state === 'undo_failed' && path === 'answer'));
  const canReplace = (step) =>
    ['needs_decision', 'needs_version'].includes(saga.state) && step.state === 'ok' && HAVE_RESULTS.includes(step.kind);
  const repairs = (step) => h('div', { class: 'toolbar' },
    REPAIRS.filter((each) => applies(step, each)).map((each) => repairButton(saga, step, each)),
    canReplace(step) && repairButton(saga, step, REPLACE));
  return table('Timeline', [timeColumn('Began', 'since'), ['Step', 'step'], ['Kind', 'kind'],
    ['State', (step) => badge(step.state)], ['Attempts', 'attempts', 'end'],
    ['Duration', (step) => duration(step.duration_ms), 'end'], ['Outcome', (step) => step.code ?? lastError(step)],
    ...valueColumns(values), ['Key or children', (step) => childLinks(step) ?? step.key, 'wrap'],
    ['Waits for', 'waits_for'], ['Repair', repairs]],
  saga.steps, 'No step has begun yet.');
}

function facts(saga, showValues) {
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
      isCode(saga) && operatorButton('Show values', `of saga ${saga.id}`, showValues),
      isCode(saga) && errorsButton('View errors', `of saga ${saga.id}`, `sagas/${encodeURIComponent(saga.id)}`),
      !saga.finished_at && changeButton('Cancel', 'saga', saga.id, 'Its steps are undone, unless it is past its pivot.')));
}

function instanceView(id) {
  const stack = h('div', { class: 'stack' });
  let graph;
  let values;
  const showValues = async () => {
    values = await post(`sagas/${encodeURIComponent(id)}/values`);
    toast('This view has been recorded in the audit log.');
    refreshNow();
  };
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
      card([`${saga.saga} v${saga.version}`, saga.key && ` · ${saga.key}`], facts(saga, showValues)),
      isCode(saga) ? card('Timeline', timeline(saga, values)) : card('Steps', diagram(saga, graph)),
      card('History', table('History', HISTORY_COLUMNS, [...saga.history].reverse(), 'Nothing has happened yet.'))),
  };
}

const listView = pagedView({ path: 'sagas', parameters: { page: true }, fields: FIELDS, columns: COLUMNS });

const BULK_REPAIRS = [
  ['Retry', 'retry-step', 'The step at which each is stuck or waits, or its undo, is tried again.'],
  ['Resume', 'resume', 'A worker runs each of them again.'],
  ['Cancel', 'cancel', 'Their steps are undone.'],
];

/** A dry run counts the sagas first. */
function bulkButton(filter, [verb, action, text]) {
  return operatorButton(`${verb} all`, 'matching sagas', async () => {
    const { message, changed } = await post('sagas/repair', { ...filter, action, dry_run: true });
    if (changed === 0) return toast(message);
    const act = async (reason) => (await post('sagas/repair', { ...filter, action, reason, yes: true })).message;
    return confirmChange({ title: `${verb} sagas?`, details: h('p', {}, message), text, verb: `${verb} sagas`, act });
  });
}

function searchView(query) {
  const view = listView(query);
  const { saga, key, state, stuck, since, until } = filterOf(FIELDS, query);
  if (saga && !key && (state || stuck)) {
    const filter = { saga, state, stuck: Boolean(stuck), since, until };
    view.elements.splice(1, 0, h('div', { class: 'toolbar' }, BULK_REPAIRS.map((each) => bulkButton(filter, each))));
  }
  return view;
}

export const sagasView = (query) => (query.has('id') ? instanceView(query.get('id')) : searchView(query));
