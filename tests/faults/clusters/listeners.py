"""A cluster of the tests has no passwords, so it must not be reachable from another machine."""

import contextlib
import ipaddress

import psutil


def assert_loopback_only(pid: int) -> None:
    """The process or its descendants listen somewhere, and only on loopback addresses."""
    root, hosts = psutil.Process(pid), set()
    for process in (root, *root.children(recursive=True)):
        with contextlib.suppress(psutil.NoSuchProcess):
            hosts |= {each.laddr[0] for each in process.connections("inet")
                      if each.status in (psutil.CONN_LISTEN, psutil.CONN_NONE)}
    assert hosts, f"{root.name()} listens nowhere"
    for host in hosts:
        assert ipaddress.ip_address(host.removeprefix("::ffff:")).is_loopback, f"{root.name()} listens on {host}"
