"""The Helm chart against a real API server. There is no kubelet: the test runs each pod's command itself."""

import base64
import http.client
import json
import os
import socket
import ssl
import subprocess
import sys
import unittest
import urllib.error
import urllib.request

import yaml

from harness import BUILD, PATIENCE, SOURCE, Client, Daemon, Deployment, eventually

CHART = SOURCE / "packaging/helm/postrider"
TOOLS = SOURCE / "build/kubernetes/bin"
CORE, APPS, BATCH = (f"/{group}/namespaces/shop" for group in ("api/v1", "apis/apps/v1", "apis/batch/v1"))
ROUTE = '[admin]\nlisten = "off"\n[[routes]]\nname = "all"\nto = "${file:/run/secrets/postrider/to}"\n'
APPLICATION = """
import pathlib, postrider
worker = postrider.Worker()
worker.job("greet")(lambda job: pathlib.Path("greeted").touch())
worker.work()
"""


def free_ports(count):
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    return ports


class Chart(Deployment):
    def setUp(self):
        if not (TOOLS / "helm").exists():
            kind = AssertionError if os.environ.get("CI") else unittest.SkipTest
            raise kind("Helm is not installed; run scripts/fetch-kubernetes")
        super().setUp()
        self.environment |= {"KUBECONFIG": str(self.folder / "kubeconfig"), "HOME": str(self.folder)}

    def values_file(self, values):
        (self.folder / "values.yaml").write_text(yaml.safe_dump(values))
        return "--values=values.yaml"

    def render(self, values, code=0):
        text = self.run_program(TOOLS / "helm", "template", "app", CHART, self.values_file(values), code=code)
        return text if code else [each for each in yaml.safe_load_all(text) if each]

    def start_cluster(self):
        client, peer, port = free_ports(3)
        etcd, peers = f"http://127.0.0.1:{client}", f"http://127.0.0.1:{peer}"
        log = self.enterContext(open(self.folder / "cluster.log", "w"))
        self.spawn(TOOLS / "etcd", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}",
                   f"--listen-peer-urls={peers}", f"--initial-advertise-peer-urls={peers}",
                   f"--initial-cluster=default={peers}", stderr=log)
        self.run_program("openssl", "genrsa", "-out", "accounts.key", "2048")
        (self.folder / "tokens.csv").write_text("test-token,test,1,system:masters\n")
        server = self.spawn(
            TOOLS / "kube-apiserver", f"--etcd-servers={etcd}", f"--secure-port={port}", "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--cert-dir=certificates",
            "--token-auth-file=tokens.csv", "--service-account-issuer=test", "--service-account-key-file=accounts.key",
            "--service-account-signing-key-file=accounts.key", "--service-cluster-ip-range=127.77.0.0/24",
            "--disable-admission-plugins=ServiceAccount", stderr=log)
        self.cluster = f"https://127.0.0.1:{port}"
        (self.folder / "kubeconfig").write_text(yaml.safe_dump({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": self.cluster,
                                                      "certificate-authority": "certificates/apiserver.crt"}}],
            "users": [{"name": "test", "user": {"token": "test-token"}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": "shop"}}]}))

        def is_ready():
            self.assertIsNone(server.poll(), (self.folder / "cluster.log").read_text()[-3000:])
            try:
                return self.api("GET", "/readyz")[0] == 200
            except OSError as error:
                self.assertNotIsInstance(getattr(error, "reason", None), ssl.SSLCertVerificationError)
                return False

        eventually(is_ready, 0.2)
        self.create("/api/v1/namespaces", {"metadata": {
            "name": "shop", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})

    def api(self, method, path, body=None):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        request = urllib.request.Request(self.cluster + path, body and json.dumps(body).encode(), method=method,
                                         headers={"Authorization": "Bearer test-token", "Content-Type": kind})
        trusted = ssl.create_default_context(cafile=self.folder / "certificates/apiserver.crt")
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                             urllib.request.HTTPSHandler(context=trusted))
        try:
            with opener.open(request, timeout=PATIENCE) as answer:
                return answer.status, answer.read().decode()
        except urllib.error.HTTPError as error:
            with error:
                return error.code, error.read().decode()

    def create(self, path, body):
        status, text = self.api("POST", path, body)
        self.assertEqual(status, 201, text)

    def get(self, path):
        status, text = self.api("GET", path)
        return json.loads(text) if status == 200 else None

    def admit(self, template):
        """The API server applies the pod policy only to pods, which no controller creates here."""
        return self.api("POST", f"{CORE}/pods?dryRun=All", {"metadata": {"name": "pod"}, "spec": template["spec"]})

    def command_of(self, workload):
        """Lays out the pod's volumes in a folder, sets its environment, and returns its command."""
        template = workload["spec"]["template"]
        status, text = self.admit(template)
        self.assertEqual(status, 201, text)
        [container] = template["spec"]["containers"]
        root = self.folder / "pods" / workload["metadata"]["name"]
        volumes = {volume["name"]: volume for volume in template["spec"]["volumes"]}

        def rooted(text):
            return text.replace("/run/secrets/", f"{root}/run/secrets/").replace("/etc/", f"{root}/etc/")

        for mount in container["volumeMounts"]:
            volume, files = volumes[mount["name"]], {}
            if "configMap" in volume:
                files = self.get(f"{CORE}/configmaps/{volume['configMap']['name']}")["data"]
            if "secret" in volume:
                secret = self.get(f"{CORE}/secrets/{volume['secret']['secretName']}")["data"]
                files = {name: base64.b64decode(content).decode() for name, content in secret.items()}
            for name, content in files.items():
                path = root / mount["mountPath"].lstrip("/") / name
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(rooted(content))
                path.chmod(volume.get("secret", {}).get("defaultMode", 0o644))
        self.environment = {name: value for name, value in self.environment.items() if "POSTRIDER_" not in name}
        for variable in container["env"]:
            value = rooted(variable.get("value", workload["metadata"]["name"]))
            for port in container.get("ports", []):
                value = value.replace(f":{port['containerPort']}", ":0")
            self.environment[variable["name"]] = value
        self.environment["PATH"] = f"{BUILD}/bin:{os.environ['PATH']}"
        return container["command"] + container.get("args", [])

    def deploy(self, values):
        """Runs `helm upgrade --install`, and the migration for which it waits. Returns Helm's exit code."""
        earlier = self.get(f"{BATCH}/jobs/app-migration")
        with open(self.folder / "helm.log", "w") as log:
            helm = self.spawn(TOOLS / "helm", "upgrade", "--install", "app", CHART, self.values_file(values),
                              stderr=log)

        def new_job():
            self.assertIsNone(helm.poll(), (self.folder / "helm.log").read_text())
            job = self.get(f"{BATCH}/jobs/app-migration")
            return job and (not earlier or job["metadata"]["uid"] != earlier["metadata"]["uid"]) and job

        job = eventually(new_job, 0.1)
        failed = self.spawn(*self.command_of(job), stderr=subprocess.DEVNULL).wait(PATIENCE)
        now = job["metadata"]["creationTimestamp"]
        kinds = ["FailureTarget", "Failed"] if failed else ["SuccessCriteriaMet", "Complete"]
        result = {"failed": 1} if failed else {"succeeded": 1, "completionTime": now}
        status, text = self.api("PATCH", f"{BATCH}/jobs/app-migration/status", {"status": result | {
            "startTime": now, "conditions": [{"type": kind, "status": "True"} for kind in kinds]}})
        self.assertEqual(status, 200, text)
        return helm.wait(PATIENCE)

    def run_pod(self, name, kind):
        deployment = self.get(f"{APPS}/deployments/app-{name}")
        with open(self.folder / f"{name}.log", "w") as log:
            process = self.spawn(*self.command_of(deployment), stderr=log)
        daemon = Daemon(process, self.folder / f"{name}.log", kind, None)
        [container] = deployment["spec"]["template"]["spec"]["containers"]
        probes = [container[f"{probe}Probe"]["httpGet"]["path"] for probe in ("startup", "liveness", "readiness")]
        for path in [*probes, "/metrics"]:
            eventually(lambda path=path: Client(daemon.started["metrics"]).get(path).status == 200)
        return daemon

    def dashboard_status(self, daemon, host, token):
        connection = http.client.HTTPSConnection(
            "127.0.0.1", int(daemon.started["admin"].rpartition(":")[2]), timeout=PATIENCE,
            context=ssl.create_default_context(cafile=self.folder / "tls.crt"))
        self.addCleanup(connection.close)
        connection.request("GET", "/api/v1/status", headers={"Host": host, "Authorization": f"Bearer {token}"})
        return connection.getresponse().status

    def test_a_release_migrates_first_and_its_pods_pass_the_restricted_policy_and_work(self):
        self.start_cluster()
        store = f"sqlite:{self.folder}/cluster.db"
        self.create(f"{CORE}/secrets", {"metadata": {"name": "postrider"}, "stringData": {
            "store-url": store, "to": "file:out", "webhook": "whsec_" + "c4n4ry00" * 4}})
        self.run_program("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                         "-subj", "/CN=dashboard", "-addext", "subjectAltName=IP:127.0.0.1",
                         "-keyout", "tls.key", "-out", "tls.crt")
        self.create(f"{CORE}/secrets", {"metadata": {"name": "tls"}, "stringData": {
            name: (self.folder / name).read_text() for name in ("tls.crt", "tls.key")}})
        self.create("/apis/scheduling.k8s.io/v1/priorityclasses", {"metadata": {"name": "high"}, "value": 1000})
        token = json.loads(self.cli("token", "ann", "--format", "json"))
        self.create(f"{CORE}/secrets", {"metadata": {"name": "wrong"}, "stringData": {"store-url": "nowhere"}})
        values = {
            "config": ROUTE.replace("[admin]", f'[admin]\ntokens = ["{token["entry"]}"]'),
            "defaults": {"priorityClassName": "high", "sidecars": [{"name": "proxy", "image": "proxy"}],
                         "initContainers": [{"name": "wait", "image": "wait"}]},
            "dashboard": {"enabled": True, "tlsSecret": "tls", "hosts": ["jobs.example.com"]},
            "workers": {
                "mail": {"args": ["--queue", "mail", "--exec", "touch", "mailed"]},
                "shop": {"command": [sys.executable, "-B", "-c", APPLICATION], "image": {"repository": "shop"},
                         "env": [{"name": "PYTHONPATH", "value": str(SOURCE / "clients/python")}]}},
            "receivers": {"hooks": {
                "args": ["--consumer", "hooks", "--exec", "true"], "webhookPort": 8080,
                "env": [{"name": "POSTRIDER_RECEIVE_WEBHOOK_SECRETS",
                         "value": "${file:/run/secrets/postrider/webhook}"}]}}}
        self.assertEqual(self.deploy(values), 0, (self.folder / "helm.log").read_text())

        for name, kind in (("relay", "relay"), ("worker-mail", "worker"), ("worker-shop", "worker"),
                           ("receiver-hooks", "receiver")):
            self.run_pod(name, kind)
        self.assertEqual(self.get(f"{CORE}/services/app-receiver-hooks")["spec"]["ports"][0]["port"], 8080)
        self.assertEqual(self.get(f"{CORE}/services/app-dashboard")["spec"]["ports"][0]["targetPort"], "https")
        dashboard = self.run_pod("dashboard", "serve")
        for host in ("app-dashboard.shop.svc:7678", "jobs.example.com"):
            self.assertEqual(self.dashboard_status(dashboard, host, token["token"]), 200)
        self.assertEqual(self.dashboard_status(dashboard, "jobs.example.com", "wrong"), 401)
        event = self.cli("emit", "--type", "order.placed").strip()
        self.cli("job", "enqueue", "send", "--queue", "mail")
        self.cli("job", "enqueue", "greet", "--queue", "default")
        eventually(lambda: all((self.folder / name).exists() for name in ("out", "mailed", "greeted")))
        eventually(lambda: event in (self.folder / "out").read_text())

        # The policy is really in force.
        template = self.get(f"{APPS}/deployments/app-relay")["spec"]["template"]
        del template["spec"]["containers"][0]["securityContext"]
        self.assertEqual(self.admit(template)[0], 403)

        # A new configuration replaces the pods, but only after a migration has succeeded.
        def checksum():
            return self.get(f"{APPS}/deployments/app-relay")["spec"]["template"]["metadata"]["annotations"]

        before = checksum()
        values["config"] += 'order = "none"\n'
        self.assertNotEqual(self.deploy(values | {"migration": {"secret": "wrong"}}), 0)
        self.assertEqual(checksum(), before)
        self.assertEqual(self.deploy(values), 0, (self.folder / "helm.log").read_text())
        self.assertNotEqual(checksum(), before)

    def test_the_chart_has_the_version_of_the_program(self):
        version = self.cli("version").split()[1]
        chart = yaml.safe_load((CHART / "Chart.yaml").read_text())
        self.assertEqual((chart["version"], chart["appVersion"]), (version, version))
        images = {each["spec"]["template"]["spec"]["containers"][0]["image"]
                  for each in self.render({}) if each["kind"] in ("Job", "Deployment")}
        self.assertEqual(images, {f"postrider:{version}"})

    def test_a_component_overrides_the_defaults_for_itself_only(self):
        rendered = self.render({"relay": {"replicas": 0, "securityContext": {"readOnlyRootFilesystem": False}},
                                "workers": {"a": {"args": [], "autoscaled": True}, "b": {"args": []}}})
        specs = {each["metadata"]["name"]: each["spec"] for each in rendered if each["kind"] == "Deployment"}
        self.assertEqual({name: spec.get("replicas") for name, spec in specs.items()},
                         {"app-relay": 0, "app-worker-a": None, "app-worker-b": 2})
        read_only = [spec["template"]["spec"]["containers"][0]["securityContext"]["readOnlyRootFilesystem"]
                     for _, spec in sorted(specs.items())]
        self.assertEqual(read_only, [False, True, True])

    def pods(self, values):
        return {each["metadata"]["name"]: each["spec"]["template"]["spec"]
                for each in self.render(values) if each["kind"] in ("Job", "Deployment")}

    def test_a_digest_pins_only_the_image_that_it_belongs_to(self):
        digest = "sha256:" + "ab" * 32
        pods = self.pods({"defaults": {"image": {"tag": "1", "digest": digest}},
                          "workers": {"shop": {"command": ["work"], "image": {"repository": "shop"}}}})
        self.assertEqual({name: pod["containers"][0]["image"] for name, pod in pods.items()}, {
            "app-migration": f"postrider:1@{digest}", "app-relay": f"postrider:1@{digest}",
            "app-worker-shop": "shop:1"})

    def test_an_application_can_be_the_migration(self):
        pods = self.pods({"migration": {"image": {"repository": "shop", "tag": "1"}, "command": ["release"]}})
        [container] = pods["app-migration"]["containers"]
        self.assertEqual([container[key] for key in ("image", "command", "args")], ["shop:1", ["release"], []])

    def test_a_sidecar_starts_first_and_lets_the_migration_complete(self):
        pods = self.pods({"defaults": {"initContainers": [{"name": "wait", "image": "wait"}],
                                       "sidecars": [{"name": "proxy", "image": "proxy"}]}})
        for pod in pods.values():
            self.assertEqual([(each["name"], each.get("restartPolicy")) for each in pod["initContainers"]],
                             [("proxy", "Always"), ("wait", None)])
            self.assertEqual(len(pod["containers"]), 1)

    def test_with_ipv6_every_address_is_an_ipv6_one(self):
        pods = self.pods({"ipv6": True, "dashboard": {"enabled": True, "tlsSecret": "tls"},
                          "receivers": {"hooks": {"args": [], "webhookPort": 8080}}})
        self.assertEqual({variable["value"] for pod in pods.values() for variable in pod["containers"][0]["env"]
                          if variable["name"].endswith("_LISTEN")}, {"[::]:7678", "[::]:7679", "[::]:8080"})

    def test_the_pod_monitor_selects_every_daemon_and_its_port(self):
        rendered = self.render({"workers": {"a": {"args": []}}, "metrics": {"podMonitor": {
            "enabled": True, "labels": {"release": "monitoring"}, "endpoint": {"interval": "10s"}}}})
        [monitor] = [each for each in rendered if each["kind"] == "PodMonitor"]
        self.assertEqual(monitor["metadata"]["labels"]["release"], "monitoring")
        self.assertEqual(monitor["spec"]["podMetricsEndpoints"], [{"port": "metrics", "interval": "10s"}])
        for pod in (each["spec"]["template"] for each in rendered if each["kind"] == "Deployment"):
            self.assertLessEqual(monitor["spec"]["selector"]["matchLabels"].items(), pod["metadata"]["labels"].items())
            self.assertEqual(pod["spec"]["containers"][0]["ports"][0]["name"], "metrics")

    def test_a_mistake_in_the_values_is_refused_by_name(self):
        for values, word in (({"relay": {"replica": 3}}, "replica"), ({"worker": {}}, "worker"),
                             ({"workers": {"mail": {}}}, "args"), ({"workers": {"Mail": {"args": []}}}, "Mail"),
                             ({"dashboard": {"enabled": True}}, "tlsSecret"),
                             ({"defaults": {"image": {"digest": "abc"}}}, "digest"),
                             ({"workers": {"m" * 60: {"args": []}}}, "longer than 63")):
            with self.subTest(values):
                self.assertIn(word, self.render(values, code=1))
