"""The interfaces of releases 0.4.0 and 0.5.0, frozen in Tests/Released, against this program and Python package."""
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
    verbs: int
    examples: int
    # Of servers.jsonl: the digest, the runs, the events, and each finding's signature and runs.
    summary: tuple


FOURTH = Release(ROOT / "Tests/Released/ae69bd2b", 25, 50, ("fc360570f6cb91ff", 4, 5207, [("F-67ee32eb", 1)]))
FIFTH = Release(ROOT / "Tests/Released/4f44580c", 26, 70, ("79cb0d83ee606fe6", 1, 2789, [("F-67ee32eb", 1)]))

# Prints a line for each thing that a caller can rely on, so a compatible package prints a superset.
INTERFACE = """
import inspect, orrery_sim, orrery_sim.cluster, orrery_sim.driver
def describe(path, value):
    print(path)
    if isinstance(value, int):
        print(path, "=", value)
    elif inspect.isfunction(value):
        parameters = inspect.signature(value).parameters.values()
        print(path, "requires", [p.name for p in parameters if p.default is p.empty and "VAR" not in p.kind.name])
        for place, p in enumerate(parameters):
            default = p.default.__name__ if callable(p.default) else repr(p.default)
            print(path, p.name, p.kind.name, place if p.kind < p.KEYWORD_ONLY else "", default)
    elif inspect.isclass(value):
        print(path, "unpacks to", getattr(value, "_fields", None))
        for base in value.__mro__:
            print(path, "is a", base.__name__)
        for name, member in vars(value).items():
            if name == "__init__" or name[0] != "_":
                describe(f"{path}.{name}", member)
for module in orrery_sim, orrery_sim.cluster, orrery_sim.driver:
    for name in getattr(module, "__all__", dir(module)):
        value = getattr(module, name)
        if name[0] != "_" and (name.isupper() or name == "Body" or "orrery_sim" in getattr(value, "__module__", "")):
            describe(f"{module.__name__}.{name}", value)
"""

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
    subprocess.run([sys.executable, "-m", "compileall", "-q", "python"], cwd=folder, check=True)
    return folder


def with_files(lab, release):
    shutil.copytree(release.folder, lab.folder, dirs_exist_ok=True)
    return lab


@pytest.fixture
def stored(lab):
    """The files of 0.4.0, which include a steered scenario and its tests."""
    return with_files(lab, FOURTH)


def test_python_names_and_signatures_remain(shipped):
    old, new = (set(subprocess.check_output([sys.executable, "-BSc", INTERFACE], cwd=top / "python", text=True)
                    .splitlines()) for top in (shipped, ROOT))
    assert {"orrery_sim.driver.CRASH = 13", "orrery_sim.Cluster.logs since POSITIONAL_OR_KEYWORD 2 0"} <= old
    assert old - new == set()


def test_the_options_of_the_plugin_remain(lab, shipped):
    def options(top):
        variables = {"PYTHONPATH": str(top / "python"), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
        text = subprocess.check_output([sys.executable, "-Bm", "pytest", "-p", "orrery_sim.plugin", "--help"],
                                       cwd=lab.folder, env=variables, text=True)
        return set(re.findall(r"^  (--orrery[\w-]*|orrery_\w+)", text, re.M))

    # An option may leave the help; the next test runs the one that has.
    assert {"--orrery-seed"} <= options(shipped) <= options(ROOT) | {"--orrery-seed"}


@pytest.mark.parametrize("release, package, selection, passes", [
    (FOURTH, "released", "", 5), (FIFTH, "released", "verdicts or power_loss", 1),
    (FIFTH, "current", "verdicts or power_loss", 1),
], indirect=["release"], scope="module", ids=["0.4.0", "0.5.0", "current"])
def test_the_plugin_keeps_its_mark_options_and_verdicts(stored, shipped, package, selection, passes):
    variables = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}
    if package == "released":
        variables["PYTHONPATH"] = str(shipped / "python")

    def run(*options):
        return subprocess.run([sys.executable, "-m", "pytest", "--strict-markers", *options], cwd=stored.folder,
                              env=variables, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout

    stored.write("test_verdicts.py", VERDICTS)
    output = run("--orrery-runs=1", "--orrery-seed-from=1", "-k", selection)
    assert f"= 2 failed, {passes} passed" in output and "the cluster did not start" in output, output
    seed = re.search(r"::test_fails .*?--orrery-(?:seed|replay) (\w+)", output, re.S)[1]
    output = run("test_verdicts.py", "--orrery-seed", seed)
    assert "= 2 failed" in output and "the cluster did not start" in output, output
    assert f"seed {int(seed, 0)} with {shipped if package == 'released' else sys.prefix}" in output, output


def test_control_routes_and_fields_remain(stored):
    scenario = json5.loads((FOURTH.folder / "steered.json5").read_text())
    scenario["clients"] = {"command": ["python3", "control.py"], "skip_faults": [1], "checker": "register",
                           "templates": False}
    stored.write("own.json5", json.dumps(scenario))
    stored.write("control.py", CONTROL)
    report = json.loads(stored.orrery("run own.json5 --seed 42 --allow-scenario --no-story --json -q", 1, PATH=PATH))
    # The checker sees the wrong read only if the program has passed.
    assert report["finding"]["property"] == "history", report["finding"]


def test_verbs_and_flags_remain(lab, release):
    rows = [line.split() for line in Path(f"{release.folder}.commands.txt").read_text().splitlines()]
    assert len(rows) == release.verbs
    for verb, *flags in rows:
        # A flag may leave the help, so this asks the parser. The unknown flag keeps the verb from running.
        listed = re.findall(r"(?<!\w)--?[\w-]+", lab.orrery(f"help {verb}"))
        for flag in set(flags) - set(listed):
            assert not re.search(f"unknown option .?{flag}", lab.orrery(f"{verb} {flag} 1 --no-such-flag", 64))


def names(schema, path=""):
    """The path of each key and each enumerated value, after the protocol to which it belongs."""
    if "if" in schema:
        yield from names(schema["then"], schema["if"]["properties"]["system"]["properties"]["protocol"]["const"])
    members = {**schema.get("$defs", {}), **schema.get("properties", {})}
    for name, member in members.items():
        yield f"{path}/{name}"
        yield from names(member, f"{path}/{name}")
    yield from (f"{path}={value}" for value in schema.get("enum", []))
    for inner in [*schema.get("allOf", []), *schema.get("anyOf", []), *schema.get("oneOf", []),
                  schema.get("items"), schema.get("additionalProperties")]:
        if isinstance(inner, dict):
            yield from names(inner, path)


@pytest.mark.parametrize("file", ["docs/scenario.schema.json", "docs/output.schema.json"])
def test_scenario_keys_and_json_fields_remain(shipped, file):
    """The Swift tests keep both files in step with the program."""
    old, new = (set(names(json.loads((top / file).read_text()))) for top in (shipped, ROOT))
    # For real servers the released schema listed one role and two marks, where any name is allowed.
    free = r"programs/(system/(roles|defects|nodes)|check|clients/servers=)"
    old = {name.replace("/programs/server", "/programs") for name in old if not re.match(free, name)}
    assert len(old) > 500 and old - new == set()


def test_examples_of_external_programs_are_read(lab, release, shipped):
    files = [*shipped.glob("examples/servers/*/*.json5"), *shipped.glob("examples/any-language/*.json5")]
    assert len(files) == release.examples
    for file in files:
        refusal = lab.orrery(f"run {file}", 64)
        assert "--allow" in refusal and not re.search(r"\.json5:\d", refusal), refusal


def test_stored_results_give_their_summary(lab, release):
    summary = json.loads(with_files(lab, release).orrery("merge servers.jsonl --json -q", 1))
    findings = [(finding["signature"], finding["runs"]) for finding in summary["findings"]]
    assert (summary["digest"], summary["runs"], summary["events"], findings) == release.summary


def test_a_capsule_of_another_revision_that_misses_its_bug_is_not_fixed(stored):
    capsule = json5.loads((FOURTH.folder / "lost-write.capsule").read_text())
    # The server keeps its bug, but no power loss meets it.
    capsule.update(faults={}, phases={"chaos": "100ms", "quiet": "100ms"})
    stored.write("lost-write.capsule", json.dumps(capsule))
    result = json.loads(stored.orrery("replay lost-write.capsule --allow-scenario --json -q", 2, PATH=PATH))
    assert result["state"] == "STALE" and "20 other seeds as well, but the kernel's revision" in result["detail"]


def fields(value, path=""):
    """The path and the type of every value in a JSON document."""
    yield path, type(value)
    if isinstance(value, dict):
        for key, member in value.items():
            yield from fields(member, f"{path}/{key}")
    elif isinstance(value, list):
        for element in value:
            yield from fields(element, f"{path}[]")


def test_the_json_of_orrery_test_keeps_its_fields(lab):
    text = with_files(lab, FIFTH).orrery(
        "test --json -q --seed 1 --runs 8 --jobs 1 -- python3 -m pytest -p no:orrery test_flaky.py", 1, PATH=PATH)
    stored = [json.loads(line) for line in (FIFTH.folder / "test.jsonl").read_text().splitlines()]
    printed = []
    while text:
        record, end = json.JSONDecoder().raw_decode(text)
        printed.append(record)
        text = text[end:].lstrip()
    old, new = ({field for record in records for field in fields(record, record["kind"])}
                for records in (stored, printed))
    assert ("summary/tests_run", int) in old and old - new == set()
    assert "test_hopes" in printed[-1]["findings"][0]["subject"]["test"]
