import Determinism
package import OrreryRunners
import ProtocolKit
import Text

/// Decides whether the end of a test program is neither a pass nor a failure, and says why.
package struct SuiteDoubt {
  /// A quoted reason for a skip is cut to this many characters.
  private static let longestReason: Int = 200
  /// A sentence names this many tests or packages, and counts the others.
  private static let mostNames: Int = 3

  private let program: SuiteProgram
  private let outcome: SuiteOutcome

  package init(about program: SuiteProgram, with outcome: SuiteOutcome) {
    (self.program, self.outcome) = (program, outcome)
  }

  /// Why the run is undecided; nil if the tests' outcomes and the exit code are its verdict.
  package var reason: String? {
    if outcome.tests.contains(where: \.status.isFailure) { return disagreement }
    let isEmpty: Bool = outcome.count?.ran == 0
    let undecided: [String] = outcome.tests.filter { $0.status == .undecided }.map(\.id.dotted)
    let hasSkippedForDocker: Bool = isEmpty && MissingDocker.isMentioned(in: outcome.skipReason)
    if !undecided.isEmpty || hasSkippedForDocker
      || outcome.hasGeneralExcuse && (isEmpty || !program.isSuccess)
    {
      return MissingDocker.doubt(about: program, tests: Self.listed(undecided))
    }
    if isEmpty, program.isSuccess || program.exitCode == outcome.log.emptyExitCode {
      return lackOfTests
    }
    return program.isSuccess ? cachedResults ?? silence : nil
  }

  /// Why a failure is no finding although the output names it; nil if the exit code or the totals bear it out.
  ///
  /// A pipe or `|| true` hides the runner's exit code. But a test may also print a failure, or write a report
  /// with one, as a part of its work.
  private var disagreement: String? {
    guard program.isSuccess, !outcome.countsFailure, !outcome.has(.passedOnRetry),
      !outcome.has(.unfinished),
      !outcome.failures.contains(where: { $0.test.verdict == .wrongWrite })
    else { return nil }
    let names: [String] = outcome.failures.map(\.test.fullName)
    return
      "\(program.name) exited with code 0 and its runner has counted no failure, but its output or a "
      + "JUnit report says that \(Self.listed(names) ?? "a test") failed"
  }

  private var lackOfTests: String {
    let skipped: Int = outcome.count?.skipped ?? 0
    let reason: String? = outcome.skipReason
    guard skipped > 0 || reason != nil else {
      return "\(program.name) ran 0 tests; check the paths and filters in its command"
    }
    let quote: String = reason.map { " (\"\($0.clipped(to: Self.longestReason))\")" } ?? ""
    let remedy: String =
      program.hasWorkspace
      ? "set the variables that they need, and start their servers with orrery test --with"
      : "name the variables that they need in clients.inherit or clients.env, "
        + "and the ports that they seek on localhost in a role's publish"
    return
      "\(program.name) ran 0 tests, and skipped \(skipped > 0 ? String(skipped) : "all")\(quote); "
      + remedy
  }

  private var cachedResults: String? {
    Self.listed(outcome.log.cachedSuites).map {
      "\(program.name) did not run the tests of \($0), whose results came from a cache; "
        + "make them run, with -count=1 for Go or cleanTest for Gradle"
    }
  }

  /// Why a known runner's success is no evidence; nil if it has reported tests, or if the program is no such runner.
  private var silence: String? {
    if !outcome.isCounted, outcome.log.hasSilentPackage, program.hasRunnerVariables {
      return
        "\(program.name) started go test, which reported no test; check that TestMain calls m.Run, "
        + "and add -v and -count=1 where a script sets GOFLAGS"
    }
    guard !outcome.isCounted, !outcome.log.hasUncountedTests,
      let runner = outcome.log.runner ?? RunnerCommands.runner(of: program.command)
    else { return nil }
    return "\(program.name) started \(runner), which exited with code 0 and reported no test; "
      + "check that nothing ends it before its tests, and that its output is not turned off"
  }

  /// The first few names as a list; nil if there are none.
  private static func listed(_ names: [String]) -> String? {
    names.isEmpty ? nil : Sentence.list(names, atMost: mostNames)
  }
}
