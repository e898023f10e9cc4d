// The list of schedules, and the page of one schedule with its last jobs.

import { get } from './api.js';
import { changeButton, pauseButton } from './dialogs.js';
import {
  badge, card, facts, h, heading, jobLink, jobsLink, link, patch, queueLink, table, timeColumn, utc,
} from './dom.js';
import { jobColumns, statusBadge } from './jobs.js';
import { pagedView } from './paging.js';

function runInWords({ inserted, job_id: job, event_id: event }) {
  if (inserted === false) return `Nothing was enqueued, because job ${job} has the schedule's unique key.`;
  return job ? `Enqueued job ${job}.` : `Wrote event ${event}.`;
}

const scheduleButtons = ({ schedule, paused_at: paused }) => [
  changeButton('Run', 'schedule', schedule, 'It runs once now. The regular runs are not affected.', { describe: runInWords }),
  pauseButton('schedule', schedule, paused, 'It does not run until you resume it.'),
];

const lastJob = ({ last_job_id: id, last_job_status: status, last_job_code: code }) => (id && status
  ? [jobLink(id, statusBadge({ status })), code && status !== 'completed' && ` ${code}`] : null);

export const schedulesView = pagedView({
  path: 'schedules',
  parameters: { page: true },
  links: ['First page', 'Next page'],
  fields: [{ label: 'Name contains', name: 'name' }],
  columns: [
    ['Schedule', (row) => link(`#schedules/${encodeURIComponent(row.schedule)}`, row.schedule)],
    ['Job or event', 'type'],
    ['State', (row) => badge(row.state)],
    ['Cron', (row) => [row.cron, ' ', h('span', { class: 'muted' }, row.time_zone)]],
    timeColumn('Next', 'next_slot_at'),
    timeColumn('Last', 'last_slot_at'),
    ['Last job', lastJob],
    ['Actions', scheduleButtons, 'end'],
  ],
});

function schedulePage(schedule, status) {
  const name = schedule.schedule;
  const empty = schedule.search?.cut === 'timeout' ? 'None are among the newest jobs.' : 'No job of this schedule is stored.';
  return [
    heading(name, badge(schedule.state), scheduleButtons(schedule)),
    card('Details', facts([
      [schedule.job ? 'Job' : 'Event', schedule.type],
      ['Queue', schedule.queue && queueLink(schedule.queue)],
      ['Cron', schedule.cron],
      ['Time zone', schedule.time_zone],
      ['Next run', utc(schedule.next_slot_at)],
      ['Last run', utc(schedule.last_slot_at)],
      ['Paused', utc(schedule.paused_at)],
    ])),
    card('Last jobs', table('Last jobs', jobColumns(status), schedule.jobs, empty),
      h('p', { class: 'note toolbar middle' }, jobsLink({ schedule: name }, 'Show all its jobs'),
        jobsLink({ schedule: name, status: 'failed' }, 'Show its failed jobs'))),
  ];
}

export function scheduleView(name) {
  const stack = h('div', { class: 'stack' });
  return {
    elements: [stack],
    load: () => get(`schedules/${encodeURIComponent(name)}`, { scan_timeout: '500ms' }),
    update: ({ status }, schedule) => patch(stack, schedulePage(schedule, status)),
  };
}
