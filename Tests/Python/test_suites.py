"""What is counted of a test program, and what its outputs must not show. All credentials are made up."""
import json
import os

import pytest

ASSERTION = json.dumps({"antithesis_assert": {
    "hit": True, "must_hit": True, "assert_type": "always", "condition": False, "message": "login %s"}})


def shell(script, **keys):
    return {"entrypoint": ["sh", "-ec"], "command": [script], **keys}


@pytest.mark.parametrize("script, code, words", [
    ("echo 2 skipped in 0.01s", 2, "n2 ran 0 tests, and skipped 2;"),
    ("echo no tests ran in 0.01s; exit 5", 2, "n2 ran 0 tests;"),
    ("echo no tests ran in 0.01s; exit 4", 1, "exited with code 4"),
    ("""echo '<testcase name="a"><skipped message="no db"/></testcase>' >/r.xml""", 2, 'skipped 1 ("no db")'),
    ("echo '1/1 Test #1: db .......***Skipped   0.00 sec'", 2, "n2 ran 0 tests, and skipped 1;"),
    ("echo 3 passed, 1 skipped in 0.01s", 0, "tests that ran: 3 of 4"),
])
def test_a_run_passes_only_if_a_test_has_run(lab, script, code, words):
    lab.image({"stale.xml": '<testcase name="old"/>'})
    assert words in lab.run(shell(script), code=code, verb="run --no-story")


def test_touching_an_old_report_runs_no_test(lab):
    lab.image({"data/stale.xml": '<testcase name="old"/>'}, Volumes={"/data": {}})
    assert "ran 0 tests" in lab.run(shell("touch /data/stale.xml; echo 2 skipped in 0.01s"), code=2, verb="run")


def test_a_campaign_adds_up_its_tests(lab):
    lab.image()
    output = lab.run(shell("echo 3 passed in 0.01s"), verb="fuzz --runs 2 --jobs 1 --junit j.xml --runner again")
    assert '"tests_run":6' in output and "6 tests ran" in output
    assert 'name=""' not in (lab.folder / "j.xml").read_text()


def test_a_baseline_knows_a_failed_test_by_its_error(lab):
    def fuzz(error, flags, code):
        script = f"echo 'FAILED a.py::test_a{error}'; exit 1"
        return lab.run(shell(script), code=code, verb=f"fuzz --runs 1 --jobs 1 {flags}")

    lab.image()
    fuzz("", "--results any", 1)
    fuzz("", "--baseline any --fail-on new", 0)
    assert "1 new, 0 known" in fuzz(" - KeyError: 1", "--baseline any --fail-on new --results key", 1)
    assert "not seen again" not in fuzz(" - KeyError: 2", "--baseline key --fail-on new", 0)
    assert "with the error OSError" in fuzz(" - OSError: 1", "--baseline key --fail-on new", 1)


def test_connection_strings_have_secrets_and_settings_have_none(lab):
    lab.image()
    lab.write(".env", "A=jdbc:postgresql://db/a?user=u&password=Zq7w1\nB=Host=db;Password=Zq7w2\nTOKEN_TTL=3600\n"
              "C=https://Zq7w3-long-token@db\nD=amqp://u:Zq7w4@a,amqp://u:Zq7w5@b\n")
    output = lab.run(shell("echo 3600 Zq7w1 Zq7w2 Zq7w3-long-token Zq7w4 Zq7w5"))
    assert "3600 ***** *****" in output and "Zq7w" not in output


def test_no_output_has_a_secret(lab):
    lab.image()
    for name, text in {"db.env": "DB_PASSWORD=Zq7w@rd/1\nAPI_KEY=always\nPW=test", "token": "Zq7w-token\n",
                       "key.json": '{"user": "app", "password": "Zq7w-json"}'}.items():
        lab.write(name, text)
    lab.write("suite", f"""
        all="$DB_PASSWORD,Zq7w%40rd%2F1,$(cat /run/secrets/token),Zq7w-json,$SHELL_TOKEN"
        wget -qO- "db/$all" || echo $all >$ORRERY_HISTORY
        printf '<testcase classname="%s" name="test_login[%s]"/>' $all $all >/report.xml
        printf '{ASSERTION}\\n' $all >>$ANTITHESIS_SDK_LOCAL_OUTPUT
        echo "FAILED test_a.py::test_login[$all] - $all"; exit 1""")
    client = shell(". /suite", env_file=["db.env"], secret_files=["key.json"], inherit=["SHELL_TOKEN"],
                   files={"/run/secrets/token": "token", "/suite": "suite"})
    server = shell("echo test is up; httpd -f", ready={"log": "test is up", "port": 80})
    os.mkdir(lab.folder / "out")
    reports = " ".join(f"--{kind} out/{kind}" for kind in ("junit", "results", "sarif", "output"))
    output = lab.run(client, server, 1, verb=f"fuzz --runs 1 --jobs 1 {reports}", SHELL_TOKEN="Zq7w-shell")
    assert "failed the test test_a.py::test_login[*********," in output and "login *********," in output
    output += lab.orrery("replay s.json5@1 --allow-scenario --calls n2 --pcap out/pcap", 1, SHELL_TOKEN="Zq7w-shell")
    assert "GET /*********," in output and "Zq7w" not in output
    files = [path for top in ("out", ".orrery") for path in (lab.folder / top).rglob("*") if path.is_file()]
    assert {"report.xml", "n2.history", "pcap", "output"} <= {path.name for path in files}
    assert [path for path in files if b"Zq7w" in path.read_bytes()] == []
    results = (lab.folder / "out/results").read_text()
    assert '"suite":' in results and '"token":' not in results
    assert "cannot read the secrets in typo" in lab.run(shell(":", secret_files=["typo"]), code=65)


def test_a_kept_run_has_only_what_a_node_has_changed(lab):
    lab.image({"volume/seed": "of the image"})
    lab.write("aws/credentials", "a made-up credential")
    lab.write("aws/config", "old\n")
    client = shell("touch /a/credentials; cat /a/credentials >/copy; echo new >/a/config; echo 1 >/data/made; exit 1",
                   files={"/a": "aws", "/data": "aws"}, disk=["/data", "/volume"])
    lab.run(client, shell("sleep 999", files=["aws"]), 1, verb="run --no-story")
    [kept] = lab.folder.glob(".orrery/runs/*")
    assert {str(path.relative_to(kept)) for path in kept.glob("*/**/*") if path.is_file()} == {"n2.root/data/made"}
    assert (kept / "n2.changed").read_text() == "/a/config\n"
