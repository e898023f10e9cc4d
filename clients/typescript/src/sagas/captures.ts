/**
 * Finds undos that share a loop's variable, as those in `for (var i = 0; …)` do. A closure sees the last value of a
 * variable, so they would all undo the same item. Only the inspector of this process can read a closure's variables.
 * That opens no port, but takes time, so it is done only before a compensation.
 */

import type { Session } from "node:inspector";
import { runInThisContext } from "node:vm";
import type { Code } from "./values.js";

type Values = Map<string, unknown>;

interface Capture {
  step: string;
  undo: Code;
  /** What the undo saw when the function reached its step. */
  values: Values;
}

interface Answer {
  result?: { objectId?: string };
  internalProperties?: { name: string; value?: { objectId?: string } }[];
}

const SLOT = "postrider.closure";
const SLOT_IN_SOURCE = `globalThis[Symbol.for("${SLOT}")]`;
const OUTER_SCOPE = /^(Module|Script|Global)/;
const COMMENT_OR_STRING = /\/\/.*|\/\*[^]*?\*\/|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`(?:\\[^]|[^`\\])*`/g;
const PLACEHOLDER = /\$\{[^}]*/g;
const PROPERTY = /(?<!\.)\.\s*[\p{ID_Continue}$]+|[{,]\s*[\p{ID_Continue}$]+\s*:/gu;
const NAME = /[\p{ID_Continue}$]+/gu;

/** Only an undo whose code serves several steps is judged, so a variable can be assigned again outside of loops. */
export class Captures {
  private readonly bySource = new Map<string, Capture[]>();
  private session: Session | undefined;

  constructor(undos: readonly Code[]) {
    const seen = new Set<string>();
    for (const source of Array.from(new Set(undos), String)) {
      if (seen.has(source)) this.bySource.set(source, []);
      seen.add(source);
    }
  }

  /** Returns false if no code is repeated, or if the runtime has no inspector. */
  open(): boolean {
    if (this.bySource.size === 0) return false;
    try {
      // eslint-disable-next-line @typescript-eslint/no-require-imports -- The module throws where there is no inspector.
      const session = new (require("node:inspector") as { Session: typeof Session }).Session();
      session.connect();
      this.session = session;
      return true;
    } catch {
      return false;
    }
  }

  close(): void {
    this.session?.disconnect();
  }

  add(step: string, undo: Code): void {
    this.bySource.get(String(undo))?.push({ step, undo, values: this.valuesOf(undo) });
  }

  /** Finds a variable that differed between two steps, and in which both undos now see the same, later value. */
  findShared(): { step: string; variable: string } | undefined {
    for (const captures of this.bySource.values()) {
      for (const [at, { step, undo, values }] of captures.entries()) {
        const next = captures[at + 1];
        for (const [variable, then] of values) {
          if (!next || Object.is(then, next.values.get(variable))) continue;
          const now = this.valuesOf(undo).get(variable);
          if (Object.is(now, then)) continue;
          if (Object.is(now, this.valuesOf(next.undo).get(variable))) return { step, variable };
        }
      }
    }
    return undefined;
  }

  private valuesOf(undo: Code): Values {
    const code = String(undo).replace(COMMENT_OR_STRING, (text) =>
      (text.startsWith("`") ? (text.match(PLACEHOLDER) ?? []).join(" ") : " "));
    const names = new Set(code.replace(PROPERTY, " ").match(NAME));
    const outermostFirst = this.scopesOf(undo).filter(({ description }) => !OUTER_SCOPE.test(description)).reverse();
    return new Map(outermostFirst.flatMap(({ object }) => Object.entries(object)).filter(([name]) => names.has(name)));
  }

  private scopesOf(undo: Code): { description: string; object: object }[] {
    // The inspector evaluates in the main context, which under Jest is not that of this module.
    const main = runInThisContext("globalThis") as Record<symbol, unknown>;
    const slot = Symbol.for(SLOT);
    try {
      main[slot] = undo;
      const objectId = this.post("Runtime.evaluate", { expression: SLOT_IN_SOURCE }).result?.objectId;
      const scopes = this.post("Runtime.getProperties", { objectId, ownProperties: true })
        .internalProperties?.find(({ name }) => name === "[[Scopes]]")?.value?.objectId;
      if (!scopes) return []; // A bound function has none.
      main[slot] = [];
      this.post("Runtime.callFunctionOn",
        { objectId: scopes, functionDeclaration: `function () { ${SLOT_IN_SOURCE} = this; }` });
      return Array.from(main[slot] as ArrayLike<{ description: string; object: object }>);
    } finally {
      Reflect.deleteProperty(main, slot);
    }
  }

  /** A session within the thread answers at once. */
  private post(method: string, parameters: object): Answer {
    let answer: Answer | undefined;
    this.session?.post(method, parameters, (_, result) => (answer = result));
    return answer ?? {};
  }
}
