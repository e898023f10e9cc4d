// The list of schedules.

import { get } from './api.js';
import { changeButton, pauseButton } from './dialogs.js';
import { badge, h, patch, table, timeColumn } from './dom.js';
import { localPage } from './paging.js';

const COLUMNS = [
  ['Schedule', 'schedule'],
  ['State', (row) => badge(row.state)],
  ['Cron', 'cron'],
  ['Time zone', 'time_zone'],
  timeColumn('Next', 'next_slot_at'),
  timeColumn('Last', 'last_slot_at'),
  ['Actions', (row) => [
    changeButton('Run', 'schedule', row.schedule, 'It runs once now. The regular runs are not affected.'),
    pauseButton('schedule', row.schedule, row.paused_at, 'It does not run until you resume it.'),
  ], 'end'],
];

export function schedulesView(query) {
  const list = h('section', { class: 'card' });
  return {
    elements: [list],
    load: () => get('schedules'),
    update(overview, schedules) {
      const { rows, pager } = localPage(schedules, query, 'schedules');
      patch(list, table('Schedules', COLUMNS, rows, 'There are no schedules.'), pager);
    },
  };
}
