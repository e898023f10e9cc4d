"""What the program makes of the Dockerfile and the compose file. No container is run."""

import yaml

from harness import SOURCE, Deployment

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
