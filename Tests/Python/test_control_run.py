"""The control run of `orrery test`; only a simulated run has ORRERY_SEED, and all secrets here are made up."""
import json
import os
import select
import shutil
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path
from xml.etree import ElementTree

import pytest
from runner_suites import needs, run_suite
from test_command_secrets import shell, written

TEST = "orrery test --jobs 1 --seed 1 --runs 2"
SIMULATED = 'test -n "$ORRERY_SEED"'
ONLY_NATIVE = f"echo 1..2; echo ok 1 - sound; {SIMULATED} && echo ok 2 - real && exit; echo not ok 2 - real; exit 1"


def judge(lab, script, code, options="", **variables):
    lab.write("t.sh", script)
    summary = lab.report(shell(lab, f"{TEST} -q --json {options} -- sh t.sh", code, **variables))
    return {test["name"]: test["outcome"] for test in summary.get("tests", [])}, summary


def caveats(summary):
    return " ".join(caveat["text"] for caveat in summary.get("caveats", []))


def test_what_fails_only_there_is_a_finding_without_a_seed_in_every_format(lab):
    tests, summary = judge(lab, ONLY_NATIVE, 1, "--junit out/j.xml --sarif out/s.sarif --output out/p.html")
    assert tests == {"sound": "always_passes", "real": "fails_in_control_run"}
    [finding] = summary["findings"]
    assert "seed" not in finding and finding["subject"]["test"] == "real"
    assert ElementTree.parse(lab.folder / "out/j.xml").find(".//testcase[@name='real']/failure") is not None
    assert len(json.loads((lab.folder / "out/s.sarif").read_text())["runs"][0]["results"]) == 1
    assert finding["signature"] in (lab.folder / "out/p.html").read_text()
    assert "1 fails only in the control run, 1 passed" in shell(lab, finding["replay"].replace(" -- ", " --seed 1 -- "))
    assert f"{finding['signature']}\ttest-passes\tsh\t-\t" in shell(lab, f"{TEST} -q --plain -- sh t.sh")
    assert judge(lab, ONLY_NATIVE, 0, "--control off")[0]["real"] == "always_passes"


def natively(lab, program):
    """Requires that a Python program comes to its end in the control run."""
    lab.write("t.py", program + "\nraise SystemExit(7)")
    [finding] = judge(lab, f"{SIMULATED} || python3 -S t.py", 1)[1]["findings"]
    assert "exited with code 7" in finding["detail"]


def test_sys_shows_the_machine_and_the_sandboxs_own_network(lab):
    natively(lab, f"""import os, socket
assert open("/sys/devices/system/cpu/online").read() == {Path("/sys/devices/system/cpu/online").read_text()!r}
assert sorted(os.listdir("/sys/fs/cgroup")) == {sorted(os.listdir("/sys/fs/cgroup"))}
shown = {{name for name in os.listdir("/sys/class/net") if os.path.isdir("/sys/class/net/" + name)}}
assert shown == {{name for _, name in socket.if_nameindex()}}""")


def test_the_kernels_settings_are_read_only(lab):
    natively(lab, """import os
mounts = [line.split() for line in open("/proc/self/mounts")]
assert all(os.statvfs(mount[1]).f_flag & os.ST_RDONLY for mount in mounts if mount[1].startswith("/sys"))
assert not os.access("/proc/sys/vm/swappiness", os.W_OK) and not os.access("/proc/sysrq-trigger", os.W_OK)""")


def test_it_has_the_files_of_dev_proc_and_sys_that_a_simulated_run_has(lab):
    paths = """/dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/shm /dev/fd/1 /dev/stdin /dev/stderr
        /proc/cpuinfo /proc/meminfo /proc/stat /proc/self/status /proc/self/cgroup /proc/net/dev
        /proc/sys/kernel/random/boot_id /sys/devices/system/cpu/possible"""
    script = f"for path in {' '.join(paths.split())}; do test -e $path || exit 1; done; echo whole >/dev/stdout"
    assert "control run" not in caveats(judge(lab, script, 0)[1])


RENAMING = {
    "conftest.py": """def pytest_runtest_logreport(report):
    if report.when == "call":
        print("\\n" + report.nodeid.replace("test_", "it_"), report.outcome.upper())
""",
    "test_m.py": """import os
def test_known(): assert 1 == 2
def test_new(): assert "ORRERY_SEED" in os.environ
def test_sees_no_hook(): assert "orrery" not in os.environ.get("PYTHONPATH", "")
"""}


def test_hooks_give_tests_the_names_of_simulated_runs(lab):
    answer = run_suite(lab, {**RENAMING, "t.sh": f"{sys.executable} -m pytest -qq -s -rN --tb=no"}, "sh t.sh")
    assert {test["name"]: test["outcome"] for test in answer.summary["tests"]} == {
        "test_m.py::test_known": "always_fails", "test_m.py::test_new": "fails_in_control_run",
        "test_m.py::test_sees_no_hook": "always_passes"}


@pytest.mark.parametrize("command, name, text, known, new", [
    pytest.param("mocha -R min t.js", "t.js", """const assert = require("assert");
it("known", () => assert(false)); it("new", () => assert(process.env.ORRERY_SEED));""",
                 "known", "new", marks=pytest.mark.skipif(not shutil.which("mocha"), reason="not installed: mocha")),
    pytest.param("rspec -o /dev/null t.rb", "t.rb", """RSpec.describe("a") do
  it("known") { raise "no" }
  it("new") { ENV.fetch("ORRERY_SEED") }
end""", "a known", "a new", marks=pytest.mark.skipif(not shutil.which("rspec"), reason="not installed: rspec")),
], ids=["mocha", "rspec"])
@pytest.mark.slow
def test_hooks_load_behind_a_script(lab, command, name, text, known, new):
    answer = run_suite(lab, {name: text, "t.sh": command + " >log; exit"}, "sh t.sh", NODE_PATH="/usr/share/nodejs")
    assert {test["name"]: test["outcome"] for test in answer.summary["tests"]} == {
        known: "always_fails", new: "fails_in_control_run"}


def test_the_line_of_a_failed_package_in_gotestsum_is_no_test(lab):
    tests, _ = judge(lab, f"""{SIMULATED} && echo '✖  .' || echo '✖  . (15ms)'
        printf '=== FAIL: . TestPay (0.00s)\\nDONE 1 tests, 1 failure in 1.191s\\n'; exit 1""", 1)
    assert tests == {"TestPay": "always_fails"}


def test_a_failure_that_only_the_control_run_names_counts_beside_a_known_one(lab):
    tests, _ = judge(lab, f"""echo 1..1; {SIMULATED} && echo 'not ok 1 - known' && exit 1
        echo 'not ok 1 - new'; exit 1""", 1)
    assert tests == {"known": "always_fails", "new": "fails_in_control_run"}


@pytest.mark.parametrize("option", ["--write-baseline", "--results"])
def test_a_baseline_knows_it_and_hides_no_other(lab, option):
    judge(lab, ONLY_NATIVE, 1, f"{option} known")
    judge(lab, ONLY_NATIVE, 0, "--baseline known --fail-on new")
    judge(lab, ONLY_NATIVE.replace("real", "other"), 1, "--baseline known --fail-on new")


def test_shards_and_a_resumed_campaign_keep_it(lab):
    for part in (1, 2):
        judge(lab, ONLY_NATIVE, 1, f"--part {part}/2 --results {part}.jsonl")
    [finding] = lab.report(shell(lab, "orrery merge --json 1.jsonl 2.jsonl"))["findings"]
    assert "seed" not in finding
    text = shell(lab, f"{TEST} --part 1/2 --results 1.jsonl --resume -- sh t.sh")
    assert "fails only in the control run" in text and "control run: " not in text


@pytest.mark.parametrize("second, code, outcome", [("ok", 2, "always_passes"), ("not ok", 1, "always_fails")])
def test_what_passes_only_there_is_undecided(lab, second, code, outcome):
    tests, summary = judge(lab, f"""
        echo 1..2; echo '{second} 1 - other'; {SIMULATED} && echo 'not ok 2 - limited' && exit 1
        echo 'ok 2 - limited'; test '{second}' = ok""", code)
    assert tests == {"limited": "undecided", "other": outcome}
    assert "limited passed in the control run and in no simulated run" in caveats(summary)


def test_a_command_without_named_tests_is_compared_as_a_whole(lab):
    [finding] = judge(lab, f"{SIMULATED} || exit 3", 1)[1]["findings"]
    assert "seed" not in finding and "exited with code 3" in finding["detail"]
    summary = judge(lab, f"{SIMULATED} || exit 0; cat /dev/fuse", 2)[1]
    assert "the likely reason is that Orrery refused /dev/fuse" in caveats(summary)
    [finding] = judge(lab, "exit 3", 1)[1]["findings"]
    assert "seed" in finding


def test_it_reaches_neither_the_users_files_nor_their_servers(lab, tmp_path_factory):
    outside = tmp_path_factory.mktemp("outside")
    lab.write("data", "mine")
    os.mkfifo(outside / "pipe")
    pipe = os.open(outside / "pipe", os.O_RDONLY | os.O_NONBLOCK)
    servers = [socket.create_server(("127.0.0.1", 0))] + [
        socket.create_server(str(folder / "s"), family=socket.AF_UNIX) for folder in (outside, lab.folder)]
    lab.write("t.py", f"""
import contextlib, os, socket
for place in [{servers[0].getsockname()!r}, "{outside}/s", "s", "/scenario/s"]:
    with contextlib.suppress(OSError):
        socket.socket(socket.AF_UNIX if isinstance(place, str) else socket.AF_INET).connect(place)
for path in ["data", "/scenario/data", "{outside}/new", "{outside}/pipe"]:
    with contextlib.suppress(OSError):
        os.write(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_NONBLOCK), b"lost")
assert open("data").read() == "lost" and len(open("/proc/net/route").readlines()) == 1
os.openpty(), socket.socket().bind((socket.gethostname(), 0))
raise SystemExit(7)""")
    summary = judge(lab, f"{SIMULATED} || python3 -S t.py", 1, OUTSIDE=str(outside))[1]
    assert "exited with code 7" in summary["findings"][0]["detail"]
    assert (lab.folder / "data").read_text() == "mine" and not (outside / "new").exists()
    assert not select.select(servers, [], [], 0)[0] and os.read(pipe, 9) == b""


def sleepers(mark):
    def command(process):
        try:
            return (process / "cmdline").read_bytes()
        except OSError:
            return b""
    return [process for process in Path("/proc").glob("[0-9]*") if command(process) == f"sleep\0{mark}\0".encode()]


def test_its_time_is_bounded_and_leaves_no_process(lab):
    mark = f"777.{os.getpid()}"
    summary = judge(lab, f"{SIMULATED} && exit; setsid sleep {mark} & sleep {mark}", 0, "--control 300ms")[1]
    assert "did not end within 300ms" in caveats(summary) and not sleepers(mark)
    assert "--control TIME" in caveats(judge(lab, "sleep 1800", 0)[1])


@pytest.mark.parametrize("number, code", [(signal.SIGINT, 130), (signal.SIGKILL, -9)])
def test_it_ends_with_orrery_and_is_made_again_on_resuming(lab, number, code):
    mark = f"778.{os.getpid()}"
    lab.write("t.sh", f'{SIMULATED} && exit; test -n "$NAP" && setsid sleep {mark}; exit 4')
    options = "--control 5m --results r.jsonl"
    child = subprocess.Popen(
        [os.environ.get("ORRERY_PROGRAM") or shutil.which("orrery"), *f"{TEST} {options} -- sh t.sh".split()[1:]],
        cwd=lab.folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
        env={"PATH": "/usr/bin:/bin", "XDG_CACHE_HOME": f"{lab.folder}/cache", "NAP": "1"})
    while not sleepers(mark):
        assert child.poll() is None
        time.sleep(0.05)
    child.send_signal(number)
    assert child.wait() == code
    deadline = time.monotonic() + 30
    while sleepers(mark):
        assert time.monotonic() < deadline
    assert "was cut off" in shell(lab, "orrery merge r.jsonl", 2)
    assert "code 4" in shell(lab, f"{TEST} {options} --resume -- sh t.sh", NAP="")


def trying(statement):
    """A command that fails without a word if a statement of Python does."""
    return f"python3 -S -c 'import os, socket; {statement}' 2>/dev/null"


# The sandbox's network has no route, so none of these leaves it.
@pytest.mark.parametrize("statement", [
    'socket.create_connection(("192.0.2.7", 80))', 'socket.create_connection(("2001:db8::7", 80))',
    'socket.getaddrinfo("host.invalid", 80)'], ids=["IPv4", "IPv6", "name"])
def test_a_failure_after_an_attempt_to_reach_the_network_is_a_caveat(lab, statement):
    summary = judge(lab, f"{SIMULATED} || {trying(statement)}", 0)[1]
    assert not summary["findings"] and "the command failed after an attempt to reach the network" in caveats(summary)


def test_words_about_the_network_and_a_closed_port_excuse_nothing(lab):
    closed = trying('socket.create_connection(("localhost", 1))')
    summary = judge(lab, f"{SIMULATED} && exit; {closed}; echo 'connect: Network is unreachable'; exit 1", 1)[1]
    assert "seed" not in summary["findings"][0]


def test_a_failure_before_a_lack_counts(lab):
    lookup = trying('socket.getaddrinfo("host.invalid", 80)')
    tests, summary = judge(lab, f"""echo 1..3
        {SIMULATED} && printf 'ok 1 - early\\nok 2 - between\\nok 3 - late\\n' && exit
        echo 'not ok 1 - early'; echo 'ok 2 - between'; head -c 200000 /dev/zero | tr '\\0' '\\n'
        {lookup}; echo 'not ok 3 - late'; exit 1""", 1)
    assert tests == {"early": "fails_in_control_run", "between": "always_passes", "late": "always_passes"}
    assert "late failed after an attempt" in caveats(summary)


def test_a_failure_in_a_full_sandbox_is_a_caveat(lab):
    summary = judge(lab, f"{SIMULATED} || head -c 9000000 /dev/zero >/tmp/big 2>&-", 0, "--limit tmp=4MiB")[1]
    assert "the command failed after its sandbox had run short of space" in caveats(summary)


def test_a_failure_for_lack_of_the_control_interface_is_a_caveat_and_hides_no_other(lab):
    steer = trying('socket.create_connection((os.environ["ORRERY_CONTROL"][7:].split(":")[0], 80))')
    tests, summary = judge(lab, f"""echo 1..2; test $$ -gt 1000 && printf 'ok 1 - steers\\nok 2 - real\\n' && exit
        if test -n "$ORRERY_CONTROL"; then {steer}; echo 'ok 1 - steers'; else echo 'not ok 1 - steers'; fi
        echo 'not ok 2 - real'; exit 1""", 1)
    assert tests == {"steers": "always_passes", "real": "fails_in_control_run"}
    assert "steers failed likely for lack of ORRERY_CONTROL" in caveats(summary)


@pytest.mark.parametrize("name", ["backend/deep/.env", "../home/.config/tool/hosts.yml"])
def test_a_secret_that_only_the_control_run_reads_is_masked(lab, name):
    lab.write("project/t.sh", f'{SIMULATED} && exit; echo "not ok 1 - got $(cat {name})"; exit 1')
    lab.write(os.path.normpath("project/" + name), "API_TOKEN=madeUp77Qx\n")
    (lab.folder / "out").mkdir()
    text = shell(lab, f"cd project; ORRERY_STATE_DIR=../.orrery {TEST} --results ../out/r.jsonl -- sh t.sh",
                 HOME=f"{lab.folder}/home")
    assert "got API_TOKEN=****" in text and "madeUp77Qx" not in text + written(lab)


def beside(lab, server, code, **keys):
    lab.write("server.py", server)
    lab.write("s.json5", json.dumps({"orrery": 1, "name": "s", "clients": {"command": ["true"]}, "system": {
        "protocol": "programs", "roles": {"db": 1}, "options": {"programs": {"db": {
            "setup": ["sh", "-c", "echo fresh >state"], "command": ["python3", "-S", "server.py"],
            "ready": {"port": 80}, "publish": ["80:80"], **keys}}}}}))
    lab.write("t.py", """import os, socket
for name in ("db", "localhost"):
    assert socket.create_connection((name, 80)).recv(9) == b"fresh\\n"
raise SystemExit(0 if "ORRERY_SEED" in os.environ else 7)""")
    return judge(lab, "python3 -S t.py", code, "--with s.json5 --vary none --stalls none")[1]


SERVER = """import socket
server = socket.create_server(("", 80))
while True:
    server.accept()[0].sendall(open("state", "rb").read())
"""


def test_it_has_servers_of_its_own(lab):
    assert "exited with code 7" in beside(lab, SERVER, 1)["findings"][0]["detail"]


def test_a_server_that_needs_the_simulation_is_a_caveat(lab):
    picky = 'import os\nassert os.getpid() > 1000\n' + SERVER
    assert "db exited with code 1 outside the simulation" in caveats(beside(lab, picky, 0))
    assert "db is published under another port" in caveats(beside(lab, SERVER, 0, publish=["80:80", "81:80"]))


@pytest.mark.parametrize("options, words", [
    ("--control soon", "is no time"), ("--control 1m --replay 1", "exclude each")])
def test_its_option_is_checked(lab, options, words):
    assert words in shell(lab, f"orrery test {options} -- true", 64)


def test_a_leak_is_found(lab):
    source = b"#include <stdlib.h>\nvoid lose(void) { malloc(9); }\nint main() { for (int n = 0; n < 9; n++) lose(); }"
    subprocess.run(["clang", "-w", "-fsanitize=address", "-xc", "-", "-o", lab.folder / "t"], input=source, check=True)
    summary = judge(lab, "./t", 1)[1]
    assert "reported a memory leak" in shell(lab, f"{TEST} -- ./t")
    assert "LeakSanitizer" in summary["findings"][0]["detail"] and "unseen" not in caveats(summary)


@needs("cargo")
def test_a_broken_doc_test_is_found(lab):
    answer = run_suite(lab, {
        "Cargo.toml": '[package]\nname = "m"\nversion = "0.1.0"\n',
        "src/lib.rs": "/// ```\n/// assert_eq!(m::one(), 2);\n/// ```\n"
                      "pub fn one() -> u8 { 1 }\n#[test]\nfn unit() {}\n",
    }, "cargo test --offline")
    assert answer.code == 1
    assert sorted(test["outcome"] for test in answer.summary["tests"]) == ["always_passes", "fails_in_control_run"]
