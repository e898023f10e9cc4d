"""Health checks, sd_notify, reloads and ports."""

import contextlib
import ctypes
import os
import signal
import socket
import threading
import unittest

from harness import BUILD, PATIENCE, Client, Deployment, Receiver, eventually

FILE_ROUTE = '[[routes]]\nname = "carts"\nevents = ["cart.*"]\nto = "file:carts.jsonl"\n'


@contextlib.contextmanager
def main_thread_frozen(process):
    """SIGSTOP would freeze every thread; a debugger can hold one."""
    seize, interrupt, detach = 0x4206, 0x4207, 17
    ptrace = ctypes.CDLL(None).ptrace
    if ptrace(seize, process.pid, None, None) != 0:
        raise unittest.SkipTest("ptrace is not allowed here")
    ptrace(interrupt, process.pid, None, None)
    os.waitpid(process.pid, 0)
    yield
    ptrace(detach, process.pid, None, None)


class Daemons(Deployment):
    def test_status_counts_completed_deliveries_only_where_all_are_stored(self):
        self.configure('[[routes]]\nname = "audit"\nto = "file:audit.jsonl"\nrecord = "all"')
        self.emit()
        self.cli("relay")
        head, *rows = (line.split() for line in self.cli("status").splitlines()[3:7])
        self.assertEqual({row[0]: row[head.index("completed")] for row in rows},
                         {"audit": "1", "orders": "-", "total": "-"})

    def play_systemd(self):
        """Returns the list, which grows, of what daemons send to NOTIFY_SOCKET."""
        line = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        line.bind("")  # a free abstract name
        self.environment |= {"NOTIFY_SOCKET": "@" + line.getsockname()[1:].decode(),
                             "WATCHDOG_USEC": "300000"}
        messages = []

        def listen():
            while message := line.recv(256):
                messages.append(message.decode())
        listener = threading.Thread(target=listen)
        listener.start()
        self.addCleanup(listener.join)
        self.addCleanup(line.shutdown, socket.SHUT_RD)
        return messages

    def test_a_relay_with_a_dead_destination_and_its_standby_are_ready(self):
        self.receiver.status = Receiver.DOWN
        self.emit()
        relay = self.start("relay", "--loop")
        relay.await_metric('circuit_open{route="orders"}', 1)
        standby = self.start("relay", "--loop")

        self.assertEqual(relay.get("/readyz").status, 200)
        eventually(lambda: standby.get("/readyz").status == 200)
        self.assertEqual(standby.metrics()["postrider_partitions_owned"], 0)

    def test_without_the_database_relay_and_worker_are_live_but_not_ready(self):
        self.environment |= {"POSTRIDER_RELAY_STORE_TIMEOUT": "2s",
                             "POSTRIDER_WORKER_HEARTBEAT": "200ms"}
        daemons = [self.start("relay", "--loop"),
                   self.start("worker", "--queue", "parcels", "--exec", "true")]
        eventually(lambda: all(each.get("/readyz").status == 200 for each in daemons))

        with self.database() as database:
            database.execute("BEGIN EXCLUSIVE")
            for daemon in daemons:
                eventually(lambda: daemon.get("/readyz").text == "database unavailable\n")
                self.assertEqual(daemon.get("/healthz").status, 200)

        eventually(lambda: all(each.get("/readyz").status == 200 for each in daemons))

    def test_serve_starts_without_a_database_and_is_ready_once_there_is_one(self):
        self.environment["POSTRIDER_STORE"] = "sqlite:later.db"
        serve = self.start("serve")
        eventually(lambda: serve.get("/readyz").text == "database unavailable\n")
        self.assertEqual(serve.metrics(), {"postrider_sample_success": 0})
        self.assertEqual(serve.get("status").status, 503)

        self.cli("migrate")

        eventually(lambda: serve.get("/readyz").status == 200)

    def test_systemd_hears_ready_watchdog_and_stopping_from_each_daemon(self):
        for words in ["relay --loop", "serve", "worker --queue parcels --exec true"]:
            messages = self.play_systemd()
            daemon = self.start(*words.split())
            eventually(lambda: {"READY=1", "STATUS=ready", "WATCHDOG=1"} <= set(messages))
            self.assertEqual(daemon.stop(), 0)
            eventually(lambda: "STOPPING=1" in messages)

    def test_the_watchdog_is_not_fed_while_the_relay_is_stuck_and_its_other_threads_run(self):
        messages = self.play_systemd()
        self.environment |= {"POSTRIDER_RELAY_STORE_TIMEOUT": "2s",
                             "POSTRIDER_RELAY_LEASE_RENEWAL": "100ms",
                             "POSTRIDER_METRICS_STALL_AFTER": "1s",
                             "POSTRIDER_SECURITY_CORE_DUMPS": "true"}  # or only root may trace it
        relay = self.start("relay", "--loop")
        eventually(lambda: "READY=1" in messages)

        with main_thread_frozen(relay.process):
            eventually(lambda: messages[-1] == "STATUS=stalled" and relay.get("/healthz").status == 503)

        eventually(lambda: messages[-1] == "WATCHDOG=1" and relay.get("/healthz").status == 200)

    def test_a_taken_default_port_does_not_stop_a_relay(self):
        def relay_without_the_port():
            with socket.socket() as squatter:
                squatter.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                # The relay of another test may have it, and may let go of it at any moment.
                with contextlib.suppress(OSError):
                    squatter.bind(("127.0.0.1", 7678))
                    squatter.listen()
                relay = self.start("relay", "--loop", "--listen", "auto")
            if relay.started["admin"] == "off (127.0.0.1:7678 is in use)":
                return relay
            relay.stop()
            return None
        relay = eventually(relay_without_the_port)

        self.emit()

        eventually(lambda: self.receiver.accepted)
        self.assertEqual(relay.stop(), 0)

    def test_an_address_that_was_asked_for_must_work(self):
        taken = f"127.0.0.1:{self.receiver.server_port}"
        self.assertIn("cannot listen on", self.cli("relay", "--loop", "--listen", taken, code=69))
        for wrong in ["localhost:80", "127.0.0.1", "127.0.0.1:65536", "::1:80"]:
            self.assertIn("not an IP address", self.cli("serve", "--listen", wrong, code=78))

    def test_sighup_brings_new_routes_and_tokens_and_keeps_the_counters(self):
        self.emit()
        self.emit(type="cart.viewed")
        relay = self.start("relay", "--loop")
        relay.await_metric("held_events", 1)
        relay.await_metric("events_routed_total", 1)
        self.entries.clear()
        newcomer = Client(relay.url, self.add_token("new"))
        self.configure(FILE_ROUTE)

        relay.process.send_signal(signal.SIGHUP)

        relay.await_record("relay_started", 2)
        newcomer.await_metric("events_routed_total", 2)
        self.assertIn("cart.viewed", (self.folder / "carts.jsonl").read_text())
        self.assertEqual(relay.get("status").status, 401)
        self.assertEqual(relay.stop(), 0)

    def test_F11_sighup_with_a_wrong_configuration_keeps_the_old_one(self):
        relay = self.start("relay", "--loop")
        file = self.folder / "postrider.toml"
        good = file.read_text()
        cases = [(good + "[[", "TOML"),
                 (good + FILE_ROUTE.replace("file:", "pigeon:"), "route carts"),
                 (good.replace("the-admin:admin", "the-admin:king"), "entry 3"),
                 (good.replace("app.db", "other.db"), "Restart")]
        for count, (text, reason) in enumerate(cases, 1):
            file.write_text(text)
            relay.process.send_signal(signal.SIGHUP)
            self.assertIn(reason, relay.await_record("reload_refused", count)["detail"])
            self.emit()
            eventually(lambda: len(self.receiver.accepted) == count)
            self.assertEqual(relay.get("status").json["events"]["total"], count)
            self.assertTrue(relay.get("overview").json["reload_refused"])

        file.write_text(good)
        relay.process.send_signal(signal.SIGHUP)
        eventually(lambda: not relay.get("overview").json["reload_refused"])

    def test_F10_a_second_signal_ends_a_draining_relay_as_forced_and_loses_nothing(self):
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        file = self.folder / "postrider.toml"
        file.write_text(file.read_text().replace(
            f'{self.receiver.url}/hook"', f'http://127.0.0.1:{silent.getsockname()[1]}"\ntimeout = "1h"'))
        self.environment["POSTRIDER_RELAY_DRAIN_TIMEOUT"] = "10m"
        self.emit()
        relay = self.start("relay", "--loop")
        relay.await_metric('publish_in_flight{route="orders"}', 1)

        eventually(lambda: relay.process.terminate() or relay.process.poll() is not None, interval=0.3)

        self.assertEqual(relay.process.returncode, 75)
        self.assertEqual(self.sql("SELECT routed_at FROM outbox_events"), [(None,)])

    def test_reloads_while_events_flow_lose_and_reorder_nothing(self):
        relay = self.start("relay", "--loop")
        payloads = [str(number) for number in range(60)]
        for number, payload in enumerate(payloads):
            self.emit(aggregate_type="order", aggregate_id="1", payload=payload)
            if number % 6 == 0:
                relay.process.send_signal(signal.SIGHUP)

        eventually(lambda: payloads[-1] in self.receiver.accepted)
        self.assertEqual(list(dict.fromkeys(self.receiver.accepted)), payloads)
        relay.process.send_signal(signal.SIGHUP)
        self.assertEqual(relay.stop(), 0)

    def test_top_shows_lag_rates_and_routes_until_it_is_interrupted(self):
        self.emit()
        screen = self.folder / "screen"
        screen.touch()
        top = self.spawn("sh", "-c", 'exec "$0" top >screen', BUILD / "bin/postrider", stderr=None)
        eventually(lambda: "written 0.0/s" in screen.read_text())
        top.terminate()

        self.assertEqual(top.wait(PATIENCE), 0)
        self.assertRegex(screen.read_text(), r"(?s)lag \d.*orders.*no relay is running")
        self.assertNotIn("\x1b", self.cli("top", "--iterations", "1"))
