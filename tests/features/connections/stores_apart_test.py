"""Stores with one configuration do not mix their events."""

import collections
import json
import shutil

import own_servers as servers
from harness import BUILD
from many_stores_test import FILES, Stores, names


class Files(Stores):
    def run_in(self, database: str, statement: str) -> None:
        with servers.Sqlite(self.folder / f"{database}.db").session() as session:
            session.run(statement)

    def types_in(self, name: str) -> list[str]:
        return [json.loads(line)["type"] for line in (self.folder / f"{name}.jsonl").read_text().splitlines()]

    def test_the_lines_of_all_stores_and_routes_stay_whole_in_one_pipe(self) -> None:
        self.write(FILES, names("abc") + '[[routes]]\nname = "again"\nto = "file:/dev/stdout"', "stdout:")
        self.cli("migrate")
        for store in "abc":
            rows = ",".join([f"('{store}', json_quote(hex(zeroblob(40000))))"] * 3)
            self.run_in(store, f"INSERT INTO outbox_events (type, payload) VALUES {rows}")
        # Small reads keep the pipe full, so that every writer has to wait inside a line.
        self.run_program("bash", "-o", "pipefail", "-c", '"$0" relay --drain | dd ibs=2 obs=4096 of=piped.jsonl',
                         BUILD / "bin/postrider")
        self.assertEqual(collections.Counter(self.types_in("piped")), {"a": 6, "b": 6, "c": 6})

    def test_each_store_needs_its_own_archive(self) -> None:
        self.write(FILES + '\nretention.archive_file = "old.jsonl"', names("ab"))
        for words in (["relay"], ["purge", "--store", "a"]):
            self.assertIn("Put {store} into retention.archive_file", self.cli(*words, code=78))
        self.write(FILES + '\nretention.archive_file = "old-{store}.jsonl"', names("ab"))
        self.cli("migrate")
        for store in "ab":
            self.cli("emit", "--type", store, "--store", store)
            self.run_in(store, "UPDATE outbox_events SET routed_at = '2020-01-01T00:00:00.000000Z'")
            self.cli("purge", "--events", "--older-than", "1d", "--store", store)
            self.assertEqual(self.types_in(f"old-{store}"), [store])

    def test_a_placeholder_in_a_secret_is_not_taken_for_an_address(self) -> None:
        self.environment["TO"] = "file:c4n4ry-{store}"
        (self.folder / "secret").write_text(self.environment["TO"])
        for to in ("${TO}", "${file:secret}", "http://127.0.0.1:1/${TO}"):
            with self.subTest(to):
                self.write(FILES, names("ab"), to)
                said = self.cli("config", "check", code=78)
                self.assertIn("{store} is not replaced", said)
                self.assertNotIn("c4n4ry", said)

    def test_stores_in_one_database_each_adopt_their_own_table(self) -> None:
        self.write('store = "sqlite:app.db"\nprefix = "{store}_"', names("ab"))
        for table in ("mail", "mail_a", "mail_b"):
            self.run_in("app", f"CREATE TABLE {table} (id INTEGER PRIMARY KEY, type TEXT, payload TEXT, sent_at TEXT)")
            self.run_in("app", f"INSERT INTO {table} (type, payload) VALUES ('{table}', '{{}}')")
        self.assertIn("the same table", self.cli("migrate", "--adopt", "mail", "--with-rows", "--yes", code=64))
        self.cli("migrate", "--adopt", "mail_{store}", "--with-rows", "--yes")
        self.cli("migrate", "--adopt", "mail", "--with-rows", "--yes", "--store", "b")
        self.cli("relay", "--drain")
        self.assertEqual([sorted(self.types_in(store)) for store in "ab"], [["mail_a"], ["mail", "mail_b"]])
        self.assertEqual(self.cli("migrate", "--release", "mail_{store}").count("was released"), 2)

    def test_a_new_tenant_is_told_to_migrate(self) -> None:
        self.write('store = "sqlite:app.db"\nprefix = "{store}_"', names("ab"))
        self.cli("migrate", "--store", "a")
        for words in (["relay"], ["worker", "--store", "b", "--queue", "default", "--exec", "true"]):
            said = self.cli(*words, code=78)
            self.assertNotIn("--second-set", said)
            self.assertIn("run `postrider migrate`.", said)
        self.cli("migrate")
        self.cli("relay")
        (self.folder / "postrider.toml").unlink()
        self.assertIn("add --second-set", self.cli("migrate", "--store", "sqlite:app.db", code=78))

    def create_a_with_event(self) -> None:
        self.write(FILES, names("ab"))
        self.cli("migrate", "--store", "a")
        self.run_in("a", "INSERT INTO outbox_events (type, payload) VALUES ('a', '{}')")

    def assert_b_is_refused(self) -> None:
        for line in ("relay", "relay --loop", "worker --queue default --exec true", "emit --type b", "purge",
                     "check", "doctor"):
            command, *words = line.split()
            said = self.cli(command, "--store", "b", *words, code=1 if command in ("check", "doctor") else 78)
            self.assertIn("b has the same identity as the store a", said)
        self.assertEqual(self.delivered("b"), 0)

    def test_a_copy_is_also_refused_when_it_is_chosen_by_name(self) -> None:
        self.create_a_with_event()
        shutil.copy(self.folder / "a.db", self.folder / "b.db")
        self.assert_b_is_refused()
        self.cli("identity", "renew", "--store", "b", code=78)
        self.assertIn("--open-work", self.cli("relay", "--store", "b", code=78))
        self.assertIn("header saga-step", self.cli("identity", "renew", "--store", "b", "--open-work=keep"))
        self.cli("relay", "--store", "b")
        self.assertEqual(self.delivered("b"), 1)

    def test_a_variable_does_not_lead_a_name_to_another_store(self) -> None:
        self.create_a_with_event()
        self.environment["POSTRIDER_STORE"] = "sqlite:a.db"
        self.assert_b_is_refused()
        self.cli("relay", "--store", "a")
        self.assertEqual(self.types_in("a"), ["a"])
