// Deliveries and dead letters: their lists, the reasons why they wait, and the actions on them.

import { get, openStore, post } from './api.js';
import { changeCounted } from './bulk.js';
import { confirmChange, operatorButton, pauseButton } from './dialogs.js';
import {
  badge, countColumn, eventLink, facts, h, isRoute, jobLink, patch, prose, routeLink, table, timeColumn,
} from './dom.js';
import { JOBS_FIELD, PAGE_ROWS, filterForm, filterInWords, filterOf, hidingJobs, timeFields } from './fields.js';
import { pagedView, pager } from './paging.js';
import { selection } from './selection.js';

const STATUSES = ['pending', 'dispatched', 'completed', 'failed', 'discarded', 'cancelled'];

const DEAD_CHANGES = [
  { verb: 'Retry', done: 'Retried', text: 'The next attempt starts now. The event keeps its id.' },
  { verb: 'Discard', done: 'Discarded', danger: true,
    text: 'A discarded event is not delivered, and later events of its aggregate continue. This cannot be undone.' },
];

const changeDead = (change, selection, details) => changeCounted(
  { ...change, path: `dead/${change.verb.toLowerCase()}`, none: 'No dead letter matches.' }, 'dead letter', selection, details);

async function changeOneDead(change, id) {
  const letter = await get(`dead/${id}`);
  const rows = [['Route', isRoute(letter.route) && letter.route], ['Event', letter.event_type], ['Aggregate', letter.aggregate]];
  return changeDead(change, { ids: [id] }, facts(rows));
}

export const deadButtons = (id, noun = '') => DEAD_CHANGES.map((change) =>
  operatorButton(`${change.verb} ${noun}`.trim(), id, () => changeOneDead(change, id)));

/** For failed jobs, whose rows are dead letters. The button is named after all `ids`, so that `patch` replaces it. */
export const deadButton = (verb, ids) => operatorButton(verb, ids.join(' '),
  () => changeDead(DEAD_CHANGES.find((change) => change.verb === verb), { ids }));

function pendingButton(id, label, path, text, danger) {
  const act = async (reason) => (await post(`deliveries/${id}/${path}`, { reason })).message;
  return operatorButton(label, id, () => confirmChange({ title: `${label}?`, text, verb: label, danger, act }));
}

export const pendingButtons = (id, reasons) => [
  reasons.some(({ code }) => code === 'retry_scheduled')
    && pendingButton(id, 'Retry now', 'retry', 'The next attempt is made without further delay.'),
  pendingButton(id, 'Discard this delivery', 'discard',
    'This route will not receive the event. This cannot be undone.', true),
];

function remedies({ code, delivery_id: blocker, event_id: event }, { route, queue }) {
  if (code === 'behind_dead_letter' && blocker) {
    return [deadButtons(blocker, 'the dead letter'), event && eventLink(event, 'Show the dead letter')];
  }
  if (code === 'behind_delivery' && event) return [eventLink(event, 'Show the earlier event')];
  if (code === 'serial_key_held' && blocker) return [jobLink(blocker, 'Show that job')];
  if (code === 'route_paused' || code === 'route_stopped') return [pauseButton('route', route, true)];
  if (code === 'queue_paused' && queue) return [pauseButton('queue', queue, true)];
  return [];
}

/** Says why something waits, with the buttons and the commands that free it. */
export const reasonList = (reasons, subject) => reasons.map((reason) => h('div', { class: 'reason' },
  h('p', {}, prose(reason.text)),
  h('div', { class: 'toolbar middle' }, remedies(reason, subject)),
  reason.commands.map((command) => h('code', { class: 'command' }, openStore && `POSTRIDER_STORE_NAME=${openStore} `, command))));

const haltBadge = ({ holds_up: key }) => key && h('span', { title: key }, badge('holds up its key', 'warn'));

const EVENT_COLUMNS = [
  ['Event', ({ id, route, event_id: event, event_type: type }) =>
    (route && !isRoute(route) ? jobLink(id, `${type} (job)`) : eventLink(event, type || event))],
  ['Aggregate', 'aggregate'],
];
const ROUTE_COLUMN = ['Route', (row) => (isRoute(row.route) ? routeLink(row.route) : null)];
const FAILURE_COLUMN = ['Failure', (row) => (row.failure_code
  ? [h('span', { title: row.failure_detail }, row.failure_code), ' ', row.ambiguous && badge('may have arrived'),
    ' ', haltBadge(row)]
  : null)];

export const WAITING_COLUMNS = [
  ...EVENT_COLUMNS, FAILURE_COLUMN, countColumn('Attempts', 'attempts'), timeColumn('Due', 'available_at'),
];
export const DEAD_COLUMNS = [
  ...EVENT_COLUMNS, FAILURE_COLUMN, countColumn('Attempts', 'attempts'), timeColumn('Failed', 'finished_at'),
];

export const deliveriesView = pagedView({
  path: 'deliveries',
  links: ['First page', 'Next page'],
  fields: [{ label: 'Route', name: 'route' }, { label: 'Status', name: 'status', choices: STATUSES },
    { label: 'Aggregate', name: 'aggregate', hint: 'order/4711' }, ...timeFields('Changed'), JOBS_FIELD],
  request: hidingJobs,
  columns: [...WAITING_COLUMNS, ROUTE_COLUMN, ['Status', (row) => badge(row.status)]],
});

const DEAD_FIELDS = [
  { label: 'Route', name: 'route', all: 'all routes' },
  { label: 'Event type', name: 'type', all: 'all types' },
  { label: 'Failure code', name: 'code', all: 'all codes' },
  ...timeFields('Failed'),
];

export function deadView(query) {
  const filter = filterOf(DEAD_FIELDS, query);
  const after = query.get('after');
  const actions = h('div', { class: 'toolbar middle' });
  const list = h('section', { class: 'card' });
  const pages = h('div', { class: 'pager' });
  const selected = selection(list, () => showActions());
  let edited = false;

  const changeSelection = (change) => (selected.ids().length
    ? changeDead(change, { ids: selected.ids() }, h('p', {}, 'Only the rows that you selected are changed.'))
    : changeDead(change, { ...filter, all: true }, filterInWords(DEAD_FIELDS, filter)));
  const showActions = () => {
    const count = selected.ids().length;
    const scope = count ? `${count} selected` : 'all matching';
    const blocked = edited && !count;
    patch(actions, selected.pageButton(),
      DEAD_CHANGES.map((change) =>
        operatorButton(`${change.verb} ${scope}`, '', () => changeSelection(change), blocked)),
      blocked && h('span', { class: 'muted' }, 'Apply the filter first.'));
  };
  const form = filterForm(DEAD_FIELDS, filter, (differs) => {
    edited = differs;
    showActions();
  });
  return {
    elements: [form, actions, list, pages],
    load: () => get('dead', { ...filter, after, page: true, limit: PAGE_ROWS }),
    update(overview, { dead_letters: letters, next }) {
      const empty = next ? 'No match so far.' : 'No dead letters.';
      patch(list, table('Dead letters', [selected.column, ROUTE_COLUMN, ...DEAD_COLUMNS], letters, empty));
      selected.sync();
      patch(pages, pager(filter, after, letters.length, next, ['Oldest', 'Newer']));
      actions.hidden = letters.length === 0;
      showActions();
    },
  };
}
