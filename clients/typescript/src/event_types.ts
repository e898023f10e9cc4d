/** Definitions of events, and their codecs. See docs/events/typed.md. */

import { types } from "node:util";
import { type Event, JSON_TYPE } from "./event.js";
import type { NameIfChanged } from "./jobs.js";
import { InvalidPayload, type Json } from "./json.js";
import { checkFunction, checkOptions } from "./options.js";
import { type AnySchema, checkSchema, readPayload, type StandardSchema, writePayload } from "./payloads.js";
import { OUTCOME, textOf, typeName } from "./reasons.js";
import { checkNames } from "./statements.js";

/** Turns a payload into the bytes of an event, and back. */
export interface Codec<Input, Output = Input> {
  readonly contentType: string;
  encode(payload: Input): Uint8Array;
  /** An error counts as `invalid_payload`, unless it is `Retry` or `Fail`. */
  decode(body: Uint8Array): Output | PromiseLike<Output>;
}

export interface EventTypeOptions<Input> {
  /** Returns the entity that the event belongs to. An aggregate in the call replaces it. */
  aggregate?: (payload: Input) => { type: string; id: string | number | bigint } | undefined;
}

/** What {@link defineEvent} returns. `Input` is the payload that is emitted, and `Output` the one that is handled. */
export interface EventType<Input, Output = Input> extends Readonly<EventTypeOptions<Input>> {
  readonly type: string;
  readonly codec: Codec<Input, Output>;
  /** Rejects with {@link InvalidPayload} for an event of another type, and for a payload that does not fit. */
  decode(event: Event): Promise<Output>;
}

/** If a handler lets it pass, the job or message waits for a worker that can read it. */
class Undecodable extends InvalidPayload {
  [OUTCOME](): object {
    return { outcome: "fail", code: "invalid_payload", detail: textOf(this.message), isUnreadable: true };
  }
}

/** The default codec, which a codec that encrypts or compresses can wrap. */
export function jsonCodec<Input, Output>(schema: StandardSchema<Input, Output>): Codec<Input, Output>;
export function jsonCodec<Payload = unknown>(): Codec<Payload, Json<Payload>>;
export function jsonCodec(schema?: AnySchema): Codec<unknown> {
  checkSchema(schema);
  return {
    contentType: JSON_TYPE,
    encode: (payload) => Buffer.from(writePayload(schema, payload)),
    decode: (body) => readPayload(schema, new TextDecoder("utf-8", { fatal: true }).decode(body)),
  };
}

/**
 * Ties the type of an event to the type of its payload and to a codec. Pass the result in place of the type to `emit`
 * and to `Worker.message`. A `schema` works as that of a job does.
 */
export function defineEvent<Input, Output>(
  type: string, options: EventTypeOptions<Input> & { schema: StandardSchema<Input, Output>; codec?: undefined },
): EventType<Input, Output>;
export function defineEvent<Input, Output = Input>(
  type: string, options: EventTypeOptions<Input> & { codec: Codec<Input, Output>; schema?: undefined },
): EventType<Input, Output>;
export function defineEvent<Payload = void>(
  type: NameIfChanged<Payload>, options?: EventTypeOptions<Payload>): EventType<Payload, Json<Payload>>;
export function defineEvent<Payload = void>(type: string, options?: EventTypeOptions<Payload>): EventType<Payload>;
export function defineEvent(
  type: string, options: EventTypeOptions<unknown> & { schema?: StandardSchema; codec?: Codec<unknown> } = {},
): EventType<unknown> {
  checkOptions(options, ["schema", "codec", "aggregate"]);
  const { schema, codec = jsonCodec(schema as StandardSchema), aggregate } = options;
  if (schema && options.codec) throw new TypeError("Give either schema or codec. A codec can wrap jsonCodec(schema).");
  checkNames({ type: type ?? "", "codec.contentType": codec.contentType ?? "" });
  if (type.includes("*")) throw new RangeError("A definition names one event type, so it must not contain *.");
  for (const name of ["encode", "decode"] as const) checkFunction(`codec.${name}`, codec[name]);
  if (aggregate !== undefined) checkFunction("aggregate", aggregate);
  return { type, codec, aggregate, decode: (event) => decodeEvent(type, codec, event) };
}

export function encodeEvent({ codec }: EventType<never, unknown>, payload: unknown): Uint8Array {
  const body: unknown = codec.encode(payload as never);
  if (types.isUint8Array(body)) return body;
  if (types.isPromise(body)) body.catch(() => undefined);
  throw new TypeError("A codec's encode must return a Uint8Array, and cannot be asynchronous.");
}

async function decodeEvent(type: string, codec: Codec<unknown>, event: Event): Promise<unknown> {
  if (event.type !== type) throw new Undecodable(`the event does not have the type ${type}`);
  try {
    return await codec.decode(event.body);
  } catch (cause) {
    if (typeof cause === "object" && cause !== null && OUTCOME in cause) throw cause;
    const reason = cause instanceof InvalidPayload ? cause.message : `the codec has thrown ${typeName(cause)}`;
    throw new Undecodable(reason, { cause });
  }
}
