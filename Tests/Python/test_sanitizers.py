"""The report of a sanitizer is quoted, and signed by its kind and place."""
import shutil
import subprocess

import pytest
from runner_suites import needs
from test_refusals import run

PROGRAM = """#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>
int *block, most = 2147483647;
void *drop(void *unused) { most++, free(block); return 0; }
int peek(void) { return most ^ *block; }
int main(int count, char **words) {
  pthread_t other;
  block = malloc(4), pthread_create(&other, 0, drop, 0), sleep(1), peek(), sleep(count > 1 ? 99 : 0);
  pthread_join(other, 0);
}
"""


@pytest.mark.parametrize("sanitizer, kind, quote", [
    ("address", "heap-use-after-free in drop and peek", "freed by thread T1 in drop (t.c:5)"),
    ("thread", "data race in drop and peek", "previous write of size 4 by thread T1 in drop (t.c:5)"),
    ("undefined", "signed integer overflow at t.c:5", "2147483647 + 1"),
], ids=["address", "thread", "undefined"])
@pytest.mark.slow
def test_a_report_fails_a_test_or_a_server(lab, sanitizer, kind, quote):
    lab.write("t.c", PROGRAM)
    subprocess.run(f"gcc -g -fsanitize={sanitizer} t.c -o t".split(), cwd=lab.folder, check=True)
    for text in run(lab, ["./t"], 1), run(lab, ["/bin/sleep", "3"], 1, {"command": ["./t", "stay"]}):
        assert f"reported {kind}" in text and quote in text, text


@pytest.mark.parametrize("sanitizer, variable, kind", [
    ("undefined", "UBSAN_OPTIONS", "signed integer overflow"),
    pytest.param("address", "ASAN_OPTIONS", "heap-use-after-free", marks=pytest.mark.slow),
    pytest.param("thread", "TSAN_OPTIONS", "data race", marks=pytest.mark.slow)])
def test_a_report_that_is_meant_for_a_file_is_seen(lab, sanitizer, variable, kind):
    lab.write("t.c", PROGRAM)
    subprocess.run(f"gcc -g -fsanitize={sanitizer} t.c -o t".split(), cwd=lab.folder, check=True)
    assert f"reported {kind}" in run(lab, ["/usr/bin/env", f"{variable}=log_path=/tmp/report", "./t"], 1)


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("go"), reason="needs go")
def test_a_race_of_go_that_is_meant_for_a_file_is_seen(lab):
    lab.write("t.go", 'package main\nimport "time"\nvar n int\n'
              "func main() { go func() { n++ }(); time.Sleep(time.Second); n++ }\n")
    subprocess.run("go build -race -o t t.go".split(), cwd=lab.folder, check=True)
    assert "reported data race" in run(lab, ["/usr/bin/env", "GORACE=log_path=/tmp/report exitcode=0", "./t"], 1)


def test_other_errors_are_no_reports(lab):
    lab.write("log.txt", "panic: runtime error: nil\n12:00:01: runtime error: nil\nWARNING: ThreadSanitizer: layout\n")
    run(lab, ["/bin/cat", "log.txt"], 0)


@needs("valgrind")
@pytest.mark.parametrize("size, code, words", [(4, 0, "0 errors from 0 contexts"), (3, 1, "Invalid write of size 1")])
def test_valgrind_runs_a_program_and_finds_only_its_errors(lab, size, code, words):
    lab.write("t.c", f"#include <stdlib.h>\nint main() {{ char *block = malloc({size}); block[3] = 1; free(block); }}")
    subprocess.run("gcc -w t.c -o t".split(), cwd=lab.folder, check=True)
    assert words in lab.orrery("test --replay 0x1 -- valgrind --error-exitcode=1 ./t", code, PATH="/usr/bin:/bin")
