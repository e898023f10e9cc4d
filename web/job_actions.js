// Retrying, cancelling and running jobs again. Many jobs are counted first, and no more are changed
// than the operator has agreed to.

import { post } from './api.js';
import { changeButton, confirmChange, operatorButton, successorsWarning, toast } from './dialogs.js';
import { counted, h, number } from './dom.js';

const MAX_PER_REQUEST = 100000;
const RETRY = {
  verb: 'Retry',
  done: 'Retried',
  path: 'jobs/retry',
  statuses: ['failed', 'pending'],
  text: 'A failed job gets a new set of attempts, and a job that waits for a retry is due now. Each keeps its id.',
  none: 'None of these jobs has failed or waits for a retry.',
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
export const changesFor = (statuses) => [RETRY, CANCEL, RERUN]
  .filter((change) => !statuses || statuses.some((status) => change.statuses.includes(status)));

/** One request works for a few seconds. This repeats it, and returns the sum of `field`, the notes and the answers. */
async function inSteps(path, parameters, field, limit, onProgress) {
  const notes = new Set();
  const answers = [];
  let total = 0;
  let after;
  do {
    const step = await post(path, { ...parameters, after, limit: Math.min(limit - total, MAX_PER_REQUEST) });
    answers.push(step);
    total += step[field];
    after = step.next;
    if (step.detail) notes.add(step.detail);
    if (after) onProgress(total);
  } while (after && total < limit);
  return { total, note: [...notes].join(' '), answers };
}

let counting = false;

async function changeJobs(change, target, details) {
  if (counting) return;
  counting = true;
  toast('Counting the jobs…');
  const { total: matched, note, answers } = await inSteps(change.path, { ...target, dry_run: true }, 'matched', Infinity,
    (total) => toast(`Counting the jobs… ${number(total)} so far.`)).finally(() => { counting = false; });
  toast(matched === 0 ? note || change.none : '');
  if (matched === 0) return;
  let changed = 0; // A second try after an error continues within the same limit.
  const act = async (reason) => {
    const before = changed;
    const result = await inSteps(change.path, { ...target, yes: true, reason }, 'changed', matched - before, (total) => {
      changed = before + total;
      toast(`${change.done} ${number(changed)} of ${counted(matched, 'job')}…`);
    });
    return `${change.done} ${counted(before + result.total, 'job')}. ${result.note}`;
  };
  const title = `${change.verb} ${counted(matched, 'job')}`;
  const shown = [details, note && h('p', {}, note), successorsWarning(answers)];
  confirmChange({ ...change, title: `${title}?`, verb: title, details: shown, act });
}

/** `targetOf` returns the ids or the filter at the time of the click. */
export const changeJobsButton = (change, scope, targetOf, details, disabled) =>
  operatorButton(`${change.verb} ${scope}`, '', () => changeJobs(change, targetOf(), details), disabled);

export const retryCauseButton = (filter, details) =>
  operatorButton('Retry these', `jobs of the cause ${filter.cause}`, () => changeJobs(RETRY, filter, details));

export const retryNowButton = (id) =>
  operatorButton('Retry now', `job ${id}`, () => changeJobs(RETRY, { ids: [id] }, h('p', {}, h('code', {}, id))));

const cancelInWords = ({ answer, status }) =>
  (answer === 'requested' ? 'The job is running. Its worker will be asked to stop it.' : `The job is ${status}.`);

export function jobButtons({ id, job, status }) {
  if (CANCEL.statuses.includes(status)) return changeButton('Cancel', 'job', id, CANCEL_TEXT, { describe: cancelInWords });
  return changesFor([status]).map((change) => operatorButton(change.verb, `job ${id}`,
    () => changeJobs(change, { ids: [id] }, h('p', {}, h('strong', {}, job), ' ', h('code', {}, id)))));
}
