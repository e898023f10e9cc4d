"""The purge of receipts lets nothing take effect twice."""

import json
import time
import uuid

import servers
from harness import Deployment, eventually
from shop import Shop


def id_of_age(days):
    made = int((time.time() - days * 86400) * 1000)
    return str(uuid.UUID(int=made << 80 | 7 << 76 | 2 << 62))


class Receipts(Shop):
    LONG_AGO = "2020-01-01 00:00:00"

    def purge_receipts(self):
        self.sql("UPDATE inbox_receipts SET received_at = ?", self.LONG_AGO)
        self.cli("purge", "--receipts")

    def test_a_job_keeps_its_receipt_for_as_long_as_it_exists(self):
        self.configure_only_jobs()
        self.sql("CREATE TABLE bookings (cents integer)")
        self.start_worker()
        self.cli("job", "enqueue", "pay", "--queue", "default")
        self.cli("emit", "--type", "payment.due")
        eventually(lambda: self.count("outbox_deliveries WHERE status = 'failed'") == 2, 0.1)

        self.purge_receipts()
        (self.folder / "fixed").touch()
        self.cli("job", "retry", "--all", "--yes")
        eventually(lambda: self.count("outbox_deliveries WHERE status = 'completed'") == 2, 0.1)
        self.assertEqual(self.count("bookings"), 2)

        eventually(lambda: self.cli("purge", "--events", "--older-than", "1ms")
                   and not self.count("outbox_events"), 0.1)
        self.purge_receipts()
        self.assertEqual(self.count("inbox_receipts"), 0)

    def test_a_message_older_than_purged_receipts_waits_for_an_operator_unless_its_consumer_is_new(self):
        def handled():
            return [json.loads(line)["id"] for line in (self.folder / "handled.jsonl").read_text().splitlines()]
        missed, old, newer = id_of_age(50), id_of_age(40), id_of_age(35)
        crm = self.start_receiver("crm")
        self.post(crm, old, "ada", "moved")
        eventually(lambda: self.count("inbox_receipts") == 1 and not self.count("inbox_messages"), 0.1)
        self.purge_receipts()

        for message_id in old, missed, newer:
            self.post(crm, message_id, "ada", "moved")
        eventually(lambda: self.count("inbox_messages WHERE failure_code = 'older_than_receipts'") == 2
                   and newer in handled(), 0.1)
        self.assertEqual(handled(), [old, newer])
        self.cli("check", code=1)

        for verb, message_id in ("discard", old), ("retry", missed):
            [(number,)] = self.sql("SELECT id FROM inbox_messages WHERE message_id = ?", message_id)
            self.cli("inbox", verb, str(number))
        eventually(lambda: not self.count("inbox_messages"), 0.1)
        self.post(self.start_receiver("search"), old, "ada", "moved")
        eventually(lambda: handled() == [old, newer, missed, old], 0.1)


class OnSqlite(Receipts, Deployment):
    LONG_AGO = "2020-01-01T00:00:00.000000Z"


class OnPostgres(Receipts, servers.Postgres):
    pass


class OnMariadb(Receipts, servers.Mariadb):
    pass


class OnMysql(Receipts, servers.Mysql):
    pass
