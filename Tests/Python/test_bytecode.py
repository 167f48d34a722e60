"""Python compiles no module on a node, and no cache of bytecode changes a run."""
import json
import os
import re
import subprocess
from pathlib import Path

import pytest

PYTHON = "/usr/bin/python3"
WATCH = """import os, sys, time
compiled = []
sys.addaudithook(lambda event, arguments: event == "compile" and compiled.append(str(arguments[1])))
"""
# Addresses and the clock show any other path through the import.
MAIN = WATCH + """import package.library
assert not compiled, compiled
print("value", package.library.VALUE, __debug__, id(object()), id([0] * 999), time.monotonic_ns())
print(os.listdir(package.__path__[0]))
"""


def project(lab, value=1):
    lab.write("p/main.py", MAIN)
    lab.write("p/package/__init__.py", "")
    lab.write("p/package/library.py", f"VALUE = {value}\ndef member(x): return x in {{None, 'a', 'b c', 2.5}}\n")


def run(lab, command, code=0, variables={}, **clients):
    lab.write("p/s.json5", json.dumps({
        "orrery": 1, "name": "s", "system": {"protocol": "programs"}, "clients": {"command": command, **clients}}))
    output = lab.orrery("run p/s.json5 --allow-scenario --seed 1 --follow --no-story --json", code, **variables)
    return re.search(r'"digest":"\w+"', output)[0], output.partition('{"')[0]


def entries(lab):
    return {path.name: path.stat().st_ino for path in (lab.folder / "ca,che/orrery/results").glob("*.pyc")}


@pytest.mark.parametrize("clients", [{}, {"workspace": "."}, {"files": ["main.py", "package"]}], ids=str)
@pytest.mark.slow
def test_no_cache_and_no_time_changes_a_run(lab, clients):
    project(lab)
    command = ["/bin/sh", "-c", f"{PYTHON} {'' if clients else '/scenario/'}main.py"]
    cold = run(lab, command, **clients)
    kept = entries(lab)
    assert "value 1" in cold[1] and len(kept) == 2 and not list(lab.folder.glob("p/**/__pycache__"))
    for path in lab.folder.glob("p/**/*.py"):
        os.utime(path, (1_500_000_000, 1_500_000_000))
    subprocess.run([PYTHON, "-m", "compileall", "-q", lab.folder / "p"], check=True)
    assert run(lab, command, **clients) == cold and entries(lab) == kept
    assert run(lab, command, variables={"ORRERY_CACHE_MIB": "0"}, **clients) == cold
    # Now the machine's .pyc is stale, although its source has the same size and time.
    project(lab, 2)
    os.utime(lab.folder / "p/package/library.py", (1_500_000_000, 1_500_000_000))
    assert "value 2" in run(lab, command, **clients)[1]


def test_optimisation_and_syntax_errors_are_as_on_the_machine(lab):
    project(lab, "__debug__")
    assert "value True True" in run(lab, [PYTHON, "main.py"])[1]
    assert "value False False" in run(lab, [PYTHON, "-O", "main.py"])[1]
    project(lab, "(")
    failed = run(lab, [PYTHON, "main.py"], 1)
    assert "SyntaxError" in failed[1] and run(lab, [PYTHON, "main.py"], 1) == failed


def test_a_folder_with_only_hidden_entries_can_be_removed(lab):
    project(lab)
    subprocess.run([PYTHON, "-m", "compileall", "-q", lab.folder / "p"], check=True)
    run(lab, ["/bin/sh", "-c", "/bin/rm -r package && test ! -e package"], workspace=".")
    assert len(list(lab.folder.glob("p/package/__pycache__/*"))) == 2


def test_pytest_finds_its_tests_rewritten(lab):
    lab.write("p/main.py", WATCH + """import pytest
pytest.main(["-q", "-p", "no:cacheprovider", "test_a.py"])
print("compiled", sum(name.endswith("test_a.py") for name in compiled))""")
    lab.write("p/test_a.py", "def test_a():\n    answer = 41\n    assert answer + 1 == 43\n")
    log = run(lab, [PYTHON, "main.py"], 1, workspace=".", env={"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"})[1]
    assert "assert (41 + 1) == 43" in log and "compiled 0" in log


def test_an_image_without_bytecode_uses_its_own_interpreter(lab):
    library = Path(subprocess.check_output([PYTHON, "-c", "import os; print(os.__file__)"], text=True)).parent
    paths = [PYTHON, *re.findall(r"/\S+", subprocess.check_output(["ldd", PYTHON], text=True)),
             library / "os.py", *(library / f"encodings/{name}.py" for name in ["__init__", "aliases", "utf_8"])]
    lab.image({**{str(path)[1:]: Path(path).read_bytes() for path in paths},
               "app/main.py": MAIN, "app/package/__init__.py": "# empty", "app/package/library.py": "VALUE = 7"})
    cold = run(lab, [PYTHON, "-S", "/app/main.py"], image="../images", entrypoint=[])
    kept = entries(lab)
    assert "value 7" in cold[1] and len(kept) > 2
    warm = run(lab, [PYTHON, "-S", "/app/main.py"], image="../images", entrypoint=[])
    assert warm[0] == cold[0] and cold[1].endswith(warm[1]) and entries(lab) == kept


LOADER = """import importlib.machinery, importlib.util
class Loader(importlib.machinery.SourceFileLoader):
    def %s
loader = Loader("library", "package/library.py")
library = importlib.util.module_from_spec(importlib.util.spec_from_loader("library", loader))
loader.exec_module(library)
print("value", library.VALUE)
"""
COMPILES = 'source_to_code(self, data, path): return super().source_to_code(data.replace(b"1", b"5"), path)'
READS = 'get_data(self, path): return super().get_data(path).replace(b"VALUE = 1", b"VALUE = 5")'


@pytest.mark.parametrize("method, start", [
    (COMPILES, ["hook.py"]), (COMPILES, ["-c", "import hook"]), (COMPILES, ["-c", LOADER % COMPILES]),
    (READS, ["hook.py"])], ids=["script", "module", "command", "get_data"])
def test_a_loader_compiles_in_its_own_way(lab, method, start):
    project(lab)
    lab.write("p/hook.py", LOADER % method)
    assert "value 5" in run(lab, [PYTHON, "-S", *start], workspace=".")[1]


def test_the_compiler_warns_unless_an_installed_module_has_bytecode(lab):
    for folder in ["own", "site-packages"]:
        lab.write(f"p/{folder}/noisy.py", "assert (1 == 3, 'text')\n")
    subprocess.run([PYTHON, "-W", "ignore", "-m", "compileall", "-q", lab.folder / "p"], check=True)
    command = [PYTHON, "-S", "-W", "error", "-c", "import noisy"]
    assert "always true" in run(lab, command, 1, workspace=".", env={"PYTHONPATH": "own"})[1]
    run(lab, command, workspace=".", env={"PYTHONPATH": "site-packages"})


@pytest.mark.slow
def test_pytest_sees_warnings_and_passed_assertions(lab):
    lab.write("p/pytest.ini", "[pytest]\nfilterwarnings = error\n")
    lab.write("p/test_a.py", "def test_a():\n    assert (1 == 3, 'text')\n")
    command, keys = [PYTHON, "-m", "pytest", "-s"], {"workspace": ".", "env": {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}}
    assert "always true" in run(lab, command, 1, **keys)[1]
    lab.write("p/pytest.ini", "[pytest]\nenable_assertion_pass_hook = true\n")
    lab.write("p/conftest.py", "def pytest_assertion_pass(orig):\n    print('heard of', orig)\n")
    lab.write("p/test_a.py", "def test_a():\n    assert 1 < 3\n")
    assert "heard of 1 < 3" in run(lab, command, **keys)[1]
