"""The examples in each language, and the packages of `make dist`, as a new user runs them."""

import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support/python"))
from harness import BUILD, DIST, PATIENCE, SOURCE, keep_log  # noqa: E402
from pages import shown  # noqa: E402

WORK = BUILD / "tests/clients/work"


def first_program_of(client):
    return re.search(r"```(?:python|js)\n(.*?)```", (SOURCE / "clients" / client / "README.md").read_text(), re.S)[1]


class EmptyFolder(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = dict(os.environ)

    def run_program(self, *words, code=0):
        done = subprocess.run(words, cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL, text=True,
                              capture_output=True, timeout=3 * PATIENCE, check=False)
        keep_log(self, done.stderr)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr if code else done.stdout

    def assert_welcomes(self, *command, program):
        self.assertEqual(self.run_program(*command), "Welcome, Ada\n")
        completed = self.run_program(program, "job", "list", "--status=completed", "--store=sqlite:app.db")
        self.assertIn("welcome", completed)


class Examples(EmptyFolder):
    def first_jobs(self):
        (self.folder / "node_modules").symlink_to(WORK / "node_modules")
        (self.folder / "first_job.mjs").write_text((SOURCE / "examples/typescript/first_job.mjs").read_text())
        return [[sys.executable, SOURCE / "examples/python/first_job.py"], ["node", "first_job.mjs"],
                [WORK / "first_job"]]

    def test_each_first_job_runs(self):
        for command in self.first_jobs():
            with self.subTest(command):
                self.assert_welcomes(*command, program=BUILD / "bin/postrider")
            for file in self.folder.glob("app.db*"):
                file.unlink()

    def test_each_paid_order_has_an_event_and_an_invoice(self):
        (self.folder / "node_modules").symlink_to(WORK / "node_modules")
        (self.folder / "pay_order.mjs").write_text((SOURCE / "examples/typescript/pay_order.mjs").read_text())
        for command in ([sys.executable, SOURCE / "examples/python/pay_order.py"], ["node", "pay_order.mjs"]):
            with self.subTest(command):
                self.assertEqual(self.run_program(*command), "Invoices: 17\n")
                self.assertEqual(self.run_program("sqlite3", "app.db", "SELECT type FROM outbox_events ORDER BY seq"),
                                 "order.paid\nwrite_invoice\n")
            for file in self.folder.glob("app.db*"):
                file.unlink()

    def test_the_settings_of_a_worker_replace_the_defaults_of_each_client(self):
        program = BUILD / "bin/postrider"
        self.environment["POSTRIDER_STORE"] = "sqlite:app.db"
        self.run_program(program, "migrate")
        for number, command in enumerate(self.first_jobs()):
            if number == 0:
                (self.folder / "postrider.toml").write_text('[worker]\nqueues = ["q0:2"]\n')
            else:
                self.environment["POSTRIDER_WORKER_QUEUES"] = f"q{number}"
            with self.subTest(command):
                self.run_program(program, "job", "enqueue", "welcome", f"--queue=q{number}", '--payload={"name":"Bo"}')
                self.assertEqual(self.run_program(*command), "Welcome, Bo\n")
        (self.folder / "app.py").write_text(first_program_of("python").replace("idle_", 'queues=["named"], idle_'))
        self.run_program(program, "job", "enqueue", "welcome", "--queue=named", '--payload={"name":"Cy"}')
        self.assertEqual(self.run_program(sys.executable, "app.py"), "Welcome, Cy\n")

    def test_a_configuration_with_only_jobs_has_no_warning(self):
        program = BUILD / "bin/postrider"
        for settings in ("", '[worker]\nqueues = ["mail", "default"]\n'):
            (self.folder / "postrider.toml").write_text(f'store = "sqlite:app.db"\n{settings}')
            self.run_program(program, "migrate")
            findings = json.loads(self.run_program(program, "doctor", "--format=json"))["findings"]
            # The machine's version of SQLite may deserve a warning.
            self.assertEqual([each for each in findings if each["severity"] != "note" and "sqlite" not in each["code"]],
                             [])
        self.assertNotIn("warning", self.run_program(program, "config", "check"))

    def test_a_missing_program_is_explained(self):
        self.environment["POSTRIDER"] = str(self.folder / "missing")
        for command in self.first_jobs():
            with self.subTest(command):
                self.assertRegex(self.run_program(*command, code=1), "on the PATH,? or set POSTRIDER")

    def test_the_readmes_show_the_examples(self):
        self.assertEqual(first_program_of("python"), (SOURCE / "examples/python/first_job.py").read_text())
        self.assertIn(first_program_of("python"), (SOURCE / "docs/start/first-job.md").read_text())
        self.assertEqual(first_program_of("typescript"), (SOURCE / "examples/typescript/first_job.mjs").read_text())


class Packages(EmptyFolder):
    """Nothing here can reach the checkout or the build, except for the one file that is installed."""

    def setUp(self):
        super().setUp()
        del self.environment["POSTRIDER"], self.environment["PYTHONPATH"]

    def test_the_wheel_runs_the_job_of_its_readme(self):
        """The fixture has done the work of `make dist`, and `make test` is what runs this test."""
        (self.folder / "build").mkdir()
        (self.folder / "build/dist").symlink_to(DIST)
        (self.folder / "examples/python").mkdir(parents=True)
        (self.folder / "examples/python/first_job.py").write_text(first_program_of("python"))
        self.environment |= {"HOME": str(self.folder), "PATH": f"{sys.base_prefix}/bin:/usr/bin:/bin",
                             "PIP_NO_INDEX": "1", "PIP_NO_CACHE_DIR": "1", "PIP_QUIET": "1"}
        script = 'make() { [[ $* == dist || $* == test ]]; }\n' + shown("README.md", "make dist")
        self.assert_welcomes("bash", "-ec", script, program="venv/bin/postrider")

    def test_the_npm_package_runs_the_job_of_its_readme(self):
        [package] = DIST.glob("postrider-*.tgz")
        (self.folder / "package.json").write_text("{}")
        self.run_program("npm", "install", "--offline", "--no-audit", "--no-fund", "--cache=npm-cache", package)
        # The driver is the one that scripts/fetch-clients has installed.
        drivers = pathlib.Path(self.run_program(SOURCE / "scripts/fetch-clients", "--where").strip())
        (self.folder / "node_modules/better-sqlite3").symlink_to(drivers / "node_modules/better-sqlite3")
        (self.folder / "app.mjs").write_text(first_program_of("typescript"))
        self.assert_welcomes("node", "app.mjs", program="node_modules/.bin/postrider")
