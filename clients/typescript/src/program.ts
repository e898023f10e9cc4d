/** Finds and starts the `postrider` program. */

import { spawn } from "node:child_process";
import { ProgramError } from "./errors.js";
import { findProgram } from "./locate.js";

/** Where Postrider's tables are, if not in the default schema without a prefix. */
export interface Names {
  schema?: string;
  prefix?: string;
}

/**
 * URLs are passed in `variables`, because other users of the host can read a command line. The child gets its own
 * process group, so that Ctrl-C reaches only the application.
 * @internal
 */
export function start(words: string[], names: Names, variables: Record<string, string | undefined>) {
  const program = findProgram();
  const [command = "", ...rest] = words;
  const options = (["schema", "prefix"] as const).flatMap((name) => (names[name] ? [`--${name}=${names[name]}`] : []));
  const env = { ...process.env, ...Object.fromEntries(Object.entries(variables).filter(([, value]) => value)) };
  const child = spawn(program, [command, ...options, ...rest], {
    env,
    stdio: ["pipe", "pipe", "inherit"],
    detached: true,
  });
  const exitCode = new Promise<number | string>((resolve, reject) => {
    child.on("close", (code, signal) => resolve(code ?? String(signal)));
    child.on("error", (cause) => {
      const advice = "Install the package that `make dist` builds, put postrider on the PATH, or set POSTRIDER.";
      reject(new ProgramError(`Cannot start the program ${program}. ${advice}`, { cause }));
    });
  });
  return { child, exitCode };
}
