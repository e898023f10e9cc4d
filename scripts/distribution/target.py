"""The system that a program was built for: this one, or a sysroot of scripts/fetch-sysroot."""

import platform
import re
import sys
from pathlib import Path

from .files import SOURCE, run

# The kernel's name of each architecture, by the machine number in an ELF header.
MACHINES = {62: "x86_64", 183: "aarch64"}
# Debian and container images use the same names for these.
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
# These come with the compiler, which is newer than Debian's.
GCC_RUNTIME = ("libgcc_s.so.1", "libstdc++.so.6")


class Target:
    """Runs programs of the same architecture as `program`, and finds their libraries and packages."""

    def __init__(self, program: Path) -> None:
        with program.open("rb") as file:
            self.machine = MACHINES.get(int.from_bytes(file.read(20)[18:], "little"), platform.machine())
        self.architecture = ARCHITECTURES.get(self.machine, self.machine)
        self.is_foreign = self.machine != platform.machine()
        self.root = SOURCE / f"build/sysroot-{self.architecture}" if self.is_foreign else Path("/")
        self.emulator = [f"qemu-{self.machine}", "-L", str(self.root)] if self.is_foreign else []
        if not self.root.is_dir():
            sys.exit(f"dist: {self.root} is missing. Run scripts/fetch-sysroot {self.architecture}.")
        [loader] = re.findall(r"interpreter: (.+)\]", run("readelf", "--program-headers", program, LC_ALL="C"))
        self.loader = self.path(loader)

    def path(self, name: str) -> Path:
        """Returns where an absolute path of the target is on this system."""
        return self.root / name.lstrip("/")

    def run(self, *words: str | Path) -> str:
        return run(*self.emulator, *words, LD_LIBRARY_PATH="")

    def libraries_of(self, file: Path, preferred: str = "") -> dict[str, Path]:
        """Asks the target's loader for the libraries of `file`. It looks in the folders `preferred` first."""
        listed = self.run(self.loader, *(["--library-path", preferred] if preferred else []), "--list", file)
        found = re.findall(r"^\s*([^\s/]+) => (/.+) \(", listed, re.MULTILINE)
        # The emulator, too, prefers a path below the root to the same path on this system.
        return {name: self.path(path) if self.path(path).exists() else Path(path) for name, path in found}

    def dpkg_query(self) -> list[str]:
        """Returns the command that queries the target's packages."""
        return ["dpkg-query", f"--admindir={self.path('/var/lib/dpkg')}"]
