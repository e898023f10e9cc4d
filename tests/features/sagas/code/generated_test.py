"""Generates sagas from seeds, fails each of their steps in turn, and checks a ledger of their effects.

Two releases of the code share the queue. The second has a higher version, and steps under `patched`. To repeat one
seed, set SAGA_SEED. `make test-all` fails only a few steps of one seed.
"""

import collections
import itertools
import os
import random

from stage import FINISHED, Case, Flow, branch, eventually, patched, refuse, sleep, step, tenant, transaction, wait

IS_FULL = bool(os.environ.get("POSTRIDER_TEST_FULL") or os.environ.get("SAGA_SEED"))
SEEDS = [int(os.environ["SAGA_SEED"])] if os.environ.get("SAGA_SEED") else range(10 if IS_FULL else 1)
REFUSAL = "refuse", "no"
FAILURES = {"refusal": [REFUSAL], "errors": ["error", "error"], "hidden attempt": ["error", REFUSAL],
            "hopeless": [("fail", "no")], "one error": ["error"]}


class Program:
    """A tree of blocks. Each step has a name and an input of its own."""

    def __init__(self, seed):
        self.random, self.numbers, self.steps = random.Random(seed), itertools.count(), []
        kinds = ["step", "loop", "tenant", "branch", "children", "patch", "version", "sleep"]
        self.random.shuffle(kinds)
        self.blocks = [self.block(kind, 1) for kind in kinds]

    def step(self):
        name = f"s{next(self.numbers)}"
        options = {"retry_ms": [0], "undo_retry_ms": [0], "input": {"item": name, "count": self.random.randrange(9)}}
        self.steps.append(name)
        return self.random.choice([step, transaction])(name, **options)

    def some(self, depth):
        kinds = ["step"] * 4 + ["loop", "tenant", "branch", "children", "patch", "version", "sleep"] * (depth < 2)
        return [self.block(self.random.choice(kinds), depth + 1) for _ in range(self.random.choice([1, 1, 2]))]

    def block(self, kind, depth):
        name = f"{kind}{next(self.numbers)}"
        if kind == "step":
            return kind, name, self.step() | {"catch": "refusal"} if self.random.random() < 0.3 else self.step()
        if kind == "loop":
            return kind, name, [self.step() for _ in range(self.random.randint(2, 3))]
        if kind == "branch":
            return kind, name, self.step(), self.some(depth), self.some(depth)
        return kind, name, *(self.some(depth) for _ in range({"children": 2, "patch": 2, "sleep": 0}.get(kind, 1)))


class Run:
    """One saga of a program, with its children."""

    def __init__(self, case, queue, program, name, failure):
        self.program, self.name, self.failure, self.flows, self.places = program, name, failure, {}, {}
        self.random = random.Random(f"{program.random.random()} {name}")
        self.version, self.ending = self.random.choice([1, 2]), self.random.choice(["return", "refuse", "cancel"])
        self.choices = {name: self.random.random() < 0.5 for name in program.steps}
        self.root = self.adopt(case.flow(queue=queue), program.blocks,
                               {"return": [], "refuse": [refuse("no")], "cancel": [wait("end")]}[self.ending])

    def adopt(self, flow, blocks, last=()):
        self.flows[flow.key] = flow
        scripts = {(version, release): [*self.render(flow, blocks, version, release, ""), *last]
                   for version, release in ((1, 1), (1, 2), (2, 2))}
        flow.script = lambda version, release: scripts[version, release]
        return flow

    def render(self, flow, blocks, version, release, current):
        def inner(part, name=current):
            return [*self.render(flow, part, version, release, name)]

        for kind, name, *parts in blocks:
            if kind in ("step", "loop"):
                yield from (self.place(flow, op, current) for op in (parts[0] if kind == "loop" else parts))
            elif kind == "tenant":
                yield tenant(name, *inner(parts[0], name))
            elif kind == "branch":
                yield branch(self.place(flow, parts[0], current), inner(parts[1]), inner(parts[2]))
            elif kind == "patch":
                yield from [patched(name, inner(parts[0]), inner(parts[1]))] if release > 1 else inner(parts[1])
            elif kind == "version":
                yield from inner(parts[0]) if version > 1 else []
            elif kind == "sleep":
                yield sleep(name, 1)
            else:
                keys = [f"{flow.id}/{name}/{index}" for index in range(len(parts))]
                for key, part in zip(keys, parts, strict=True):
                    if key not in self.flows:
                        self.adopt(Flow(flow.db, [], key), part)
                yield {"op": "map", "name": name, "inputs": [{"flow": key} for key in keys]}

    def place(self, flow, op, current):
        name = op["name"]
        if name not in self.places:
            self.places[name] = op, current
            flow.plan(name, *FAILURES[self.failure] * (name == self.name), ("return", self.choices[name]))
            flow.plan(f"undo {name}", *["error"] * (self.random.random() < 0.2))
        return op

    def has_ended(self):
        row = self.root.row
        if row.get("wait", {}).get("step") == "end":
            self.root.cancel()
        return row["state"] in FINISHED

    def has_taken_effect(self, name, attempts):
        """An outside step that raises an error may have done its work, and a transaction has not."""
        outcomes = [*FAILURES[self.failure] * (name == self.name), ("return",)][:attempts]
        return any(each[0] == "return" or self.places[name][0]["op"] == "step" and each != REFUSAL for each in outcomes)


class Generated(Case):
    def test_every_effect_of_a_compensated_saga_is_undone_with_its_own_values(self):
        queue, states = self.own_queue(), collections.Counter()
        self.worker(queue)
        self.worker(queue, ACTOR_VERSION="2", ACTOR_RELEASE="2")
        for seed in SEEDS:
            program = Program(seed)
            failures = itertools.islice(itertools.cycle(FAILURES), seed, None)
            runs = [Run(self, queue, program, name, next(failures)) for name in [None, *program.steps]]
            runs = runs if IS_FULL else runs[::len(runs) // 4]
            for run in runs:
                run.root.start(version=run.version)
            for run in runs:
                self.finish(run)
                with self.subTest(seed=seed, step=run.name, failure=run.failure):
                    self.check(run)
                states[run.root.row["state"]] += 1
        self.assertGreater(states["compensated"], 0)

    def finish(self, run):
        """Waits for as long as any saga makes progress."""
        def progress():
            return self.db.sql("SELECT count(*) FROM @saga_history")

        while not run.has_ended():
            before = progress()
            eventually(lambda before=before: self.db.hurry() or run.has_ended() or progress() != before, 0.1)

    def check(self, run):
        root = run.root.row
        self.assertEqual(root["version"], run.version)
        if run.name is None:
            states = {"return": "completed", "refuse": "compensated", "cancel": "cancelled"}
            self.assertEqual(root["state"], states[run.ending])
        for flow in run.flows.values():
            if state := flow.row["state"]:
                self.assertEqual(state == "completed", root["state"] == "completed", flow.history)
                self.assertEqual([line for line in flow.history if line.startswith("stuck")], [])
                self.check_ledger(run, flow, state == "completed")
        if root["state"] == "completed":
            for name in (parts[0][0][2]["name"] for kind, _, *parts in run.program.blocks
                         if kind == "version" and parts[0][0][0] == "step"):
                self.assertEqual(name in run.root.calls, run.version == 2)

    def check_ledger(self, run, flow, has_completed):
        effects = [label for label, in self.db.sql("SELECT label FROM effects WHERE saga_key = ?", flow.key)]
        undone = []
        for name in dict.fromkeys(label.removeprefix("undo ") for label in flow.calls):
            op, own_tenant = run.places[name]
            actions, undos = ([act for act in flow.acts if act["label"] == label] for label in (name, f"undo {name}"))
            for act in actions + undos:
                self.assertEqual((act["input"], act["tenant"], act["idempotency_key"]),
                                 (op["input"], own_tenant, actions[0]["idempotency_key"]), act)
            has_succeeded = len(actions) > len(FAILURES[run.failure]) * (name == run.name)
            has_effect = run.has_taken_effect(name, len(actions))
            is_owed = has_effect and not (has_completed and has_succeeded)
            self.assertEqual(bool(undos), is_owed, (name, flow.calls, flow.history))
            if undos:
                self.assertGreater(flow.acts.index(undos[0]), flow.acts.index(actions[-1]))
                self.assertIs(undos[-1]["result"], run.choices[name] if has_succeeded else None)
            if op["op"] == "transaction":
                self.assertEqual((effects.count(name), effects.count(f"undo {name}")), (has_effect, is_owed))
            undone += [name] * (is_owed and has_succeeded)
        order = dict.fromkeys(label.removeprefix("undo ") for label in flow.calls if label.startswith("undo "))
        self.assertEqual([name for name in order if name in undone], undone[::-1])
