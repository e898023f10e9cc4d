// The audit log and the inbox.

import { post } from './api.js';
import { confirmChange, operatorButton } from './dialogs.js';
import { badge, countColumn, timeColumn } from './dom.js';
import { errorsButton } from './errors.js';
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
    ['Actions', ({ id, status, failure_code: code }) => [
      code && errorsButton('View error', `of message ${id}`, `inbox/${id}`),
      status === 'failed' && inboxButton(id, 'Discard', 'It will never be processed. This cannot be undone.', true),
      inboxButton(id, 'Retry', 'It is processed again now, with a new set of attempts.'),
    ], 'end'],
  ],
});
