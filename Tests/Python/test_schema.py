"""The scenario schema against scenarios of real servers; ScenarioReferenceTests keeps that file current."""
import json
from pathlib import Path

import json5
import jsonschema
import pytest

ROOT = Path(__file__).resolve().parents[2]
SCENARIO = json.dumps({
    "orrery": 1, "name": "s", "faults": {"preset": "production", "crash": False}, "check": {"sometimes": ["mine"]},
    "system": {"protocol": "programs", "roles": {"db": 2, "web": 1}, "options": {
        "hostnames": {"primary": {"nodes": ["n1", "n2"], "ttl": "1s", "promote": ["up"], "demote": ["down"]}},
        "programs": {"db": {"image": "db"}, "web": {"command": ["web"], "after_start": ["db"]}}}},
    "clients": {"image": "tests", "templates": True, "skip_faults": [1], "checker": "register", "servers": "web"}})


@pytest.fixture
def validator():
    return jsonschema.Draft7Validator(json.loads((ROOT / "docs/scenario.schema.json").read_text()))


def test_the_examples_are_valid(validator):
    files = [*ROOT.glob("examples/servers/*/*.json5"), *ROOT.glob("Tests/Released/*/lost-write.capsule")]
    assert len(files) > 40
    assert [(file, error.message) for file in files
            for error in validator.iter_errors(json5.loads(file.read_text()))] == []


def test_keys_that_depend_on_others_are_known_and_their_misspellings_are_not(validator):
    validator.validate(json.loads(SCENARIO))
    for key in "templates", "skip_faults", "checker", "hostnames", "ttl", "promote", "after_start", "crash":
        assert not validator.is_valid(json.loads(SCENARIO.replace(f'"{key}"', f'"{key}x"'))), key
