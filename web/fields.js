// Filter forms. A list's filter and page are part of its address, so a link shows the same list.
// A field is {label, name, choices?, time?, hint?, hidden?}. The hint of a choice names its blank option.

import { facts, h, visible } from './dom.js';

export const PAGE_ROWS = 50;
export const timeFields = (what) => [
  { label: `${what} since`, name: 'since', time: true },
  { label: `${what} until`, name: 'until', time: true },
];

/** Jobs and sagas have pages of their own, so the lists of events and deliveries leave their rows out. */
export const JOBS_FIELD = { label: 'Jobs and sagas', name: 'jobs', choices: ['shown'], hint: 'hidden' };
export const hidingJobs = ({ jobs, ...filter }) => ({ ...filter, hide_jobs: !jobs && !filter.id });

export const givenOf = (parameters) => Object.fromEntries(Object.entries(parameters).filter(([, value]) => value));
export const addressWith = (parameters) => `${location.hash.split('?')[0]}?${new URLSearchParams(givenOf(parameters))}`;

/** Takes only the view's own fields, so that a link cannot add parameters to a change. */
export const filterOf = (fields, query) =>
  Object.fromEntries(fields.map(({ name }) => [name, query.get(name) ?? '']));

/** The dashboard shows times in UTC, so a time without a zone is in UTC too. A date includes its whole day. */
function withZone(text, name) {
  if (/^\d{4}-\d\d-\d\d$/.test(text)) return `${text} ${name === 'until' ? '23:59:59' : '00:00'}Z`;
  return /^\d{4}-\d\d-\d\d[ T][\d:.]+$/.test(text) ? `${text}Z` : text;
}

export const valuesOf = (fields, form) => Object.fromEntries(fields.map(({ name, time }) => {
  const text = form.elements[name].value.trim();
  return [name, time ? withZone(text, name) : text];
}));

export function control({ label, name, choices, time, hint, hidden }, value) {
  if (hidden) return h('input', { type: 'hidden', name, value });
  if (choices) {
    const options = [...new Set(['', ...choices, value ?? ''])]
      .map((each) => new Option(visible(each) || (hint ?? 'any'), each, false, each === value));
    return h('label', {}, label, h('select', { name }, options));
  }
  const placeholder = time ? '1h, or UTC time' : hint;
  return h('label', {}, label, h('input', { name, value, placeholder, list: time && 'ages', autocomplete: 'off' }));
}

/** `onEdit` is told whether the form differs from the filter that is applied. */
export function filterForm(fields, filter, onEdit) {
  const submit = (event) => {
    event.preventDefault();
    const address = addressWith(valuesOf(fields, form));
    if (address === location.hash) window.dispatchEvent(new Event('hashchange'));
    else location.hash = address;
  };
  const input = () => {
    const typed = valuesOf(fields, form);
    onEdit?.(fields.some(({ name }) => typed[name] !== filter[name]));
  };
  const form = h('form', { class: 'toolbar', role: 'search', submit, input },
    fields.map((field) => control(field, filter[field.name])), h('button', {}, 'Filter'),
    Object.values(filter).some(Boolean) && h('a', { class: 'clear', href: addressWith({}) }, 'Clear'));
  return form;
}

/** Describes the filter. It names what is not restricted, too. */
export const filterInWords = (fields, filter) => facts(fields.map(({ label, name, time, all }) => {
  const value = filter[name];
  if (!value) return [label, all ?? (time ? 'any time' : 'any')];
  return [label, h('strong', {}, time && !/^\d{4}-/.test(value) ? `${value} ago` : value)];
}));
