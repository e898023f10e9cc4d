"""The checker on recorded histories: each rule fires, and fires alone."""

import json
import re

from own_servers import SOURCE, ProgramTest

LATER = "1970-01-01T00:00:01.000000Z"
LANES = [{"route": "a", "ordering_key": "order/1"}]
START = [{"kind": "route_declared", "route": "a", "retry_delays_ms": [1000]},
         {"kind": "leased", "owner": "owner"},
         {"kind": "written", "seq": 1, "lanes": LANES},
         {"kind": "written", "seq": 2, "lanes": LANES}]
QUIESCENT = {"kind": "quiescent"}


def on_route(kind):
    return lambda seq, **members: {"kind": kind, "seq": seq, "route": "a"} | members


sent, arrived, failed, settled = map(on_route, ["sent", "arrived", "attempt_failed", "settled"])

SOUND = [
    [arrived(1), arrived(2), arrived(1), QUIESCENT],
    [settled(1, status="discarded"), arrived(2), QUIESCENT],
    [failed(1), settled(1, attempts=1, available_at=LATER), {"kind": "tick", "now": LATER},
     sent(1, relay="owner")],
]
BROKEN = [
    ("lost", [arrived(1), QUIESCENT]),
    ("lost", [{"kind": "routed", "seq": 1}]),
    ("lost", [settled(1, status="completed")]),
    ("phantom", [arrived(3)]),
    ("phantom", [arrived(1, route="b")]),
    ("out_of_order", [arrived(2), arrived(1)]),
    ("sent_out_of_turn", [sent(2, relay="owner")]),
    ("final_changed", [settled(1, status="failed"), settled(1, status="pending")]),
    ("unfenced", [settled(1, relay="other")]),
    ("sent_without_lease", [sent(1, relay="other")]),
    ("attempts_miscounted", [settled(1, attempts=1, available_at=LATER)]),
    ("attempts_miscounted", [failed(1), failed(1), settled(1, attempts=2)]),
    ("too_early", [failed(1), settled(1, attempts=1)]),
    ("too_early", [settled(1, available_at=LATER), sent(1, relay="owner")]),
    ("dispatch_reused", [arrived(1, dispatch_id="d"), arrived(1, dispatch_id="d")]),
    ("purged_too_soon", [settled(1), {"kind": "routed", "seq": 1}, {"kind": "purged", "seq": 1}]),
    ("bytes_changed", [arrived(1), arrived(1, digest="other")]),
]


class Histories(ProgramTest):
    def check(self, text, *words, code):
        (self.folder / "history").write_text(text)
        return self.cli("verify", "--history", "history", "--offline", *words, code=code)

    def codes(self, records, code):
        text = "\n".join(map(json.dumps, START + records))
        report = json.loads(self.check(text, "--format", "json", code=code))
        return [violation["code"] for violation in report["violations"]]

    def test_repeats_discards_and_retries_are_sound(self):
        for records in SOUND:
            with self.subTest(records):
                self.assertEqual(self.codes(records, 0), [])

    def test_each_rule_finds_its_violation(self):
        for code, records in BROKEN:
            with self.subTest(records):
                self.assertEqual(self.codes(records, 1), [code])

    def test_a_bad_line_is_named(self):
        for line, why in [("[]", "not a JSON object"), ('{"kind":"x"}', "'kind'"),
                          ('{"kind":"purged","sqe":1}', "'sqe'"),
                          ('{"kind":"purged","seq":1.5}', "'seq'"), (" " * (17 << 20), "too long")]:
            self.assertRegex(self.check(f"{json.dumps(QUIESCENT)}\n{line}\n", code=65),
                             f"history:2: .*{why}")

    def test_files_that_cannot_be_used_are_errors(self):
        for history in ["missing", "."]:
            self.cli("verify", "--history", history, "--offline", code=74)
        for saved in ["history", "/dev/full", "missing/file"]:
            self.check(json.dumps(QUIESCENT), "--save", saved, code=74)

    def test_help(self):
        self.assert_golden("help_verify.txt", self.cli("verify", "--help"))

    def test_the_manual_lists_every_rule_and_its_example_holds(self):
        manual = "".join((SOURCE / "docs" / page).read_text()
                         for page in ["operate/doctor.md", "internals/checker.md"])
        rules = re.findall(r'"(G\d+)",\s+"(\w+)"', (SOURCE / "src/checker/rules.hpp").read_text())
        self.assertCountEqual(re.findall(r"^\| (G\d+) \| `(\w+)`", manual, re.MULTILINE), rules)
        self.assertIn((SOURCE / "tests/golden/verify_event_passed_over.txt").read_text(), manual)
        example = re.search(r"```json\n(.*?)```", manual, re.DOTALL)[1]
        self.assertIn("2 arrives on orders before 1", self.check(example, code=1))
