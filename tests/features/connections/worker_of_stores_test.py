"""One worker process for many stores."""

import os
import shutil
import signal

import many_stores_test as stores
import own_servers as servers
from harness import eventually

# A job notes its start. One that is named "hold" then runs until the file "release" exists.
HANDLER = ('echo >> "$POSTRIDER_STORE_NAME.jsonl"; '
           'while [ "$POSTRIDER_JOB" = hold ] && [ ! -e release ]; do sleep 0.1; done')
# The same in one process for all jobs. It notes a request to stop, and ignores it.
SHARED_HANDLER = """
import json, os, sys, threading, time
def run(frame):
    print(file=open(frame["store"]["name"] + ".jsonl", "a"), flush=True)
    while frame["job"] == "hold" and not os.path.exists("release"):
        time.sleep(0.05)
    os.write(1, b'\\x1e{"type":"result","id":%d,"outcome":"done"}\\n' % frame["id"])
print('\\x1e{"type":"hello","protocol":1,"stores":true}', flush=True)
for frame in map(json.loads, sys.stdin):
    if frame["type"] == "run":
        threading.Thread(target=run, args=[frame], daemon=True).start()
    elif frame["type"] == "cancel":
        print(file=open("cancels.jsonl", "a"), flush=True)
"""


def start_worker(test, *flags):
    test.environment |= {"POSTRIDER_WORKER_POLL": "100ms", "POSTRIDER_METRICS_WORKER_LISTEN": "127.0.0.1:0"}
    return test.start("worker", "--queue", "default", *flags, "--exec", "sh", "-c", HANDLER)


class Files(stores.Stores):
    run_in = stores.Files.run_in

    def create(self, names, listing=None):
        self.write(stores.FILES, listing or stores.names(names))
        for store in names:
            self.cli("migrate", "--store", store)

    def enqueue(self, store, job="quick", count=1):
        for _ in range(count):
            self.cli("job", "enqueue", job, "--store", store)

    def count_jobs(self, store, condition):
        with servers.Sqlite(self.folder / f"{store}.db").session() as session:
            return session.count(f"outbox_deliveries WHERE {condition}")

    def test_long_jobs_of_one_store_leave_a_slot_to_the_others(self):
        self.create("abc")
        self.enqueue("a", "hold", 7)
        worker = start_worker(self, "--concurrency", "5")
        self.await_events("a", 4)
        self.enqueue("b", count=2)
        self.enqueue("c", count=2)
        self.await_events("bc", 2)
        self.assertEqual(self.delivered("a"), 4)
        worker.await_metric('store_ready{store="b"}', 1)
        (self.folder / "release").touch()
        self.await_events("a", 7)
        self.assertEqual(worker.stop(), 0)
        self.assertEqual(worker.await_record("worker_stopped")["completed"], 11)

    def test_the_limit_of_a_queue_holds_for_all_stores_together(self):
        self.create("ab")
        self.enqueue("a", "hold")
        start_worker(self, "--queue", "other", "--queue-concurrency", "default=1")
        self.await_events("a", 1)
        self.enqueue("b")
        for total in (1, 2, 3):
            self.cli("job", "enqueue", "quick", "--queue", "other", "--store", "b")
            eventually(lambda: self.count_jobs("b", "queue = 'other' AND status <> 'completed'") == 0)
            self.assertEqual(self.delivered("b"), total)
        (self.folder / "release").touch()
        self.await_events("b", 4)

    def test_stores_come_and_go_and_a_copy_runs_nothing(self):
        self.create("a", stores.QUERY + 'query_url = "sqlite:catalog.db"')
        self.enqueue("a")
        shutil.copy(self.folder / "a.db", self.folder / "copy.db")
        self.run_in("catalog", "CREATE TABLE tenants AS SELECT 'a' AS id UNION SELECT 'copy'")
        worker = start_worker(self)
        self.assertIn("identity renew --store copy", worker.await_record("store_not_served")["detail"])
        self.await_events("a", 1)
        self.cli("migrate", "--store", "b")
        self.enqueue("b", "hold")
        self.run_in("catalog", "INSERT INTO tenants VALUES ('b')")
        self.await_events("b", 1)
        self.run_in("catalog", "DELETE FROM tenants WHERE id = 'b'")
        self.assertEqual(worker.await_record("worker_quiet")["store"], "b")
        (self.folder / "release").touch()
        eventually(lambda: self.count_jobs("b", "status = 'completed'"))
        self.enqueue("a")
        self.await_events("a", 2)
        self.assertEqual(self.delivered("copy"), 0)
        self.assertEqual(worker.stop(), 0)

    def remove_during_jobs(self):
        self.create("ab", stores.QUERY + 'query_url = "sqlite:catalog.db"')
        self.run_in("catalog", "CREATE TABLE tenants AS SELECT 'a' AS id UNION SELECT 'b'")
        self.enqueue("a", "hold")
        self.enqueue("b", "hold")
        self.environment |= {f"POSTRIDER_WORKER_{key}": "100ms" for key in ("GRACE", "HARD_GRACE", "POLL")}
        worker = self.start("worker", "--queue", "default", "--stdio", "python3", "-c", SHARED_HANDLER)
        self.await_events("ab", 1)
        self.run_in("catalog", "DELETE FROM tenants WHERE id = 'b'")
        self.await_events(["cancels"], 1)
        return worker

    def test_the_job_of_a_removed_store_ends_in_its_own_time_and_interrupts_no_other(self):
        worker = self.remove_during_jobs()
        for total in range(2, 7):  # These polls outlast both grace periods.
            self.enqueue("a")
            self.await_events("a", total)
        (self.folder / "release").touch()
        eventually(lambda: all(self.count_jobs(store, "status <> 'completed'") == 0 for store in "ab"))
        self.assertEqual([self.count_jobs(store, "interruptions > 0") for store in "ab"], [0, 0])
        self.assertEqual(worker.stop(), 0)

    def test_a_shutdown_releases_the_job_of_a_removed_store(self):
        self.assertEqual(self.remove_during_jobs().stop(), 75)
        self.assertEqual(self.count_jobs("b", "status = 'pending' AND attempts = 0"), 1)

    def test_a_second_signal_releases_the_jobs_of_all_stores(self):
        self.create("ab")
        self.enqueue("a", "hold")
        self.enqueue("b", "hold")
        self.environment["POSTRIDER_WORKER_GRACE"] = "1h"
        worker = start_worker(self)
        self.await_events("ab", 1)
        eventually(lambda: worker.process.send_signal(signal.SIGTERM) or stores.records(worker, "worker_stopping"), 1.2)
        self.assertEqual(worker.process.wait(), 75)
        self.assertEqual([self.count_jobs(store, "status = 'pending' AND attempts = 0") for store in "ab"], [1, 1])

    def test_an_idle_store_keeps_one_thread_for_the_relay_and_one_for_the_worker(self):
        names = "abcdefghijkl"
        self.create(names)
        self.environment["POSTRIDER_RELAY_SOURCE"] = "poll"
        worker = self.start("worker", "--relay", "--queue", "default", "--exec", "true")
        worker.await_record("store_started", 2 * len(names))
        eventually(lambda: len(os.listdir(f"/proc/{worker.process.pid}/task")) <= 2 * len(names) + 40)

    def test_jobs_from_a_broker_need_one_store(self):
        self.write(stores.FILES, stores.names("ab"))
        self.assertIn("--store NAME", self.cli("worker", "--from", "amqp://127.0.0.1:1", "--from-queue", "jobs",
                                               "--exec", "true", code=64))


class OnPostgres(stores.OneDatabase):
    def enqueue(self, store, count=1):
        self.session.run(f"SELECT t{store}.postrider_enqueue('default', 'quick', '{{}}') "
                         f"FROM generate_series(1, {count})")

    def test_the_stores_of_one_server_leave_a_slot_to_another_server(self):
        port = self.shared_port("POSTRIDER_TEST_POSTGRES")
        urls = [f"{store}=sqlite:{store}.db" for store in "abcd"]
        self.write("", f"urls = {[*urls, 'far=' + self.enterContext(servers.Postgres(port)).url()]}")
        self.cli("migrate")
        start_worker(self, "--concurrency", "4").await_record("store_started", 5)
        for store in "abcd":
            self.cli("job", "enqueue", "hold", "--store", store)
        eventually(lambda: sum(map(self.delivered, "abcd")) == 3)
        for total in (1, 2, 3):
            self.cli("job", "enqueue", "quick", "--store", "far")
            self.await_events(["far"], total)
        self.assertEqual(sum(map(self.delivered, "abcd")), 3)
        (self.folder / "release").touch()
        self.await_events("abcd", 1)

    def test_a_backlog_and_a_store_that_hangs_delay_no_other(self):
        database = servers.Postgres(self.shared_port("POSTRIDER_TEST_POSTGRES"))
        self.create(database, 4, 'relay.store_timeout = "10m"')
        self.enqueue("0", 5000)
        self.enqueue("1", 5000)
        start_worker(self, "--concurrency", "1")
        eventually(lambda: self.delivered("0") and self.delivered("1"))
        holder = self.lock(database, "0")
        for total in (1, 2, 3):
            self.enqueue("2")
            self.enqueue("3")
            self.await_events("23", total)
        self.assertLess(self.delivered("1"), 5000)
        before = self.delivered("0")
        holder.run("ROLLBACK")
        eventually(lambda: self.delivered("0") > before)
