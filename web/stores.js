// The list of stores, which is the first page of a process that serves many.

import { badge, countColumn, counted, duration, h, link, number, patch, prose, table, tile } from './dom.js';
import { localPage } from './paging.js';
import { RELOAD_REFUSED } from './problems.js';

const TONES = { down: 'bad', critical: 'bad', warning: 'warn', ok: 'good' };

/** A store that cannot be counted shows a dash, because a zero would look healthy. */
const ifSampled = ([title, cell, kind]) => [title, (row) => row.sampled_at && cell(row), kind];

const COLUMNS = [
  ['Store', ({ store }) => link(`?${new URLSearchParams({ store })}#overview`, store)],
  ['Health', ({ health }) => badge(health, TONES[health])],
  ['Lag', (row) => duration(row.lag_ms), 'end'],
  ifSampled(countColumn('Backlog', 'backlog')),
  ifSampled(countColumn('Dead letters', 'failed', 'bad')),
  ['Worst problem', ({ problem }) => prose(problem ?? ''), 'wrap sentence'],
];

function tiles(stores) {
  const count = (state) => stores.filter(({ health }) => health === state).length;
  return h('div', { class: 'tiles' },
    tile('Down', number(count('down')), 'not being served', count('down') > 0),
    tile('Critical', number(count('critical')), 'stopped or far behind', count('critical') > 0),
    tile('Warning', number(count('warning')), 'some work has failed'),
    tile('Healthy', number(count('ok')), `of ${counted(stores.length, 'store')}`));
}

export function storesView(query) {
  const content = h('div', { class: 'stack' });
  const wanted = query.get('name') ?? '';
  return {
    elements: [content],
    update({ stores, discovery_error: error, reload_refused: isRefused }) {
      const matching = stores.filter(({ store }) => store.toLowerCase().includes(wanted.toLowerCase()));
      const { rows, pager } = localPage(matching, query, 'stores');
      patch(content,
        error && h('p', { class: 'banner warn' }, 'This list may be out of date: ', prose(error)),
        isRefused && h('p', { class: 'banner warn' }, RELOAD_REFUSED),
        tiles(stores),
        wanted && h('p', {}, `Only names that contain “${wanted}” are shown. `,
          h('a', { class: 'clear', href: '#stores' }, 'Show all')),
        h('section', { class: 'card' }, table('Stores', COLUMNS, rows, 'No store was found.'), pager));
    },
  };
}
