/** The calls that start the program, with a database in a file. */

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import Sqlite from "better-sqlite3";
import { emit, migrate, Worker } from "postrider";

test("a worker takes the database URL before its options", async () => {
  const folder = mkdtempSync(join(tmpdir(), "postrider-url-"));
  const url = `sqlite:${join(folder, "app.db")}`;
  await migrate(url);
  const db = new Sqlite(url.slice("sqlite:".length));
  try {
    const stop = new AbortController();
    const worker = new Worker().job("invoice", () => stop.abort(), { on: "order.placed" });
    await worker.subscribe(url);
    assert.match(JSON.stringify(db.prepare("SELECT * FROM outbox_stored_routes").all()), /subscriber\.invoice/);
    await db.transaction(() => emit(db, "order.placed", {}))();
    await worker.work(url, { signal: stop.signal });
    assert.deepEqual(db.prepare("SELECT job, status FROM outbox_deliveries").raw().all(), [["invoice", "completed"]]);
    await assert.rejects(worker.work(url, { queue: "mail" } as object), /Use queues/);
    await assert.rejects(worker.receive(url, { consumr: "billing" } as object), /Use consumer/);
  } finally {
    db.close();
    rmSync(folder, { recursive: true });
  }
});
