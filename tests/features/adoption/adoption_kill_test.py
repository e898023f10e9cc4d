"""An adopted table under 16 writers that commit late, while its relays are killed at random."""

import concurrent.futures
import json
import os
import random
import threading
import time

import application
from harness import eventually

WRITERS = 16
KILLS = 100 if os.environ.get("POSTRIDER_TEST_FULL") else 8


class KilledRelays:
    LATE, PAUSE = 0.2, 0.02  # seconds before a late commit, and between transactions

    def write_until(self, stop, number, cursor):
        """Writes the events of one aggregate, and returns the payloads that it committed."""
        dice, committed = random.Random(number), []
        while not stop.is_set():
            payload = number * 1_000_000 + len(committed)
            cursor.execute("BEGIN")
            cursor.execute(f"""INSERT INTO app_outbox (event_type, aggregate_id, payload)
                               VALUES ('order.changed', '{number}', '{payload}')""")
            if dice.random() < 0.1:
                time.sleep(self.LATE)  # Other writers commit higher ids meanwhile.
            if dice.random() < 0.1:
                cursor.execute("ROLLBACK")
            else:
                cursor.execute("COMMIT")
                committed.append(payload)
            time.sleep(self.PAUSE)
        return committed

    def events(self):
        return self.sql("SELECT count(*) FROM outbox_events")[0][0]

    def payloads(self):
        """The payloads of the whole lines. Each kill may leave one incomplete line, whose event is sent again."""
        payloads, incomplete = [], []
        for line in self.lines():
            try:
                payloads.append(int(json.loads(line)["payload"]))
            except json.JSONDecodeError:
                incomplete.append(line)
        self.assertLessEqual(len(incomplete), KILLS, incomplete)
        return payloads

    def arrived(self):
        """Relays that die in a row may blame an event (G10), which is retried. No other dead letter may appear."""
        for delivery, code in self.sql("SELECT id, failure_code FROM outbox_deliveries AS d "
                                       "WHERE d.current AND status = 'failed'"):
            self.assertEqual(code, "relay_crashed")
            self.cli("dead", "retry", str(delivery), "--yes", "--reason", "killed by the test")
        return len(set(self.payloads()))

    def test_every_row_is_delivered_and_marked(self):
        self.create_outbox(", aggregate_id varchar(9)")
        self.cli("migrate", "--adopt", "app_outbox")
        self.environment |= {"POSTRIDER_RELAY_LEASE_TIME": "1s", "POSTRIDER_RELAY_LEASE_RENEWAL": "200ms"}
        stop, dice = threading.Event(), random.Random(0)
        with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
            writers = [pool.submit(self.write_until, stop, number, self.writer()) for number in range(WRITERS)]
            try:
                relays = [self.start("relay", "--loop") for _ in range(2)]
                for _ in range(KILLS):
                    before = self.events()
                    eventually(lambda before=before: self.events() > before)
                    time.sleep(dice.random() * 0.03)
                    victim = relays.pop(dice.randrange(2)).process
                    victim.kill()
                    victim.wait()
                    relays.append(self.start("relay", "--loop"))
            finally:
                stop.set()
        committed = [writer.result() for writer in writers]
        total = sum(map(len, committed))

        # After so many crashes a relay sends the first few thousand events one at a time. That may take
        # minutes on a busy machine, so only a standstill fails the test.
        while (before := self.arrived()) < total:
            eventually(lambda before=before: self.arrived() > before, interval=0.2)
            time.sleep(0.2)

        self.assertEqual(self.sql("SELECT count(*), count(published_at) FROM app_outbox"), [(total, total)])
        self.assertEqual(self.events(), total)
        first_arrivals = list(dict.fromkeys(self.payloads()))
        self.assertEqual([[each for each in first_arrivals if each // 1_000_000 == number]
                          for number in range(WRITERS)], committed)


class OnSqlite(KilledRelays, application.Sqlite):
    LATE, PAUSE = 0.005, 0.1  # An open transaction locks the whole file.


class OnPostgres(KilledRelays, application.Postgres):
    pass


class OnMariadb(KilledRelays, application.Mariadb):
    pass


class OnMysql(KilledRelays, application.Mysql):
    pass
