"""Stands in for `docker run`: container.py [-i] [-e NAME]... [-v FOLDER]... --pidfile FILE PROGRAM [ARGUMENT...]

The program gets only the named variables and three new pipes, whose bytes this process copies. It has its own session
and working directory. Where the kernel permits it, it is also the first process of a PID namespace, with its own host
name and an empty temporary folder, into which the folders of -v are mounted. Like a container, it outlives this
process.
"""

import argparse
import contextlib
import ctypes
import os
import pathlib
import signal
import socket
import subprocess
import sys
import threading

CLONE_NEWNS, CLONE_NEWUTS, CLONE_NEWPID = 0x20000, 0x4000000, 0x20000000
MS_BIND, MS_REC, MS_PRIVATE = 0x1000, 0x4000, 0x40000
libc = ctypes.CDLL(None)


def mount(source, target, kind=None, flags=0):
    return libc.mount(source.encode(), target.encode(), kind and kind.encode(), ctypes.c_ulong(flags), None) == 0


def isolate(volumes):
    """Mounts nothing unless the mounts are private to the new namespace."""
    if libc.unshare(CLONE_NEWNS | CLONE_NEWUTS) != 0 or not mount("none", "/", flags=MS_REC | MS_PRIVATE):
        return
    socket.sethostname(os.urandom(6).hex())
    opened = {volume: os.open(volume, os.O_PATH) for volume in volumes}
    if mount("tmpfs", os.environ.get("TMPDIR", "/tmp"), "tmpfs"):
        for volume, descriptor in opened.items():
            os.makedirs(volume, exist_ok=True)
            assert mount(f"/proc/self/fd/{descriptor}", volume, flags=MS_BIND | MS_REC)
    mount("proc", "/proc", "proc")


def copy(source, target):
    def run():
        with contextlib.suppress(OSError), open(target, "wb") as output:
            while data := os.read(source, 1 << 15):
                output.write(data)
                output.flush()
    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    return thread


parser = argparse.ArgumentParser()
parser.add_argument("-i", action="store_true")
parser.add_argument("-e", action="append", default=[])
parser.add_argument("-v", action="append", default=[])
parser.add_argument("--sig-proxy", action="store_true", help="Pass SIGTERM on, instead of dying of it.")
parser.add_argument("--pidfile", type=pathlib.Path, required=True)
parser.add_argument("command", nargs=argparse.REMAINDER)
options = parser.parse_args()

(stdin, to_stdin), (from_stdout, stdout), (from_stderr, stderr) = os.pipe(), os.pipe(), os.pipe()
if options.i:
    copy(0, to_stdin)
else:
    os.close(to_stdin)
outputs = [copy(from_stdout, 1), copy(from_stderr, os.dup(2))]
libc.unshare(CLONE_NEWPID)  # It applies to the next child. No thread can start after it.
program = subprocess.Popen(
    options.command, stdin=stdin, stdout=stdout, stderr=stderr, cwd="/", start_new_session=True,
    env={name: os.environ[name] for name in options.e if name in os.environ},
    preexec_fn=lambda: isolate(options.v))  # noqa: PLW1509
for end in (stdin, stdout, stderr):
    os.close(end)
if options.sig_proxy:
    signal.signal(signal.SIGTERM, lambda number, _: program.send_signal(number))
with options.pidfile.open("a") as pids:
    print(program.pid, file=pids)
code = program.wait()
for output in outputs:
    output.join()
sys.stderr.flush()
os._exit(code if code >= 0 else 128 - code)
