"""A relay on a host of its own, with one cable to the database and one to the broker.

Hosts are network namespaces. The test moves itself into one too, so the machine's network is not
touched and nothing has to be cleaned up.
"""

import contextlib
import ctypes
import os
import subprocess

from cluster import STREAMS, Cluster
from servers import Redis, eventually, need, running

CLONE_NEWNET = 0x40000000
CABLES = {"database": ("10.0.1", "127.0.0.1"), "broker": ("10.0.2", Redis.SECOND_ADDRESS)}
os.environ["PATH"] += ":/usr/sbin"


def shell(script, launcher=()):
    subprocess.run([*launcher, "sh", "-ec", script], check=True, capture_output=True, text=True)


def plug(cable, address):
    """Test servers listen on loopback only; route_localnet lets such addresses cross a cable."""
    return f"""echo 1 >/proc/sys/net/ipv4/conf/{cable}/route_localnet
               ip address add {address}/24 dev {cable}
               ip link set {cable} up"""


@contextlib.contextmanager
def unplugged(cable):
    """Packets vanish; neither side gets a FIN or a reset."""
    shell(f"ip link set {cable} down")
    yield
    shell(f"ip link set {cable} up")


class Partitions(Cluster):
    def setUp(self):
        need("ip")
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
            self.skipTest(f"network namespaces are not allowed: {os.strerror(ctypes.get_errno())}")
        try:
            launcher = self.make_host()
        except subprocess.CalledProcessError as refusal:
            self.skipTest(f"network namespaces cannot be connected: {refusal.stderr.strip()}")
        super().setUp()
        self.allow_remote_logins()
        self.remote = self.add_node("relay_remote", launcher=launcher,
                                    broker=f"{Redis.SECOND_ADDRESS}:{self.broker.port}")
        self.add_node("worker_1")
        self.warm_up()

    def make_host(self):
        """Returns the words that run a program there."""
        shell("ip link set lo up")
        host = self.enterContext(running("unshare", "--net", "sh", "-c", "echo; exec sleep 3600",
                                         stdout=subprocess.PIPE))
        host.stdout.readline()
        launcher = ["nsenter", "--net", "--target", str(host.pid)]
        for cable, (network, server) in CABLES.items():
            shell(f"ip link add name {cable} type veth peer name {cable} netns {host.pid}")
            shell(plug(cable, f"{network}.1"))
            shell(plug(cable, f"{network}.2"), launcher)
            shell(f"ip route add {server} via {network}.1", launcher)
        return launcher

    def allow_remote_logins(self):
        (path,), = self.sql.run("SHOW hba_file")
        with open(path, "a", encoding="ascii") as rules:
            rules.write("host all all 10.0.0.0/16 trust\n")
        (loaded,), = self.sql.run("SELECT pg_conf_load_time()")
        self.sql.run("SELECT pg_reload_conf()")
        eventually(lambda: self.sql.run("SELECT pg_conf_load_time()") != [(loaded,)])

    def test_a_relay_cut_off_from_the_database_is_replaced_and_comes_back(self):
        self.write(self.sql, range(20))
        with unplugged("database"):
            standby = self.add_node("relay_standby")
            self.write(self.sql, range(20))
            self.await_delivery()
            eventually(lambda: not self.partitions_of(self.remote))
            # The cut may fall into a transaction, whose locks last as long as its session.
            eventually(lambda: not self.sql.count("pg_locks JOIN pg_stat_activity USING (pid) "
                                                  "WHERE usename = 'relay_remote'"))
        standby.stop()
        self.nodes.remove(standby)
        self.write(self.sql, range(20))
        self.finish()

    def test_a_relay_cut_off_from_the_broker_keeps_the_events_and_still_makes_jobs(self):
        before = len(self.written)
        with unplugged("broker"):
            self.write(self.sql, range(20))
            self.await_delivery(kinds="'job'")
            eventually(lambda: self.remote.logged("route_paused"))
            for stream in STREAMS:
                self.assertEqual(len({one["postrider-id"] for one in self.entries(stream)}), before)
        self.finish()
