import { existsSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { ProgramError } from "./errors.js";

const PROGRAM = "program/bin/postrider";
const WORD = /(?:"[^"]*"|'[^']*'|[^ \t\r\n"'])+/g;
const QUOTED = /(["'])(.*?)\1/gs;

/** Where the package can be. A bundler moves this code, so those above the main script are tried too. */
function* packageFolders(): Generator<string> {
  if (typeof __dirname === "string") yield dirname(__dirname);
  if (!process.argv[1]) return;
  for (let path = resolve(process.argv[1]); path !== dirname(path); path = dirname(path)) {
    yield join(dirname(path), "node_modules/postrider");
  }
}

/** Quotes keep a word together. A backslash is an ordinary character, so that a path of Windows needs no escapes. */
function splitCommand(value: string): [string, ...string[]] {
  const [program, ...rest] = (value.match(WORD) ?? []).map((word) => word.replace(QUOTED, "$2"));
  if (!program || /["']/.test(value.replace(WORD, ""))) {
    throw new ProgramError("POSTRIDER must be a path or a command. Start it with a program, and close each quote.");
  }
  return [program, ...rest];
}

/**
 * Looks in the variable POSTRIDER, then in the package, and then leaves it to the PATH.
 * Unless the variable names a file, it is a command.
 */
export function findProgram(): [string, ...string[]] {
  const value = process.env.POSTRIDER;
  if (value) return existsSync(value) && statSync(value).isFile() ? [value] : splitCommand(value);
  return [[...packageFolders()].map((folder) => join(folder, PROGRAM)).find(existsSync) ?? "postrider"];
}
