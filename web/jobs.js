// The list of jobs: the states, the search, and the actions on a selection or on everything that matches.

import { get, post, refreshNow, session, whoAmI } from './api.js';
import { button } from './dialogs.js';
import { ago, badge, counted, h, jobLink, number, patch, queueLink, table, utc } from './dom.js';
import { addressWith, filterForm, filterInWords, filterOf, givenOf, timeFields } from './fields.js';
import { changeJobsButton, changesFor, jobButtons } from './job_actions.js';
import { causesCard } from './job_causes.js';
import { isSearching, pager, searchProgress, searchStep } from './paging.js';
import { selection } from './selection.js';

const FIELDS = [
  { label: 'Name contains', name: 'name' },
  { label: 'Job', name: 'job', onlyIfSet: true },
  { label: 'Schedule', name: 'schedule', onlyIfSet: true },
  { label: 'Queue', name: 'queue' },
  { label: 'Status', name: 'status', hidden: true },
  { label: 'Payload contains', name: 'payload_contains', secret: true },
  { label: 'Error contains', name: 'error_contains', secret: true },
  { label: 'Cause', name: 'cause', secret: true, onlyIfSet: true },
  { label: 'Key', name: 'key', hint: 'unique or serial key' },
  { label: 'Failure code', name: 'code' },
  ...timeFields('Changed'),
];
// `sums` names the counts of the status sample that make up a state. A large table has estimates of the sampled ones.
const STATES = [
  { title: 'Pending', status: 'pending', sums: ['due', 'delayed'] },
  { title: 'Running', status: 'running', sums: ['dispatched'] },
  { title: 'Failed', status: 'failed', sums: ['failed'], tone: 'bad' },
  { title: 'Completed', status: 'completed', sums: ['completed'], sampled: true },
  { title: 'Cancelled', status: 'cancelled', sums: ['cancelled'], sampled: true },
  { title: 'Discarded', status: 'discarded', sums: ['discarded'], sampled: true },
];
const ANY_STATE = { title: 'All', status: '', sums: STATES.flatMap(({ sums }) => sums), sampled: true };
const FINAL_STATUSES = ['completed', 'cancelled', 'discarded'];
const SEARCH_STEP = '3s'; // An operator's search writes one audit record for each step.
const CHEAP_POLL_MS = 500;

export const subjectOf = (job) =>
  [job.event_type !== job.job && job.event_type, job.aggregate].filter(Boolean).join(' · ') || null;

export function statusBadge({ status, attempts }) {
  if (status === 'pending' && attempts > 0) return badge('retrying', 'warn');
  return badge(status === 'dispatched' ? 'running' : status);
}

const twoLines = (first, second, kind = '') =>
  [h('div', { class: 'line' }, first), second && h('div', { class: `line muted ${kind}`, title: second }, second)];

function jobCell(job) {
  const keys = [subjectOf(job), job.unique_key, job.serial_key].filter(Boolean).join(' · ');
  return twoLines([jobLink(job.id, job.job), keys && ` · ${keys}`], job.payload_preview ?? job.id, 'mono');
}

function statusCell(job) {
  const progress = job.status === 'dispatched' && job.percent != null && `${job.percent}% done`;
  const failures = job.attempts > 0 && counted(job.attempts, 'failure');
  return twoLines(statusBadge(job), progress || (job.holds_up ? 'holds up its key' : failures));
}

function errorCell({ status, failure_code: code, failure_detail: detail, error_message: message }) {
  if (!code || status === 'completed') return null;
  const kind = detail ? `${code} (${detail})` : code;
  return message ? twoLines(h('span', { title: message }, message), kind) : twoLines(kind);
}

function timeCell(job, now) {
  const [what, at] = [['ended', job.finished_at], ['started', job.status === 'dispatched' && job.dispatched_at],
    ['due', job.available_at]].find(([, value]) => value);
  return h('span', { title: utc(at) }, `${what} ${ago(at, now)}`);
}

export const jobColumns = (status) => [
  ['Job', jobCell, 'wide'],
  ['Queue', (job) => queueLink(job.queue)],
  ['Status', statusCell],
  ['Last error', errorCell, 'wide'],
  ['Time', (job) => timeCell(job, status?.sampled_at), 'muted'],
  ['Action', (job) => jobButtons(job), 'end'],
];

/** Updates the rows from `known`, and reads by id those that have left the filter or the page. Purged jobs are dropped. */
async function withCurrentStates(found, known) {
  const byId = new Map([...found.jobs.filter(({ status }) => FINAL_STATUSES.includes(status)), ...known].map((job) => [job.id, job]));
  const ids = found.jobs.map(({ id }) => id).filter((id) => !byId.has(id)).join();
  for (const job of ids ? (await get('jobs', { ids })).jobs : []) byId.set(job.id, job);
  const jobs = found.jobs.filter(({ id }) => byId.has(id)).map((old) => {
    const job = byId.get(old.id);
    const hasSameError = ['delivery_id', 'attempts', 'failure_code'].every((key) => job[key] === old[key]);
    return { ...old, ...job, error_message: hasSameError ? old.error_message : null };
  });
  return { ...found, jobs };
}

/**
 * An operator's list has payloads and errors, and each reading of these is audited. So it is read
 * once and keeps its rows, of which a poll only updates the state. A viewer's list follows the poll.
 */
function jobSearch(filter, after) {
  const isSecret = FIELDS.some(({ name, secret }) => secret && filter[name]);
  const read = (ask, path) => (page) => ask(path, { ...filter, scan_timeout: SEARCH_STEP, ...page });
  const readStates = read(get, 'jobs');
  const readTexts = (page) => read(post, 'jobs/search')(page).catch((error) => {
    if (isSecret || error.status === 401) throw error;
    return readStates(page); // The database role may be unable to write the audit log.
  });
  let state = {};

  async function next({ found, frozen }) {
    await whoAmI();
    if (isSecret && !session.mayOperate) {
      throw new Error('Only an operator can search payloads and errors. Sign in as one, or clear the filter.');
    }
    if (!found || isSearching(found)) {
      const page = await searchStep(found, 'jobs', after, session.mayOperate ? readTexts : readStates);
      return { found: page, frozen: isSecret || frozen || isSearching(page) };
    }
    if (frozen) return { found: await withCurrentStates(found, []), frozen };
    const began = performance.now();
    const fresh = await searchStep(null, 'jobs', after, readStates);
    if (isSearching(fresh)) return { found, frozen: true };
    const slow = performance.now() - began > CHEAP_POLL_MS && Object.values(filter).some(Boolean);
    if (!session.mayOperate) return { found: fresh, frozen: slow };
    if (found.jobs.length === 0 && fresh.jobs.length > 0) return next({});
    const outdated = String(fresh.jobs.map(({ id }) => id)) !== String(found.jobs.map(({ id }) => id));
    return { found: await withCurrentStates(found, fresh.jobs), frozen: slow, outdated };
  }
  async function load() {
    const before = state;
    const result = await next(before);
    // The count reads thousands of jobs, so a poll does not repeat it.
    if (filter.status === 'failed' && !after && result.found.jobs.length > 0) {
      result.causes = before.causes ?? await (session.mayOperate ? readTexts : readStates)({ by_cause: true });
    }
    if (state === before) state = result;
    return result;
  }
  return { load, changed: () => { state = {}; }, unfinished: () => isSearching(state.found) };
}

/** The sample counts jobs by queue and name, so under any other filter the states have no counts. */
function stateLinks(filter, sample) {
  const { status: chosen, queue, job, name, ...others } = filter;
  const rows = !Object.values(others).some(Boolean) && sample?.jobs.filter((row) => (!queue || row.queue === queue)
    && (!job || row.job === job) && row.job.toLowerCase().includes(name.toLowerCase()));
  function total({ sums, sampled, tone }) {
    const count = rows.flatMap((row) => sums.map((key) => row[key])).reduce((sum, each) => sum + each, 0);
    const isEstimate = sampled && sample.estimated;
    const text = isEstimate ? `≈${count.toLocaleString('en', { notation: 'compact' })}` : number(count);
    return h('strong', { class: count ? tone : 'muted', title: isEstimate && `about ${number(count)}` }, text);
  }
  return [ANY_STATE, ...STATES].map((state) => h('a', {
    href: addressWith({ ...filter, cause: '', status: state.status }),
    'aria-current': state.status === (chosen === 'dispatched' ? 'running' : chosen) && 'true',
  }, h('span', {}, state.title), rows && total(state)));
}

/** The summary names the filters that apply, so that a folded form hides none. */
function foldedForm(form, filter) {
  const applied = FIELDS.filter(({ name, hidden }) => !hidden && filter[name])
    .map(({ label, name }) => [` · ${label} `, h('strong', {}, filter[name])]);
  return h('details', { class: 'filters' }, h('summary', {}, 'Filters', applied), form);
}

export function jobsView(query) {
  const filter = filterOf(FIELDS, query);
  const after = query.get('after');
  const fields = FIELDS.filter(({ name, onlyIfSet }) => !onlyIfSet || filter[name]);
  const states = h('div', { class: 'states', role: 'group', 'aria-label': 'States' }, stateLinks(filter));
  const actions = h('div', { class: 'toolbar middle', role: 'status' });
  const causes = h('div', { class: 'stack' });
  const list = h('section', { class: 'card' });
  const pages = h('div', { class: 'pager' });
  const selected = selection(list, showActions);
  let shown;
  let edited = false;

  function selectionButtons(jobs) {
    const scope = `${jobs.length} selected`;
    const details = h('p', {}, 'Only the rows that you selected are changed.');
    return changesFor(jobs.map(({ status }) => status)).map((change) =>
      changeJobsButton(change, scope, () => ({ ids: selected.ids() }), details));
  }
  function filterButtons({ jobs, next }) {
    const seen = next || after ? null : jobs.map(({ status }) => status);
    const given = givenOf(filter);
    const target = Object.keys(given).length > 0 ? given : { all: true };
    const named = fields.filter(({ name }) => given[name] || ['queue', 'status'].includes(name));
    return changesFor(filter.status ? [filter.status] : seen).map((change) =>
      changeJobsButton(change, 'all matching', () => target, filterInWords(named, filter), edited));
  }
  function showActions() {
    if (!shown) return;
    const { found, frozen, outdated } = shown;
    const jobs = found.jobs.filter(({ id }) => selected.has(id));
    const note = (outdated && 'Other jobs match by now.') || (frozen && 'This search does not repeat itself.');
    patch(actions,
      found.jobs.length > 0 && [selected.pageButton(), jobs.length > 0 ? selectionButtons(jobs) : filterButtons(found)],
      edited && jobs.length === 0 && h('span', { class: 'muted' }, 'Apply the filter first.'),
      isSearching(found) ? searchProgress(found, found.jobs, 'job') : note
        && [h('span', { class: 'muted push' }, note), button('Refresh', '', refreshNow)]);
  }
  const form = filterForm(fields, filter, (differs) => {
    edited = differs;
    showActions();
  });

  function update({ status }, loaded) {
    const { jobs, next } = loaded.found;
    const searching = isSearching(loaded.found);
    shown = loaded;
    for (const { name } of fields.filter(({ secret }) => secret)) {
      Object.assign(form.elements[name], { disabled: !session.mayOperate, placeholder: session.mayOperate ? '' : 'for operators' });
    }
    patch(states, stateLinks(filter, status));
    patch(causes, loaded.causes && causesCard(loaded.causes, filter));
    patch(list, table('Jobs', [selected.column, ...jobColumns(status)], jobs, searching ? 'No match so far.' : 'No jobs found.'));
    selected.sync();
    patch(pages, searching ? [] : pager(filter, after, jobs.length, next));
    showActions();
  }
  return { elements: [states, foldedForm(form, filter), causes, actions, list, pages], ...jobSearch(filter, after), update };
}
