"""The Debian package of the C++ library."""

from pathlib import Path

from .files import SOURCE, copy, run
from .tree import Tree


def write_development_package(tree: Tree, work: Path, out: Path) -> None:
    """The archives use this system's C++ libraries, so a cross build has no such package."""
    if tree.target.is_foreign:
        return
    root = work / "development"
    run("cmake", "--install", tree.build, "--component", "development", "--prefix", "/usr", DESTDIR=str(root))
    run("strip", "--strip-debug", *root.rglob("*.a"))
    copy(SOURCE / "LICENSE", root / "usr/share/doc/libpostrider-dev/copyright")
    architecture = run("dpkg", "--print-architecture").strip()
    # Each major version of fmt has symbols of its own.
    fmt = int(run("pkg-config", "--modversion", "fmt").split(".")[0])
    (root / "DEBIAN").mkdir()
    (root / "DEBIAN/control").write_text((SOURCE / "packaging/bundle/development.control").read_text().format(
        version=tree.version, architecture=architecture, fmt=fmt, next_fmt=fmt + 1))
    run("dpkg-deb", "--root-owner-group", "-Zgzip", "-z3", "--build", root,
        out / f"libpostrider-dev_{tree.version}_{architecture}.deb")
