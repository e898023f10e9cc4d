"""Runs a script with what Python has on another platform: as_platform.py darwin|win32 SCRIPT [ARGUMENT...]"""

import asyncio
import http.server  # noqa: F401
import multiprocessing  # noqa: F401
import os
import runpy
import select
import shutil
import signal
import sqlite3  # noqa: F401
import subprocess
import sys
import types

import postrider.testing  # noqa: F401

asyncio.new_event_loop().close()

# The standard library has now chosen its code for Linux. The client is imported again below.
for name in [name for name in sys.modules if name.partition(".")[0] == "postrider"]:
    del sys.modules[name]
shutil.sys = types.SimpleNamespace(platform=sys.platform)
sys.platform, *sys.argv = sys.argv[1:]


def hide(module, names):
    for name in names.split():
        vars(module).pop(name, None)


def unsupported(*_):
    raise NotImplementedError


hide(os, "pidfd_open eventfd memfd_create pipe2 sched_getaffinity splice unshare O_PATH")
hide(signal, "pidfd_send_signal sigtimedwait sigwaitinfo SIGPWR SIGRTMIN")
os.process_cpu_count = os.cpu_count  # It would need sched_getaffinity.
hide(select, "epoll")
sys.modules["ctypes"] = None  # the way to prctl
if sys.platform == "win32":
    sys.modules |= dict.fromkeys(["fcntl", "grp", "pty", "pwd", "resource", "syslog", "termios", "tty"])
    hide(os, "fork register_at_fork killpg setsid setpgid getpgid getuid geteuid uname mkfifo O_NONBLOCK O_CLOEXEC")
    hide(signal, "pthread_sigmask pthread_kill alarm setitimer SIG_BLOCK SIG_SETMASK SIGALRM SIGCHLD SIGCONT SIGHUP"
                 " SIGKILL SIGPIPE SIGQUIT SIGSTOP SIGUSR1 SIGUSR2")
    hide(select, "poll")
    for name in ("connect_read_pipe", "connect_write_pipe", "add_signal_handler"):
        setattr(asyncio.SelectorEventLoop, name, unsupported)
    subprocess.CREATE_NEW_PROCESS_GROUP = 0  # Linux accepts no other value.
    subprocess.Popen.send_signal = lambda child, _: os.kill(child.pid, 9)  # as TerminateProcess does
runpy.run_path(sys.argv[0], run_name="__main__")
