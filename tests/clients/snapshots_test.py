"""The clients under MariaDB's snapshot isolation, which is the default from 11.6 on. contract_test.py has the setup."""

import contextlib
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile
import unittest
from collections.abc import Iterator
from unittest import mock

import contract_test
import pymysql
from contract_test import DRIVERS, LANGUAGE, NAMES, PREFIX, WORK, Actor, Fixture, except_in_java, signed
from own_servers import PROGRAM, Mariadb, database_server
from round_trips import Wire, take

SETTING = "innodb_snapshot_isolation"
RECORD_CHANGED = 1020
db: contract_test.Database


def connect() -> pymysql.Connection:
    return pymysql.connect(host="127.0.0.1", port=db.connection.port, user="tester", autocommit=True)


def ask(connection: pymysql.Connection, statement: str) -> object:
    with connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchone()[0]


def setUpModule() -> None:
    global db
    contract_test.setUpModule()
    db = contract_test.db
    admin = unittest.enterModuleContext(connect())
    default = ask(admin, f"SELECT @@GLOBAL.{SETTING}")
    if wanted := os.environ.get("POSTRIDER_TEST_MARIADB"):
        version = str(ask(admin, "SELECT version()"))
        assert version.startswith(wanted) and default == 1, f"The server is {version}, and its default is {default}."
    admin.query(f"SET GLOBAL {SETTING} = ON")
    unittest.addModuleCleanup(admin.query, f"SET GLOBAL {SETTING} = {default}")


class NewerRows(Fixture):
    """The actor's transaction has a snapshot, and then meets rows that a rival or a worker has written since."""

    def setUp(self) -> None:
        super().setUp()
        self.actor, self.rival = Actor(self.driver), Actor(self.driver)
        self.addCleanup(self.actor.close)
        self.addCleanup(self.rival.close)

    def take_snapshot(self) -> None:
        self.actor("enqueue", "snapshot", unique_key="Looking for this key reads a table.")

    def test_events_keys_and_receipts_roll_back_no_transaction(self) -> None:
        message = signed("msg_1", "{}", "1")
        with self.actor.transaction():
            self.take_snapshot()
            self.rival.write("emit", "first", aggregate=["order", self.id()])
            keyed = self.rival.write("emit", "keyed", idempotency_key="k")
            accepted = self.rival.write("webhook", **message)
            self.actor("emit", "second", aggregate=["order", self.id()])
            self.assertEqual(self.actor("emit", "keyed", idempotency_key="k"), keyed)
            self.assertNotEqual(self.actor("webhook", **message), accepted)
        self.assertEqual(self.events("type", "type IN ('snapshot', 'first', 'keyed', 'second')"),
                         [("snapshot",), ("first",), ("keyed",), ("second",)])

    def test_a_job_that_a_worker_has_changed_is_found_and_replaced(self) -> None:
        earlier = self.rival.write("enqueue", "export", unique_key="k")
        with self.actor.transaction():
            self.take_snapshot()
            db.sql(f"UPDATE @outbox_deliveries SET attempts = 1 WHERE id = '{earlier}'")
            self.assertEqual(self.actor("enqueue", "export", unique_key="k"), earlier)
            later = self.actor("enqueue", "export", unique_key="k", replace=True)
        self.assertEqual(db.sql("SELECT id FROM @outbox_deliveries WHERE job = 'export' AND status = 'pending'"),
                         [(later,)])

    @except_in_java
    def test_a_job_that_a_worker_has_changed_is_rescheduled_and_cancelled(self) -> None:
        job = self.rival.write("enqueue", "export")
        with self.actor.transaction():
            self.take_snapshot()
            db.sql(f"UPDATE @outbox_deliveries SET attempts = 1 WHERE id = '{job}'")
            self.actor("reschedule_job", id=job, delay_ms=1000)
            self.actor("cancel_job", id=job)
        self.assertEqual(db.sql("SELECT job, status FROM @outbox_deliveries ORDER BY event_seq"),
                         [("export", "cancelled"), ("snapshot", "pending")])


for each in DRIVERS:
    globals()[f"With_{each}"] = type(f"With_{each}", (NewerRows, unittest.TestCase), {"driver": each})


if LANGUAGE == "typescript":
    class OwnAdapter(Fixture, unittest.TestCase):
        def test_one_that_tells_a_read_by_its_first_word_still_finds_a_unique_key(self) -> None:
            program = """
                import mysql from "mysql2/promise";
                import { Client } from "postrider";
                const [url, prefix] = process.argv.slice(1);
                const db = await mysql.createConnection(url);
                const query = (sql, values) => db.query(sql, values).then(([rows]) => /^SELECT/.test(sql) ? rows : []);
                const [client, tx] = [new Client({ prefix }), { dialect: "mysql", query }];
                await db.query("BEGIN");
                for (const each of [1, 2]) console.log(await client.enqueue(tx, "export", each, { uniqueKey: "k" }));
                await db.query("COMMIT");
                await db.end();"""
            ids = subprocess.check_output(["node", "--input-type=module", "-e", program, db.url, PREFIX], cwd=WORK,
                                          text=True)
            self.assertEqual([(each,) for each in ids.split()], db.sql("SELECT id FROM @outbox_deliveries") * 2)


class Comments(Fixture, unittest.TestCase):
    def comment_for(self, url: str) -> str:
        """Returns what the client puts before its statements that write or lock."""
        with Wire.before(url) as wire:
            actor = Actor(DRIVERS[0], ACTOR_STORE=wire.url)
            with contextlib.closing(actor):
                actor.write("enqueue", "export", unique_key="k", replace=True)
            trips = [trip.decode(errors="replace") for trip in take(wire.of_client) if SETTING.encode() in trip]
        [comment] = {re.split(r"\b(?:INSERT|UPDATE|DELETE|SELECT)\b", trip)[0] for trip in trips}
        return comment

    @contextlib.contextmanager
    def server_that_claims(self, version: str) -> Iterator[str]:
        """Yields the URL of a migrated database."""
        with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
            program = pathlib.Path(folder, "mariadbd")
            real = shutil.which("mariadbd") or "/usr/sbin/mariadbd"
            program.write_text(f'#!/bin/sh\nexec {shlex.quote(real)} "$@" --version={version}-MariaDB\n')
            for path in (program, program.parent):
                path.chmod(0o755)
            with mock.patch.dict(os.environ, PATH=f"{folder}:{os.environ['PATH']}"):
                port = stack.enter_context(database_server("mariadb"))
            url: str = stack.enter_context(Mariadb(port)).url()
            subprocess.run([PROGRAM, "migrate", f"--store={url}", *NAMES], check=True, capture_output=True)
            yield url

    def test_the_statements_of_the_application_keep_the_setting(self) -> None:
        comment = self.comment_for(db.url)
        db.sql("INSERT INTO effects (name) VALUES ('old')")
        with connect() as session:
            session.select_db(db.url.rsplit("/", 1)[1])
            session.begin()
            self.assertEqual(ask(session, "SELECT name FROM effects"), "old")
            db.sql("UPDATE effects SET name = 'new'")
            self.assertEqual(ask(session, comment + "SELECT name FROM effects FOR UPDATE"), "new")
            with self.assertRaisesRegex(pymysql.OperationalError, str(RECORD_CHANGED)):
                ask(session, "SELECT name FROM effects FOR UPDATE")

    @unittest.skipIf(LANGUAGE == "java" and "POSTRIDER_TEST_MARIADB" not in os.environ,
                     "after such a claim, Connector/J reads a variable that MariaDB 10 lacks")
    def test_only_versions_that_have_the_setting_would_run_the_comment(self) -> None:
        for version, has_setting in (("10.11.7", False), ("11.3.2", False), ("11.4.1", False), ("11.4.2", True)):
            with self.subTest(version), self.server_that_claims(version) as url:
                [since] = re.findall(r"^/\*M!(\d{6}) [^*]+\*/ $", self.comment_for(url))
                number = "".join(part.zfill(2) for part in version.split("."))
                self.assertEqual(number >= since, has_setting, since)
