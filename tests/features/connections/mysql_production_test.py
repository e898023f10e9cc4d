"""What MySQL's administrators look at: the binary log, and TLS with the certificate that the server generates."""

import json
import pathlib
import signal

import own_servers as servers
from administered import Administered
from own_servers import eventually


class Mysql(Administered):
    @classmethod
    def setUpClass(cls):
        """Other tests would write to the binary log of a shared server."""
        cls.port = cls.enterClassContext(servers.database_server("mysql"))

    def setUp(self):
        super().setUp()
        self.use(self.enterContext(servers.Mysql(self.port)))

    def logged_bytes(self):
        return sum(row[1] for row in self.sql.run("SHOW BINARY LOGS"))

    def await_renewal(self):
        """Returns how many rows the next write of a lease changes, and how many bytes it logs."""
        def leases():
            return set(self.sql.run("SELECT `partition`, leased_until FROM outbox_partitions"))
        size, before = self.logged_bytes(), leases()
        rows = len(eventually(lambda: leases() - before, 0.1))
        return rows, self.logged_bytes() - size

    def leave_gaps(self, count):
        for number in range(count):
            self.sql.run("BEGIN")
            self.write(-1)
            self.sql.run("ROLLBACK")
            self.write(number)

    def owners(self):
        return {each["owner"] for each in json.loads(self.cli("status", "--format", "json"))["partitions"]}

    def test_gaps_are_stored_once_and_an_idle_relay_renews_one_row(self):
        self.leave_gaps(100)
        relay = self.start("relay", "--loop")
        self.assert_all_arrive_in_order(100)
        eventually(lambda: self.sql.count("outbox_partitions WHERE length(mark) > 1500") == 1)
        self.assertEqual(self.sql.count("outbox_partitions WHERE length(mark) > 100"), 1)
        eventually(lambda: (renewal := self.await_renewal())[0] == 1 and renewal[1] < 700)

        standby = self.start("relay", "--loop")
        [owner] = self.owners()
        eventually(lambda: self.sql.count("outbox_partitions WHERE leased_until < utc_timestamp(6)") == 63)
        self.await_renewal()
        self.assertEqual(self.owners(), {owner})
        self.assertNotIn("lease_gained", standby.log())
        relay.send_signal(signal.SIGSTOP)
        self.write(100)
        self.assert_all_arrive_in_order(101)

    def test_a_late_commit_in_a_gap_is_found_by_the_next_relay_even_without_the_whole_mark(self):
        with self.database.session() as late:
            self.leave_gaps(20)
            late.run("BEGIN")
            late.run("INSERT INTO outbox_events (type, payload) VALUES ('a.late', '99')")
            self.write(20)
            self.cli("relay", "--drain")
            late.run("COMMIT")
        self.sql.run("UPDATE outbox_partitions AS p, outbox_partitions AS o SET p.mark = o.mark"
                     " WHERE length(p.mark) > 100 AND o.`partition` = 0")
        self.cli("relay", "--drain")
        self.assertEqual(sorted(self.delivered()), [*range(21), 99])

    def test_a_generated_certificate_is_accepted_only_on_request(self):
        folder = pathlib.Path(self.sql.run("SELECT @@datadir")[0][0])
        self.sql.run("CREATE USER encrypted IDENTIFIED BY 'c4n4ry' REQUIRE SSL")
        self.addCleanup(self.sql.run, "DROP USER encrypted")
        self.sql.run(f"GRANT SELECT ON {self.database.name}.* TO encrypted")
        ca, other = f"&ssl_ca={folder}/ca.pem", "&ssl_ca=/etc/ssl/certs/ca-certificates.crt"
        # With a second CA in the file, a certificate for another host could be trusted.
        (self.folder / "both.pem").write_text(
            (folder / "ca.pem").read_text() + pathlib.Path("/etc/ssl/certs/ca-certificates.crt").read_text())
        both = f"&ssl_ca={self.folder}/both.pem"
        outcomes = {
            0: [f"tls=verify_ca{ca}", f"tls=verify_ca{both}", "tls=required", "tls=preferred",
                f"sslMode=VERIFY_CA{ca}", f"sslMode=REQUIRED{ca}&useSSL=true", "sslMode=PREFERRED"],
            69: [f"tls=verify_ca{other}", "tls=verify_ca", f"tls=verify{ca}", f"tls=required{other}",
                 "sslMode=REQUIRED", "sslMode=VERIFY_CA", f"sslMode=VERIFY_CA{both}", f"sslMode=VERIFY_IDENTITY{ca}"],
            77: ["sslMode=DISABLED"],
        }
        for code, queries in outcomes.items():
            for query in queries:
                with self.subTest(query):
                    self.cli("migrate", "--status", "--store", f"{self.database.url('encrypted:c4n4ry')}?{query}",
                             code=code)


class MariadbWithoutTls(Administered):
    def test_only_the_mode_preferred_accepts_plain_text(self):
        self.use(self.enterContext(servers.Mariadb(self.fixture_port("mariadb"))))
        self.cli("status", "--store", f"{self.database.url()}?tls=preferred")
        for mode in ("required", "verify_ca&tls_ca=/etc/ssl/certs/ca-certificates.crt", "verify"):
            self.assertIn("TLS", self.cli("status", "--store", f"{self.database.url()}?tls={mode}", code=69))
