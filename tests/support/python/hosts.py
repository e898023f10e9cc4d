"""Hosts as network namespaces, each with cables to the test, which also routes between them.

The test moves itself into a namespace too, so the machine's network is not touched and nothing has
to be cleaned up.
"""

import contextlib
import ctypes
import os
import subprocess

from own_servers import eventually, need, running

CLONE_NEWNET = 0x40000000
os.environ["PATH"] += ":/usr/sbin"


def shell(script, launcher=()):
    subprocess.run([*launcher, "sh", "-ec", script], check=True, capture_output=True, text=True)


def enter_own_network(test):
    need("ip")
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        test.skipTest(f"network namespaces are not allowed: {os.strerror(ctypes.get_errno())}")
    try:
        shell("ip link set lo up; ip link add type veth; echo 1 >/proc/sys/net/ipv4/ip_forward")
    except subprocess.CalledProcessError as refusal:
        test.skipTest(f"network namespaces cannot be connected: {refusal.stderr.strip()}")


def plug(cable, address):
    """Test servers listen on loopback only; route_localnet lets such addresses cross a cable."""
    return f"""echo 1 >/proc/sys/net/ipv4/conf/{cable}/route_localnet
               ip address add {address}/24 dev {cable}
               ip link set {cable} up"""


def make_host(test, cables):
    """Returns the words that run a program there.

    `cables` has for each name a network, in which the host is number 2, and what is routed over it.
    """
    host = test.enterContext(running("unshare", "--net", "sh", "-c", "echo; exec sleep 3600",
                                     stdout=subprocess.PIPE))
    host.stdout.readline()
    launcher = ["nsenter", "--net", "--target", str(host.pid)]
    for cable, (network, destination) in cables.items():
        shell(f"ip link add name {cable} type veth peer name {cable} netns {host.pid}")
        shell(plug(cable, f"{network}.1"))
        shell(plug(cable, f"{network}.2"), launcher)
        shell(f"ip route add {destination} via {network}.1", launcher)
    return launcher


def unplug(cable):
    """Neither side gets a FIN or a reset."""
    shell(f"ip link set {cable} down")


@contextlib.contextmanager
def unplugged(cable):
    unplug(cable)
    yield
    shell(f"ip link set {cable} up")


def allow_remote_logins(sql):
    (path,), = sql.run("SHOW hba_file")
    with open(path, "a", encoding="ascii") as rules:
        rules.write("host all all 10.0.0.0/16 trust\n")
    (loaded,), = sql.run("SELECT pg_conf_load_time()")
    sql.run("SELECT pg_reload_conf()")
    eventually(lambda: sql.run("SELECT pg_conf_load_time()") != [(loaded,)])
