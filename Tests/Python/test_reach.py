"""A campaign covers `varies`, and says what it has reached and what it has not."""
import itertools
import json

import pytest

FUZZ = "fuzz s.json5 --allow-scenario --no-story -q"
LETTERS = {"clients.env.A": list("abcdd"), "clients.env.B": list("xy")}
CRASH = {"script": [{"at": "1s", "for": "500ms", "do": "crash", "node": "n1"}]}
DRIVER = """
import json, sys
for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"], "id": number}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""
REGISTER = """
import json, sys
values = {}
for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    body = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    if request["type"] == "write":
        values[request["key"]] = request["value"]
    elif request["type"] == "read":
        body["value"] = values.get(request["key"])
    elif request["type"] == "cas":
        body.update(type="error", code=10)
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""


def scenario(lab, server=None, runs_per_boot=1, **more):
    lab.write("s.json5", json.dumps({
        "orrery": 1, "name": "s", "phases": {"chaos": "4s", "quiet": "1s"},
        "system": {"protocol": "programs", "roles": {"db": 1}, "options": {
            "runs_per_boot": runs_per_boot, "programs": {"db": server or {"command": ["/bin/sleep", "999"]}}}},
        "clients": {"count": 1, "command": ["/bin/sleep", "4"], "env": {"A": "a", "B": "x"}}, **more}))


def records(lab, line, code=0):
    return lab.records(lab.orrery(line + " --json", code))


def test_the_first_boots_draw_every_value_and_then_every_pair(lab):
    lists = {"A": "abcdd", "B": "xy", "C": "pq"}
    pairs = {a + b for one, other in itertools.combinations(lists.values(), 2) for a in one for b in other}
    lab.write("server.sh", "echo $A$B $A$C $B$C; exec /bin/sleep 999")
    server = {"command": ["/bin/sh", "server.sh"], "env": lists, "marks": {pair: pair for pair in sorted(pairs)}}
    scenario(lab, server, check={"sometimes": sorted(pairs)},
             varies={f"system.options.programs.db.env.{name}": list(values) for name, values in lists.items()})
    assert records(lab, f"{FUZZ} --seed 1 --runs 4 --jobs 1", 2)[-1]["untested"] == []
    # There are 16 variants, and the greedy cover takes one boot more than the best.
    goals = records(lab, f"{FUZZ} --seed 1 --runs 9 --jobs 1")[-1]["goals"]
    assert len(goals) == 20 and all(goals.values())


@pytest.mark.slow
def test_parts_and_a_resumed_campaign_have_the_same_runs_and_summary(lab):
    scenario(lab, runs_per_boot=2, varies=LETTERS, faults=CRASH)
    whole = records(lab, f"{FUZZ} --seed 2 --runs 3 --jobs 2")[-1]
    assert whole["reached"] == {"restarts": 3} and whole["untested"] == [{
        "scenario": "s", "values": ["clients.env.A=a", "clients.env.A=b"], "runs_for_values": 8,
        "checkers": [], "faults": [], "unreached": []}]
    for part in "12":
        assert "untested" not in records(lab, f"{FUZZ} --seed 2 --runs 3 --jobs 1 --part {part}/2 --results {part}")[-1]
    # The advice on settings needs the scenario's file, which `merge` does not read.
    advice = [caveat for caveat in whole["caveats"] if "system.options." in caveat["text"]]
    assert [caveat["inconclusive"] for caveat in advice] == [False, False]
    merged = {**whole, "caveats": [caveat for caveat in whole["caveats"] if caveat not in advice]}
    assert records(lab, "merge 2 1") == [merged]
    lab.orrery(f"{FUZZ} --seed 2 --runs 1 --jobs 1 --results r")
    text = lab.orrery(f"{FUZZ} --runs 3 --jobs 1 --results r --resume")
    assert "never drawn for clients.env.A: a, b the scenario's first 8 runs draw every value" in text
    assert "per CPU-min" not in text and records(lab, "merge r") == [merged]


def test_a_campaign_that_began_without_chosen_boots_keeps_its_seeds(lab):
    scenario(lab, varies=LETTERS)
    header = records(lab, f"{FUZZ} --seed 2 --runs 1 --jobs 1")[0]
    del header["boots"]
    lab.write("old", json.dumps(header, separators=(",", ":")) + "\n")
    lab.orrery(f"{FUZZ} --results old --resume --jobs 1")
    scenario(lab)
    lab.orrery(f"{FUZZ} --seed 2 --runs 1 --results plain --jobs 1")
    old, plain = (json.loads((lab.folder / name).read_text().splitlines()[-1]) for name in ["old", "plain"])
    assert old["standing"]["witness"]["run"] == plain["standing"]["witness"]["run"]


def test_a_workload_that_was_never_drawn_is_named_with_its_checker(lab):
    lab.write("driver.py", DRIVER)
    clients = [{"count": 1, "workload": name, "rate": 2, "command": ["/usr/bin/python3", "-S", "driver.py"]}
               for name in ["unique-ids", "lin-kv"]]
    scenario(lab, clients=clients[0], varies={"clients": clients})
    text = lab.orrery(f"{FUZZ} --seed 2 --runs 1 --jobs 1")
    assert "never drawn for clients: workload=lin-kv so these checkers never ran: linearizable" in text
    assert "reached client operations" in text and "per CPU-min" not in text
    assert "per CPU-min client operations" in lab.orrery(f"{FUZZ} --seed 2 --runs 1 --jobs 1 --verbose")


def test_what_was_not_tested_waits_for_verbose_unless_the_campaign_can_pass(lab):
    scenario(lab, faults=CRASH, varies=LETTERS,
             clients={"count": 1, "command": ["/bin/sh", "-c", "/bin/sleep 4; exit 1"], "env": {"A": "a", "B": "x"}})
    line = f"{FUZZ} --seed 1 --runs 1 --jobs 1"
    rows = ["never drawn for", "reached restarts", "by role", "distinct behaviour"]
    for options, code, shown in ("", 1, []), (" --fail-on none", 0, rows[:2]), (" --verbose", 1, rows):
        text = lab.orrery(line + options, code)
        assert [row for row in rows if row in text] == shown, text


@pytest.mark.parametrize("names", ["ext4", "strict"])
def test_a_pass_under_power_losses_says_what_ext4_hides(lab, names):
    server = {"command": ["/bin/sh", "-c", "echo data >file; exec /bin/sleep 999"]}
    scenario(lab, server, faults={"script": [{**CRASH["script"][0], "do": "power-loss"}]})
    text = lab.orrery(f"{FUZZ} --seed 1 --runs 1 --jobs 1".replace("s.json5", f"s.json5?system.options.names={names}"))
    assert ("set system.options.names to strict" in text) == (names == "ext4"), text


def test_a_register_without_compare_and_set(lab):
    lab.write("driver.py", REGISTER)
    clients = {"count": 1, "workload": "lin-kv", "rate": 50, "command": ["/usr/bin/python3", "-S", "driver.py"]}
    scenario(lab, clients=clients)
    assert "if the server has none, set clients.cas to false" in lab.orrery(f"{FUZZ} --seed 1 --runs 1 --jobs 1", 1)
    scenario(lab, clients={**clients, "cas": False})
    assert "none in 1 run (checked by linearizable)" in lab.orrery(f"{FUZZ} --seed 1 --runs 1 --jobs 1")


def test_the_seed_decides_which_value_a_campaign_begins_with(lab):
    scenario(lab, varies={"clients.env.A": ["a", "b"]})
    undrawn = {records(lab, f"{FUZZ} --seed {seed} --runs 1 --jobs 1")[-1]["untested"][0]["values"][0]
               for seed in range(1, 7)}
    assert undrawn == {"clients.env.A=a", "clients.env.A=b"}


def test_a_repeated_leader_line_and_that_of_the_boot_are_no_change(lab):
    server = {"command": ["/bin/sh", "-c", "while :; do echo leading; /bin/sleep 1; done"],
              "leader": "leading", "ready": {"log": "leading"}}
    scenario(lab, server)
    assert "never reached: leader changes" in lab.orrery(f"{FUZZ} --seed 1 --runs 1 --jobs 1")
    scenario(lab, server, faults=CRASH)
    assert records(lab, f"{FUZZ} --seed 1 --runs 2 --jobs 1")[-1]["reached"] == {"leader changes": 2, "restarts": 2}


def test_a_cell_of_a_review_need_not_change_the_leader(lab):
    scenario(lab, {"command": ["/bin/sh", "-c", "echo leading; exec /bin/sleep 999"],
                   "leader": "leading", "ready": {"log": "leading"}})
    output = lab.orrery("review s.json5 --allow-scenario --runs 1 --jobs 1 --faults crash-leader-1s")
    assert "fault=crash-leader-1s" in output and "never reached" not in output


def test_a_claim_to_lead_ends_with_its_process(lab):
    server = {"command": ["/bin/sh", "-c", "[ -e led ] || echo leading; : >led; /bin/sync; exec /bin/sleep 999"],
              "leader": "leading"}
    scenario(lab, server, faults=CRASH)
    assert lab.orrery("logs s.json5@1 --allow-scenario").count("becomes the leader") == 1


def test_a_pass_names_the_faults_of_a_preset_that_had_no_effect(lab):
    scenario(lab, faults={"preset": "adversarial", "full-disk": False})
    summary = records(lab, f"{FUZZ} --seed 1 --runs 2 --jobs 1 --results r")[-1]
    reached, idle = summary["reached"], summary["untested"][0]["faults"]
    assert {"torn-write", "fsync-error"} <= set(idle) and "full-disk" not in idle
    assert summary["faults"]["power-losses"] > 0 and "power-loss" not in idle
    assert reached["combinations"] == sum(count for name, count in reached.items() if name.startswith("combination "))
    assert "kinds of fault that have not hit anything: " + idle[0] in lab.orrery("merge r")
