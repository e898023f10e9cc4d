// Changing many jobs, dead letters or sagas. A dry run counts the rows and names them in batches, and only
// these batches are changed.

import { post } from './api.js';
import { confirmChange, successorsWarning, toast } from './dialogs.js';
import { counted, h, number } from './dom.js';

const sum = (answers, field) => answers.reduce((total, answer) => total + answer[field], 0);
const detailsOf = (answers) => [...new Set(answers.map(({ detail }) => detail).filter(Boolean))].join(' ');

/** One request searches for a few seconds, and then says where to continue. */
async function count(path, selection, noun) {
  const answers = [];
  do {
    toast(`Counting the ${noun}s…${answers.length > 0 ? ` ${number(sum(answers, 'matched'))} so far.` : ''}`);
    answers.push(await post(path, { ...selection, dry_run: true, list_batches: true, after: answers.at(-1)?.next }));
  } while (answers.at(-1).next);
  return answers;
}

let isCounting = false;

/** `change` has the `path`, the texts and the options of the dialog. `question` returns more of them for a count. */
export async function changeCounted(change, noun, selection, details, question = () => ({})) {
  if (isCounting) return;
  isCounting = true;
  const answers = await count(change.path, selection, noun).finally(() => { isCounting = false; });
  const batches = answers.flatMap((answer) => answer.batches);
  const total = batches.reduce((rows, batch) => rows + batch.split(',').length, 0);
  const note = answers[0].message ?? detailsOf(answers);
  toast(total === 0 ? note || change.none : '');
  if (total === 0) return;
  const results = []; // A second try after an error continues with the batch that has failed.
  const act = async (reason) => {
    for (const batch of batches.slice(results.length)) {
      if (results.length > 0) toast(`${change.done} ${number(sum(results, 'changed'))} of ${counted(total, noun)}…`);
      results.push(await post(change.path, { ...selection, batch, yes: true, reason }));
    }
    const changed = sum(results, 'changed');
    const gone = total - sum(results, 'matched');
    return [`${change.done} ${change.showsTotal ? `${number(changed)} of ${counted(total, noun)}` : counted(changed, noun)}.`,
      gone > 0 && `Skipped ${counted(gone, noun)} that changed after the count.`, detailsOf(results)].filter(Boolean).join(' ');
  };
  const title = `${change.verb} ${counted(total, noun)}`;
  const shown = [details, note && h('p', {}, note), successorsWarning(answers)];
  confirmChange({ ...change, title: `${title}?`, details: shown, act, ...question(title) });
}
