"""Seeds draw the machine and stall each test, and `orrery test` names what a failure needs."""
import json
import shlex
import shutil
import subprocess
from xml.etree import ElementTree

import pytest

PATH = "/usr/bin:/bin"
# `suite NAME...` runs the named tests as GoogleTest would. A name may end in a number, which the test gets.
SUITE = r"""
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/epoll.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static long now(clockid_t clock) {
  struct timespec t;
  clock_gettime(clock, &t);
  return t.tv_sec * 1000000000 + t.tv_nsec;
}
static struct tm today(void) { time_t t = time(0); return *localtime(&t); }
static volatile int done;
static void *work(void *unused) { done = 1; return unused; }
static int bound(struct sockaddr_in *at) {
  int s = socket(AF_INET, SOCK_STREAM, 0);
  *at = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  bind(s, (void *)at, sizeof *at);
  getsockname(s, (void *)at, &(socklen_t){sizeof *at});
  return s;
}
static void connected(int ends[2]) {
  struct sockaddr_in at;
  int s = bound(&at);
  listen(s, 1);
  connect(ends[0] = socket(AF_INET, SOCK_STREAM, 0), (void *)&at, sizeof at);
  ends[1] = accept(s, 0, 0);
}

static int passes(const char *name, int n) {
#define IS(word) (!strncmp(name, word, strlen(word)))
  static char bytes[100000];
  int ends[2];
  pthread_t thread;
  if (IS("sleeps") || IS("joins")) {
    done = 0;
    pthread_create(&thread, 0, work, 0);
    if (IS("sleeps")) usleep(n * 1000);
    int seen = done;
    pthread_join(thread, 0);
    return seen || IS("joins");
  }
  long began = now(CLOCK_MONOTONIC);
  if (IS("punctual")) return poll(0, 0, 10), now(CLOCK_MONOTONIC) - began < n * 1000000L;
  if (IS("quick")) return now(CLOCK_MONOTONIC) - began < n * 1000000L;
  if (IS("uptime")) return srand(now(CLOCK_MONOTONIC) / 1000), rand() % 8;
  if (IS("epoch")) return srand(time(0)), rand() % 4;
  if (IS("second")) return time(0) == time(0);
  if (IS("steady")) {
    long start = now(CLOCK_REALTIME);
    for (int i = 0; i < 20; i++) time(0);
    poll(0, 0, 10);
    return labs(now(CLOCK_REALTIME) - start - (now(CLOCK_MONOTONIC) - began)) < 400000000;
  }
  if (IS("day")) return today().tm_mday != 31;
  if (IS("leap")) return today().tm_yday != 59 || today().tm_mon != 1;
  if (IS("hour")) return today().tm_hour < 23 || today().tm_gmtoff;
  if (IS("zone")) return today().tm_gmtoff == 0;
  if (IS("several")) return sysconf(_SC_NPROCESSORS_ONLN) > 1;
  if (IS("single")) return sysconf(_SC_NPROCESSORS_ONLN) == 1;
  if (IS("hash")) return *(unsigned char *)getauxval(AT_RANDOM) % 3;
  if (IS("random")) return getrandom(bytes, 1, 0), (unsigned char)bytes[0] % 3;
  if (IS("address")) return (unsigned long)&done / 4096 % 3;
  if (IS("seeded")) return srand(now(CLOCK_REALTIME) / 1000), rand() % 8;
  if (IS("listing")) {
    struct dirent **all;
    char last[256] = "";
    for (int i = 0, count = scandir("/usr", &all, 0, 0); i < count; strcpy(last, all[i++]->d_name))
      if (strcmp(last, all[i]->d_name) > 0) return 0;
    return 1;
  }
  if (IS("touched")) {
    struct stat first, second;
    int file = open("/tmp/touched", O_CREAT | O_WRONLY, 0600);
    write(file, "a", 1), fstat(file, &first), usleep(1500), write(file, "b", 1), fstat(file, &second);
    return first.st_mtim.tv_nsec != second.st_mtim.tv_nsec;
  }
  if (IS("port")) {
    struct sockaddr_in last = {0}, next;
    for (int i = 0; i < 20; i++, last = next)
      if (close(bound(&next)), next.sin_port == last.sin_port) return 0;
    return 1;
  }
  if (IS("read")) {
    connected(ends);
    for (int i = 0; i < 8; i++)
      if (write(ends[0], bytes, n), read(ends[1], bytes, n) != n) return 0;
    return 1;
  }
  // Like Tokio and nginx, it takes a short read or write for a sign to wait for the next edge.
  connected(ends);
  int poller = epoll_create1(0), sent = 0, got = 0;
  for (int i = 0; i < 2; i++) {
    fcntl(ends[i], F_SETFL, O_NONBLOCK);
    epoll_ctl(poller, EPOLL_CTL_ADD, ends[i], &(struct epoll_event){(i ? EPOLLIN : EPOLLOUT) | EPOLLET, {.u32 = i}});
  }
  for (struct epoll_event event; got < n && epoll_wait(poller, &event, 1, 60000) == 1;) {
    int count = event.data.u32 ? read(ends[1], bytes, sizeof bytes) : sent < n ? write(ends[0], bytes, n - sent) : 0;
    if (count > 0) *(event.data.u32 ? &got : &sent) += count;
  }
  return got == n;
}

int main(int count, char **names) {
  int failed = 0;
  setvbuf(stdout, 0, _IOLBF, 0);
  printf("[==========] Running %d tests from 1 test suite.\n", count - 1);
  for (int i = 1; i < count; i++) {
    printf("[ RUN      ] T.%s\n", names[i]);
    int ok = passes(names[i], atoi(names[i] + strcspn(names[i], "0123456789")));
    printf("[ %s ] T.%s (0 ms)\n", ok ? "      OK" : " FAILED ", names[i]);
    failed += !ok;
  }
  printf("[==========] %d tests from 1 test suite ran. (0 ms total)\n", count - 1);
  printf("[  PASSED  ] %d tests.\n", count - 1 - failed);
  return failed > 0;
}
"""


@pytest.fixture(scope="module")
def program(tmp_path_factory):
    folder = tmp_path_factory.mktemp("suite")
    subprocess.run(["gcc", "-g", "-w", "-pthread", "-xc", "-", "-o", folder / "suite"], input=SUITE, text=True,
                   check=True)
    return folder / "suite"


@pytest.fixture
def suite(lab, program):
    """Runs some tests of the suite, and returns the summary; with `json=False`, the text."""
    shutil.copy(program, lab.folder)

    def run(names, code, options="--runs 16", json=True):
        text = lab.orrery(f"test -q --jobs 1 --seed 1 --date 2027-01-05 {options} {'--json' * json} -- ./suite {names}",
                          code, PATH=PATH)
        return lab.report(text) if json else text
    return run


@pytest.mark.parametrize("name, kind, words", [
    ("day", "date", "the date is Sunday 2027-01-31 (a 31st)"),
    ("leap", "date", "2028-02-29 (a leap day)"),
    ("hour", "time-of-day", "the clock starts at 23:"),
    ("second", "time-of-day", "the clock passes a full second"),
    ("zone", "time-zone", "the time zone is "),
    ("single", "processors", "the machine has 2 processors"),
    ("several", "processors", "the usual machine; it passes if the machine has 2 processors"),
    ("listing", "listings", "a directory lists its entries"),
    ("touched", "file-times", "the times of files advance in steps of"),
    ("port", "ports", "just released"),
    ("read1000", "short-io", "a short read"),
    ("hash", "hash-seeds", "the hash seed"),
    ("random", "random-bytes", "random numbers that the test does not seed"),
    ("address", "addresses", "the addresses"),
    ("seeded", "random-bytes", "seeded from the clock"),
    ("uptime", "random-bytes", "seeded from the clock"),
    ("epoch", "random-bytes", "seeded from the clock"),
    ("sleeps45", "stall", "a stall of 50 ms in "),
    ("punctual35", "stall", "a stall of 50 ms "),
    ("quick9", "stall", "a stall of 10 ms between two readings of the clock"),
])
@pytest.mark.slow
def test_each_kind_is_found_and_named_and_its_command_repeats_it(lab, suite, name, kind, words):
    [test] = suite(name, 1, "--runs 32")["tests"]
    assert (test["outcome"], test["cause"]["kinds"]) == ("flaky", [kind]) and words in test["cause"]["text"]
    assert f"FAIL T.{name} failed" in lab.orrery(test["replay"].removeprefix("orrery "), 1, PATH=PATH)


def test_sound_tests_pass_as_they_do_on_linux_and_eight_seeds_try_every_variation(suite, program):
    names = "joins edges90000 read16 steady1 steady2 steady3"
    subprocess.run([program, *names.split()], check=True, stdout=subprocess.DEVNULL)
    summary = suite(names, 0, "--runs 8")
    assert {test["outcome"] for test in summary["tests"]} == {"always_passes"}
    # This runner ignores the order that it is given.
    assert summary["untested"][0]["unreached"] == ["variation order"]


def test_a_pinned_variation_keeps_its_usual_value_and_the_pass_says_so(suite):
    assert "not varied: date, order, time-zone" in suite("day zone", 0, "--runs 8 --pin date,time-zone", json=False)


@pytest.mark.parametrize("option, hint", [
    ("--pin dates", 'did you mean "date"'), ("--stalls 4ms", "is no stall"), ("--tolerance 1h", "at most"),
    ("--select T.day", "give your test runner a filter")])
def test_a_bad_option_is_refused(suite, option, hint):
    assert hint in suite("day", 64, option, json=False)


@pytest.mark.slow
def test_the_stalls_of_a_test_do_not_depend_on_its_position(suite):
    others = " ".join(f"joins{number}" for number in range(40))
    seeds = []
    for names in (f"joins sleeps45 {others}", f"joins {others} sleeps45"):
        tests = {test["name"]: test for test in suite(names, 1, "--runs 24 --vary none")["tests"]}
        seeds.append(tests["T.sleeps45"]["seeds"])
        assert all(test["stalled_runs"] for test in tests.values())
    assert seeds[0] == seeds[1] != []


@pytest.mark.slow
def test_a_test_that_needs_a_long_stall_is_listed_apart_until_the_tolerance_covers_it(lab, suite):
    names = " ".join(f"sleeps900_{number}" for number in range(4))
    summary = suite(names, 0, "--runs 32 --vary none --junit j.xml --results r --max-failures 1")
    sensitive = [test for test in summary["tests"] if test["outcome"] == "sensitive_to_load"]
    load = "load; it has failed only under stalls beyond the tolerance of 250 ms"
    assert sensitive and {test["cause"]["text"] for test in sensitive} == {load}
    assert (summary["runs"], summary["verdict"], summary["findings"]) == (32, "valid", [])
    groups = [each for each in ElementTree.parse(lab.folder / "j.xml").getroot() if each.get("name") != "campaign"]
    skips = [skip for each in groups for skip in each.iter("skipped") if skip.text]
    assert len(skips) == len(sensitive) and all(f"cause: {load}" in skip.text for skip in skips)
    assert f"no failures, {len(sensitive)} sensitive to load" in lab.orrery("merge r", 0)
    assert "cause: a stall of 1 s" in suite(names, 1, "--runs 8 --vary none --tolerance 2s", json=False)


def test_a_failure_that_an_overloaded_run_also_has_within_the_tolerance_is_flaky(lab):
    lab.write("suite.sh", "test $ORRERY_SEED != 0x8 || { echo 'not ok 1 - draws'; exit 1; }; echo 'ok 1 - draws'")
    assert lab.orrery("test -q --jobs 1 --seed 7 --runs 2 -- sh suite.sh", 1, PATH=PATH).startswith("1 flaky")


@pytest.mark.slow
def test_causes_do_not_depend_on_the_number_of_workers(lab, program):
    shutil.copy(program, lab.folder)
    outputs = [lab.orrery(f"test -q --json --jobs {jobs} --seed 1 --runs 16 -- ./suite zone random sleeps45",
                          1, PATH=PATH)
               for jobs in (1, 3)]
    alone, together = ([(test["cause"], test["replay"]) for test in lab.report(text)["tests"]] for text in outputs)
    assert alone == together and len(alone) == 3


def test_a_cause_is_printed_while_the_runs_go_on(lab, program):
    shutil.copy(program, lab.folder)
    text = lab.orrery("test --jobs 1 --seed 1 --runs 16 -- ./suite zone", 1, PATH=PATH)
    assert "T.zone: the time zone is" in text.split("stopped: ")[0] and "finding the causes" not in text


def test_tests_with_one_cause_share_a_row_with_a_command_for_the_users_machine(lab, suite):
    text = suite("zone1 zone2", 1, "--runs 8 --junit j.xml", json=False)
    assert text.startswith("2 flaky") and text.count("cause: the time zone is") == 1
    assert "with the same cause: T.zone2" in text
    native = shlex.split(text.split("without Orrery: ")[1].split(" also ")[0])
    assert subprocess.run(native, cwd=lab.folder, stdout=subprocess.DEVNULL).returncode == 1
    failures = list(ElementTree.parse(lab.folder / "j.xml").iter("failure"))
    assert failures and all("cause: the time zone is" in failure.text for failure in failures)


@pytest.mark.parametrize("form, name", [("PEM", "testdata/server_test.go"), ("DER", "server.der"),
                                        ("PEM", "ca.txt"), ("DER", "identity")])
def test_no_date_is_beyond_a_certificate_of_the_workspace(lab, form, name):
    certificate = subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout", lab.folder / "key", "-subj", "/CN=t",
         "-days", "60", "-outform", form], check=True, capture_output=True).stdout
    lab.write(name, certificate)
    check = f"openssl x509 -inform {form} -in {name} -noout -checkend 0"
    assert "dates after 2" in lab.orrery(f"test -q --jobs 1 --seed 1 --runs 8 -- {check}", 0, PATH=PATH)


def certify(lab, name):
    (lab.folder / name).parent.mkdir(exist_ok=True)
    subprocess.run(f"openssl req -x509 -newkey ed25519 -nodes -keyout key -subj /CN=t -days 60 -out {name}".split(),
                   cwd=lab.folder, check=True, capture_output=True)


def test_a_store_whose_dates_are_encrypted_keeps_the_day(lab):
    certify(lab, "c")
    subprocess.run("openssl pkcs12 -export -in c -inkey key -passout pass:x -out store".split(), cwd=lab.folder,
                   check=True)
    (lab.folder / "c").unlink()
    lab.write("t.sh", "openssl pkcs12 -in store -passin pass:x -nokeys | openssl x509 -noout -checkend 0")
    assert "dates after 2" in lab.orrery("test -q --jobs 1 --seed 1 --runs 8 -- sh t.sh", 0, PATH=PATH)


def test_the_clock_starts_before_a_certificate_expires_that_does_not_last_until_midnight(lab):
    lab.write("ca.cnf", "[ca]\ndefault_ca=d\n[d]\ndatabase=index\nnew_certs_dir=.\nrand_serial=yes\npolicy=p\n"
              "default_md=default\n[p]\nCN=supplied\n")
    lab.write("index", "")
    subprocess.run("openssl req -new -newkey ed25519 -nodes -keyout key -subj /CN=t -out request && openssl ca -batch "
                   "-config ca.cnf -selfsign -keyfile key -in request -out c.pem "
                   "-enddate $(date -u -d '+50 minutes' +%Y%m%d%H%M%SZ)",
                   shell=True, cwd=lab.folder, check=True, capture_output=True)
    lab.orrery("test -q --jobs 1 --seed 1 --runs 4 -- openssl verify -CAfile c.pem c.pem", 0, PATH=PATH)


@pytest.mark.parametrize("script", [
    "openssl verify -CAfile vendor/c vendor/c",
    'echo 1..1; if said=$(openssl verify -CAfile vendor/c vendor/c 2>&1); then echo ok 1 - verifies; else '
    'echo not ok 1 - verifies; echo "  ---"; echo "  message:" $said; echo "  ..."; exit 1; fi'], ids=["exit", "test"])
def test_a_certificate_that_only_a_moved_date_outlasts_is_no_finding(lab, script):
    certify(lab, "vendor/c")
    lab.write("t.sh", script)
    text = lab.orrery("test -q --jobs 1 --seed 1 --runs 6 -- sh t.sh", 2, PATH=PATH)
    assert "keep the day with --pin date" in text and "flaky" not in text


@pytest.mark.slow
def test_a_scenario_can_ask_for_variations(lab):
    def fuzz(options, code):
        lab.write("s.json5", json.dumps({
            "orrery": 1, "name": "s", "system": {"protocol": "programs", "options": {"programs": {}, **options}},
            "clients": {"command": ["sh", "-c", 'test "$(nproc)" = 1']}}))
        return lab.orrery("fuzz s.json5 --allow-scenario --seeds 1..8 --jobs 1 -q --no-story", code, PATH=PATH)

    fuzz({}, 0)
    fuzz({"variations": {}}, 1)
    assert "not varied: order, processors" in fuzz({"variations": {"pin": ["processors"]}}, 0)
    assert 'did you mean "order"' in fuzz({"variations": {"vary": ["orders"]}}, 65)
