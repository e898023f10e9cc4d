// Failed jobs grouped by cause. Each group leads to its jobs, which can be retried or discarded together.

import { refreshNow } from './api.js';
import { button } from './dialogs.js';
import { card, counted, facts, h, jobLink, jobsLink, number, table } from './dom.js';
import { givenOf } from './fields.js';
import { causeButtons } from './job_actions.js';

const SHOWN_CAUSES = 10;

const kindOf = ({ failure_code: code, failure_detail: detail }) => (detail ? `${code} (${detail})` : code);

/** A viewer's groups have no `cause`, because it depends on messages that only operators may read. */
const columns = (filter) => [
  ['Failed', ({ cause, jobs }) => (cause ? jobsLink({ ...filter, cause }, counted(jobs, 'job')) : counted(jobs, 'job'))],
  ['Name', 'job'],
  ['Cause', (row) => [row.error_message, h('div', { class: row.error_message && 'muted' }, kindOf(row))], 'wrap sentence'],
  ['Example', (row) => jobLink(row.example_id, 'Newest job')],
  ['Action', (row) => row.cause && causeButtons({ ...givenOf(filter), cause: row.cause },
    facts([['Job', row.job], ['Failure', kindOf(row)], ['Message', row.error_message]])), 'end'],
];

export function causesCard({ causes, matched, next }, filter) {
  const rest = causes.slice(SHOWN_CAUSES);
  const unlisted = matched - causes.reduce((sum, { jobs }) => sum + jobs, 0);
  return card('Causes', h('div', { class: 'corner' }, button('Count again', '', refreshNow)),
    table('Causes', columns(filter), causes.slice(0, SHOWN_CAUSES), 'No failed job was counted.'),
    rest.length > 0 && h('details', {}, h('summary', { class: 'note' }, counted(rest.length, 'more cause')),
      table('More causes', columns(filter), rest)),
    unlisted > 0 && h('p', { class: 'note muted' }, `The rarest causes are left out (${counted(unlisted, 'job')}).`),
    next && h('p', { class: 'note warn' },
      `Only the newest ${number(matched)} failed jobs were counted. A retry or a discard also includes the older jobs of its cause.`));
}
