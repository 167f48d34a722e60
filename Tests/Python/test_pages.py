"""The summary and the pages of a plain test suite."""
import json
import re

import pytest
from test_tls import prepare

LOST = {"at": "500ms", "do": "lost-reply", "node": "api", "for": "3s"}


def data(html, part):
    return json.loads(re.search(rf'class="{part}".*?application/json">(.*?)</script>', html, re.S)[1])


def test_a_summary_has_what_applies(lab):
    lab.image()
    for verb, code in ("run", 0), ("fuzz --runs 1 --jobs 1", 2):
        output = lab.run({"command": ["sleep", "2"]}, code=code, faults={"script": [{**LOST, "node": "db"}]}, verb=verb)
        assert "none took effect by role db: lost-reply 1" in output and "(injected, with or without effect)" in output
        assert "reordered" not in output and "0 ok" not in output


@pytest.mark.slow
def test_a_page_begins_with_the_story_and_hides_the_plugins_reference(lab):
    # The failure needs both faults, or the story would leave one out.
    client = ('time.sleep(0.7); refused = socket.socket().connect_ex(("n1", 443)); time.sleep(2.3)\n'
              'assert post("lost") or not refused')
    prepare(lab, client, script=[
        {"at": "500ms", "do": "crash", "node": "api", "for": "500ms"}, {**LOST, "at": "3500ms"}])
    lab.write("orrery_sim/_node.py", "import client")
    words = ["/usr/bin/python3", "-m", "orrery_sim._node", ".", "test_a[b]", "/top/test_c.py", "--rootdir=/top", "-x"]
    scenario = json.loads((lab.folder / "s.json5").read_text())
    scenario["clients"]["env"] = {"PYTHONPATH": "/scenario"}
    lab.write("s.json5", json.dumps(scenario))
    reference = "s.json5?clients.runner=" + json.dumps(words)
    lab.orrery(f"report '{reference}@1' --allow-scenario -o run")
    lab.orrery(f"fuzz '{reference}' --allow-scenario --seeds 1..1 --jobs 1 --output campaign", 1)
    run, campaign = ((lab.folder / name).read_text() for name in ("run", "campaign"))
    for html in run, campaign:
        assert "clients.runner" not in html and "pytest 'test_c.py::test_a[b]' -x --orrery-replay 0x1" in html
        [down] = [span for span in data(html, "lab")["downtimes"] if span["lane"] == 0 and "to" in span]
        assert down["from"] < down["to"]
        assert [(row["from"], row["lane"]) for row in data(html, "lab")["story"]["rows"] if row["kind"] == "lost"] == [
            (0, 1)]
        assert [fault["labels"][-1] for fault in data(html, "lab")["faults"]] == ["n1", "n1"]
    assert run.index('class="lab"') < run.index('class="timeline"')
    assert [(round(time / 1e6), *nodes) for time, *nodes in data(run, "timeline")["unread"]].count((4, 0, 1)) == 1
