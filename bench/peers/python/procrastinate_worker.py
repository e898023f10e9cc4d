"""Procrastinate: procrastinate_worker.py migrate|load|work URL [COUNT] [SETTINGS_AS_JSON]"""

import json
import sys

import procrastinate  # type: ignore[import-not-found]
from starts import Starts

action, url = sys.argv[1:3]
count = int(sys.argv[3]) if len(sys.argv) > 3 else 0
settings = json.loads(sys.argv[4]) if len(sys.argv) > 4 else {}
app = procrastinate.App(connector=procrastinate.PsycopgConnector(conninfo=url, **settings.pop("pool", {})))
starts = Starts(count)


async def handle(n: int, **_: object) -> None:
    starts.note(n)


noop = app.task(name="noop")(handle)
if action == "work":
    print("ready", flush=True)
    app.run_worker(**settings)
    starts.print()
else:
    with app.open():
        if action == "migrate":
            app.schema_manager.apply_schema()
        for low in range(0, count, 1000):
            noop.batch_defer(*({"a": n % 10000, "n": n, "t": 1790000000000, "pad": "x" * 246}
                               for n in range(low, min(low + 1000, count))))
