// The page of one job: why it failed, its payload, and all its attempts.

import { get, post, session, whoAmI } from './api.js';
import { deadButton, reasonList } from './deliveries.js';
import { confirmChange, excerptButton, operatorButton, payloadButton, resultButton } from './dialogs.js';
import {
  badge, card, duration, eventLink, facts, h, heading, isRoute, jobsLink, patch, queueLink, routeLink, timeline, utc,
} from './dom.js';
import { errorLine, errorOf, noErrorText, stackTrace } from './errors.js';
import { jobButtons } from './job_actions.js';
import { statusBadge, subjectOf } from './jobs.js';

const MAX_INLINE_PAYLOAD_BYTES = 16 * 1024;
const MAX_SEARCHED_CHARACTERS = 60;

function runNowButton({ id }) {
  const act = (reason) => post(`jobs/${id}/reschedule`, { delay: '0s', reason }).then(() => 'The job is due now.');
  return operatorButton('Run now', id, () => confirmChange({
    title: 'Run this job now?', text: 'The next free worker of its queue takes it.', verb: 'Run now', act,
  }));
}

const codeOf = ({ code, detail }) => h('p', {}, h('strong', {}, code), detail && ` (${detail})`);
const retriedEntry = { state: 'running', title: 'Retried by an operator' };

function failureEntries(job, errors) {
  return job.failures.flatMap((failure, index) => {
    const error = errorOf(failure, errors);
    const entry = {
      state: 'failed',
      at: failure.failed_at,
      title: `Attempt ${failure.attempt} failed`,
      content: [error ? errorLine(error) : codeOf(failure),
        error?.stack && h('details', {}, h('summary', {}, 'Stack trace'), stackTrace(error))],
    };
    return (job.failures[index + 1] ?? job).generation > failure.generation ? [entry, retriedEntry] : [entry];
  });
}

function jobTimeline(job, errors) {
  const state = { pending: 'waiting', dispatched: 'running' }[job.status] ?? job.status;
  const current = {
    state,
    at: job.finished_at ?? (state === 'running' ? job.dispatched_at : null),
    title: [badge(state), job.worker_name && state !== 'waiting' && ` on ${job.worker_name}`],
    content: [
      job.percent != null && h('progress', { max: '100', value: String(job.percent), 'aria-label': 'Progress' }),
      job.note && h('p', {}, job.note),
      reasonList(job.reasons.filter(({ code }) => code !== 'dead_letter' || job.holds_up), job),
    ],
  };
  const title = isRoute(job.route) ? ['Created for ', eventLink(job.event_id, subjectOf(job) ?? job.event_id)] : 'Enqueued';
  return timeline([{ state: 'done', at: job.created_at, title }, ...failureEntries(job, errors), current]);
}

function errorCard(job, { errors, errorsFault }) {
  const failure = job.failures.at(-1);
  if (!failure || job.status === 'completed') return false;
  const error = errorOf(failure, errors);
  const text = error?.message.split('\n')[0].slice(0, MAX_SEARCHED_CHARACTERS);
  const fault = session.mayOperate ? errorsFault : 'Only an operator can read the message and the stack trace.';
  const missing = fault ? h('p', { class: 'muted' }, fault) : noErrorText();
  return card('Last error', h('div', { class: 'note entry' },
    error ? [errorLine(error), stackTrace(error)] : [codeOf(failure), missing],
    h('div', { class: 'toolbar middle' },
      jobsLink({ job: job.job, status: 'failed' }, `All failed ${job.job} jobs`),
      text && jobsLink({ error_contains: text }, 'Jobs with this message'),
      !error && excerptButton(job.event_id, job.route))));
}

const jobDetails = (job) => facts([
  ['Id', job.id],
  ['Queue', queueLink(job.queue)],
  ['Route', isRoute(job.route) && routeLink(job.route)],
  ['Due', utc(job.available_at)],
  ['Priority', String(job.priority)],
  ['Timeout', duration(job.timeout_ms)],
  ['Retry delays', job.retry_delays_ms.map(duration).join(', ') || 'none'],
  ['Serial key', job.serial_key && jobsLink({ key: job.serial_key }, job.serial_key)],
  ['Unique key', job.unique_key && jobsLink({ key: job.unique_key }, job.unique_key)],
  ['Worker crashes', job.deaths],
  ['Cancel requested', utc(job.cancel_requested_at)],
]);

async function smallPayloadOf({ event_id: id }) {
  const { payload_bytes: bytes } = await get(`events/${id}`);
  return bytes > 0 && bytes <= MAX_INLINE_PAYLOAD_BYTES && (await post(`events/${id}/payload`)).payload;
}

/** Reading a payload or an error is audited, so it is repeated only after a new failure. */
function textsLoader() {
  const texts = {};
  let payloadIsRead = false;
  let lastFailure;
  return async (job) => {
    await whoAmI();
    if (!session.mayOperate) return {};
    if (!payloadIsRead) {
      payloadIsRead = true;
      texts.payload = await smallPayloadOf(job).catch(() => null); // Its button reports the cause.
    }
    if (lastFailure !== job.failures.at(-1)?.dispatch_id) {
      lastFailure = job.failures.at(-1)?.dispatch_id;
      Object.assign(texts, await post(`jobs/${job.id}/errors`).then(
        ({ errors }) => ({ errors, errorsFault: null }), (error) => ({ errorsFault: error.message })));
    }
    return texts;
  };
}

function jobPage(job, texts) {
  const delayed = job.reasons.some(({ code }) => code === 'delayed' || code === 'retry_scheduled');
  return [
    heading([job.job, job.aggregate && ` · ${job.aggregate}`], statusBadge(job),
      !texts.payload && payloadButton(job.event_id), job.status === 'completed' && resultButton(job.id),
      delayed && runNowButton(job), jobButtons(job), job.status === 'failed' && deadButton('Discard', [job.delivery_id])),
    h('div', { class: 'columns' },
      h('div', { class: 'stack' }, errorCard(job, texts), card('Timeline', jobTimeline(job, texts.errors))),
      h('div', { class: 'stack' },
        texts.payload && card('Payload', h('div', { class: 'note' }, h('pre', { tabindex: '0' }, texts.payload))),
        card('Details', jobDetails(job)))),
  ];
}

export function jobView(id) {
  const stack = h('div', { class: 'stack' });
  const loadTexts = textsLoader();
  return {
    elements: [stack],
    async load() {
      const job = await get(`jobs/${encodeURIComponent(id)}`);
      return { job, texts: await loadTexts(job) };
    },
    update: (overview, { job, texts }) => patch(stack, jobPage(job, texts)),
  };
}
