import Testing

/// Turns the issues that simulated code records into failures of its run, and keeps them from the test's output.
package enum Expectations {
  /// Work and its result, which never leave the calling thread.
  private final class Work<Result>: @unchecked Sendable {
    let body: () -> Result
    var result: Result?

    init(_ body: @escaping () -> Result) {
      self.body = body
    }

    func perform() {
      outsideSimulation {
        withKnownIssue(isIntermittent: true) {
          TestContext.during { result = body() }
        } matching: { issue in
          guard let scheduler = Scheduler.current else { return false }
          if issue.severity == .error { scheduler.fail(Failure(issue)) }
          return true
        }
      }
    }
  }

  /// Does work in whose simulations `#expect` fails the run.
  package static func intercepting<Result>(_ body: @escaping () -> Result) -> Result {
    let work: Work<Result> = Work(body)
    if let test = Test.current {
      // Known issues are printed unless a trait drops them, and a trait's scope is async.
      let filter: IssueHandlingTrait = .filterIssues { _ in Scheduler.current == nil }
      let trial: Trial = Trial(stepLimit: 1_000, allowsLeaks: false) {
        try await filter.provideScope(for: test, testCase: .current) { work.perform() }
      }
      _ = Run(trial, seed: 1, scheduling: .random)
    } else {
      work.perform()
    }
    guard let result = work.result else { preconditionFailure("a trait's scope did not run") }
    return result
  }
}

extension Failure {
  fileprivate init(_ issue: Issue) {
    var lines: [String] = issue.comments.map(\.rawValue).filter { !$0.hasPrefix("//") }
    let isBare: Bool = if case .unconditional = issue.kind { true } else { false }
    if !isBare || lines.isEmpty { lines.insert("\(issue.kind)", at: 0) }
    self.init(.expectation, lines.joined(separator: ": "), at: issue.sourceLocation)
  }
}
