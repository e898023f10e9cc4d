// The list of jobs, and the page of one job with its timeline.

import { get, post } from './api.js';
import { STATUSES, deadButtons, reasonList } from './deliveries.js';
import { changeButton, confirmChange, excerptButton, operatorButton, payloadButton, resultButton } from './dialogs.js';
import {
  badge, card, countColumn, duration, eventLink, facts, h, heading, isRoute, jobLink, patch, queueLink, routeLink, timeColumn,
  timeline, utc,
} from './dom.js';
import { timeFields } from './fields.js';
import { pagedView } from './paging.js';

const subjectOf = (job) => [job.event_type, job.aggregate].filter(Boolean).join(' · ') || null;
const cancelButton = ({ id, status }) => ['pending', 'dispatched'].includes(status)
  && changeButton('Cancel', 'job', id, 'A waiting job ends now. A running job is asked to stop.');

export const jobsView = pagedView({
  path: 'jobs',
  fields: [{ label: 'Queue', name: 'queue' }, { label: 'Job', name: 'job' },
    { label: 'Status', name: 'status', choices: STATUSES }, ...timeFields('Changed')],
  columns: [
    ['Job', (row) => jobLink(row.id, row.job)],
    ['About', subjectOf],
    ['Queue', 'queue'],
    ['Status', (row) => [badge(row.status), row.status === 'dispatched' && row.percent != null && ` ${row.percent}%`]],
    countColumn('Failed attempts', 'attempts', 'warn'),
    timeColumn('Due', 'available_at'),
    ['Action', cancelButton, 'end'],
  ],
});

function runNowButton({ id }) {
  const act = (reason) => post(`jobs/${id}/reschedule`, { delay: '0s', reason }).then(() => 'The job is due now.');
  return operatorButton('Run now', id, () => confirmChange({
    title: 'Run this job now?', text: 'The next free worker of its queue takes it.', verb: 'Run now', act,
  }));
}

function jobTimeline(job) {
  const failures = [...job.failures].sort((a, b) => a.failed_at.localeCompare(b.failed_at)).map((failure) => ({
    state: 'failed',
    at: failure.failed_at,
    title: `Attempt ${failure.attempt} failed`,
    content: h('p', {}, h('strong', {}, failure.code), failure.detail && ` (${failure.detail})`),
  }));
  const state = { pending: 'waiting', dispatched: 'running' }[job.status] ?? job.status;
  const delayed = job.reasons.some(({ code }) => code === 'delayed' || code === 'retry_scheduled');
  const dead = job.reasons.some(({ code }) => code === 'dead_letter');
  const current = {
    state,
    at: job.finished_at ?? (state === 'running' ? job.dispatched_at : null),
    title: [badge(state), job.worker_name && state !== 'waiting' && ` on ${job.worker_name}`],
    content: [
      job.percent != null && h('progress', { max: '100', value: String(job.percent), 'aria-label': 'Progress' }),
      job.note && h('p', {}, job.note),
      state === 'failed' && !dead
        && h('p', {}, 'It was retried as a new job. ', eventLink(job.event_id, 'Its event shows that job.')),
      reasonList(job.reasons, job),
      h('div', { class: 'toolbar' }, delayed && runNowButton(job), dead && deadButtons(job.id),
        cancelButton(job), job.failures.length > 0 && excerptButton(job.event_id, job.route)),
    ],
  };
  const created = { state: 'done', title: ['Created for ', eventLink(job.event_id, subjectOf(job) ?? job.event_id)] };
  return timeline([created, ...failures, current]);
}

const jobDetails = (job) => facts([
  ['Id', job.id],
  ['Queue', queueLink(job.queue)],
  ['Route', isRoute(job.route) && routeLink(job.route)],
  ['Due', utc(job.available_at)],
  ['Priority', String(job.priority)],
  ['Timeout', duration(job.timeout_ms)],
  ['Retry delays', job.retry_delays_ms.map(duration).join(', ') || 'none'],
  ['Serial key', job.serial_key],
  ['Unique key', job.unique_key],
  ['Worker crashes', job.deaths],
  ['Cancel requested', utc(job.cancel_requested_at)],
]);

export function jobView(id) {
  const stack = h('div', { class: 'stack' });
  return {
    elements: [stack],
    load: () => get(`jobs/${encodeURIComponent(id)}`),
    update: (overview, job) => patch(stack,
      heading([job.job, job.aggregate && ` · ${job.aggregate}`], badge(job.status), payloadButton(job.event_id),
        job.status === 'completed' && resultButton(job.id)),
      h('div', { class: 'columns' },
        card('Timeline', jobTimeline(job)), card('Details', jobDetails(job)))),
  };
}
