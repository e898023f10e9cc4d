"""Whatever a release offered is still offered: see record.py."""

import re
import subprocess

import release
from harness import BUILD, SOURCE, Deployment

RECORDINGS = [release.read_recording(schema) for schema in release.SCHEMAS]
RECORDED = {line for files in RECORDINGS for line in files["interface.txt"].splitlines()}
KEYS = {line for line in RECORDED if line.startswith("key ")}


def arguments_in(words, text):
    """What a help page promises beyond the flags' names: positionals, values, choices and literal defaults."""
    command = " ".join(["postrider", *words])
    for section in re.findall(r"(?ms)^Positionals:\n(.*?)^$", text):
        for place, _ in enumerate(re.findall(r"(?m)^  \w", section)):
            yield f"{command} takes positional {place}"
    for flag, value, rest in re.findall(r"(?m)^  (?:-\w, ?)?(--[\w-]+)(?: (\S+))?(.*(?:\n {8}.*)*)", text):
        yield f"{command} {flag} takes {'a' if value else 'no'} value"
        yield from (f"{command} {flag} accepts {choice}" for choice in value.split("|") if "|" in value)
        yield from (f"{command} {flag} defaults to {each}" for each in re.findall(r"\[default:\s+(\S+)\]", rest))


class Interface(Deployment):
    def test_commands_flags_api_routes_metrics_headers_and_migrations_are_all_still_there(self):
        self.assertEqual({line.split()[0] for line in RECORDED - KEYS},
                         {"command", "flag", "route", "parameter", "metric", "label", "header", "migration"})
        self.assertEqual(RECORDED - KEYS - release.interface(self, SOURCE), set())

    def test_every_command_keeps_its_arguments_choices_and_defaults(self):
        recorded = set()
        for page in (files.get("help.txt", "") for files in RECORDINGS):
            for words, text in re.findall(r"(?ms)^\$ postrider (.*?)--help\n(.*?)(?=^\$ |\Z)", page):
                recorded.update(arguments_in(words.split(), text))
        self.assertIn("postrider replay --rate defaults to 1000", recorded)
        self.assertEqual(recorded - {line for page in release.help_pages(self) for line in arguments_in(*page)}, set())

    def is_unknown(self, key):
        """No key takes nested lists, so `config check` says of each either what it takes or that it is unknown."""
        *tables, name = key.split(".")
        headings = [f"[[{tables[0]}]]"] if tables[:1] in (["routes"], ["schedules"]) else []
        if len(tables) > len(headings):
            headings.append(f"[{'.'.join(tables)}]")
        (self.folder / "key.toml").write_text("\n".join([*headings, f"{name} = [[1]]"]))
        done = subprocess.run([BUILD / "bin/postrider", "config", "check", "--config", "key.toml"],
                              cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 78, key)
        return "is unknown" in done.stdout + done.stderr

    def test_every_configuration_key_is_still_known(self):
        for invented in ("never", "relay.never", "routes.never", "routes.http.never", "schedules.never"):
            self.assertTrue(self.is_unknown(invented), invented)
        self.assertGreater(len(KEYS), 100)
        self.assertEqual([key for key in sorted(KEYS) if self.is_unknown(key.split()[1])], [])
