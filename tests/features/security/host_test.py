"""Other users of the host, core dumps, and job code that turns against its worker."""

import contextlib
import errno
import os
import pathlib
import re
import resource
import shutil
import signal
import subprocess
import uuid

import pyseccomp as seccomp

from harness import BUILD, JOB_ROUTE, PATIENCE, SOURCE, Deployment, eventually, need

PROGRAM = BUILD / "bin/postrider"
WORKER = ["worker", "--queue", "parcels", "--exec"]
NOBODY = 65534
AS_NOBODY = ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups", "--inh-caps=-all",
             "--pdeathsig=KILL"]


class Host(Deployment):
    def need_root(self):
        if os.geteuid() != 0:
            self.skipTest("only root can act as two users")

    def enqueue(self):
        return self.cli_json("job", "enqueue", "ship", "--queue", "parcels")["id"]

    def await_completed(self, count):
        eventually(lambda: len(self.sql("SELECT 1 FROM outbox_deliveries WHERE status = 'completed'")) == count)

    def test_S12_a_secret_file_that_all_may_read_is_warned_of_or_refused(self):
        secret = self.folder / "store"
        secret.write_text("sqlite:app.db")
        secret.chmod(0o644)
        self.environment["POSTRIDER_STORE"] = "${file:store}"
        commands = (["relay", "--loop"], ["serve"], [*WORKER, "true"])
        for command in commands:
            self.assertIn("chmod o-rwx store", self.start(*command).await_record("secret_file_open")["detail"])
        self.environment["POSTRIDER_SECURITY_STRICT"] = "true"
        for command in commands:
            self.assertIn("chmod o-rwx store", self.cli(*command, code=78))

    def test_S12_a_password_is_neither_in_the_arguments_nor_in_a_core(self):
        most = resource.getrlimit(resource.RLIMIT_CORE)[1]
        resource.setrlimit(resource.RLIMIT_CORE, (most, most))
        pid = self.start("worker", "--queue", "parcels", "--exec", "curl", "https://me:canary@localhost").process.pid

        self.assertNotIn("canary", pathlib.Path(f"/proc/{pid}/cmdline").read_text())
        self.assertEqual(resource.prlimit(pid, resource.RLIMIT_CORE)[0], 0)
        resource.prlimit(pid, resource.RLIMIT_CORE, (most, most))
        os.kill(pid, signal.SIGABRT)
        self.assertEqual(os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT).si_code, os.CLD_KILLED)

    def test_S11_S25_a_job_gets_no_secret_from_its_own_environment_or_from_its_workers(self):
        self.environment |= {"PGPASSWORD": "canary", "BROKER": "canary", "WANTED": "for-the-job"}
        self.configure('[[routes]]\nname = "a"\nto = "amqp://${WANTED}:${BROKER}@localhost"\n'
                       '[security]\npass_env = ["WANTED"]')
        self.enqueue()
        command = [PROGRAM]
        if os.geteuid() == 0:  # Root reads everything, and nobody else may reach its build folder.
            command = [*AS_NOBODY, shutil.copy(PROGRAM, self.folder)]
            self.run_program("chown", "-R", str(NOBODY), ".")

        self.spawn(*command, *WORKER, "sh", "-c", """exec >seen 2>&1; export LC_ALL=C
            read -r event; env; cat /proc/$PPID/environ /proc/$PPID/mem /proc/$$/oom_score_adj
            touch ended""", stderr=None)
        eventually((self.folder / "ended").exists)  # By SQL, root would make files that the worker cannot open.

        seen = (self.folder / "seen").read_text()
        self.assertFalse("canary" in seen)
        for line in ("WANTED=for-the-job", "environ: Permission denied", "mem: Permission denied"):
            self.assertTrue(line in seen, line)
        self.assertGreaterEqual(int(seen.split()[-1]), 500)

    def test_S25_a_job_under_a_user_of_its_own_reaches_neither_worker_nor_database(self):
        self.need_root()
        self.folder.chmod(0o755)
        (self.folder / "postrider.toml").chmod(0o640)
        self.enqueue()
        attacks = ["kill -KILL $PPID", "cat postrider.toml", "cat app.db", "cat /proc/$PPID/environ"]

        worker = self.start(*WORKER, *AS_NOBODY, "sh", "-c",
                            f"head -c 20000000 /dev/zero; ! ({' || '.join(attacks)})")

        self.await_completed(1)
        self.assertEqual(worker.stop(), 0)

    def test_S26_a_guessed_borrowed_or_replayed_dispatch_id_changes_nothing(self):
        victim, other = self.enqueue(), self.enqueue()
        self.start(*WORKER, "sh", "-c", "until [ -e release ]; do sleep 0.1; done")
        running = "SELECT id, dispatch_id FROM outbox_deliveries WHERE status = 'dispatched'"
        eventually(lambda: len(self.sql(running)) == 2)
        dispatches = dict(self.sql(running))

        def report(dispatch, code):
            before = self.sql("SELECT * FROM outbox_deliveries")
            self.cli("attempt", "progress", "50", "--delivery", victim, "--dispatch", dispatch, code=code)
            self.assertEqual(self.sql("SELECT * FROM outbox_deliveries") == before, code != 0)
        for forged in (str(uuid.uuid4()), victim, dispatches[other]):
            report(forged, 3)
        report(dispatches[victim], 0)
        (self.folder / "release").touch()
        self.await_completed(2)
        report(dispatches[victim], 3)

    def test_S31_new_files_are_closed_to_others_and_a_planted_link_is_refused(self):
        self.addCleanup(os.umask, os.umask(0))
        self.configure('[[routes]]\nname = "copy"\nevents = ["copy"]\nto = "file:out"')
        self.environment["POSTRIDER_STORE"] = "sqlite:new.db"
        self.cli("migrate")
        self.cli("emit", "--type", "copy", "--payload", '"canary"')
        (self.folder / "out").symlink_to("stolen")

        self.assertIn("symbolic link", self.cli("relay", code=75))
        self.assertFalse((self.folder / "stolen").exists())

        (self.folder / "out").unlink()
        self.start("relay", "--loop")
        eventually((self.folder / "out").exists)
        for name in ("out", "new.db", "new.db-wal", "new.db-shm"):
            self.assertEqual((self.folder / name).stat().st_mode & 0o007, 0, name)

    def test_S32_root_is_warned_of_or_refused(self):
        self.need_root()
        self.start("relay", "--loop").await_record("running_as_root")
        self.environment["POSTRIDER_SECURITY_STRICT"] = "true"
        self.assertIn("runs as root", self.cli("relay", code=78))

    def system_calls(self, name):
        if not name.startswith("@"):
            return [name]
        members = re.findall(r"^ +([@\w-]+)$", self.run_program(need("systemd-analyze"), "syscall-filter", name), re.M)
        return [call for member in members for call in self.system_calls(member)]

    def test_S32_relay_and_worker_work_under_the_system_call_filter_of_the_units(self):
        unit = (SOURCE / "packaging/debian/postrider.service.in").read_text()
        for setting in ("User=postrider", "NoNewPrivileges=yes", "PrivateTmp=yes", "LimitCORE=0",
                        "MemoryMax=", "TasksMax="):
            self.assertIn(setting, unit)
        allowed = seccomp.SyscallFilter(seccomp.ERRNO(errno.EPERM))
        for call in self.system_calls(re.search(r"SystemCallFilter=(\S+)", unit)[1]):
            with contextlib.suppress(OSError):  # one of another architecture
                allowed.add_rule(seccomp.ALLOW, call)
        self.configure(JOB_ROUTE)
        self.emit()
        self.emit(type="parcel.packed")
        environment = self.environment | {"ASAN_OPTIONS": "detect_leaks=0"}  # That needs ptrace.

        daemons = [subprocess.Popen([PROGRAM, *command], cwd=self.folder, env=environment, preexec_fn=allowed.load)
                   for command in (["relay", "--loop"], [*WORKER, "grep", "-q", "Seccomp:.2", "/proc/self/status"])]
        for daemon in daemons:
            self.addCleanup(daemon.kill)

        eventually(lambda: self.receiver.accepted)
        eventually(lambda: self.sql("SELECT 1 FROM outbox_deliveries WHERE kind = 'job' AND status = 'completed'"))
        for daemon in daemons:
            daemon.terminate()
            self.assertEqual(daemon.wait(PATIENCE), 0)
