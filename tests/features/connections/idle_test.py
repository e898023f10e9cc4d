"""What idle daemons cost a PostgreSQL server, and that they still notice everything."""

import collections
import json
import signal
import statistics
import time

import own_servers as servers
from daemons import Address, Daemons, postgres_server
from own_servers import eventually

STALE_ROWS = "outbox_partitions WHERE leased_until < now()"
# Connections, and statements a second.
LIMITS = {"relay": (3, 8), "worker": (2, 3), "worker with duties": (2, 3), "receiver": (3, 10),
          "standby with a subscriber": (2, 7)}
SUBSCRIBER = r"""printf '\036{"type":"hello","protocol":1,"subscribers":[{"job":"invoice","on":["a.*"]}]}\n'
exec cat 3>&1 >/dev/null"""


def statements(address):
    """Counts statements by their prepared names, also BEGIN, COMMIT and each new session's setup."""
    count = collections.Counter()
    for sent in list(address.sent):
        at = 0
        while at + 5 <= len(sent):
            if sent[at] in b"QB":  # Query or Bind
                count[bytes(sent[at + 6:at + 70]).partition(b"\0")[0]] += 1
            at += sent[at] != 0  # The first messages have no type.
            at += int.from_bytes(sent[at:at + 4], "big")
    return count


class Postgres(Daemons):
    @classmethod
    def setUpClass(cls):
        """Other tests would write to the WAL of a shared server."""
        cls.port = cls.enterClassContext(postgres_server())

    def use_new_database(self):
        self.use(self.enterContext(servers.Postgres(self.port)))

    def start_counted(self, command, *words):
        address = self.enterContext(Address(self.port))
        self.start_daemon(command, address, *words)
        return address

    def wal_bytes(self):
        return int(self.sql.run("SELECT pg_current_wal_insert_lsn() - '0/0'")[0][0])

    def excesses(self, daemons):
        """Yields what exceeds its limit in the next 30 seconds."""
        began, wal = time.monotonic(), self.wal_bytes()
        before = {name: statements(address) for name, address in daemons.items()}
        held = []
        for _ in range(30):
            time.sleep(1)
            held.append({name: len(address.open) for name, address in daemons.items()})
        sent = {name: statements(address) - before[name] for name, address in daemons.items()}
        wal, seconds = self.wal_bytes() - wal, time.monotonic() - began
        for name in daemons:
            max_connections, max_rate = LIMITS[name]
            connections, rate = statistics.median(each[name] for each in held), sent[name].total() / seconds
            print(f"{name}: {connections:.0f} connections, {rate:.1f} statements a second")
            if connections > max_connections or not 0 < rate <= max_rate:
                yield name, connections, sent[name]
        if (daily := wal / seconds * 86400) >= 50e6:
            yield "bytes of WAL a day, of all four together", daily

    def test_idle_daemons_need_few_connections_statements_and_little_wal(self):
        worker = "worker", "--queue", "default", "--exec", "true"
        self.use_new_database()
        daemons = {"worker with duties": self.start_counted(*worker)}
        self.use_new_database()
        self.write(0)
        self.cli("job", "enqueue", "ship")
        daemons["relay"] = self.start_counted("relay", "--loop")
        self.assert_all_arrive_in_order(1)
        daemons |= {"worker": self.start_counted(*worker), "receiver": self.start_counted("receive", "--exec", "true")}
        eventually(lambda: self.post(0))
        eventually(lambda: self.sql.count(STALE_ROWS) == 63, 0.2)

        # One window may have more than its share of the rare work, such as the purge of each minute.
        for _ in range(3):
            if not (excesses := list(self.excesses(daemons))):
                break
        self.assertEqual(excesses, [])

    def test_a_standby_with_a_subscriber_keeps_no_session_until_it_takes_over(self):
        self.use_new_database()
        self.configure('admin.listen = "off"\npool.idle_timeout = "1s"\n')
        (self.folder / "handler.sh").write_text(SUBSCRIBER)
        worker = "--queue", "default", "--stdio", "sh", "handler.sh"
        reader = self.start_daemon("worker", self.enterContext(Address(self.port)), *worker)
        eventually(lambda: self.sql.count(STALE_ROWS) == 63, 0.2)
        standby = {"standby with a subscriber": self.start_counted("worker", *worker)}
        for _ in range(3):
            if not (excesses := list(self.excesses(standby))):
                break
        self.assertEqual(excesses, [])

        [(owner,)] = self.sql.run("SELECT DISTINCT owner FROM outbox_partitions")
        reader.kill()
        taken_with_session = f"outbox_partitions WHERE owner <> '{owner}' AND session_lock IS NOT NULL"
        eventually(lambda: self.sql.count(taken_with_session) == 64)
        listeners = "pg_stat_activity WHERE datname = current_database() AND query ~ 'idle_session_[t]imeout'"
        eventually(lambda: self.sql.count(listeners) == 1)
        self.write(0)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE job = 'invoice'") == 1)

    def test_a_relay_that_renews_one_row_keeps_all_until_it_freezes(self):
        self.use_new_database()
        late = self.enterContext(self.database.session())
        late.run("BEGIN")
        self.write(0, session=late)  # No relay listens yet, so its commit will wake none.
        self.write(1)
        relay = self.start("relay", "--loop")
        eventually(self.delivered)
        standby = self.start("relay", "--loop")
        eventually(lambda: self.sql.count(STALE_ROWS) == 63, 0.2)

        # Version 0.3.0 takes each row whose own time has passed.
        self.assertEqual(self.sql.run("UPDATE outbox_partitions SET owner = 'older', token = token + 1 "
                                      "WHERE leased_until < now() RETURNING partition"), [])
        [owner] = {each["owner"] for each in json.loads(self.cli("status", "--format", "json"))["partitions"]}
        self.assertTrue(owner)
        self.assertNotIn("lease_gained", standby.log())
        late.run("COMMIT")
        self.assert_all_arrive_in_order(2)

        eventually(lambda: self.sql.run("SELECT count(DISTINCT leased_until) FROM outbox_partitions") == [(2,)], 0.2)
        self.cli("route", "pause", "all")
        eventually(lambda: "route_paused" in relay.log(), 0.1)
        eventually(lambda: self.sql.run("SELECT count(DISTINCT leased_until) FROM outbox_partitions") == [(2,)], 0.2)
        relay.send_signal(signal.SIGSTOP)
        self.cli("route", "resume", "all")
        self.write(2, 3, 4)
        self.assert_all_arrive_in_order(5)

    def test_a_column_owns_each_sequence_so_that_tools_for_moving_tables_find_it(self):
        self.use_new_database()
        owned = self.sql.run("""
            SELECT s.seqrelid::regclass::text, d.refobjsubid > 0
            FROM pg_sequence AS s LEFT JOIN pg_depend AS d ON d.objid = s.seqrelid AND d.deptype IN ('a', 'i')""")
        self.assertIn(("outbox_events_seq", True), owned)
        self.assertEqual([name for name, is_owned in owned if not is_owned], [])
