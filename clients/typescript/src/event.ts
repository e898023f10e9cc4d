import { AsyncLocalStorage } from "node:async_hooks";
import { createHash, randomUUID } from "node:crypto";
import { parse } from "./json.js";

export const JSON_TYPE = "application/json";

/** The entity that an event belongs to. Its events are delivered in order. */
export interface Aggregate {
  type: string;
  id: string;
}

/** An event as a consumer sees it. The type of the payload is not checked. */
export class Event<Payload = unknown> {
  #body: string | Uint8Array;
  #payload: Payload | undefined;

  constructor(
    readonly id: string,
    readonly type: string,
    body: string | Uint8Array,
    readonly headers: Record<string, string>,
    readonly aggregate?: Aggregate,
    readonly contentType: string = JSON_TYPE,
  ) {
    this.#body = body;
  }

  get body(): Uint8Array {
    return typeof this.#body === "string" ? Buffer.from(this.#body) : this.#body;
  }

  get text(): string {
    return typeof this.#body === "string" ? this.#body : Buffer.from(this.#body).toString();
  }

  /** The body, parsed as JSON. An empty body is null. */
  get payload(): Payload {
    return (this.#payload ??= parse(this.text || "null") as Payload);
  }
}

const CAUSE_HEADER = "postrider-cause";

/** The event of the running handler. What the handler writes inherits its trace context. */
export const currentEvent = new AsyncLocalStorage<Event>();

/** Whether the work that `event` causes inherits anything from it. */
export const isInherited = ({ headers, aggregate }: Event) =>
  Boolean(aggregate ?? headers.traceparent ?? headers[CAUSE_HEADER]);

/** The aggregate that the running handler's jobs and sagas inherit, so that `postrider erase` finds them. */
export function currentCause(): string | undefined {
  const event = currentEvent.getStore();
  return event?.aggregate ? `${event.aggregate.type}/${event.aggregate.id}` : event?.headers[CAUSE_HEADER];
}

export function addCause({ headers }: Event): void {
  const cause = currentCause();
  if (cause) headers[CAUSE_HEADER] ??= cause;
}

export function traceHeaders({ traceparent, tracestate }: Record<string, string>): Record<string, string> {
  return { ...(traceparent && { traceparent }), ...(tracestate && { tracestate }) };
}

/** The hash that docs/reference/sql-contracts.md defines. */
export function contentHash(event: Event, withHeaders: boolean): Uint8Array {
  const part = (text: string) => `${Buffer.byteLength(text)}:${text}`;
  const headers = withHeaders ? Object.entries(event.headers) : [];
  headers.sort(([left], [right]) => Buffer.compare(Buffer.from(left), Buffer.from(right)));
  const { aggregate, body } = event;
  return createHash("sha256")
    .update(part(event.type) + (aggregate ? part(aggregate.type) + part(aggregate.id) : "-"))
    .update([event.contentType, String(headers.length), ...headers.flat()].map(part).join(""))
    .update(`${body.length}:`)
    .update(body)
    .digest();
}

let lastTick = 0;

/** A UUIDv7 with a counter below the millisecond, so that jobs sort in the order of writing. */
export function newId(): string {
  lastTick = Math.max(lastTick + 1, Date.now() * 1024);
  const time = Math.floor(lastTick / 1024).toString(16).padStart(12, "0");
  const counter = (lastTick % 1024).toString(16).padStart(3, "0");
  return `${time.slice(0, 8)}-${time.slice(8)}-7${counter}${randomUUID().slice(18)}`;
}

/** `Webhook` of the package standardwebhooks. */
export interface Verifier {
  verify(body: Uint8Array, headers: Record<string, string>, options: { jsonParse: boolean }): unknown;
}

/** Returns the event in a request of an HTTP route, or throws the verifier's error. Pass the body unparsed. */
export function verifyWebhook<Payload = unknown>(
  verifier: Verifier,
  headers: Iterable<[string, string]> | Record<string, string | string[] | undefined>,
  body: string | Uint8Array,
): Event<Payload> {
  const entries = Symbol.iterator in headers ? [...(headers as Iterable<[string, string]>)] : Object.entries(headers);
  const raw = Object.fromEntries(entries.map(([name, value]) => [name.toLowerCase(), String(value ?? "")]));
  verifier.verify(Buffer.from(body), raw, { jsonParse: false });
  const unescape = (value: string) =>
    value.replace(/(%[0-9a-f]{2})+/gi, (run) => Buffer.from(run.replaceAll("%", ""), "hex").toString());
  const decoded = Object.fromEntries(
    Object.entries(raw).map(([name, value]) => [name, /^(baggage|tracestate)$/.test(name) ? value : unescape(value)]),
  );
  const { "postrider-aggregate-type": type, "postrider-aggregate-id": id } = decoded;
  const aggregate = type && id ? { type, id } : undefined;
  return new Event(
    raw["webhook-id"] ?? "", decoded["postrider-type"] ?? "", body, decoded, aggregate, decoded["content-type"] ?? "");
}
