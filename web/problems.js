// Shows the problems that the server has found, each with the page or the button that helps.

import { pauseButton } from './dialogs.js';
import { badge, counted, h, isRoute, jobsLink, link, prose } from './dom.js';
import { blockagesOf, findSubscriber, jobErrorButton, subscriberPauseButton } from './subscribers.js';

export const RELOAD_REFUSED = 'The last reload was refused; the log says why. The old configuration is in use.';
const SHOWN_PROBLEMS = 10;
const TONES = { critical: 'bad', warning: 'warn', paused: 'muted', notice: 'muted' };

/** Tells whether one of these rows of `postrider check` is exceeded. */
export const exceeds = (status, ...checks) =>
  status.problems.some(({ check, severity }) => severity !== 'notice' && checks.includes(check));

const pageOf = ({ route, queue }) =>
  (isRoute(route) ? `#routes/${encodeURIComponent(route)}` : queue && `#queues/${encodeURIComponent(queue)}`);

function failuresLink({ route, queue, job }) {
  return job ? jobsLink({ queue, job, status: 'failed' }, 'See why, and retry')
    : link(`#dead?${new URLSearchParams({ route })}`, 'Retry or discard');
}

function blockedActions(problem, status) {
  const blockage = blockagesOf(status).find((each) => ['route', 'queue', 'job'].every((key) => each[key] === problem[key]));
  const address = blockage.subscriber ? pageOf(problem) : pageOf({ queue: problem.queue });
  return h('div', { class: 'toolbar middle' }, jobErrorButton(blockage.blocking_jobs[0]), link(address, 'Repair'));
}

function resumeButton({ route }, status) {
  const subscriber = findSubscriber(status, route);
  return subscriber ? subscriberPauseButton(subscriber) : pauseButton('route', route, true);
}

/** By code. These take the place of the advice, which names commands. */
const REPAIRS = {
  dead_letters: failuresLink,
  aggregates_halted: failuresLink,
  keys_blocked: blockedActions,
  route_paused: resumeButton,
  queue_paused: ({ queue }) => pauseButton('queue', queue, true),
  schedule_paused: () => link('#schedules', 'Show the schedules'),
  saga_stuck: ({ subject }) => link(`#sagas?${new URLSearchParams({ saga: subject.replace('saga ', ''), stuck: true })}`, 'Repair'),
};

function detailsLink(problem) {
  if (problem.code === 'events_held') return link('#events?state=held&jobs=shown', 'Show the events');
  if (problem.code === 'events_old') return link('#events?state=unrouted&jobs=shown', 'Show what waits');
  if (problem.subject.startsWith('inbox ')) {
    return problem.check === 'inbox_failed' ? link('#inbox?status=failed', 'Retry or discard') : link('#inbox', 'Inspect');
  }
  return pageOf(problem) && link(pageOf(problem), 'Inspect');
}

function problemItem(problem, status) {
  const { severity, code, text, advice } = problem;
  const repair = REPAIRS[code]?.(problem, status);
  const sentences = repair ? text : `${text} ${advice}`;
  return h('li', { 'data-code': code }, badge(severity, TONES[severity]), h('p', {}, prose(sentences)),
    repair ?? detailsLink(problem));
}

/** Only this process knows these two, so they are not in the sample. */
const ownProblems = ({ failure, reload_refused: isRefused }) => [
  failure && { severity: 'critical', text: `This store is not being served: ${failure}` },
  isRefused && { severity: 'warning', text: RELOAD_REFUSED },
].filter(Boolean).map((each) => ({ subject: '', advice: '', ...each }));

export function problemsCard(overview) {
  const items = [...ownProblems(overview), ...overview.status.problems].map((each) => problemItem(each, overview.status));
  if (items.length === 0) return h('p', { class: 'banner good' }, 'Nothing needs attention.');
  const rest = items.slice(SHOWN_PROBLEMS);
  return h('section', { class: 'card problems', 'aria-label': 'Problems' }, h('ul', {}, items.slice(0, SHOWN_PROBLEMS)),
    rest.length > 0 && h('details', {}, h('summary', {}, counted(rest.length, 'more problem')), h('ul', {}, rest)));
}
