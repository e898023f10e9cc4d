"""The tarball and the image of `make dist`, run by an ordinary user in roots without any library."""

import json
import os
import re
import shlex
import shutil
import socket
import subprocess
import tarfile
import unittest

import empty_databases
from harness import DIST, PATIENCE, eventually, need
from kafka_4 import WithKafka
from pages import shown

USER = "10001:10001"


class Dist(WithKafka, empty_databases.Postgres):
    def setUp(self):
        if os.geteuid() != 0:
            raise unittest.SkipTest("changing the root directory needs root")
        super().setUp()
        self.root = self.folder / "root"
        self.variables = {"PATH": "/bin", "POSTRIDER_ADMIN_LISTEN": "off"}
        self.home = "/home"

    def command_inside(self, *words):
        """The user, folder and environment are set by the host's programs, before the root changes."""
        user, group = USER.split(":")
        return ["env", "-i", *(f"{name}={value}" for name, value in self.variables.items()), need("unshare"),
                f"--root={self.root}", f"--wd={self.home}", f"--setuid={user}", f"--setgid={group}", *words]

    def inside(self, *words, code=0):
        return self.run_program(*self.command_inside(*words), code=code)

    def unpack_tarball(self):
        """Into a root that has nothing else but a static shell and /dev/null, below a path with a space."""
        for folder in ("bin", "dev", "home", "opt/my programs"):
            (self.root / folder).mkdir(parents=True)
        shutil.chown(self.root / "home", *map(int, USER.split(":")))
        (self.root / "dev/null").touch()
        (self.root / "dev/null").chmod(0o666)
        shutil.copy(need("busybox"), self.root / "bin/sh")
        [tarball] = DIST.glob("postrider-*-linux-*.tar.gz")
        self.run_program("tar", "-xf", tarball, "-C", self.root / "opt/my programs", "--strip-components=1")
        (self.root / "bin/postrider").symlink_to("/opt/my programs/bin/postrider")

    def test_the_tarball_relays_from_postgresql_to_kafka_4_with_scram_and_runs_a_job(self):
        self.unpack_tarball()
        reader, login = self.start_kafka_4()
        (self.root / "home/postrider.toml").write_text(f"""
            store = "{self.environment['POSTRIDER_STORE']}"
            [[routes]]
            name = "kafka"
            to = "kafka://{login}"
            kafka = {{ topic = "orders", username = "relay", password = "c4n4ry" }}
            [[routes]]
            name = "ship"
            job = "ship"
            queue = "parcels"
            """)
        self.inside("postrider", "migrate")
        self.query("INSERT INTO outbox_events (type, payload) VALUES ('order.placed', '4711')")

        self.spawn(*self.command_inside("postrider", "relay", "--loop"), stderr=None)
        self.assertEqual(eventually(lambda: self.kcat(reader, "-C", "-e"), 0.2), "4711\n")

        # The handler starts the program once more, as real ones do.
        handler = 'postrider attempt progress 50 && read -r event; echo "$event" > job.json'
        worker = self.spawn(*self.command_inside("postrider", "worker", "--queue", "parcels", "--exec", "sh", "-c",
                                                 handler), stderr=None)
        eventually(lambda: self.query("SELECT status FROM outbox_deliveries WHERE kind = 'job'") == ["completed"])
        self.assertEqual(json.loads((self.root / "home/job.json").read_text())["payload"], "4711")
        with open(f"/proc/{worker.pid}/comm", encoding="utf-8") as name:
            self.assertEqual(name.read(), "postrider\n")
        worker.terminate()
        self.assertEqual(worker.wait(), 0)

    def test_the_tarball_finds_the_authentication_plugins_of_the_mariadb_client(self):
        """The test's server has no login that needs a plug-in file, so a socket asks for one."""
        def send(sequence, payload):
            connection.sendall(len(payload).to_bytes(3, "little") + bytes([sequence]) + payload)

        def receive():
            return stream.read(int.from_bytes(stream.read(4)[:3], "little"))

        self.unpack_tarball()
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        server.settimeout(PATIENCE)
        store = f"mariadb://relay:c4n4ry@127.0.0.1:{server.getsockname()[1]}/shop"
        self.spawn(*self.command_inside("postrider", "status", "--store", store), stderr=subprocess.DEVNULL)
        connection = self.enterContext(server.accept()[0])
        stream = self.enterContext(connection.makefile("rb"))
        # Protocol 10, with the capabilities PROTOCOL_41, SECURE_CONNECTION and PLUGIN_AUTH.
        send(0, b"\x0a10.11.0-MariaDB\0\1\0\0\0" + b"s" * 8 + b"\0\x01\x82\x2d\2\0\x08\0\x15" + bytes(10)
             + b"s" * 12 + b"\0mysql_native_password\0")
        receive()
        send(2, b"\xfecaching_sha2_password\0" + b"s" * 20 + b"\0")
        self.assertEqual(len(receive()), 32)  # a SHA-256 digest

    def test_the_tarball_has_a_sqlite_without_the_bug_that_can_damage_a_file(self):
        self.unpack_tarball()
        self.variables["POSTRIDER_STORE"] = "sqlite:app.db"
        self.inside("postrider", "migrate")
        self.inside("postrider", "job", "enqueue", "ship")
        findings = json.loads(self.inside("postrider", "doctor", "--deep", "--format=json"))["findings"]
        self.assertEqual({"wal_reset_bug", "file_damaged"} & {each["code"] for each in findings}, set())

    def test_the_image_runs_the_quick_start_as_an_ordinary_user(self):
        [archive] = DIST.glob("*.oci.tar")
        (self.folder / "image").mkdir()
        self.run_program("tar", "-xf", archive, "-C", "image")
        [listed] = json.loads((self.folder / "image/manifest.json").read_text())
        self.run_program(need("umoci"), "raw", "unpack", f"--image=image:{listed['RepoTags'][0].split(':')[1]}", "root")
        config = json.loads((self.folder / "image" / listed["Config"]).read_text())["config"]
        self.assertEqual(config["User"], USER)
        self.root.chmod(0o755)
        self.variables, self.home = dict(each.split("=", 1) for each in config["Env"]), config["WorkingDir"]

        _, *runs = shown("docs/start/install.md", "docker load").splitlines()
        runs = [line.replace("VERSION", self.cli("version").split()[1]) for line in runs]
        *setup, daemon = (shlex.split(line.split(f":{self.home} {listed['RepoTags'][0]}")[1]) for line in runs)
        self.assertEqual(daemon or config["Cmd"], ["relay", "--loop"])
        for words in (*setup, ["emit", "--type", "order.placed", "--payload", '{"id":1}'], ["relay"]):
            self.inside(*config["Entrypoint"], *words)

        events = self.root / self.home[1:] / "events.jsonl"
        self.assertEqual(json.loads(events.read_text())["payload"], '{"id":1}')
        self.assertEqual(events.stat().st_uid, 10001)
        with open(events.with_name("postrider.toml"), "a", encoding="utf-8") as file:
            file.write('[[schedules]]\nname = "a"\ncron = "0 0 * * *"\ntype = "a"\ntime_zone = "Europe/Berlin"\n')
        self.inside(*config["Entrypoint"], "config", "check")

    def test_a_program_links_with_the_development_package(self):
        [package] = DIST.glob("libpostrider-dev_*.deb")
        self.run_program("dpkg-deb", "--extract", package, self.folder / "library")
        [module] = (self.folder / "library").rglob("postrider.pc")
        flags = self.run_program("env", f"PKG_CONFIG_PATH={module.parent}", "pkg-config",
                                 "--cflags", "--libs", "postrider")
        (self.folder / "main.cpp").write_text("""
            #include <cstdio>
            #include <postrider/client.hpp>
            int main() {
              postrider::Statements statements(postrider::SqlDialect::postgres);
              postrider::enqueue(statements, postrider::JobType<>("report"));
              std::puts(statements.begin()->sql.c_str());
            }""")
        self.run_program("g++", "-std=c++23", self.folder / "main.cpp", "-o", self.folder / "main", *flags.split())
        self.assertIn("postrider_enqueue_jobs", self.run_program(self.folder / "main"))

    def test_checksums_cover_every_file_and_notices_cover_every_library(self):
        checked = self.run_program("env", f"--chdir={DIST}", "sha256sum", "--check", "SHA256SUMS")
        present = {str(file.relative_to(DIST)) for file in DIST.rglob("*") if file.is_file()}
        self.assertEqual(set(re.findall(r"(.+): OK", checked)), present - {"SHA256SUMS"})

        components = json.loads((DIST / "sbom.cdx.json").read_text())["components"]
        notices = (DIST / "THIRD-PARTY-NOTICES.txt").read_text()
        for component in components:
            self.assertIn(f"\n{component['name']} {component['version']}\n", notices)
        [tarball] = DIST.glob("*.tar.gz")
        with tarfile.open(tarball) as files:
            shipped = set(re.findall(r"(?m)/lib/postrider/(lib[^/]*\.so[.\d]*)$", "\n".join(files.getnames())))
        self.assertIn("libc.so.6", shipped)
        self.assertEqual(shipped - {each["value"] for part in components for each in part["properties"]}, set())
