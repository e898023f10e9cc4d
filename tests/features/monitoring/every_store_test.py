"""Commands, logs, metrics, health, alerts and the admin API with many stores."""

import json
import shutil
import socket
import subprocess

import empty_databases
import metrics_test
from harness import BUILD, LONG_AGO, PATIENCE, Client, Receiver, eventually, need
from recorder import Recorder
from sharded import Sharded

QUERY = 'query = "SELECT name FROM tenants"\nquery_url = "sqlite:app.db"\nquery_interval = "1s"\n'


def health_of(daemon):
    return [(row["store"], row["health"]) for row in daemon.get("stores").json["stores"]]


class EveryStore(Sharded):
    promtool_test = metrics_test.Metrics.promtool_test

    def report(self, *words, code):
        done = subprocess.run([BUILD / "bin/postrider", *words, "--format", "json"], cwd=self.folder, text=True,
                              env=self.environment, capture_output=True, timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        document = json.loads(done.stdout)
        self.assertEqual(document["ok"], code == 0)
        return document | {row["store"]: row for row in document["stores"]}

    def test_check_finds_work_in_the_database_of_the_query_unless_that_is_a_store(self):
        self.cli("job", "enqueue", "stray")
        self.sql("CREATE TABLE tenants AS SELECT 'acme' AS name")
        self.configure_stores("acme", more=QUERY.replace("app.db", "./app.db"))
        self.cli("migrate")
        self.assertIn("outside [stores]: outbox_events at stores.query_url.", self.cli("check", code=1))
        self.sql("INSERT INTO tenants VALUES ('app')")
        self.cli("identity", "claim", "--store", "app")
        self.cli("check")

    def test_commands_cover_all_stores_and_return_the_worst_result(self):
        self.make_troubled_stores()
        for command, member in (("migrate", "message"), ("status", "events"), ("doctor", "facts"), ("check", "ok")):
            report = self.report(command, code=74)
            self.assertIn(member, report["acme"]["result"])
            self.assertIn("open the database", report["delta"]["error"])
        self.assertEqual([row["exit_code"] for row in report["stores"]], [0, 1, 0, 74])
        self.assertEqual(report["acme"]["result"], self.cli_json("check", "--store", "acme"))
        text = self.cli("check", code=74)
        self.assertIn(f"== acme ==\n{self.cli('check', '--store', 'acme')}\n== birch ==", text)
        self.assertRegex(text, r"(?s)postrider: store delta: check: .*\[4/4\] ")
        self.assertTrue(text.endswith("ok: 2 of 4 stores\nfailed (74): delta\nproblems found: birch\n"), text)

        (self.folder / "delta.db").rmdir()
        self.assertIn("The tables are ready", self.report("migrate", code=0)["delta"]["result"]["message"])
        self.report("check", code=1)
        self.report("check", "--allow-paused", code=0)
        for words in (["--print"], ["--write", "sql"], ["--down-to", "0", "--even-with-rows"]):
            self.assertIn("--store NAME", self.cli("migrate", *words, code=64))

    def test_a_failed_query_an_invalid_name_and_a_copied_store_fail_the_check(self):
        self.configure_stores("app", more=QUERY)
        report = self.report("check", code=78)
        self.assertEqual((report["app"]["exit_code"], bool(report["discovery_error"])), (0, True))
        self.sql("CREATE TABLE tenants AS SELECT 'not a name' AS name")
        self.assertIn("The list of stores is incomplete.", self.cli("check", code=65))
        self.sql("UPDATE tenants SET name = 'copy'")
        shutil.copy(self.folder / "app.db", self.folder / "copy.db")
        for command in ("check", "doctor"):
            self.assertIn("same identity as the store app", self.report(command, code=1)["copy"]["error"])

    def test_logs_metrics_probes_and_alerts_name_the_store(self):
        hook = self.enterContext(Recorder())
        self.sql("CREATE TABLE tenants (name)")
        self.make_troubled_stores(f'{QUERY}[alerts]\nurl = "{hook.url}/alerts"')
        self.receiver.status = Receiver.REJECT
        relay = self.start("relay", "--loop")
        self.assertEqual(relay.await_record("delivery_failed")["store"], "cedar")
        (alert,) = eventually(hook.documents)
        self.assertEqual(alert["store"], "cedar")
        self.assertIn("store=cedar", alert["text"])

        self.on("app").sql("DROP TABLE tenants")
        eventually(lambda: health_of(relay) == [
            ("delta", "down"), ("cedar", "warning"), ("birch", "paused"), ("acme", "ok")])
        relay.await_metric("store_discovery_success", 0)
        for path, status in (("/healthz", 200), ("/readyz", 200), ("/readyz?store=acme", 200),
                             ("/readyz?store=delta", 503), ("/readyz?store=other", 404)):
            self.assertEqual(Client(relay.url).get(path).status, status, path)
        self.run_program(need("promtool"), "check", "metrics", stdin=relay.get("/metrics").text)
        metrics = relay.metrics()
        self.assertEqual([series for series in metrics if 'store="' not in series],
                         ["postrider_store_discovery_success"])
        firing = {"DeadLetters": "cedar", "RoutePaused": "birch", "StoreDown": "delta", "BacklogUnknown": "delta"}
        dead_letters = metrics_test.grafana_queries("cedar")[1], metrics_test.grafana_queries("acme")[1]
        self.promtool_test(metrics_test.replayed(relay=metrics), {
            'group by (alertname, store) (ALERTS{alertstate="firing"})': [
                '{alertname="PostriderStoreDiscoveryFails"}',
                *(f'{{alertname="Postrider{name}",store="{store}"}}' for name, store in firing.items())],
            "({}) - ({})".format(*dead_letters): ["{}"]})

        worker = self.start("worker", "--store", "acme", "--queue", "mail", "--exec", "true")
        self.assertEqual((worker.started["store"], "acme.db" in worker.started["url"]), ("acme", True))
        self.assertEqual({'store="acme"' in series for series in worker.metrics()}, {True})

    def test_the_api_opens_each_store_under_the_same_access_control(self):
        self.assertEqual(self.start("serve").get("stores").status, 404)
        self.sql("CREATE TABLE tenants AS SELECT 'app' AS name")
        self.configure_stores("acme", more=QUERY)
        self.cli("migrate")
        event = self.on("acme").emit(created_at=LONG_AGO)
        api = self.start("serve")
        eventually(lambda: health_of(api) == [("acme", "critical"), ("app", "ok")])
        stranger, viewer = Client(api.url), Client(api.url, self.tokens["viewer"])
        for method, path, operation in (each for each in api.endpoints() if each[0] != "PARAMETERS"):
            for store in ("acme", "other"):
                target = path.replace("{store}", store).replace("{", "").replace("}", "")
                self.assertEqual(stranger.request(method, target).status, 401, target)
                if operation["x-role"] != "viewer":
                    self.assertEqual(viewer.request(method, target).status, 403, target)
        for path, status in ((f"stores/acme/events/{event}", 200), (f"stores/app/events/{event}", 404),
                             ("stores/other/status", 404), ("stores/acme", 404), ("stores//status", 404),
                             ("stores/acme/history", 200), ("history", 400), ("events", 400), ("version", 200)):
            self.assertEqual(viewer.get(path).status, status, path)
        self.assertEqual([row["exit_code"] for row in viewer.get("check").json["stores"]], [1, 0])
        self.assertEqual(len(api.get("doctor").json["stores"]), 2)
        self.assertTrue(api.post("stores/acme/routes/orders/test").json["ok"])
        self.assertEqual(api.post("stores/acme/migrate").json, {"message": "The tables are up to date."})
        self.assertEqual(api.post("stores/acme/routes/orders/pause").status, 200)
        self.assertEqual([len(self.on(store).audit()) for store in ("acme", "app")], [2, 0])

        self.sql("DELETE FROM tenants")
        eventually(lambda: health_of(api) == [("acme", "critical")])
        self.assertNotIn('store="app"', api.get("/metrics").text)
        self.assertEqual(api.stop(), 0)


class OnPostgres(Sharded, empty_databases.Postgres):
    def test_the_schemas_of_one_database_are_migrated_together(self):
        self.configure_stores(*"abcde")
        self.environment["POSTRIDER_SCHEMA"] = "tenant_{store}"
        self.assertIn("ok: 5 of 5 stores", self.cli("migrate"))
        self.assertEqual(self.query("SELECT count(*) FROM pg_tables WHERE tablename = 'outbox_events'"), ["5"])
        self.cli("check")

    def test_doctor_warns_of_work_in_another_schema_only_if_no_store_has_it(self):
        self.configure_stores("acme", "birch", "former")
        self.environment["POSTRIDER_SCHEMA"] = "tenant_{store}"
        self.cli("migrate")
        for store in ("birch", "former"):
            self.cli("job", "enqueue", "ship", "--store", store)
        self.configure_stores("acme", "birch")

        done = subprocess.run([BUILD / "bin/postrider", "doctor", "--format=json"], cwd=self.folder,
                              env=self.environment, capture_output=True, timeout=PATIENCE, check=False)

        self.assertEqual([(row["store"], each["subject"]) for row in json.loads(done.stdout)["stores"]
                          for each in row["result"]["findings"] if each["code"] == "work_in_other_tables"],
                         [("acme", "tenant_former.outbox_events"), ("birch", "tenant_former.outbox_events")])
        self.assertEqual(self.cli("check", code=1).count("outside [stores]: tenant_former.outbox_events. "), 1)
        self.cli("check", "--allow-other-tables")

    def test_stores_that_hang_hold_up_no_other(self):
        del self.environment["POSTRIDER_STORE"]
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        urls = [f"a{n}=postgresql://app@127.0.0.1:{silent.getsockname()[1]}/a{n}" for n in range(5)]
        self.configure_stores("app", more=f"urls = {json.dumps(urls)}")
        progress = self.folder / "progress"
        with progress.open("w") as file:
            check = self.spawn(BUILD / "bin/postrider", "check", stderr=file)
        eventually(lambda: "[1/6] app: ok" in progress.read_text())
        api = self.start("serve")
        api.await_metric('sample_success{store="app"}', 1)
        self.assertEqual((api.get("/readyz").status, api.get("stores/app/status").status), (200, 200))
        silent.close()
        self.assertEqual(check.wait(PATIENCE), 69)
