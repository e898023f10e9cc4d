"""The Composer package, and the wheels and npm packages: one of each with the program, and one without it."""

import base64
import hashlib
import json
import re
import shutil
import tomllib
import zipfile
from pathlib import Path

from .files import SOURCE, archive, copy, run
from .tree import Tree

NPM_CPUS = {"x86_64": "x64", "aarch64": "arm64"}
# Such a link would lead nowhere in a package, so only its text stays.
CHECKOUT_LINK = re.compile(r"\[([^\[\]]*)\]\(\.\./[^)]*\)")


def pack_wheel(root: Path, name: str, platforms: list[str], out: Path) -> None:
    info = f"{name}.dist-info"
    (root / info / "WHEEL").write_text(
        f"Wheel-Version: 1.0\nGenerator: postrider\nRoot-Is-Purelib: {str(platforms == ['any']).lower()}\n"
        + "".join(f"Tag: py3-none-{each}\n" for each in platforms))
    record = ""
    with zipfile.ZipFile(out / f"{name}-py3-none-{'.'.join(platforms)}.whl", "w", zipfile.ZIP_DEFLATED,
                         strict_timestamps=False) as wheel:
        for file in sorted(path for path in root.rglob("*") if path.is_file()):
            wheel.write(file, file.relative_to(root))
            digest = base64.urlsafe_b64encode(hashlib.sha256(file.read_bytes()).digest()).rstrip(b"=")
            record += f"{file.relative_to(root)},sha256={digest.decode()},{file.stat().st_size}\n"
        wheel.writestr(f"{info}/RECORD", f"{record}{info}/RECORD,,\n")


def write_wheels(tree: Tree, work: Path, out: Path, portable: Path) -> None:
    client, root = SOURCE / "clients/python", work / "wheel"
    project = tomllib.loads((client / "pyproject.toml").read_text())["project"]
    name = f"{project['name'].replace('-', '_')}-{tree.version}"
    info = root / f"{name}.dist-info"
    shutil.copytree(client / "postrider", root / "postrider", ignore=shutil.ignore_patterns("__pycache__"))
    copy(SOURCE / "LICENSE", info / "licenses/LICENSE")
    (info / "METADATA").write_text(
        f"Metadata-Version: 2.1\nName: {project['name']}\nVersion: {tree.version}\n"
        f"Summary: {project['description']}\nLicense: {project['license']}\n"
        f"Requires-Python: {project['requires-python']}\nDescription-Content-Type: text/markdown\n\n"
        + CHECKOUT_LINK.sub(r"\1", (client / "README.md").read_text()))
    pack_wheel(root, name, ["any"], portable)

    shutil.copytree(tree.folder, root / "postrider/program")
    shutil.copytree(tree.documents, info / "licenses", dirs_exist_ok=True)
    (info / "entry_points.txt").write_text("[console_scripts]\npostrider = postrider._program:main\n")
    # The program brings its own C library, so it runs wherever pip accepts either kind of wheel.
    pack_wheel(root, name, [f"{kind}_{tree.target.machine}" for kind in ("manylinux_2_17", "musllinux_1_1")], out)


def write_composer_package(version: str, work: Path, out: Path) -> None:
    """Composer reads every archive in the folder of an artifact repository, so `out` is a new one."""
    root = work / "composer/postrider"
    shutil.copytree(SOURCE / "clients/php", root, ignore=shutil.ignore_patterns("vendor", "composer.lock"))
    copy(SOURCE / "LICENSE", root / "LICENSE")
    for steps in (SOURCE / "clients/python/postrider/_schema").glob("*.json"):
        copy(steps, root / "schema" / steps.name)
    manifest = json.loads((root / "composer.json").read_text()) | {"version": version}
    (root / "composer.json").write_text(json.dumps(manifest, indent=4) + "\n")
    out.mkdir()
    archive(root.parent, out / f"postrider-php-{version}.tar.gz", root.name)


def write_npm_packages(tree: Tree, work: Path, out: Path, portable: Path) -> None:
    root = work / "npm/package"
    run(SOURCE / "scripts/build-typescript-client", root)

    def pack(file: Path, **fields: object) -> None:
        manifest = json.loads((root / "package.json").read_text()) | fields
        (root / "package.json").write_text(json.dumps(manifest, indent=2) + "\n")
        archive(root.parent, file, root.name)

    pack(portable / f"postrider-{tree.version}.npm.tgz", version=tree.version)
    shutil.copytree(tree.folder, root / "program")
    pack(out / f"{tree.name}.npm.tgz", os=["linux"], cpu=[NPM_CPUS.get(tree.target.machine, tree.target.machine)],
         bin={"postrider": "program/bin/postrider"})
