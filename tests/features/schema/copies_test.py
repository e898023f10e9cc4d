"""A store that is copied or renamed neither writes into its original nor does the original's work."""

import json
import subprocess

import administered
from own_servers import PATIENCE

SAGA = """INSERT INTO saga_instances (id, saga, version, fingerprint, saga_key, state, saga_data, progress,
            failure_code, stuck_reason, row_version, started_at, updated_at, next_timer_at)
          SELECT 's', 'order', 1, 'code', '17', 'waiting', '1', '{}', '', '', 1, applied_at, applied_at, applied_at
          FROM postrider_schema WHERE number = 1"""
RUNNERS = ("relay", "worker --queue=default --exec true", "receive --listen=127.0.0.1:0 --consumer=a --exec true",
           "check")


class EveryDatabase:
    def assert_refused(self, reason: str, *names: str) -> None:
        self.set_up(self.database.url(), f'[receive]\nwebhook_secrets = ["whsec_{"A" * 32}"]')
        for command, *words in map(str.split, RUNNERS):
            self.assertIn(reason, self.cli(command, *names, *words, code=78))

    def adopt(self, table: str, *names: str) -> None:
        self.sql.run(f"CREATE TABLE {table} (id bigint PRIMARY KEY, type text, payload text, sent smallint)")
        self.cli("migrate", f"--adopt={table}", "--yes", *names)
        self.sql.run(f"INSERT INTO {table} VALUES (1, 'a.b', '7', 0)")

    def test_open_work_runs_only_if_the_operator_keeps_it(self) -> None:
        self.cli("identity", "renew")  # A template needs no answer.
        self.cli("route", "pause", "all")
        self.write(1)
        self.cli("emit", "--type=unknown", "--payload=1")
        self.cli("relay")
        self.cli("route", "resume", "all")
        self.write(2)
        self.adopt("own")
        self.cli("job", "enqueue", "ship", "--serial-key=a")
        self.sql.run("""UPDATE outbox_deliveries SET status = 'dispatched', dispatch_id = id, serial_slot = 0,
                          dispatched_at = available_at, delivery_timeout_at = available_at WHERE kind = 'job'""")
        self.cli("job", "enqueue", "ship")
        self.sql.run(SAGA)

        before = self.cli("identity")
        renewal = self.start("identity", "renew")
        self.assertEqual(renewal.wait(PATIENCE), 78)
        self.assertIn("4 events, 2 jobs, 1 saga", renewal.log())
        self.assertNotEqual(self.cli("identity"), before)
        self.assert_refused("--open-work")
        self.assertIn("ship", self.cli("job", "list"))

        report = json.loads(self.cli("identity", "renew", "--open-work=discard", "--format=json"))
        self.assertEqual(report["open_work"], {"events": 4, "jobs": 2, "sagas": 1, "messages": 0, "replays": 0})
        self.assertNotIn("open work", self.cli("identity", "renew"))
        for number, answer in ((4, ["claim"]), (5, ["renew", "--open-work=keep"])):
            self.write(number)
            self.cli("identity", "renew", code=78)
            self.cli("relay", code=78)
            self.cli("identity", *answer)
            self.cli("relay", "--drain")
        self.assertEqual(self.delivered(), [4, 5])
        self.cli("verify")


class Sqlite(EveryDatabase, administered.OnSqlite):
    pass


class Postgres(EveryDatabase, administered.OnPostgres):
    def test_a_schema_is_kept_beside_its_restore_and_renamed_again(self) -> None:
        url = self.database.url()
        self.cli("migrate", "--schema=acme")
        self.adopt("acme.own", "--schema=acme")
        self.adopt("public.outside", "--schema=acme")
        self.sql.run("CREATE TABLE acme.forwarded (id serial PRIMARY KEY, type text, payload text)")
        self.cli("migrate", "--schema=acme", "--adopt=acme.forwarded", "--yes")
        self.cli("job", "enqueue", "ship", "--schema=acme")
        dump = subprocess.check_output(["pg_dump", "--schema=acme", url])
        self.sql.run("ALTER SCHEMA acme RENAME TO s0")
        subprocess.run(["psql", "-Xq", "--set=ON_ERROR_STOP=1", url], input=dump, check=True, capture_output=True)
        self.assert_refused("still use those in acme", "--schema=s0")

        for number, repair in enumerate(("identity renew --open-work=keep", "migrate", "identity claim",
                                         "identity renew --open-work=keep")):
            schema = f"s{number}"
            self.assertIn("copied or renamed", self.cli("emit", "--type=a.b", f"--schema={schema}", code=78))
            if number == 0:
                self.cli("migrate", "--schema=s0")
                self.assertIn("--open-work", self.cli("relay", "--schema=s0", code=78))
            self.cli(*repair.split(), f"--schema={schema}")
            self.sql.run(f"SELECT {schema}.postrider_enqueue('default', 'ship', '1')")
            self.sql.run(f"INSERT INTO {schema}.forwarded (type, payload) VALUES ('a.b', '{number}')")
            self.cli("relay", "--drain", f"--schema={schema}")
            self.cli("check", f"--schema={schema}")
            self.sql.run(f"ALTER SCHEMA {schema} RENAME TO s{number + 1}")
        self.assertCountEqual(self.delivered(), [0, 1, 2, 3, 7])
        self.assertEqual(self.sql.count("s4.outbox_deliveries WHERE kind = 'job'"), 5)
        for rows in ("acme.outbox_events WHERE seq > 1", "acme.own WHERE sent <> 0", "outside WHERE sent <> 0"):
            self.assertEqual(self.sql.count(rows), 0, rows)


class WithViews(EveryDatabase):
    def test_a_view_that_names_the_original_database_is_repaired(self) -> None:
        original = self.enterContext(type(self.database)(self.database.port))
        self.cli("migrate", f"--store={original.url()}")
        [(_, definition, *_)] = self.sql.run(f"SHOW CREATE VIEW {original.name}.outbox")
        self.sql.run("DROP VIEW outbox")
        self.sql.run(definition.replace(f"`{original.name}`.`outbox`", "outbox"))
        self.assert_refused(f"still use those in {original.name}")
        self.cli("migrate")
        self.sql.run("INSERT INTO outbox (event_type, payload) VALUES ('a.b', '1')")
        self.cli("relay")
        self.assertEqual(self.delivered(), [1])


class Mariadb(WithViews, administered.OnMariadb):
    pass


class Mysql(WithViews, administered.OnMysql):
    pass
