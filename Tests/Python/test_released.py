"""The files that 0.4.0 and 0.5.0 stored, in Tests/Released, work with this program and Python package."""
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

import json5
import pytest

ROOT = Path(__file__).resolve().parents[2]
PATH = "/usr/bin:/bin"


class Release(NamedTuple):
    folder: Path
    examples: int
    # Of servers.jsonl: the digest, the runs, the events, and each finding's signature and runs.
    summary: tuple


FOURTH = Release(ROOT / "Tests/Released/ae69bd2b", 50, ("fc360570f6cb91ff", 4, 5207, [("F-67ee32eb", 1)]))
FIFTH = Release(ROOT / "Tests/Released/4f44580c", 70, ("79cb0d83ee606fe6", 1, 2789, [("F-67ee32eb", 1)]))

CONTROL = """
import http.client, json, os
def call(path, body=None, status=200):
    connection = http.client.HTTPConnection(os.environ["ORRERY_CONTROL"].removeprefix("http://"))
    connection.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body))
    answer = connection.getresponse()
    assert answer.status == status, (path, answer.status, answer.read())
    return answer
def inject(kind, node, **keys):
    return json.load(call("/faults", {"do": kind, "node": node, **keys}))
assert os.environ["ORRERY_SEED"] == "0x2a"
assert inject("crash", "store")["outcome"] == "skipped"
struck = inject("crash", "store", **{"for": "1s"})
assert (struck["outcome"], struck["faults"], struck["nodes"]) == ("struck", ["crash n1"], ["n1"]), struck
missed = inject("crash", "store", **{"for": "1s"})
assert missed["outcome"] == "missed" and missed["reason"], missed
json.load(call("/healed"))
assert inject("lost-reply", "store")["outcome"] == "armed"
json.load(call("/heal", {}))
log = call("/logs/store?since=1")
assert (log.read(), log.headers["Orrery-Lines"]) == (b"recovered 0 records\\n", "2")
assert log.headers["Orrery-Lines-Missing"] == "0"
call("/faults", {"do": "nothing"}, 400), call("/nothing", None, 404), call("/heal", None, 405)
for f, value in ("write", 1), ("read", 2):
    for kind in "invoke", "ok":
        call("/operations", {"type": kind, "f": f, "value": value, "key": 1, "process": "a"})
"""

VERDICTS = """
import os, orrery_sim, pytest
@pytest.mark.orrery(scenario="steered.json5", runs=1)
def test_fails(cluster):
    cluster.heal()
    assert False, f"seed {cluster.seed} with {os.path.dirname(orrery_sim.__file__)}"
@pytest.mark.xfail
@pytest.mark.orrery('steered.json5?system.options.programs.store.command=["false"]')
def test_never_starts(): pass
"""


@pytest.fixture(scope="module", params=[FOURTH, FIFTH], ids=lambda release: release.folder.name)
def release(request):
    return request.param


@pytest.fixture(scope="module")
def shipped(release, tmp_path_factory):
    folder = tmp_path_factory.mktemp("shipped")
    subprocess.run(["tar", "-xzf", f"{release.folder}.tar.gz"], cwd=folder, check=True)
    return folder


def with_files(lab, release):
    shutil.copytree(release.folder, lab.folder, dirs_exist_ok=True)
    return lab


@pytest.fixture
def stored(lab):
    """The files of 0.4.0, which include a steered scenario and its tests."""
    return with_files(lab, FOURTH)


def test_the_plugin_runs_stored_tests_and_replays_its_verdicts(stored):
    variables = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}

    def run(*options):
        return subprocess.run([sys.executable, "-m", "pytest", "--strict-markers", *options], cwd=stored.folder,
                              env=variables, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout

    stored.write("test_verdicts.py", VERDICTS)
    output = run("--orrery-runs=1", "--orrery-seed-from=1", "-k", "verdicts or power_loss")
    assert "= 2 failed, 1 passed" in output and "the cluster did not start" in output, output
    seed = re.search(r"::test_fails .*?--orrery-replay (\w+)", output, re.S)[1]
    output = run("test_verdicts.py", "--orrery-replay", seed)
    assert "= 2 failed" in output and "the cluster did not start" in output, output
    assert f"seed {int(seed, 0)} with {sys.prefix}" in output, output


def test_the_control_routes_steer_a_stored_scenario(stored):
    scenario = json5.loads((FOURTH.folder / "steered.json5").read_text())
    scenario["clients"] = {"command": ["python3", "control.py"], "skip_faults": [1], "checker": "register",
                           "templates": False}
    stored.write("own.json5", json.dumps(scenario))
    stored.write("control.py", CONTROL)
    report = json.loads(stored.orrery("run own.json5 --seed 42 --allow-scenario --no-story --json -q", 1, PATH=PATH))
    # The checker sees the wrong read only if the program has passed.
    assert report["finding"]["property"] == "history", report["finding"]


def test_examples_of_external_programs_are_read(lab, release, shipped):
    files = [*shipped.glob("examples/servers/*/*.json5"), *shipped.glob("examples/any-language/*.json5")]
    assert len(files) == release.examples
    for file in files:
        refusal = lab.orrery(f"run {file}", 64)
        assert "--allow" in refusal and not re.search(r"\.json5:\d", refusal), refusal


def test_stored_results_give_their_summary(lab, release):
    output = with_files(lab, release).orrery("merge servers.jsonl --json -q", 1)
    assert "the simulator's revision was 1" in output
    summary = lab.report(output)
    findings = [(finding["signature"], finding["runs"]) for finding in summary["findings"]]
    assert (summary["digest"], summary["runs"], summary["events"], findings) == release.summary
    lab.orrery("merge servers.jsonl --output report.html", 1)
    assert "linearizable" in (lab.folder / "report.html").read_text()


def test_a_capsule_of_another_revision_that_misses_its_bug_is_not_fixed(stored):
    capsule = json5.loads((FOURTH.folder / "lost-write.capsule").read_text())
    # The server keeps its bug, but no power loss meets it.
    capsule.update(faults={}, phases={"chaos": "100ms", "quiet": "100ms"})
    stored.write("lost-write.capsule", json.dumps(capsule))
    result = json.loads(stored.orrery("replay lost-write.capsule --allow-scenario --json -q", 2, PATH=PATH))
    assert result["state"] == "STALE" and "20 other seeds as well" in result["detail"]
    assert "revision" in result["detail"]


def test_the_json_of_orrery_test_serves_as_a_baseline(lab):
    output = with_files(lab, FIFTH).orrery(
        "test --json -q --seed 1 --runs 16 --jobs 1 --baseline test.jsonl --fail-on new"
        " -- python3 -m pytest -p no:orrery test_flaky.py", PATH=PATH)
    assert [record["state"] for record in lab.records(output) if record["kind"] == "since"] == ["ongoing"]
