"""Mail against a real Postfix with strict settings. It listens on loopback and discards every mail."""

import contextlib
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import unittest

from cluster import Node
from own_servers import SOURCE, ProgramTest, Sqlite, eventually, free_port, keep_log, need

SETTINGS = """
compatibility_level = 3.6
queue_directory = {folder}/queue
data_directory = {folder}/data
daemon_directory = {root}/usr/lib/postfix/sbin
shlib_directory = {root}/usr/lib/postfix
meta_directory = {folder}
import_environment = MAIL_CONFIG LD_LIBRARY_PATH POSTRIDER_TEST_RUN POSTRIDER_TEST_NAME
maillog_file = {folder}/postfix.log
maillog_file_prefixes = {folder}
mail_owner = daemon
setgid_group = mail
myhostname = mail.provider.example
inet_interfaces = 127.0.0.1
inet_protocols = ipv4
mynetworks = 127.0.0.0/8
mydestination =
alias_maps =
default_transport = discard
relay_transport = discard
local_transport = discard
smtpd_peername_lookup = no
smtputf8_enable = no
in_flow_delay = 0
smtpd_error_sleep_time = 0
strict_rfc821_envelopes = yes
strict_7bit_headers = yes
strict_8bitmime = yes
strict_mime_encoding_domain = yes
smtpd_helo_required = yes
smtpd_helo_restrictions = reject_invalid_helo_hostname, reject_non_fqdn_helo_hostname
smtpd_sender_restrictions = reject_non_fqdn_sender, check_sender_access inline:{{ old@shop.example=REJECT }}
smtpd_recipient_restrictions = reject_non_fqdn_recipient,
  check_recipient_access inline:{{ {{ nobody@customer.example = 550 5.1.1 User unknown }} }}
smtpd_data_restrictions = reject_unauth_pipelining
smtpd_client_event_limit_exceptions =
anvil_rate_time_unit = 2s
"""
SERVICES = """
127.0.0.1:{port} inet n - n - - smtpd
cleanup unix n - n - 0 cleanup
qmgr unix n - n 300 1 qmgr
rewrite unix - - n - - trivial-rewrite
bounce unix - - n - 0 bounce
defer unix - - n - 0 bounce
trace unix - - n - 0 bounce
discard unix - - n - - discard
anvil unix - - n - 1 anvil
proxymap unix - - n - - proxymap
postlog unix-dgram n - n - 1 postlogd
"""


class Postfix(ProgramTest):
    def setUp(self):
        super().setUp()
        if os.geteuid() != 0:
            raise unittest.SkipTest("Postfix runs only as root")
        found = subprocess.run([SOURCE / "scripts/fetch-postfix", "--where"], capture_output=True, text=True,
                               check=False)
        self.root = found.stdout.strip()
        self.master = need(f"{self.root}/usr/lib/postfix/sbin/master" if self.root else "Postfix of fetch-postfix")
        self.port = self.enterContext(free_port())
        self.log = self.folder / "postfix.log"
        self.sql = self.enterContext(Sqlite(self.folder / "shop.db").session())

    def serve(self, settings=""):
        self.folder.chmod(0o755)
        queues = ("pid", "public", "private", "incoming", "active", "deferred", "bounce", "defer", "trace", "hold")
        for name in ("data", *(f"queue/{queue}" for queue in queues)):
            (self.folder / name).mkdir(parents=True)
            shutil.chown(self.folder / name, "daemon")
        (self.folder / "main.cf").write_text(SETTINGS.format(folder=self.folder, root=self.root) + settings)
        (self.folder / "master.cf").write_text(SERVICES.format(port=self.port))
        (self.folder / "dynamicmaps.cf").touch()
        for name in ("main.cf", "master.cf"):
            os.utime(self.folder / name, (0, 0))  # Postfix waits for a file that has just changed.
        process = self.enterContext(subprocess.Popen(
            [self.master, "-c", self.folder, "-s"], stdin=subprocess.DEVNULL, stderr=subprocess.STDOUT,
            stdout=self.enterContext(self.log.open("a")), start_new_session=True,
            env=os.environ | {"LD_LIBRARY_PATH": f"{self.root}/usr/lib/postfix"}))
        self.addCleanup(os.killpg, process.pid, signal.SIGKILL)
        eventually(lambda: self.assertIsNone(process.poll(), self.log.read_text()) or self.greets())

    def greets(self):
        with contextlib.suppress(ConnectionError), socket.create_connection(("127.0.0.1", self.port)) as line:
            return line.recv(3) == b"220"
        return False

    def route(self, sender="shop@shop.example", keys=""):
        self.configure(f"""
            store = "sqlite:shop.db"
            admin.listen = "off"
            relay.probe_max = "500ms"
            [[routes]]
            name = "mail"
            to = "smtp://127.0.0.1:{self.port}"
            retry_delays = []
            [routes.mail]
            from = "{sender}"
            {keys}
            """)
        shutil.copy(self.folder / "postrider.toml", self.folder / "relay.toml")
        self.cli("migrate")

    def write(self, count, **fields):
        for number in range(count):
            mail = {"to": f"user{number}@customer.example", "subject": "Grüße", "text": "Grüße", **fields}
            self.sql.run(f"INSERT INTO outbox_events (type, payload) VALUES ('mail.order', '{json.dumps(mail)}')")

    def start_relay(self):
        relay = Node(self.folder, "relay", [])
        self.addCleanup(lambda: keep_log(self, relay.log.read_text()))
        self.addCleanup(relay.kill)
        relay.start()
        return relay

    def dead(self):
        return self.sql.count("outbox_deliveries WHERE status = 'failed'")

    def await_mails(self, count, dead=0):
        def recipients():
            return re.findall(r"to=<(.*?)>.*status=sent", self.log.read_text())

        eventually(lambda: len(recipients()) + self.dead() >= count + dead)
        self.assertEqual((len(recipients()), self.dead()), (count, dead), self.log.read_text())
        return recipients()

    def test_strict_rules_accept_our_mail_and_only_a_wrong_recipient_is_a_dead_letter(self):
        self.serve()
        self.route()
        self.write(1, to="nobody@customer.example")
        self.write(1, to="ann@bücher.example", reply_to="help@bücher.example", attachments=[
            {"filename": "a.eml", "content_type": "message/rfc822", "content_base64": "U3ViamVjdDogYQoKYgo="}])
        self.assertIn("accepted the sender", self.cli("route", "test", "mail"))

        self.start_relay()

        self.assertEqual(self.await_mails(1, dead=1), ["ann@xn--bcher-kva.example"])

    def test_a_refused_sender_or_greeting_pauses_the_route_until_it_is_corrected(self):
        self.serve()
        self.route()
        self.write(10)
        for wrong, advice in (({"sender": "old@shop.example"}, "refuses the sender"),
                              ({"keys": 'ehlo_name = "pod"'}, "Set ehlo_name")):
            self.route(**wrong)
            self.assertIn(advice, " ".join(self.cli("route", "test", "mail", code=1).split()))
            relay = self.start_relay()
            eventually(lambda relay=relay, advice=advice: advice in relay.log.read_text())
            relay.stop()

        self.route()
        self.start_relay()

        self.await_mails(10)

    def test_limits_on_connections_and_rate_use_no_attempt(self):
        self.serve("smtpd_client_connection_count_limit = 2\nsmtpd_client_message_rate_limit = 10\n")
        self.route(keys="connections = 8")
        self.write(25)

        self.start_relay()

        self.await_mails(25)
        self.assertIn("Connection concurrency limit exceeded", self.log.read_text())
