import ProtocolKit
import Testing

@testable import OrreryRunners

struct PrintedDurationTests {
  @Test(arguments: [
    ("=== RUN   TestPay¶--- PASS: TestPay (0.25s)¶PASS", 250_000_000),
    ("[ RUN      ] Shop.Pays¶[       OK ] Shop.Pays (12 ms)", 12_000_000),
    ("    Start 1: pays¶1/1 Test #1: pays .......   Passed    1.50 sec", 1_500_000_000),
    ("TAP version 13¶1..1¶ok 1 - waits 5s", nil),
  ])
  func `a test has the duration that follows its name`(log: String, nanoseconds: Int64?) {
    #expect(SuiteOutcome(reading: log).tests.map(\.duration) == [nanoseconds])
  }
}
