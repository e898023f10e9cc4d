// Lists that load one page at a time, and say when there is more.

import { get } from './api.js';
import { counted, h, number, patch, table } from './dom.js';
import { PAGE_ROWS, addressWith, filterForm, filterOf } from './fields.js';

/** `links` are the labels of the links to the first and the next page. */
export function pager(filter, after, shown, next, links = ['Newest', 'Older']) {
  const note = shown ? `Only the first ${shown} rows are shown.` : 'Not all rows have been searched.';
  return [
    next && h('span', { class: 'muted' }, note),
    after && h('a', { href: addressWith(filter) }, links[0]),
    next && h('a', { href: addressWith({ ...filter, after: next }) }, links[1]),
  ];
}

/** Pages rows that are already loaded. `name` is the parameter of the address that holds the page. */
export function localPage(all, query, name) {
  const last = Math.max(0, Math.ceil(all.length / PAGE_ROWS) - 1);
  const page = Math.min(Math.max(Number.parseInt(query.get(name), 10) || 0, 0), last);
  const rows = all.slice(page * PAGE_ROWS, (page + 1) * PAGE_ROWS);
  const to = (other, text) =>
    h('a', { href: addressWith({ ...Object.fromEntries(query), [name]: other }), 'aria-label': `${text} of ${name}` }, text);
  const shown = `${number(page * PAGE_ROWS + 1)} to ${number(page * PAGE_ROWS + rows.length)} of ${number(all.length)}`;
  return {
    rows,
    pager: last > 0 && h('div', { class: 'pager note' }, h('span', { class: 'muted' }, shown),
      page > 0 && to(page - 1, 'Previous page'), page < last && to(page + 1, 'Next page')),
  };
}

export const isSearching = (page) => page?.search?.cut === 'timeout';

/** A long search runs in steps. This continues `found`, or begins at `after`, and returns all rows so far. */
export async function searchStep(found, member, after, read) {
  const earlier = isSearching(found) ? found : { [member]: [], next: after };
  const page = await read({ after: earlier.next, limit: PAGE_ROWS - earlier[member].length });
  return { ...page, [member]: [...earlier[member], ...page[member]] };
}

export const searchProgress = ({ search }, rows, noun) => [
  h('progress', { max: '100', value: String(search.percent ?? 0), 'aria-label': 'Search progress' }),
  h('span', { class: 'muted' }, `Searching… ${search.percent ?? 0}% done, ${counted(rows.length, noun)} found.`),
];

/** `request` turns the filter into parameters of the API. */
export const pagedView = ({
  path, member = path, parameters, fields = [], columns, links, request = (filter) => filter,
}) => (query) => {
  const filter = filterOf(fields, query);
  const after = query.get('after');
  const list = h('section', { class: 'card' });
  const pages = h('div', { class: 'pager' });
  return {
    elements: [...(fields.length ? [filterForm(fields, filter)] : []), list, pages],
    load: () => get(path, { ...parameters, ...request(filter), after, limit: PAGE_ROWS }),
    update(overview, page) {
      patch(list, table(member, columns, page[member], page.next ? 'No match so far.' : `No ${member} found.`));
      patch(pages, pager(filter, after, page[member].length, page.next, links));
    },
  };
};
