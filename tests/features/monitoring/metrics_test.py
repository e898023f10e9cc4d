"""Metrics, alert rules and the Grafana dashboard, against real output and Prometheus's promtool."""

import json
import re
import urllib.parse

import stuck_shop
from harness import JOB_ROUTE, LONG_AGO, SAGA_ROUTE, SOURCE, UPDATE_GOLDEN, Client, Deployment, Receiver, eventually, need

RULES = SOURCE / "monitoring/alerts.yml"
MANUAL = SOURCE / "docs/reference/metrics.md"


def grafana_queries(store=".*"):
    panels = json.loads((SOURCE / "monitoring/grafana.json").read_text())["panels"]
    return [target["expr"].replace("$job", "postrider").replace("$store", store).replace("$__rate_interval", "5m")
            for panel in panels for target in panel["targets"]]


def manual_rows(exposition):
    rows = set()
    for name, purpose, kind, sample in re.findall(r"# HELP (\S+) (.*)\n.* (\w+)\n(.*)", exposition):
        labels = ", ".join(re.findall(r'(\w+)="', sample))
        rows.add(f"| `{name}` | {kind} | {labels} | {purpose} |")
    return rows


def rewrite_tables(*tables):
    """Replaces the rows of the manual's tables of metrics, in their order."""
    texts = ("\n".join(sorted(rows)) + "\n" for rows in tables)
    MANUAL.write_text(re.sub(r"(?m)(^\| `postrider_.*\n)+", lambda _: next(texts), MANUAL.read_text()))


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
        self.configure(SAGA_ROUTE)
        self.start_saga(1)
        self.cli("relay")
        self.sql("UPDATE saga_instances SET next_timer_at = ?", LONG_AGO)
        self.store_failed_message("m1")
        self.configure(JOB_ROUTE + '[[routes]]\nname = "log"\nevents = ["log"]\nto = "file:log"\n')
        self.emit()
        self.cli("relay")
        self.cli("replay", "--route", "orders", "--yes")
        self.sql("UPDATE outbox_replays SET state = 'failed'")
        self.make_dead_letters(1)
        self.cli("route", "pause", "log")
        self.cli("queue", "pause", "mail", "--in-advance")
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
        eventually(lambda: 'code="route_down"' in relay.get("/metrics").text)
        return relay, worker

    def start_consumer(self):
        self.environment["POSTRIDER_RECEIVE_WEBHOOK_SECRETS"] = self.environment["HOOK_SECRET"]
        consumer = self.start("receive", "--listen", "127.0.0.1:0", "--consumer", "shipping", "--exec", "true")
        consumer.await_metric('receiver_source_up{consumer="shipping",queue="webhook"}', 1)
        return consumer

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
        rows, of_processes = set(), set()
        for daemon in self.make_every_trouble():
            text = daemon.get("/metrics").text
            self.run_program(need("promtool"), "check", "metrics", stdin=text)
            rows |= manual_rows(text)
            of_processes |= manual_rows(text.partition("# HELP postrider_sample_success")[0])
        self.setUp()
        stuck_shop.block_order_7(self)
        rows |= {row for row in manual_rows(self.start("serve").get("/metrics").text)
                 if "blocked" in row or "subscriber" in row}
        if UPDATE_GOLDEN:
            rewrite_tables(of_processes, rows - of_processes)

        manual = MANUAL.read_text()
        self.assertEqual(rows, set(re.findall(r"^\| `postrider_.*", manual, re.MULTILINE)))

    def test_every_grafana_query_has_data_and_each_trouble_fires_its_alert(self):
        relay, worker = self.make_every_trouble()
        inputs = replayed(relay=relay.metrics(), worker=worker.metrics(), consumer=self.start_consumer().metrics())

        self.promtool_test(inputs, {f"group({query})": ["{}"] for query in grafana_queries()})
        self.assert_firing(inputs, ["DeliveryLag", "DestinationDown", "DeadLetters",
                                    "HeldEvents", "RoutePaused", "InboxDeadLetters", "StuckSagas", "StuckWork"])
        [overdue] = [each for each in inputs if each["series"].startswith("postrider_receiver_overdue_handlers{")]
        self.promtool_test([overdue | {"values": "1x30"}],
                           {'group(ALERTS{alertname="PostriderOverdueHandler",alertstate="firing"})': ["{}"]})

    def test_an_alert_fires_while_the_relay_is_stopped_and_not_while_it_runs(self):
        self.emit(created_at=LONG_AGO)
        serve = self.start("serve")
        serve.await_metric("unrouted_events", 1)
        self.assert_firing(replayed(serve=serve.metrics()), ["NoRelay"])

        relay = self.start("relay", "--loop")
        for daemon in (serve, relay):
            daemon.await_metric("unrouted_events", 0)
            daemon.await_metric("unowned_partitions", 0)
        self.assert_firing(replayed(serve=serve.metrics(), relay=relay.metrics()), [])

    def test_only_jobs_fire_no_alert_until_their_worker_is_gone(self):
        self.configure_only_jobs()
        serve = self.start("serve")
        worker = self.start("worker", "--queue", "mail", "--exec", "true")
        serve.await_metric('queue_workers{queue="mail"}', 1)
        self.assert_firing(replayed(serve=serve.metrics()), [])

        worker.stop()
        self.cli("job", "enqueue", "send", "--queue", "mail", "--available-at", LONG_AGO)
        serve.await_metric('queue_unattended{queue="mail"}', 1)
        self.assert_firing(replayed(serve=serve.metrics()), ["NoWorker"])

        self.cli("job", "cancel", "--all", "--yes")
        self.emit(created_at=LONG_AGO)
        serve.await_metric("relay_needed", 1)
        self.assert_firing(replayed(serve=serve.metrics()), ["NoRelay"])

    def test_subscribers_fire_alerts_for_blocked_keys_and_missing_workers_but_none_for_lag_or_a_relay(self):
        worker = stuck_shop.block_order_7(self)
        serve = self.start("serve")
        halted = '{cause="dead_letter",job_name="invoice",queue="default",route="subscriber.invoice"}'
        serve.await_metric(f"blocked_keys{halted}", 1)
        serve.await_metric(f"blocked_jobs{halted}", 2)
        serve.await_metric('deliveries{route="subscriber.invoice",state="due"}', 2)
        self.assert_firing(replayed(serve=serve.metrics()), ["BlockedKeys", "DeadLetters"])
        self.promtool_test(replayed(serve=serve.metrics()), {
            'group by (job_name) (ALERTS{alertname="PostriderBlockedKeys"})':
                ['{job_name="invoice"}', f'{{job_name="{stuck_shop.CONFIRM}"}}']})

        (self.folder / "fixed").touch()
        self.cli("job", "retry", "--queue", "default", "--yes")
        eventually(lambda: self.sql("SELECT count(*) FROM outbox_deliveries WHERE status = 'completed'") == [(12,)])
        stuck_shop.stop(worker)
        serve.await_metric('subscriber_workers{route="subscriber.invoice",subscriber="invoice"}', 0)
        self.assert_firing(replayed(serve=serve.metrics()), [])

        self.emit(created_at=LONG_AGO)
        serve.await_metric('subscriber_unattended{route="subscriber.search",subscriber="search"}', 1)
        self.assert_firing(replayed(serve=serve.metrics()), ["NoSubscriberWorker"])

        stuck_shop.start_worker(self, "search")
        serve.await_metric('subscriber_unattended{route="subscriber.search",subscriber="search"}', 0)
        serve.await_metric('subscriber_unattended{route="subscriber.invoice",subscriber="invoice"}', 1)

    def start_prometheus(self, *daemons):
        """Returns a function that evaluates an expression on what it scrapes from them."""
        job = {"job_name": "postrider", "scrape_interval": "2s",
               "authorization": {"credentials": self.tokens["viewer"]},
               "static_configs": [{"targets": [f"127.0.0.1:{each.port}" for each in daemons]}]}
        (self.folder / "prometheus.yml").write_text(json.dumps({"scrape_configs": [job]}))
        log = self.folder / "prometheus.log"
        with log.open("w") as file:
            self.spawn(need("prometheus"), "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb",
                       "--web.listen-address=127.0.0.1:0", stderr=file)
        address = eventually(lambda: re.search(r"address=(127.0.0.1:[1-9]\d*)\s", log.read_text()))[1]
        server = Client(f"http://{address}")
        eventually(lambda: server.get("/-/ready").status == 200)
        return lambda query: server.get(f"query?query={urllib.parse.quote(query)}").json["data"]["result"]

    def test_a_live_prometheus_evaluates_every_expression_and_sees_the_relay_stop(self):
        relay, worker = self.make_every_trouble()
        evaluate = self.start_prometheus(relay, worker, self.start_consumer(), self.start("serve"))
        [(recorded, problems)] = re.findall(r"record: (\S+)\n +expr: (.*)", RULES.read_text())
        rules = re.sub(rf"{recorded}(\{{.*\}})", lambda use: problems.replace("problem)", f"problem{use[1]})"),
                       RULES.read_text())
        alerts = dict(re.findall(r"alert: (\w+)\n +expr: (?:>-)?(.*(?:\n {10}.*)*)", rules))
        for query in grafana_queries() + [alerts["PostriderStuckSagas"], alerts["PostriderInboxDeadLetters"]]:
            eventually(lambda: evaluate(query), interval=0.3)
        for expression in alerts.values():
            evaluate(expression)
        relay.stop()

        self.receiver.status = Receiver.ACCEPT
        self.configure('[[routes]]\nname = "rest"\nevents = ["unknown"]\nto = "file:rest"')
        relay = self.start("relay", "--loop")
        eventually(lambda: evaluate(f"max(postrider_unrouted_events) == 0 unless on () ({alerts['PostriderNoRelay']})"), 0.3)
        relay.stop()
        self.emit(created_at=LONG_AGO)
        eventually(lambda: evaluate(alerts["PostriderNoRelay"]), interval=0.3)

    def test_without_the_tables_of_sagas_only_their_series_are_absent(self):
        self.configure(SAGA_ROUTE)
        self.start_saga(1)
        self.store_failed_message("m1")
        serve = self.start("serve")
        serve.await_metric('sagas{saga="place_order",state="running"}', 1)

        self.sql("ALTER TABLE saga_instances RENAME TO moved")

        serve.await_metric('sagas{saga="place_order",state="running"}', None)
        serve.await_metric('inbox_messages{consumer="billing",source="shop",state="failed"}', 1)

    def test_a_broken_database_and_silence_fire_their_alerts(self):
        relay = self.start("relay", "--loop")
        eventually(lambda: relay.get("/readyz").status == 200)
        self.sql("ALTER TABLE outbox_partitions RENAME TO moved")
        relay.await_record("store_failed")
        relay.await_metric("sample_success", 0)

        self.assert_firing(replayed(relay=relay.metrics()), ["DatabaseErrors", "BacklogUnknown"])
        self.assert_firing([{"series": "up", "values": "0+0x30"}], ["Absent"])

    def test_the_rules_pass_promtool_and_each_has_a_remedy_or_a_runbook(self):
        self.run_program(need("promtool"), "check", "rules", RULES)
        runbooks = (SOURCE / "docs/operate/runbooks.md").read_text()
        for rule in RULES.read_text().split("- alert: ")[1:]:
            if "description:" not in rule:
                self.assertIn("runbook: docs/operate/runbooks.md#", rule)
                self.assertIn(f"`{rule.split()[0]}`", runbooks)
