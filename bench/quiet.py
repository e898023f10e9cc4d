"""The block `quiet` of `make bench`. It prints the pairs of its figures as one line of JSON.

One relay polls MySQL, and another is woken by the binary log. Each gets an event after three seconds without one. A
sample lasts from just before COMMIT until the event is on the relay's standard output.
"""

import argparse
import contextlib
import json
import os
import random
import select
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pymysql  # type: ignore[import-untyped, unused-ignore]

SOURCE = Path(__file__).resolve().parents[1]
SOURCES = {"polling": "auto", "log": "wal"}
QUIET_SECONDS = 3.2
TIMEOUT_SECONDS = 60


@contextlib.contextmanager
def sampler(program: str, folder: Path, url: str, source: str) -> Iterator[Callable[[], float]]:
    """Starts a relay with tables of its own, and yields a function that takes one sample in ms."""
    config, log = folder / f"{source}.toml", folder / f"{source}.log"
    config.write_text(f"""store = "{url}"
                          prefix = "{source}_"
                          admin.listen = "off"
                          relay.source = "{source}"
                          routes = [{{ name = "all", to = "stdout:" }}]""")
    subprocess.run([program, "migrate", "--config", config], check=True, capture_output=True)
    writer = pymysql.connect(unix_socket=str(folder / "mysql/socket"), user="root", database="shop")
    writer.cursor().execute("GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO app")

    def sample() -> float:
        writer.cursor().execute(f"INSERT INTO {source}_outbox_events (type, payload) VALUES ('a.b', repeat('x', 300))")
        begun = time.perf_counter()
        writer.commit()
        if not (relay.stdout and select.select([relay.stdout], [], [], TIMEOUT_SECONDS)[0] and relay.stdout.readline()):
            raise RuntimeError(f"an event has not arrived: {log.read_text()}")
        return 1000 * (time.perf_counter() - begun)

    with log.open("w") as errors, subprocess.Popen([program, "relay", "--loop", "--config", config],
                                                   stdout=subprocess.PIPE, stderr=errors) as relay:
        try:
            sample()
            yield sample
        finally:
            relay.terminate()
    if "wakeup_failed" in log.read_text():
        raise RuntimeError(f"the binary log was not read: {log.read_text()}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", default=SOURCE / "build/release/bin/postrider", type=os.path.abspath)
    parser.add_argument("--samples", type=int, default=15)
    options = parser.parse_args()
    script = SOURCE / "scripts/servers/mysql"
    figures: dict[str, list[tuple[float, float]]] = {}
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        url = subprocess.check_output([script, "start", folder / "mysql"], text=True).strip()
        stack.callback(subprocess.check_call, [script, "stop", folder / "mysql"])
        samplers = {name: stack.enter_context(sampler(options.program, folder, url, source))
                    for name, source in SOURCES.items()}
        for _ in range(options.samples):
            time.sleep(QUIET_SECONDS)
            for name, sample in samplers.items():
                time.sleep(random.uniform(0.1, 0.2))  # This keeps the commits out of step with the polls.
                figures.setdefault(f"quiet_mysql_{name}", []).append((0, round(sample(), 2)))
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
