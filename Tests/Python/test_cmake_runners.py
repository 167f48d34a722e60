"""`orrery test` with CTest and GoogleTest."""
import os
import subprocess

import pytest

from runner_suites import needs, run_suite

CTEST = {"CTestTestfile.cmake": r"""
add_test(adds /bin/true)
add_test(breaks /bin/sh -c "echo 1..2; echo ok 1 - quoted; echo not ok 2 - quoted; exit 1")
add_test(crashes /bin/sh -c "kill -SEGV $$")
add_test(hangs /bin/sleep 100)
add_test(missing /no/such/program)
add_test(races /bin/sh -c "test -e tried || { touch tried; exit 1; }")
add_test(skips /bin/sh -c "exit 77")
set_tests_properties(hangs PROPERTIES TIMEOUT 1)
set_tests_properties(skips PROPERTIES SKIP_RETURN_CODE 77)
"""}
GOOGLETEST = """#include <gtest/gtest.h>
TEST(Cart, Adds) { printf("no line break"); }
TEST(Cart, Breaks) { EXPECT_EQ(1, 2); }
TEST(Cart, Crashes) { abort(); }
TEST(Cart, Exits) { exit(0); }
TEST(Cart, Skips) { GTEST_SKIP() << "no database"; }
"""


@needs("ctest")
@pytest.mark.parametrize("options, code, outcomes", [
    ("-Q -R adds", 0, {"adds": "passed"}),
    ("-R 'adds|breaks'", 1, {"adds": "passed", "breaks": "failed"}),
    ("-j 2 -R 'crashes|hangs|missing'", 1, {"crashes": "failed", "hangs": "failed", "missing": "failed"}),
    ("-R races --repeat until-pass:2", 1, {"races": "passed_on_retry"}),
    ("-R skips", 2, {"skips": "skipped"}),
    ("-R nothing", 2, {})])
def test_ctest(lab, options, code, outcomes):
    answer = run_suite(lab, CTEST, f"ctest {options}")
    assert (answer.code, answer.outcomes, answer.unnamed) == (code, outcomes, {})


@needs("g++")
@pytest.mark.skipif(not os.path.isdir("/usr/include/gtest"), reason="not installed: libgtest-dev")
def test_googletest(lab):
    lab.write("cart.cc", GOOGLETEST)
    subprocess.run("g++ cart.cc -o cart -lgtest -lgtest_main -pthread".split(), cwd=lab.folder, check=True)
    for pattern, code, outcomes in [
            ("*Adds", 0, {"Cart.Adds": "passed"}),
            ("*Adds:*Breaks", 1, {"Cart.Adds": "passed", "Cart.Breaks": "failed"}),
            ("*Adds:*Crashes:*Skips", 1, {"Cart.Adds": "passed", "Cart.Crashes": "unfinished"}),
            ("*Exits", 1, {"Cart.Exits": "unfinished"}),
            ("*Skips", 2, {"Cart.Skips": "skipped"}),
            ("nothing", 2, {})]:
        answer = run_suite(lab, {}, f"./cart --gtest_filter={pattern}")
        assert (answer.code, answer.outcomes, answer.unnamed) == (code, outcomes, {}), pattern
