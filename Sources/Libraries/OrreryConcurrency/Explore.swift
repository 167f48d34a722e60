import OrreryHooks
import OrreryPlatform
import OrreryReplay
import Terminal
@_exported public import Testing

/// Runs async code under many schedules, on virtual time, and records the first failure as an issue of the test.
///
/// A failed `#expect`, a thrown error, a deadlock, a leaked task and the step limit are failures. The issue has
/// the seed and a shortened schedule. Create everything that the code uses inside `body`.
///
/// - Parameters:
///   - runs: How many seeds to try, from 1 on; 100 by default. An exhaustive search that needs more schedules,
///     by default more than 100,000, is inconclusive. The environment variable `ORRERY_RUNS` overrides it.
///   - seed: The only seed to run. The environment variable `ORRERY_SEED` overrides it.
///   - scheduling: How the next job is picked.
///   - stepLimit: How many jobs one run may have.
///   - allowsLeaks: Whether a run ends when `body` returns, whatever tasks remain.
///   - sourceLocation: Where an issue is recorded that has no line of its own.
///   - body: The code of one run.
/// - Returns: How much was run, and the finding if there is one.
@discardableResult
public func explore(
  runs: Int? = nil, seed: UInt64? = nil, scheduling: Scheduling = .mixed,
  stepLimit: Int = 1_000_000, allowsLeaks: Bool = false,
  sourceLocation: SourceLocation = #_sourceLocation,
  _ body: @escaping @Sendable @concurrent () async throws -> Void
) -> ExplorationSummary {
  let trial: Trial = Trial(
    stepLimit: stepLimit, allowsLeaks: allowsLeaks, body: body, scheduling: scheduling,
    trapReport: TrapReport())
  if Test.current == nil { XCTestIssues.observe() }
  let search: Search = Search(trial, scheduling: scheduling)
  let complaint: String? =
    SelfTest.refusal ?? scheduling.complaint
    ?? (stepLimit < 1 ? "stepLimit must be at least 1" : nil)
  if let complaint {
    record(complaint, at: sourceLocation)
    return search.summary
  }
  let problem: String? = withUnsafeCurrentTask { test in
    Expectations.intercepting { [test] in
      ThreadName.using("explore") {
        do throws(TestFailure) {
          try search.run(runs: runs, seed: seed) { test?.isCancelled == true }
          return nil
        } catch {
          return error.text
        }
      }
    }
  }
  if let warning = search.warning { warn(warning, at: sourceLocation) }
  if problem == nil, scheduling.isFine, !orrery_can_preempt() {
    warn(unexplored, at: sourceLocation)
  }
  if let problem { record(problem, at: search.failureLocation ?? sourceLocation) }
  var summary: ExplorationSummary = search.summary
  summary.hasPassed = problem == nil
  return summary
}

private let unexplored: String =
  "the locks that the runs took were not explored: here tasks switch only at an await"
  + (simulatesSystem ? "" : ", and work on other threads goes unnoticed")
  + "; scheduling: .mixed.atAwaitsOnly accepts that"

private func warn(_ text: String, at location: SourceLocation) {
  guard Test.current != nil else { return print("\(location): warning: \(text)") }
  Issue.record(Comment(rawValue: text), severity: .warning, sourceLocation: location)
}

private func record(_ text: String, at location: SourceLocation) {
  let text: String = LogText(text).description
  guard Test.current != nil else {
    // Nothing would show an issue outside a test, and the caller would seem to pass.
    if !XCTestIssues.record(text, at: location) { fatalError(text) }
    return
  }
  Issue.record(Comment(rawValue: text), sourceLocation: location)
}
