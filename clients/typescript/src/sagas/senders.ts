/** Checks the arguments of a start, a signal or a cancellation, and returns its statements. */

import { newId } from "../event.js";
import { checkOptions, integerIn } from "../options.js";
import type { Steps } from "../steps.js";
import { CANCEL, type Journal, SIGNAL } from "./journal.js";
import {
  type AnySaga, checkName, checkQueue, derive, idOf, jsonOf, keyText, MAX_VERSION, nameOf, type SagaKey,
  type SendOutcome,
} from "./values.js";

export interface SendOptions {
  /** It is needed only if no worker with the saga's function serves the queue "default". */
  queue?: string;
}

export interface StartOptions extends SendOptions {
  /** By default that of the saga's definition. Without either, the saga's first worker decides. */
  version?: number;
}

export interface SignalOptions extends SendOptions {
  /** A repeated signal with this name and key is dropped. */
  idempotencyKey?: string;
}

export function startSaga(
  journal: Journal, saga: AnySaga, key: SagaKey, input: unknown, options: StartOptions,
): Steps<string> {
  checkOptions(options, ["queue", "version"]);
  const name = nameOf(saga);
  const version = options.version ?? (typeof saga === "string" ? undefined : saga.version);
  return journal.start(name, keyText(key), jsonOf("A saga's input", input), queueOf(saga, options),
    version === undefined ? 0 : integerIn("version", version, 1, MAX_VERSION));
}

export function sendSignal(
  journal: Journal, saga: AnySaga, key: SagaKey, name: string, value: unknown, options: SignalOptions,
): Steps<SendOutcome> {
  checkOptions(options, ["queue", "idempotencyKey"]);
  checkName("A signal's name", name);
  const [id, { idempotencyKey }] = [idOf(saga, key), options];
  const unique = idempotencyKey == null ? newId() : derive(id, name, checkName("idempotencyKey", idempotencyKey, 255));
  const json = jsonOf("A signal", value);
  return journal.send(nameOf(saga), id, [`${SIGNAL}${name}/${unique}`, "open", name, json], queueOf(saga, options));
}

export function cancelSaga(journal: Journal, saga: AnySaga, key: SagaKey, options: SendOptions): Steps<SendOutcome> {
  checkOptions(options, ["queue"]);
  return journal.send(nameOf(saga), idOf(saga, key), [CANCEL, "done", "", "null"], queueOf(saga, options));
}

const queueOf = (saga: AnySaga, { queue }: SendOptions) =>
  checkQueue(queue ?? (typeof saga === "string" ? undefined : saga.queue) ?? "default");
