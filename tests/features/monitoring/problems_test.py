"""Stages each problem of the manual. `check`, `status`, `doctor`, the API, the metrics and the alerts must agree."""

import contextlib
import json
import pathlib
import re

import metrics_test
import stuck_shop
from harness import LONG_AGO, SAGA_ROUTE, SCHEDULE, SOURCE, Daemon, Deployment, eventually

FAR_AHEAD = "2099-01-01T00:00:00.000000Z"
ALERTS = {code: alert for codes, alert in re.findall(r"(?m)^\| (`.*?) \| .* \| (?:`Postrider(\w+)`.*|none) \|$",
                                                     (SOURCE / "docs/operate/problems.md").read_text())
          for code in re.findall(r"\w+", codes)}
NO_RELAY = "notice no_relay relay"


def described(problems: list[dict[str, str]]) -> list[str]:
    return sorted(f"{each['severity']} {each['code']} {each['subject']}" for each in problems)


class Agreeing(Deployment):
    promtool_test = metrics_test.Metrics.promtool_test
    serve: Daemon | None = None

    def agree(self, *expected: str, alerts: tuple[str, ...] = ()) -> None:
        """Each problem is "SEVERITY CODE SUBJECT". Those that exceed a limit fire the manual's alerts, or `alerts`."""
        serve = self.serve = self.serve or self.start("serve")
        wanted = sorted(expected)
        failing = [each.split() for each in wanted if not each.startswith("notice")]
        seen: list[str] = []

        def is_sampled() -> bool:
            seen[:] = described((serve.get("overview").json["status"] or {}).get("problems", []))
            return seen == wanted
        with contextlib.suppress(AssertionError):
            eventually(is_sampled)
        self.assertEqual(seen, wanted)

        for check in json.loads(self.cli("check", "--format=json", code=int(bool(failing)))), serve.get("check").json:
            self.assertEqual((described(check["problems"]), check["ok"]), (wanted, not failing))
            exceeded = {row["check"] for row in check["checks"] if row["exceeded"]}
            self.assertLessEqual({each["check"] for each in check["problems"] if each["severity"] != "notice"},
                                 exceeded)
        self.assertEqual(described(self.cli_json("status")["problems"]), wanted)
        findings = {(each["code"], each["subject"], each["severity"] == "note")
                    for each in serve.get("doctor").json["findings"]}
        self.assertLessEqual({(each["code"], each["subject"], each["severity"] == "notice")
                              for each in check["problems"]}, findings)

        metrics = {series: value for series, value in serve.metrics().items() if "postrider_sample_success" in series
                   or series.startswith("postrider_problem{")}
        names = alerts or {ALERTS[code] for _, code, *_ in failing}
        severities = {severity.replace("paused", "warning") for severity, *_ in failing}
        self.promtool_test(metrics_test.replayed(serve=metrics), {
            'group by (alertname) (ALERTS{alertstate="firing"})':
                [f'{{alertname="Postrider{name}"}}' for name in names],
            'group by (severity) (ALERTS{alertstate="firing"})': [f'{{severity="{each}"}}' for each in severities]})

    def reconfigure(self, more: str) -> None:
        if self.serve:
            self.serve.stop()
        self.serve = None
        self.configure(more)

    def hold_lease(self) -> None:
        """For two minutes, the database shows a relay that does nothing."""
        relay = self.start("relay", "--loop")
        relay.await_record("lease_gained")
        relay.process.kill()
        relay.process.wait()

    def age(self, minutes: int) -> None:
        self.sql("UPDATE outbox_deliveries SET available_at = strftime('%Y-%m-%dT%H:%M:%f000Z', 'now', ?)"
                 " WHERE status = 'pending'", f"-{minutes} minutes")


class Problems(Agreeing):
    def test_each_problem_of_the_manual_is_staged_and_each_of_the_source_is_in_the_manual(self) -> None:
        tests = "".join(each.read_text() for each in pathlib.Path(__file__).parent.glob("problems_*test.py"))
        staged = set(re.findall(r"(?:critical|warning|paused|notice) (\w+) ", tests))
        self.assertLessEqual(set(ALERTS), staged)
        source = (SOURCE / "src/runtime/problems/assessment.cpp").read_text()
        self.assertLessEqual(set(re.findall(r'\{"(\w+[a-z])",\s+(?:Level|when|level|is_)', source)), set(ALERTS))

    def test_events_wait_for_a_relay_and_then_behind_one(self) -> None:
        self.emit()
        self.agree(NO_RELAY)
        self.cli("relay")
        self.emit(created_at=LONG_AGO)
        self.agree("critical no_relay relay")
        self.hold_lease()
        self.emit(created_at=LONG_AGO)
        self.agree("critical events_old events")

    def test_a_retry_waits_for_a_relay_and_is_late_only_after_the_configured_age(self) -> None:
        self.make_dead_letters(1)
        self.agree("warning dead_letters route orders", NO_RELAY)
        self.cli("dead", "retry", "--all", "--yes")
        self.age(10)
        self.agree("critical no_relay relay")
        self.cli("route", "pause", "orders")
        self.agree("paused route_paused route orders", NO_RELAY)
        self.hold_lease()
        self.cli("route", "resume", "orders")
        self.agree()
        self.reconfigure('[alerts]\nmax_due_age = "5m"')
        self.agree("critical delivery_late route orders")
        self.cli("check", "--max-due-age=15m")

    def test_held_events_dead_letters_and_the_backlog_have_limits(self) -> None:
        self.make_dead_letters(1, aggregate_type="order", aggregate_id="7")
        self.emit(type="cart.viewed")
        self.cli("relay")
        self.agree("warning aggregates_halted route orders", "notice events_held events", NO_RELAY)
        self.emit(type="cart.viewed")
        self.cli("relay")
        self.reconfigure('[alerts]\nmax_failed = 1\nbacklog_warning = 1\nmax_unrouted_age = "1ms"')
        self.agree("notice aggregates_halted route orders", "warning events_held events",
                   "warning backlog_large backlog", NO_RELAY)

    def test_a_destination_is_down_failing_throttled_or_slow(self) -> None:
        self.hold_lease()
        for route, state, probe in (("a", "down", None), ("b", "failing", None), ("c", "throttled", FAR_AHEAD),
                                    ("behind:d", "throttled", None)):
            self.sql("INSERT INTO outbox_route_health VALUES (?1, ?2, 'busy', '', '', 'north', ?3, ?4, ?3)",
                     route, state, LONG_AGO, probe)
        self.agree("critical route_down route a", "critical route_failing route b", "notice route_throttled route c",
                   "notice route_behind route d")

    def test_a_route_is_absent(self) -> None:
        self.configure('[[routes]]\nname = "search"\nto = "file:search.jsonl"')
        self.cli("relay")
        self.configure()
        self.emit(created_at=LONG_AGO)
        self.start("relay", "--loop")
        self.agree("critical route_unserved route search")

    def test_jobs_lack_a_worker_are_paused_late_overdue_and_failed(self) -> None:
        self.configure_only_jobs()
        self.cli("job", "enqueue", "send", "--queue", "mail")
        self.agree("notice queue_without_worker queue mail")
        self.age(20)
        self.agree("critical queue_without_worker queue mail")
        self.cli("queue", "pause", "mail")
        self.agree("paused queue_paused queue mail")
        self.age(10)
        self.agree("notice queue_paused queue mail")

        self.cli("queue", "resume", "mail")
        worker = self.start("worker", "--queue=mail", "--exec", "true")
        eventually(lambda: self.sql("SELECT 1 FROM outbox_deliveries WHERE status = 'completed'"))
        worker.process.kill()
        worker.process.wait()
        self.cli("job", "enqueue", "send", "--queue", "mail", "--available-at", LONG_AGO)
        self.agree("critical delivery_late queue mail")
        self.sql("UPDATE outbox_workers SET last_seen_at = ?", LONG_AGO)
        self.sql("UPDATE outbox_deliveries SET status = 'dispatched', dispatch_id = id, dispatched_at = ?1,"
                 " delivery_timeout_at = ?1 WHERE status = 'pending'", LONG_AGO)
        [(name,)] = self.sql("SELECT name FROM outbox_workers")
        self.agree("warning jobs_overdue application", f"notice worker_silent worker {name}")
        self.sql("UPDATE outbox_deliveries SET status = 'failed', failure_code = 'exit_1', finished_at = available_at"
                 " WHERE status = 'dispatched'")
        self.agree("warning dead_letters job send", f"notice worker_silent worker {name}")

    def test_subscribers_have_blocked_keys_and_lose_their_worker(self) -> None:
        worker = stuck_shop.block_order_7(self)
        self.agree("critical keys_blocked subscriber invoice", f"warning keys_blocked subscriber {stuck_shop.CONFIRM}",
                   "warning aggregates_halted subscriber invoice")
        (self.folder / "fixed").touch()
        self.cli("job", "retry", "--queue", "default", "--yes")
        eventually(lambda: self.sql("SELECT count(*) FROM outbox_deliveries WHERE status = 'completed'") == [(12,)])
        stuck_shop.stop(worker)
        self.agree()
        self.emit(created_at=LONG_AGO)
        self.agree("critical subscriber_without_worker subscribers",
                   *(f"critical subscriber_without_worker subscriber {name}"
                     for name in ("invoice", "search", stuck_shop.CONFIRM)))

    def test_a_saga_is_stuck_and_a_schedule_is_paused(self) -> None:
        self.configure(SAGA_ROUTE + SCHEDULE)
        self.start_saga(1)
        self.cli("relay")
        self.sql("UPDATE saga_instances SET next_timer_at = ?", LONG_AGO)
        self.cli("schedule", "pause", "leap")
        self.agree("warning saga_stuck saga place_order", "paused schedule_paused schedule leap", NO_RELAY)

    def test_background_work_is_stuck_or_failing(self) -> None:
        self.emit()
        self.cli("relay")
        self.cli("replay", "--route", "orders", "--yes")
        self.sql("UPDATE outbox_replays SET state = 'failed'")
        self.agree("critical work_stuck replay 1 to orders", NO_RELAY)
        self.cli("replay", "cancel", "1")
        self.store_failed_message("m1")
        self.agree("warning work_failing inbox billing", NO_RELAY, alerts=("InboxDeadLetters",))

    def test_a_lease_has_lapsed_after_crashes_or_is_far_ahead(self) -> None:
        self.hold_lease()
        self.sql("UPDATE outbox_partitions SET leased_until = ?, crashes = 2", LONG_AGO)
        self.agree("notice lease_lapsed partitions", "notice relays_crash partition 0", NO_RELAY)
        [(owner,)] = self.sql("UPDATE outbox_partitions SET leased_until = ?, crashes = 0 RETURNING owner", FAR_AHEAD)
        self.agree(f"critical lease_far_ahead relay {owner}")
        self.cli("doctor", code=1)
