"""Secrets in the command of `orrery test` and in files such as `.env.test`; all of them are made up."""
import base64
import os
import re
import shutil
import subprocess
from xml.etree import ElementTree

import pytest

PATH = "/usr/bin:/bin"
TOKEN = "Made up'\"$PWD ${API_TOKEN}\\9x"


def shell(lab, line, code=1, **variables):
    """Runs a line as a user would paste it."""
    program = os.environ.get("ORRERY_PROGRAM") or shutil.which("orrery")
    done = subprocess.run(
        ["/bin/bash", "-c", f'orrery() {{ "{program}" "$@"; }}; {line}'], cwd=lab.folder, text=True,
        env={"PATH": PATH, "XDG_CACHE_HOME": f"{lab.folder}/cache", **variables},
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert done.returncode == code, done.stdout
    return done.stdout


def campaign(lab, command, **variables):
    """Returns the output of a campaign that fails, and the replay command in its JUnit report."""
    text = shell(lab, f"orrery test --jobs 1 --seed 1 --runs 1 --junit out/j.xml -- {command}", **variables)
    report = "\n".join(ElementTree.parse(lab.folder / "out/j.xml").getroot().itertext())
    return text, re.search(r"orrery test .*--replay .*", report)[0]


def written(lab):
    files = [path for top in ("out", ".orrery") for path in (lab.folder / top).rglob("*") if path.is_file()]
    return "".join(path.read_text(errors="replace") for path in files if path.suffix != ".test")


@pytest.mark.slow
def test_a_run_gets_the_value_and_every_output_its_name(lab):
    lab.write("wanted", "".join(f"{word}\n" for word in [TOKEN, f"--token=${TOKEN}.", "${API_TOKEN}$${API_TOKEN}"]))
    lab.write("t.sh", 'printf "%s\\n" "$COPY" "$@" | tee /dev/stderr | cmp - wanted && echo not ok 1 - got it; exit 1')
    command = """env COPY="$API_TOKEN" sh t.sh --token=\\$"$API_TOKEN". '${API_TOKEN}$${API_TOKEN}'"""
    text, replay = campaign(lab, command, API_TOKEN=TOKEN)
    assert "got it" in text and replay in text and 'COPY="${API_TOKEN}"' in replay
    again = shell(lab, replay, API_TOKEN=TOKEN)
    records = shell(lab, f"orrery test --jobs 1 --runs 1 --json -- {command}", API_TOKEN=TOKEN)
    [scenario] = lab.folder.glob(".orrery/test/*.json5")
    stored = f"orrery replay {scenario}@1 --allow-scenario --no-story"
    assert "got it" in again and "got it" in shell(lab, stored, API_TOKEN=TOKEN)
    assert "Made up" not in text + again + records + written(lab)
    assert "the variable API_TOKEN is required" in shell(lab, stored, code=65)


@pytest.mark.parametrize("name, value, command, spelling", [
    ("DB_PASSWORD", "madeUp77", 'sh -c "test ${#DB_PASSWORD} != $DB_PASSWORD; exit 1"', """ '"${DB_PASSWORD}"'; """),
    ("DB_PASSWORD", "test", "env P=$DB_PASSWORD sh -c false test a/test", '"${DB_PASSWORD}" sh -c false test a/test'),
    ("PIN_KEY", "madeup", "false -p$PIN_KEY madeup.py $PIN_KEY", '-p"${PIN_KEY}" madeup.py "${PIN_KEY}"'),
    ("DSN", "app:madeUp77@tcp(db:3306)/shop", 'false "$DSN"', 'false "${DSN}"'),
    ("URL", "redis://:madeUp77@db", "false madeUp77", '"${URL_SECRET:?set it to the secret in URL}"'),
    ("UNUSED", "", "false madeUp88", '"${FILE_TOKEN:?set it to FILE_TOKEN of .env.test}"'),
])
def test_each_kind_of_secret_has_a_spelling(lab, name, value, command, spelling):
    lab.write(".env.test", "FILE_TOKEN=madeUp88\n")
    text, replay = campaign(lab, command, **{name: value})
    assert spelling in replay and "madeUp" not in text + written(lab)


def test_an_encoded_secret_gets_a_warning(lab):
    encoded = base64.b64encode(b"app:madeUp77madeUp").decode()
    assert "holds an encoded secret" in campaign(lab, f"false {encoded}", API_TOKEN="madeUp77madeUp")[0]


def test_connection_strings_and_files_are_masked_in_logs(lab):
    lab.write(".env.test", "API_TOKEN=madeUp1\nCOLOUR=turquoise")
    lab.write("db.env", "A=app:made@Up2/@unix(/run/my.sock)/shop\nB=app:madeUp3@/shop")
    lab.write("t.sh", 'cat .env.test db.env; echo "$DSN $MODULES"')
    text = shell(lab, "orrery test --replay 1 -- sh t.sh", code=0,
                 DSN="app:madeUp4@tcp(db)/shop?tls=true", MODULES="lib:node_modules/@types/node")
    assert not re.search(r"Up\d", text) and "turquoise" in text
    assert "app:*******@tcp(db)/shop?tls=true lib:node_modules/@types/node" in text


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("go"), reason="needs Go")
def test_a_built_script_holds_no_secret(lab):
    lab.write("go.mod", "module m\n")
    lab.write("m_test.go", 'package m\nimport ("flag"; "testing")\nvar token = flag.String("token", "", "")\n'
              'func TestToken(t *testing.T) { t.Fatal("length", len(*token), *token) }\n')
    variables = {"API_TOKEN": TOKEN, "GOCACHE": os.environ["GOCACHE"], "PATH": os.environ["PATH"]}
    text, replay = campaign(lab, 'go test . -args -token="$API_TOKEN"', **variables)
    assert f"length {len(TOKEN)} ***" in shell(lab, replay, **variables)
    assert "Made up" not in text + written(lab)


@pytest.mark.skipif(not shutil.which("git", path=PATH), reason="needs Git")
def test_git_ignores_what_orrery_keeps(lab):
    shell(lab, "git init -q; orrery test --jobs 1 --runs 1 -- false")
    assert ".orrery" not in shell(lab, "git status --porcelain", code=0)
    lab.write(".orrery/.gitignore", "runs/\n")
    shell(lab, "orrery test --jobs 1 --runs 1 -- false")
    assert ".orrery" in shell(lab, "git status --porcelain", code=0)
