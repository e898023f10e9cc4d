// Navigation and updates: the overview is pushed by a stream, or polled while there is none; lists
// are polled. A view is a function of the address's query that returns
// {elements, load?(), update(overview, loaded), unfinished?(), changed?(), destroy?()}. An address
// such as #events/ID shows the `detail` view, which gets the id first and has its own heading.

import { get, openStore, session, subscribe } from './api.js';
import { deadView, deliveriesView } from './deliveries.js';
import { signIn } from './dialogs.js';
import { h, patch, subscriberNames, visible } from './dom.js';
import { eventView, eventsView } from './events.js';
import { jobView } from './job.js';
import { jobsView } from './jobs.js';
import { auditView, inboxView } from './lists.js';
import { overviewView, usesEvents } from './overview.js';
import { queueView, queuesView } from './queues.js';
import { replaysView } from './replays.js';
import { routeView, routesView } from './routes.js';
import { sagasView } from './sagas.js';
import { scheduleView, schedulesView } from './schedules.js';
import { storesView } from './stores.js';

const REFRESH_MS = 2500;
const VIEWS = [
  { name: 'overview', title: 'Overview', make: overviewView },
  { name: 'jobs', title: 'Jobs', make: jobsView, detail: jobView },
  { name: 'queues', title: 'Queues', make: queuesView, detail: queueView },
  { name: 'schedules', title: 'Schedules', make: schedulesView, detail: scheduleView },
  { name: 'events', title: 'Events', make: eventsView, detail: eventView },
  { name: 'routes', title: 'Routes', make: routesView, detail: routeView },
  { name: 'deliveries', title: 'Deliveries', make: deliveriesView, under: 'routes' },
  { name: 'replays', title: 'Replays', make: replaysView, under: 'routes' },
  { name: 'dead', title: 'Dead letters', make: deadView },
  { name: 'inbox', title: 'Inbox', make: inboxView },
  { name: 'sagas', title: 'Sagas', make: sagasView },
  { name: 'audit', title: 'Audit', make: auditView },
];
const STORES = { name: 'stores', title: 'Stores', make: storesView };

const main = document.querySelector('main');
let listsStores = false; // The process has many stores, and none is open.
let view;
let timer;
let latestRefresh = 0;
let stream; // {controller, overview}
let searchedJobs; // their names while the search box finds jobs, and otherwise null
let redraw; // with another overview; absent until the view has loaded

/** Old numbers must not look current: with any trouble the view is dimmed. */
function showTrouble(text) {
  const banner = document.getElementById('trouble');
  patch(banner, text && new Text(visible(text)));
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

/** The search box finds jobs on the pages about jobs, and everywhere if there are no events. */
function aimSearch(status) {
  const findsJobs = /^#(jobs|queues|schedules)\b/.test(location.hash)
    || (status && !usesEvents(status) && !location.hash.startsWith('#events'));
  const { find } = document.getElementById('search').elements;
  searchedJobs = findsJobs ? status?.jobs.map(({ job }) => job.toLowerCase()) ?? [] : null;
  find.ariaLabel = findsJobs ? 'Find a job' : 'Find an event';
  find.placeholder = findsJobs ? `Find a job by id, name or ${session.mayOperate ? 'a value in its payload' : 'key'}`
    : `Find an event by aggregate, id, seq${session.mayOperate ? ', type or header value' : ' or type'}`;
  if (listsStores) Object.assign(find, { ariaLabel: 'Find a store', placeholder: 'Find a store by name' });
}

function addressOfSearch(text) {
  if (listsStores) return `#stores?${new URLSearchParams({ name: text })}`;
  if (!searchedJobs) return `#events?${new URLSearchParams({ search: text, jobs: 'shown' })}`;
  if (/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text)) return `#jobs/${text}`;
  const other = session.mayOperate ? 'payload_contains' : 'key';
  const field = searchedJobs.some((name) => name.includes(text.toLowerCase())) ? 'name' : other;
  return `#jobs?${new URLSearchParams({ [field]: text })}`;
}

function keepStreaming() {
  if (stream || document.hidden) return;
  const own = { controller: new AbortController() };
  const receive = (overview) => {
    own.overview = overview;
    redraw?.(overview);
  };
  // The next poll reports why it ended.
  const ended = () => {
    own.controller.abort();
    if (stream === own) stream = null;
  };
  stream = own;
  subscribe('overview', receive, own.controller).then(ended, ended);
}

/** After a change or a sign-in, what was pushed is out of date. A hidden tab holds no connection. */
function restart() {
  stream?.controller.abort();
  stream = null;
  refresh();
}

async function refresh() {
  clearTimeout(timer);
  const turn = ++latestRefresh;
  const [overview, loaded] = await Promise.allSettled([stream?.overview ?? get('overview'), view.load?.()]);
  if (turn !== latestRefresh) return;
  if (overview.value && Boolean(overview.value.stores) !== listsStores) {
    listsStores = !listsStores;
    navigate();
    return;
  }
  redraw = null;
  const error = overview.reason ?? loaded.reason;
  if (error?.status === 401) {
    requireSignIn();
    return;
  }
  const pause = document.hidden ? 10 * REFRESH_MS : REFRESH_MS;
  timer = setTimeout(refresh, !error && view.unfinished?.() ? 0 : pause);
  main.hidden = false;
  if (overview.value) showPrincipal(overview.value.principal);
  if (error) {
    const lacksItem = error.status === 404 && !overview.reason;
    showTrouble(lacksItem ? 'Nothing was found with this id. It may have been purged.' : error.message);
  } else {
    redraw = (latest) => {
      showTrouble(latest.error);
      aimSearch(latest.status);
      for (const { route, name } of latest.status?.subscribers ?? []) subscriberNames.set(route, name);
      view.update(latest, loaded.value);
    };
    redraw(stream?.overview ?? overview.value);
    keepStreaming();
  }
  if (main.ariaBusy === 'true') performance.measure('view', 'navigate');
  main.ariaBusy = 'false';
}

/** The link of `postrider dashboard` has its token in the fragment, which must not stay in the address. */
function takeTokenFromAddress() {
  const [, token] = location.hash.match(/^#token=(\w+)$/) ?? [];
  if (!token) return;
  session.token = token;
  history.replaceState(null, '', '#overview');
  document.querySelector('dialog')?.close();
  stream?.controller.abort();
  stream = null;
}

function navigate(event) {
  takeTokenFromAddress();
  performance.mark('navigate');
  const [, name, id, query] = location.hash.match(/^#?([^/?]*)\/?([^?]*)\??(.*)/);
  const chosen = listsStores ? STORES : VIEWS.find((each) => each.name === name) ?? VIEWS[0];
  const subject = chosen.detail && new URLSearchParams(`id=${id}`).get('id');
  patch(document.querySelector('nav'), VIEWS.filter((each) => !each.under && !listsStores).map((each) =>
    h('a', { href: `#${each.name}`, 'aria-current': each.name === (chosen.under ?? chosen.name) && 'page' }, each.title)));
  document.title = visible([subject, chosen.title, openStore, 'Postrider'].filter(Boolean).join(' – '));
  redraw = null;
  view?.destroy?.();
  view = subject ? chosen.detail(subject, new URLSearchParams(query)) : chosen.make(new URLSearchParams(query));
  const first = subject
    ? h('a', { class: 'back muted', href: `#${chosen.name}` }, `← ${chosen.title}`)
    : h('h1', {}, chosen.title);
  main.ariaBusy = 'true';
  main.replaceChildren(first, ...view.elements, h('p', { class: 'empty loading', role: 'status' }, 'Loading…'));
  if (event) main.focus({ preventScroll: true });
  if (event) window.scrollTo(0, 0);
  refresh();
}

function search(event) {
  event.preventDefault();
  const { find } = event.target.elements;
  location.hash = addressOfSearch(find.value.trim());
  find.value = '';
}

function signOut() {
  session.token = '';
  location.reload();
}

document.getElementById('store').hidden = !openStore;
document.querySelector('#store strong').textContent = visible(openStore ?? '');
document.getElementById('account').addEventListener('click', () => (session.token ? signOut() : signIn()));
document.getElementById('search').addEventListener('submit', search);
document.addEventListener('visibilitychange', restart);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', refresh);
window.addEventListener('refresh', () => {
  view.changed?.();
  restart();
});
window.addEventListener('hashchange', navigate);
navigate();
