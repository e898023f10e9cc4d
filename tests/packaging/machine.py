"""A fresh Debian from scripts/fetch-debian-root, booted by systemd-nspawn on the host's network."""

import contextlib
import os
import pathlib
import signal
import subprocess
import tempfile
import unittest

from harness import PATIENCE, SOURCE, eventually, need

# The trees in which systemd keeps track of processes: on a hybrid host, and on a unified one.
CGROUP_TREES = ["/sys/fs/cgroup/systemd", "/sys/fs/cgroup/unified", "/sys/fs/cgroup"]
# In a mount namespace with a /run of its own, so that nothing of it remains on the host.
BOOT = """
    root=$1; shift
    for group; do echo $$ > "$group/cgroup.procs"; done
    mount -t tmpfs tmpfs /run
    exec systemd-nspawn --directory="$root" --register=no --keep-unit --link-journal=no \
      --console=pipe --suppress-sync=yes --boot -- --unit=basic.target systemd.mask=timers.target
    """


class Machine:
    def __init__(self, root, init):
        self.root, self.init = root, init

    def run(self, script, check=True):
        """The output of a shell script that root runs inside."""
        done = subprocess.run(["nsenter", "--all", f"--target={self.init}", "sh", "-ec", script],
                              env={"PATH": "/usr/sbin:/usr/bin"}, stdin=subprocess.DEVNULL, text=True,
                              capture_output=True, timeout=3 * PATIENCE, check=False)
        if check and done.returncode != 0:
            raise AssertionError(script + done.stdout + done.stderr + self.run("journalctl -n 20", False))
        return done.stdout.strip()


def root_archive():
    found = subprocess.run([SOURCE / "scripts/fetch-debian-root", "--where"], text=True,
                           capture_output=True, check=False)
    if os.geteuid() != 0 or found.returncode != 0:
        raise unittest.SkipTest("a fresh Debian needs root, and scripts/fetch-debian-root")
    return found.stdout.strip()


@contextlib.contextmanager
def cgroup_in(tree):
    def removed():
        for folder, _, _ in os.walk(group, topdown=False):
            with contextlib.suppress(OSError):  # busy until its last process is reaped
                os.rmdir(folder)
        return not os.path.exists(group)
    group = f"{tree}/postrider-test-{os.getpid()}"  # systemd-nspawn wants one name in all trees
    os.makedirs(group, exist_ok=True)
    try:
        yield group
    finally:
        eventually(removed)


def init_of(nspawn):
    assert nspawn.poll() is None, "systemd-nspawn has ended"
    found = subprocess.run(["pgrep", "--parent", str(nspawn.pid), "--exact", "systemd"],
                           capture_output=True, check=False)
    return found.stdout and int(found.stdout)


@contextlib.contextmanager
def booted():
    archive = root_archive()
    need("systemd-nspawn")
    trees = [tree for tree in CGROUP_TREES if os.access(f"{tree}/cgroup.procs", os.W_OK)]
    if not trees:
        raise unittest.SkipTest("booting systemd needs a writable cgroup file system")
    with contextlib.ExitStack() as stack:
        root = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory())) / "debian"
        root.mkdir()
        subprocess.run(["tar", "--numeric-owner", "-xf", archive, "-C", root], check=True)
        groups = [stack.enter_context(cgroup_in(tree)) for tree in trees]
        nspawn = stack.enter_context(subprocess.Popen(
            ["unshare", "--mount", "sh", "-ec", BOOT, "boot", root, *groups], stdin=subprocess.DEVNULL))
        stack.callback(nspawn.terminate)
        machine = Machine(root, eventually(lambda: init_of(nspawn), 0.2))
        stack.callback(os.kill, machine.init, signal.SIGKILL)  # and with it all processes inside
        eventually(lambda: machine.run("systemctl is-active basic.target", False) == "active", 0.2)
        yield machine
