"""The names that the user docs and examples of 0.7.0 show still work, and no released step has changed."""

import re
import subprocess

import release
from harness import BUILD, SOURCE, Deployment

LAST = release.read_recording(release.SCHEMAS[-1])
# Users gain from the removal of these commands, and UPGRADING.md says what to do instead.
REMOVED = re.compile(r"\b(simulate|route skip-history)\b")


def as_listed(text):
    """The help no longer lists this name, which the program still accepts."""
    return text.replace("saga retry-step", "saga retry")


SHOWN = {as_listed(line) for line in LAST["shown.txt"].splitlines() if not REMOVED.match(line.partition(" ")[2])}
KEYS = {line for line in SHOWN if line.startswith("key ")}

# UPGRADING.md has a line for each of these.
CHANGED_DEFAULTS = {
    *(f"postrider {command} --retry-delays defaults to 1s,5s,30s,2m,10m"
      for command in ("job enqueue", "receive", "schedule set")),
    *(f"postrider {command} --max-attempts defaults to 6" for command in ("job enqueue", "schedule set"))}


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
    def test_commands_flags_api_routes_metrics_and_headers_are_all_still_there(self):
        self.assertEqual({line.split()[0] for line in SHOWN - KEYS},
                         {"command", "flag", "route", "parameter", "metric", "label", "header"})
        self.assertEqual(SHOWN - KEYS - release.interface(self, SOURCE), set())

    def test_the_former_name_of_saga_retry_is_accepted(self):
        self.assertEqual(self.cli("saga", "retry-step", "--help"), self.cli("saga", "retry", "--help"))

    def test_the_up_scripts_of_every_release_are_unchanged(self):
        released = {line for schema in release.SCHEMAS
                    for line in release.read_recording(schema)["interface.txt"].splitlines() if ".up.sql " in line}
        self.assertIn("039_create_witnesses.up.sql", {line.split()[2] for line in released})
        self.assertEqual(released - set(release.file_lines(SOURCE)), set())

    def test_every_command_keeps_its_arguments_choices_and_defaults(self):
        recorded = set()
        for words, text in re.findall(r"(?ms)^\$ postrider (.*?)--help\n(.*?)(?=^\$ |\Z)", LAST["help.txt"]):
            if not REMOVED.match(words):
                recorded.update(arguments_in(as_listed(words).split(), text))
        self.assertIn("postrider replay --rate defaults to 1000", recorded)
        self.assertEqual(recorded - {line for page in release.help_pages(self) for line in arguments_in(*page)},
                         CHANGED_DEFAULTS)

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
