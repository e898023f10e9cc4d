"""`postrider replay` gives a subscriber or a job route the events that it has missed."""

import json
import os
import signal
import sys
from pathlib import Path
from typing import Any

import administered
import own_servers as servers
from deployed import job_route, route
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

        self.stop(old)
        self.replay("invoice", "--yes")
        self.assertEqual(self.replay("invoice", "--yes")["total"], 7)
        old = self.worker({"invoice": ALL, "stock": ALL})
        second = json.loads(self.cli("replay", "show", "2", "--wait", "--format=json"))
        self.assertEqual([second["state"], second["sent"]], ["completed", 0])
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
        plan = self.replay("invoice", "--yes", "--rate", "40")
        self.assertEqual([plan["total"], plan["left_out"]["undelivered"]], [30, 1])
        self.assertIn("a worker with this subscriber", plan["detail"])

        (self.folder / "invoice.refuses.1").touch()
        self.worker({"invoice": ALL | HALT})
        self.await_booked("invoice", *(n for n in range(31) if n % 3 != 1))
        self.cli("replay", "show", "1", "--wait")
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
        self.assertIn("purged with their jobs", self.cli("replay", "--route=invoice", "--yes"))

    def test_the_copy_that_a_rerun_makes_is_no_missed_event(self) -> None:
        version = {"invoice": ALL, "mail": ALL}
        old = self.worker(version)
        self.write(0, 1, 2)
        self.await_booked("mail", 0, 1, 2)
        self.await_all_jobs()
        (self.folder / "mail.refuses.1").touch()
        self.cli("job", "rerun", "--job=mail", "--status=completed", "--yes")
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status = 'failed'"), 0.1)
        (self.folder / "mail.refuses.1").unlink()
        self.cli("dead", "retry", "--route=mail", "--yes")  # Its next generation has another id.
        eventually(lambda: len(self.booked("mail")) == 6, 0.1)
        self.assertEqual(self.replay("invoice", "--dry-run")["total"], 0)

        self.stop(old)
        self.worker(version | {"stock": ALL})
        self.assertEqual(self.replay("stock", "--yes", "--wait")["sent"], 3)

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
        self.assertEqual(self.replay("fees", "--yes", "--wait")["sent"], 3)
        self.assertEqual(self.sql.run("SELECT priority FROM outbox_deliveries ORDER BY event_seq"),
                         [(1,), (1,), (1,), (0,)])


class Kills(Missed):
    EVENTS, AGGREGATES, RATE = 1500, 499, 1000

    def start_worker(self) -> Any:
        flag = self.config('[metrics]\nworker_listen = "off"\n[worker]\nheartbeat = "500ms"\ndead_after = "4s"\n')
        process = self.start("-B", HERE / "missed_events_app.py", flag, program=sys.executable)
        self.addCleanup(lambda: (process.terminate(), process.wait(servers.PATIENCE)))
        eventually(lambda: "worker_started" in process.log(), 0.05)
        return process

    def made(self) -> int:
        return int(self.sql.run("SELECT sent FROM outbox_replays")[0][0])

    def await_made(self, count: int) -> None:
        while (before := self.made()) < count:
            eventually(lambda: self.made() > before, 0.05)  # noqa: B023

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

    def test_a_replay_has_flat_memory_survives_kills_and_lets_live_events_go_first(self) -> None:
        self.sql.run(f"""SET postrider.ordering = off;
            INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload, routed_at)
            SELECT 'k', n % {self.AGGREGATES}, 'a.b', n, now() - interval '1 hour'
            FROM generate_series(0, {self.EVENTS - 1}) AS n ORDER BY n; ANALYZE""")
        os.environ["MALLOC_ARENA_MAX"] = "1"  # Each thread's heap keeps a batch, which would look like growth.
        batch, peaks = min(self.RATE // 10, 1000), []
        worker = self.start_worker()
        self.cli("queue", "pause", "default")
        self.assertEqual(self.replay("search", "--yes", "--rate", str(self.RATE))["total"], self.EVENTS)

        # The replay waits for the workers, and a live job passes those that it has made.
        self.await_made(batch)
        self.sql.run("INSERT INTO outbox_events (type, payload) VALUES ('a.b', '-1')")
        eventually(lambda: self.sql.count("outbox_deliveries WHERE priority = 0"), 0.05)
        (renewed,), = self.sql.run("SELECT leased_until FROM outbox_replays")
        eventually(lambda: self.sql.count(f"outbox_replays WHERE leased_until > '{renewed}'"), 0.05)
        self.assertEqual(self.made(), batch)
        self.cli("queue", "resume", "default")

        for share in (0.2, 0.9):
            self.await_made(int(share * self.EVENTS))
            peaks.append(self.kill(worker))
            worker = self.start_worker()
        self.await_made(self.EVENTS)
        self.cli("replay", "show", "1", "--wait")
        self.await_all_jobs()

        handled = list(dict.fromkeys(map(int, (self.folder / "handled.txt").read_text().split())))
        self.assertLess(handled.index(-1), 32)
        handled.remove(-1)
        self.assertEqual(sorted(handled, key=lambda n: n % self.AGGREGATES),
                         sorted(range(self.EVENTS), key=lambda n: n % self.AGGREGATES))
        self.assertEqual([self.made(), self.sql.count("outbox_deliveries")], [self.EVENTS, self.EVENTS + 1])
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
    EVENTS, RATE = 1_000_000, 1_000_000

    def test_the_events_out_of_order_are_estimated_among_many_aggregates(self) -> None:
        """The last 50,000 events are not routed, and so come before the replayed ones of their aggregates."""
        self.register({"search": ALL})
        self.sql.run("""SET postrider.ordering = off;
            INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload, routed_at)
            SELECT 'k', n % 250000, 'a.b', n, CASE WHEN n < 250000 THEN now() - interval '1 hour' END
            FROM generate_series(0, 299999) AS n ORDER BY n; ANALYZE""")
        plan = self.replay("search", "--dry-run")
        self.assertEqual([plan["total"], plan["follow_newer_estimated"]], [250_000, True])
        self.assertAlmostEqual(plan["follow_newer"], 50_000, delta=2500)
