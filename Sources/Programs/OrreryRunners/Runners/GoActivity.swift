import Text

/// Follows which tests of Go's test programs are running, so that those can be named when a program dies.
struct GoActivity {
  /// A test with the number of the line at which it began or went on.
  typealias Start = (test: TestID, line: Int)

  /// A top-level test that has begun, and has neither ended nor is paused.
  private struct Running {
    let start: Start
    /// Whether it has gone on after `t.Parallel`, so that others run beside it.
    let isParallel: Bool
    /// The subtest that began last, after the subtests that enclose it.
    ///
    /// It is nil once parallel subtests run, whose ends Go prints only later.
    var subtests: [Start]? = []
  }

  /// What the output has shown of a panic.
  private enum Panic {
    case none
    /// A `panic:` line has been read, and the stack trace of the goroutine that panicked is still to come.
    case announced
    /// The lines being read are the stack trace of the goroutine that panicked.
    case inStack
    case read
  }

  private var running: [Running] = []
  private var panic: Panic = .none
  /// The running test whose function is in the stack of the goroutine that panicked.
  private var culprit: TestID?
  /// Whether Go has recovered the panic, which it does to report its test as failed.
  private var isPanicReported: Bool = false

  /// The panic, or else the last line that was printed since a test began or ended, such as that of `log.Fatal`.
  private(set) var lastWords: FailureReason?

  /// Whether a test of a program is running.
  func isBusy(in scope: Int) -> Bool { running.last?.start.test.scope == scope }

  /// Notes the line `=== RUN` of a test.
  mutating func begin(_ start: Start) {
    forgetPanic()
    guard start.test.name.has("/") else {
      return running.append(Running(start: start, isParallel: false))
    }
    guard let index = index(around: start.test) else { return }
    running[index].subtests?.removeAll { !GoTest.isSubtest(start.test, of: $0.test) }
    running[index].subtests?.append(start)
  }

  /// Notes that a test has called `t.Parallel`, and waits for its turn.
  mutating func pause(_ test: TestID) {
    running.removeAll { $0.start.test == test }
    if let index = index(around: test) { running[index].subtests?.removeAll { $0.test == test } }
  }

  /// Notes that a paused test goes on.
  mutating func resume(_ start: Start) {
    if !start.test.name.has("/") { running.append(Running(start: start, isParallel: true)) }
    if let index = index(around: start.test) { running[index].subtests = nil }
  }

  /// Notes the result of a test, and returns its start if no other test can have run since.
  mutating func end(_ name: String) -> Start? {
    forgetPanic()
    guard let index = running.lastIndex(where: { $0.start.test.name == name }) else { return nil }
    let ended: Running = running[index]
    running.removeSubrange(index..<(ended.isParallel ? index + 1 : running.count))
    return ended.isParallel ? nil : ended.start
  }

  /// Reads a line that is not the runner's, and may be part of a panic.
  mutating func read(_ text: String) {
    if panic == .none, !text.hasPrefix("exit status "), text != "PASS", !text.hasPrefix("FAIL") {
      // The package `log` begins each line with the date and the time.
      let message: Substring = text.drop(while: "0123456789/:. ".contains)
      lastWords = FailureReason(message: String(message))
      // A timeout or a fatal error lists all goroutines, and so blames none.
      if ["panic: test timed out", "fatal error: "].contains(where: text.hasPrefix) {
        panic = .read
      } else if text.hasPrefix("panic: ") {
        panic = .announced
      }
    }
    if panic == .announced, text.has(" [recovered") { isPanicReported = true }
    if panic != .none, text.hasPrefix("goroutine ") {
      panic = panic == .announced ? .inStack : .read
    } else if panic == .inStack, culprit == nil {
      let names: [Substring] = text.split(whereSeparator: ".( ".contains)
      culprit = running.last { names.contains($0.start.test.name[...]) }?.start.test
    }
  }

  /// The tests to blame for the death of a program: the one that a panic shows, or else all that were running.
  func unfinished(in scope: Int) -> [Start] {
    guard !isPanicReported else { return [] }
    return running.filter {
      $0.start.test.scope == scope && $0.start.test == culprit ?? $0.start.test
    }
    .flatMap { [$0.start] + ($0.subtests ?? []) }
  }

  /// Forgets a panic that its program has survived, or that was an earlier program's.
  mutating func forgetPanic() {
    (panic, culprit, isPanicReported, lastWords) = (.none, nil, false, nil)
  }

  private func index(around subtest: TestID) -> Int? {
    running.lastIndex { GoTest.isSubtest(subtest, of: $0.start.test) }
  }
}
