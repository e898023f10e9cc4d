"""Spring Modulith itself writes the table, which is adopted without any option."""

import collections
import json
import subprocess

import application
from harness import BUILD, PATIENCE, need

TARGET = BUILD / "tests/features/adoption/java/tests/features/adoption/modulith/target"  # from modulith.build
EVENTS = "org.springframework.modulith.events"
WITHOUT_JDBC = f"{EVENTS}.jdbc.JdbcEventPublicationAutoConfiguration"
WITHOUT_JPA = f"{EVENTS}.jpa.JpaEventPublicationAutoConfiguration,{EVENTS}.jpa.archiving.ArchivingAutoConfiguration"
ORDERS = 20


class Modulith:
    EVENTS = ""

    def java(self, main, *options):
        return [need("java"), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-cp",
                f"{TARGET}/classes:{(TARGET / 'classpath').read_text()}", main, *options,
                f"--spring.datasource.url=jdbc:{self.SCHEME}://127.0.0.1:{self.port}/{self.name}",
                f"--spring.datasource.username={self.OWNER}"]

    def start_shop(self, *options):
        """Returns a function that has the shop handle some orders."""
        shop = self.enterContext(subprocess.Popen(self.java("shop.Shop", *options), stdin=subprocess.PIPE,
                                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(shop.kill)

        def handle(mode, orders):
            print(mode, orders.start, orders.stop, file=shop.stdin, flush=True)
            log = ""
            while (line := shop.stdout.readline()) != "done\n":
                self.assertTrue(line, log)
                log += line
        return handle

    def check_every_completion_mode(self, table, *options):
        handle = self.start_shop(*options)
        handle("ARCHIVE", range(0))  # Spring creates its tables.
        self.assertIn("Spring Modulith", self.adopt(table=table))
        for number, (mode, kept) in enumerate((("DELETE", 0), ("ARCHIVE", 0), ("UPDATE", 5 * ORDERS))):
            with self.subTest(mode):
                orders = range(number * ORDERS, (number + 1) * ORDERS)
                handle(mode, orders)
                self.assertEqual(self.sql(f"SELECT count(*), count(completion_date) FROM {table}"), [(kept, kept)])
                events = self.relay(None)
                self.assertEqual(
                    collections.Counter((each["type"], json.loads(each["payload"])["order"]) for each in events),
                    {(f"shop.Shop${name}", order): count for order in orders
                     for name, count in (("OrderPlaced", 2), ("OrderPaid", 1))})
        row_ids = {self.hex_of(each) for (each,) in self.sql(f"SELECT id FROM {table}")}
        self.assertLessEqual({self.hex_of(each["id"]) for each in events}, row_ids)
        self.assertEqual(self.findings(), {})

    @staticmethod
    def hex_of(value):
        return value.hex() if isinstance(value, bytes) else str(value).replace("-", "")

    def test_the_jdbc_registry(self):
        self.check_every_completion_mode(self.JDBC_TABLE, f"--spring.autoconfigure.exclude={WITHOUT_JPA}")

    def test_the_jpa_registry(self):
        self.check_every_completion_mode(self.JPA_TABLE, f"--spring.autoconfigure.exclude={WITHOUT_JDBC}",
                                         "--spring.jpa.hibernate.ddl-auto=update")


class OnPostgres(Modulith, application.Postgres):
    JDBC_TABLE = JPA_TABLE = "event_publication"

    def test_an_entity_whose_payload_is_a_lob_is_refused(self):
        done = subprocess.run(self.java("lob.LobWriter", f"--spring.autoconfigure.exclude={WITHOUT_JPA}"),
                              capture_output=True, text=True, timeout=3 * PATIENCE, check=False)
        self.assertIn("remove @Lob", done.stdout + done.stderr)
        self.assertEqual(self.sql("SELECT count(*) FROM outbox_events"), [(0,)])


class OnMariadb(Modulith, application.Mariadb):
    JDBC_TABLE, JPA_TABLE = "EVENT_PUBLICATION", "event_publication"


class OnMysql(Modulith, application.Mysql):
    JDBC_TABLE, JPA_TABLE = "EVENT_PUBLICATION", "event_publication"
