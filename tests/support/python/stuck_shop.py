"""An application whose subscribers are in trouble. Run as a program, it is that application's worker."""

import pathlib
import subprocess
import sys
from typing import Any

HERE = pathlib.Path(__file__).resolve()
CONFIRM = "shop.mail:SendConfirmation"


def start_worker(test: Any, *names: str) -> "subprocess.Popen[bytes]":
    """`test` is a Deployment. Without names, the worker has all subscribers."""
    from harness import BUILD, SOURCE
    test.environment |= {"POSTRIDER": str(BUILD / "bin/postrider"), "POSTRIDER_STORE": "sqlite:app.db",
                         "PYTHONPATH": str(SOURCE / "clients/python"), "POSTRIDER_WORKER_HEARTBEAT": "200ms"}
    with (test.folder / "shop.log").open("a") as log:
        worker: subprocess.Popen[bytes] = test.spawn(sys.executable, "-B", HERE, *names, stderr=log)
    test.addCleanup(stop, worker)
    return worker


def stop(worker: "subprocess.Popen[bytes]") -> None:
    worker.terminate()
    worker.wait()


def block_order_7(test: Any) -> "subprocess.Popen[bytes]":
    """For a long time, two events have waited behind a dead letter of `invoice`, and behind a retry of CONFIRM."""
    from harness import LONG_AGO, eventually
    test.configure_only_jobs()
    worker = start_worker(test)
    eventually(lambda: len(test.cli_json("route", "list")) == 3, 0.2)
    for order, kind in ((7, "placed"), (7, "paid"), (7, "shipped"), (8, "placed")):
        test.emit(type=f"order.{kind}", aggregate_type="order", aggregate_id=str(order), payload=str(order))
    eventually(lambda: test.sql("SELECT count(*) FROM outbox_deliveries WHERE status = 'completed' "
                                "OR (status <> 'dispatched' AND failure_code <> '')") == [(8,)])
    test.sql("UPDATE outbox_deliveries SET available_at = ? WHERE status = 'pending' AND attempts = 0", LONG_AGO)
    return worker


def work(names: list[str]) -> None:
    import postrider

    def handle(event: postrider.Attempt) -> None:
        if (event.type, event.payload) == ("order.placed", 7) and not pathlib.Path("fixed").exists():
            raise ValueError("no tax rate for <b>Atlantis</b>")

    worker = postrider.Worker()
    if not names:
        worker.job("invoice", on="order.*", on_failed="halt", retry_delays=[])(handle)
        worker.job(CONFIRM, on=["order.placed", "order.paid", "order.shipped"], retry_delays=[3600])(handle)
    worker.job("search", on="order.*", queue="search")(lambda _event: None)
    worker.work(args=[])


if __name__ == "__main__":
    work(sys.argv[1:])
