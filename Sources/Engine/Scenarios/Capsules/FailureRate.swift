import Text

/// How many other seeds of a capsule showed its violation when it was made.
package struct FailureRate: Hashable, Sendable {
  static let key: String = "failure_rate"

  package let failed: Int
  package let runs: Int

  package init(failed: Int, runs: Int) {
    precondition((0...runs).contains(failed))
    self.failed = failed
    self.runs = runs
  }

  init(section: inout StrictObject) throws(ScenarioError) {
    let runs: Int = try section.required("runs").integer(in: 1...1_000_000)
    let value: StrictValue = try section.required("failed")
    let failed: Int = try value.integer(in: 0...1_000_000)
    guard failed <= runs else {
      throw value.failure("failed must not exceed runs", hint: "write \(runs) or less")
    }
    self.init(failed: failed, runs: runs)
  }

  var section: JSON5Value { .object(of: [("failed", .integer(failed)), ("runs", .integer(runs))]) }
}
