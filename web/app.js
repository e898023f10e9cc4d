// Navigation and polling. A view is a function of the address's query that returns
// {elements, load?(), update(overview, loaded), destroy?()}.

import { get, session } from './api.js';
import { signIn } from './dialogs.js';
import { h, patch } from './dom.js';
import { auditView, deadView, eventsView, jobsView, queuesView } from './lists.js';
import { overviewView } from './overview.js';

const REFRESH_MS = 2500;
const VIEWS = [
  { name: 'overview', title: 'Overview', make: overviewView },
  { name: 'dead', title: 'Dead letters', make: deadView },
  { name: 'events', title: 'Events', make: eventsView },
  { name: 'jobs', title: 'Jobs', make: jobsView },
  { name: 'queues', title: 'Queues', make: queuesView },
  { name: 'audit', title: 'Audit', make: auditView },
];

const main = document.querySelector('main');
let view;
let timer;
let latestRefresh = 0;

/** Old numbers must not look current: with any trouble the view is dimmed. */
function showTrouble(text) {
  const banner = document.getElementById('trouble');
  patch(banner, text && new Text(text));
  banner.hidden = !text;
  main.classList.toggle('stale', Boolean(text));
}

function showPrincipal(principal) {
  session.principal = principal;
  document.getElementById('principal').textContent =
    principal ? `${principal.name} · ${principal.role}` : '';
  document.getElementById('account').textContent = session.token ? 'Sign out' : 'Sign in';
}

function requireSignIn() {
  session.token = '';
  showPrincipal(null);
  main.hidden = true;
  showTrouble('Sign in to see this dashboard.');
  if (!document.querySelector('dialog')) signIn();
}

async function refresh() {
  clearTimeout(timer);
  const turn = ++latestRefresh;
  const [overview, loaded] = await Promise.allSettled([get('overview'), view.load?.()]);
  if (turn !== latestRefresh) return;
  const error = overview.reason ?? loaded.reason;
  if (error?.status === 401) {
    requireSignIn();
    return;
  }
  timer = setTimeout(refresh, document.hidden ? 10 * REFRESH_MS : REFRESH_MS);
  main.hidden = false;
  showTrouble(error?.message ?? overview.value.error);
  if (overview.value) showPrincipal(overview.value.principal);
  if (!error) view.update(overview.value, loaded.value);
  if (main.ariaBusy === 'true') performance.measure('view', 'navigate');
  main.ariaBusy = 'false';
}

function navigate(event) {
  performance.mark('navigate');
  const [name, query] = location.hash.slice(1).split('?');
  const chosen = VIEWS.find((each) => each.name === name) ?? VIEWS[0];
  patch(document.querySelector('nav'), VIEWS.map((each) =>
    h('a', { href: `#${each.name}`, 'aria-current': each === chosen && 'page' }, each.title)));
  document.title = `${chosen.title} – Postrider`;
  view?.destroy?.();
  view = chosen.make(new URLSearchParams(query));
  const heading = h('h1', { tabindex: '-1' }, chosen.title);
  main.ariaBusy = 'true';
  main.replaceChildren(heading, ...view.elements);
  if (event) heading.focus();
  refresh();
}

function signOut() {
  session.token = '';
  location.reload();
}

document.getElementById('account').addEventListener('click', () => (session.token ? signOut() : signIn()));
document.addEventListener('visibilitychange', refresh);
window.addEventListener('refresh', refresh);
window.addEventListener('hashchange', navigate);
navigate();
