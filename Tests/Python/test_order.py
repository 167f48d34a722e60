"""`orrery test` runs tests in other orders and Go's packages at once, and names the test that pollutes another."""
import os
import shlex
import shutil
import subprocess
import sys

import pytest

from runner_suites import needs, run_suite
from test_java_runners import maven_files

pytestmark = pytest.mark.slow

PYTEST = f"{sys.executable} -m pytest -p no:cacheprovider"
PYTHON_SUITE = """import unittest
rates = []
class T(unittest.TestCase):
    def test_1_total(self): assert not rates
    def test_2_idle(self): pass
    def test_3_rates(self): rates.append(1)
    def test_4_idle(self): pass
"""
GO_MODULE = {"go.mod": "module m\ngo 1.17\n"}
GO_SUITE = """package m
import "testing"
var rates int
func TestTotal(t *testing.T) { t.Run("sum", func(t *testing.T) { if rates > 0 { t.Fail() } }) }
func TestIdle(t *testing.T) {}
func TestRates(t *testing.T) { rates++ }
"""
GO_LISTENER = """package p
import ("net"; "testing"; "time")
func TestListens(t *testing.T) {
    listener, err := net.Listen("tcp", "127.0.0.1:8080")
    if err != nil { t.Fatal(err) }
    time.Sleep(time.Second)
    listener.Close()
}
"""
GO_PACKAGES = {**GO_MODULE, "a/p_test.go": GO_LISTENER, "b/p_test.go": GO_LISTENER}


def flaky(lab, files, command, runs=2, vary="order", **variables):
    """The causes of the flaky tests by their names; seed 1 is the usual order, and seed 2 its reverse."""
    answer = run_suite(lab, files, command, f"--seed 1 --runs {runs} --vary {vary}", **variables)
    tests = answer.summary["tests"]
    assert tests and answer.code == any(test["outcome"] == "flaky" for test in tests)
    return {test["name"]: test.get("cause") for test in tests if test["outcome"] == "flaky"}


def check(causes, victim, polluter):
    assert list(causes) == [victim]
    assert causes[victim]["kinds"] == ["order"] and polluter in causes[victim]["test"]


def test_pytest(lab):
    causes = flaky(lab, {"test_a.py": PYTHON_SUITE}, f"{PYTEST} test_a.py")
    victim, polluter = "test_a.py::T::test_1_total", "test_a.py::T::test_3_rates"
    check(causes, victim, polluter)
    assert shlex.split(causes[victim]["native_command"])[-2:] == [polluter, victim]


def test_pytest_behind_a_script(lab):
    assert list(flaky(lab, {"test_a.py": PYTHON_SUITE}, f"sh -c '{PYTEST}'")) == ["test_a.py::T::test_1_total"]


def test_a_plugin_has_the_last_word(lab):
    plugin = "def pytest_collection_modifyitems(items): items.sort(key=lambda item: item.name)\n"
    assert not flaky(lab, {"test_a.py": PYTHON_SUITE, "conftest.py": plugin}, PYTEST)


def test_unittest(lab):
    causes = flaky(lab, {"test_a.py": PYTHON_SUITE}, f"{sys.executable} -m unittest")
    check(causes, next(name for name in causes if name.startswith("test_1_total")), "test_3_rates")


def test_a_runner_that_a_test_starts_is_left_alone(lab):
    outer = """import subprocess, sys, unittest
class Outer(unittest.TestCase):
    def test_inner(self): subprocess.run([sys.executable, "-m", "unittest", "inner"], check=True, capture_output=True)
"""
    assert not flaky(lab, {"test_a.py": outer, "inner.py": PYTHON_SUITE}, f"{sys.executable} -m unittest")


@needs("go")
def test_go(lab):
    causes = flaky(lab, {**GO_MODULE, "m_test.go": GO_SUITE}, "go test ./...", runs=8)
    assert "TestRates" in causes["TestTotal/sum"]["test"]


@needs("go")
def test_the_users_shuffle_wins(lab):
    assert not flaky(lab, {**GO_MODULE, "m_test.go": GO_SUITE}, "go test -shuffle=off ./...", runs=8)


@needs("go")
@pytest.mark.parametrize("options, is_flaky", [("", True), ("-p 1", False)])
def test_packages_at_once(lab, options, is_flaky):
    assert bool(flaky(lab, GO_PACKAGES, f"go test {options} ./...", runs=4, vary="packages")) == is_flaky


@needs("mocha")
def test_mocha(lab):
    text = """let rates = 0;
it("total", () => { if (rates) throw new Error("polluted"); });
it("idle", () => {});
it("rates", () => { rates += 1; });
"""
    check(flaky(lab, {"test/a.js": text}, "mocha", NODE_PATH="/usr/share/nodejs"), "total", "rates")


@needs("rspec")
def test_rspec(lab):
    text = """RSpec.describe "cart" do
  it("total") { expect($rates).to be_nil }
  it("idle") {}
  it("rates") { $rates = 1 }
end
"""
    check(flaky(lab, {"spec/a_spec.rb": text}, "rspec"), "cart total", "cart rates")


def fails_natively(lab, cause):
    return subprocess.run(cause["native_command"], shell=True, cwd=lab.folder, capture_output=True).returncode == 1


def test_a_failure_in_the_usual_order_names_its_polluter(lab):
    text = PYTHON_SUITE.replace("test_1_total", "test_5_total")
    causes = flaky(lab, {"test_a.py": text}, f"{PYTEST} test_a.py", runs=4)
    check(causes, "test_a.py::T::test_5_total", "test_3_rates")
    assert fails_natively(lab, causes["test_a.py::T::test_5_total"])


@needs("jest", "npm")
@pytest.mark.parametrize("command", ["jest", "npm test"])
def test_jest(lab, command):
    version = subprocess.check_output(["jest", "--version"], text=True)
    if [int(part) for part in version.split(".")[:2]] < [29, 5]:
        pytest.skip("Jest shuffles since 29.5")
    text = """let rates = 0;
describe("cart", () => {
  it("total (net)", () => expect(rates).toBe(0));
  it("idle", () => {});
  it("rates", () => { rates += 1; });
});
"""
    package = '{"scripts": {"test": "jest"}, "jest": {"transform": {}}}'
    causes = flaky(lab, {"a.test.js": text, "package.json": package}, command, runs=8)
    check(causes, "cart › total (net)", "cart › rates")
    assert fails_natively(lab, causes["cart › total (net)"])


MINITEST = """require "minitest/autorun"
class Cart < Minitest::Test
  def test_total = assert_nil($rates)
  def test_idle = pass
  def test_rates = $rates = 1
end
"""


@needs("ruby")
def test_minitest(lab):
    causes = flaky(lab, {"cart_test.rb": MINITEST}, "ruby cart_test.rb", runs=12, vary="order,random-bytes")
    check(causes, "Cart#test_total", "Cart#test_rates")
    assert fails_natively(lab, causes["Cart#test_total"])


@needs("ruby")
def test_random_numbers_that_minitest_seeds_are_no_order(lab):
    text = MINITEST.replace("assert_nil($rates)", "assert(rand < 0.6)")
    causes = flaky(lab, {"cart_test.rb": text}, "ruby cart_test.rb", runs=16, vary="order,random-bytes")
    assert causes["Cart#test_total"]["kinds"] == ["random-bytes"]


@needs("g++")
@pytest.mark.skipif(not os.path.exists("/usr/include/gtest/gtest.h"), reason="not installed: libgtest-dev")
def test_googletest(lab):
    lab.write("a.cc", """#include <gtest/gtest.h>
int rates;
TEST(Cart, Total) { EXPECT_EQ(rates, 0); }
TEST(Cart, Rates) { rates++; }
""")
    subprocess.run([shutil.which("g++"), "a.cc", "-lgtest", "-lgtest_main", "-o", "a"], cwd=lab.folder, check=True)
    causes = flaky(lab, {}, "./a", runs=8)
    assert [cause["kinds"] for cause in causes.values()] == [["order"]] and "Total" in next(iter(causes))


@needs("prove")
def test_prove(lab):
    files = {"t/a.t": 'use Test::More tests => 1; ok(!-e "rates", "total");',
             "t/b.t": 'use Test::More tests => 1; ok(open(my $file, ">", "rates"), "rates");'}
    [cause] = flaky(lab, files, "prove t").values()
    assert cause["kinds"] == ["order"] and fails_natively(lab, cause)


@needs("mvn", "javac")
@pytest.mark.timeout(900)
def test_maven(lab):
    files = {name: text for name, text in maven_files(lab).items() if not name.endswith(".java")}
    for name, body in {"A": 'Assert.assertNull(System.getProperty("rates"));',
                       "B": 'System.setProperty("rates", "1");'}.items():
        files[f"src/test/java/{name}Test.java"] = (
            f"import org.junit.*;\npublic class {name}Test {{ @Test public void run{name}() {{ {body} }} }}\n")
    [cause] = flaky(lab, files, "mvn -s settings.xml test").values()
    assert cause["kinds"] == ["order"] and fails_natively(lab, cause)
