"""Writes OCI image layouts, so that a guest needs no tool for that."""
import hashlib
import io
import json
import tarfile
from pathlib import Path

KIND = "application/vnd.oci.image."


def blob(folder, kind, content):
    digest = hashlib.sha256(content).hexdigest()
    (folder / "blobs/sha256" / digest).write_bytes(content)
    return {"mediaType": KIND + kind, "digest": f"sha256:{digest}", "size": len(content)}


def image(folder, architecture, files):
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w", dereference=True) as tar:
        for path in files:
            tar.add(path)
    layer = blob(folder, "layer.v1.tar", archive.getvalue())
    platform = {"os": "linux", "architecture": architecture}
    settings = {**platform, "config": {"Env": [f"BUILT_FOR={architecture}"]},
                "rootfs": {"type": "layers", "diff_ids": [layer["digest"]]}}
    manifest = {"schemaVersion": 2, "layers": [layer],
                "config": blob(folder, "config.v1+json", json.dumps(settings).encode())}
    return {**blob(folder, "manifest.v1+json", json.dumps(manifest).encode()), "platform": platform}


def write_layout(name, architectures, files):
    """The same files of this machine as an image for each architecture; only BUILT_FOR tells them apart."""
    folder = Path(name)
    (folder / "blobs/sha256").mkdir(parents=True)
    (folder / "oci-layout").write_text(json.dumps({"imageLayoutVersion": "1.0.0"}))
    manifests = [image(folder, architecture, files) for architecture in architectures]
    (folder / "index.json").write_text(json.dumps({"schemaVersion": 2, "manifests": manifests}))
