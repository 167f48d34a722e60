"""`orrery test` names the other test that a failure depends on."""
import pytest

PATH = "/usr/bin:/bin"
ACCOUNTS = """import unittest
accounts = {}
class T(unittest.TestCase):
    def test_1_create(self): accounts["ann"] = 0
    def test_2_deposit(self): accounts["ann"] += 5
    def test_3_balance(self): self.assertEqual(accounts["ann"], 5)
"""
COUNTER = """package counter
import ("sync/atomic"; "testing")
var total int64
//go:noinline
func add(amount int64) int64 { return atomic.AddInt64(&total, amount) }
func TestIdle(t *testing.T) { t.Parallel(); t.Log("idle") }
func TestMeasures(t *testing.T) {
  t.Parallel()
  before := add(0)
  for lap := 0; lap < 5; lap++ { add(1) }
  if add(0)-before != 5 { t.Fatal("another test has added") }
}
func TestRival(t *testing.T) { t.Parallel(); for lap := 0; lap < 5; lap++ { add(100) } }
"""


@pytest.mark.slow
def test_the_missing_test_is_named_and_not_one_that_must_come_earlier(lab):
    lab.write("test_accounts.py", ACCOUNTS)
    text = lab.orrery("test -q --jobs 1 --seed 1 --runs 16 --vary order --stalls none -- python3 -m unittest", 1,
                      PATH=PATH)
    cause = text.split("0 != 5")[1].split("orrery test")[0]
    assert "it runs before" in cause and "test_2_deposit" in cause


@pytest.mark.slow
def test_the_parallel_test_is_named(lab):
    lab.write("go.mod", "module counter")
    lab.write("counter_test.go", COUNTER)
    output = lab.orrery("test -q --json --seed 1 --runs 24 --jobs 1 --max-failures 1 -- go test .", 1,
                        PATH=PATH, GOCACHE=f"{lab.folder.parent}/go-cache")
    [cause] = [test["cause"] for test in lab.report(output)["tests"] if "cause" in test]
    assert (cause["kinds"], cause["test"]) == (["parallel-test"], "TestRival")


def test_two_folders_with_the_same_names_may_list_them_differently(lab):
    lab.write("t.sh", "mkdir a b; for name in p q r s t u; do touch a/$name b/$name; done\n"
                      'test "$(ls -U a)" = "$(ls -U b)"\n')
    output = lab.orrery("test -q --json --jobs 1 --seed 1 --runs 16 --control off -- sh t.sh", 1, PATH="/usr/bin:/bin")
    assert lab.finding(output)["cause"]["kinds"] == ["listings"]
