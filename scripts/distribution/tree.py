"""The files that every package holds: the program, its libraries and their licence notices.

packaging/bundle/launcher.cpp describes the layout.
"""

import json
import platform
import re
import sys
from pathlib import Path
from typing import Any

from .files import SOURCE, copy, run
from .target import GCC_RUNTIME, Target

CA_BUNDLE = Path("/etc/ssl/certs/ca-certificates.crt")
REQUIRED_BACKENDS = ("libpq", "libmariadb", "libsqlite3", "librdkafka", "libnats", "libhiredis",
                     "librabbitmq", "libcurl", "libidn2")
NOTICES_HEADING = """Third-party software in this distribution of Postrider

The libraries in lib/postrider are builds of the versions below, and you may replace each
with a compatible one. They are unmodified unless their section says otherwise.
`apt-get source NAME=VERSION` on {system} fetches their source
code. The texts under /usr/share/common-licenses that the notices refer to are at the end.
"""


class Tree:
    """Collects the files of a build in `folder`."""

    def __init__(self, build: Path, work: Path) -> None:
        self.build = build
        self.program = build / "bin/postrider"
        self.target = Target(self.program)
        self.version = self.build_setting("CMAKE_PROJECT_VERSION")
        self.name = f"postrider-{self.version}-linux-{self.target.machine}"
        self.folder = work / self.name
        self.libraries = self.folder / "lib/postrider"
        self.documents = self.folder / "share/doc/postrider"
        # Each is empty when the target's own library is new enough.
        cross = [self.target.architecture] if self.target.is_foreign else []
        self.own_librdkafka = run(SOURCE / "scripts/fetch-librdkafka", "--where", *cross).strip()
        self.own_sqlite = run(SOURCE / "scripts/fetch-sqlite", "--where", *cross).strip()

    def build_setting(self, name: str) -> str:
        [value] = re.findall(rf"^{name}:\w+=(.*)", (self.build / "CMakeCache.txt").read_text(), re.MULTILINE)
        return str(value)

    def add_program(self) -> None:
        for source, copied in (
            (self.build / "packaging/bundle/postrider-launcher", self.folder / "bin/postrider"),
            (self.program, self.libraries / "postrider"),
        ):
            copy(source, copied)
            run(self.build_setting("CMAKE_STRIP"), copied)

    def add_libraries(self) -> None:
        # libcurl loads libidn2 too, so only the program's own list shows what it was built with.
        needed = run("readelf", "--dynamic", self.program)
        if missing := [name for name in REQUIRED_BACKENDS if f"[{name}." not in needed]:
            sys.exit(f"dist: this build lacks {', '.join(missing)}. Run scripts/install-deps.")
        copy(self.target.loader, self.libraries / "loader/postrider")
        linked = self.add_dependencies_of(self.program)
        # libmariadb loads its authentication plug-ins, such as caching_sha2_password, on demand.
        [client] = (path for name, path in linked.items() if name.startswith("libmariadb."))
        for plugin in (client.parent / "libmariadb3/plugin").glob("*.so"):
            copy(plugin, self.libraries / "libmariadb3/plugin" / plugin.name)
            self.add_dependencies_of(plugin)
        run(self.build_setting("CMAKE_STRIP"), "--strip-unneeded", *(self.libraries / name for name in GCC_RUNTIME))
        copy(CA_BUNDLE, self.libraries / CA_BUNDLE.name)

    def add_dependencies_of(self, file: Path) -> dict[str, Path]:
        own = ":".join(filter(None, (self.own_librdkafka, self.own_sqlite)))
        linked = self.target.libraries_of(file, preferred=own)
        for name, path in linked.items():
            copy(path, self.libraries / name)
        return linked

    def bill_of_materials(self) -> dict[str, Any]:
        shipped = self.libraries / "postrider"
        bill: dict[str, Any] = json.loads(run(SOURCE / "scripts/sbom", shipped))
        for component in bill["components"]:
            if self.own_librdkafka and component["name"] == "librdkafka1":
                version = self.own_librdkafka.rsplit("-", 1)[1]
                component.update(name="librdkafka", version=version,
                                 purl=f"pkg:github/confluentinc/librdkafka@v{version}")
            elif self.own_sqlite and component["name"] == "libsqlite3-0":
                version = Path(self.own_sqlite, "VERSION").read_text().strip()
                component.update(name="sqlite", version=version, purl=f"pkg:generic/sqlite@{version}")
        return bill

    def add_documents(self) -> None:
        bill = self.bill_of_materials()
        copy(SOURCE / "LICENSE", self.documents / "LICENSE")
        (self.documents / "sbom.cdx.json").write_text(json.dumps(bill, indent=2) + "\n")

        system = platform.freedesktop_os_release()["PRETTY_NAME"]
        sections = [NOTICES_HEADING.format(system=system)]
        for part in bill["components"]:
            notice = self.target.path(f"/usr/share/doc/{part['name']}/copyright")
            title = f"{part['name']} {part['version']}"
            if part["name"] == "librdkafka":
                title += "\n\nPostrider's scripts/fetch-librdkafka adds a fix to the metadata cache."
                notice = Path(self.own_librdkafka, "LICENSES.txt")
            elif part["name"] == "sqlite":
                title += "\n\nPostrider's scripts/fetch-sqlite builds it from the source in Debian 14's archive."
                notice = Path(self.own_sqlite, "LICENSE.md")
            elif part["name"] == "gcc":
                title += "\n\nIts runtime libraries are the compiler's own. Their source is at https://gcc.gnu.org."
                notice = self.target.path("/usr/share/doc/libstdc++6/copyright")
            sections.append(f"{title}\n\n{notice.read_text('utf-8')}")
        # The certificates are this system's, whatever the target is.
        certificates = run("dpkg-query", "--show", "--showformat=${Version}", "ca-certificates")
        notice = Path("/usr/share/doc/ca-certificates/copyright")
        sections.append(f"ca-certificates {certificates}\n\n{notice.read_text('utf-8')}")
        cited = set(re.findall(r"/usr/share/common-licenses/[\w.-]*\w", "".join(sections)))
        sections += [f"{path}\n\n{Path(path).read_text('utf-8')}"
                     for path in sorted(cited) if Path(path).is_file()]
        notices = f"\n{'=' * 79}\n".join(sections)
        (self.documents / "THIRD-PARTY-NOTICES.txt").write_text(notices, "utf-8")
