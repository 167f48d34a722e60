"""Reads every reports.toml of Tests/Applications, installs libraries, and makes the folders in which reports run."""
import compileall
import os
import py_compile
import shutil
import subprocess
import sys
import tomllib
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
SOURCES = ROOT / "Tests/Applications"
CACHE = Path(os.environ.get("APPLICATIONS", ROOT / ".build/applications")).resolve()
Table = dict[str, Any]


class Unprepared(Exception):
    """The libraries of a report cannot be installed, or its program cannot be built."""


def read(section: str, keys: str) -> dict[str, Table]:
    """The entries of all files, each with the `folder` of its file."""
    entries: dict[str, Table] = {}
    for path in [SOURCES / "reports.toml", *sorted(SOURCES.glob("*/**/reports.toml"))]:
        for name, entry in tomllib.loads(path.read_text()).get(section, {}).items():
            table: Table = {"pip": entry} if isinstance(entry, list) else entry
            if name in entries:
                sys.exit(f"{path}: {section}.{name} is in {entries[name]['folder']} too; rename one")
            if unknown := sorted(set(table) - set(keys.split())):
                sys.exit(f"{path}: {section}.{name} has the unknown key {unknown[0]}; there are: {keys}")
            entries[name] = table | {"folder": path.parent}
    return entries


LIBRARIES: dict[str, Table] = read("libraries", "pip debian unpack install build")
REPORTS: dict[str, Table] = read("reports", "group libraries fixed finding detail log at_end job")
GROUPS: list[str] = list(dict.fromkeys(report["group"] for report in REPORTS.values()))


def call(command: list[str], folder: Path) -> None:
    if subprocess.run(command, cwd=folder, stdout=sys.stderr).returncode != 0:
        raise Unprepared(f"this failed in {folder}: {' '.join(command)}")


def precompile(folder: Path, depth: int | None = None) -> None:
    """For native runs, and for releases in which nodes reject a .pyc that is checked by the time of its source."""
    compileall.compile_dir(folder, maxlevels=depth, force=True, quiet=2,
                           invalidation_mode=py_compile.PycInvalidationMode.UNCHECKED_HASH)


def require(package: str) -> None:
    """`package` is NAME or NAME=VERSION, where the version may lack its end."""
    name, _, version = package.partition("=")
    query: list[str] = ["dpkg-query", "--show", "--showformat", "${db:Status-Status} ${Version}", name]
    if not subprocess.run(query, capture_output=True, text=True).stdout.startswith(f"installed {version}"):
        raise Unprepared(f"install Debian 12's {name} {version}".strip())


def install(libraries: str) -> Path:
    entry: Table = LIBRARIES[libraries]
    for package in entry.get("debian", []):
        require(package)
    folder: Path = CACHE / "lib" / libraries
    if folder.exists():
        return folder
    partial: Path = folder.with_name(f"{libraries}.partial")
    shutil.rmtree(partial, ignore_errors=True)
    partial.mkdir(parents=True)
    if "pip" in entry:
        pins: list[str] = [f"--constraint={path}" for path in entry["folder"].glob("constraints.txt")]
        call([sys.executable, "-m", "pip", "install", "--quiet", "--no-compile", "--target", ".", *pins, *entry["pip"]],
             partial)
    if "unpack" in entry:
        call(["apt-get", "download", "-qq", *(name + "*" * ("=" in name) for name in entry["unpack"])], partial)
        for archive in sorted(partial.glob("*.deb")):
            call(["dpkg-deb", "--extract", archive.name, "."], partial)
            archive.unlink()
    if "install" in entry:
        call(["sh", "-ec", entry["install"]], partial)
    precompile(partial)
    return partial.rename(folder)


def prepare(name: str, libraries: str, sources: Path) -> Path:
    """A new copy of the scenarios in which `lib` leads to these libraries. It stays, so that findings replay."""
    folder: Path = CACHE / "runs" / name
    shutil.rmtree(folder, ignore_errors=True)
    # Python lists this folder, so an entry that the first finding added would change the later replay.
    (folder / ".orrery").mkdir(parents=True)
    for path in filter(Path.is_file, SOURCES.iterdir()):
        shutil.copy(path, folder)
    if sources != SOURCES:
        shutil.copytree(sources, folder, dirs_exist_ok=True)
    (folder / "lib").symlink_to(install(libraries))
    if "build" in LIBRARIES[libraries]:
        call(["sh", "-ec", LIBRARIES[libraries]["build"]], folder)
    precompile(folder, depth=0)
    return folder
