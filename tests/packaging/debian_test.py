"""The Debian packages, installed by dpkg into an empty root. Libraries are those of the host."""

from harness import BUILD, Deployment, need


class Packages(Deployment):
    def setUp(self):
        super().setUp()
        self.root = self.folder / "root"
        for folder in ("var/lib/dpkg", "var/lib/postrider"):
            (self.root / folder).mkdir(parents=True)
        self.environment["PATH"] += ":/usr/sbin:/sbin"  # dpkg looks for ldconfig

    def dpkg(self, *words):
        return self.run_program(need("dpkg"), f"--root={self.root}", "--log=/dev/null",
                                "--force-depends,not-root,script-chrootless", *words)

    def check_units(self):
        units = sorted(self.root.glob("lib/systemd/system/*.service"))
        self.assertEqual(len(units), 3)
        for unit in units:
            copy = self.folder / unit.name.replace("@", "@mail")
            copy.write_text(unit.read_text().replace("=/usr/bin", f"={self.root}/usr/bin"))
            self.run_program(need("systemd-analyze"), "verify", "--recursive-errors=no", copy)
            # S32: an exposure of at most 2.5, where a unit without a sandbox has 9.6.
            self.run_program("systemd-analyze", "security", "--offline=true", "--threshold=25", copy)

    def test_install_run_reinstall_and_purge(self):
        need("dpkg-shlibdeps")
        self.run_program("cpack", "--config", BUILD / "CPackConfig.cmake", "-B", self.folder)
        packages = sorted(self.folder.glob("*.deb"))
        self.dpkg("--install", *packages)
        self.assertRegex(self.dpkg("--status", "postrider"), "Depends:.*libsqlite3-0")
        self.assertIn("postrider:", (self.root / "etc/passwd").read_text())
        self.assertTrue((self.root / "usr/include/postrider/outbox.hpp").exists())
        self.check_units()

        program, config = self.root / "usr/bin/postrider", self.root / "etc/postrider/postrider.toml"
        config.write_text(config.read_text().replace(":/var", f":{self.root}/var"))
        self.environment["POSTRIDER_CONFIG"] = str(config)
        self.run_program(program, "migrate")
        self.run_program(program, "emit", "--type", "order.placed")
        self.dpkg("--install", packages[-1])
        self.assertIn(str(self.root), config.read_text())
        self.run_program(program, "relay")

        self.dpkg("--purge", "postrider", "libpostrider-dev")
        self.assertFalse(program.exists() or config.exists())
        self.assertIn("order.placed", (self.root / "var/lib/postrider/events.jsonl").read_text())
