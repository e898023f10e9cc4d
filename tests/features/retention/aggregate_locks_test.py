"""`outbox_aggregates` shrinks with the events, and its purge waits for no writer."""

import administered

DIGITS = "(" + " UNION ".join(f"SELECT {digit} AS n" for digit in range(50)) + ")"
NUMBERS = f"(SELECT a.n * 50 + b.n AS n FROM {DIGITS} AS a, {DIGITS} AS b) AS numbers"


class AggregateLocks:
    def add_events(self, count, aggregate, routed_at="NULL"):
        rows = f"FROM {NUMBERS} WHERE n < {count}"
        name = f"concat('k/', {aggregate})"
        self.sql.run(f"INSERT INTO outbox_aggregates SELECT unhex({self.HASH.format(name)}) {rows} "
                     "ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash")
        self.sql.run(
            "INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload, created_at, routed_at) "
            f"SELECT 'k', {aggregate}, 'a.b', n, '2020-01-01', {routed_at} {rows}")

    def purge(self, *words):
        self.cli("purge", "--events", "--older-than", "1d", *words)

    def test_a_purge_keeps_only_the_rows_that_are_locked_or_in_use(self):
        self.add_events(2500, "n", "'2020-01-01'")
        self.add_events(1, "7")
        self.purge("--dry-run")
        self.assertEqual(self.sql.count("outbox_aggregates"), 2500)
        with self.database.session() as writer:
            writer.run("BEGIN")
            writer.run(f"SELECT 1 FROM outbox_aggregates WHERE aggregate_hash = unhex({self.HASH.format(repr('k/8'))}) "
                       "FOR UPDATE")
            self.purge()
        self.assertEqual(self.sql.count("outbox_events"), 1)
        self.assertLess(self.sql.count("outbox_aggregates"), 1250)
        for name in ("'k/7'", "'k/8'"):
            self.assertEqual(
                self.sql.count(f"outbox_aggregates WHERE aggregate_hash = unhex({self.HASH.format(name)})"), 1)

    def test_events_that_go_to_an_archive_leave_no_rows_either(self):
        self.set_up(self.database.url(), '[retention]\narchive_file = "archive.jsonl"')
        self.add_events(20, "n", "'2020-01-01'")
        self.purge()
        self.assertEqual((len(self.delivered("archive.jsonl")), self.sql.count("outbox_aggregates")), (20, 0))

    def test_a_table_with_fewer_rows_than_there_are_events_is_left_alone(self):
        self.add_events(20, "n", "'2020-01-01'")
        self.add_events(1500, "0")
        self.purge()
        self.assertEqual((self.sql.count("outbox_events"), self.sql.count("outbox_aggregates")), (1500, 20))


class OnMariadb(AggregateLocks, administered.OnMariadb):
    HASH = "md5({})"


class OnMysql(AggregateLocks, administered.OnMysql):
    HASH = "left(sha2({}, 256), 32)"
