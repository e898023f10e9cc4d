"""Finding an event, reading why it waits, and seeing an outage, on every store."""

import concurrent.futures
import contextlib
import json
import signal
import subprocess
import urllib.parse

import psycopg2
import pymysql

import empty_databases
from harness import BUILD, JOB_ROUTE, LONG_AGO, PATIENCE, SAGA_ROUTE, Receiver, eventually


def file_route(name, more=""):
    return f'[[routes]]\nname = "{name}"\nto = "file:{name}.jsonl"\n{more}\n'


def codes(explained):
    return [reason["code"] for reason in explained["reasons"]]


class OnCall:
    def setUp(self):
        super().setUp()
        self.cli("migrate")

    def write(self, aggregate, *words, kind="order.placed"):
        return self.cli("emit", "--type", kind, "--aggregate", aggregate, "--payload", "{}", *words).strip()

    def found(self, *words):
        return [event["id"] for event in self.cli_json("events", *words)["events"]]

    def timeline(self, event):
        return {entry["route"]: entry for entry in self.cli_json("events", "show", event)["timeline"]}

    def states(self, event):
        return {route: entry["state"] for route, entry in self.timeline(event).items()}

    def health(self):
        return self.cli_json("status")["route_health"]

    def follow(self, *words):
        """Returns the process, and a function that returns the ids that it has printed."""
        output, notes = self.folder / "followed", self.folder / "notes"
        with output.open("w") as out, notes.open("w") as err:
            process = subprocess.Popen([BUILD / "bin/postrider", "events", "--follow", "--format", "json", *words],
                                       cwd=self.folder, env=self.environment, stdout=out, stderr=err)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        eventually(lambda: "Following" in notes.read_text())
        return process, lambda: [json.loads(line)["id"] for line in output.read_text().split("\n")[:-1]]

    def test_lists_can_leave_out_jobs_and_the_events_of_sagas(self):
        event = self.write("order/1", "--delay", "1h")
        self.write("saga/1", kind="saga.order.timer")
        self.cli("job", "enqueue", "welcome", "--queue", "mail")
        self.cli("relay")
        self.assertEqual((len(self.found()), self.found("--hide-jobs")), (3, [event]))
        for words in ([], ["--status", "pending"]):
            listed = self.cli_json("deliveries", "--hide-jobs", *words)["deliveries"]
            self.assertEqual({each["event_id"] for each in listed}, {event})

    def test_one_search_finds_an_old_event_by_each_of_its_fields(self):
        value = 'a/é "b" 100%_'
        old = self.write("order/4711", "--header", f"trace={value}", "--header", "filler=" + "x" * 5000,
                         "--header", "zone=eu-7", kind="order.old")
        self.skip_numbers(5_000_000)
        near = self.write("order/47110", "--header", "zone=eu-77", "--header", "other=eu-7x")
        self.skip_numbers(9_000_000)
        new = self.write("cart/4711")
        seq = self.cli_json("events", "show", old)["seq"]

        for words in (["--aggregate", "order/4711"], ["--id", old], ["--seq", seq], ["--type", "order.old"],
                      ["--header", f"trace={value}"], ["--header", "zone=eu-7"], ["--search", old],
                      ["--search", seq], ["--search", "order/4711"], ["--search", "order.old"], ["--search", "eu-7"]):
            self.assertEqual(self.found(*words), [old], words)
        self.assertEqual(self.found("--search", "4711"), [new, old])
        self.assertEqual(self.found("--above", seq, "--since", "1h", "--state", "unrouted"), [new, near])
        for words in (["--header", "Zone=eu-7"], ["--header", "other=eu-7"], ["--aggregate", "order/"],
                      ["--search", "' OR 1=1 -- \\"], ["--until", "1h"], ["--state", "held"]):
            self.assertEqual(self.found(*words), [], words)
        self.assertEqual(self.cli_json("events", "show", seq)["id"], old)
        self.assertIn("NAME=VALUE", self.cli("events", "--header", "trace", code=65))

        api = self.start("serve")
        page = api.get("events?aggregate=order/4711&scan_timeout=0s").json
        self.assertEqual((page["events"], page["search"]["cut"]), ([], "timeout"))
        self.assertLess(page["search"]["percent"], 100)
        rest = api.get(f"events?aggregate=order/4711&after={page['next']}").json
        self.assertEqual(([event["id"] for event in rest["events"]], rest["search"]["cut"]), ([old], None))
        self.assertEqual(api.get("events?limit=2").json["search"]["cut"], "limit")

        index = self.cli("events", "index")
        self.assertEqual(index.startswith("CREATE INDEX"), self.NEEDS_INDEX)
        if self.NEEDS_INDEX:
            self.query(index)
        self.assertEqual(self.found("--aggregate", "order/4711"), [old])

    def test_header_values_are_found_however_the_writer_encoded_them(self):
        for headers in ('{"order":42}', '{"order": 42}', '{"order": "42"}', '{"order": 421}', '{"order": "a 42"}'):
            self.query(f"INSERT INTO outbox_events (type, headers) VALUES ('order.placed', '{headers}')")
        matches = self.found()[2:]

        self.assertEqual((self.found("--header", "order=42"), self.found("--search", "42")), (matches, matches))

    def test_the_timeline_names_the_routes_that_were_in_force(self):
        self.configure(file_route("europe", 'match_headers = ["zone=eu"]'))
        first, abroad = self.write("order/1", "--header", "zone=eu"), self.write("order/2", "--header", "zone=us")
        self.assertEqual(codes(self.timeline(first)["europe"]), ["no_relay"])
        self.cli("relay")
        self.cli("relay")
        self.configure(file_route("carts", 'aggregate_types = ["cart"]') + file_route("late"))
        self.cli("route", "forget", "europe")
        second = self.write("order/3", "--header", "zone=eu")
        self.cli("relay")

        self.assertEqual(self.states(first), {"orders": "delivered", "europe": "delivered"})
        self.assertEqual(self.states(abroad), {"orders": "delivered"})
        self.assertEqual(self.states(second), {"orders": "delivered", "late": "delivered"})
        shown = self.cli_json("events", "show", first)
        self.assertEqual((shown["routes_recorded"], shown["timeline"][0]["at"]), (True, None))
        self.assertEqual(self.query("SELECT count(*) FROM outbox_deliveries"), ["0"])
        self.assertEqual(self.query("SELECT count(*) FROM outbox_route_history"), ["2"])

        self.cli("erase", "--aggregate", "order/1", "--yes")
        self.assertEqual(self.states(first), {"orders": "delivered", "europe": "unknown"})

    def test_a_blocked_event_names_its_dead_letter_and_can_be_discarded(self):
        self.receiver.status = Receiver.REJECT
        dead, unwanted, wanted = (self.write("order/1") for _ in range(3))
        held = self.write("cart/1", kind="cart.viewed")
        self.cli("relay")
        self.receiver.status = Receiver.ACCEPT
        letter = self.cli_json("dead", "list")[0]["id"]

        self.assertEqual([event["delivery"] for event in self.cli_json("events")["events"]],
                         ["held", "waiting", "waiting", "failed"])
        self.assertEqual(self.found("--state", "held"), [held])
        self.assertEqual(codes(self.timeline(held)[""])[0], "no_route")
        self.assertEqual(codes(self.timeline(dead)["orders"]), ["dead_letter"])
        entry = self.timeline(unwanted)["orders"]
        reason = entry["reasons"][0]
        self.assertEqual((reason["code"], reason["delivery_id"], reason["event_id"]),
                         ("behind_dead_letter", letter, dead))
        self.assertIn(f"postrider dead retry {letter}", self.cli("deliveries", "show", entry["delivery_id"]))

        relay = self.start("relay", "--loop")
        self.assertIn("dead discard", self.cli("deliveries", "discard", letter, code=65))
        self.assertEqual(relay.post(f"deliveries/{entry['delivery_id']}/discard", reason="cancelled").status, 200)
        self.assertEqual(relay.post(f"deliveries/{entry['delivery_id']}/discard").status, 422)
        record = self.cli_json("audit")["records"][0]
        self.assertEqual((record["action"], record["reason"]), ("delivery_discard", "cancelled"))
        self.cli(*reason["commands"][0].split()[1:], "--yes")

        eventually(lambda: self.states(wanted) == {"orders": "delivered"})
        self.assertEqual((self.states(unwanted), len(self.receiver.accepted)), ({"orders": "discarded"}, 2))
        self.cli("verify")

    def test_waits_for_a_time_or_a_route_say_how_to_end_them(self):
        self.configure(f"""[[routes]]\nname = "slow"\nevents = ["slow.*"]\nto = "{self.receiver.url}"
                           retry_delays = ["1h"]\n[routes.http]\nplain_http = true\nallow = ["127.0.0.1"]""")
        self.receiver.status = 500
        failing, behind = self.write("a/1", kind="slow.a"), self.write("a/1", kind="slow.b")
        delayed = self.write("order/2", "--delay", "1h")
        self.cli("relay")
        self.receiver.status = Receiver.ACCEPT
        self.cli("route", "pause", "orders", "--reason", "upgrade")

        retry, wait = self.timeline(failing)["slow"], self.timeline(delayed)["orders"]
        self.assertEqual(codes(retry), ["retry_scheduled", "no_relay"])
        self.assertEqual(codes(self.timeline(behind)["slow"])[0], "behind_delivery")
        self.assertEqual(codes(wait), ["route_paused", "delayed", "no_relay"])
        self.assertIn("upgrade", wait["reasons"][0]["text"])
        self.assertIn("delayed the event", self.cli("deliveries", "retry", wait["delivery_id"], code=65))
        self.assertEqual([row["event_id"] for row in self.cli_json("deliveries", "--until", "0s")["deliveries"]],
                         [behind])

        self.cli(*retry["reasons"][0]["commands"][0].split()[1:])
        self.cli("relay", "--drain", "--max-passes", "2")
        self.assertEqual(self.states(behind), {"slow": "delivered"})

    def test_a_waiting_job_names_its_queue_its_worker_and_its_serial_key(self):
        self.configure(JOB_ROUTE + 'serial_key = "{aggregate_id}"\n')
        events = [self.write("parcel/7", kind="parcel.packed") for _ in range(2)]
        self.cli("relay")
        first, second = (self.timeline(event)["ship"] for event in events)
        self.cli("queue", "pause", "parcels")

        self.assertEqual((first["kind"], codes(first)), ("job", ["no_worker"]))
        self.assertEqual(second["reasons"][0]["delivery_id"], first["delivery_id"])
        self.assertEqual(codes(self.cli_json("job", "show", second["delivery_id"])),
                         ["queue_paused", "serial_key_held", "no_worker"])
        self.assertIn("parcel/7", self.cli("job", "list", "--since", "1h"))
        self.assertEqual(self.cli_json("job", "list", "--until", "1h")["jobs"], [])

        self.cli("queue", "resume", "parcels")
        self.start("worker", "--queue", "parcels", "--exec", "sh", "-c", "until [ -e go ]; do sleep 0.05; done")
        eventually(lambda: self.states(events[0]) == {"ship": "running"})
        self.assertEqual(codes(self.timeline(events[1])["ship"]), ["serial_key_held"])
        (self.folder / "go").touch()
        eventually(lambda: self.states(events[1]) == {"ship": "completed"})

    def test_only_jobs_need_a_worker_and_no_relay_and_have_a_history(self):
        self.configure_only_jobs()
        for name, queue in (("ok", "mail"), ("bad", "mail"), ("ok", "other")):
            self.cli("job", "enqueue", name, "--queue", queue, "--retry-delays", "1ms", "--payload", json.dumps(name),
                     "--available-at", LONG_AGO)

        def check(*words, code):
            checks = json.loads(self.cli("check", "--format", "json", *words, code=code))["checks"]
            return [each["check"] for each in checks if each["exceeded"]]

        def queues():
            return {each["name"]: (each["workers"], each["unattended"]) for each in self.cli_json("status")["backlogs"]}

        def history(*words):
            intervals = self.cli_json("queue", "history", *words)["intervals"]
            return [sum(each[key] for each in intervals) for key in ("completed", "failed", "failed_attempts")]

        status = self.cli("status")
        self.assertIn("Queue mail has 2 jobs due, and no worker serves it.", status)
        self.assertNotRegex(status, "relay|@enqueue")
        self.assertEqual(check(code=1), ["due_age", "no_worker"])
        doctor = self.cli("doctor")
        self.assertIn("queue_without_worker", doctor)
        self.assertNotRegex(doctor, "no_route|no_relay")
        self.assertEqual(check("--max-due-age", "36500d", code=0), [])
        self.cli("queue", "pause", "other", "--in-advance")
        self.assertEqual(queues(), {"mail": (0, True), "other": (0, False)})

        self.cli("queue", "resume", "other")
        worker = self.start("worker", "--queue", "mail", "--queue", "other", "--exec",
                            "sh", "-c", "! grep -q bad || exit 75")
        worker.await_record("delivery_failed")
        eventually(lambda: history() == [2, 1, 2])
        self.assertEqual(queues(), {"mail": (1, False), "other": (1, False)})
        self.assertEqual(history("--queue", "other", "--window", "7d"), [1, 0, 0])
        self.assertIn("between 1m and 30d", self.cli("queue", "history", "--window", "1s", code=64))

        self.query("INSERT INTO outbox_events (type, created_at) VALUES ('order.placed', '2020-01-01 00:00:00')")
        self.assertIn("no_relay", check(code=1))
        self.assertIn("no relay is running", self.cli("status"))

    def test_an_outage_is_seen_by_every_command_and_outlasts_a_restart(self):
        self.configure(f"""[[routes]]\nname = "chat"\nevents = ["chat.*"]\nto = "{self.receiver.url}/${{HOOK_PATH}}"
                           [routes.http]\nplain_http = true\nallow = ["127.0.0.1"]\nstatuses = ["503=unavailable"]""")
        self.environment["HOOK_PATH"] = "c4n4ry"
        self.receiver.status = Receiver.DOWN
        event = self.write("chat/1", kind="chat.sent")
        relay, serve = self.start("relay", "--loop"), self.start("serve")
        [outage] = eventually(lambda: [each for each in self.health() if each["next_probe_at"]])

        self.assertEqual((outage["route"], outage["state"], outage["stale"]), ("chat", "down", False))
        self.assertIn(self.receiver.url, outage["address"])
        self.assertEqual([route["state"] for route in self.cli_json("route", "list")], ["active", "down"])
        self.assertEqual(codes(self.timeline(event)["chat"]), ["route_down"])
        for text in (self.cli("status"), self.cli("route", "list"), self.cli("doctor"), self.cli("check", code=1)):
            self.assertIn("has been down since", text)
            self.assertNotIn("c4n4ry", text)
        self.assertNotIn("c4n4ry", "".join(self.query("SELECT routes FROM outbox_route_history")))
        self.cli("check", "--max-down-age", "1h")
        eventually(lambda: serve.get("overview").json["open_circuits"] == {"chat": outage["code"]})

        relay.stop()
        [last] = self.health()
        self.assertEqual((last["stale"], last["since"]), (True, outage["since"]))
        self.cli("relay", code=75)
        self.assertEqual([each["since"] for each in self.health()], [outage["since"]])
        self.start("relay", "--loop")
        self.receiver.status = Receiver.ACCEPT
        eventually(lambda: self.states(event) == {"chat": "delivered"} and not self.health())
        self.cli("check")

    def test_a_stuck_saga_is_reported(self):
        self.configure(SAGA_ROUTE)
        self.cli("emit", "--type", "order.placed", "--payload", '{"order": 1}')
        self.cli("relay")
        self.assertEqual(self.cli_json("status")["stuck_sagas"], 0)
        self.query("UPDATE saga_instances SET next_timer_at = '2020-01-01 00:00:00'")

        self.assertEqual(self.cli_json("status")["stuck_sagas"], 1)
        for text in (self.cli("status"), self.cli("doctor"), self.cli("check", code=1)):
            self.assertIn("timer_overdue", text)
        self.cli("check", "--max-stuck-sagas", "1")

    def test_dead_letters_come_in_pages_and_are_selected_by_time(self):
        self.receiver.status = Receiver.REJECT
        events = [self.write(f"order/{number}") for number in range(2)]
        self.cli("relay")
        events.append(self.write("order/2"))
        self.cli("relay")
        api = self.start("serve")

        first = api.get("dead?limit=2&page=true").json
        second = api.get(f"dead?limit=2&page=true&after={first['next']}").json
        self.assertEqual([letter["event_id"] for letter in first["dead_letters"] + second["dead_letters"]], events)
        self.assertIsNone(second["next"])
        self.assertIn("There are more", subprocess.run(
            [BUILD / "bin/postrider", "dead", "list", "--limit", "2"], cwd=self.folder, env=self.environment,
            capture_output=True, text=True, check=True).stderr)
        since = second["dead_letters"][0]["finished_at"]
        self.assertEqual(api.post("dead/discard", since=since, yes=True).json["changed"], 1)
        self.assertEqual([letter["event_id"] for letter in self.cli_json("dead", "list")], events[:2])

    def test_follow_prints_each_match_once(self):
        expected = [self.write("order/1")]
        process, printed = self.follow("--aggregate", "order/1")
        for _ in range(2):
            self.write("order/2")
            expected.append(self.write("order/1"))
            eventually(lambda: printed() == expected)

        process.send_signal(signal.SIGINT)
        self.assertEqual((process.wait(PATIENCE), printed()), (0, expected))


class OnServer(OnCall):
    def test_check_sees_a_writer_that_waits_for_an_aggregate(self):
        def lock(connection):
            connection.cursor().execute(
                "INSERT INTO outbox_aggregates VALUES (unhex(left(sha2('order/1', 256), 32)))"
                " ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash" if isinstance(self, Mysql) else
                "INSERT INTO outbox_events (type, aggregate_type, aggregate_id) VALUES ('a', 'order', '1')")

        def waits():
            checks = self.cli_json("check", "--max-lock-wait", "1h")["checks"]
            return [each for each in checks if each["check"] == "lock_wait"]

        self.cli("check", "--max-lock-wait", "soon", code=64)
        with (contextlib.closing(self.connect()) as waiter, concurrent.futures.ThreadPoolExecutor() as threads,
              contextlib.closing(self.connect()) as holder):
            lock(holder)
            self.assertEqual(waits(), [])
            blocked = threads.submit(lock, waiter)
            eventually(waits, interval=0.5)
            report = self.cli("check", "--max-lock-wait", "1ms", code=1)
            self.assertRegex(report, "lock_wait .* exceeded")
            self.assertRegex(report, f"session {waiter.info.backend_pid} .* session {holder.info.backend_pid} holds"
                             if isinstance(self, Postgres) else f"session {waiter.thread_id()} is waiting")
            holder.rollback()
            blocked.result()
            self.assertEqual(waits(), [])

    def test_follow_prints_an_event_that_commits_late(self):
        late = "01890a5d-ac96-774b-bcce-b302099a8057"
        _, printed = self.follow()
        with contextlib.closing(self.connect()) as writer:
            writer.cursor().execute("INSERT INTO outbox_events (id, type) VALUES (%s, 'order.late')", [late])
            early = self.write("order/1")
            eventually(lambda: printed() == [early])
            writer.commit()
        eventually(lambda: printed() == [early, late])


class TenMillion:
    def test_one_command_finds_an_order_among_ten_million_events(self):
        self.cli("migrate")
        for first in range(1, 10_000_000, 1_000_000):
            self.query(self.FILL.format(first=first, last=first + 999_999))
        for words in (["--aggregate", "order/4711"], ["--header", "trace=t4711"], ["--search", "t4711"]):
            page = self.cli_json("events", *words)
            self.assertEqual(([event["seq"] for event in page["events"]], page["next"]), (["4711"], None))


class Sqlite(OnCall, empty_databases.Sqlite):
    NEEDS_INDEX = True

    def skip_numbers(self, seq):
        self.query(f"UPDATE sqlite_sequence SET seq = {seq} WHERE name = 'outbox_events'")


class Postgres(OnServer, empty_databases.Postgres):
    NEEDS_INDEX = True

    def skip_numbers(self, seq):
        self.query(f"SELECT setval('outbox_events_seq', {seq})")

    def connect(self):
        return psycopg2.connect(self.environment["POSTRIDER_STORE"])


class Mariadb(OnServer, empty_databases.Mariadb):
    NEEDS_INDEX = False

    def skip_numbers(self, seq):
        self.query(f"SELECT setval(outbox_events_seq, {seq})")

    def connect(self):
        url = urllib.parse.urlsplit(self.environment["POSTRIDER_STORE"])
        return pymysql.connect(host=url.hostname, port=url.port, user=url.username, database=url.path[1:])


class Mysql(Mariadb):
    STORE = "mysql"

    def skip_numbers(self, seq):
        self.query(f"ALTER TABLE outbox_events AUTO_INCREMENT = {seq}")


class TenMillionOnSqlite(TenMillion, empty_databases.Sqlite):
    FILL = """PRAGMA ignore_check_constraints = ON; PRAGMA synchronous = OFF;
              WITH RECURSIVE n (i) AS (SELECT {first} UNION ALL SELECT i + 1 FROM n WHERE i < {last})
              INSERT INTO outbox_events (id, type, aggregate_type, aggregate_id, headers)
              SELECT printf('00000000-0000-7000-8000-%012d', i), 'order.placed', 'order', CAST(i AS TEXT),
                json_object('trace', 't' || i) FROM n"""


class TenMillionOnPostgres(TenMillion, empty_databases.Postgres):
    FILL = """SET session_replication_role = replica;
              INSERT INTO outbox_events (seq, xid, slot, id, type, aggregate_type, aggregate_id, headers)
              SELECT i, '3', 0, lpad(to_hex(i), 32, '0')::uuid, 'order.placed', 'order', i,
                json_build_object('trace', 't' || i) FROM generate_series({first}, {last}) AS i"""
