"""Builds small images around Debian's static busybox, and runs `orrery` in a scratch folder."""
import gzip
import hashlib
import io
import json
import os
import shlex
import shutil
import subprocess
import tarfile
from pathlib import Path

import jsonschema
import pytest

OUTPUT = jsonschema.Draft202012Validator(
    json.loads((Path(__file__).resolve().parents[2] / "docs/output.schema.json").read_text()))


def pytest_configure(config):
    config.addinivalue_line("markers", "slow: takes several CPU seconds, and is left to scripts/nightly by the gate")


def digest(content):
    return "sha256:" + hashlib.sha256(content).hexdigest()


class Lab:
    def __init__(self, folder):
        self.folder = folder
        (folder / "tools").mkdir()
        # No engine of this machine is ever asked.
        (folder / "tools/gzip").symlink_to(shutil.which("gzip"))

    @staticmethod
    def tar(entries):
        """An entry is a file's content, or a dictionary with the fields of its header."""
        archive = io.BytesIO()
        with tarfile.open(fileobj=archive, mode="w") as tar:
            for name, entry in entries.items():
                content = entry.encode() if isinstance(entry, str) else entry if isinstance(entry, bytes) else b""
                info = tarfile.TarInfo(name)
                for key, value in {"mode": 0o755, "size": len(content), **({} if content else entry or {})}.items():
                    setattr(info, key, value)
                tar.addfile(info, io.BytesIO(content))
        return archive.getvalue()

    def write(self, name, content):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
        path.chmod(0o755)

    def blob(self, content):
        self.write("images/blobs/" + digest(content).replace(":", "/"), content)
        return {"digest": digest(content), "size": len(content)}

    def image(self, *layers, architecture="amd64", **settings):
        """Writes the image `app` as the layout `images` and as `saved.tar`; returns its ID."""
        base = {"bin/busybox": Path("/bin/busybox").read_bytes(), "tmp": {"type": tarfile.DIRTYPE},
                **{f"bin/{name}": {"type": tarfile.SYMTYPE, "linkname": "busybox"} for name in
                   "sh cat ls id stat chown httpd wget sleep su hostname sync mkdir rmdir touch rm".split()},
                "etc/passwd": "root:x:0:0::/root:/bin/sh\napp:x:70:71::/home/app:/bin/sh\n",
                "etc/group": "root:x:0:\napp:x:71:\nextra:x:5:app\n"}
        plain = [self.tar(layer) for layer in (base, *layers)]
        config = json.dumps({"architecture": architecture, "os": "linux", "config": settings,
                             "rootfs": {"diff_ids": [digest(layer) for layer in plain]}}).encode()
        manifest = {"config": self.blob(config), "layers": [self.blob(gzip.compress(layer, 1)) for layer in plain]}
        entry = {**self.blob(json.dumps(manifest).encode()),
                 "annotations": {"org.opencontainers.image.ref.name": "app"}}
        self.write("images/index.json", json.dumps({"manifests": [entry]}))
        files = {f"{number}/layer.tar": layer for number, layer in enumerate(plain)}
        saved = [{"Config": "config.json", "RepoTags": ["docker.io/library/app:latest"], "Layers": list(files)}]
        self.write("saved.tar", self.tar({**files, "config.json": config, "manifest.json": json.dumps(saved)}))
        return digest(config)

    def orrery(self, line, code=0, **variables):
        done = subprocess.run(
            [os.environ.get("ORRERY_PROGRAM") or shutil.which("orrery"), *shlex.split(line)], cwd=self.folder,
            env={"PATH": f"{self.folder}/tools", "XDG_CACHE_HOME": f"{self.folder}/ca,che",
                 "SOURCE_DATE_EPOCH": "1767139200", **variables},
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        assert done.returncode == code, done.stdout
        return " ".join(done.stdout.split())

    @staticmethod
    def records(output):
        """The records that `--json` has printed among status lines and logs; each must fit the schema."""
        records, end = [], 0
        while (start := output.find('{"', end)) >= 0:
            record, end = json.JSONDecoder().raw_decode(output, start)
            OUTPUT.validate(record)
            records.append(record)
        return records

    def report(self, output):
        """The record of a run, or the summary of a campaign."""
        return self.records(output)[-1]

    def finding(self, output):
        """The first finding of a run or a campaign, together with the fields of its subject."""
        report = self.report(output)
        finding = report["findings"][0] if "findings" in report else report["finding"]
        return {**finding, **finding.get("subject", {})}

    def run(self, client, server=None, code=0, faults=None, verb="run --follow", **variables):
        idle = {"entrypoint": [], "command": ["sleep", "999"]}
        self.write("s.json5", json.dumps({
            "orrery": 1, "name": "s", "phases": {"chaos": "10s", "quiet": "2s"}, "faults": faults or {},
            "system": {"protocol": "programs", "roles": {"db": 1},
                       "options": {"programs": {"db": {"image": client.get("image", "./images"), **(server or idle)}}}},
            "clients": {"image": "./images", **client}}))
        return self.orrery(f"{verb} s.json5 --allow-scenario", code, **variables)


@pytest.fixture
def lab(tmp_path):
    return Lab(tmp_path)


@pytest.fixture(scope="session", autouse=True)
def scratch_cache(tmp_path_factory):
    """For the tests that pass their environment on; Go keeps its own cache."""
    home = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    os.environ.setdefault("GOCACHE", home + "/go-build")
    os.environ["XDG_CACHE_HOME"] = str(tmp_path_factory.mktemp("cache"))


STEERING = """
import json, os, socket, time
def call(path, body=None):
    data = b"" if body is None else json.dumps(body).encode()
    with socket.create_connection(("127.0.0.12", 7700)) as link:
        link.sendall(b"%s %s HTTP/1.0\\r\\nContent-Length: %d\\r\\n\\r\\n%s"
                     % (b"GET" if body is None else b"POST", path.encode(), len(data), data))
        head, _, content = link.makefile("rb").read().partition(b"\\r\\n\\r\\n")
    return content if head.split()[1] == b"200" else int(head.split()[1])
def run(node, script):
    done = json.loads(call("/commands/" + node, {"command": ["sh", "-ec", script]}))
    return done["output"].strip() if done["exit_code"] == 0 else done["exit_code"]
def fault(kind, lasts=None, **keys):
    answer = call("/faults", {"do": kind, **({"for": lasts} if lasts else {}), **keys})
    assert json.loads(answer)["outcome"] != "missed", answer
def heal():
    call("/heal", {}); call("/healed")
def equal(seen, wanted):
    assert seen == wanted, f"{seen!r} is not {wanted!r}"
"""


@pytest.fixture
def steer(lab):
    """Runs a test that steers idle nodes by commands; each keyword is a role, with its `count` among its keys."""
    def steer(test, verb="run --no-story", code=0, options=None, client=None, **roles):
        lab.write("test.py", STEERING + test)
        counts = {name: role.pop("count", 1) for name, role in roles.items()}
        programs = {name: role if "exports" in role else {"command": ["sleep", "9999"], **role}
                    for name, role in roles.items()}
        lab.write("s.json5", json.dumps({
            "orrery": 1, "name": "s", "phases": {"chaos": "test", "quiet": "600s"},
            "system": {"protocol": "programs", "roles": counts, "options": {"programs": programs, **(options or {})}},
            "clients": {"command": ["/usr/bin/python3", "-S", "test.py"], **(client or {})}}))
        return lab.orrery(f"{verb} s.json5 --allow-scenario", code, PATH=f"{lab.folder}/tools:/usr/bin:/bin",
                          ORRERY_SNAPSHOTS="log")
    return steer
