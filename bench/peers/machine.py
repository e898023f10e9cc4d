"""Builds the peers, starts servers and processes, and reads what they have used."""

import contextlib
import functools
import json
import os
import pwd
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
POSTRIDER = Path(os.environ.get("POSTRIDER", ROOT / "build/release/bin/postrider")).resolve()
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "postrider/peers"
BIN = CACHE / "bin"
PYTHON = CACHE / "venv/bin/python"
LIVE = Path(tempfile.gettempdir()) / f"postrider-peers-{os.getpid()}"
ENVIRONMENT = os.environ | {"POSTRIDER": str(POSTRIDER), "PYTHONPATH": str(ROOT / "clients/python"),
                            "PYTHONDONTWRITEBYTECODE": "1"}

Words = list[str | Path | int]


def call(*words: str | Path | int, cwd: Path | None = None, timeout: int = 600) -> str:
    done = subprocess.run(list(map(str, words)), capture_output=True, text=True, timeout=timeout, cwd=cwd, check=False,
                          env=ENVIRONMENT)
    if done.returncode:
        raise RuntimeError(f"{words[0]}: {(done.stderr or done.stdout)[-1500:]}")
    return done.stdout.strip()


def build() -> None:
    for part in ("debezium", "node"):
        shutil.copytree(HERE / part, CACHE / part, dirs_exist_ok=True)
    call("go", "build", "-o", f"{BIN}/", "./...", cwd=HERE / "go")
    call("mvn", "-q", "-B", "compile", "dependency:copy-dependencies", cwd=CACHE / "debezium")
    call("npm", "install", "--no-package-lock", "--no-audit", "--no-fund", cwd=CACHE / "node")
    call(ROOT / "scripts/build-typescript-client", CACHE / "node/postrider")
    call(ROOT / "scripts/fetch-venv", "producers")
    if not PYTHON.exists():
        call(sys.executable, "-m", "venv", PYTHON.parents[1])
    call(PYTHON, "-m", "pip", "install", "--quiet", "--requirement", HERE / "python/requirements.txt")


def free_port() -> int:
    with socket.socket() as probing:
        probing.bind(("127.0.0.1", 0))
        return int(probing.getsockname()[1])


def listens(port: int) -> bool:
    with socket.socket() as probing:
        return probing.connect_ex(("127.0.0.1", port)) == 0


def until(condition: Callable[[], object], seconds: float, pause: float = 0.02) -> bool:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(pause)
    return True


class ProcessEnded(RuntimeError):
    pass


class Process:
    """A process with its output in files. It ends with its children when the `with` block does."""

    def __init__(self, name: str, *words: str | Path | int, unprivileged: bool = False) -> None:
        self.out, self.err = LIVE / f"{name}.out", LIVE / f"{name}.err"
        user = pwd.getpwnam("nobody").pw_uid if unprivileged and os.geteuid() == 0 else None
        with self.out.open("w") as out, self.err.open("w") as err:
            self.child = subprocess.Popen(
                list(map(str, words)), stdin=subprocess.DEVNULL, stdout=out, stderr=err, cwd=LIVE, user=user,
                env=ENVIRONMENT, start_new_session=True)

    def alive(self) -> bool:
        if self.child.poll() is not None:
            raise ProcessEnded(f"{self.err.stem} ended: {self.err.read_text()[-1500:]}")
        return True

    def says(self, word: str, seconds: float) -> bool:
        return until(lambda: self.alive() and word in self.out.read_text().split(), seconds)

    def cpu(self) -> float:
        """Returns the seconds of this process and of its children, ended or not."""
        own = Path(f"/proc/{self.child.pid}/stat")

        def fields_of(stat: Path) -> list[str]:
            with contextlib.suppress(OSError):
                return stat.read_text().rsplit(") ", 1)[1].split()
            return []

        while True:
            before = fields_of(own)[13:15]
            children = [each for each in map(fields_of, Path("/proc").glob("[0-9]*/stat"))
                        if each[1:2] == [str(self.child.pid)]]
            # A child that has ended meanwhile would be counted twice or not at all.
            if (after := fields_of(own))[13:15] == before:
                ticks = sum(int(field) for each in [after, *children] for field in each[11:15])
                return ticks / os.sysconf("SC_CLK_TCK")

    def peak_mib(self) -> float:
        self.alive()
        return int(Path(f"/proc/{self.child.pid}/status").read_text().split("VmHWM:")[1].split()[0]) / 1024

    def last_words(self) -> list[list[int]]:
        self.child.terminate()
        self.child.wait(30)
        return json.loads(self.out.read_text().splitlines()[-1]) or []

    def __enter__(self) -> "Process":
        return self

    def __exit__(self, *_: object) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.child.pid, signal.SIGKILL)
        self.child.wait()


@contextlib.contextmanager
def postgres() -> Iterator[tuple[Process, str]]:
    port = free_port()
    data = f"postgres-{port}"
    with Process("initdb", postgres_program("initdb"), "-D", data, "-U", "postgres", "-A", "trust", "-E", "UTF8",
                 "--locale=C", "-N", unprivileged=True) as initdb:
        initdb.child.wait()
    settings = ["wal_level=logical", "shared_buffers=1GB", "max_wal_size=8GB", "min_wal_size=2GB",
                "checkpoint_timeout=30min", "listen_addresses=127.0.0.1", "unix_socket_directories=", f"port={port}"]
    with Process(data, postgres_program("postgres"), "-D", data, *(f"--{each}" for each in settings),
                 unprivileged=True) as server:
        try:
            until(lambda: server.alive() and "ready to accept" in server.err.read_text(), 60)
            yield server, f"postgresql://postgres@127.0.0.1:{port}"
        finally:
            server.child.send_signal(signal.SIGQUIT)  # Its backends are in sessions of their own.
            server.child.wait(60)


@contextlib.contextmanager
def kafka() -> Iterator[tuple[Process, str]]:
    port, controller = free_port(), free_port()
    (LIVE / "kafka.properties").write_text(f"""
        process.roles=broker,controller
        node.id=1
        log.dirs=kafka
        controller.quorum.voters=1@127.0.0.1:{controller}
        controller.listener.names=CONTROLLER
        listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller}
        offsets.topic.replication.factor=1
        auto.create.topics.enable=false
        log.segment.delete.delay.ms=100""")
    java: Words = ["java", "-Xmx1g", "-cp", call(ROOT / "scripts/fetch-kafka", "--where") + "/*"]
    call(*java, "kafka.tools.StorageTool", "format", "--cluster-id", "cG9zdHJpZGVyLXRlc3RzLg", "--config",
         "kafka.properties", cwd=LIVE)
    with Process("kafka", *java, "kafka.Kafka", "kafka.properties") as server:
        until(lambda: server.alive() and listens(port), 120)
        yield server, f"kafka://127.0.0.1:{port}"


@functools.cache
def postgres_program(name: str) -> Path:
    """Debian's wrapper on the PATH takes longer to start than most statements take to run."""
    return Path(call("pg_config", "--bindir")) / name


def sql(url: str, *statements: str) -> str:
    return call(postgres_program("psql"), "-XAtq", "-v", "ON_ERROR_STOP=1", url,
                *(f"--command={each}" for each in statements))


def flags(**named: object) -> list[str]:
    return [f"-{name}={value}" for name, value in named.items()]


def probe(do: str, **named: object) -> Any:
    lines = [json.loads(line) for line in call(BIN / "probe", *flags(do=do, **named)).splitlines()]
    return lines[0] if len(lines) == 1 else lines
