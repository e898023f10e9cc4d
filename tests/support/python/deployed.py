"""A test case whose relays each have a configuration of their own."""

import itertools
import json

import administered
from own_servers import eventually


def route(name, file=None, events="a.*", more=""):
    return f'[[routes]]\nname = "{name}"\nevents = ["{events}"]\nto = "file:{file or name}.jsonl"\n{more}\n'


def job_route(name, events="a.*", more=""):
    return f'[[routes]]\nname = "{name}"\nevents = ["{events}"]\njob = "charge"\nqueue = "fees"\n{more}\n'


def renamed_from(name):
    return f'renamed_from = "{name}"\n'


def retired(*names):
    return f"retired_routes = {json.dumps(names)}\n"


def by_aggregate(numbers):
    return sorted(numbers, key=lambda number: number % administered.AGGREGATES)


class Deployed(administered.Administered):
    LEASE_TIME = "5s"
    numbers = itertools.count()

    def config(self, text):
        """Returns the flag for a new file. `text` goes on from the section [relay]."""
        name = f"{next(self.numbers)}.toml"
        (self.folder / name).write_text(
            f'store = "{self.database.url()}"\nadmin.listen = "off"\n[relay]\nsleep = "50ms"\n'
            f'lease_renewal = "200ms"\nlease_time = "{self.LEASE_TIME}"\n{text}'
        )
        return f"--config={name}"

    def drain(self, text, code=0):
        return self.cli("relay", "--drain", self.config(text), code=code)

    def relay(self, text, *flags):
        """Returns once the relay has recorded its routes."""
        name = f"relay{next(self.numbers)}"
        process = self.start("relay", "--loop", self.config(f'name = "{name}"\n{text}'), *flags)
        rows = f"outbox_route_holders WHERE substr(process, 1, {len(name) + 1}) = '{name}-'"
        eventually(lambda: self.sql.count(rows) or process.poll() is not None)
        self.assertIsNone(process.poll(), process.log())
        return process

    def emit(self, kind, number):
        self.sql.run(f"INSERT INTO outbox_events (type, payload) VALUES ('{kind}', '{number}')")

    def counts(self, column):
        status = json.loads(self.cli("status", "--format=json"))
        return {row["route"]: row[column] for row in status["routes"] if row[column]}

    def sent(self, file):
        return self.delivered(f"{file}.jsonl")

    def jobs(self):
        rows = self.sql.run(
            "SELECT e.payload FROM outbox_deliveries AS d JOIN outbox_events AS e ON e.seq = d.event_seq "
            "WHERE d.kind = 'job' ORDER BY d.available_at, d.event_seq"
        )
        return [int(payload) for (payload,) in rows]

    def assert_once_and_in_order(self, numbers, count):
        self.assertEqual(by_aggregate(numbers), by_aggregate(range(count)))
