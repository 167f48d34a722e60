"""A deadlock is reported at once and with all its sides, and a program that can go on is not blamed."""
import subprocess

import pytest
from test_refusals import python, run

LOCKS = b"""#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <unistd.h>
pthread_mutex_t ledger; pthread_rwlock_t journal; sem_t slots; char mode;
static inline void post(void) { pthread_mutex_lock(&ledger), sleep(1), pthread_rwlock_wrlock(&journal); }
void *work(void *unused) { post(); return 0; }
void *release(void *unused) { sleep(1), pthread_mutex_unlock(&ledger); return 0; }
void *rotate(void *unused) {
  (mode == 'r' ? pthread_rwlock_rdlock : pthread_rwlock_wrlock)(&journal), sleep(1);
  if (mode == 't') pthread_mutex_timedlock(&ledger, &(struct timespec){time(0) + 3}); else pthread_mutex_lock(&ledger);
  _exit(0);
}
void ring(int number) { sem_post(&slots); }
int main(int count, char **words) {
  pthread_t other;
  switch (mode = *words[1]) {
  case 'a': signal(SIGALRM, ring), alarm(2);
  case 's': sem_wait(&slots); break;
  case 'h': pthread_create(&other, 0, release, 0), pthread_mutex_lock(&ledger), pthread_mutex_lock(&ledger); break;
  default: pthread_create(&other, 0, work, 0), pthread_create(&other, 0, rotate, 0), pthread_join(other, 0);
  }
}
"""


@pytest.fixture
def locks(lab):
    lab.write("t.c", LOCKS)
    subprocess.run("clang -O2 -g t.c -o t".split(), cwd=lab.folder, check=True)
    return lab


def test_a_cycle_names_functions_locks_and_owners(locks):
    for text in run(locks, ["./t", "cycle"], 1), run(locks, ["/bin/sleep", "5"], 1, {"command": ["./t", "cycle"]}):
        assert "deadlocked in post and rotate" in text, text
        assert "post (t.c:6) from work (t.c:7), waits for the read-write lock journal, which thread 3 holds" in text
        assert "rotate (t.c:11), waits for the mutex ledger, which thread 2 holds" in text


def test_a_test_that_nothing_can_wake_fails_at_once(locks):
    output = run(locks, ["./t", "reader"], 1, flags="--json")
    finding = locks.finding(output)
    assert finding["hang"] and round(locks.report(output)["virtual_ns"] / 1e9, 1) == 1
    assert finding["kind"].endswith(" in post and rotate") and "which readers hold" in finding["detail"]
    assert "in main (t.c:19), waits on slots" in run(locks, ["/bin/sh", "-c", "/scenario/t semaphore; exit"], 1)


def test_a_program_that_can_go_on_passes(locks):
    for mode in "timeout", "alarm", "hand-over":
        run(locks, ["./t", mode], 0)


def test_python_shows_all_threads(lab):
    finding = lab.finding(run(lab, python(lab, """import faulthandler, threading
def serve(): threading.Event().wait()
def ask(): threading.Event().wait()
faulthandler.enable(), threading.Thread(target=serve).start(), ask()"""), 1, flags="--json"))
    assert finding["hang"] and finding["kind"].endswith(" in ask and serve"), finding


def test_go_shows_all_goroutines(lab):
    lab.write("t.go", """package main
import "sync"
var lock sync.Mutex
func post(done chan int) { lock.Lock(); done <- 0 }
func main() { done := make(chan int); lock.Lock(); go post(done); <-done }""")
    subprocess.run("go build -o t t.go".split(), cwd=lab.folder, check=True)
    text = run(lab, ["./t"], 1)
    assert "deadlocked in main.main and main.post" in text and "(t.go:4), waits in sync.Mutex.Lock" in text, text
