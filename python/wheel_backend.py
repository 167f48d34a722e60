"""Builds the wheel of orrery-sim (PEP 517); `wheel_backend.py PREFIX FOLDER` packs a static installation."""
from __future__ import annotations

import base64
import hashlib
import json
import platform
import shutil
import subprocess
import sys
import sysconfig
import tempfile
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
METADATA = """\
Metadata-Version: 2.1
Name: orrery-sim
Version: {version}
Summary: Deterministic simulation testing for distributed systems
License: Apache-2.0
Classifier: Framework :: Pytest
Classifier: Typing :: Typed
Requires-Python: >=3.8
Provides-Extra: pytest
Requires-Dist: pytest>=6.2; extra == "pytest"
Description-Content-Type: text/markdown

"""


class UnsupportedOperation(Exception):
    """Tells a front end to build the wheel straight from the checkout."""


def platforms(machine: str) -> list[str]:
    if sys.platform == "linux":
        return [f"{family}_{machine}" for family in ("manylinux_2_28", "musllinux_1_1")]
    return [sysconfig.get_platform().replace("-", "_").replace(".", "_")]


def pack(prefix: Path, folder: Path, machine: str = platform.machine(), runner: str = "env") -> str:
    """`runner` starts the program, which may be for another processor."""
    program = prefix / "bin/orrery"
    version = json.loads(subprocess.check_output([runner, program, "--version", "--json"]))["version"]
    version = version.replace("-dev", ".dev0")  # PEP 440
    data, info = f"orrery_sim-{version}.data", f"orrery_sim-{version}.dist-info"
    paths = {f"orrery_sim/{path.name}": path for path in sorted((ROOT / "python/orrery_sim").iterdir())}
    paths.update({f"{data}/data/{path.relative_to(prefix)}": path for path in sorted((prefix / "share").rglob("*"))})
    paths.update({f"{data}/scripts/orrery": program, f"{info}/LICENSE": ROOT / "LICENSE"})
    files = {name: path.read_bytes() for name, path in paths.items() if path.is_file()}
    files[f"{info}/METADATA"] = METADATA.format(version=version).encode() + (ROOT / "README.md").read_bytes()
    files[f"{info}/entry_points.txt"] = b"[pytest11]\norrery = orrery_sim.plugin\n"
    tags = "".join(f"Tag: py3-none-{name}\n" for name in platforms(machine))
    files[f"{info}/WHEEL"] = f"Wheel-Version: 1.0\nGenerator: orrery\nRoot-Is-Purelib: false\n{tags}".encode()
    files[f"{info}/RECORD"] = "".join([*map(record, files, files.values()), f"{info}/RECORD,,\n"]).encode()
    wheel = f"orrery_sim-{version}-py3-none-{'.'.join(platforms(machine))}.whl"
    with zipfile.ZipFile(folder / wheel, "w") as archive:
        for name, content in files.items():
            entry = zipfile.ZipInfo(name)
            entry.external_attr = (0o100755 if paths.get(name) == program else 0o100644) << 16
            archive.writestr(entry, content, zipfile.ZIP_DEFLATED)
    return wheel


def record(name: str, content: bytes) -> str:
    digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")
    return f"{name},sha256={digest},{len(content)}\n"


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    if not shutil.which("swift"):
        sys.exit("building orrery-sim needs a Swift toolchain (swift.org/install); its wheel needs none")
    with tempfile.TemporaryDirectory() as prefix:
        static = ["--static"] if sys.platform == "linux" else []
        subprocess.run([str(ROOT / "scripts/install"), *static, prefix], check=True)
        return pack(Path(prefix), Path(wheel_directory))


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    raise UnsupportedOperation("orrery-sim has no source distribution; install it from its git repository")


if __name__ == "__main__":
    pack(Path(sys.argv[1]), Path(sys.argv[2]), *sys.argv[3:])
