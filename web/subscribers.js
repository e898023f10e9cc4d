// Subscribers, and the failed jobs that hold up the other jobs of their keys.

import { get, post, session } from './api.js';
import { deadButtons } from './deliveries.js';
import { changeButton } from './dialogs.js';
import {
  ago, badge, card, countColumn, counted, duration, facts, h, jobLink, jobsLink, number, queueLink, routeLink, table, tile,
} from './dom.js';
import { errorLine, errorOf, errorsButton } from './errors.js';
import { jobButtons, retryNowButton } from './job_actions.js';

const QUOTED_ERRORS = 3;
const MAX_MESSAGE_LENGTH = 300;

export const subscribersOf = (status) => status?.subscribers ?? [];
export const blockagesOf = (status) => status?.blocked_keys ?? [];

/** `name` is that of its route, or its own. A route of that name comes first, as on the command line. */
export const findSubscriber = (status, name) => subscribersOf(status).find(({ route }) => route === name)
  ?? (status?.routes.some(({ route }) => route === name) ? undefined : subscribersOf(status).find((each) => each.name === name));

/** How long the oldest due item of a route or a queue has waited that no failed job holds up. */
export const readyAge = (row, all) => ('oldest_ready_age_ms' in row ? row.oldest_ready_age_ms : row[all]);

export function subscriberBadge(status, { route, state, unattended }) {
  const isHalted = blockagesOf(status).some((each) => each.route === route && each.cause === 'dead_letter');
  if (state === 'absent') return badge(state, unattended ? 'bad' : 'warn');
  if (state === 'failing') return badge('has failures', 'warn');
  if (state === 'blocked') return badge(state, isHalted ? 'bad' : 'warn');
  return state === 'behind' ? badge(state, 'bad') : badge(state);
}

export function subscriberPauseButton({ name, route, state }) {
  const [verb, text] = state === 'paused' ? ['Resume', 'It continues within seconds.']
    : ['Pause', 'Within seconds, no more of its jobs start. Other subscribers continue.'];
  return changeButton(verb, 'subscriber', name, text, { resource: `routes/${encodeURIComponent(route)}` });
}

export const subscribersCard = (status) => subscribersOf(status).length > 0 && card('Subscribers', table('Subscribers', [
  ['Subscriber', (row) => routeLink(row.route)],
  ['State', (row) => subscriberBadge(status, row)],
  ['Types', (row) => row.types.join(', '), 'wrap'],
  ['Workers', (row) => row.workers && h('span', { class: row.unattended && 'bad' }, number(row.workers.length)), 'end'],
  countColumn('Ready', 'ready'),
  countColumn('Blocked', 'blocked', 'warn'),
  countColumn('Dead', 'failed', 'bad'),
  ['Behind', (row) => duration(row.lag_ms), 'end'],
  ['Action', subscriberPauseButton, 'end'],
], subscribersOf(status)));

export const subscriberTiles = (subscriber) => h('div', { class: 'tiles' },
  tile('Behind', duration(subscriber.lag_ms ?? 0), `${number(subscriber.ready)} ready, ${number(subscriber.delayed)} delayed`,
    subscriber.state === 'behind' || subscriber.unattended),
  tile('Blocked keys', number(subscriber.blocked_keys), `with ${counted(subscriber.blocked, 'waiting job')}`,
    subscriber.blocked_keys > 0),
  tile('Workers', subscriber.workers ? number(subscriber.workers.length) : '–', counted(subscriber.running, 'running job'),
    subscriber.unattended),
  tile('Dead letters', number(subscriber.failed), 'that wait for an operator', subscriber.failed > 0));

export const subscriberFacts = ({ name, route, types, queue, workers }) => card('Subscriber', facts([
  ['Types', types.join(', ')],
  ['Queue', queueLink(queue)],
  ['Workers', workers && (workers.join(', ') || 'none')],
  ['Route', route],
  ['Jobs', jobsLink({ job: name }, 'Show its jobs')],
]));

/** A subscriber's own keys begin with its route. */
const keyInWords = ({ route }, { serial_key: key }) => (key.startsWith(`${route}/`) ? key.slice(route.length + 1) : key);
const failureInWords = ({ failure_code: code, failure_detail: detail }) => [code, detail].filter(Boolean).join(': ');
export const jobErrorButton = ({ id }) => errorsButton('View error', `of job ${id}`, `jobs/${id}`);

/** Each reading of an error is audited, so a page reads that of a job once for each failure. */
export function errorQuotes(onLoad) {
  const quotes = new Map();
  return ({ id, delivery_id: row, attempts, failure_code: code }) => {
    const failure = [row, attempts, code].join();
    if (quotes.get(id)?.failure !== failure && session.mayOperate) {
      const quote = { failure };
      quotes.set(id, quote);
      Promise.all([get(`jobs/${id}`), post(`jobs/${id}/errors`)])
        .then(([{ failures }, { errors }]) => { quote.error = errorOf(failures.at(-1), errors); }).then(onLoad, onLoad);
    }
    const error = quotes.get(id)?.error;
    return error?.message && errorLine({ ...error, message: error.message.slice(0, MAX_MESSAGE_LENGTH) });
  };
}

function blockingJob(blockage, job, now, quote) {
  const isDead = blockage.cause === 'dead_letter';
  const next = job.next_attempt_at && Date.parse(job.next_attempt_at) > Date.parse(now)
    ? `The next attempt is ${ago(job.next_attempt_at, now)}.` : 'The next attempt is due or running.';
  return h('li', {}, isDead ? badge('dead') : badge('retrying', 'warn'),
    h('div', { class: 'blocking' },
      h('p', {}, jobLink(job.id, ['A job of ', h('strong', {}, keyInWords(blockage, job))]),
        ` holds up ${counted(job.waiting, 'job')}, the oldest for ${duration(job.oldest_age_ms)}.`),
      quote,
      h('p', { class: 'muted' }, `It failed with ${failureInWords(job).replace(/\.$/, '')}, `,
        `after ${counted(job.attempts, 'attempt')}. `, isDead ? 'Fix the cause and retry it, or discard it.' : next)),
    h('div', { class: 'toolbar' }, jobErrorButton(job),
      isDead ? deadButtons(job.id) : [job.next_attempt_at && retryNowButton(job.id), jobButtons({ ...job, status: 'pending' })]));
}

/** `quoteOf` comes from `errorQuotes`. */
export function blockedCard(status, blockages, quoteOf) {
  const jobs = blockages.flatMap((blockage) => blockage.blocking_jobs.map((job) => [blockage, job]));
  const keys = blockages.reduce((sum, each) => sum + each.keys, 0);
  const least = blockages.every(({ complete }) => complete) ? '' : 'at least ';
  return jobs.length > 0 && h('section', { class: 'card problems' }, h('h2', {}, 'Jobs that hold up others'),
    h('ul', {}, jobs.map(([blockage, job], index) =>
      blockingJob(blockage, job, status.sampled_at, index < QUOTED_ERRORS && quoteOf(job)))),
    keys > jobs.length && h('p', { class: 'note muted' }, `These are ${jobs.length} of ${least}${counted(keys, 'blocked key')}.`));
}
