"""The daemons under limits on files, threads and memory: they work, or say what is missing."""

import resource
import subprocess

from harness import BUILD, PATIENCE, Deployment, eventually

DAEMONS = {
    "relay": ["relay", "--loop"],
    "serve": ["serve"],
    "worker": ["worker", "--queue", "parcels", "--exec", "true"],
    "receive": ["receive", "--listen", "127.0.0.1:0", "--consumer", "billing", "--exec", "true"],
}
# With stacks of this size, the limit on the address space is in effect one on threads, also for root.
STACK_BYTES = 1 << 30


class Shortage(Deployment):
    def complaint_of(self, daemon, limits):
        """Returns nothing if the daemon starts and then stops when it is asked to."""

        def limit():
            for kind, value in limits.items():
                resource.setrlimit(kind, (value, value))

        log = self.folder / "errors.log"
        environment = self.environment | {"POSTRIDER_RECEIVE_WEBHOOK_SECRETS": self.environment["HOOK_SECRET"]}
        with log.open("w") as errors:
            process = subprocess.Popen(
                [BUILD / "bin/postrider", *DAEMONS[daemon]], cwd=self.folder, env=environment,
                stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=errors, preexec_fn=limit)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        eventually(lambda: process.poll() is not None or '_started"' in log.read_text())
        process.terminate()
        code = process.wait(PATIENCE)
        self.assertTrue(code == 0 or 64 <= code <= 78, f"{daemon} {limits}: {code} {log.read_text()}")
        return log.read_text() if code else None

    def complaints_until_it_works(self, daemon, all_limits):
        complaints = ""
        for limits in all_limits:
            complaint = self.complaint_of(daemon, limits)
            if complaint is None:
                return complaints
            self.assertNotEqual(complaint, "")
            complaints += complaint
        self.fail(f"{daemon} never worked: {complaint}")

    def test_too_few_file_descriptors_end_no_daemon_with_an_abort(self):
        for daemon in DAEMONS:
            limits = ({resource.RLIMIT_NOFILE: count} for count in range(5, 100))
            self.assertIn("limit on open files", self.complaints_until_it_works(daemon, limits))

    def test_too_few_threads_end_no_daemon_with_an_abort(self):
        for daemon in DAEMONS:
            limits = ({resource.RLIMIT_STACK: STACK_BYTES, resource.RLIMIT_AS: count * STACK_BYTES}
                      for count in range(1, 100))
            self.assertIn("limit on threads", self.complaints_until_it_works(daemon, limits))
