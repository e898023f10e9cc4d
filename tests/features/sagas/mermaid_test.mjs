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
const mermaid = await load("mermaid/dist/index.js");

// The grammar is lenient: a stray character may split a line into further states without an error.
// So what has been drawn is counted, too.
async function check(text) {
  const { svg, warnings } = await mermaid.render("diagram", text);
  const statements = text.match(/^ {2}(?!class)\S/gm).length;
  assert.deepEqual([svg.match(/ data-ast=/g).length, warnings], [statements, []], text);
}

await check('stateDiagram-v2\n  state "a" as a\n  a --> a: Fault\n');
await assert.rejects(check('stateDiagram-v2\n  state "a" as a\n  a --> a: Fault<"x">; v1\n'));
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
