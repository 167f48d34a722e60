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
    self.init(failed: try section.required("failed").integer(in: 0...runs), runs: runs)
  }

  var section: JSON5Value { .object(of: [("failed", .integer(failed)), ("runs", .integer(runs))]) }
}
