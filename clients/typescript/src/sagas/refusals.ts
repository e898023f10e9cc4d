/** Stores a step's refusal, and gives it its class again. */

import { Refused } from "../errors.js";
import { parseStored } from "../json.js";
import { type Entry, jsonOf, StepFailed } from "./values.js";

const MAX_REFUSAL_BYTES = 4096;

interface StoredRefusal {
  code: string;
  /** The names of its class and of those that it extends, up to Refused. */
  types: string[];
  fields: Record<string, unknown>;
}

const storedTypes = new WeakMap<object, readonly string[]>();
const extendsClass = (kind: unknown, value: unknown) => Function.prototype[Symbol.hasInstance].call(kind, value);

// A replay does not run the code that has thrown, and JavaScript cannot look a class up by its name. So a restored
// refusal meets its class in `instanceof`, and gets that class's methods there.
Object.defineProperty(Refused, Symbol.hasInstance, {
  value(this: typeof Refused, value: object): boolean {
    if (extendsClass(this, value)) return true;
    if (!storedTypes.get(value)?.includes(this.name)) return false;
    Object.setPrototypeOf(value, this.prototype);
    return true;
  },
});

function typesOf(error: Refused): string[] {
  const types: string[] = [];
  const parentOf = (value: object) => Object.getPrototypeOf(value) as object;
  for (let each = parentOf(error); extendsClass(Refused, each); each = parentOf(each)) {
    types.push(each.constructor.name);
  }
  return [...(storedTypes.get(error) ?? types)];
}

export const isSubclass = (error: Refused) => typesOf(error).length > 0;

/** Keeps those of its fields that JSON can hold and that fit. */
export function refusalJson(error: Refused, code: string): string {
  const stored: StoredRefusal = { code, types: typesOf(error), fields: {} };
  for (const [name, value] of Object.entries(error)) {
    try {
      const bytes = Buffer.byteLength(jsonOf("A refusal", [stored, name, value]));
      if (name !== "code" && bytes <= MAX_REFUSAL_BYTES) stored.fields[name] = value;
    } catch {
      continue;
    }
  }
  return jsonOf("A refusal", stored);
}

/** What a step rejects with that has not succeeded. */
export function errorOf({ name, status, code }: Entry, refusal = "null", failure = "{}"): Refused {
  const stored = parseStored(refusal) as StoredRefusal | null;
  const { type, message } = JSON.parse(failure) as { type?: string; message?: string };
  if (stored?.code !== code) return status === "failed" ? new StepFailed(code, name, type, message) : new Refused(code);
  const error = Object.assign(new Refused(code), stored.fields);
  storedTypes.set(error, stored.types);
  return error;
}
