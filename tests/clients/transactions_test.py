"""What ordinary application code can do to a transaction, with the actors and drivers of contract_test.py.

After its first effect, a handler runs the `steps` of its payload. `once STEP` applies only to the first attempt.

    write NAME    inserts another effect         sql TEXT     runs a statement
    begin         as the driver's users do       ignore TEXT  runs a statement, and swallows its error
    commit        as the driver's users do       pool [TEXT]  runs a statement on another connection
    rollback      as the driver's users do       checkpoint   saves the checkpoint `saved`
    progress      reports 50 percent             resume       inserts the effect `from CHECKPOINT`, if there is one
    retry         asks for a retry at once       refuse       refuses the saga step
    abort         raises psycopg.Rollback
"""

import os
import subprocess
import unittest

import contract_test
import proxysql
from contract_test import (
    DIALECT,
    DRIVERS,
    KIND,
    LANGUAGE,
    PARTLY_COMMITTED,
    PATIENCE,
    THROWN,
    WORK,
    Actor,
    Fixture,
    Refusal,
    except_in_cpp,
    except_in_java,
)


def setUpModule():
    global db
    contract_test.setUpModule()
    db = contract_test.db


class WithActor(Fixture):
    @classmethod
    def setUpClass(cls):
        cls.actor = Actor(cls.driver)
        cls.addClassCleanup(cls.actor.close)

    def enqueue(self, job, name, steps, max_attempts=2):
        job = "script" if LANGUAGE == "cpp" else job
        saga = {"saga-id": name, "saga-step": "s", "saga-command-id": name, "saga-round": "0", "saga-reply-type": "r"}
        return self.actor("enqueue", job, payload={"name": name, "steps": steps}, max_attempts=max_attempts,
                          headers=saga if job == "action" else {})

    def state_of(self, job_id):
        [(status, code)] = db.sql(f"SELECT status, failure_code FROM @outbox_deliveries WHERE id = '{job_id}'")
        return code if status == "failed" else status

    def count(self, *tables):
        return [db.sql(f"SELECT count(*) FROM {table}")[0][0] for table in tables]


class Transactions(WithActor):
    def test_a_receipt_or_a_step_stands_for_all_of_its_work_or_for_none(self):
        # A case is its steps, and then the job's state and its effects. The first effect is written as "".
        completed, failed = "completed", THROWN
        refused_commit = (failed, []) if DIALECT == "postgres" else (PARTLY_COMMITTED, [""])
        hidden_commit = "sql COMMIT -- which no client recognises"
        cases = {
            "hidden": ([hidden_commit, "once retry", "write b"], *refused_commit),
            "resumed": (["resume", "checkpoint", "progress", "once retry"], completed, [""]),
            "discarded": (["rollback"], failed, []),
        }
        if self.driver == "sql" or LANGUAGE in ("java", "php", "cpp"):  # Their transactions are not wrapped.
            cases["committed"] = (["commit"], *refused_commit)
        else:
            cases["twice"] = (["commit", "write b", "commit"], completed, ["", "b"])
            cases["halfway"] = (["commit", "once retry", "write b"], completed, ["", "b"])
        if LANGUAGE not in ("go", "java", "php", "cpp") and self.driver != "django":
            cases["recovered"] = (["commit", "begin", "write b", "ignore SELECT * FROM missing", "rollback", "write c"],
                                  completed, ["", "c"])
        if self.driver == "asyncpg":  # It has no methods that commit or roll back.
            cases = {name: cases[name] for name in ("hidden", "resumed")}
        if DIALECT == "mysql":
            cases["ddl"] = (["sql DROP TABLE IF EXISTS missing", "write b"], *refused_commit)
            if self.driver == "query_function" or LANGUAGE == "php":  # Its connection is in autocommit mode.
                cases["ddl"] = (cases["ddl"][0], "partly_committed", ["", "b"])
        wrappers = ("effect", "action")
        if LANGUAGE in ("java", "php", "cpp"):
            wrappers = ("effect",)
            del cases["resumed"]
        with self.actor.transaction():
            jobs = {f"{job}.{name}": (self.enqueue(job, f"{job}.{name}", steps), state, effects)
                    for job in wrappers for name, (steps, state, effects) in cases.items()}
            if self.driver not in ("sql", "asyncpg") and "action" in wrappers:
                jobs["refused"] = self.enqueue("action", "refused", ["commit", "refuse"]), completed, []
        self.run_jobs()
        for name, (job_id, state, effects) in jobs.items():
            with self.subTest(name):
                written = [effect.removeprefix(name) for effect in self.effects() if effect.startswith(name)]
                self.assertEqual((self.state_of(job_id), written), (state, effects))
        if "resumed" in cases:
            [(percent,)] = db.sql(f"SELECT percent FROM @outbox_deliveries WHERE id = '{jobs['effect.resumed'][0]}'")
            self.assertEqual(percent, 50)

    def test_a_write_after_the_end_of_the_transaction_does_not_take_effect_twice(self):
        # No client recognises these statements. SQLite also rolls back by itself after some errors.
        end = "sql ROLLBACK TRANSACTION own" if DIALECT == "sqlite" else "sql ROLLBACK AND NO CHAIN"
        commit = "sql COMMIT -- hidden"
        write = "sql INSERT INTO effects (name) VALUES ('{}.late')"
        cases = {"plain": [end, write], "own": [end, "sql BEGIN /* hidden */", write, commit]}
        if LANGUAGE not in ("java", "php", "cpp"):  # Their actors cannot ignore an error.
            if DIALECT == "postgres":
                cases["refused"] = [commit.replace("sql", "ignore", 1), write]
            elif DIALECT == "sqlite":
                cases["implicit"] = ["ignore INSERT OR ROLLBACK INTO effects SELECT * FROM effects", write]
        is_watched = self.driver == "pgx" or (LANGUAGE == "python" and self.driver not in ("psycopg2", "asyncpg"))
        if LANGUAGE == "cpp" or (is_watched and DIALECT != "mysql"):
            cases["thrown"] = [end, write, "once retry"]
        if LANGUAGE == "python" and self.driver in ("sqlite3", "psycopg", "psycopg_async"):
            cases["committed"] = [*cases["own"], "sql SELECT nothing FROM nowhere"]
        with self.actor.transaction():
            jobs = {name: self.enqueue("effect", name, [step.format(name) for step in steps])
                    for name, steps in cases.items()}
            if LANGUAGE not in ("java", "php", "cpp") and self.driver != "preparing":
                for name, last in (("command", []), ("refusal", ["refuse"])):
                    jobs[name] = self.enqueue("action", name, [end, write.format(name), *last])
        self.run_jobs()
        for name, job in jobs.items():
            with self.subTest(name):
                late = self.effects().count(f"{name}.late")
                self.assertLessEqual(late, 1)
                self.assertNotIn(name, self.effects())
                final = THROWN if LANGUAGE in ("java", "php") else PARTLY_COMMITTED
                self.assertIn(self.state_of(job), [final] if late else [final, THROWN])

    @except_in_java
    @except_in_cpp  # app_test has this for the App.
    def test_a_handler_that_throws_right_after_its_rollback_is_retried(self):
        unknown = "ROLLBACK TRANSACTION own" if DIALECT == "sqlite" else "ROLLBACK AND NO CHAIN"
        ends = {"plain": "ROLLBACK", "unknown": unknown}
        with self.actor.transaction():
            jobs = {name: self.enqueue("effect", name, [f"once sql {end}", "once retry"]) for name, end in ends.items()}
        self.run_jobs()
        self.assertEqual({name: self.state_of(job) for name, job in jobs.items()}, dict.fromkeys(ends, "completed"))
        self.assertCountEqual(self.effects(), ends)

    @except_in_java
    @except_in_cpp  # The App opens the transaction, so the user has no code around it.
    def test_an_attempt_fails_even_if_the_code_around_its_transaction_swallows_the_error(self):
        cases = {"again": (["once retry"], "completed", 1), "undone": (["sql ROLLBACK -- hidden"], "exception", 0)}
        if self.driver.startswith("psycopg"):
            cases["aborted"] = (["abort"], "exception", 0)
        wrappers = ("effect",) if self.driver == "preparing" else ("effect", "action")  # A saga step needs a savepoint.
        with self.actor.transaction():
            jobs = {f"{job}.{name}": (self.enqueue(job, f"{job}.{name}", steps, max_attempts=1 + count), state, count)
                    for job in wrappers for name, (steps, state, count) in cases.items()}
        self.run_jobs(ACTOR_SWALLOWS="1")
        self.assertEqual({name: (job, self.state_of(job), self.effects().count(name))
                          for name, (job, *_) in jobs.items()}, jobs)

    def test_a_failed_write_leaves_nothing_in_a_transaction_that_commits(self):
        request = {"aggregate": ["order", "1"], "version": 1}
        self.actor.write("emit", "first", **request)
        self.actor("begin")
        with self.assertRaises(Refusal):
            self.actor("emit", "second", idempotency_key="k", **request)
        self.actor("rollback" if DIALECT == "postgres" else "commit")
        self.assertEqual(self.count("@outbox_events", "@outbox_keys"), [1, 0])

    def test_an_aggregate_needs_a_type_and_an_id(self):
        with self.actor.transaction():
            for aggregate in (["order", None], [None, "1"]):
                with self.subTest(aggregate), self.refused("invalid"):
                    self.actor("emit", "a", aggregate=aggregate)

    def test_a_missing_table_or_function_asks_for_a_migration(self):
        def rename(old, new):
            prefix = contract_test.PREFIX
            db.sql(f"ALTER FUNCTION @{old} RENAME TO {prefix}{new}" if DIALECT == "postgres"
                   else f"ALTER TABLE @{old} RENAME TO {prefix}{new}")

        function = "postrider_enqueue_jobs" if LANGUAGE in ("java", "php", "cpp") else "postrider_enqueue"
        name = function if DIALECT == "postgres" else "outbox_keys"
        rename(name, "absent")
        self.addCleanup(rename, "absent", name)
        with self.refused("schema_outdated"):
            self.actor.write("enqueue", "a", idempotency_key="k")

    if DIALECT == "postgres":
        @except_in_cpp  # It never calls postrider_emit.
        def test_a_call_that_an_older_schema_cannot_serve_asks_for_a_migration(self):
            older = contract_test.Database(f"older_{self.driver}", migrated=False)
            older.cli("migrate", "--to-step=23")
            actor = Actor(self.driver, ACTOR_STORE=older.url)
            self.addCleanup(actor.close)
            with self.refused("schema_outdated"):
                actor.write("emit", "a")
            older.cli("migrate", "--to-step=39")
            with self.refused("schema_outdated"):
                actor.write("enqueue", "a", serial_key="k", on_failed="skip")
            older.cli("migrate")
            actor.write("emit", "a")
            actor.write("enqueue", "a", serial_key="k", on_failed="skip")

        @except_in_cpp  # It never calls postrider_emit.
        def test_emit_follows_the_search_path_to_tables_outside_of_public(self):
            other = contract_test.Database(f"path_{self.driver}")
            other.sql(f"ALTER DATABASE {other.connection.info.dbname} SET search_path = public, {contract_test.SCHEMA}")
            actor = Actor(self.driver, ACTOR_STORE=other.url, ACTOR_SCHEMA="")
            self.addCleanup(actor.close)
            written = actor.write("emit", "a", aggregate=["order", "1"])
            self.assertEqual(other.sql("SELECT id FROM @outbox_events"), [(written,)])

    @except_in_java
    @except_in_cpp  # Its calls block, and a connection belongs to one thread.
    def test_a_write_beside_other_queries_follows_the_transaction(self):
        """`beside` writes while as many other statements run on the connection, and then ends the transaction."""
        if LANGUAGE == "python" and self.driver != "psycopg_async" or LANGUAGE == "go" and KIND != "sqlite":
            return  # These drivers refuse a statement while the rows of another are read.
        writes = [{"write": "emit", "aggregate": ["order", "1"]}, {"write": "emit", "idempotency_key": "e"},
                  {"write": "enqueue", "idempotency_key": "j"}, {"write": "enqueue", "unique_key": "u"}]
        tables = "@outbox_events", "@outbox_deliveries", "@outbox_keys", "effects"
        counts = 0, 1, 2, 8
        for end, expected in (("rollback", [0, 0, 0, 0]), ("commit", [len(counts) + 3, 2, 2, 4 * sum(counts)])):
            for write in writes:
                for queries in counts:
                    self.actor("begin")
                    self.actor("beside", "a", queries=queries, end=end, **write)
                    if LANGUAGE != "typescript":
                        self.actor(end)
            self.assertEqual(self.count(*tables), expected)


class FirstDriver(Transactions):
    def test_a_repeated_unique_key_does_not_block_the_writers_of_other_jobs(self):
        rival = Actor(self.driver)
        self.addCleanup(rival.close)
        first = self.actor.write("enqueue", "a", unique_key="k")
        with self.actor.transaction():
            self.actor("emit", "earlier")
            self.assertEqual(self.actor("enqueue", "a", unique_key="k"), first)
            self.actor("enqueue", "a", unique_key="l")
            rival.write("enqueue", "a", unique_key="m")

    @except_in_java
    def test_handlers_that_also_query_their_pool_do_not_wait_for_each_other(self):
        with self.actor.transaction():
            jobs = [self.enqueue("effect", "a", ["pool"], max_attempts=1) for _ in range(12)]
        self.run_jobs(ACTOR_POOL_SIZE="3")
        self.assertEqual({self.state_of(job) for job in jobs}, {"completed"})


@unittest.skipUnless(DIALECT == "mysql", "only there a receipt's mark needs a privilege")
class WithoutUpdate(WithActor, unittest.TestCase):
    driver = DRIVERS[0]

    @except_in_java
    def test_the_inbox_works_with_the_privileges_of_its_role_and_reports_a_commit(self):
        user = f"inbox_{os.getpid()}"
        account = f"{user}@'127.0.0.1'"
        db.sql(f"CREATE USER {account}")
        self.addCleanup(db.sql, f"DROP USER {account}")
        for table, in db.sql("SHOW TABLES"):
            privileges = "" if table.endswith("inbox_receipts") else ", UPDATE, DELETE"
            db.sql(f"GRANT SELECT, INSERT{privileges} ON {table} TO {account}")
        commit = "sql COMMIT -- which no client recognises"
        with self.actor.transaction():
            jobs = [self.enqueue("effect", "a", steps) for steps in (["once retry"], [commit], [commit, "once retry"])]
        self.run_jobs(ACTOR_STORE=db.url.replace("tester", user))
        self.assertEqual([self.state_of(job) for job in jobs], ["completed", "partly_committed", "partly_committed"])


@unittest.skipUnless(DIALECT == "mysql" and LANGUAGE not in ("php", "cpp"), "these do not ask for the transaction")
class BehindProxySql(WithActor, unittest.TestCase):
    # After that greeting, Connector/J reads a variable that MariaDB 10 lacks.
    driver = "mariadb" if (LANGUAGE, KIND) == ("java", "mariadb") else DRIVERS[0]

    def test_a_handler_that_goes_on_in_a_new_transaction_as_after_a_deadlock_is_retried(self):
        with self.actor.transaction():
            job = self.enqueue("effect", "a", ["once sql ROLLBACK AND NO CHAIN", "write b"])
        with proxysql.before(db.url) as proxy:
            self.run_jobs(ACTOR_STORE=proxy.url)
        self.assertEqual((self.state_of(job), self.effects()), ("completed", ["a", "ab"]))

    def test_snapshot_isolation_is_switched_off_although_the_greeting_hides_mariadb(self):
        with proxysql.before(db.url) as proxy:
            actor = Actor(self.driver, ACTOR_STORE=proxy.url)
            self.addCleanup(actor.close)
            actor.write("emit", "a")
        if KIND == "mariadb":
            self.assertIn(b"innodb_snapshot_isolation=0", b"".join(proxy.in_order))


@unittest.skipUnless(LANGUAGE == "typescript" and KIND == "sqlite", "only this driver shares one connection")
class SharedSqlite(Fixture, unittest.TestCase):
    def test_other_code_cannot_write_in_the_transaction_of_a_waiting_handler(self):
        script = """
            import Sqlite from "better-sqlite3";
            import { enqueue, inbox, Worker } from "postrider";
            const store = process.argv[1], db = new Sqlite(store.slice(7)), stop = new AbortController();
            const write = db.transaction((name) => enqueue(db, name));
            let entered, leave;
            const isInside = new Promise((resolve) => (entered = resolve));
            write("wait");
            const working = new Worker()
              .job("wait", inbox(db, () => new Promise((resolve) => entered((leave = resolve)))))
              .work({ store, signal: stop.signal });
            await isInside;
            try { write("outsider"); } catch (error) { console.log(error.message); }
            leave();
            stop.abort();
            await working;"""
        said = subprocess.check_output(["node", "--input-type=module", "-e", script, db.url], cwd=WORK, text=True,
                                       timeout=PATIENCE)
        self.assertIn("An async handler has a transaction open", said)
        self.assertEqual(db.sql("SELECT job, status FROM @outbox_deliveries"), [("wait", "completed")])


@unittest.skipUnless(LANGUAGE == "python" and KIND != "sqlite", "it is about Python's drivers for servers")
class PythonDrivers(Fixture, unittest.TestCase):
    driver = "django"

    def actor_with(self, driver):
        actor = Actor(driver)
        self.addCleanup(actor.close)
        return actor

    def test_a_write_works_in_pipeline_mode_and_with_connector_python(self):
        actor = self.actor_with("psycopg_pipeline" if KIND == "postgres" else "sqlalchemy_connector")
        first, again = (actor.write("enqueue", "a", idempotency_key="k") for _ in range(2))
        actor.write("emit", "b", aggregate=["order", "1"])
        with self.refused("no_transaction"):
            actor("emit_in_autocommit_mode")
        self.assertEqual((again, self.events("type")), (first, [("a",), ("b",)]))

    def test_each_django_job_gets_a_working_connection(self):
        """The job `disconnect` runs a query, and then has the server close its connection."""
        actor = self.actor_with("django")
        with actor.transaction():
            for job in ("disconnect", "async_disconnect") * 6:
                actor("enqueue", job, max_attempts=1)
        self.run_jobs()
        self.assertEqual(db.sql("SELECT DISTINCT status FROM @outbox_deliveries"), [("completed",)])


@unittest.skipUnless(LANGUAGE == "typescript", "only this client has adapters")
class Adapters(Fixture, unittest.TestCase):
    def test_the_rows_are_found_in_a_result_or_the_adapter_is_refused(self):
        actor = Actor("query_function")
        self.addCleanup(actor.close)
        for shape in ("pair", "object"):
            request = contract_test.signed(shape, "[1]", "1") | {"shape": shape}
            self.assertEqual([actor.write("webhook", **request)[3] for _ in range(2)], [True, False])
        with actor.transaction(), self.refused("TypeError: The adapter.*"):
            actor("emit", "a", shape="nothing")
        self.assertEqual(self.events(), [])


@unittest.skipUnless(LANGUAGE == "typescript" and DIALECT == "mysql", "only MySQL cannot prepare a savepoint")
class PreparingAdapter(Transactions, unittest.TestCase):
    driver = "preparing"

    def test_a_receipt_or_a_step_stands_for_all_of_its_work_or_for_none(self):
        on_mysql = KIND == "mysql"
        cases = [("effect", ["commit", "once retry"], "completed", 1),
                 ("effect", ["sql COMMIT -- hidden", "once retry"], "partly_committed", 1),
                 ("effect", ["sql ROLLBACK -- hidden"], "exception", 0),
                 ("action", [], "exception" if on_mysql else "completed", 0 if on_mysql else 1)]
        with self.actor.transaction():
            jobs = [self.enqueue(job, str(at), steps) for at, (job, steps, *_) in enumerate(cases)]
        self.run_jobs()
        self.assertEqual([(self.state_of(job), self.effects().count(str(at))) for at, job in enumerate(jobs)],
                         [case[2:] for case in cases])

    def test_a_write_needs_a_transaction_and_the_first_one_of_a_connection_works(self):
        for begin in ("begin", "SET autocommit = 0"):
            actor = Actor(self.driver)
            self.addCleanup(actor.close)
            actor(begin)
            actor("emit", "a", aggregate=["order", "1"])
            actor("commit")
        with self.refused("no_transaction"):
            self.actor("emit", "b")
        self.assertEqual(self.events("type"), [("a",), ("a",)])


for each in DRIVERS:
    base = FirstDriver if each == DRIVERS[0] and KIND != "sqlite" else Transactions
    globals()[f"With_{each}"] = type(f"With_{each}", (base, unittest.TestCase), {"driver": each})
