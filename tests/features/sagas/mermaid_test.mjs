// Gives every diagram in the golden files of sagas to Mermaid's own parser. Other tests see to it
// that these files are what the program prints.

import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync } from "node:fs";

const SKIPPED = 77;
const golden = new URL("../../golden/", import.meta.url);
const packages = new URL("../../../build/mermaid/", import.meta.url);
const load = async (path) => (await import(new URL(`node_modules/${path}`, packages))).default;

if (!existsSync(new URL("installed", packages))) {
  console.log("Mermaid is not installed; run scripts/fetch-mermaid");
  process.exit(process.env.CI ? 1 : SKIPPED);
}
const { JSDOM } = await load("jsdom/lib/api.js");
globalThis.window = new JSDOM().window;
const mermaid = await load("mermaid/dist/mermaid.esm.min.mjs");

// The grammar is lenient: a stray character may split a line into further states without an error.
// So what the parser has understood is counted, too.
async function check(text) {
  await mermaid.parse(text);
  const { db } = await mermaid.mermaidAPI.getDiagramFromText(text);
  const statements = text.match(/^ {2}\S/gm).length;
  const understood = text.startsWith("sequence")
    ? db.getActorKeys().length + db.getMessages().length
    : db.getRootDoc().length;
  assert.equal(understood, statements, text);
}

await assert.rejects(check('stateDiagram-v2\n  a --> b: Fault<"x">; v1\n'));
await assert.rejects(check("sequenceDiagram\n  participant a\n  a->>a: one; two\n"));

let diagrams = 0;
for (const name of readdirSync(golden).filter((each) => each.startsWith("saga_"))) {
  const text = readFileSync(new URL(name, golden), "utf8");
  for (const diagram of text.match(/^(stateDiagram-v2|sequenceDiagram)\n( {2}.*\n)+/gm) ?? []) {
    console.log(`${++diagrams} ${name}`);
    await check(diagram);
  }
}
assert.ok(diagrams >= 20, "each of the ten states has a graph and a trace");
