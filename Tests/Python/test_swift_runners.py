"""`orrery test -- swift test` with XCTest and Swift Testing in one package."""
import pytest

from runner_suites import needs, run_suite

FILES = {
    "shop/Package.swift": """// swift-tools-version: 6.0
import PackageDescription
let package = Package(name: "Shop", targets: [.testTarget(name: "Shop", resources: [.copy("data.txt")])])
""",
    "shop/Tests/Shop/data.txt": "",
    "shop/Tests/Shop/Old.swift": """import XCTest
final class Old: XCTestCase {
  func testAdds() { XCTAssertNotNil(Bundle.module.url(forResource: "data", withExtension: "txt")) }
  func testBreaks() { XCTAssertEqual(1, 2); XCTFail("again") }
  func testCrashes() { fatalError("gone") }
  func testSkips() throws { throw XCTSkip("no database") }
}
""",
    "shop/Tests/Shop/New.swift": """import Testing
struct A {
  @Test("it adds") func testAdds() { print("no line break", terminator: "") }
  @Test(arguments: [1, 2]) func testBreaks(n: Int) { #expect(n == 1) }
  @Test func testCrashes() { fatalError("gone") }
  @Test(.disabled("no database")) func testSkips() {}
  @Test func testSkipsKnown() { withKnownIssue { Issue.record() } }
}
struct B { @Test func testAdds() {} }
""",
}
PASSES = {"Old.testAdds": "passed", "Shop.A/testAdds()": "passed", "Shop.B/testAdds()": "passed"}
SKIPS = {"Old.testSkips": "skipped", "Shop.A/testSkips()": "skipped", "Shop.A/testSkipsKnown()": "skipped"}
FAILURES = {"Old.testBreaks": "failed", "Shop.A/testBreaks(n:)": "failed"}
SUITES = [
    ("--filter Adds", 0, PASSES),
    ("--skip-build --skip Crashes", 1, {**PASSES, **SKIPS, **FAILURES}),
    ("--skip-build --filter Crashes", 1, {"Old.testCrashes": "unfinished", "Shop.A/testCrashes()": "unfinished"}),
    ("--skip-build --filter Skips", 2, SKIPS),
    ("--skip-build --filter nothing", 2, {}),
    ("--skip-build --filter Adds --disable-xctest --filter=Old", 0,
     {"Shop.A/testAdds()": "passed", "Shop.B/testAdds()": "passed"}),
    ("--skip-build --parallel --disable-swift-testing", 1,
     {"Old.testAdds": "passed", "Old.testBreaks": "failed", "Old.testCrashes": "unfinished",
      "Old.testSkips": "skipped"}),
]


@needs("swift")
@pytest.mark.timeout(900)
def test_swift_test_gives_each_test_its_outcome(lab):
    # One test has all suites, since they share a build.
    for options, code, outcomes in SUITES:
        answer = run_suite(lab, {} if "--skip-build" in options else FILES, f"swift test --package-path shop {options}")
        assert (answer.code, answer.outcomes, answer.unnamed) == (code, outcomes, {}), options


@pytest.mark.parametrize("summary", [
    "Test Suite 'Selected tests' passed at 2026-01-01 00:00:00.001\n\t Executed 0 tests, with 0 failures",
    "✔ Test run with 0 tests in 0 suites passed after 0.001 seconds."], ids=["xctest", "swift-testing"])
def test_a_summary_without_tests_is_undecided(lab, summary):
    assert run_suite(lab, {"log": summary + "\n"}, "cat log").code == 2
