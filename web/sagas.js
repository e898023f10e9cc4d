// The list of sagas, and one saga with its diagram, what it waits for, and its history.

import { get, post, refreshNow } from './api.js';
import { changeCounted } from './bulk.js';
import { changeButton, confirmChange, operatorButton, toast } from './dialogs.js';
import { badge, card, duration, h, patch, prose, table, time, timeColumn, toneOf } from './dom.js';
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
  ['Note', (row) => row.note || null, 'wrap']];

const IN_ACTION = ['sent', 'running', 'asking', 'undecided'];
const IN_UNDO = ['undoing', 'undo_failed'];
const HAVE_RESULTS = ['transaction', 'step', 'call', 'wait', 'children'];
const MAX_SHOWN_CHARACTERS = 2000;

// The API applies a repair to the step's undo once that has begun, so each has two names here.
const RETRY = { label: 'Retry step', path: 'retry-step', text: 'The step runs again.' };
const RERUN = { ...RETRY, text: 'The children that have failed and were undone run again from their start, as new sagas '
  + 'with new idempotency keys. Completed and abandoned children do not.' };
const DONE = { label: 'Mark as done', path: 'answer', outcome: 'ok', value: 'Result',
  text: 'Record this only if you know that the step has taken effect. It does not run again.' };
const REFUSED = { label: 'Mark as refused', path: 'answer', outcome: 'refused',
  text: 'Record this only if you know that the step has had no effect, and will have none. It is not undone.' };
const RETRY_UNDO = { label: 'Retry undo', path: 'retry-step', text: 'The undo runs again. The step itself does not.' };
const UNDONE = { label: 'Mark as undone', path: 'answer', outcome: 'ok', danger: true,
  text: 'Record this only if the effect of the step has been reversed, for example by a manual refund. '
    + 'The undo does not run again.' };
const STOP_UNDO = { label: 'Stop retrying undo', path: 'answer', outcome: 'refused',
  text: 'The undo counts as failed, and waits for an operator. An attempt that has begun can still take effect.' };
const SKIP = { label: 'Skip step', path: 'skip-step', danger: true,
  text: 'The saga goes on without this step. A reason is required.' };
const SIGNAL = { label: 'Send signal', path: 'signal', value: 'Value', text: 'The saga continues as if the signal had arrived.' };
const REPLACE = { label: 'Replace result', path: 'answer', outcome: 'ok', value: 'Result', isValueRequired: true,
  text: 'The step does not run again. The saga goes on as if it had returned this result.' };

const describe = ({ history, state }) =>
  (history.length > 0 ? 'Recorded.' : `Nothing to do: the saga is already ${state.replaceAll('_', ' ')}.`);
const isCode = (saga) => saga.fingerprint === 'code';
const pathOf = (id) => `sagas/${encodeURIComponent(id)}`;

function repairsOfState({ state, kind, waits_for: awaited }) {
  if (kind === 'sleep' || kind === 'state') return [];
  if (kind === 'children') return state === 'undo_failed' ? [UNDONE] : [];
  if (IN_UNDO.includes(state)) return [RETRY_UNDO, awaited !== 'an operator' && STOP_UNDO, UNDONE];
  if (IN_ACTION.includes(state)) return [RETRY, DONE, state !== 'running' && REFUSED];
  return state === 'waiting' ? [SIGNAL] : [];
}

function repairsOf(saga, step) {
  if (saga.finished_at) return [];
  if (!isCode(saga)) return repairsOfState(step).filter(Boolean);
  if (saga.stuck_reason === 'refused_after_pivot' && step === saga.steps.at(-1)) {
    return [step.kind === 'children' ? RERUN : RETRY, SKIP];
  }
  const canReplace = ['needs_decision', 'needs_version'].includes(saga.state) && step.state === 'ok'
    && HAVE_RESULTS.includes(step.kind);
  return [...repairsOfState(step), canReplace && REPLACE].filter(Boolean);
}

function repairButton(saga, { step, state }, { label, path, outcome, text, value, isValueRequired, danger }) {
  return operatorButton(label, `(${step})`, () => {
    const input = value && isCode(saga) && h('input', { autocomplete: 'off', spellcheck: 'false', required: isValueRequired });
    const act = async (reason) => {
      const current = (await get(pathOf(saga.id))).steps.find((each) => each.step === step);
      if (IN_UNDO.includes(current?.state) !== IN_UNDO.includes(state)) {
        throw new Error('The step has changed in the meantime, so nothing was recorded. Go back and check it.');
      }
      const parameters = { step, outcome, reason, value: input ? input.value.trim() : undefined };
      return describe(await post(`${pathOf(saga.id)}/${path}`, parameters));
    };
    const fields = input && h('label', {}, `${value}, as JSON${isValueRequired ? '' : ' (optional)'}`, input);
    confirmChange({ title: `${label}: ${step}?`, text, fields, verb: label, danger, act });
  });
}

const repairButtons = (saga, step) =>
  h('div', { class: 'toolbar repairs' }, repairsOf(saga, step).map((each) => repairButton(saga, step, each)));

/** The server's advice names commands. Each becomes the button that does the same, if the page has one. */
function adviceBanner(saga) {
  const offered = saga.steps.flatMap((step) => repairsOf(saga, step));
  const named = (...repairs) => repairs.filter((each) => offered.includes(each)).map(({ label }) => `“${label}”`).join(' or ');
  const undoFailed = saga.stuck_reason === 'undo_failed';
  const buttons = {
    'saga retry': named(RETRY_UNDO) || named(RETRY, RERUN),
    'saga skip-step': named(undoFailed ? UNDONE : SKIP),
    'saga answer': named(UNDONE) || named(DONE, REFUSED),
    'saga answer --value': named(REPLACE),
    'saga resume': '“Resume”',
    ...Object.fromEntries(saga.steps.map(({ step }) => [`saga answer ID ${step} refused`, named(STOP_UNDO)])),
  };
  const advice = saga.advice.replace(/`(.+?)`/g, (_, command) => buttons[command] || `\`postrider ${command}\``);
  return h('div', { class: 'banner bad advice' }, h('strong', {}, `This saga is stuck: ${saga.stuck_reason.replaceAll('_', ' ')}.`),
    h('p', {}, prose(advice)));
}

function stepBox(saga, step, definition) {
  const note = (label, value) => (value ? h('div', { class: 'muted' }, `${label} ${value}`) : null);
  return h('div', { class: `step ${toneOf(step.state)}` },
    h('div', { class: 'toolbar spread' }, h('strong', {}, step.step), badge(step.state)),
    note('Command:', definition.command), note('Signal:', definition.signal), note('Undo:', definition.undo),
    note('Pivot:', step.kind === 'pivot' && 'the saga cannot be undone after it'),
    note('Attempt', step.attempts > 1 && step.attempts), note('Code:', step.code),
    step.waits_for && h('div', {}, `Waits for ${step.waits_for}`),
    repairButtons(saga, step));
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
  return table('Timeline', [timeColumn('Began', 'since'), ['Step', 'step'], ['Kind', 'kind'],
    ['State', (step) => badge(step.state)], ['Attempts', 'attempts', 'end'],
    ['Duration', (step) => duration(step.duration_ms), 'end'], ['Outcome', (step) => step.code ?? lastError(step), 'wrap'],
    ...valueColumns(values), ['Key or children', (step) => childLinks(step) ?? step.key, 'wrap'],
    ['Waits for', 'waits_for'], ['Repair', (step) => repairButtons(saga, step)]],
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
      isCode(saga) && errorsButton('View errors', `of saga ${saga.id}`, pathOf(saga.id)),
      saga.advice?.includes('saga resume')
        && changeButton('Resume', 'saga', saga.id, 'The saga continues where it stopped.', { describe }),
      !saga.finished_at && !['compensating', 'undo_failed'].includes(saga.state)
        && changeButton('Cancel', 'saga', saga.id, 'Its steps are undone, unless it is past its pivot.', { describe })));
}

function instanceView(id) {
  const stack = h('div', { class: 'stack' });
  let graph;
  let values;
  const showValues = async () => {
    values = await post(`${pathOf(id)}/values`);
    toast('This view has been recorded in the audit log.');
    refreshNow();
  };
  return {
    elements: [stack],
    async load() {
      const saga = await get(pathOf(id));
      if (!isCode(saga) && graph?.version !== saga.version) {
        graph = await get('sagas/graph', { name: saga.saga, version: saga.version });
      }
      return saga;
    },
    update: (overview, saga) => patch(stack,
      card([`${saga.saga} v${saga.version}`, saga.key && ` · ${saga.key}`], facts(saga, showValues)),
      saga.advice && adviceBanner(saga),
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

const bulkButton = (filter, [verb, action, text]) => operatorButton(`${verb} all`, 'matching sagas', () => changeCounted(
  { path: 'sagas/repair', verb: `${verb} sagas`, done: 'Changed', showsTotal: true, text }, 'saga', { ...filter, action },
  null, () => ({ title: `${verb} sagas?` })));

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
