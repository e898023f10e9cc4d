"""A subscriber or a job route gets retained events: at its start, by a replay, by a rebuild and by a rerun."""

import json
import os
import signal
import sys
from pathlib import Path
from typing import Any

import administered
import own_servers as servers
from deployed import by_aggregate, job_route, route
from own_servers import eventually
from subscribers_test import ALL, BILL, HALT, HERE, Subscribed


class Missed(Subscribed):
    def replay(self, name: str, *words: str) -> Any:
        return json.loads(self.cli("replay", "--route", name, "--format=json", *words))

    def write_missed(self, *numbers: int) -> None:
        """These events were routed before there was any route."""
        self.write(*numbers)
        self.sql.run("UPDATE outbox_events SET routed_at = created_at")

    def await_all_jobs(self) -> None:
        eventually(lambda: not self.sql.count("outbox_deliveries WHERE status <> 'completed'"), 0.1)


class Replays(Missed):
    def test_a_new_subscriber_gets_its_history_once_also_after_a_rename(self) -> None:
        self.write_missed(*range(7))
        self.cli("job", "enqueue", "a.job", "--queue", "other", "--delay", "1h")
        old = self.worker({"invoice": ALL, "stock": ALL})
        self.write(9)
        self.await_booked("invoice", 9)

        plan = self.replay("invoice", "--dry-run")
        self.assertEqual([plan["route"], plan["total"], plan["left_out"]["has_job"], plan["follow_newer"]],
                         ["subscriber.invoice", 7, 1, 3])
        narrow = self.replay("invoice", "--dry-run", "--aggregate", "k/0", "--type", "a.b")
        self.assertEqual([narrow["total"], narrow["follow_newer"]], [3, 3])
        self.assertIn("3 events would follow a newer event", self.cli("replay", "--route=invoice", "--dry-run"))
        self.assertIn("cannot know", self.cli("replay", "--route=invoice", "--archive", "--yes", code=65))

        self.assertIn("`postrider rebuild invoice`", self.cli("replay", "--route=invoice", "--yes", code=65))
        self.assertEqual(self.replay("invoice", "--yes", "--wait", "--aggregate=k/1")["sent"], 2)
        self.assertEqual(self.replay("invoice", "--yes", "--wait", "--out-of-order")["sent"], 5)
        self.await_booked("invoice", *range(7))
        self.assert_once_and_in_order(self.booked("invoice")[1:], 7)
        self.assertEqual(self.booked("stock"), [9])

        eventually(lambda: not self.sql.count("outbox_deliveries WHERE status = 'dispatched'"), 0.1)
        self.stop(old)
        self.worker({"invoice": BILL | {"queue": "slow"}})
        eventually(lambda: "Bill" in self.stored(), 0.1)
        again = self.replay("Bill", "--yes")
        self.assertEqual([again["id"], again["total"], again["left_out"]["has_job"]], [None, 0, 8])

    def test_owed_events_are_not_missed_and_a_halted_key_holds_up_no_other(self) -> None:
        self.write_missed(*range(30))
        self.register({"invoice": ALL | HALT})
        self.write(30)
        self.drain(route("audit"))
        plan = self.replay("invoice", "--yes")
        self.assertEqual([plan["total"], plan["left_out"]["undelivered"], plan["follow_newer"]], [30, 1, 0])

        (self.folder / "invoice.refuses.1").touch()
        self.worker({"invoice": ALL | HALT})
        self.await_booked("invoice", *(n for n in range(31) if n % 3 != 1))
        self.cli("replay", "show", "1", "--wait")
        self.assertEqual([n for n in self.booked("invoice") if n % 3 == 0], list(range(0, 31, 3)))
        self.assertEqual([n for n in self.booked("invoice") if n % 3 == 1], [])
        self.assertEqual(self.replay("invoice", "--dry-run", "--include-discarded")["total"], 0)

    def test_deleted_jobs_are_made_again_only_on_request(self) -> None:
        self.write_missed(0)
        worker = self.worker({"invoice": ALL})
        eventually(lambda: "invoice" in str(self.sql.run("SELECT routes FROM outbox_route_history")), 0.1)
        self.write(1, 2)
        self.await_booked("invoice", 1, 2)
        self.await_all_jobs()
        self.sql.run("DELETE FROM outbox_deliveries")

        refusal = self.cli("replay", "--route=invoice", "--yes", code=65)
        self.assertIn("the jobs of 2 events have been purged or deleted", refusal)
        self.assertIn("also with `inbox`", refusal)
        self.assertIn("Repeated: 2 events", self.cli("replay", "--route=invoice", "--include-purged", "--dry-run"))
        self.assertEqual(self.sql.count("outbox_replays"), 0)
        self.assertEqual(self.replay("invoice", "--yes", "--include-purged", "--wait")["sent"], 3)
        self.await_booked("invoice", 0)
        self.await_all_jobs()
        self.stop(worker)
        eventually(lambda: self.cli("purge", "--events", "--older-than", "1s") and not self.sql.count("outbox_events"))
        self.assertIn("may have been purged", self.cli("replay", "--route=invoice", "--yes"))

    def test_a_rerun_is_a_new_job_of_the_same_event_and_keeps_the_order(self) -> None:
        self.worker({"invoice": ALL, "mail": ALL | {"ordered": False}})
        self.write(0, 1, 3)
        for account in "invoice", "mail":
            self.await_booked(account, 0, 1, 3)
        self.await_all_jobs()

        refusal = self.cli("job", "rerun", "--job=invoice", "--limit=1", "--yes", code=65)
        self.assertIn("`postrider rebuild invoice", refusal)
        self.cli("job", "rerun", "--job=invoice", "--yes")
        first = json.loads(self.cli("job", "rerun", "--job=mail", "--limit=1", "--yes", "--format=json"))
        self.cli("job", "rerun", "--job=mail", "--after", first["next"], "--yes")
        eventually(lambda: len(self.booked("invoice")) == len(self.booked("mail")) == 6, 0.1)
        self.assertEqual([n for n in self.booked("invoice") if n != 1], [0, 3, 0, 3])
        self.assertCountEqual(self.booked("mail"), [0, 1, 3] * 2)
        self.assertEqual(self.sql.count("outbox_events"), 3)
        self.cli("verify")

    def test_a_subscriber_that_starts_from_the_beginning_gets_routed_and_held_events_first(self) -> None:
        self.write(0, 1, 2)
        self.drain(route("audit", events="other"))
        self.write(3, 4, 5)
        self.sql.run("UPDATE outbox_events SET routed_at = created_at WHERE seq > 3")
        long_ago = "1960-01-01T00:00:00.000000Z" if "sqlite" in self.database.url() else "1960-01-01"
        self.sql.run("INSERT INTO outbox_events (type, payload, created_at, routed_at) "
                     f"VALUES ('b.old', '0', '{long_ago}', '{long_ago}')")
        self.cli("job", "enqueue", "a.job", "--queue", "other", "--delay", "1h")
        version = {"invoice": ALL | {"from_beginning": True}, "stock": ALL,
                   "old": {"on": "b.*", "from_beginning": True}}
        self.register(version)
        self.write(6, 7, 8)
        self.worker(version)
        self.await_booked("invoice", *range(9))
        self.await_booked("stock", 6, 7, 8)
        self.await_booked("old", 0)
        self.assert_once_and_in_order(self.booked("invoice"), 9)
        self.assertCountEqual(self.booked("stock"), [0, 1, 2, 6, 7, 8])
        self.cli("verify")

    def test_each_rebuild_under_traffic_gives_every_event_once_also_after_a_rename(self) -> None:
        (self.folder / "invoice.refuses.-4").touch()
        old = self.worker({"invoice": ALL})
        self.write(*(earlier := range(-5, 0)))
        self.await_booked("invoice", -5, -3, -2)
        self.stop(old)
        self.worker({"invoice": BILL})
        eventually(lambda: "Bill" in self.stored(), 0.1)
        (self.folder / "invoice.refuses.-4").unlink()
        self.assertIn("`postrider route pause Bill`", self.cli("rebuild", "Bill", "--yes", code=65))
        self.assertEqual(json.loads(self.cli("rebuild", "Bill", "--dry-run", "--format=json"))["events"], 5)

        heartbeat = self.config('[worker]\nheartbeat = "500ms"\ndead_after = "4s"\n')
        with self.writing():
            for _ in range(2):
                self.cli("route", "pause", "Bill")
                self.assertIn("still paused", self.cli("rebuild", "Bill", "--yes", heartbeat))
                self.cli("verify")
                self.sql.run("DELETE FROM ledger")
                self.cli("route", "resume", "Bill")
                self.await_booked("invoice", *earlier, *range(self.written))
        self.await_booked("invoice", *earlier, *range(self.written))
        self.assertEqual(by_aggregate(self.booked("invoice")), by_aggregate(range(-5, self.written)))
        self.assertEqual(self.sql.count("outbox_events"), self.written + 5)
        self.cli("verify")

    def test_a_new_subscriber_with_a_freed_name_gets_the_whole_history(self) -> None:
        (self.folder / "invoice.refuses.1").touch()
        old = self.worker({"invoice": ALL})
        self.write(0, 1, 2)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status IN ('completed', 'failed')") == 3, 0.1)
        self.stop(old)
        renamed = self.worker({"invoice": BILL})
        eventually(lambda: list(self.stored()) == ["Bill"], 0.1)
        self.stop(renamed)
        self.cli("route", "forget", "invoice", "--yes")
        self.worker({"invoice": ALL | {"name": "Bill"}, "new": ALL | {"name": "invoice", "from_beginning": True}})
        self.await_booked("new", 0, 1, 2)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE job = 'invoice' AND status = 'completed'") == 3, 0.1)
        self.assertCountEqual(self.booked("new"), [0, 1, 2])

    def test_a_rebuild_warns_of_purged_events_behind_a_kept_one_and_refuses_jobs_that_would_expire(self) -> None:
        def retained_since() -> Any:
            return json.loads(self.cli("rebuild", "stock", "--dry-run", "--format=json"))["retained_since"]

        (self.folder / "mail.refuses.0").touch()
        self.worker({"stock": ALL, "mail": ALL | {"expires_after": 3600}})
        self.write(0, 1, 2)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status IN ('completed', 'failed')") == 6, 0.1)
        self.assertIsNone(retained_since())
        eventually(lambda: self.cli("purge", "--events", "--older-than=1s") and self.sql.count("outbox_events") < 3)
        self.write(3)
        self.assertIsNotNone(retained_since())
        self.assertIn("expires_after", self.cli("rebuild", "mail", "--live", "--yes", code=65))
        self.cli("rebuild", "mail", "--since=10m", "--dry-run")

    def test_a_job_that_has_failed_more_often_than_a_new_release_allows_gets_a_last_attempt(self) -> None:
        self.cli("queue", "pause", "default")
        old = self.worker({"invoice": {"on": "a.*"}})
        self.write(0, 3)
        eventually(lambda: self.sql.count("outbox_deliveries") == 2, 0.1)
        self.stop(old)
        self.sql.run("UPDATE outbox_deliveries SET attempts = 2 WHERE event_seq = 1")
        (self.folder / "invoice.refuses.0").touch()
        self.worker({"invoice": {"on": "a.*", "max_attempts": 1}})
        self.cli("queue", "resume", "default")
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status = 'failed' AND attempts = 3"), 0.1)

    def test_a_rebuild_waits_for_a_running_job_and_holds_up_nobody_else(self) -> None:
        (self.folder / "invoice.blocks.1").touch()
        self.worker({"invoice": ALL, "stock": ALL})
        self.write(0, 1)
        eventually((self.folder / "invoice.blocked").exists, 0.05)
        self.await_booked("invoice", 0)
        rebuild = self.start("rebuild", "invoice", "--live", "--yes")
        eventually(lambda: self.sql.count("postrider_audit WHERE action = 'rebuild'"), 0.05)
        self.write(4)
        self.await_booked("stock", 4)
        self.assertIsNone(rebuild.poll())
        self.assertNotIn("route forget", self.cli("route", "show", "invoice"))

        (self.folder / "invoice.blocks.1").unlink()
        self.assertEqual(rebuild.wait(servers.PATIENCE), 0)
        eventually(lambda: len(self.booked("invoice")) == 5, 0.1)
        self.assertEqual([n for n in self.booked("invoice") if n != 0], [1, 1, 4])

    def test_a_replay_of_jobs_that_the_last_release_has_begun_is_finished(self) -> None:
        self.write_missed(0, 1, 2)
        self.register({"invoice": ALL})
        self.replay("invoice", "--yes", "--wait")
        self.sql.run("DELETE FROM outbox_owed")
        self.sql.run("UPDATE outbox_replays SET state = 'running', done_seq = 1, sent = 1")
        self.worker({"invoice": ALL})
        self.assertEqual(json.loads(self.cli("replay", "show", "1", "--wait", "--format=json"))["sent"], 3)
        self.await_booked("invoice", 1, 2)
        self.assertNotIn(0, self.booked("invoice"))

    def test_a_line_that_is_longer_than_a_page_keeps_its_order_in_a_rename(self) -> None:
        (self.folder / "invoice.refuses.0").touch()
        old = self.worker({"invoice": ALL})
        numbers = range(0, 1530, 3)
        self.write(*numbers)
        eventually(lambda: self.sql.count("outbox_deliveries") == len(numbers)
                   and self.sql.count("outbox_deliveries WHERE status = 'failed'"), 0.1)
        self.stop(old)
        self.worker({"invoice": BILL | {"queue": "slow"}, "stock": ALL})
        eventually(lambda: self.sql.count("outbox_deliveries WHERE job = 'Bill'") == len(numbers), 0.1)
        self.assertEqual(self.booked("invoice"), [])
        self.assertEqual(self.sql.count("outbox_deliveries WHERE available_at > '2200-01-01'"), 0)

    def test_jobs_under_a_forgotten_name_are_repeated_only_on_request(self) -> None:
        old = self.worker({"invoice": ALL})
        self.write(0, 1)
        self.await_booked("invoice", 0, 1)
        self.await_all_jobs()
        for options in BILL, ALL | {"name": "Bill"}:
            self.stop(old)
            old = self.worker({"invoice": options})
            eventually(lambda: "Bill" in self.stored(), 0.1)
        self.cli("route", "forget", "invoice", "--yes")

        self.assertIn("name that has been forgotten", self.cli("replay", "--route=Bill", "--yes", code=65))
        self.assertEqual(self.replay("Bill", "--dry-run", "--include-purged")["purged_jobs"], 2)
        self.register({"stock": ALL})
        plan = self.replay("stock", "--dry-run")
        self.assertEqual([plan["total"], plan["purged_jobs"]], [2, 0])

    def test_a_route_that_publishes_everything_is_not_sent_the_payloads_of_jobs(self) -> None:
        everything = route("audit", events="*")
        self.write(0)
        self.cli("job", "enqueue", "mail", "--payload=1")
        self.drain(everything)
        self.assertEqual(self.replay("audit", "--since=1h", "--dry-run", self.config(everything))["total"], 1)

    def test_a_relay_makes_the_jobs_of_a_job_route(self) -> None:
        self.write_missed(0, 1, 2)
        self.relay(job_route("fees"))
        self.write(3)
        eventually(lambda: self.jobs() == [3], 0.1)
        self.assertEqual(self.replay("fees", "--yes", "--wait", "--out-of-order")["sent"], 3)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE priority = 0") == 4, 0.1)


class Kills(Missed):
    EVENTS, AGGREGATES = 1500, 499

    def start_worker(self) -> Any:
        flag = self.config('[metrics]\nworker_listen = "off"\n[worker]\nheartbeat = "500ms"\ndead_after = "4s"\n')
        process = self.start("-B", HERE / "missed_events_app.py", flag, program=sys.executable)
        self.addCleanup(lambda: (process.terminate(), process.wait(servers.PATIENCE)))
        eventually(lambda: "worker_started" in process.log(), 0.05)
        return process

    def handled(self) -> list[int]:
        path = self.folder / "handled.txt"
        return list(dict.fromkeys(map(int, path.read_text().split()))) if path.exists() else []

    def await_handled(self, count: int) -> None:
        while (before := len(self.handled())) < count:
            eventually(lambda: len(self.handled()) > before, 0.05 + self.EVENTS / 1e6)  # noqa: B023

    def kill(self, worker: Any) -> int:
        """Returns the peak memory of its program, in KiB."""
        [program] = [int(pid) for path in Path(f"/proc/{worker.pid}/task").glob("*/children")
                     for pid in path.read_text().split()]
        peak = int(Path(f"/proc/{program}/status").read_text().split("VmHWM:")[1].split()[0])
        worker.send_signal(signal.SIGSTOP)
        for pid in (program, worker.pid):
            os.kill(pid, signal.SIGKILL)
        worker.wait()
        return peak

    def test_a_replay_has_flat_memory_and_survives_kills(self) -> None:
        self.sql.run(f"""SET postrider.ordering = off;
            INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload, routed_at)
            SELECT 'k', n % {self.AGGREGATES}, 'a.b', n, now() - interval '1 hour'
            FROM generate_series(0, {self.EVENTS - 1}) AS n ORDER BY n; ANALYZE""")
        os.environ["MALLOC_ARENA_MAX"] = "1"  # Each thread's heap keeps a batch, which would look like growth.
        peaks = []
        worker = self.start_worker()
        self.assertEqual(self.replay("search", "--yes")["total"], self.EVENTS)
        for share in (0.2, 0.9):
            self.await_handled(int(share * self.EVENTS))
            peaks.append(self.kill(worker))
            worker = self.start_worker()
        self.await_handled(self.EVENTS)
        self.cli("replay", "show", "1", "--wait")
        self.await_all_jobs()

        handled = self.handled()
        self.assertEqual(sorted(handled, key=lambda n: n % self.AGGREGATES),
                         sorted(range(self.EVENTS), key=lambda n: n % self.AGGREGATES))
        self.assertEqual(self.sql.count("outbox_deliveries"), self.EVENTS)
        print(f"Peak memory of the killed workers, in KiB: {peaks}")
        self.assertLess(peaks[1], peaks[0] + 8 * 1024)


class OnSqlite(Replays, administered.OnSqlite):
    pass


class OnPostgres(Replays, administered.OnPostgres):
    pass


class OnMysql(Replays, administered.OnMysql):
    pass


class OnMariadb(Replays, administered.OnMariadb):
    pass


class OnPostgresKills(Kills, administered.OnPostgres):
    pass


class OnPostgresMillion(Kills, administered.OnPostgres):
    EVENTS = 1_000_000

    def test_the_events_out_of_order_are_estimated_among_many_aggregates(self) -> None:
        """The last 50,000 events have jobs, and so come before the replayed ones of their aggregates."""
        self.register({"search": ALL})
        self.sql.run("""SET postrider.ordering = off;
            INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload, routed_at)
            SELECT 'k', n % 250000, 'a.b', n, CASE WHEN n < 250000 THEN now() - interval '1 hour' END
            FROM generate_series(0, 299999) AS n ORDER BY n; ANALYZE""")
        self.start_worker()
        self.await_handled(50_000)
        plan = self.replay("search", "--dry-run")
        self.assertEqual([plan["total"], plan["follow_newer_estimated"]], [250_000, True])
        self.assertAlmostEqual(plan["follow_newer"], 50_000, delta=2500)
