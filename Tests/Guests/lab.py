"""What the jobs of scripts/checks/guests share. They run in a folder with `orrery` and the programs."""
import json
import re
import subprocess
import sys
import traceback
from pathlib import Path

IDLE = {"command": ["/bin/sleep", "1000"]}


def orrery(*words, code=0):
    done = subprocess.run(["orrery", *words], capture_output=True, text=True)
    reasons = re.findall(r'"(?:reason|detail)":"[^"]*"', done.stdout) or done.stdout[-3000:]
    assert done.returncode == code, f"{words} exited with {done.returncode}\n{reasons}\n{done.stderr[-3000:]}"
    return done.stdout


def report_of(scenario, seed, *flags, code=0):
    return json.loads(orrery("run", scenario, "--seed", str(seed), "--allow-scenario", "--no-story", "--json",
                             "--in-process", *flags, code=code))


def replay(scenario, seed=1, code=0):
    """The digest of a run of real servers, and the output of all its nodes."""
    report = report_of(scenario, seed, "--keep", code=code)
    folder = Path(".orrery/runs") / f"{report['scenario']}@{seed:#x}"
    return report["digest"], "".join(path.read_text() for path in sorted(folder.glob("n*.log")))


def run(client, server=None, seed=1, **options):
    """The same for a test program, beside a server that listens on port 7000 or an idle one.

    The program is a command, or the whole section `clients`.
    """
    clients = client if isinstance(client, dict) else {"command": client}
    role = {"command": server, "ready": {"port": 7000}} if server else IDLE
    Path("s.json5").write_text(json.dumps({
        "orrery": 1, "name": "s", "phases": {"chaos": "60s", "quiet": "1s"}, "clients": clients,
        "system": {"protocol": "programs", "roles": {"store": 1},
                   "options": {"programs": {"store": role}, **options}}}))
    return replay("s.json5", seed)


def printed(word, log):
    return log.rpartition(f"{word} ")[2].partition("\n")[0]


def main(parts):
    """Runs the parts that the arguments name, or all; one that fails does not keep the others from running."""
    failures = 0
    for part in parts:
        if sys.argv[1:] and part.__name__ not in sys.argv:
            continue
        try:
            print(part.__name__, part() or "passed", flush=True)
        except Exception:
            failures += 1
            print(part.__name__, "FAILED", traceback.format_exc(), flush=True)
    sys.exit(failures > 0)
