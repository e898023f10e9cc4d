"""The packages of `make dist ARCH=arm64` under qemu-user, with the arm64 Python of the sysroot."""

import json
import os
import platform
import re
import shlex
import tarfile
import unittest

import empty_databases
from harness import SOURCE, eventually, need
from kafka_4 import WithKafka
from pages import shown
from portable_test import PIP

DIST = SOURCE / "build/dist-arm64"
SYSROOT = SOURCE / "build/sysroot-arm64"
AARCH64, X86_64 = 183, 62


def machines_below(folder):
    """The machine numbers of all ELF files."""
    found = set()
    for path in folder.rglob("*"):
        if path.is_file() and not path.is_symlink():
            with path.open("rb") as file:
                if (header := file.read(20)).startswith(b"\x7fELF"):
                    found.add(int.from_bytes(header[18:], "little"))
    return found


def emulate(program):
    """Does for one file what a binfmt handler would do for the whole machine."""
    real = program.rename(program.with_suffix(".arm64"))
    # qemu gets no folder of libraries, so the package has to bring all that it needs.
    program.write_text(f'#!/bin/sh\nexec {shlex.join([need("qemu-aarch64"), str(real)])} "$@"\n')
    program.chmod(0o755)


class Arm64(WithKafka, empty_databases.Postgres):
    def setUp(self):
        if platform.machine() != "x86_64":
            raise unittest.SkipTest("on arm64, dist_test runs the packages without an emulator")
        if not DIST.exists():
            raise (AssertionError if os.environ.get("CI") else unittest.SkipTest)("run `make dist ARCH=arm64` first")
        super().setUp()
        self.python = [need("qemu-aarch64"), "-L", SYSROOT, SYSROOT / "opt/conda/bin/python3"]

    def install_wheel(self):
        """Returns the wheel's `postrider` command."""
        [wheel] = DIST.glob("*.whl")
        self.environment.pop("POSTRIDER", None)
        self.environment["PYTHONPATH"] = str(self.folder / "site")
        self.assertEqual(self.run_program(*self.python, "-c", "import platform; print(platform.machine())"),
                         "aarch64\n")
        self.run_program(*self.python, *PIP, "install", "--no-index", "--no-cache-dir", "--no-compile",
                         "--target=site", wheel)
        program = self.folder / "site/postrider/program"
        self.assertEqual(machines_below(program), {AARCH64})
        emulate(program / "bin/postrider")
        emulate(program / "lib/postrider/loader/postrider")
        return [*self.python, self.folder / "site/bin/postrider"]

    def test_the_wheel_runs_the_program_of_the_readme(self):
        postrider = self.install_wheel()
        del self.environment["POSTRIDER_STORE"]
        for file in (*self.folder.glob("app.db*"), self.folder / "postrider.toml"):
            file.unlink()

        program = shown("docs/start/first-job.md", "import sqlite3")
        self.assertEqual(self.run_program(*self.python, "-c", program), "Welcome, Ada\n")
        self.assertIn("welcome", self.run_program(*postrider, "job", "list", "--status=completed",
                                                  "--store=sqlite:app.db"))

    def test_the_relay_of_the_wheel_delivers_from_postgresql_to_kafka_4_with_scram(self):
        postrider = self.install_wheel()
        reader, login = self.start_kafka_4()
        (self.folder / "postrider.toml").write_text(f"""
            admin.listen = "off"
            [[routes]]
            name = "kafka"
            to = "kafka://{login}"
            kafka = {{ topic = "orders", username = "relay", password = "c4n4ry" }}
            """)
        self.run_program(*postrider, "migrate")
        # char is unsigned on arm64, which matters for bytes above 127.
        self.query("INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) "
                   "SELECT 'order', 'Zoë', 'order.placed', 'größe ' || n FROM generate_series(1, 200) n ORDER BY n")

        relay = self.spawn(*postrider, "relay", "--loop", stderr=None)
        eventually(lambda: "größe 200\n" in self.kcat(reader, "-C", "-e"), 0.5)
        relay.terminate()
        self.assertEqual(relay.wait(), 0)
        self.assertEqual(self.kcat(reader, "-C", "-e").splitlines(), [f"größe {n}" for n in range(1, 201)])

    def test_the_image_holds_both_architectures(self):
        [archive] = DIST.glob("*.oci.tar")
        for architecture, machine in (("amd64", X86_64), ("arm64", AARCH64)):
            self.run_program(need("skopeo"), "--insecure-policy", f"--override-arch={architecture}", "copy",
                             f"oci-archive:{archive}", f"oci:image:{architecture}")
            config = self.run_program("skopeo", "inspect", "--config", f"oci:image:{architecture}")
            self.assertEqual(json.loads(config)["architecture"], architecture)
            self.run_program(need("umoci"), "raw", "unpack", "--rootless", f"--image=image:{architecture}",
                             architecture)
            self.assertEqual(machines_below(self.folder / architecture), {machine})

        emulate(self.folder / "arm64/usr/bin/postrider")
        emulate(self.folder / "arm64/usr/lib/postrider/loader/postrider")
        self.assertEqual(self.run_program("arm64/usr/bin/postrider", "version").split()[:2],
                         self.run_program("amd64/usr/bin/postrider", "version").split()[:2])

    def test_the_other_packages_are_for_arm64(self):
        [package] = DIST.glob("postrider_*_arm64.deb")
        self.assertEqual(self.run_program("dpkg-deb", "--field", package, "Architecture"), "arm64\n")
        self.run_program("dpkg-deb", "--extract", package, "deb")
        self.assertTrue((self.folder / "deb/usr/share/man/man1/postrider.1.gz").exists())
        for name, pattern in (("npm", "*-aarch64.npm.tgz"), ("tar", "*-aarch64.tar.gz")):
            [file] = DIST.glob(pattern)
            with tarfile.open(file) as files:
                files.extractall(self.folder / name)
        self.assertEqual(json.loads((self.folder / "npm/package/package.json").read_text())["cpu"], ["arm64"])
        for name in ("deb", "npm", "tar"):
            self.assertEqual(machines_below(self.folder / name), {AARCH64}, name)
        self.assertEqual(set(re.findall(r"\?arch=(\w+)", (DIST / "sbom.cdx.json").read_text())) - {"all"}, {"arm64"})
