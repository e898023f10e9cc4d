"""Which variables a handler inherits from its worker or receiver."""

import json
import sys
import tempfile
from pathlib import Path

import servers
from harness import BUILD, Deployment, eventually

# Unlike a command of --exec, it starts without a job.
HANDLER = "--stdio", sys.executable, "-c", """
import json, os, sys
json.dump(dict(os.environ), open("part", "w"))
os.rename("part", "inherited")
print('\\x1e{"type":"hello","protocol":1}', flush=True)
sys.stdin.read()"""
WORKER = "worker", "--queue", "mail"
AWS = {"AWS_ACCESS_KEY_ID": "AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY": "c4n4ry"}


class Inheritance(Deployment):
    def withheld(self, variables: dict[str, str], *command: str) -> set[str]:
        """Returns those of `variables` that the handler lacks, after checking that the log names exactly them."""
        before, self.environment = self.environment, self.environment | variables
        with tempfile.NamedTemporaryFile(dir=self.folder, delete=False) as log:
            process = self.spawn(BUILD / "bin/postrider", *command, *HANDLER, stderr=log)
        self.environment = before
        inherited = self.folder / "inherited"
        eventually(lambda: inherited.exists() or process.poll() is not None)
        process.kill()
        text = Path(log.name).read_text()
        self.assertTrue(inherited.exists(), text)
        missing = set(variables) - set(json.loads(inherited.read_text()))
        inherited.unlink()

        records = [json.loads(line) for line in text.splitlines() if '"variables_withheld"' in line]
        self.assertEqual({name for each in records for name in each["variables"].split(", ")} & set(variables), missing)
        self.assertTrue(all("security.pass_env" in each["detail"] for each in records))
        self.assertNotIn("c4n4ry", text)
        return missing


class OnSqlite(Inheritance):
    def setUp(self) -> None:
        super().setUp()
        self.configure_only_jobs()

    def add_settings(self, text: str) -> None:
        path = self.folder / "postrider.toml"
        path.write_text(path.read_text() + text)

    def server(self, scheme: str, password: str = "c4n4ry") -> str:
        """Returns the URL of a server that nobody gets to use."""
        return f"{scheme}://app:{password}@127.0.0.1:{self.receiver.server_port}/shop"

    def test_S25_a_variable_that_the_configuration_refers_to_is_withheld_unless_it_is_passed_on(self) -> None:
        self.add_settings('[alerts]\nurl = "${HOOK}"\nheaders = ["Authorization: Bearer ${TOKEN}"]')
        variables = {"HOOK": self.receiver.url, "TOKEN": "c4n4ry", "PGPASSWORD": "c4n4ry", "OWN": "c4n4ry"}
        self.assertEqual(self.withheld(variables, *WORKER), {"HOOK", "TOKEN", "PGPASSWORD"})
        self.environment["POSTRIDER_SECURITY_PASS_ENV"] = "TOKEN, PGPASSWORD"
        self.assertEqual(self.withheld(variables, *WORKER), {"HOOK"})

    def test_S25_a_variable_that_the_shell_has_put_into_a_flag_is_withheld(self) -> None:
        url = self.server("amqp", "c4n4ry1")
        variables = {"BROKER": url, "PASSWORD": "c4n4ry1", "LEVEL": "1", "NAME": "app", "OWN": self.server("redis")}
        for command in (WORKER, ("receive", "--consumer", "crm")):
            self.assertEqual(self.withheld(variables, *command, "--from", url, "--from-queue", "mail"),
                             {"BROKER", "PASSWORD"})

    def test_S25_the_credentials_of_aws_are_withheld_only_if_this_process_uses_them(self) -> None:
        self.environment |= {"AWS_ENDPOINT_URL": self.receiver.url}
        queue = "sqs://eu-west-1/123456789012/mail"
        self.add_settings(f'[[routes]]\nname = "queue"\nto = "{queue}"')
        self.assertEqual(self.withheld(AWS, *WORKER), set())
        self.assertEqual(self.withheld(AWS, *WORKER, "--relay"), set(AWS))
        self.assertEqual(self.withheld(AWS, "receive", "--consumer", "crm", "--from", queue), set(AWS))

    def test_S25_a_database_url_without_a_secret_is_inherited(self) -> None:
        (self.folder / "postrider.toml").write_text("")
        self.assertEqual(self.withheld({"DATABASE_URL": "sqlite:app.db"}, *WORKER), set())


class OnPostgres(servers.Postgres, Inheritance):
    def test_S25_the_url_of_the_store_is_withheld_and_a_variable_of_the_handler_is_not(self) -> None:
        (self.folder / "postrider.toml").write_text("")
        plain = self.environment.pop("POSTRIDER_STORE")
        url, other = plain.replace("@", ":c4n4ry@"), plain.replace("@", ":another@")
        for variables, flags, expected in [
            ({"DATABASE_URL": url, "LEDGER": url}, [], {"DATABASE_URL"}),
            ({"DATABASE_URL": f"{plain}?password=c4n4ry"}, [], {"DATABASE_URL"}),
            ({"DATABASE_URL": url, "POSTRIDER_STORE": url}, [], {"DATABASE_URL", "POSTRIDER_STORE"}),
            ({"DATABASE_URL": other, "POSTRIDER_STORE": url}, [], {"POSTRIDER_STORE"}),
            ({"DATABASE_URL": other, "SHOP": url}, ["--store", url], {"SHOP"}),
        ]:
            self.assertEqual(self.withheld(variables, *WORKER, *flags), expected)
