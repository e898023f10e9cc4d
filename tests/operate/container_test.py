"""What the program makes of the compose file and the manifest. No container is run."""

import yaml

from harness import SOURCE, Client, Deployment, eventually

FOLDER = SOURCE / "packaging/container"


class Containers(Deployment):
    def test_the_configuration_in_the_dockerfile_leaves_store_and_route_to_the_environment(self):
        dockerfile = (SOURCE / "packaging/container/Dockerfile").read_text()
        (copied,) = [line.split()[1] for line in dockerfile.splitlines() if line.endswith(" /etc/postrider/")]
        self.environment |= {"POSTRIDER_CONFIG": str(SOURCE / copied), "DATABASE_URL": f"sqlite:{self.folder}/app.db",
                             "POSTRIDER_TO": "stdout:"}
        event_id = self.emit()
        self.assertIn(event_id, self.cli("relay"))

    def test_the_configuration_of_the_compose_file_is_accepted(self):
        compose = yaml.safe_load((FOLDER / "compose.yaml").read_text())
        (self.folder / "postrider.toml").write_text(compose["configs"]["postrider"]["content"])
        self.cli("config", "check")

    def test_the_relays_of_the_manifest_pass_their_probes_and_deliver(self):
        kinds = {each["kind"]: each for each in yaml.safe_load_all((FOLDER / "kubernetes.yaml").read_text())}
        [job], [relay] = (kinds[kind]["spec"]["template"]["spec"]["containers"] for kind in ("Job", "Deployment"))
        config = kinds["ConfigMap"]["data"]["postrider.toml"]
        port = f":{relay['ports'][0]['containerPort']}"
        self.assertIn(port, config)
        self.assertEqual({job["image"], relay["image"]}, {f"postrider:{self.cli('version').split()[1]}"})
        (self.folder / "postrider.toml").write_text(config.replace(port, ":0"))
        self.environment["STORE_URL"] = "sqlite:cluster.db"
        self.cli(*job["args"])

        self.environment |= {"DESTINATION_URL": "file:out", "POSTRIDER_ADMIN_LISTEN": "127.0.0.1:0"}
        for _ in range(kinds["Deployment"]["spec"]["replicas"]):
            pod = Client(self.start(*relay["args"]).started["metrics"])
            for path in (relay["livenessProbe"]["httpGet"]["path"], relay["readinessProbe"]["httpGet"]["path"], "/metrics"):
                eventually(lambda: pod.get(path).status == 200)
        event = self.cli("emit", "--type", "order.placed").strip()
        out = self.folder / "out"
        eventually(lambda: out.exists() and event in out.read_text())
