// Retrying, discarding, cancelling and running jobs again.

import { changeCounted } from './bulk.js';
import { changeButton, operatorButton } from './dialogs.js';
import { h } from './dom.js';

const MAX_PER_REQUEST = 100000;
const RETRY = {
  verb: 'Retry',
  done: 'Retried',
  path: 'jobs/retry',
  statuses: ['failed', 'pending'],
  text: 'A failed job gets a new set of attempts, and a job that waits for a retry is due now. Each keeps its id.',
  none: 'None of these jobs has failed or waits for a retry.',
};
const DISCARD = {
  verb: 'Discard',
  done: 'Discarded',
  path: 'jobs/discard',
  statuses: ['failed'],
  danger: true,
  text: 'A discarded job is not retried, and the later jobs of its key continue.',
  none: 'None of these jobs has failed.',
};
const CANCEL_TEXT = 'A waiting job ends now. A running job is asked to stop.';
const CANCEL = {
  verb: 'Cancel',
  done: 'Cancelled',
  path: 'jobs/cancel',
  statuses: ['pending', 'dispatched', 'running'],
  danger: true,
  text: `${CANCEL_TEXT} A failed job that holds up its key is discarded.`,
  none: 'None of these jobs is waiting or running.',
};
const RERUN = {
  verb: 'Rerun',
  done: 'Enqueued',
  path: 'jobs/rerun',
  statuses: ['completed', 'cancelled', 'discarded'],
  danger: true,
  text: 'Each runs again as a new job with the same payload and options, so its effects happen again.',
  none: 'None of these jobs is completed, cancelled or discarded.',
};

/** Returns the changes that apply to jobs with these statuses, or all of them for null. */
export const changesFor = (statuses) => [RETRY, DISCARD, CANCEL, RERUN]
  .filter((change) => !statuses || statuses.some((status) => change.statuses.includes(status)));

const changeJobs = (change, target, details) =>
  changeCounted(change, 'job', { ...target, limit: MAX_PER_REQUEST }, details, (verb) => ({ verb }));

/** `targetOf` returns the ids or the filter at the time of the click. */
export const changeJobsButton = (change, scope, targetOf, details, disabled) =>
  operatorButton(`${change.verb} ${scope}`, '', () => changeJobs(change, targetOf(), details), disabled);

export const causeButtons = (filter, details) => h('div', { class: 'toolbar' }, [RETRY, DISCARD].map((change) =>
  operatorButton(`${change.verb} these`, `jobs of the cause ${filter.cause}`, () => changeJobs(change, filter, details))));

export const retryNowButton = (id) =>
  operatorButton('Retry now', `job ${id}`, () => changeJobs(RETRY, { ids: [id] }, h('p', {}, h('code', {}, id))));

const cancelInWords = ({ answer, status }) =>
  (answer === 'requested' ? 'The job is running. Its worker will be asked to stop it.' : `The job is ${status}.`);

export function jobButtons({ id, job, status }) {
  if (CANCEL.statuses.includes(status)) return changeButton('Cancel', 'job', id, CANCEL_TEXT, { describe: cancelInWords });
  return changesFor([status]).filter((change) => change !== DISCARD).map((change) => operatorButton(change.verb, `job ${id}`,
    () => changeJobs(change, { ids: [id] }, h('p', {}, h('strong', {}, job), ' ', h('code', {}, id)))));
}
