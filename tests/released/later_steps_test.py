"""What the program does on a schema that a later version has migrated, and on tables that have other names."""

import empty_databases
import release
from harness import eventually

DAEMONS = [["relay"], ["worker", "--queue=default", "--exec", "true"],
           ["receive", "--listen=127.0.0.1:0", "--consumer=crm", "--exec", "true"]]


class LaterSteps:
    ELSEWHERE, NAMED_AS = "--prefix=clinic_", "with the prefix clinic_"

    def setUp(self):
        super().setUp()
        self.shop = release.Shop(self)

    def add_step(self, oldest, sign=1):
        number = int(self.query("SELECT max(abs(number)) FROM postrider_schema")[0]) + 1
        self.query(f"INSERT INTO postrider_schema (number, name) VALUES ({sign * number}, 'add_colors >={oldest}')")

    def test_every_daemon_works_on_later_steps_until_one_needs_a_later_version(self):
        self.cli("migrate")
        version = self.cli("--version").split()[1]
        self.add_step("0.3.0", -1)
        self.add_step(version)

        self.assertEqual(self.cli("migrate"), "The tables are up to date.\n")
        self.assertIn("Use the newer", self.cli("migrate", "--down-to=39", code=78))
        self.cli("emit", "--type=order.placed", "--payload=1")
        self.cli("relay")
        self.assertEqual(self.receiver.accepted, ["1"])
        self.cli("job", "enqueue", "ship", "--queue=default", "--fairness-key=a")
        worker, receiver = self.start(*DAEMONS[1]), self.shop.receive("touch received")
        self.shop.post(receiver, "first")
        eventually((self.folder / "received").exists)
        eventually(lambda: self.query("SELECT status FROM outbox_deliveries WHERE kind = 'job'") == ["completed"], 0.2)
        self.assertEqual((worker.stop(), receiver.stop()), (0, 0))

        for oldest in "9.9.0", "9.10.0", version:
            self.add_step(oldest)
        for command in *DAEMONS, ["migrate"]:
            self.assertIn(f"needs Postrider 9.10.0 or later, and this is {version}", self.cli(*command, code=78))

    def test_tables_with_other_names_are_named_and_get_no_second_set_by_accident(self):
        self.cli("migrate", self.ELSEWHERE)
        for command in ["migrate"], *DAEMONS:
            self.assertIn(self.NAMED_AS, self.cli(*command, code=78))
        self.assertIn("The tables are ready", self.cli("migrate", "--second-set"))
        self.assertEqual(self.cli("migrate"), "The tables are up to date.\n")


class Sqlite(LaterSteps, empty_databases.Sqlite):
    pass


class Postgres(LaterSteps, empty_databases.Postgres):
    ELSEWHERE, NAMED_AS = "--schema=clinic", "in the schema clinic"

    def test_a_second_set_can_be_named_by_a_setting_or_by_the_url(self):
        self.cli("migrate", self.ELSEWHERE, "--prefix=a_")
        self.assertIn("in the schema clinic with the prefix a_", self.cli("migrate", "--prefix=a_", code=78))
        self.query("CREATE SCHEMA own")
        for name in "--prefix=b_", "--schema=public", f"--store={self.shell[1]}?options=-csearch_path%3Down":
            self.assertIn("The tables are ready", self.cli("migrate", name))

    def test_the_last_step_of_0_3_0_cannot_be_rolled_back_underneath_later_ones(self):
        self.cli("migrate")
        self.assertIn("a newer Postrider has added steps",
                      self.run_program(*self.shell, "DELETE FROM postrider_schema WHERE number = 23", code=1))

    def test_an_invalid_index_stops_the_migration_until_it_is_rebuilt(self):
        self.cli("migrate")
        index = "outbox_deliveries_line_idx"
        [definition] = self.query(f"SELECT pg_get_indexdef('{index}'::regclass)")
        self.cli("migrate", "--down-to=0", "--yes")
        self.cli("migrate", "--to-step=18")
        self.query(f"{definition}; UPDATE pg_index SET indisvalid = false WHERE indexrelid = '{index}'::regclass")
        advice = f"REINDEX INDEX CONCURRENTLY {index}"

        self.assertIn(advice, self.cli("migrate", code=78))
        self.assertIn(advice, self.run_program(*self.shell[:2], "-X1", "-vON_ERROR_STOP=1", "-f-", code=3,
                                               stdin=self.cli("migrate", "--print", "--from-step=19")))
        self.query(advice)
        self.assertIn("applied 019", self.cli("migrate"))


class Mariadb(LaterSteps, empty_databases.Mariadb):
    pass


class Mysql(LaterSteps, empty_databases.Mysql):
    pass
