"""The container image, as an archive in the OCI layout that `docker load` reads too."""

import hashlib
import json
import os
import shutil
import tarfile
from pathlib import Path
from typing import Any

from .files import archive, copy, run
from .tree import CA_BUNDLE, Tree

IMAGE_USER = 10001
IMAGE_HOME = "/var/lib/postrider"
INDEX_TYPE = "application/vnd.oci.image.index.v1+json"

Descriptor = dict[str, Any]


def write_layer(tree: Tree, work: Path) -> Path:
    root = work / "rootfs"
    shutil.copytree(tree.folder, root / "usr")
    shutil.copytree("/usr/share/zoneinfo", root / "usr/share/zoneinfo", symlinks=True)
    copy(Path("/usr/share/doc/tzdata/copyright"), root / "usr/share/doc/tzdata/copyright")
    copy(CA_BUNDLE, root / CA_BUNDLE.relative_to("/"))
    (root / "etc/passwd").write_text(f"postrider:x:{IMAGE_USER}:{IMAGE_USER}::{IMAGE_HOME}:\n")
    (root / "etc/group").write_text(f"postrider:x:{IMAGE_USER}:\n")
    (root / "etc/nsswitch.conf").write_text("hosts: files dns\n")
    for folder in ("tmp", "etc/postrider", IMAGE_HOME[1:]):
        (root / folder).mkdir(parents=True)
    (root / "tmp").chmod(0o1777)

    def set_owner(entry: tarfile.TarInfo) -> tarfile.TarInfo:
        entry.uid = entry.gid = IMAGE_USER if f"/{entry.name}" == IMAGE_HOME else 0
        entry.uname = entry.gname = ""
        return entry

    with tarfile.open(work / "layer.tar", "w") as layer:
        for path in sorted(root.iterdir()):
            layer.add(path, path.name, filter=set_owner)
    return work / "layer.tar"


def blob(descriptor: Descriptor) -> str:
    return "blobs/" + str(descriptor["digest"]).replace(":", "/")


def add_image(layout: Path, tree: Tree, layer: Path) -> Descriptor:
    """Creates the layout, and returns the descriptor of the image's manifest."""
    image = f"--image={layout}:{tree.version}"
    run("umoci", "init", f"--layout={layout}")
    run("umoci", "new", image)
    run("umoci", "raw", "add-layer", image, layer)
    run("umoci", "config", image, "--os=linux", f"--architecture={tree.target.architecture}",
        f"--config.user={IMAGE_USER}:{IMAGE_USER}",
        f"--config.workingdir={IMAGE_HOME}", "--config.env=PATH=/usr/bin",
        "--config.entrypoint=/usr/bin/postrider", "--config.cmd=relay", "--config.cmd=--loop",
        f"--config.label=org.opencontainers.image.version={tree.version}")
    run("umoci", "gc", f"--layout={layout}")
    [entry] = json.loads((layout / "index.json").read_text())["manifests"]
    return {key: entry[key] for key in ("mediaType", "digest", "size")} | {
        "platform": {"os": "linux", "architecture": tree.target.architecture}}


def add_index(layout: Path, own: Descriptor, other: Path) -> Descriptor:
    """Adds the image in the archive `other`, and returns the descriptor of an index of both."""
    run("tar", "--extract", "--file", other, "--directory", layout, "blobs")
    [entry] = json.loads(run("tar", "--extract", "--to-stdout", "--file", other, "index.json"))["manifests"]
    del entry["annotations"]
    index = json.dumps({"schemaVersion": 2, "mediaType": INDEX_TYPE, "manifests": [entry, own]}).encode()
    descriptor = {"mediaType": INDEX_TYPE, "digest": f"sha256:{hashlib.sha256(index).hexdigest()}", "size": len(index)}
    (layout / blob(descriptor)).write_bytes(index)
    return descriptor


def write_image(tree: Tree, work: Path, out: Path, other: Path | None) -> None:
    """With `other`, the image of another architecture, the archive holds both under one name."""
    layout, tag = work / "image", f"postrider:{tree.version}"
    own = add_image(layout, tree, write_layer(tree, work))
    named = add_index(layout, own, other) if other else own
    # Container engines name the image after these annotations.
    names = {"org.opencontainers.image.ref.name": tree.version, "io.containerd.image.name": tag}
    (layout / "index.json").write_text(json.dumps({
        "schemaVersion": 2, "mediaType": INDEX_TYPE, "manifests": [named | {"annotations": names}]}))
    # Docker's classic image store reads this list instead, and keeps one architecture for a name.
    manifest = json.loads((layout / blob(own)).read_text())
    (layout / "manifest.json").write_text(json.dumps([{
        "Config": blob(manifest["config"]), "RepoTags": [tag],
        "Layers": [blob(layer) for layer in manifest["layers"]]}]))
    name = f"postrider-{tree.version}-linux" if other else tree.name
    archive(layout, out / f"{name}.oci.tar", *sorted(os.listdir(layout)))
