"""A deployment that waits for /readyz can rely on the relay's new routes."""

import signal

import application
from harness import eventually


class OnPostgres(application.Postgres):
    def test_a_reloaded_relay_is_not_ready_until_it_has_stored_its_routes(self):
        relay = self.start("relay", "--loop")
        eventually(lambda: relay.get("/readyz").status == 200)
        blocker = self.writer()
        blocker.execute("BEGIN")
        blocker.execute("LOCK TABLE outbox_stored_routes IN EXCLUSIVE MODE")

        self.configure('[[routes]]\nname = "audit"\nto = "file:audit.jsonl"')
        relay.process.send_signal(signal.SIGHUP)
        relay.await_record("relay_started", 2)
        self.assertEqual(relay.get("/readyz").text, "starting\n")

        blocker.execute("ROLLBACK")
        eventually(lambda: relay.get("/readyz").status == 200)
