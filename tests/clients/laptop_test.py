"""A command in POSTRIDER, the program in a container, and other platforms, in the client that CLIENT_LANGUAGE names.

container.py stands in for the container engine, and macOS and Windows are imitated on Linux.
"""

import json
import os
import pathlib
import signal
import subprocess
import sys
import time
import unittest

from faults_test import APP, HERE, LANGUAGE, WORK, FaultsTest
from support import PROGRAM, SOURCE, TIMEOUT, is_running

PLATFORMS = ("darwin", "win32")


def on(platform, command=APP):
    if platform == "linux":
        return command
    if LANGUAGE == "python":
        return [sys.executable, "-B", HERE / "python/as_platform.py", platform, command[-1]]
    # better-sqlite3 chooses its native file by the platform, but only that of Linux loads here.
    disguise = (f"Object.defineProperty(process,'platform',{{value:'{platform}'}});const{{dlopen}}=process;"
                f"process.dlopen=(into,file)=>dlopen(into,file.replace('/{platform}-','/linux-'))")
    return ["node", f"--import=data:text/javascript,{disguise}", command[-1]]


class LaptopTest(FaultsTest):
    def error_of(self, value, platform="linux"):
        self.environment["POSTRIDER"] = value
        app = self.spawn(*on(platform))
        self.assertEqual(app.wait(), 1, app.output())
        return app.output()


class Command(LaptopTest):
    def arguments_of(self, value):
        """Returns what the script gets before the client's own arguments. VALUE has {} for its path."""
        script = self.folder / "it's a program"
        script.write_text('#!/bin/sh\nprintf "%s\\0" "$@" > "$CONFORMANCE_DIR/arguments"\nexit 3\n')
        script.chmod(0o755)
        self.assertRegex(self.error_of(value.format(script)), "postrider worker.* 3")
        words = (self.folder / "arguments").read_text().split("\0")
        return words[:words.index("worker")]

    def test_a_file_is_one_path(self):
        self.assertEqual(self.arguments_of("{}"), [])

    def test_quotes_keep_words_together_and_nothing_else_is_special(self):
        value = r""" sh "{}"  -v C:\app\:/app "C:\My Files\" \\host\x a="b c"'d "e'""" + "\t'' $HOME\n*;~#é "
        self.assertEqual(self.arguments_of(value), ["-v", "C:\\app\\:/app", "C:\\My Files\\", r"\\host\x",
                                                    'a=b cd "e', "", "$HOME", "*;~#é"])

    def test_a_bad_command_is_explained_without_its_arguments(self):
        for value, advice in (('sh "c4n4ry', "close each quote"), ("'' c4n4ry", "with a program"),
                              (" ", "with a program"), ("/missing/docker -e c4n4ry", "on the PATH, or set POSTRIDER")):
            with self.subTest(value):
                self.assertIn(advice, error := self.error_of(value))
                self.assertNotIn("c4n4ry", error)


class ContainerTest(LaptopTest):
    def container(self, *options, withheld=""):
        names = [f"-e {name}" for name in self.environment if name.startswith("POSTRIDER_") and name != withheld]
        return " ".join([f'"{sys.executable}" -B "{HERE}/container.py" --pidfile "{self.folder}/pids"', *options,
                         *names, f'-v "{self.folder}" -v "{pathlib.Path(PROGRAM).parents[1]}" "{PROGRAM}"'])

    def start_in_container(self, *options, platform="linux"):
        self.environment["POSTRIDER"] = self.container("-i", *options)
        self.addCleanup(self.await_containers_gone)
        return self.spawn(*on(platform))

    def await_containers_gone(self):
        self.eventually(lambda: not any(map(is_running, (self.folder / "pids").read_text().split())))

    def check_a_graceful_stop(self, platform):
        """Without --sig-proxy, a signal to the command would cut the connection."""
        jobs = [self.add("block", until="go")] + [self.add("block", text="é\r\n\x1a" * 30_000) for _ in range(5)]
        app = self.start_in_container(platform=platform)
        self.await_starts(len(jobs))
        os.killpg(app.popen.pid, signal.SIGTERM)  # as a terminal signals the whole group
        self.await_record(app, "worker_quiet")
        later = self.add("block")
        (self.folder / "go").touch()

        self.assertEqual(app.wait(), 0, app.output())

        self.assertEqual([(self.job(job)["status"], self.starts_of(job)) for job in jobs], [("completed", 1)] * 6)
        self.assertEqual((self.job(later)["status"], self.starts_of(later)), ("pending", 0))
        return app

    def signal_twice(self, platform):
        self.environment |= {"POSTRIDER_WORKER_GRACE": "10m", "POSTRIDER_WORKER_HARD_GRACE": "10m"}
        job = self.add("block", until="go")
        app = self.start_in_container("--sig-proxy", platform=platform)
        self.await_starts(1)
        app.popen.terminate()
        self.await_record(app, "worker_quiet")
        time.sleep(1.2)  # Signals within a second count as one.
        app.popen.terminate()
        return job, app


class Container(ContainerTest):
    def test_jobs_run_and_a_stop_lets_them_finish(self):
        self.assertNotIn("SQLite's locks", self.check_a_graceful_stop("linux").output())

    def test_a_second_signal_cancels_the_handlers_and_a_third_ends_the_process(self):
        job, app = self.signal_twice("linux")
        self.await_record(app, "worker_stopping")
        time.sleep(1.2)
        self.assertEqual(app.stop(), 75)
        self.await_job(job, status="pending", attempts=0, deaths=0)

    def test_the_container_ends_with_a_killed_application_and_the_jobs_run_again(self):
        jobs = [self.add("block", until="go") for _ in range(2)]
        app = self.start_in_container()
        self.await_starts(2)
        app.kill()
        self.await_containers_gone()
        (self.folder / "go").touch()

        self.start_in_container()

        for job in jobs:
            self.await_job(job, status="completed", attempts=0)
            self.assertEqual(self.starts_of(job), 2)

    def test_a_frozen_application_cannot_be_killed_and_exits_when_it_thaws(self):
        job = self.add("block", "--timeout", "3s", "--retry-delays", "1h", until="never")
        app = self.start_in_container()
        self.await_starts(1)
        app.popen.send_signal(signal.SIGSTOP)
        self.await_containers_gone()
        self.assertEqual(self.job(job)["status"], "pending")

        app.popen.send_signal(signal.SIGCONT)

        self.assertEqual(app.wait(), 75)

    def test_a_forgotten_option_is_explained(self):
        job = self.add("block")
        for command in (self.container(), self.container("-i", withheld="POSTRIDER_STORE")):
            self.assertIn("it needs -i, and -e for each variable", self.error_of(command))
        self.assertEqual(self.job(job)["status"], "pending")

    def test_migrate_runs_in_the_container(self):
        store = f"sqlite:{self.folder}/new.db"
        command = {"python": [sys.executable, "-Bc", f"import postrider; postrider.migrate({store!r})"],
                   "typescript": ["node", "-e", f"require('postrider').migrate({json.dumps(store)})"],
                   "go": [WORK / "actor", "migrate", store]}[LANGUAGE]
        self.environment |= {"POSTRIDER": self.container("-i"), "NODE_PATH": str(WORK / "node_modules")}
        app = self.spawn(*command)
        self.assertEqual(app.wait(), 0, app.output())
        self.cli("job", "list", "--store", store)


@unittest.skipIf(LANGUAGE == "go", "its platform is fixed when it is compiled")
class OtherPlatforms(ContainerTest):
    def test_a_worker_on_macos(self):
        self.assertIn("SQLite's locks", self.check_a_graceful_stop("darwin").output())

    def test_a_worker_on_windows(self):
        self.assertIn("SQLite's locks", self.check_a_graceful_stop("win32").output())

    def test_a_second_signal_on_windows_does_not_kill_the_command(self):
        job, app = self.signal_twice("win32")
        time.sleep(1)  # A command that was killed would have ended by now.
        (self.folder / "go").touch()
        self.assertEqual(app.wait(), 0, app.output())
        self.assertEqual(self.job(job)["status"], "completed")

    @unittest.skipUnless(LANGUAGE == "python", "Django is for Python")
    def test_djangos_command_passes_on_its_settings_and_the_exit_code(self):
        self.environment["POSTRIDER"] = self.container("-i", "-e POSTRIDER_PREFIX")
        for platform, words, code in (("darwin", ["migrate"], 0), ("win32", ["job", "frobnicate"], 64)):
            app = self.spawn(*on(platform, [HERE / "python/manage.py"]), "postrider", *words)
            self.assertEqual(app.wait(), code, app.output())
        self.cli("job", "list", "--prefix=app_", f"--store=sqlite:{self.folder}/prefixed.db")

    def test_a_missing_program_is_explained(self):
        for platform in PLATFORMS:
            self.assertIn("set POSTRIDER to `docker run -i --rm -e POSTRIDER_STORE",
                          self.error_of("/missing/postrider", platform))

    def test_writing_and_the_test_helpers_need_no_program(self):
        self.environment["POSTRIDER"] = "/missing/postrider"
        scripts = {"python": {HERE / "python/without_program.py": "Welcome, Ada"},
                   "typescript": {WORK / "handlers_test.mjs": "fail 0", WORK / "shop_saga.test.mjs": "fail 0"}}
        for platform in PLATFORMS:
            for script, expected in scripts[LANGUAGE].items():
                app = self.spawn(*on(platform, [script]))
                self.assertEqual(app.wait(), 0, app.output())
                self.assertIn(expected, app.output())


@unittest.skipUnless(LANGUAGE == "go", "only Go is compiled for a platform")
class CrossBuilds(unittest.TestCase):
    def test_the_client_and_its_test_helpers_compile(self):
        for system in ("windows", "darwin"):
            environment = os.environ | {"GOOS": system}
            subprocess.run(["go", "build", ".", "./postridertest", "./postriderslog"], cwd=SOURCE / "clients/go",
                           env=environment, timeout=4 * TIMEOUT, check=True)
