// Everything that asks or tells: confirmations, payloads, signing in.

import { get, openStore, post, refreshNow, session } from './api.js';
import { counted, h, number, prose, utc, visible } from './dom.js';

const TOAST_MS = 6000;
let toastTimer;

export function toast(text) {
  const element = document.getElementById('toast');
  element.textContent = visible(text);
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => element.replaceChildren(), TOAST_MS);
}

/** A button whose failure is shown. `subject` completes its name for screen readers. */
export function button(label, subject, act, attributes = {}) {
  const click = () => Promise.resolve().then(act).catch((error) => toast(error.message));
  const name = subject && `${label} ${subject}`;
  return h('button', { type: 'button', 'aria-label': name, click, ...attributes }, label);
}

export const operatorButton = (label, subject, act, disabled = false) => button(label, subject, act,
  session.mayOperate ? { disabled } : { disabled: true, title: 'Sign in with an operator token' });

export function openDialog(title, content, { dismiss = 'Close', actions = [], submit } = {}) {
  const dialog = h('dialog', { class: 'card', 'aria-label': title, close: () => dialog.remove() },
    h('form', { class: 'stack', submit }, h('h2', {}, title),
      openStore && h('p', { class: 'muted' }, `Store: ${openStore}`), content,
      h('div', { class: 'toolbar' }, button(dismiss, '', () => dialog.close()), actions)));
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}

/** A dialog with one field, and any further `fields`. It stays open, with the error, until `act` succeeds. */
function ask({ title, text, details, field, type = 'text', verb, danger, act, fields }) {
  const input = h('input', { type, autocomplete: 'off', maxlength: '200' });
  const fault = h('p', { class: 'banner bad', role: 'alert', hidden: true });
  const accept = h('button', { class: danger ? 'primary danger' : 'primary' }, verb);
  const submit = async (event) => {
    event.preventDefault();
    accept.disabled = true;
    try {
      toast(await act(input.value.trim()));
      dialog.close();
      refreshNow();
    } catch (error) {
      Object.assign(fault, { textContent: visible(error.message), hidden: false });
      accept.disabled = false;
    }
  };
  const content = [details, h('p', {}, text), h('label', {}, field, input), fields, fault];
  const dialog = openDialog(title, content, { dismiss: 'Back', actions: [accept], submit });
}

export const confirmChange = (options) => ask({ field: 'Reason, for the audit log', ...options });

/** Warns that a retry is out of order. `answers` are those of its dry runs. */
export function successorsWarning(answers) {
  const found = answers.map(({ successors }) => successors).filter(Boolean);
  if (found.length === 0) return null;
  const sum = (field) => found.reduce((total, each) => total + each[field], 0);
  const count = sum('count');
  const text = count === 0
    ? 'The search for later jobs or events that have already run was cut short. It found none, but a retry may still '
      + 'be out of order.'
    : `${found.every(({ complete }) => complete) ? '' : 'At least '}${number(count)} later `
      + `${count === 1 ? 'job or event of the same key has' : 'jobs or events of the same key have'} already run, `
      + `after ${counted(sum('dead_letters'), 'dead letter')}. A retry runs out of order, and may undo newer work.`;
  return h('p', { class: 'banner warn', role: 'alert' }, text);
}

/** Confirms and posts `<resource>/<verb>`. `describe` puts the response into words. */
export function changeButton(verb, noun, name, text, {
  resource = `${noun}s/${encodeURIComponent(name)}`, describe = ({ message }) => message ?? 'Done.',
} = {}) {
  const act = (reason) => post(`${resource}/${verb.toLowerCase()}`, { reason }).then(describe);
  return operatorButton(verb, `${noun} ${name}`,
    () => confirmChange({ title: `${verb} ${noun} ${name}?`, text, verb: `${verb} ${noun}`, act }));
}

export const pauseButton = (noun, name, paused, consequence) => (paused
  ? changeButton('Resume', noun, name, 'It continues immediately.')
  : changeButton('Pause', noun, name, consequence));

export const signIn = () => ask({
  title: 'Sign in',
  text: prose('Create a token with `postrider token NAME --role operator`. On your own machine, run '
    + '`postrider dashboard` and open the link that it prints.'),
  field: 'Token',
  type: 'password',
  verb: 'Sign in',
  act: async (token) => {
    const { principal } = await get('overview', {}, token);
    session.token = token;
    return `Signed in as ${principal.name}.`;
  },
});

async function showPayload(eventId) {
  const event = await post(`events/${eventId}/payload`);
  openDialog(event.payload_base64 ? 'Payload, in base64' : 'Payload', [
    h('p', { class: 'muted' }, 'This view has been recorded in the audit log.'),
    h('pre', { tabindex: '0' }, event.payload ?? event.payload_base64),
  ]);
}

export const payloadButton = (eventId) => operatorButton('View payload', `of ${eventId}`, () => showPayload(eventId));

async function showResult(jobId) {
  const { result, code } = await post(`jobs/${jobId}/result`);
  const missing = code ? `The result was dropped (${code}).` : 'The job has returned no result, or it has been erased.';
  openDialog('Result', [
    h('p', { class: 'muted' }, 'This view has been recorded in the audit log.'),
    result === null ? h('p', {}, missing) : h('pre', { tabindex: '0' }, result),
  ]);
}

export const resultButton = (jobId) => operatorButton('View result', `of ${jobId}`, () => showResult(jobId));

async function showExcerpts(eventId, route) {
  const { excerpts } = await post(`events/${eventId}/excerpts`);
  const own = excerpts.filter((each) => each.route === route);
  openDialog('Response of the failed attempt', [
    own.map(({ code, failed_at: at, text }) => [h('p', {}, `${code}, at ${utc(at)}`), h('pre', { tabindex: '0' }, text)]),
    own.length === 0 && h('p', {}, prose('No response was kept. Set `keep_excerpts = true` on the route or worker.')),
    h('p', { class: 'muted' }, 'This view has been recorded in the audit log.'),
  ]);
}

export const excerptButton = (eventId, route) =>
  operatorButton('View response', `of ${route} to ${eventId}`, () => showExcerpts(eventId, route));
