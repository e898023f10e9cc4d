/** The adapters whose libraries scripts/fetch-orms installs. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { PrismaMariaDb } from "@prisma/adapter-mariadb";
import { PrismaPg } from "@prisma/adapter-pg";
import * as Sentry from "@sentry/node";
import Sqlite from "better-sqlite3";
import createKnex, { type Knex } from "knex";
import { Kysely, MysqlDialect, PostgresDialect, SqliteDialect } from "kysely";
import mysql from "mysql2";
import pg from "pg";
import postgres from "postgres";
import { type Orm, Worker } from "postrider";
import { fromKnex, fromKysely, fromPostgresJs, fromPrisma, fromSequelize, fromTypeOrm } from "postrider/adapters";
import { makeAttempt, runHandler, runJobs } from "postrider/testing";
import { DataTypes, Sequelize } from "sequelize";
import { DataSource } from "typeorm";
import { adapterSuite } from "./adapter_suite.mjs";
import { client, dialect, names, store } from "./database.mjs";
import { PrismaClient } from "./prisma/client.mjs";

const file = store.slice("sqlite:".length);
const url = store.replace(/^mariadb/, "mysql");

const kysely = new Kysely<{ effects: { name: string } }>({
  dialect: {
    postgres: () => new PostgresDialect({
      pool: new pg.Pool({ connectionString: url }).on("connect", (client) => client.on("error", () => {})) }),
    mysql: () => new MysqlDialect({ pool: mysql.createPool(url) as never }),
    sqlite: () => new SqliteDialect({ database: new Sqlite(file, { timeout: 60_000 }) }),
  }[dialect](),
});
adapterSuite("Kysely", fromKysely(kysely), {
  wrap: (tx) => fromKysely(tx),
  transaction: (body) => kysely.transaction().execute(body),
  insert: (tx, name) => tx.insertInto("effects").values({ name }).execute(),
  close: () => kysely.destroy(),
  slots: 4,
});

const knex = createKnex(dialect === "sqlite"
  ? { client: "better-sqlite3", connection: { filename: file }, useNullAsDefault: true }
  : { client: dialect === "postgres" ? "pg" : "mysql2", connection: url });
adapterSuite("knex", fromKnex(knex), {
  wrap: (tx) => fromKnex(tx),
  transaction: (body) => knex.transaction(body),
  insert: (tx, name) => tx("effects").insert({ name }),
  close: () => knex.destroy(),
  afterCommit: (tx, hook) => tx.executionPromise.then(hook, () => undefined),
});

if (dialect !== "sqlite") {
  const source = await new DataSource(dialect === "postgres" ? { type: "postgres", url } : { type: "mysql", url })
    .initialize();
  adapterSuite("TypeORM", fromTypeOrm(source), {
    wrap: (manager) => fromTypeOrm(manager),
    transaction: (body) => source.transaction(body),
    insert: (manager, name) => manager.createQueryBuilder().insert().into("effects", ["name"]).values({ name }).execute(),
    close: () => source.destroy(),
  });

  const sequelize = new Sequelize(url, { logging: false });
  const Effect = sequelize.define("effect", { name: DataTypes.TEXT }, { timestamps: false });
  adapterSuite("Sequelize", fromSequelize(sequelize), {
    wrap: (transaction) => fromSequelize(sequelize, transaction),
    transaction: (body) => sequelize.transaction(body),
    insert: (transaction, name) => Effect.create({ name }, { transaction }),
    close: () => sequelize.close(),
    slots: 4,
    afterCommit: (transaction, hook) => transaction.afterCommit(hook),
  });

  const adapter = dialect === "postgres" ? new PrismaPg({ connectionString: url }) : new PrismaMariaDb(url);
  const prisma = new PrismaClient({ adapter });
  adapterSuite("Prisma", fromPrisma(prisma), {
    wrap: (tx) => fromPrisma(tx),
    transaction: (body) => prisma.$transaction(body, { timeout: 120_000, maxWait: 120_000 }),
    insert: (tx, name) => tx.effects.createMany({ data: [{ name }] }),
    close: () => prisma.$disconnect(),
    slots: 4,
    lacksSavepoints: store.startsWith("mysql"),
  });
}

if (dialect === "postgres") {
  const sql = postgres(url, { transform: postgres.camel });
  adapterSuite("postgres.js", fromPostgresJs(sql), {
    wrap: (tx) => fromPostgresJs(tx),
    transaction: (body) => sql.begin(body),
    insert: (tx, name) => tx`INSERT INTO effects (name) VALUES (${name})`,
    close: () => sql.end(),
  });
}

test("a saga's step fails if knex's own commit has failed", { skip: dialect !== "postgres" }, async (t) => {
  const own = createKnex({ client: "pg", connection: url });
  t.after(() => own.destroy());
  const manually = async (body: (tx: Orm<Knex.Transaction>) => Promise<void>) => {
    const trx = await own.transaction();
    await body(fromKnex(trx)).then(() => trx.commit(), (error) => trx.rollback(error).then(() => Promise.reject(error)));
  };
  const worker = new Worker({ ...names, logger: { warn() {}, error() {} } });
  const saga = worker.saga("lost", manually, (steps) => steps.transaction("a", async ({ native }) => {
    await native.raw("CREATE TEMP TABLE twice (n int UNIQUE DEFERRABLE INITIALLY DEFERRED); INSERT INTO twice VALUES (1), (1)");
  }, { retryDelaysMs: [] }));
  await own.transaction((trx) => client.startSaga(fromKnex(trx), saga, 1));
  await runJobs(worker, fromKnex(own), { advanceMs: 60_000 });
  assert.notEqual((await client.getSaga(fromKnex(own), saga, 1))?.state, "completed");
});

test("Sentry gets each handler's error with the tags and the user of its own attempt", { skip: dialect !== "sqlite" }, async () => {
  const reported: unknown[] = [];
  Sentry.init({
    dsn: "http://key@127.0.0.1/1",
    defaultIntegrations: false,
    transport: () => ({ send: async () => ({}), flush: async () => true }),
    beforeSend(event) {
      reported.push([event.exception?.values?.[0]?.value, event.tags?.job, event.user?.id]);
      return null;
    },
  });
  const worker = new Worker();
  // [sentry]
  worker.use((attempt, next) => Sentry.withIsolationScope((scope) => {
    scope.setTags({ job: attempt.job, queue: attempt.queue, attempt: attempt.number });
    return next();
  }));
  worker.onError((error) => Sentry.captureException(error));
  // [sentry]
  for (const name of ["a", "b"]) {
    worker.job(name, () => {
      if (name === "a") Sentry.setUser({ id: "ada" });
      return Promise.reject(new Error(`${name} is broken`));
    });
  }
  await Promise.allSettled(["a", "b"].map((name) => runHandler(worker, makeAttempt(name))));
  await Sentry.close();
  assert.deepEqual(reported, [["a is broken", "a", "ada"], ["b is broken", "b", undefined]]);
});
