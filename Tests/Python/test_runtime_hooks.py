"""The hooks that preempt threads of CPython and of the JVM."""
import shutil
import subprocess
from pathlib import Path

import pytest
from conftest import Lab
from test_breakpoints import fuzz

# From Python 3.10 no thread switch can split `total += 1`, but one can follow the call of `int`.
COUNTER: str = """
import os, sys, threading
assert os.environ["PYTHONPATH"] == "/scenario/own" and "/orrery/hooks" not in sys.path
assert sys.flags.no_site or sys.modules["sitecustomize"].is_users
total = 0
def work():
    global total
    for _ in range(30):
        total += %s
threads = [threading.Thread(target=work) for _ in range(3)]
[thread.start() for thread in threads], [thread.join() for thread in threads]
assert total == 90, "lost" + " update"
"""

JAVA: str = """
public class Counter extends Thread {
  static int total;
  static int step(int lap) {
    switch ("lap" + lap % 3) {
      case "lap0": return new StringBuilder(total < 0 ? "" : "x").length();
      case "lap1": try { return total / 0; } catch (ArithmeticException expected) { return 1; }
      case "lap2": synchronized (Counter.class) { return 1; }
      default: return 0;
    }
  }
  public void run() { for (int lap = 0; lap < 30; lap++) total++; }
  public static void main(String[] words) throws Exception {
    if (step(0) + step(1) + step(2) != Integer.getInteger("sum")) throw new Error("changed");
    Thread[] threads = {new Counter(), new Counter(), new Counter()};
    for (Thread thread : threads) thread.start();
    for (Thread thread : threads) thread.join();
    if (total != 90) throw new Error("lost update");
  }
}
"""


def hunt(lab: Lab, code: int, line: str) -> str:
    flags: str = "--runs 30 --max-failures 1 --jobs 1" if code else "--runs 5 --verify-every 5"
    return fuzz(lab, code, client=["/bin/sh", "-c", line], flags=flags, preemption=True)


@pytest.mark.parametrize("step, flag, code", [("int(1)", "-S", 1), ("1", "", 0)])
@pytest.mark.slow
def test_python_threads_switch_only_where_cpython_could(lab: Lab, step: str, flag: str, code: int) -> None:
    lab.write("own/sitecustomize.py", "is_users = True")
    lab.write("counter.py", COUNTER % step)
    report: str = hunt(lab, code, f"PYTHONPATH=/scenario/own /usr/bin/python3 {flag} /scenario/counter.py")
    assert "lost update" in report if code else "could not be preempted" not in report


@pytest.mark.skipif(not shutil.which("javac"), reason="needs a JDK")
@pytest.mark.slow
def test_java_threads_switch_within_an_increment(lab: Lab) -> None:
    lab.write("Counter.java", JAVA)
    subprocess.run(["javac", "-g", "Counter.java"], cwd=lab.folder, check=True)
    assert "lost update" in hunt(lab, 1, f"JAVA_TOOL_OPTIONS=-Dsum=3 {shutil.which('java')} -cp /scenario Counter")


@pytest.mark.skipif(not shutil.which("javac"), reason="needs a JDK")
@pytest.mark.slow
def test_a_jvm_keeps_its_class_data_archive_for_a_wildcard(lab: Lab) -> None:
    lab.write("Main.java", "public class Main { public static void main(String[] words) {} }")
    script = """javac Main.java; mkdir libs; for name in b c a; do jar cf libs/$name.jar Main.class; done
        java -XX:ArchiveClassesAtExit=app.jsa -cp libs/b.jar:libs/c.jar:libs/a.jar Main"""
    subprocess.run(["sh", "-ec", script], cwd=lab.folder, check=True)
    lab.write("check", "#!/bin/sh\njava -XX:SharedArchiveFile=app.jsa -Xlog:class+load -cp 'libs/*' Main"
                       " | grep 'Main source: shared objects file'")
    lab.orrery("test --seed 1 --runs 1 -- ./check", PATH=f"{Path(shutil.which('java')).parent}:/usr/bin:/bin")


def test_the_jar_matches_its_sources() -> None:
    subprocess.run([Path(__file__).parents[2] / "scripts/generate/java-agent", "--check"], check=True)
