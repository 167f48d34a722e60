"""`orrery test -- swift test` runs every test target of a package, with either of SwiftPM's build systems."""
import shutil

import pytest

from runner_suites import needs, run_suite


def manifest(*targets, name="Shop"):
    listed = ", ".join(f'.testTarget(name: "{target}")' for target in targets)
    return {"Package.swift": f"""// swift-tools-version: 6.0
import PackageDescription
let package = Package(name: "{name}", targets: [{listed}])
"""}


def xctest(name):
    return f"""import XCTest
final class {name}: XCTestCase {{
  func testAdds() {{}}
  func testBreaks() {{ XCTFail("broken") }}
  func testCrashes() {{ fatalError("gone") }}
}}
"""


SWIFT_TESTING = """import Testing
@Test func testAdds() {}
@Test func testBreaks() { Issue.record() }
@Test func testCrashes() { fatalError("gone") }
"""
FILES = {
    **manifest("First", "Last", "Middle"),
    "Tests/First/Old.swift": xctest("A"),
    "Tests/First/New.swift": SWIFT_TESTING,
    "Tests/Last/Old.swift": xctest("B"),
    "Tests/Middle/New.swift": SWIFT_TESTING,
}
OF_XCTEST = {"A.testAdds": "passed", "B.testAdds": "passed"}
PASSES = {**OF_XCTEST, "First.testAdds()": "passed", "Middle.testAdds()": "passed"}
SUITES = [
    ("--filter Last.B/testAdds", 0, {"B.testAdds": "passed"}),
    ("--filter Middle.testAdds", 0, {"Middle.testAdds()": "passed"}),
    ("--filter Adds --skip First", 0, {"B.testAdds": "passed", "Middle.testAdds()": "passed"}),
    ("--filter nothing", 2, {}),
    ("--filter Adds --filter A/testBreaks", 1, {**PASSES, "A.testBreaks": "failed"}),
    ("--filter Adds --filter First.testBreaks", 1, {**PASSES, "First.testBreaks()": "failed"}),
    ("--filter Adds --filter Middle.testBreaks", 1, {**PASSES, "Middle.testBreaks()": "failed"}),
    ("--filter Adds --filter B/testBreaks --parallel --disable-swift-testing", 1,
     {**OF_XCTEST, "B.testBreaks": "failed"}),
]


@needs("swift")
@pytest.mark.timeout(1800)
def test_each_build_system_runs_the_present_targets(lab):
    def run(system, options, files=None):
        answer = run_suite(lab, files or {}, f"swift test --build-system {system} {options}")
        assert not answer.unnamed, (system, options)
        return answer.code, answer.outcomes

    # Both build in one folder, so each has the other's programs beside its own.
    systems = ["native", "swiftbuild"]
    assert run("native", "--filter Adds", FILES) == (0, PASSES)
    assert run("swiftbuild", "--filter Adds") == (0, PASSES)
    for system in systems:
        for options, code, outcomes in SUITES:
            assert run(system, "--skip-build " + options) == (code, outcomes), (system, options)
    # A crash ends only its own target's program.
    assert run("swiftbuild", "--skip-build --filter Adds --filter A/testCrashes") == (
        1, {**PASSES, "A.testCrashes": "unfinished"})
    assert run("swiftbuild", "--skip-build --filter First.testCrashes --filter Middle.testAdds") == (
        1, {"First.testCrashes()": "unfinished", "Middle.testAdds()": "passed"})

    # The programs of the deleted targets and of the former name stay among the products.
    for target in ["First", "Middle"]:
        shutil.rmtree(lab.folder / "Tests" / target)
    for system in systems:
        assert run(system, "--filter Adds", manifest("Last", name="Store")) == (0, {"B.testAdds": "passed"}), system
