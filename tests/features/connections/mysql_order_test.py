"""Plain SQL keeps the order on MySQL, or `migrate` and `doctor` say that it does not."""

import subprocess

import administered

TRIGGER = "outbox_events_lock_aggregate"


class OnMysql(administered.OnMysql):
    def setUp(self):
        super().setUp()
        self.set_up(self.database.url("tester"))
        self.cli("migrate")

    def output(self, *words):
        return subprocess.run([administered.PROGRAM, *words], cwd=self.folder, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout

    def test_a_second_writer_of_an_aggregate_waits_for_the_first(self):
        self.sql.run("BEGIN")
        self.write(0)
        with self.database.session() as other:
            other.run("SET innodb_lock_wait_timeout = 1")
            self.write(1, session=other)
            with self.assertRaisesRegex(Exception, "Lock wait timeout"):
                self.write(0, session=other)
        self.sql.run("COMMIT")
        self.assertNotIn("plain_sql_unordered", self.output("doctor"))

    def test_a_user_who_may_not_create_the_trigger_is_told_what_follows(self):
        self.sql.run(f"DROP TRIGGER {TRIGGER}")
        self.assertIn("plain_sql_unordered", self.output("doctor"))
        user = self.database.name[:32]
        self.sql.run(f"CREATE USER {user}")
        self.addCleanup(self.sql.run, f"DROP USER {user}")
        self.sql.run(f"GRANT SELECT, INSERT, UPDATE, DELETE ON {self.database.name}.* TO {user}")

        limited = "--store", f"mysql://{user}@127.0.0.1:{self.database.port}/{self.database.name}"

        self.cli("migrate", *limited)
        self.assertIn("plain SQL have no order", self.output("migrate", *limited))
        self.assertNotIn("plain SQL", self.output("migrate"))
        self.assertNotIn("plain_sql_unordered", self.output("doctor"))
