// The stored errors of jobs, received messages and saga steps. They can quote a payload, so only
// operators get them, and each reading is audited.

import { post } from './api.js';
import { openDialog, operatorButton } from './dialogs.js';
import { h, prose, utc } from './dom.js';

/** Not every failure has left a message. */
export const errorOf = (failure, errors) => errors?.find((each) => each.dispatch_id === failure?.dispatch_id);

export const errorLine = ({ type, message }) =>
  h('p', { class: 'error bad' }, type && h('strong', {}, type), type && message && ': ', message);

export const stackTrace = ({ stack }) => stack && h('pre', { class: 'trace', tabindex: '0', 'aria-label': 'Stack trace' }, stack);

export const noErrorText = () => h('p', { class: 'muted' },
  prose('No message was stored. The handler gave none, `keep_errors` is off, or it has been erased.'));

async function showErrors(path) {
  const { errors } = await post(`${path}/errors`);
  openDialog(errors.length > 1 ? 'Errors' : 'Error', [
    errors.toReversed().map((error) => [
      error.failed_at && h('p', { class: 'muted' }, error.step && `Step ${error.step}, `, utc(error.failed_at)),
      errorLine(error), stackTrace(error)]),
    errors.length === 0 && noErrorText(),
    h('p', { class: 'muted' }, 'This view has been recorded in the audit log.'),
  ]);
}

/** `path` is that of a message or a saga in the API. */
export const errorsButton = (label, subject, path) => operatorButton(label, subject, () => showErrors(path));
