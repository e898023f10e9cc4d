/** Finds and starts the `postrider` program. */

import { type ChildProcessByStdio, spawn, spawnSync } from "node:child_process";
import type { Readable, Writable } from "node:stream";
import { ProgramError } from "./errors.js";
import { findProgram } from "./locate.js";

const CONTAINER = "docker run -i --rm -e POSTRIDER_STORE -e POSTRIDER_RECEIVE_FROM postrider:VERSION";

/** Where Postrider's tables are, if not in the default schema without a prefix. */
export interface Names {
  schema?: string;
  prefix?: string;
}

function howToGetTheProgram(): string {
  return process.platform === "linux"
    ? "Install the package for Linux that `make dist` builds, put postrider on the PATH, or set POSTRIDER to its " +
        "path or to a command that runs it."
    : "Postrider's program runs only on Linux. Load the image that `make dist` builds into Docker, and set " +
        `POSTRIDER to \`${CONTAINER}\`. See docs/start/laptop.md.`;
}

function warnOfSharedSqlite(store: string | undefined): void {
  if (process.platform === "linux" || !store?.startsWith("sqlite:")) return;
  process.emitWarning(
    "postrider: SQLite's locks do not reach into a virtual machine, so sharing the file with the program can " +
      "corrupt it. Use PostgreSQL or MySQL, or run the application in the container too.",
    { code: "POSTRIDER_SHARED_SQLITE" },
  );
}

/** URLs are passed in `variables`, because other users of the host can read a command line. */
function invocation(words: string[], names: Names, variables: Record<string, string | undefined>) {
  const [program, ...leading] = findProgram();
  const [command = "", ...rest] = words;
  const options = (["schema", "prefix"] as const).flatMap((name) => (names[name] ? [`--${name}=${names[name]}`] : []));
  const env = { ...process.env, ...Object.fromEntries(Object.entries(variables).filter(([, value]) => value)) };
  warnOfSharedSqlite(env.POSTRIDER_STORE);
  const advice = " If POSTRIDER starts a container, it needs -i, and -e for each variable, such as POSTRIDER_STORE.";
  return {
    program,
    args: [...leading, ...command.split(" "), ...options, ...rest],
    env,
    cannotStart: (cause: Error) => {
      // The other words can hold a secret, and an error prints its cause's fields.
      if (leading.length > 0) Reflect.deleteProperty(cause, "spawnargs");
      return new ProgramError(`Cannot start the program ${program}. ${howToGetTheProgram()}`, { cause });
    },
    failure: (code: number | string, messages: string) => new ProgramError(messages.trim().replace(/\s+/g, " ") ||
      `postrider ${command} failed with ${code}.${leading.length > 0 ? advice : ""}`),
  };
}

/** @internal Blocks while the program runs. Returns false if it had to end the program at the timeout. */
export function runBriefly(command: string, names: Names, store: string, input: string, timeout: number): boolean {
  const { program, args, env, cannotStart, failure } = invocation([command], names, { POSTRIDER_STORE: store });
  const { error, status, signal, stderr } =
    spawnSync(program, args, { env, input, timeout, killSignal: "SIGKILL", encoding: "utf8", windowsHide: true });
  if ((error as NodeJS.ErrnoException | undefined)?.code === "ETIMEDOUT") return false;
  if (error && status === null && signal === null) throw cannotStart(error);
  if (status !== 0) throw failure(status ?? String(signal), stderr);
  return true;
}

/**
 * The child gets its own process group, so that Ctrl-C reaches only the application. With `isQuiet`, its messages go
 * into the error of `failure` instead of to standard error.
 * @internal
 */
export function start(words: string[], names: Names, variables: Record<string, string | undefined>, isQuiet = false) {
  const { program, args, env, cannotStart, failure } = invocation(words, names, variables);
  // On Windows, a detached child has no console to write to, and SIGTERM would kill it while handlers still run.
  const isWindows = process.platform === "win32";
  const child = spawn(program, args, {
    env,
    stdio: ["pipe", "pipe", isWindows || isQuiet ? "pipe" : "inherit"],
    detached: true,
    windowsHide: true,
  }) as ChildProcessByStdio<Writable, Readable, Readable | null>;
  let messages = "";
  if (isQuiet) child.stderr?.on("data", (chunk) => (messages += String(chunk)));
  else child.stderr?.pipe(process.stderr, { end: false });
  const exitCode = new Promise<number | string>((resolve, reject) => {
    child.on("close", (code, signal) => resolve(code ?? String(signal)));
    child.on("error", (cause) => reject(cannotStart(cause)));
  });
  return {
    child,
    exitCode,
    hurry: () => void (isWindows || child.kill("SIGTERM")),
    failure: (code: number | string) => failure(code, messages),
  };
}
