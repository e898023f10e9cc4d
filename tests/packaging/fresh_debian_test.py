"""The life of the package on a fresh Debian under systemd. Broker and browser run on the host."""

import json
import shlex
import shutil
import socket
import subprocess

import machine
from browser import Browser
from harness import DIST, Client, eventually, need
from pages import shown

CONFIG = "/etc/postrider/postrider.toml"
DATABASE = "/var/lib/postrider/app.db"
AS_SERVICE = f"runuser -u postrider -- env POSTRIDER_CONFIG={CONFIG}"
# An outage makes dead letters only where a route asks for that.
ROUTE_KEYS = """
outage_counts = true
retry_delays = []
redis = { stream = "orders", create_stream = true }
"""


class FreshDebian(Browser):
    def setUp(self):
        super().setUp()
        self.machine = self.enterContext(machine.booted())
        self.inside = self.machine.run
        self.build_packages()
        # Bound but not listening: that keeps the port for Redis while it is down.
        reservation = self.enterContext(socket.socket())
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reservation.bind(("127.0.0.1", 0))
        self.port = str(reservation.getsockname()[1])
        self.start_broker()

    def build_packages(self):
        """/current.deb, and /previous.deb with the same files and a lower version."""
        [package] = DIST.glob("postrider_*.deb")
        shutil.copy(package, self.machine.root / "current.deb")
        self.run_program("dpkg-deb", "--raw-extract", package, "previous")
        self.run_program("sed", "-i", "/^Version:/s/$/~previous/", "previous/DEBIAN/control")
        self.run_program("dpkg-deb", "-Znone", "--build", "previous", self.machine.root / "previous.deb")

    def start_broker(self):
        self.broker = self.spawn(need("redis-server"), "--bind", "127.0.0.1", "--port", self.port,
                                 "--appendonly", "yes", stderr=None)
        eventually(lambda: "PONG" in self.redis("PING"), 0.1)

    def redis(self, *words):
        return subprocess.run(["redis-cli", "-p", self.port, *words], capture_output=True, text=True,
                              check=False).stdout

    def insert(self, payload):
        statement = f"INSERT INTO outbox_events (type, payload) VALUES ('order.placed', '{payload}')"
        self.inside(f"{AS_SERVICE} sqlite3 -cmd '.timeout 60000' {DATABASE} {shlex.quote(statement)}")

    def await_delivery(self, payload):
        eventually(lambda: payload in self.redis("XRANGE", "orders", "-", "+"), 0.1)

    def deliver(self, payload):
        self.insert(payload)
        self.await_delivery(payload)

    def relay_pid(self):
        return self.inside("systemctl show --value --property=MainPID postrider-relay")

    def await_journal(self, kind):
        command = f"journalctl --all --output=cat _PID={self.relay_pid()} | grep -m1 {kind}"
        return json.loads(eventually(lambda: self.inside(command, check=False), 0.2))

    def install_and_start(self, package):
        self.inside(f"""
            apt-get install --yes {package}
            cd /etc/postrider
            postrider init --force --store sqlite:{DATABASE} --to redis://127.0.0.1:{self.port}""")
        config = self.machine.root / CONFIG[1:]
        config.write_text(config.read_text().replace('name = "all"\n', 'name = "all"' + ROUTE_KEYS)
                          + f'[admin]\nlisten = "127.0.0.1:0"\ntokens = {json.dumps(self.entries)}\n')
        self.inside(f"""
            printf 'POSTRIDER_%s\n' RELAY_PROBE_MAX=200ms METRICS_SAMPLE_INTERVAL=200ms > /etc/postrider/environment
            {AS_SERVICE} postrider migrate
            systemctl enable --now postrider-relay""")

    def break_and_mend_the_broker_in_front_of_the_page(self):
        self.open(Client(self.await_journal("relay_started")["admin"]))
        self.see("Nothing needs attention.")
        self.broker.terminate()
        self.broker.wait()
        self.insert("on the broken connection")
        self.see("1 dead letter")
        self.insert("during the outage")
        self.see("has been down", "2 dead letters")
        self.screenshot("debian-broken")

        self.start_broker()
        self.go("Dead letters")
        self.click("Retry all matching")
        self.enter("Reason", "Redis is back")
        self.await_delivery("on the broken connection")
        self.await_delivery("during the outage")
        self.go("Overview")
        self.see("Nothing needs attention.")

    def run_the_other_units(self):
        self.inside(f"""
            install -D /bin/true /etc/postrider/handlers/mail
            systemctl start postrider-serve postrider-worker@mail
            {AS_SERVICE} postrider job enqueue send --queue mail
            systemctl reload postrider-relay""")
        self.await_journal("reload_accepted")
        eventually(lambda: "completed" in self.inside(f"{AS_SERVICE} postrider job list"), 0.2)

    def upgrade(self):
        old_relay = self.relay_pid()
        self.assertIn("~previous", self.inside("apt-get install --yes /current.deb"))
        self.assertIn("up to date", self.inside(f"{AS_SERVICE} postrider migrate"))
        self.deliver("by the old relay")
        self.assertEqual(self.relay_pid(), old_relay)
        self.inside("systemctl restart postrider-relay")
        self.deliver("by the new relay")

    def remove_and_purge(self):
        files = """/usr/bin/postrider /usr/share/man/man1/postrider-relay.1.gz
            /usr/share/man/man5/postrider.toml.5.gz /usr/share/zsh/vendor-completions/_postrider
            /usr/share/fish/vendor_completions.d/postrider.fish""".split()
        self.inside(shlex.join(["ls", *files]))
        self.inside(f"apt-get remove --yes postrider; test -f {CONFIG}")
        self.assertEqual(self.inside("pgrep --list-full --euid postrider", check=False), "")
        self.inside("apt-get purge --yes postrider")
        link = "/etc/systemd/system/multi-user.target.wants/postrider-relay.service"
        self.assertEqual(self.inside(shlex.join(["ls", "-d", *files, CONFIG, link, DATABASE]), check=False), DATABASE)

    def follow_the_manual(self):
        """The fresh system has no sudo. The edit keeps the relay off the host's port 7678."""
        (self.machine.root / "build/dist").mkdir(parents=True)
        for file in (*DIST.glob("*.deb"), *DIST.glob("*.tar.gz")):
            shutil.copy(file, self.machine.root / "build/dist")
        functions = """
            cd /
            sudo() { if [ "$1" = -u ]; then user=$2; shift 2; runuser -u "$user" -- "$@"; else "$@"; fi; }
            sudoedit() { printf '[admin]\\nlisten = "127.0.0.1:0"\\n' >> "$1"; }
            """
        self.inside(functions + shown("docs/start/install.md", "sudo apt install"))
        event = self.inside(f"{AS_SERVICE} postrider emit --type order.placed")
        eventually(lambda: event in self.inside("cat /var/lib/postrider/events.jsonl", check=False), 0.2)

        self.inside(functions + shown("docs/start/install.md", "sudo mkdir"))
        self.assertEqual(self.inside("/usr/local/bin/postrider version"), self.inside("postrider version"))

    def test_install_upgrade_mend_an_outage_from_the_page_and_remove(self):
        self.install_and_start("/previous.deb")
        self.deliver("the first row")
        self.upgrade()
        self.break_and_mend_the_broker_in_front_of_the_page()
        self.run_the_other_units()
        self.remove_and_purge()
        self.follow_the_manual()
