// The client of the admin API. The token lives as long as the tab and travels in a header, so no
// other site can make the browser send it.

const TOKEN_KEY = 'postrider-token';
const READ_TIMEOUT_MS = 30000;
const SILENCE_MS = 10000; // the server writes to a stream every second

/** Which of many stores is open. Opening another loads the page again, so nothing carries over. */
export const openStore = new URLSearchParams(location.search).get('store');
const ROOT = openStore ? `api/v1/stores/${encodeURIComponent(openStore)}` : 'api/v1';

export const session = {
  principal: null,
  get token() { return sessionStorage.getItem(TOKEN_KEY) ?? ''; },
  set token(value) { sessionStorage.setItem(TOKEN_KEY, value); },
  get mayOperate() { return ['operator', 'admin'].includes(this.principal?.role); },
};

const credentials = (token) => (token ? { Authorization: `Bearer ${token}` } : {});

async function request(path, options, token) {
  const headers = { 'Content-Type': 'application/json', ...credentials(token) };
  const response = await fetch(`${ROOT}/${path}`, { ...options, headers }).catch(() => {
    throw new Error('Postrider is not responding.');
  });
  if (response.ok) return response.json();
  const { detail } = await response.json().catch(() => ({ detail: `HTTP ${response.status}` }));
  throw Object.assign(new Error(detail), { status: response.status });
}

const withoutBlanks = (parameters) =>
  Object.fromEntries(Object.entries(parameters).filter(([, value]) => (value ?? '') !== ''));

export function get(path, parameters = {}, token = session.token) {
  const query = new URLSearchParams(withoutBlanks(parameters));
  return request(`${path}?${query}`, { signal: AbortSignal.timeout(READ_TIMEOUT_MS) }, token);
}

/** The first view loads at the same time as the overview, which names the principal. */
export async function whoAmI() {
  session.principal ??= (await get('overview')).principal;
}

const REUSE_MS = 20000;
const recent = new Map();

/** For a request that counts whole tables. Its result is reused for a while, or until a change. */
export async function getSeldom(path) {
  if (!(recent.get(path)?.until > performance.now())) {
    recent.set(path, { result: await get(path), until: performance.now() + REUSE_MS });
  }
  return recent.get(path).result;
}

export function post(path, parameters = {}) {
  const body = JSON.stringify(withoutBlanks(parameters));
  return request(path, { method: 'POST', body }, session.token);
}

/**
 * Passes each server-sent event to `receive`, until the stream ends, falls silent or is aborted by
 * `controller`. `EventSource` cannot send a token.
 */
export async function subscribe(path, receive, controller) {
  const unlessSilent = (promise) => {
    const timer = setTimeout(() => controller.abort(), SILENCE_MS);
    return promise.finally(() => clearTimeout(timer));
  };
  const headers = { Accept: 'text/event-stream', ...credentials(session.token) };
  const response = await unlessSilent(fetch(`${ROOT}/${path}`, { headers, signal: controller.signal }));
  if (!response.ok) return;
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = ''; ;) {
    const { value, done } = await unlessSilent(reader.read());
    if (done) return;
    const events = (rest + value).split('\n\n');
    rest = events.pop();
    for (const event of events.filter((each) => each.startsWith('data:'))) {
      receive(JSON.parse(`\n${event}`.replaceAll('\ndata:', '')));
    }
  }
}

/** Asks the page to load its data again now. */
export function refreshNow() {
  recent.clear();
  window.dispatchEvent(new Event('refresh'));
}
