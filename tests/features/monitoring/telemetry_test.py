"""What the daemons push out: spans, alerts, and a log that does not drown."""

import json
import signal

from harness import Deployment, eventually
from recorder import Recorder

TRACE, SPAN = "4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"
SAMPLED = f"00-{TRACE}-{SPAN}-01"


def attributes_of(owner):
    return {each["key"]: value for each in owner["attributes"] for value in each["value"].values()}


class Telemetry(Deployment):
    def setUp(self):
        super().setUp()
        self.receiver, self.collector = self.enterContext(Recorder()), self.enterContext(Recorder())
        self.tracing = f'[tracing]\nurl = "{self.collector.url}/v1/traces"\n'
        self.alerts = f'[alerts]\nurl = "{self.collector.url}/canary"\n'

    def emit_many(self, count, kind):
        self.sql("""WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)
                    INSERT INTO outbox_events (type) SELECT ? FROM n""", count, kind)

    def spans(self):
        return [span for document in self.collector.documents()
                for span in document["resourceSpans"][0]["scopeSpans"][0]["spans"]]

    def test_a_send_span_links_to_the_rows_context_and_the_message_keeps_that_context(self):
        self.configure(self.tracing + 'service_name = "shop"\nheaders = ["Authorization: canary"]')
        event = self.emit(payload="canary", headers=json.dumps({"traceparent": SAMPLED, "tracestate": "a=b"}))

        self.cli("relay")

        (span,), (export,) = self.spans(), self.collector.requests
        self.assertEqual((span["name"], span["kind"]), ("send orders", 4))
        self.assertEqual(span["links"], [{"traceId": TRACE, "spanId": SPAN, "traceState": "a=b"}])
        self.assertRegex(f"{span['traceId']} {span['spanId']}", f"^(?!{TRACE})[0-9a-f]{{32}} [0-9a-f]{{16}}$")
        self.assertLess(int(span["startTimeUnixNano"]), int(span["endTimeUnixNano"]))
        self.assertEqual(attributes_of(span), {
            "messaging.system": "http", "messaging.operation.name": "send", "messaging.operation.type": "send",
            "messaging.destination.name": "orders", "messaging.message.id": event,
            "messaging.message.body.size": "6", "postrider.event.type": "order.placed",
            "postrider.outcome": "confirmed"})
        self.assertEqual(attributes_of(json.loads(export.body)["resourceSpans"][0]["resource"]), {"service.name": "shop"})
        self.assertEqual((export.path, export.headers["Content-Type"], export.headers["Authorization"]),
                         ("/v1/traces", "application/json", "canary"))
        self.assertEqual(self.receiver.requests[0].headers["traceparent"], SAMPLED)

    def test_only_a_valid_and_sampled_context_is_traced_and_every_event_is_delivered(self):
        self.configure(self.tracing)
        traced = {f"00-{TRACE}-{SPAN}-0b": True, f"01-{TRACE}-{SPAN}-01-more": True, f"00-{TRACE}-{SPAN}-0a": False,
                  f"ff-{TRACE}-{SPAN}-01": False, f"00-{'0' * 32}-{SPAN}-01": False, f"00-{TRACE}-{'0' * 16}-01": False,
                  SAMPLED.upper(): False, SAMPLED + "-more": False, SAMPLED[:-1]: False}
        events = {self.emit(headers=json.dumps({"traceparent": text})): text for text in traced}

        self.cli("relay")

        self.assertCountEqual([events[attributes_of(span)["messaging.message.id"]] for span in self.spans()],
                              filter(traced.get, traced))
        self.assertEqual(len(self.receiver.requests), len(events))

    def test_a_failed_attempt_is_a_span_with_an_error(self):
        self.configure(self.tracing + "all_events = true")
        letter = self.make_dead_letters(1)[0]
        (span,) = self.spans()
        self.assertEqual((span["status"], attributes_of(span)["error.type"]), ({"code": 2}, letter["failure_code"]))

    def test_a_collector_that_is_down_costs_spans_and_no_event(self):
        self.collector.status = Recorder.DOWN
        self.configure(self.tracing + 'all_events = true\n[[routes]]\nname = "all"\nto = "file:/dev/null"')
        self.emit_many(11_000, "many")
        relay = self.start("relay", "--loop")
        relay.await_record("export_failed")
        eventually(lambda: not self.sql("SELECT 1 FROM outbox_events WHERE routed_at IS NULL LIMIT 1"), interval=0.3)

        self.assertEqual(relay.stop(), 0)

        beyond_capacity, waiting = (relay.await_record("export_dropped", count)["items"] for count in (1, 2))
        self.assertEqual(beyond_capacity + waiting, 11_000)
        self.assertLessEqual(waiting, 10_000)

    def test_spans_are_sent_again_only_after_the_statuses_that_OTLP_allows(self):
        self.configure(self.tracing + "all_events = true")
        relay = self.start("relay", "--loop")
        for count, status in enumerate((500, 404), start=1):
            self.collector.status = status
            self.emit()
            relay.await_record("export_dropped", count)
        self.collector.status = 502
        event = self.emit()
        eventually(lambda: len(self.collector.requests) >= 3)

        self.collector.status = Recorder.ACCEPT
        eventually(self.spans)

        self.assertEqual([request.status for request in self.collector.requests[:3]], [500, 404, 502])
        self.assertEqual([attributes_of(span)["messaging.message.id"] for span in self.spans()], [event])

    def test_R244_the_hook_gets_each_dead_letter_once_although_it_was_down(self):
        self.configure(self.alerts + "[log]\nburst = 1")
        self.receiver.status, self.collector.status = Recorder.REJECT, Recorder.DOWN
        for _ in range(3):
            self.emit(payload="canary")
        self.cli("job", "enqueue", "ship", "--queue", "parcels")
        daemons = [self.start("relay", "--loop"), self.start("worker", "--queue", "parcels", "--exec", "false")]
        for daemon in daemons:
            daemon.await_record("export_failed")

        self.collector.status = Recorder.ACCEPT
        eventually(lambda: len(self.collector.documents()) >= 4)
        self.assertEqual([daemon.stop() for daemon in daemons], [0, 0])
        self.cli("relay")

        self.assertCountEqual([(alert["kind"], alert["event_id"]) for alert in self.collector.documents()],
                              [("delivery_failed", letter["event_id"]) for letter in self.cli_json("dead", "list")])
        self.assertEqual(len({request.headers["webhook-id"] for request in self.collector.requests}), 4)
        self.assertNotIn("canary", str(self.collector.documents()))

    def test_R252_a_backlog_raises_one_warning_one_critical_and_one_recovery(self):
        self.configure(self.alerts + "backlog_warning = 2\nbacklog_critical = 5")
        self.cli("route", "pause", "orders")
        relay = self.start("relay", "--loop")
        for level in ("warning", "critical"):
            self.emit_many(3, "order.placed")
            relay.await_record(f"backlog_{level}")
            self.assertRegex(self.cli("check", "--allow-paused", code=1), f"backlog_{level} .* exceeded")

        self.cli("route", "resume", "orders")
        eventually(lambda: "backlog_recovered" in str(self.collector.documents()))

        levels = " ".join(alert["kind"].removeprefix("backlog_") for alert in self.collector.documents())
        self.assertRegex(levels, "^warning critical (warning )?recovered$")

    def test_a_storm_is_counted_in_the_log_and_whole_in_the_metrics(self):
        self.configure("[log]\nburst = 3")
        self.receiver.status = Recorder.REJECT
        self.sql("""WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100)
                    INSERT INTO outbox_events (type) SELECT 'unknown.' || i FROM n""")
        self.emit()
        relay = self.start("relay", "--loop")
        relay.await_metric('notices_total{kind="event_held"}', 100)
        relay.await_record("delivery_failed")
        relay.stop()

        records = [json.loads(line) for line in relay.log.read_text().splitlines()]
        written = sum(record["kind"] == "event_held" for record in records)
        self.assertEqual(relay.await_record("log_storm")["of"], "event_held")
        self.assertEqual(written + sum(record.get("lines", 0) for record in records), 100)

    def test_a_hook_that_cannot_be_used_is_refused_at_the_start_and_by_a_reload(self):
        self.configure()
        relay = self.start("relay", "--loop")
        for url in ("file:canary", "https://u:canary@hook.example/canary", "${UNSET}"):
            self.configure(f'[alerts]\nurl = "{url}"')
            self.assertIn("alerts", self.cli("relay", code=78))
            self.cli("status")
        relay.process.send_signal(signal.SIGHUP)
        relay.await_record("reload_refused")
