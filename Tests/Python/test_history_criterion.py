"""What judges the history of a test program: clients.model and clients.checker."""
import json

import pytest

# The read misses an element whose add has completed; a later read has it. Only the model forbids that.
STALE = [("add", "1", "1"), ("read", "nil", "[]"), ("read", "nil", "[1]")]
SENDS = [("send", "[[:send :x 1] [:send :x 2]]", "[[:send :x [0 1]] [:send :x [1 2]]]")]
WHOLE = SENDS + [("poll", "[[:poll]]", "[[:poll {:x [[0 1] [1 2]]}]]")]
UNREAD_TAIL = SENDS + [("poll", "[[:poll]]", "[[:poll {:x [[0 1]]}]]")]
LOST_TAIL = UNREAD_TAIL + [("poll", "[[:poll]]", "[[:poll {}]] :final? true")]


def judge(lab, operations, code, **keys):
    (lab.folder / "h.edn").write_text("".join(
        f"{{:process {process} :type :invoke :f :{f} :value {asked}}}\n"
        f"{{:process {process} :type :ok :f :{f} :value {result}}}\n"
        for process, (f, asked, result) in enumerate(operations)))
    command = ["/bin/sh", "-c", 'cat "$ORRERY_FOLDER/h.edn" >"$ORRERY_HISTORY"']
    (lab.folder / "s.json5").write_text(json.dumps({
        "orrery": 1, "name": "s", "system": {"protocol": "programs"}, "clients": {"command": command, **keys}}))
    return lab.orrery("run s.json5 --seed 1 --allow-scenario --no-story", code)


@pytest.mark.parametrize("keys, code", [
    ({"checker": "set"}, 1), ({"model": "set"}, 1), ({"checker": "set", "model": "none"}, 0),
    ({"checker": "sequential", "model": "set"}, 0)])
def test_a_scenario_says_which_of_two_namesakes_judges(lab, keys, code):
    assert ("both a model and a checker" in judge(lab, STALE, code, **keys)) == ("model" not in keys)


@pytest.mark.parametrize("operations, code", [(WHOLE, 0), (LOST_TAIL, 1), (UNREAD_TAIL, 2)])
def test_the_checker_judges_what_its_namesake_cannot_read(lab, operations, code):
    judge(lab, operations, code, checker="log")


@pytest.mark.parametrize("keys, words", [
    ({"model": "none"}, "needs a checker"), ({"model": "set-full"}, 'write checker: "set-full"'),
    ({"model": "set", "checker": "set-full"}, "linearizable or sequential"),
    ({"checker": "sequential"}, "needs a model"), ({"model": "none", "checker": "register"}, "unknown checker")])
def test_keys_that_do_not_fit_are_refused(lab, keys, words):
    assert words in judge(lab, STALE, 65, **keys)
