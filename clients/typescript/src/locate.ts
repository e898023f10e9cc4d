import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";

const PROGRAM = "program/bin/postrider";

/** Where the package can be. A bundler moves this code, so those above the main script are tried too. */
function* packageFolders(): Generator<string> {
  if (typeof __dirname === "string") yield dirname(__dirname);
  if (!process.argv[1]) return;
  for (let path = resolve(process.argv[1]); path !== dirname(path); path = dirname(path)) {
    yield join(dirname(path), "node_modules/postrider");
  }
}

/** Looks in the variable POSTRIDER, then in the package, and then leaves it to the PATH. */
export function findProgram(): string {
  if (process.env.POSTRIDER) return process.env.POSTRIDER;
  return [...packageFolders()].map((folder) => join(folder, PROGRAM)).find(existsSync) ?? "postrider";
}
