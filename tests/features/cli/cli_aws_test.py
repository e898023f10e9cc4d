"""SQS and SNS through the program: credentials, `route test`, `receive` and workers, against moto.

The program never sees this host's AWS settings, and every endpoint is the one server on loopback.
"""

import base64
import json
import os
import subprocess
import time
import unittest

from harness import BUILD, SOURCE, Client, Deployment, eventually

SECRET, TOKEN = "c4n4ry/secret+key", "c4n4ry-token"
ACCOUNT = "123456789012"


class Aws(Deployment):
    @classmethod
    def setUpClass(cls):
        found = subprocess.run([SOURCE / "scripts/fetch-moto", "--where"], capture_output=True, text=True, check=False)
        if found.returncode != 0:
            raise (AssertionError if os.environ.get("CI") else unittest.SkipTest)("run scripts/fetch-moto")
        server = cls.enterClassContext(subprocess.Popen(
            [found.stdout.strip(), "-B", SOURCE / "tests/connectors/aws/aws_server.py", "0"],
            stdout=subprocess.PIPE, text=True))
        cls.addClassCleanup(server.kill)
        cls.moto = Client(f"http://127.0.0.1:{server.stdout.readline().split()[-1]}")

    def setUp(self):
        super().setUp()
        self.environment = {name: value for name, value in self.environment.items() if not name.startswith("AWS_")}
        self.environment |= {"HOME": str(self.folder), "AWS_ENDPOINT_URL": self.moto.url,
                             "AWS_EC2_METADATA_SERVICE_ENDPOINT": self.moto.url}
        self.name = self._testMethodName[5:70] + ".fifo"

    def control(self, method, **arguments):
        return self.moto.post(f"/control/{method}", **arguments).json

    def route_to(self, service, more="", **queue):
        self.control("create", name=self.name, topic=service == "sns", **queue)
        self.queue = f"sqs://eu-west-1/{ACCOUNT}/{self.name}"
        self.configure(f'[[routes]]\nname = "cloud"\nevents = ["cloud.*"]\n'
                       f'to = "arn:aws:{service}:eu-west-1:{ACCOUNT}:{self.name}"\n{more}')

    def use_key(self, key_id="AKIAEVERYTHING", secret=SECRET):
        self.environment |= {"AWS_ACCESS_KEY_ID": key_id, "AWS_SECRET_ACCESS_KEY": secret}

    def arrived(self):
        return [base64.b64decode(each["payload"]).decode() for each in self.control("messages", name=self.name)]

    def keys_used(self):
        return {each["key"] for each in self.control("requests") if each.get("entries")}

    def check(self, *words, code=0):
        output = self.cli("route", "test", "cloud", *words, code=code)
        self.assertNotIn("c4n4ry", output)
        return output

    def expect_refreshed_credentials(self):
        """With credentials that last three seconds, a running relay goes on to use new ones."""
        self.control("set", lifetime=3)
        self.start("relay", "--loop")
        sent = []
        while len(self.keys_used()) < 2:
            sent.append(str(len(sent)))
            self.emit(type="cloud.changed", payload=sent[-1])
            eventually(lambda: self.arrived() == sent)
            self.assertLess(len(sent), 200)
            time.sleep(0.2)
        self.assertEqual(self.sql("SELECT * FROM outbox_deliveries"), [])

    def test_route_test_tells_credentials_permissions_and_a_missing_queue_apart(self):
        for service, noun in (("sqs", "queue"), ("sns", "topic")):
            self.route_to(service)
            self.use_key("")
            self.assertIn("No AWS credentials were found", self.check(code=1))
            self.use_key(secret="wrong")
            self.assertIn("SignatureDoesNotMatch", self.check(code=1))
            self.use_key("AKIANOTHING")
            self.assertIn(f"The {noun} was not checked", self.check())
            self.assertIn("AccessDenied", self.check("--send", code=1))
            self.use_key()
            self.assertIn(f"from the environment. The {noun} {self.name} exists", self.check())
            self.assertEqual(self.arrived(), [])
            self.check("--send", "--payload", service, "--content-type", "text/plain")
            self.assertEqual(self.arrived(), [service])
            self.configure(f'[[routes]]\nname = "cloud"\nto = "{service}://eu-west-1/{ACCOUNT}/missing"')
            self.assertIn("Create the queue or topic", self.check(code=1))
            self.name = "second-" + self.name

    def test_a_rotated_shared_file_ends_an_outage_without_a_restart(self):
        self.route_to("sqs", '[routes.aws]\nprofile = "shop"')
        file = self.folder / ".aws/credentials"
        file.parent.mkdir()
        file.write_text(f"[shop]\naws_access_key_id = AKIAREVOKED\naws_secret_access_key = {SECRET}\n")
        self.assertIn("routes.cloud.aws.profile", self.cli("config", "show"))
        self.emit(type="cloud.changed")
        relay = self.start("relay", "--loop")
        self.assertEqual(relay.await_record("route_paused")["code"], "auth_failed")

        file.write_text(f"[shop]\naws_access_key_id = AKIASENDONLY\naws_secret_access_key = {SECRET}\n")

        eventually(lambda: self.arrived() == ["{}"])
        self.assertEqual(self.cli_json("dead", "list"), [])

    def test_an_internal_error_for_every_request_is_an_outage(self):
        self.route_to("sqs", "retry_delays = []")
        self.use_key()
        self.control("set", scripted=[[500, '{"__type":"InternalError"}']] * 6)
        for number in range(3):
            self.emit(type="cloud.changed", payload=str(number))

        self.start("relay", "--loop")

        eventually(lambda: sorted(self.arrived()) == ["0", "1", "2"])
        self.assertEqual(self.cli_json("dead", "list"), [])

    def test_a_web_identity_token_is_exchanged_and_refreshed(self):
        self.route_to("sns")
        self.environment |= {"AWS_WEB_IDENTITY_TOKEN_FILE": "token",
                             "AWS_ROLE_ARN": f"arn:aws:iam::{ACCOUNT}:role/relay"}
        self.assertIn("cannot be read", self.check(code=1))
        (self.folder / "token").write_text("expired")
        self.assertIn("refused by STS with InvalidIdentityToken", self.check(code=1))
        (self.folder / "token").write_text(TOKEN + "\n")
        self.assertIn("from the web identity token", self.check())

        self.expect_refreshed_credentials()

    def test_the_endpoint_of_a_container_is_asked_and_refreshed(self):
        self.route_to("sqs")
        self.environment["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = f"{self.moto.url}/container"
        self.assertIn("refused by the container's endpoint with 401", self.check(code=1))
        self.environment["AWS_CONTAINER_AUTHORIZATION_TOKEN"] = TOKEN
        self.assertIn("from the container's endpoint", self.check())
        (self.folder / "token").write_text(TOKEN + "\n")
        self.environment |= {"AWS_CONTAINER_AUTHORIZATION_TOKEN": "old",
                             "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": "token"}

        self.expect_refreshed_credentials()

    def test_receive_handles_in_order_what_a_topic_delivers_with_its_envelope(self):
        self.route_to("sns", raw=False)
        self.use_key()
        ids = [self.emit(type="cloud.changed", aggregate_type="order", aggregate_id="1", payload=json.dumps(number),
                         headers='{"two words": "é"}') for number in range(12)]
        self.cli("relay", "--drain")
        handled = self.folder / "handled"
        handled.touch()

        self.spawn(BUILD / "bin/postrider", "receive", "--from", self.queue, "--consumer", "billing",
                   "--exec", "sh", "-c", "cat >> handled", stderr=None)

        eventually(lambda: self.arrived() == [])
        events = [json.loads(line) for line in handled.read_text().splitlines()]
        self.assertEqual([event["id"] for event in events], ids)
        self.assertEqual(events[0]["headers"]["two words"], "é")

    def test_a_worker_takes_its_tasks_from_a_queue(self):
        self.route_to("sqs", 'job = "ship"\nqueue = "parcels"\nretry_delays = ["1ms"]')
        self.use_key()
        self.emit(type="cloud.changed")
        self.start("relay", "--loop")

        self.start("worker", "--from", self.queue, "--exec", "sh", "-c", "test -e tried || { touch tried; exit 75; }")

        eventually(lambda: self.sql("SELECT status, attempts FROM outbox_deliveries") == [("completed", 1)])
        eventually(lambda: self.arrived() == [])
