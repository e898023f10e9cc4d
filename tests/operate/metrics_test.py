"""Metrics, alert rules and the Grafana dashboard, against real output and Prometheus's promtool."""

import json
import re

from harness import JOB_ROUTE, SOURCE, Deployment, Receiver, eventually, need

RULES = SOURCE / "monitoring/alerts.yml"
LONG_AGO = "2020-01-01T00:00:00.000000Z"


def replayed(**scrapes):
    """30 minutes for promtool from one scrape per instance: gauges stay, counters grow."""
    inputs = []
    for instance, metrics in scrapes.items():
        for series, value in (metrics | {"up": 1}).items():
            name, _, labels = series.rstrip("}").partition("{")
            step = value if name.endswith(("_total", "_bucket", "_sum", "_count")) else 0
            inputs.append({"series": f'{name}{{job="postrider",instance="{instance}",{labels}}}',
                           "values": f"{value:f}+{step:f}x30"})
    return inputs


class Metrics(Deployment):
    def promtool_test(self, inputs, expectations):
        """`expectations` maps expressions to the label sets that they must yield with value 1."""
        checks = [{"expr": expression, "eval_time": "30m",
                   "exp_samples": [{"labels": each, "value": 1} for each in labels]}
                  for expression, labels in expectations.items()]
        test = {"interval": "1m", "input_series": inputs, "promql_expr_test": checks}
        document = {"rule_files": [str(RULES)], "tests": [test]}
        (self.folder / "test.yml").write_text(json.dumps(document))
        self.run_program(need("promtool"), "test", "rules", "test.yml")

    def assert_firing(self, inputs, names):
        firing = 'group by (alertname) (ALERTS{alertstate="firing"})'
        self.promtool_test(inputs, {firing: [f'{{alertname="Postrider{name}"}}' for name in names]})

    def make_every_trouble(self):
        """Returns a relay and a worker that between them export every series."""
        self.configure(JOB_ROUTE + '[[routes]]\nname = "log"\nevents = ["log"]\nto = "file:log"\n')
        self.make_dead_letters(1)
        self.cli("route", "pause", "log")
        self.cli("queue", "pause", "mail")
        self.cli("job", "enqueue", "send", "--queue", "mail", "--available-at", LONG_AGO)
        relay = self.start("relay", "--loop")
        worker = self.start("worker", "--queue", "parcels", "--exec", "true")
        self.emit()
        self.emit(type="parcel.packed")
        self.emit(type="unknown", created_at=LONG_AGO)
        relay.await_metric('delivery_latency_seconds_count{route="orders"}', 1)
        worker.await_metric('job_notices_total{job_name="ship",kind="job_completed",queue="parcels"}', 1)
        self.receiver.status = Receiver.DOWN
        self.emit()
        relay.await_metric('circuit_open{route="orders"}', 1)
        relay.await_metric("held_events", 1)
        return relay, worker

    def test_outcomes_dead_letters_latency_and_the_circuit_follow_what_happens(self):
        relay = self.start("relay", "--loop")
        self.emit()
        self.emit(created_at=LONG_AGO)
        relay.await_metric("events_routed_total", 2)
        self.receiver.status = Receiver.REJECT
        self.emit()
        relay.await_metric('deliveries{route="orders",state="failed"}', 1)
        self.receiver.status = Receiver.DOWN
        self.emit()
        relay.await_metric('circuit_open{route="orders"}', 1)
        self.receiver.status = Receiver.ACCEPT

        for series, value in {
            'publish_attempts_total{outcome="confirmed",route="orders"}': 3,
            'publish_attempts_total{outcome="rejected",route="orders"}': 1,
            'delivery_latency_seconds_count{route="orders"}': 3,
            'delivery_latency_seconds_bucket{route="orders",le="3600"}': 2,
            'dead_letters_total{route="orders"}': 1,
            'retries_total{route="orders"}': 0,
            'circuit_open{route="orders"}': 0,
            'publish_in_flight{route="orders"}': 0,
            "partitions_owned": 1,
            "stored_events": 4,
            "oldest_unrouted_age_seconds": None,
        }.items():
            relay.await_metric(series, value)

    def test_the_manual_lists_exactly_the_exported_names_types_and_labels(self):
        rows = set()
        for daemon in self.make_every_trouble():
            text = daemon.get("/metrics").text
            self.run_program(need("promtool"), "check", "metrics", stdin=text)
            for name, purpose, kind, sample in re.findall(r"# HELP (\S+) (.*)\n.* (\w+)\n(.*)", text):
                labels = ", ".join(re.findall(r'(\w+)="', sample))
                rows.add(f"| `{name}` | {kind} | {labels} | {purpose} |")

        manual = (SOURCE / "docs/operate/monitoring.md").read_text()
        self.assertEqual(rows, set(re.findall(r"^\| `postrider_.*", manual, re.MULTILINE)))

    def test_every_grafana_query_has_data_and_each_trouble_fires_its_alert(self):
        relay, worker = self.make_every_trouble()
        inputs = replayed(relay=relay.metrics(), worker=worker.metrics())
        panels = json.loads((SOURCE / "monitoring/grafana.json").read_text())["panels"]
        queries = [target["expr"].replace("$job", "postrider").replace("$__rate_interval", "5m")
                   for panel in panels for target in panel["targets"]]

        self.promtool_test(inputs, {f"group({query})": ["{}"] for query in queries})
        self.assert_firing(inputs, ["Lag", "DeliveryLag", "DestinationDown", "DeadLetters",
                                    "HeldEvents", "RoutePaused"])

    def test_the_lag_alert_fires_while_the_relay_is_stopped_and_not_while_it_runs(self):
        self.emit(created_at=LONG_AGO)
        serve = self.start("serve")
        serve.await_metric("unrouted_events", 1)
        self.assert_firing(replayed(serve=serve.metrics()), ["Lag", "NoRelay"])

        relay = self.start("relay", "--loop")
        for daemon in (serve, relay):
            daemon.await_metric("unrouted_events", 0)
            daemon.await_metric("unowned_partitions", 0)
        self.assert_firing(replayed(serve=serve.metrics(), relay=relay.metrics()), [])

    def test_a_broken_database_and_silence_fire_their_alerts(self):
        relay = self.start("relay", "--loop")
        eventually(lambda: relay.get("/readyz").status == 200)
        self.sql("ALTER TABLE outbox_partitions RENAME TO moved")
        relay.await_record("store_failed")
        relay.await_metric("sample_success", 0)

        self.assert_firing(replayed(relay=relay.metrics()), ["DatabaseErrors", "BacklogUnknown"])
        self.assert_firing([{"series": "up", "values": "0+0x30"}], ["Absent"])

    def test_the_rules_pass_promtool_and_each_has_a_runbook(self):
        self.run_program(need("promtool"), "check", "rules", RULES)
        runbooks = (SOURCE / "docs/operate/runbooks.md").read_text()
        for alert in re.findall(r"alert: (\w+)", RULES.read_text()):
            self.assertIn(f"`{alert}`", runbooks)
