/** Finds and starts the `postrider` program. */

import { type ChildProcessByStdio, spawn } from "node:child_process";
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

/**
 * URLs are passed in `variables`, because other users of the host can read a command line. The child gets its own
 * process group, so that Ctrl-C reaches only the application.
 * @internal
 */
export function start(words: string[], names: Names, variables: Record<string, string | undefined>) {
  const [program, ...leading] = findProgram();
  const [command = "", ...rest] = words;
  const options = (["schema", "prefix"] as const).flatMap((name) => (names[name] ? [`--${name}=${names[name]}`] : []));
  const env = { ...process.env, ...Object.fromEntries(Object.entries(variables).filter(([, value]) => value)) };
  warnOfSharedSqlite(env.POSTRIDER_STORE);
  // On Windows, a detached child has no console to write to, and SIGTERM would kill it while handlers still run.
  const isWindows = process.platform === "win32";
  const child = spawn(program, [...leading, ...command.split(" "), ...options, ...rest], {
    env,
    stdio: ["pipe", "pipe", isWindows ? "pipe" : "inherit"],
    detached: true,
    windowsHide: true,
  }) as ChildProcessByStdio<Writable, Readable, Readable | null>;
  child.stderr?.pipe(process.stderr, { end: false });
  const exitCode = new Promise<number | string>((resolve, reject) => {
    child.on("close", (code, signal) => resolve(code ?? String(signal)));
    child.on("error", (cause) => {
      // The other words can hold a secret, and an error prints its cause's fields.
      if (leading.length > 0) Reflect.deleteProperty(cause, "spawnargs");
      reject(new ProgramError(`Cannot start the program ${program}. ${howToGetTheProgram()}`, { cause }));
    });
  });
  const advice = " If POSTRIDER starts a container, it needs -i, and -e for each variable, such as POSTRIDER_STORE.";
  return {
    child,
    exitCode,
    hurry: () => void (isWindows || child.kill("SIGTERM")),
    failure: (code: number | string) =>
      new ProgramError(`postrider ${command} failed with ${code}.${leading.length > 0 ? advice : ""}`),
  };
}
