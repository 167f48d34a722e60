import Determinism
import ProtocolKit
import Testing

@testable import OrreryServers

/// What is read from the logs of test programs, and from the lines of assertions.
@Suite struct ProgramOutputTests {
  private func output(_ log: String) -> TestOutput {
    var output = TestOutput()
    for line in log.split(separator: "\n") { output.add(String(line)) }
    return output
  }

  @Test(arguments: [
    "retry\norder # was lost at n#",
    "Traceback (most recent call last):\n  File \"/scenario/a.py\", line 3, in f\n    assert a\nKeyError: 'k#'",
    "thread 'main' panicked at src/a.rs:3:5:\nlost [#]\nnote: run with a backtrace",
    "panic: lost #\ngoroutine 1 [running]:\nmain.f()\n\t/src/a.go:3 +0x#\nexit status 2",
    "Error: lost #\n    at f (/scenario/a.js:1:#)\nNode.js v18.1",
  ])
  func `any other failure is known by its words, without their values`(log: String) throws {
    let error = try #require(output(log.replacing("#", with: "1")).lastError?.description)
    #expect(output(log.replacing("#", with: "23")).lastError?.description == error)
    let other = log.replacing("lost", with: "late").replacing("assert a", with: "assert b")
    #expect(output(other).lastError?.description != error)
  }

  @Test(arguments: [
    "Thread 0x1 (most recent call first):\n  File \"/usr/lib/threading.py\", line 9 in wait\n"
      + "  File \"/node/../scenario/a.py\", line 3 in test_b",
    "/scenario/a.rb:3:in `pop': Interrupt\n\tfrom /scenario/a.rb:3:in `test_b'",
    "goroutine 1 [chan receive]:\nmain.main()\n\t_testmain.go:4 +0x1\ngoroutine 6 [select]:\n"
      + "runtime.gopark(0x0)\n\t/go/proc.go:3 +0x1\nshop.Test_b(0x0)\n\t/src/a_test.go:3 +0x1",
    "\"main\" #1\n\tat java.lang.Object.wait(Native Method)\n\tat a.T.test_b(T.java:3)",
  ])
  func `a traceback names the test that waits`(log: String) {
    #expect(Traceback(output(log).maskedLines).function?.lowercased().hasSuffix("test_b") == true)
  }

  private static let oddDetails: [String] = [
    #"{"key": "k\udcff"}"#, #"{"sum": NaN, "condition": true, "hit": false}"#,
    #"["}\"", -Infinity]"#,
    String(repeating: "[", count: 5_000) + String(repeating: "]", count: 5_000),
  ]

  private func line(details: String, condition: Bool) -> String {
    #"{"antithesis_assert": {"details": \#(details), "message": "m", "assert_type": "always", "#
      + #""hit": true, "condition": \#(condition)}}"#
  }

  private func claims(after lines: String...) -> [Caveats.Claim] {
    var assertions = Assertions()
    for line in lines { _ = assertions.add(line + "\n", of: NodeID(0), at: .start) }
    return assertions.claims
  }

  private func isViolated(_ claim: Caveats.Claim) -> Bool {
    if case .violated = claim.kind { true } else { false }
  }

  @Test(arguments: oddDetails.indices)
  func `details that are no JSON change no verdict`(place: Int) {
    let details = Self.oddDetails[place]
    let held = line(details: details, condition: true)
    #expect(
      claims(after: held, #"{"an event": \#(details)}"#) == [Caveats.Claim("m", kind: .held(1))])
    let later = claims(after: held, line(details: details, condition: false), held)
    #expect(later.map(\.name) == ["m"] && later.allSatisfy(isViolated))
  }

  @Test func `no beginning of a false assertion passes, and none hides the next`() {
    let whole = line(details: "{}", condition: false)
    for count in 1..<whole.count {
      let start = String(whole.prefix(count))
      let cut = claims(after: start)
      #expect(cut.contains(where: isViolated) || cut.map(\.name) == ["assertions"], "\(start)")
      #expect(claims(after: start + whole).count(where: isViolated) > 0, "\(start)")
    }
  }
}
