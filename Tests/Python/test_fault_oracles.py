"""`orrery test --faults production` tries each request of a library's tests, and judges them by their traffic."""
import glob
import re
import sys

import pytest

# A mock of redis-server with GET, SET and INCR, whose data survives a crash.
SERVER = r"""#!/usr/bin/python3 -IS
import os, select, socket, sys
if "--version" in sys.argv:
    sys.exit(print("Mock server v=7.0.0"))
log, data = os.open("log", os.O_RDWR | os.O_CREAT | os.O_APPEND), {}
data.update(line.split() for line in os.read(log, 1 << 20).splitlines())
listener, peers = socket.create_server(("", 6379)), []
while True:
    for peer in select.select([listener] + peers, [], [])[0]:
        if peer is listener:
            peers.append(listener.accept()[0])
            continue
        try:
            request = peer.recv(999)
            while request and request.count(b"\n") <= 2 * int(request[1:2] or 1) and (rest := peer.recv(999)):
                request += rest
            verb, key, *value = request.split(b"\r\n")[2::2]
            if verb != b"GET":
                data[key] = value[0] if value else b"%d" % (int(data.get(key, 0)) + 1)
                os.write(log, b"%s %s\n" % (key, data[key]))
                os.fsync(log)
            peer.send(b":%s\r\n" % data.get(key, b"0"))
        except (OSError, ValueError):
            peers.remove(peer)
            peer.close()
"""
CLIENT = r"""
import os, socket
MISTAKE, link = os.environ.get("MISTAKE"), None
def ask(*words):
    global link
    for is_last in ([False, True] if MISTAKE == "retry" or words[0] != "INCR" and MISTAKE == "safe retry" else [True]):
        try:
            link = link or socket.create_connection((os.environ.get("STORE", "localhost"), 6379), timeout=2)
            link.sendall((f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode())
            reply = link.recv(99)
            while reply and not reply.endswith(b"\n") and (rest := link.recv(99)):
                reply += rest
            return int(reply[1:])
        except (OSError, ValueError) as error:
            if MISTAKE != "stuck":
                link.close() if link else None
                link = None
            if MISTAKE == "timeout" and isinstance(error, TimeoutError) or MISTAKE == "drop" and words[0] == "INCR":
                return 0
            if is_last:
                raise RuntimeError("no luck") from None
"""
SUITE = """
import os, unittest
from client import ask
def visit(self):
    key = os.urandom(4).hex()
    ask("INCR", "visits" + key)
    ask("SET", key, "7")
    self.assertEqual(ask("GET", key), 7)
Shop = type("Shop", (unittest.TestCase,), {f"test_{n}": visit for n in range(8)})
"""
TESTS = "--faults production --jobs 1 --seed 1 {} -- python3 -m unittest"


@pytest.fixture
def library(lab):
    (lab.folder / "tools/python3").symlink_to("/usr/bin/python3")
    for name, text in {"tools/redis-server": SERVER, "client.py": CLIENT, "test_shop.py": SUITE}.items():
        lab.write(name, text)
    return lab


def run(lab, code, options="--runs 3", servers="redis", **variables):
    return lab.orrery(f"test --with {servers} {TESTS.format(options)}", code, **variables)


@pytest.mark.parametrize("mistake", ["none", "safe retry"])
def test_a_sound_client_passes_with_all_requests_tested(library, mistake):
    output = run(library, 0, MISTAKE=mistake)
    assert "plan: 2 writes and 1 read get their faults" in output
    assert "2 of 2 writes and 1 of 1 read tested" in output and "no luck" in output and "warning" not in output


def test_a_write_that_is_applied_twice_is_found_although_the_test_passes(library):
    summary = library.report(run(library, 1, "--runs 1 --json", MISTAKE="retry"))
    wrong = [test for test in summary["tests"] if "verdict" in test]
    assert wrong and all(test["verdict"] == "wrong_write" for test in wrong)
    assert "`INCR` was applied twice" in wrong[0]["message"]


@pytest.mark.slow
def test_a_timeout_that_becomes_an_answer_is_found(library):
    assert re.search(r"wrong .*0 != 7.*cause: process-pause at redis", run(library, 1, MISTAKE="timeout"))


def test_a_client_that_never_reconnects_is_found(library):
    assert "after the heal" in run(library, 1, "--runs 1", MISTAKE="stuck")


def test_a_session_of_a_fixture_that_never_recovers_is_a_warning(library):
    library.write("test_shop.py", """import os, pytest
from client import ask
@pytest.fixture(autouse=True)
def user(): ask("GET", "user")
@pytest.mark.parametrize("n", range(8))
def test_visit(n): ask("INCR", os.urandom(4).hex())
""")
    command = f"test --with redis --faults production --jobs 1 --seed 1 --runs 1 -- {sys.executable} -m pytest"
    assert re.search(r"warning .*never reopened", library.orrery(command, 0, MISTAKE="stuck"))


SCRIPT = "test --with redis --faults production --jobs 1 --seed 1 --runs 3 -- python3 check.py"


def test_a_command_that_names_no_test_has_its_writes_judged(library):
    library.write("check.py", 'from client import ask\nask("INCR", "hits")')
    assert "`INCR` was applied twice" in library.orrery(SCRIPT, 1, MISTAKE="retry")


def test_counting_an_error_is_no_repeated_write(library):
    library.write("check.py", 'from client import ask\ntry: ask("INCR", "hits")\n'
                              'except RuntimeError: ask("INCR", "errors")')
    assert "1 of 1 write" in library.orrery(SCRIPT, 0)


def test_an_error_is_expected_if_the_runner_prints_only_totals(library):
    library.write("check.py", 'from client import ask\ntry: ask("GET", "k"); print("1 example, 0 failures")\n'
                              'except RuntimeError: print("1 example, 1 failure"); exit(1)')
    assert "which they account for" in library.orrery(SCRIPT, 0)


def test_no_secret_reaches_the_scenario_by_a_name_or_the_setup(library):
    secret = "madeUp77Qx"
    library.write("test_shop.py", SUITE + 'setattr(Shop, "test_" + os.environ["API_TOKEN"], visit)')
    run(library, 0, "--runs 1", API_TOKEN=secret)
    assert "--setup has the value of API_TOKEN" in run(library, 65, f"--setup 'login -p{secret}'", API_TOKEN=secret)
    scenarios = [path.read_text() for path in library.folder.glob(".orrery/test/*.json5")]
    assert any("courses" in text for text in scenarios) and secret not in "".join(scenarios)


def test_a_test_that_goes_on_after_an_error_has_made_no_retry(library):
    library.write("check.py", """from client import ask
errors = 0
for n in range(2):
    try: ask("GET", "cached") or ask("SET", "cached", "1")
    except RuntimeError: errors += 1
raise SystemExit(errors)""")
    assert "which they account for" in library.orrery(SCRIPT, 0)


def test_a_write_without_effect_is_a_warning(library):
    assert re.search(r"warning .*`INCR` took no effect", run(library, 0, MISTAKE="drop"))


def test_a_test_that_fails_without_faults_is_left_out_and_named(library):
    library.write("test_shop.py", SUITE + "Shop.test_broken = lambda self: self.assertEqual(1, 2)")
    assert re.search(r"left out, since they fail without faults: \S*test_broken.*1 != 2", run(library, 0))


def test_without_a_passing_test_nothing_is_judged(library):
    library.write("test_shop.py", SUITE.replace("key), 7", "key), 8"))
    output = run(library, 2)
    assert "no test passes without faults" in output and "7 != 8" in output and "plan:" not in output
    library.write("test_shop.py", SUITE.replace("key), 7", "key), 8") + "Shop.test_unit = lambda self: None")
    assert "no test that uses a server passes without faults" in run(library, 2)


def test_the_setup_runs_once_before_the_tests(library):
    library.write("test_shop.py", SUITE.replace('ask("GET", key), 7', 'ask("GET", "schema"), 1'))
    run(library, 0, """--runs 2 --setup 'python3 -Sc "import client; client.ask(\\"INCR\\", \\"schema\\")"'""",
        PATH=f"{library.folder}/tools:/bin")


COMPOSE = """
services:
  web: {build: ., environment: {STORE: cache, LIMIT: "7"}}
  cache: {image: "redis:7"}
  mailer: {image: example/mailer}
"""


@pytest.mark.parametrize("option", ["", "--in web"])
def test_the_tests_get_the_settings_of_their_service_and_only_the_servers_that_they_need(library, option):
    library.write("compose.yaml", COMPOSE)
    library.write("compose.override.yaml", "services: {web: {environment: [EXTRA=1]}}")
    library.write("Dockerfile", 'FROM python:3\nCOPY . .\nCMD ["python3", "-c", "exit(1)"]')
    check = 'assert os.environ["LIMIT"] + os.environ["EXTRA"] == "71" and "REDIS_URL" not in os.environ'
    library.write("test_shop.py", SUITE + check)
    output = run(library, 0, f"--runs 2 {option}", "compose.yaml")
    assert "of the service web" in output and "do not need them: web" in output and "not started: mailer" in output


@pytest.mark.parametrize("path", ["checks/own.py", "/checks/own.py", "own.py"])
def test_a_path_may_be_that_of_the_project_or_of_the_image(library, path):
    library.write("compose.yaml", COMPOSE)
    library.write("Dockerfile", 'FROM python:3\nCOPY checks /checks\nWORKDIR /checks')
    library.write("checks/own.py", 'import os\nassert os.environ["LIMIT"] == "7"')
    library.orrery(f"test --with compose.yaml:cache --in web --runs 1 --control off -- python3 {path}",
                   PATH=f"{library.folder}/tools:/bin")


def test_an_unknown_service_is_refused(library):
    library.write("compose.yaml", COMPOSE)
    assert 'no service "api"' in run(library, 65, "--in api", "compose.yaml")


@pytest.mark.slow
@pytest.mark.skipif(not glob.glob("/usr/lib/postgresql/*/bin/initdb"), reason="PostgreSQL is not installed")
def test_a_script_that_a_dockerfile_copies_to_the_init_folder_runs(lab):
    lab.write("compose.yaml", "services: {db: {build: ., ports: ['5432:5432']}}")
    lab.write("Dockerfile", "FROM postgres\nADD create.sql /docker-entrypoint-initdb.d")
    lab.write("create.sql", "CREATE DATABASE shop;")
    lab.orrery("test --with compose.yaml --runs 1 --control off -- psql -d shop -c SELECT",
               PATH=f"{lab.folder}/tools:/usr/bin")


@pytest.mark.slow
def test_the_default_time_gives_no_pass_while_requests_are_untested(library):
    # One test gets one fault in a run, so these need thousands of runs.
    library.write("test_shop.py", """import itertools, unittest
from client import ask
class Shop(unittest.TestCase):
    def test_all(self):
        for letters in itertools.product("ghijk", repeat=4):
            ask("".join(letters).upper(), "key", "7")
""")
    assert "requests untested; set a limit of your own" in run(library, 2, "")
    assert "untested; set a limit" not in run(library, 0, "--runs 2")
