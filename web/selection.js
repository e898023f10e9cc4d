// The checkboxes of a list whose rows have an `id`.

import { button } from './dialogs.js';
import { h } from './dom.js';

/** Call `sync` after each update of `list`. A row that has left the list is no longer selected. */
export function selection(list, onChange) {
  let selected = new Set();
  const boxes = () => [...list.querySelectorAll('input[type=checkbox]')];
  const sync = () => {
    selected = new Set(boxes().map((box) => box.value).filter((id) => selected.has(id)));
    for (const box of boxes()) box.checked = selected.has(box.value);
  };
  const toggle = ({ target }) => {
    if (!selected.delete(target.value)) selected.add(target.value);
    onChange();
  };
  const togglePage = () => {
    selected = new Set(selected.size > 0 ? [] : boxes().map((box) => box.value));
    sync();
    onChange();
  };
  return {
    column: ['Select', ({ id }) => h('input', { type: 'checkbox', value: id, 'aria-label': `Select ${id}`, change: toggle }), 'select'],
    pageButton: () => button(selected.size > 0 ? 'Select none' : 'Select this page', '', togglePage),
    has: (id) => selected.has(id),
    ids: () => [...selected],
    sync,
  };
}
