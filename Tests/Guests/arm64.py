"""The supervisor on arm64: its instructions and calls, and the bugs of two examples."""
import json
import re
import subprocess
import time
from pathlib import Path

from lab import main, orrery, printed, replay, run
from layouts import write_layout

PROBES = ["probe.py", "calls.py", "processes.py", "sockets.py", "socket_rules.py", "socket_options.py", "files.py",
          "socket_families.py", "socket_passing.py", "attributes.py", "terminals.py", "proc.py", "locks.py"]


def doctor():
    orrery("doctor", "--require-servers")


def spins():
    for mode in ["pause", "exclusive", "mutex", "backoff", "counts", "signal", "process", "rdtsc"]:
        first, second = (run(["./spins", mode]) for _ in range(2))
        assert first == second and 30e6 <= int(printed("took", first[1])) <= 200e6, (mode, first, second)


def bounded_loops():
    took = int(printed("took", run(["./spins", "computes"])[1]))
    assert took < 50_000, took


def counter():
    assert int(printed("rounds", run(["env", "./spins", "calibrates"])[1])) <= 5
    if tuple(map(int, re.findall(r"\d+", Path("/proc/sys/kernel/osrelease").read_text())[:2])) < (6, 12):
        return "passed in files; this kernel cannot trap it in generated code"
    assert run(["./spins", "generates"]) == run(["./spins", "generates"])


def random_numbers():
    first, again, other = (printed("drew", run(["./spins", "draws"], seed=seed)[1]) for seed in [1, 1, 2])
    assert first == again != other


def go():
    runs = [run(["./fan", "http://store:7000"], ["./fan"], preemption=True) for _ in range(2)]
    assert runs[0] == runs[1] and runs[0][1].count("order") == 10


def races():
    """Only a stall between two instructions loses an update."""
    assert run(["./counter"], preemption=False)[1].count("lost 0") == 1
    logs = (run(["./counter"], seed=seed, preemption=True)[1] for seed in range(1, 21))
    assert any("lost 0" not in log for log in logs)


def probes():
    """A probe that needs a call which arm64 lacks raises on both sides, and is not counted."""
    def results(log):
        return dict(re.findall(r"probe (\w+) (.*)", log))

    # One of them sets a timer to 250 s ago, which must be after the boot.
    time.sleep(max(0, 251 - time.monotonic()))
    agreed, different = 0, []
    for file in PROBES:
        done = subprocess.run(["python3", file], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300)
        native = results(done.stderr)
        simulated = results(run(["sh", "-c", f"python3 /scenario/{file} </dev/null"])[1])
        assert native, file
        agreed += sum(seen.startswith("returned") and simulated.get(name) == seen for name, seen in native.items())
        different += [(name, seen, simulated.get(name)) for name, seen in native.items() if simulated.get(name) != seen]
    assert not different, "".join(f"\n{name}\n  Linux  {native}\n  Orrery {seen}" for name, native, seen in different)
    return f"{agreed} agree with Linux"


def finding(scenario, runs):
    output = orrery("fuzz", scenario, "--allow-scenario", "--seeds", f"1..{runs}", "--max-failures", "1", "--no-story",
                    "--jobs", "1", "--json", code=1)
    return next(record for record in map(json.loads, output.splitlines()) if record["kind"] == "finding")


def tutorial():
    orrery("new", "cluster", "tutorial")
    seed = int(finding("tutorial/power-loss.json5", 5)["seed"], 16)
    digests = {replay("tutorial/power-loss.json5", seed, code=1)[0] for _ in range(10)}
    assert len(digests) == 1, digests
    return f"seed {seed} fails ten times with one digest"


def redis():
    orrery("new", "cluster", "redis")
    assert "set-full" in json.dumps(finding("redis/appendfsync.json5", 3))


def snapshots():
    run(["./fan", "http://store:7000"], ["./fan"], runs_per_boot=4)
    words = ["fuzz", "s.json5", "--allow-scenario", "--seeds", "1..4", "--jobs", "1", "--json", "--verify-every", "1"]
    done = subprocess.run(["env", "ORRERY_SNAPSHOTS=log", "orrery", *words], capture_output=True, text=True)
    assert done.returncode == 0 and done.stderr.count("restored") >= 4, done.stdout[-2000:] + done.stderr[-2000:]
    assert "without a snapshot" not in done.stderr, done.stderr


def images():
    loaded = re.findall(r"/\S+", subprocess.check_output(["env", "LD_TRACE_LOADED_OBJECTS=1", "/bin/sh"], text=True))
    write_layout("both", ["amd64", "arm64"], ["/bin/sh", "/bin/date", *loaded])
    write_layout("other", ["amd64"], ["/bin/sh"])
    command = ["/bin/sh", "-c", "echo built for $BUILT_FOR; /bin/date +'year %Y'; test ! -e /usr/bin/python3"]
    first, second = (run({"image": "./both", "command": command}) for _ in range(2))
    assert first == second and printed("built for", first[1]) == "arm64" and printed("year", first[1]) == "2026", first
    words = ["orrery", "run", "s.json5?clients.image='./other'", "--allow-scenario"]
    refusal = subprocess.run(words, capture_output=True, text=True)
    assert refusal.returncode == 65 and "linux/arm64" in refusal.stderr, refusal


def debugger():
    """Breakpoints and steps, also through an exclusive pair, leave the run as it was."""
    digest = run(["./counter"])[0]
    words = ["orrery", "replay", "s.json5@1", "--allow-scenario", "--gdb", "n2"]
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as replaying:
        script = next(line.split()[-1] for line in replaying.stdout if line.startswith("  gdb -x "))
        commands = ["set remotetimeout 300", f"source {script}", "break add", "continue", "backtrace", "stepi 30",
                    "ignore 1 9", "continue", "info breakpoints"]
        try:
            shown = subprocess.run(["gdb", "-nx", "-batch", *(f"-ex={command}" for command in commands)],
                                   stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=900).stdout
            assert re.search(r"#0 .* add ", shown) and "already hit 2 times" in shown, shown
            output = replaying.communicate(timeout=900)[0]
        finally:
            replaying.kill()
    assert replaying.returncode == 0 and digest in output, output


def java():
    command = ["/usr/lib/jvm/java-17-openjdk-arm64/bin/java", "-XX:TieredStopAtLevel=1", "-Xmx64m",
               "-cp", "/scenario", "Hashes"]
    first, second = (run([*command, "store"], command) for _ in range(2))
    assert first == second and "hash " in first[1], (first, second)


def plugin():
    Path("test_store.py").write_text(
        "import time, pytest\n@pytest.mark.orrery(runs=1)\ndef test_an_hour():\n    time.sleep(3)\n")
    done = subprocess.run(["python3", "-m", "pytest", "-q", "test_store.py"], capture_output=True, text=True)
    assert done.returncode == 0 and "1 passed" in done.stdout, done.stdout + done.stderr


main([doctor, spins, bounded_loops, counter, random_numbers, go, races, snapshots, images, debugger, java, tutorial,
      redis, probes, plugin])
