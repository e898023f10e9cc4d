"""Job routes and commands do the right thing without any option. tests/guarantees has the common troubles."""

import json
import time

import servers
from harness import Deployment, Receiver, eventually

ROUTE = """
[[routes]]
name = "prices"
events = ["price.*"]
job = "copy"
queue = "default"
"""
# It notes its event's payload, and waits for the file `go`.
GATED = "--exec", "sh", "-c", "grep -o 'p[0-9]' >>started; until test -e go; do sleep 0.05; done"


class MaintenancePage(Receiver.Handler):
    def answer(self, status):
        self.send_response(status)
        self.send_header("Content-Type", "text/html; charset=utf-8")
        self.send_header("Content-Length", "15")
        self.end_headers()
        time.sleep(0.3)  # A streamed page comes long after its headers.
        self.wfile.write(b"<!doctype html>")


class Defaults:
    def write(self, item, *payloads):
        for payload in payloads:
            self.emit(type="price.set", aggregate_type="item", aggregate_id=item, payload=json.dumps(payload))
        self.cli("relay")

    def started(self):
        file = self.folder / "started"
        return file.read_text().split() if file.exists() else []

    def jobs(self, columns):
        return self.sql(f"SELECT {columns} FROM outbox_deliveries WHERE kind = 'job' ORDER BY event_seq")

    def finish(self):
        (self.folder / "go").touch()
        eventually(lambda: set(self.jobs("status")) == {("completed",)}, 0.05)

    def test_a_job_route_can_give_up_the_order_of_an_aggregate(self):
        self.configure(ROUTE + 'order = "none"')
        self.write("a", "p1", "p2")
        self.start("worker", "--queue", "default", *GATED)
        eventually(lambda: len(self.started()) == 2)
        self.assertEqual(set(self.jobs("on_failed")), {("skip",)})

    def test_a_running_job_of_a_route_gets_one_successor_with_its_unique_key(self):
        self.configure(ROUTE + 'unique_key = "total"')
        self.write("a", "p1")
        self.start("worker", "--queue", "default", *GATED)
        eventually(self.started)
        self.write("b", "p2", "p3")
        self.write("c", "p4")
        self.cli("job", "enqueue", "other", "--queue", "default", "--payload", '"p9"')
        eventually(lambda: len(self.started()) == 2)
        self.assertEqual(self.started(), ["p1", "p9"])
        self.finish()
        self.assertEqual(self.started(), ["p1", "p9", "p2"])

    def test_an_interrupted_job_of_a_route_gets_a_successor_too(self):
        self.configure('[worker]\ngrace = "50ms"' + ROUTE + 'unique_key = "total"')
        self.write("a", "p1")
        worker = self.start("worker", "--queue", "default", *GATED)
        eventually(self.started)
        worker.stop()
        self.write("a", "p2", "p3")
        self.start("worker", "--queue", "default", *GATED)
        self.finish()
        self.assertEqual(self.started(), ["p1", "p1", "p2"])

    def test_a_dead_letter_can_be_retried_while_its_twin_waits_behind_it(self):
        self.configure(ROUTE + 'unique_key = "{aggregate_id}"')
        self.write("a", "p1")
        worker = self.start("worker", "--queue", "default", "--exec", "false")
        eventually(lambda: self.jobs("status") == [("failed",)])
        worker.stop()
        self.write("a", "p2")
        self.cli("job", "retry", "--job", "copy", "--yes")
        (self.folder / "go").touch()
        self.start("worker", "--queue", "default", *GATED)
        eventually(lambda: self.started() == ["p1", "p2"])

    def test_a_single_attempt_that_a_deployment_cuts_short_may_have_run(self):
        self.configure('[worker]\ngrace = "50ms"')
        self.cli("job", "enqueue", "pay", "--queue", "default", "--payload", '"p1"', "--max-attempts", "1")
        worker = self.start("worker", "--queue", "default", *GATED)
        eventually(self.started)
        worker.stop()
        self.assertEqual(self.jobs("status, failure_code"), [("failed", "may_have_run")])

    def test_neither_a_missing_page_nor_a_maintenance_page_ends_a_job(self):
        self.receiver.RequestHandlerClass, self.receiver.status = MaintenancePage, 404
        self.cli("job", "enqueue", "copy", "--queue", "default")
        self.start("worker", "--queue", "default", "--http", self.receiver.url)
        eventually(lambda: self.jobs("status, failure_code") == [("pending", "http_404")], 0.02)
        self.receiver.status = 200
        eventually(lambda: self.jobs("status, failure_code") == [("pending", "html_page")], 0.02)


class OnSqlite(Defaults, Deployment):
    pass


class OnPostgres(Defaults, servers.Postgres):
    pass


class OnMariadb(Defaults, servers.Mariadb):
    pass


class OnMysql(Defaults, servers.Mysql):
    pass
