"""Relays and workers between PostgreSQL and Redis, the history of a run, and how every run ends."""

import hashlib
import json
import os
import shutil
import subprocess
import uuid

from own_servers import (BUILD, PATIENCE, PROGRAM, Postgres, ProgramTest, Redis, database_server,
                     eventually, free_port, keep_log)

# One route for each of the two ways in which a delivery is settled.
STREAMS = {"orders": "open", "ledger": "all"}
RETRIES = f"retry_delays = {json.dumps(['100ms'] * 64)}"
# A file for each attempt, because a kill can tear a line that is appended to a shared one.
HANDLER = """read -r event || exit 75
             printf '%s\\n' "$event" >>"jobs/$POSTRIDER_DISPATCH_ID"; sleep 0.1"""


def configuration(store, broker, lacks=None):
    return f"""
        store = "{store}"
        admin.listen = "off"
        [relay]
        batch = 20
        sleep = "50ms"
        lease_time = "1500ms"
        lease_renewal = "200ms"
        settle_timeout = "200ms"
        probe_max = "300ms"
        [worker]
        queues = ["parcels"]
        heartbeat = "200ms"
        dead_after = "3s"
        poll = "100ms"
        [[routes]]
        name = "ship"
        events = ["order.paid"]
        job = "ship"
        queue = "parcels"
        on_worker_death = "retry"
        max_deaths = 100
        timeout = "5s"
        {RETRIES}
        """ + "".join(f"""
        [[routes]]
        name = "{stream}"
        to = "redis://{broker}"
        record = "{record}"
        timeout = "1s"
        {RETRIES}
        [routes.redis]
        stream = "{stream}"
        create_stream = true
        """ for stream, record in STREAMS.items() if stream != lacks)


def digest(event_id, payload):
    return hashlib.sha256(f"{event_id} {payload}".encode()).hexdigest()[:16]


class Node:
    """A relay or a worker. Its name is also that of its database role."""

    WORDS = {"relay": ["--loop"], "worker": ["--exec", "sh", "-c", HANDLER]}

    def __init__(self, folder, name, launcher):
        self.name, self.role = name, name.partition("_")[0]
        self.log = folder / f"{name}.log"
        self.log.touch()
        self.words = [*launcher, PROGRAM, self.role, "--config", f"{name}.toml",
                      *self.WORDS[self.role]]

    def start(self):
        starts = self.logged(f"{self.role}_started")
        environment = os.environ | {f"POSTRIDER_{self.role.upper()}_NAME": self.name}
        environment["POSTRIDER_SECURITY_CORE_DUMPS"] = "true"  # or only root may count descriptors
        with self.log.open("a") as log:
            self.process = subprocess.Popen(self.words, cwd=self.log.parent, env=environment,
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        eventually(lambda: self.assert_running() or self.logged(f"{self.role}_started") > starts)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def stop(self):
        self.process.terminate()
        assert self.process.wait(PATIENCE) == 0, self.last_words()

    def assert_running(self):
        assert self.process.poll() is None, self.last_words()

    def last_words(self):
        return f"{self.name} ended with {self.process.returncode}: {self.log.read_text()[-2000:]}"

    def logged(self, kind):
        return self.log.read_text().count(f'"kind":"{kind}"')


class Cluster(ProgramTest):
    # Some connections and threads are made on first use, which may come after the warm-up.
    SLACK = 4

    def setUp(self):
        super().setUp()
        self.nodes, self.written, self.passed = [], [], False
        self.addCleanup(self.keep_evidence)
        self.database = self.enterContext(Postgres(self.enterContext(database_server("postgres"))))
        self.broker = self.enterContext(Redis(self.folder, self.enterContext(free_port())))
        self.sql = self.enterContext(self.database.session())
        self.configure(configuration(self.database.url(), f"127.0.0.1:{self.broker.port}"))
        self.cli("migrate")
        (self.folder / "jobs").mkdir()

    def keep_evidence(self):
        if not self.passed:
            kept = shutil.copytree(self.folder, BUILD / "chaos-failure", dirs_exist_ok=True)
            print(f"Logs and history are kept in {kept}")

    def add_node(self, name, database_port=None, broker=None, launcher=(), lacks=None):
        self.sql.run(f"CREATE USER {name} IN ROLE pg_read_all_data, pg_write_all_data")
        (self.folder / f"{name}.toml").write_text(configuration(
            self.database.url(name, database_port), broker or f"127.0.0.1:{self.broker.port}", lacks))
        node = Node(self.folder, name, launcher)
        self.nodes.append(node)
        self.addCleanup(lambda: keep_log(self, node.log.read_text()))
        self.addCleanup(node.kill)
        node.start()
        return node

    def write(self, session, orders, before_end=None, commit=True):
        """One transaction with three events for each order, of which one makes a job."""
        events = [(uuid.uuid4(), order, kind, json.dumps(f"c4n4ry {uuid.uuid4()} é\\", ensure_ascii=False))
                  for order in sorted(orders) for kind in ["placed", "paid", "sent"]]
        rows = ", ".join("('{}', 'order', '{}', 'order.{}', '{}')".format(*one) for one in events)
        seqs = session.run("BEGIN; INSERT INTO outbox_events (id, aggregate_type, aggregate_id, "
                           f"type, payload) VALUES {rows} RETURNING seq")
        if before_end:
            before_end()
        session.run("COMMIT" if commit else "ROLLBACK")
        if commit:
            self.written.extend([(seq, *event) for (seq,), event in zip(seqs, events)])

    def partitions_of(self, node):
        return self.sql.count(
            f"outbox_partitions WHERE owner LIKE '{node.name}%' "
            "AND owner IN (SELECT owner FROM outbox_partitions WHERE leased_until > now())")

    def await_delivery(self, kinds="'publish', 'job'"):
        """Waits until all that is committed by now has been completed."""
        (last,), = self.sql.run("SELECT max(seq) FROM outbox_events")

        def is_done():
            for node in self.nodes:
                node.assert_running()
            self.retry_suspects()
            return not (self.sql.count(f"outbox_events WHERE routed_at IS NULL AND seq <= {last}")
                        or self.sql.count(f"outbox_owed WHERE 'publish' IN ({kinds}) AND first_seq <= {last} "
                                          f"AND bits % (2::bigint << least({last} - first_seq, 59)::int) > 0")
                        or self.sql.count(f"""outbox_deliveries WHERE current AND kind IN ({kinds})
                                              AND status <> 'completed' AND event_seq <= {last}"""))
        eventually(is_done, interval=0.1)

    def retry_suspects(self):
        """Relays that die in a row may blame an event (G10). No other dead letter may appear."""
        for delivery, code in self.sql.run("SELECT id, failure_code FROM outbox_deliveries "
                                           "WHERE current AND status = 'failed'"):
            self.assertEqual(code, "relay_crashed")
            self.cli("dead", "retry", delivery, "--reason", "killed by the test")

    def resources(self, node):
        return {"descriptors": len(os.listdir(f"/proc/{node.process.pid}/fd")),
                "threads": len(os.listdir(f"/proc/{node.process.pid}/task")),
                "sessions": self.sql.count(f"pg_stat_activity WHERE usename = '{node.name}'")}

    def warm_up(self):
        """Notes what a working relay and a working worker hold before any fault."""
        self.write(self.sql, range(10))
        self.await_delivery()
        self.usual = {}
        for node in self.nodes:
            for what, count in self.resources(node).items():
                self.usual[node.role, what] = max(count, self.usual.get((node.role, what), 0))

    def leaks(self):
        return [f"{node.name} has {count} {what}, not {self.usual[node.role, what]}"
                for node in self.nodes for what, count in self.resources(node).items()
                if count > self.usual[node.role, what] + self.SLACK]

    def history(self):
        for seq, event_id, order, kind, payload in self.written:
            lanes = [{"route": stream, "ordering_key": str(order)} for stream in STREAMS]
            lanes += [{"route": "ship"}] if kind == "paid" else []
            yield dict(kind="written", seq=seq, lanes=lanes, digest=digest(event_id, payload))
        for stream in STREAMS:
            for entry in self.entries(stream):
                yield dict(kind="arrived", seq=int(entry["postrider-seq"]), route=stream,
                           digest=digest(entry["postrider-id"], entry["payload"]))
        for attempt in (self.folder / "jobs").iterdir():
            for event in map(json.loads, attempt.read_bytes().splitlines()):
                yield dict(kind="arrived", seq=int(event["seq"]), route="ship",
                           digest=digest(event["id"], event["payload"]), dispatch_id=attempt.name)
        yield dict(kind="quiescent")

    def entries(self, stream):
        after = "0"
        while page := self.broker.client.xrange(stream, f"({after}", count=1000):
            yield from (entry for _, entry in page)
            after = page[-1][0]

    def finish(self):
        """Quiescence, leaks, a clean stop, the checker and the audit. Requires: faults are healed."""
        self.await_delivery()
        try:
            eventually(lambda: not self.leaks())
        except AssertionError:
            self.assertEqual(self.leaks(), [])
        eventually(lambda: not self.sql.count("pg_stat_activity WHERE state LIKE 'idle in%'"))
        for node in self.nodes:
            node.stop()
        eventually(lambda: not self.sql.count("pg_stat_activity WHERE usename <> 'postgres'"))

        with (self.folder / "history.jsonl").open("w") as file:
            file.writelines(json.dumps(record) + "\n" for record in self.history())
        print(self.cli("verify", "--history", "history.jsonl"))
        self.assertEqual(self.sql.count("outbox_events"), len(self.written), "G1")
        self.passed = True
