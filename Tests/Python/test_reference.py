"""The generated pages of docs/reference, and the lists of the program from which they come."""
import json
import os
import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def check(folder):
    program = os.environ.get("ORRERY_PROGRAM") or shutil.which("orrery")
    return subprocess.run([ROOT / "scripts/generate/reference", program, "--check", "--into", folder],
                          stderr=subprocess.PIPE, text=True)


def test_the_generated_pages_are_current():
    done = check(ROOT / "docs/reference")
    assert (done.returncode, done.stderr) == (0, "")


def test_a_changed_default_makes_its_page_stale(tmp_path):
    page = shutil.copytree(ROOT / "docs/reference", tmp_path / "pages") / "fault-kinds.md"
    edited = page.read_text().replace("| 50ms |", "| 60ms |")
    page.write_text(edited)
    done = check(page.parent)
    assert done.returncode == 1 and f"{page} is stale" in done.stderr
    assert page.read_text() == edited


def test_a_fault_is_listed_with_the_defaults_of_all_its_keys(lab):
    def defaults(kind, use):
        keys = json.loads(lab.orrery(f"list faults {kind} --json"))["faults"][0]["fault"][use]
        return {key["name"]: key.get("default") for key in keys}

    assert defaults("crash-loop", "scripted") == {"at": None, "for": None, "node": None, "down": None, "up": None}
    assert defaults("deployment", "scripted") == {"at": None, "for": "5s", "node": None, "grace": "30s"}
    assert defaults("death", "random")["lasts"] == "ignored"
    text = lab.orrery("list faults crash-loop")
    assert "down the range of the downtime ([shortest, longest]; required)" in text and "docs/" not in text
