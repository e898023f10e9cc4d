"""Databases that a release wrote open whole, and their unfinished work gets done: see record.py."""

import json
import re
import shlex

import empty_databases
import release
from harness import Receiver, eventually

# Fields of the JSON output whose values do not depend on the time of asking.
STABLE = {"id", "event_id", "seq", "type", "status", "state", "route", "attempts", "job", "queue", "name", "key",
          "version", "consumer", "message_id", "created_at", "action", "who", "reason", "priority", "result",
          "payload", "fairness_key", "expires_at", "input", "stack"}
# A later schema has another version, and what a worker or saga is called depends on its age.
CHANGING = {("status", "version"), ("worker list", "state"), ("saga list", "reason"), ("saga show", "reason")}
# `migrate` adds a row to each of these tables.
OLD_ROWS = {"postrider_audit": " WHERE action <> 'migrate'", "outbox_housekeeping": " WHERE process <> 'upgrade'"}

# Step 040 ends the leases of older relays, and shuts them out.
CHANGED_COLUMNS = {"outbox_partitions": {"owner", "leased_until", "session_lock", "owner_version", "signed_token",
                                         "oldest_version"}}


def differences(old, new, command, path=""):
    """New fields are allowed."""
    if isinstance(old, dict) and isinstance(new, dict):
        for field, value in old.items():
            if field not in new:
                yield f"{path}.{field} is gone"
            elif field in STABLE and (command, field) not in CHANGING and not isinstance(value, dict | list):
                # A throttle ends by itself, and a schedule ages while nothing runs.
                if new[field] not in (value, "late", "not declared by a worker") and value != "throttled":
                    yield f"{path}.{field} was {value!r} and is {new[field]!r}"
            else:
                yield from differences(value, new[field], command, f"{path}.{field}")
    elif isinstance(old, list) and isinstance(new, list):
        if not path and len(old) != len(new):
            yield f"{len(old)} rows became {len(new)}"
        for index, pair in enumerate(zip(old, new, strict=False)):
            yield from differences(*pair, command, f"{path}[{index}]")
    elif None not in (old, new) and type(old) is not type(new):
        yield f"{path} was {old!r} and is {new!r}"


def one_row_per_job(rows):
    """Releases listed each generation of a retried job under an id of its own, in the order of those ids."""
    jobs = {}
    for row in sorted(rows, key=lambda each: each["generation"]):
        place = int(row["event_seq"]), row["route"]
        jobs[place] = row | {"id": jobs.get(place, row)["id"]}
    return [jobs[place] for place in sorted(jobs, reverse=True)]


class Rows:
    def load(self, dump):
        """Returns the names of the dump's tables."""
        self.run_program(*self.loader(), stdin=dump)
        return set(re.findall(r"(?m)^CREATE TABLE (?:IF NOT EXISTS )?(?:public\.)?\W?(\w+)", dump))

    def rows(self, table, columns):
        old = OLD_ROWS.get(table, "")
        return sorted(self.query(f"SELECT {', '.join(map(self.as_text, columns))} FROM {table}{old}"))

    def migrate_and_compare_rows(self, tables):
        self.assertGreater(len(tables), 20)
        columns = {table: sorted(set(self.query(self.COLUMNS.format(table))) - CHANGED_COLUMNS.get(table, set()))
                   for table in tables - {"postrider_schema"}}
        before = {table: self.rows(table, names) for table, names in columns.items()}
        # With its routes, the command would also register those.
        text = (self.folder / "postrider.toml").read_text()
        (self.folder / "steps.toml").write_text(text.partition("[[routes]]")[0])
        self.cli("migrate", "--config=steps.toml")
        for table, names in columns.items():
            self.assertEqual(self.rows(table, names), before[table], table)


class SqliteRows(Rows, empty_databases.Sqlite):
    COLUMNS = "SELECT name FROM pragma_table_info('{}')"

    def loader(self):
        return [self.shell[0], "-bail", "old.db"]

    def as_text(self, column):
        return f'quote("{column}")'


class PostgresRows(Rows, empty_databases.Postgres):
    COLUMNS = "SELECT column_name FROM information_schema.columns WHERE table_name = '{}'"

    def loader(self):
        return [*self.shell[:2], "-Xq", "--set=ON_ERROR_STOP=1"]

    def as_text(self, column):
        return f'quote_nullable("{column}")'


class MariadbRows(Rows, empty_databases.Mariadb):
    COLUMNS = "SELECT column_name FROM information_schema.columns WHERE table_schema = database() AND table_name = '{}'"

    def loader(self):
        return self.shell[:-1]

    def as_text(self, column):
        return f"hex(cast(`{column}` AS binary))"


class StoredData:
    states = release.STATES

    def restore(self, schema):
        files = release.read_recording(schema)
        tables = self.load(files[f"{self.STORE}.sql"])
        self.recorded = json.loads(files[f"{self.STORE}.json"])
        release.configure(self)
        return tables

    def lines_of(self, name):
        return list(map(json.loads, (self.folder / f"{name}.jsonl").read_text().splitlines()))

    def migrate_and_compare_every_row(self, tables):
        self.migrate_and_compare_rows(tables)
        for query, states in self.states.items():
            self.assertEqual(set(self.query(query)), states, query)

    def compare_the_json_output(self):
        for command in self.recorded.keys() - {"recorded", "archive"}:
            now = self.cli_json(*shlex.split(command))
            if command == "audit":  # This test's own migration has added a record.
                for output in now, self.recorded[command]:
                    output["records"] = [each for each in output["records"] if each["action"] != "migrate"]
            if command == "status":  # Which backlogs are listed, and in which state, depends on their age.
                for output in now, self.recorded[command]:
                    output["backlogs"] = {f"{each['feature']} {each['name']}": each | {"state": None}
                                          for each in output.get("backlogs", [])}
            if command == "job list":
                self.recorded[command]["jobs"] = one_row_per_job(self.recorded[command]["jobs"])
            name = " ".join(command.split()[:2])
            self.assertEqual(list(differences(self.recorded[command], now, name)), [], command)

    def relay_until(self, condition):
        eventually(lambda: self.cli("relay") is not None and condition())

    def finish_the_deliveries(self):
        release.configure(self, '[[routes]]\nname = "late"\nevents = ["unknown"]\nto = "file:late.jsonl"')
        self.cli("route", "resume", "paused")
        self.cli("dead", "retry", "--route", "orders", "--yes")
        self.relay_until(lambda: len(self.receiver.accepted) == 3 and (self.folder / "late.jsonl").exists())

        self.assertIn("unread", self.receiver.accepted)
        # The release wrote the same events to another file, so the record format is compared too.
        written = {line["id"]: line for line in self.lines_of("paused")}
        self.assertEqual(len(written), 4)
        for old in self.recorded["recorded"]:
            self.assertEqual({field: written[old["id"]].get(field) for field in old}, old)

    def finish_the_jobs(self):
        """The workers of the queues `running` and `crashed` are gone, which a looping relay notices."""
        queues = ["running", "crashed", "failing", "waiting"]
        self.cli("queue", "resume", "waiting")
        self.start("worker", *(f"--queue={queue}" for queue in queues), "--exec", "sh", "-c", "cat >> jobs.jsonl")

        def all_done():
            self.cli("dead", "retry", "--all", "--yes")
            done = self.query("SELECT queue FROM outbox_deliveries WHERE kind = 'job' AND status = 'completed'")
            return set(queues) <= set(done)
        relay = self.start("relay", "--loop")
        eventually(all_done, 0.2)
        relay.stop()
        self.assertEqual(sorted(json.loads(job["payload"]) for job in self.lines_of("jobs")), sorted(queues))

    def finish_a_saga_and_retry_a_message(self):
        self.cli("emit", "--type", "trip.ended", "--payload", '{"trip":"waiting"}')
        self.relay_until(lambda: self.cli_json("saga", "list", "--key", "waiting")[0]["state"] == "completed")
        [dead] = self.query("SELECT id FROM inbox_messages WHERE status = 'failed'")
        self.cli("inbox", "retry", dead)
        self.assertEqual(self.query("SELECT status FROM inbox_messages"), ["pending"] * 3)

    def compare_the_archive_format(self):
        self.cli("emit", "--type", "hotel.listed", "--aggregate", "hotel/1", "--header", "a=b", "--payload", "{}")
        self.cli("relay")
        self.environment["POSTRIDER_RETENTION_ARCHIVE_FILE"] = "archive.jsonl"
        self.cli("purge", "--events", "--older-than", "0s")
        [old] = self.recorded["archive"]
        [new] = [line for line in self.lines_of("archive") if line["type"] == old["type"]]
        for field, value in old.items():
            if field in ("id", "seq") or field.endswith("_at"):
                self.assertIs(type(new[field]), type(value), field)
            else:
                self.assertEqual(new[field], value, field)

    def test_the_database_of_schema_7(self):
        self.migrate_and_compare_every_row(self.restore(7))
        self.compare_the_json_output()
        self.finish_the_deliveries()
        self.finish_the_jobs()
        self.finish_a_saga_and_retry_a_message()
        self.cli("verify")
        self.compare_the_archive_format()

    def restore_schema_13(self, schema=13):
        self.states = release.STATES | release.STATES_13
        self.endpoints = {name: self.enterContext(Receiver()) for name in release.ENDPOINTS}
        if self.STORE == "postgres":
            self.environment["POSTRIDER_RELAY_MARK"] = "cursor"
        return self.restore(schema)

    def finish_the_features_of_schema_13(self):
        """Each adopted table has an unsent row 4, and the replays have three events each."""
        search = self.endpoints["search"]
        self.cli("replay", "resume", "2")
        relay = self.start("relay", "--loop")
        self.query("INSERT INTO triggered (id, event_type, payload) VALUES (5, 'search.changed', '\"triggered 5\"')")
        expected = {f'"{table} {key}"' for table in ("marked", "deleted", "triggered") for key in (3, 4)}
        expected |= {'"triggered 5"', *(["direct"] if self.STORE == "postgres" else [])}
        eventually(lambda: set(search.accepted) >= expected)
        eventually(lambda: self.query("SELECT state FROM outbox_replays ORDER BY id")
                   == ["completed", "completed", "cancelled", "completed"], 0.2)
        eventually(lambda: [len(self.endpoints[name].accepted) >= count for name, count in
                            (("down", 1), ("throttled", 1), ("failing", 64))] == [True] * 3)
        relay.stop()
        self.assertNotIn('"marked 1"', search.accepted)
        self.assertEqual(self.query("SELECT id FROM marked WHERE NOT sent ORDER BY id"), ["1", "2"])
        self.assertEqual(self.query("SELECT id FROM deleted"), [])

    def finish_the_work_of_schema_13(self):
        self.finish_the_deliveries()
        self.finish_the_features_of_schema_13()
        self.finish_the_jobs()
        self.finish_a_saga_and_retry_a_message()
        self.cli("verify")
        self.compare_the_archive_format()

    def test_the_database_of_schema_13(self):
        self.migrate_and_compare_every_row(self.restore_schema_13())
        self.compare_the_json_output()
        self.finish_the_work_of_schema_13()

    def restore_schema_18(self, schema=18):
        tables = self.restore_schema_13(schema)
        self.states |= release.STATES_18
        return tables

    def finish_the_sagas_as_code_and_their_jobs(self, shop, more_effects):
        """Today's client goes on with the journals of the released one. No step may take effect again."""
        (self.folder / "repaired").touch()
        shop.run("signal", "to_approve=true", "to_refuse=false", "parent_to_refuse=false",
                 f"{shop.saga_id('parent')}/parts/1=true")
        shop.reply("booking")
        shop.reply("undoing")
        shipped = ["shipped", "to_approve", "signalled", "booking", "asleep", "new", "early", "late", "part"]
        undone = ["undone", "to_refuse", "undoing", "parent_to_refuse", "part"]
        expected = [*(f"{name} taken" for name in {*shipped, *undone, "parent"}),
                    *(f"{name} shipped" for name in shipped), *(f"{name} untaken" for name in undone),
                    "parent shipped+early+late", "part recalled", *more_effects]
        shop.work_until({
            "SELECT saga_key FROM saga_instances WHERE fingerprint = 'code' AND finished_at IS NULL": [],
            "SELECT effect FROM effects": expected,
            # Two results are recorded. The others come from the retried job and from the schedule that is not paused.
            "SELECT DISTINCT result FROM outbox_job_results": [f'{{"sum":{each}}}' for each in (3, 7, 11, 60)]})

    def finish_the_messages(self, shop):
        self.cli("inbox", "retry", "--consumer", "crm", "--yes")
        receiver = shop.receive("cat >> messages.jsonl")
        for name in "first", "fourth":
            shop.post(receiver, name)
        eventually(lambda: not self.query("SELECT id FROM inbox_messages WHERE consumer = 'crm'"), 0.2)
        receiver.stop()
        self.assertEqual([message["id"] for message in self.lines_of("messages")], ["second", "third", "fourth"])

    def finish_the_work_of_schema_18(self, more_effects=()):
        # However old the data is by now, no worker or receiver may purge it during the test.
        self.environment["POSTRIDER_WORKER_HOUSEKEEPING"] = "false"
        shop = release.Shop(self)
        self.finish_the_sagas_as_code_and_their_jobs(shop, more_effects)
        self.finish_the_messages(shop)
        self.finish_the_work_of_schema_13()
        self.assertIn("retried", self.endpoints["search"].accepted)

    def test_the_database_of_schema_18(self):
        self.migrate_and_compare_every_row(self.restore_schema_18())
        self.compare_the_json_output()
        self.finish_the_work_of_schema_18()

    def restore_schema_23(self, schema=23):
        tables = self.restore_schema_18(schema)
        self.states |= release.STATES_23
        return tables

    def finish_the_work_of_schema_23(self):
        self.compare_the_json_output()
        release.Shop(self).run("signal-refill", "before_patch=true", "after_patch=true", "to_undo=false")
        self.environment["POSTRIDER_WORKER_HOUSEKEEPING"] = "false"
        worker = self.start("worker", "--queue=fair", "--queue=expiring", "--concurrency=1",
                            "--exec", "sh", "-c", "cat >> turns.jsonl")
        eventually(lambda: self.query("SELECT status FROM outbox_deliveries WHERE queue = 'fair'") == ["completed"] * 5)
        worker.stop()
        ran = [json.loads(job["payload"]) for job in self.lines_of("turns")]
        self.assertCountEqual(ran, ["large"] * 4 + ["small"])  # The job of the other queue has expired.
        self.assertIn("small", ran[:2])
        self.finish_the_work_of_schema_18([
            "before_patch reserved 1", "before_patch paid 10",
            "after_patch reserved 2", "after_patch inspected", "after_patch paid 20",
            "to_undo reserved 3", "to_undo inspected", "to_undo freed 3"])

    def test_the_database_of_schema_23(self):
        self.migrate_and_compare_every_row(self.restore_schema_23())
        self.finish_the_work_of_schema_23()
        self.assertFalse(self.cli_json("identity")["enabled"])

    def test_the_database_of_schema_28(self):
        self.migrate_and_compare_every_row(self.restore_schema_23(28))
        self.finish_the_work_of_schema_23()
        self.assertTrue(self.cli_json("identity")["enabled"])

    def test_the_database_of_schema_34(self):
        self.migrate_and_compare_every_row(self.restore_schema_23(34))
        self.finish_the_work_of_schema_23()
        self.assertTrue(self.cli_json("identity")["enabled"])

    def test_the_database_of_schema_36(self):
        self.migrate_and_compare_every_row(self.restore_schema_23(36))
        self.finish_the_work_of_schema_23()
        self.assertTrue(self.cli_json("identity")["enabled"])

    def test_the_database_of_schema_39(self):
        self.migrate_and_compare_every_row(self.restore_schema_23(39))
        self.finish_the_work_of_schema_23()
        self.assertTrue(self.cli_json("identity")["enabled"])


class Sqlite(StoredData, SqliteRows):
    pass


class Postgres(StoredData, PostgresRows):
    pass


class Mariadb(StoredData, MariadbRows):
    pass


class Mysql(Mariadb):
    STORE = "mysql"
    # That release had no MySQL.
    test_the_database_of_schema_7 = None
