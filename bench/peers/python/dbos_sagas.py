"""The same workflows in DBOS: dbos_sagas.py default|tuned URL COUNT STARTERS. Prints the seconds they took."""

import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import sqlalchemy
from dbos import DBOS, DBOSConfig, SQLAlchemyDatasource  # type: ignore[import-not-found]

tuned, url, count, starters = sys.argv[1] == "tuned", sys.argv[2], int(sys.argv[3]), int(sys.argv[4])
config: DBOSConfig = {"name": "bench", "system_database_url": url, "log_level": "ERROR"}
options: dict[str, Any] = {}
if tuned:
    config["max_executor_threads"], options["isolation_level"] = 10, "READ COMMITTED"
DBOS(config=config)
source = SQLAlchemyDatasource.create(url, engine_kwargs={"pool_size": 10 + starters} if tuned else None)


def write(n: int) -> None:
    source.sql_session().execute(sqlalchemy.text("INSERT INTO effects VALUES (:n)"), {"n": n})


step = source.transaction(**options)(write)


def three(n: int) -> None:
    for _ in range(3):
        step(n)


workflow = DBOS.workflow()(three)
DBOS.launch()
DBOS.start_workflow(workflow, 0).get_result()
began = time.monotonic()
with ThreadPoolExecutor(starters) as threads:
    handles = list(threads.map(lambda n: DBOS.start_workflow(workflow, n), range(1, count + 1)))
for handle in handles:
    handle.get_result()
print(time.monotonic() - began)
DBOS.destroy()
