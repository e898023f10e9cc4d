// What needs attention: each problem once, the worst first, with the next step.
// A problem is {severity, text, action?}.

import { pauseButton } from './dialogs.js';
import {
  badge, counted, duration, h, isRoute, jobLink, jobsLink, link, number, prose, queueLink, routeLink,
} from './dom.js';
import { isBehind } from './queues.js';
import { healthInWords, healthOf, isLeased, owedBacklog } from './routes.js';
import {
  blockagesOf, failureInWords, findSubscriber, jobErrorButton, keyInWords, readyAge, subscriberPauseButton, subscribersOf,
} from './subscribers.js';

export const LAG_LIMIT_MS = 5 * 60e3; // as the alert rule and `postrider check`
export const RELOAD_REFUSED = 'The last reload was refused; the log says why. The old configuration is in use.';
const SHOWN_PROBLEMS = 10;
const NAMED_JOBS = 3;

const CRITICAL = { rank: 0, label: 'critical', tone: 'bad' }; // Work has stopped or is far behind.
const WARNING = { rank: 1, label: 'warning', tone: 'warn' }; // Some items have failed, and the rest goes on.
const PAUSED = { rank: 2, label: 'paused', tone: 'muted' }; // An operator has asked for it.

const problem = (severity, text, action) => ({ severity, text, action });
const sum = (rows, key) => rows.reduce((total, row) => total + row[key], 0);
const routeAddress = (route) => `#routes/${encodeURIComponent(route)}`;

/** A delay is a problem of its own only if nothing else on the list explains it. */
function* routeProblems(overview, row, reportsDelay) {
  const { route } = row;
  const wait = readyAge(row, 'oldest_due_age_ms');
  const health = healthOf(overview, route);
  const isPaused = overview.status.paused_routes.includes(route);
  const action = link(routeAddress(route), 'Inspect the route');
  const owed = owedBacklog(overview, route);
  if (owed?.last_failure) {
    yield problem(owed.unattended ? CRITICAL : WARNING, ['The route ', routeLink(route),
      ` is owed ${counted(owed.waiting, 'event')}. `, prose(`${owed.last_failure} ${owed.advice}`)], action);
  }
  if (owed?.unattended) return;
  if (health) yield problem(health.state === 'throttled' ? WARNING : CRITICAL, healthInWords(health), action);
  else if (reportsDelay && !isPaused && wait > LAG_LIMIT_MS) {
    yield problem(CRITICAL, ['The route ', routeLink(route), ` is ${duration(wait)} behind.`], action);
  }
}

function* subscriberProblems(subscriber) {
  const { route, state, unattended, lag_ms: lag } = subscriber;
  const named = ['The subscriber ', routeLink(route)];
  const action = link(routeAddress(route), 'Inspect the subscriber');
  if (state === 'paused') {
    yield problem(PAUSED, [named, ' is paused.'], subscriberPauseButton(subscriber));
  } else if (unattended) {
    yield problem(CRITICAL, [named, ` has no worker, and events have waited for ${duration(lag)}. Start a worker that has it.`], action);
  } else if (lag > LAG_LIMIT_MS) {
    yield problem(CRITICAL, [named, ` is ${duration(lag)} behind.`], action);
  }
}

/** A retry may still succeed. A dead letter stops its key until somebody acts. */
function blockageProblem(blockage) {
  const { route, subscriber, queue, job, cause, keys, complete, waiting, oldest_age_ms: age, blocking_jobs: [first] } = blockage;
  const isDead = cause === 'dead_letter';
  const address = subscriber ? routeAddress(route) : `#queues/${encodeURIComponent(queue)}`;
  return problem(isDead ? CRITICAL : WARNING, [
    subscriber ? ['The subscriber ', routeLink(route)] : [`The job ${job} in the queue `, queueLink(queue)],
    ` has ${complete ? '' : 'at least '}${counted(keys, 'blocked key')}, with ${counted(waiting, 'job')} behind `,
    `${isDead ? 'a dead letter' : 'a retry'} for up to ${duration(age)}. `,
    jobLink(first.id, `A job of ${keyInWords(blockage, first)}`), ` failed with ${failureInWords(first).replace(/\.$/, '')}.`,
  ], h('div', { class: 'toolbar middle' }, jobErrorButton(first), link(address, 'Repair')));
}

function* eventProblems(overview, queues) {
  const { status } = overview;
  const hasRelay = status.partitions.some(isLeased);
  const { held, failed } = status.total;
  const unrouted = status.events.oldest_unrouted_age_ms;
  // The delay of a job route is that of its queue.
  const routes = status.routes.filter(({ route }) => isRoute(route) && !findSubscriber(status, route)).flatMap((row) =>
    [...routeProblems(overview, row, hasRelay && !overview.job_routes.includes(row.route))]);
  if (status.needs_relay && !hasRelay && !status.only_subscribers) {
    yield problem(CRITICAL, prose('No relay is running. Events wait until you start `postrider relay --loop`.'));
  } else if (unrouted > LAG_LIMIT_MS && status.events.unrouted > held && routes.length === 0
    && !subscribersOf(status).some(({ unattended }) => unattended)) {
    yield problem(CRITICAL, `Delivery is ${duration(unrouted)} behind.`,
      link('#events?state=unrouted&jobs=shown', 'Show what waits'));
  }
  yield* routes;
  const dead = failed - sum(queues, 'failed'); // Failed jobs are listed with their queues.
  if (dead > 0 && status.routes.some((row) => row.failed && isRoute(row.route) && !overview.job_routes.includes(row.route))) {
    yield problem(WARNING, [link('#dead', counted(dead, 'dead letter')), ' could not be delivered.'],
      link('#dead', 'Retry or discard'));
  }
  if (held) {
    yield problem(WARNING, ['No subscriber and no route matches ', link('#events?state=held&jobs=shown', counted(held, 'event')),
      prose('. Deploy one, or drop them with `postrider events discard --type TYPE`.')]);
  }
  for (const route of status.paused_routes.filter((each) => !findSubscriber(status, each))) {
    yield problem(PAUSED, ['The route ', routeLink(route), ' is paused.'], pauseButton('route', route, true));
  }
}

function failedJobs({ queue, names }) {
  const failing = names.filter(({ failed }) => failed).sort((a, b) => b.failed - a.failed);
  const links = failing.slice(0, NAMED_JOBS).map(({ job, failed }, index) =>
    [index > 0 && ', ', jobsLink({ queue, job, status: 'failed' }, counted(failed, `failed ${job} job`))]);
  const others = sum(failing.slice(NAMED_JOBS), 'failed');
  return problem(WARNING, [links, others > 0 && ` and ${number(others)} more`, ' in the queue ', queueLink(queue), '.'],
    jobsLink({ queue, status: 'failed' }, 'See why, and retry'));
}

function* queueProblems(state) {
  const { queue, due, overdue } = state;
  if (state.paused) {
    yield problem(PAUSED, ['The queue ', queueLink(queue), ' is paused.'], pauseButton('queue', queue, true));
  } else if (state.unattended) {
    yield problem(CRITICAL,
      ['No worker serves the queue ', queueLink(queue), `, which has ${counted(due, 'job')} due. Start a worker for it.`]);
  } else if (isBehind(state)) {
    yield problem(CRITICAL, ['The queue ', queueLink(queue), ` is ${duration(state.wait_ms)} behind.`],
      jobsLink({ queue, status: 'pending' }, 'Show what waits'));
  }
  if (overdue) {
    yield problem(WARNING, [`The deadline of ${counted(overdue, 'running job')} has passed in `, queueLink(queue), '.'],
      jobsLink({ queue, status: 'running' }, 'Show running jobs'));
  }
  if (state.failed) yield failedJobs(state);
}

function backlogProblem({ feature, name, state, failed, last_failure: failure, advice }) {
  const severity = state === 'stuck' ? CRITICAL : WARNING;
  if (feature === 'sagas') {
    const address = `#sagas?${new URLSearchParams({ saga: name, stuck: true })}`;
    return problem(severity, [link(address, failed ? counted(failed, 'stuck saga') : 'Stuck sagas'), ` of ${name}. ${failure}`],
      link(address, 'Repair'));
  }
  if (feature === 'inbox' && failed) {
    const address = '#inbox?status=failed';
    return problem(severity, [link(address, counted(failed, 'received message')), ` failed in ${name}. `, failure],
      link(address, 'Retry or discard'));
  }
  const subject = feature.replaceAll('_', ' ').replace(/^./, (first) => first.toUpperCase());
  return problem(severity, [`${subject}: ${name} is ${state}. `, prose([failure, advice].filter(Boolean).join(' '))]);
}

function problemsOf(overview, queues) {
  const troubled = overview.status.backlogs
    .filter(({ feature, state }) => !['jobs', 'route'].includes(feature) && ['stuck', 'failing'].includes(state));
  return [
    overview.failure && problem(CRITICAL, ['This store is not being served: ', prose(overview.failure)]),
    ...subscribersOf(overview.status).flatMap((subscriber) => [...subscriberProblems(subscriber)]),
    ...blockagesOf(overview.status).map(blockageProblem),
    ...eventProblems(overview, queues),
    ...queues.flatMap((queue) => [...queueProblems(queue)]),
    ...troubled.map(backlogProblem),
    overview.reload_refused && problem(WARNING, RELOAD_REFUSED),
  ].filter(Boolean).sort((a, b) => a.severity.rank - b.severity.rank);
}

const problemList = (problems) => h('ul', {}, problems.map(({ severity, text, action }) =>
  h('li', {}, badge(severity.label, severity.tone), h('p', {}, text), action)));

export function problemsCard(overview, queues) {
  const problems = problemsOf(overview, queues);
  if (problems.length === 0) return h('p', { class: 'banner good' }, 'Nothing needs attention.');
  const rest = problems.slice(SHOWN_PROBLEMS);
  return h('section', { class: 'card problems', 'aria-label': 'Problems' }, problemList(problems.slice(0, SHOWN_PROBLEMS)),
    rest.length > 0 && h('details', {}, h('summary', {}, counted(rest.length, 'more problem')), problemList(rest)));
}
