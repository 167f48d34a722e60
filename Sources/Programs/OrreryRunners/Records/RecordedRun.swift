import Determinism
import OrreryCapture
import ProtocolKit

/// Turns the records about one run of a runner into events.
struct RecordedRun {
  /// A test that has begun and has no outcome.
  private struct Running {
    let test: TestID
    let line: Int
    let source: SourceLine?
    let start: Moment?
  }

  /// The scope of the test with the number zero would be this, and no other run's tests come near it.
  private let base: Int
  private let overlaps: Bool
  private var running: [Running] = []
  private var events: [TestEvent] = []
  private var suites: [(scope: Int, name: String)] = []

  init(startedBy record: TestRecord, base: Int) {
    (self.base, overlaps) = (base, record.suite == TestRecord.overlapping)
  }

  var isInTest: Bool { !running.isEmpty }

  /// Returns the events of a record that was written at a line of the log.
  mutating func read(_ record: TestRecord, at line: Int, moment: Moment? = nil) -> [TestEvent] {
    guard record.kind != .lap, record.kind != .called else { return [] }
    let test: TestID = TestID(
      name: record.name, scope: record.number == 0 ? 0 : base + record.number)
    if !record.suite.isEmpty { suites.append((test.scope, record.suite)) }
    let own: Running? = running.last { $0.test == test }
    running.removeAll { !overlaps || $0.test == test }
    var facts: TestFacts = TestFacts(source: own?.source, duration: record.duration)
    if record.kind == .failed || record.kind == .retried {
      (facts.errorClass, facts.reason) = (
        record.errorClass.isEmpty ? nil : record.errorClass, record.reason
      )
      if let start = own?.start, let moment { facts.span = min(start, moment)...moment }
    }
    let (tried, failed): (TestEvent, TestEvent) = (
      .tried(test, run: base), .failed(test, .sincePreviousResult)
    )
    let new: [TestEvent]
    switch record.kind {
    case .began: new = [tried]
    case .repeated: new = [.began(test)]
    case .retried: new = [tried, failed, tried]
    case .passed: new = [.passed(test)]
    case .failed: new = [failed]
    case .skipped: new = [.skipped(test, reason: record.message.isEmpty ? nil : record.message)]
    case .started, .ended, .withdrawn, .lap, .called: return []
    }
    events += new
    let begins: Bool = record.kind == .began || record.kind == .repeated
    if begins || record.kind == .retried {
      running.append(
        Running(test: test, line: line, source: begins ? record.source : own?.source, start: moment)
      )
    }
    return begins ? new : new + [.described(test, facts)]
  }

  /// The last events of the run; RSpec comes to its usual end even if an example calls `exit`.
  func ending(at line: Int, isComplete: Bool) -> [Transcript.Entry] {
    // A program that dies while it collects its tests has begun no suite.
    guard isComplete || !overlaps || !events.isEmpty else { return [] }
    var last: [Transcript.Entry] = running.flatMap { open -> [Transcript.Entry] in
      let own: [TestEvent] = [
        .unfinished(open.test), .described(open.test, TestFacts(source: open.source)),
      ]
      return own.map { Transcript.Entry(line: open.line, event: $0) }
    }
    if !isComplete, running.isEmpty {
      last = [Transcript.Entry(line: line, event: .unfinished(.unnamed(at: base)))]
    }
    let count: TestCount = TestCount(
      of: Attempts.outcomes(of: events + last.map(\.event)).map(\.status))
    return last + [Transcript.Entry(line: line, event: .totals(count))]
  }

  func nameSuites(in transcript: inout Transcript) {
    // In sorted order each insertion is at the end of the map.
    for (scope, name) in suites.sorted(by: <) { transcript.suiteNames[scope] = name }
  }
}
