"""Where threads and goroutines are stalled, and what a story says of that."""
import re

import pytest
from test_breakpoints import build, fuzz

# Both threads take another lock very often first, and most of the program never runs.
BANK = """#include <pthread.h>
pthread_mutex_t lock, other;
int balance;
void deposit(int is_safe) {
  pthread_mutex_lock(&lock);
  int seen = balance;
  if (!is_safe) pthread_mutex_unlock(&lock), pthread_mutex_lock(&lock);
  balance = seen + 1;
  pthread_mutex_unlock(&lock);
}
void *work(void *is_safe) {
  for (int lap = 0; lap < 10000; lap++) pthread_mutex_lock(&other), pthread_mutex_unlock(&other);
  deposit(!!is_safe);
}
int main(int count, char **words) {
  pthread_t all[2];
  for (int one = 0; one < 2; one++) pthread_create(all + one, 0, work, words[1]);
  return pthread_join(all[0], 0), pthread_join(all[1], 0), balance != 2;
}
""" + "".join(f"void unused{number}(void) {{}}\n" for number in range(2000))
# The reader fails only if every writer that has begun stands between its two stores.
ORDER = """#include <pthread.h>
#include <stdlib.h>
volatile int first, second;
void *set(void *unused) { first = 1, second = 1; }
void *check(void *unused) { if (first && !second) abort(); }
int main(void) {
  pthread_t all[12];
  for (int one = 0; one < 12; one++) pthread_create(all + one, 0, one < 11 ? set : check, 0);
  for (int one = 0; one < 12; one++) pthread_join(all[one], 0);
}
"""
CLOSE = """package main
var quit, done = make(chan int), make(chan int)
func stop() {
  select {
  case <-quit:
  default: close(quit)
  }
  done <- 0
}
func main() { go stop(); go stop(); <-done; <-done }
"""
SHOP = """package shop
import ("sync"; "sync/atomic"; "testing")
var lock sync.Mutex
var stock = 1
func count() int { lock.Lock(); defer lock.Unlock(); return stock }
func take() { lock.Lock(); defer lock.Unlock(); stock-- }
func TestSoldOnce(t *testing.T) {
  var buyers sync.WaitGroup
  var sold atomic.Int32
  for n := 0; n < 4; n++ {
    buyers.Add(1)
    go func() { defer buyers.Done(); if count() > 0 { take(); sold.Add(1) } }()
  }
  buyers.Wait()
  if sold.Load() != 1 { t.Fatal("sold twice") }
}
"""
HUNT = "--runs 200 --max-failures 1 --jobs 1"


def story(lab, report):
    return lab.orrery("replay --allow-scenario " + re.search(r"s\.json5@\w+", report)[0], 1)


@pytest.mark.slow
def test_a_race_after_a_warm_up_is_found_and_its_stall_is_named(lab):
    build(lab, "c", BANK, "-g")
    text = story(lab, fuzz(lab, 1, client=["./program"], flags=HUNT, preemption=True))
    assert re.search(r"needed: .*thread [23] of n2 was held for \d+ [mu]s in `deposit` \(main.c:7\)", text), text
    fuzz(lab, 0, client=["./program", "safe"], flags="--runs 8 --verify-every 1", preemption=True)


def test_a_gate_holds_every_thread_between_two_stores(lab):
    build(lab, "c", ORDER, "-O1", "-s")
    assert "signal 6" in fuzz(lab, 1, client=["./program"], flags=HUNT, preemption=True)


def test_a_thread_that_nobody_joins_gets_to_run(lab):
    build(lab, "c", """#include <pthread.h>\n#include <stdlib.h>\n#include <unistd.h>
        void *late(void *unused) { usleep(10000), abort(); }
        int main(void) { pthread_t thread; pthread_create(&thread, 0, late, 0); }""")
    assert "in `exit`" in story(lab, fuzz(lab, 1, client=["./program"], flags=HUNT, preemption=True))


def test_a_goroutine_is_held_between_two_channel_operations(lab):
    build(lab, "go", CLOSE, "-ldflags=-s")
    text = story(lab, fuzz(lab, 1, client=["./program"], flags=HUNT, preemption=True))
    assert re.search(r"needed: .*goroutine \d+ of n2 was held for \d+ [mu]s in `main.stop` \(main.go:6\), "
                     r"while goroutine \d+ ran .*`main.stop`", text), text


def test_a_failure_that_needs_no_stall_says_so(lab):
    build(lab, "c", ORDER.replace("first && !second", "1"))
    fuzz(lab, 1, client=["./program"], flags="--runs 1", preemption=True)
    text = story(lab, "s.json5@2")
    assert re.search(r"The violation shows without the \d+ stalls? of threads too", text), text


@pytest.mark.parametrize("start", [
    "threading.Thread(target=os.mkdir, args=['done']).start()", "subprocess.Popen(['/bin/mkdir', 'done'])"])
@pytest.mark.slow
def test_some_seeds_fail_a_test_that_sleeps_and_hopes(lab, start):
    lab.write("hope.py", f"import os, subprocess, threading, time\n{start}\ntime.sleep(0.01)\nos.stat('done')\n")
    fuzz(lab, 0, client=["/usr/bin/python3", "-S", "hope.py"], flags="--runs 4", preemption=False)
    lab.write("s.json5", (lab.folder / "s.json5").read_text().replace(', "preemption": false', ""))
    lab.orrery("run s.json5 --allow-scenario --seed 1", 0)
    assert "thread 2 of n2 was held" in lab.orrery(
        "fuzz s.json5 --allow-scenario --seeds 1..6 --max-failures 1 --jobs 1", 1)


def test_a_pass_names_the_runtime_that_was_not_preempted(lab):
    lab.write("idle.py", "import threading\nthreading.Thread().start()\n")
    reports = [fuzz(lab, 0, client=["/usr/bin/python3", *flags, "idle.py"], flags="--runs 1", preemption=True)
               for flags in (["-I"], [])]
    assert "could not be preempted in the application's code: CPython on n2" in reports[0]
    assert "could not be preempted" not in reports[1]


def test_single_steps_leave_no_trap_flag_on_the_stack(lab):
    build(lab, "c", """#include <time.h>\n#include <unistd.h>
        int main(void) {
          for (int lap = 0; lap < 300000; lap++) {
            clock_gettime(CLOCK_MONOTONIC, &(struct timespec){});
            __asm__ volatile("pushf; nop; popf");
          }
        }""")
    fuzz(lab, 0, client=["./program"], flags="--runs 1")


@pytest.mark.slow
def test_a_race_that_takes_many_stalls_in_one_seed_is_told_from_one_that_takes_fewer(lab):
    lab.write("go.mod", "module shop")
    lab.write("shop_test.go", SHOP)
    # The first failing seeds of this campaign need three stalls or more, and a later one fewer.
    output = lab.orrery("test -q --json --seed 16 --runs 24 --jobs 1 --date 2027-06-01 -- go test .", 1,
                        PATH="/usr/bin:/bin", GOCACHE=f"{lab.folder.parent}/go-cache")
    [test] = lab.report(output)["tests"]
    assert test["cause"]["text"].startswith(("a stall of", "2 stalls of"))
