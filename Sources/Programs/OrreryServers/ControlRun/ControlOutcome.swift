import Determinism
package import Exploration
import OrreryBase
import OrreryCapture
import OrreryRunners
import OrrerySuites
package import ProtocolKit
import Supervisor
import Text

/// The output of the control run's command, read as that of a simulated run is.
struct ControlLog {
  private(set) var output: TestOutput
  let suite: SuiteOutcome
  let sanitizerReports: [Symptom]
  /// Nil if the command was cut off.
  let end: ProgramFailure?
  let secrets: Secrets

  /// What the sandbox has withheld from the command first; nil if nothing.
  let lack: SandboxLack?
  /// The tests that had failed by then, and so for another reason.
  private(set) var earlierFailures: [TestName] = []

  init(of program: any UntracedProgram, reports: [[UInt8]], hiding secrets: Secrets) {
    (output, end, self.secrets) = (TestOutput(hiding: secrets), program.end, secrets)
    lack = program.firstLack?.kind
    var (lines, unfinished): ([String], String) = ([], "")
    var soundBytes: Int? = program.firstLack?.outputBefore
    var pieces: [ArraySlice<UInt8>] = program.output.split(
      separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    if pieces.last?.isEmpty == true { pieces.removeLast() }
    for piece in pieces {
      if let count = soundBytes, piece.endIndex > count {
        (earlierFailures, soundBytes) = (Self.failedTests(in: output.log), nil)
      }
      let text: String = String(
        decoding: piece.last == UInt8(ascii: "\r") ? piece.dropLast() : piece, as: UTF8.self)
      if let (start, record) = UntracedHooks.split(text) {
        unfinished += start
        output.log.add(record: record)
      } else {
        lines.append(unfinished + text)
        output.add(unfinished + text)
        unfinished = ""
      }
    }
    if soundBytes != nil { earlierFailures = Self.failedTests(in: output.log) }
    if !unfinished.isEmpty {
      lines.append(unfinished)
      output.add(unfinished)
    }
    var sanitizers: SanitizerWatch = SanitizerWatch()
    sanitizers.read(lines, areLast: true)
    sanitizerReports = sanitizers.symptoms
    suite = SuiteOutcome(
      of: output.log.results,
      reports: reports.map { JUnitReader($0, hiding: secrets) }.filter(\.isReport),
      excuses: MissingDocker.signs)
  }

  private static func failedTests(in log: TestLog) -> [TestName] {
    let failed: [FailedTest] = SuiteOutcome(of: log.results).failures.map(\.test)
    return failed.filter { $0.status != .unfinished }.map(\.logName)
  }
}

/// What the command of a control run has shown, without what has failed for reasons that are Orrery's.
package struct ControlOutcome {
  /// So many of the last lines may say why a command without named failures has failed.
  private static let lastLines: Int = 30
  /// A clause names so many tests.
  private static let mostNames: Int = 3

  /// The results of the named and the unnamed tests.
  package let tests: [TestResult]
  package private(set) var findings: [Finding] = []
  /// What has failed without being a finding, as clauses.
  package private(set) var doubts: [String] = []
  /// Whether the command came to its end, and was not cut off or killed at a limit.
  package let hasEnded: Bool
  /// Whether it has run its tests, and all have passed.
  package let hasPassed: Bool

  /// Whether it has tried to reach something outside its sandbox.
  private let hasLackedNetwork: Bool
  /// The signatures of all that has failed, with or without an excuse.
  private var signatures: [String] = []

  /// Whether nothing of it quotes the output.
  var isClean: Bool { findings.isEmpty && doubts.isEmpty }

  /// `folders` are those that the sandbox lacked, and `node` is what all findings say about their node.
  init(of log: ControlLog, lacking folders: [String], by node: FindingSubject, in scenario: String)
  {
    let suite: SuiteOutcome = log.suite
    let isAtLimit: Bool = log.end == .exceedsMemory || log.end == .floodsOutput
    (tests, hasEnded) = (suite.tests, log.end != nil && !isAtLimit)
    hasLackedNetwork = log.lack == .network
    hasPassed =
      log.end == .exited(code: 0) && suite.count?.ran != 0 && suite.log.cachedSuites.isEmpty
      && log.sanitizerReports.isEmpty && !suite.has(.undecided)
      && !suite.tests.contains(where: \.status.isFailure)
    if isAtLimit, let end = log.end { doubts.append("the command \(end)") }
    let failures: [Failure] =
      log.sanitizerReports.map { Failure(name: "the command", symptom: $0, excuse: nil) }
      + Self.failures(in: log, lacking: folders, hasEnded: hasEnded)
    for failure in failures {
      guard let symptom = failure.symptom else { continue }
      var subject: FindingSubject = symptom.facts
      (subject.node, subject.role) = (node.node, node.role)
      subject.symptom = log.secrets.withoutWords.masking(symptom.kind)
      subject.clauses = ["the command " + log.secrets.withoutWords.masking(symptom.detail)]
      let finding: Finding = Finding(ofControlRun: subject, in: scenario)
      signatures.append(finding.signature)
      if failure.excuse == nil { findings.append(finding) }
    }
    for excuse in failures.compactMap(\.excuse).sorted().withoutRepeats {
      doubt(failures.filter { $0.excuse == excuse }.map(\.name), because: excuse)
    }
  }

  /// Withdraws the findings that come from the absence of the control interface, given a run that had a stand-in.
  ///
  /// Those are the ones that are gone or have changed there, if the stand-in was used.
  package mutating func excuseSteering(seenIn posing: ControlOutcome) {
    guard posing.hasLackedNetwork else { return }
    let changed: [Finding] = findings.filter { !posing.signatures.contains($0.signature) }
    findings = findings.filter { posing.signatures.contains($0.signature) }
    doubt(
      changed.map { $0.subject?.test?.fullName ?? "the command" },
      because: "likely for lack of ORRERY_CONTROL, which only a simulated run has")
  }

  private mutating func doubt(_ names: [String], because excuse: String) {
    guard !names.isEmpty else { return }
    let others: [String] =
      names.count > Self.mostNames ? ["\(names.count - Self.mostNames) more"] : []
    doubts.append("\(Sentence.list(names.prefix(Self.mostNames) + others)) failed \(excuse)")
  }

  /// A failure of a test or of the command.
  private struct Failure {
    let name: String
    /// Nil for a test that its suite has left undecided.
    let symptom: Symptom?
    /// Why it is no finding, as the words after `failed`.
    let excuse: String?
  }

  /// All that has failed; nothing that follows a lack counts, since a test may fail for what an earlier one has met.
  private static func failures(in log: ControlLog, lacking folders: [String], hasEnded: Bool)
    -> [Failure]
  {
    let suite: SuiteOutcome = log.suite
    // A test may print a failure as a part of its work.
    if log.end == .exited(code: 0), !suite.countsFailure, !suite.has(.passedOnRetry),
      !suite.has(.unfinished)
    {
      return []
    }
    let docker: String = "for lack of Docker, which its sandbox does not have"
    let excuse = { (words: String, isEarly: Bool) -> String? in
      folders.first(where: words.has).map { "over \($0), which its sandbox does not have" }
        ?? (isEarly ? nil : log.lack?.excuse)
    }
    var all: [Failure] = suite.tests.filter { $0.status == .undecided }.map {
      Failure(name: $0.id.dotted, symptom: nil, excuse: docker)
    }
    // Before its end a runner may not have said why a test failed, and one that was running has not failed at all.
    for test in suite.failures.map(\.test) where hasEnded || test.status != .unfinished {
      let reason: String? =
        excuse(test.message ?? "", log.earlierFailures.contains(test.logName))
        ?? (hasEnded || test.message != nil ? nil : "and was cut off before its runner said why")
      all.append(Failure(name: test.fullName, symptom: Symptom(test), excuse: reason))
    }
    guard all.isEmpty, log.sanitizerReports.isEmpty, hasEnded,
      let symptom = failure(ofCommand: log)
    else { return all }
    let tail: String = log.output.log.lines.suffix(lastLines).joined(separator: "\n")
    let reason: String? = suite.hasGeneralExcuse ? docker : excuse(tail, false)
    return [Failure(name: "the command", symptom: symptom, excuse: reason)]
  }

  /// The failure of a command that has named no failed test, in the words of a simulated run.
  private static func failure(ofCommand log: ControlLog) -> Symptom? {
    let unnamed: Int = log.suite.tests.filter(\.name.isEmpty).total(where: \.isFailure)
    guard let end = log.end, end != .exited(code: 0) else {
      return unnamed > 0 ? Symptom(unnamedFailures: unnamed) : nil
    }
    if log.suite.count?.ran == 0, end == .exited(code: log.suite.log.emptyExitCode) { return nil }
    var facts: FindingSubject = FindingSubject()
    var code: Int32?
    if case .exited(let exit) = end { code = exit }
    facts.programEnd = FindingSubject.ProgramEnd(end.description, exitCode: code)
    facts.lastError = log.output.lastError?.description
    facts.unnamedFailures = unnamed > 0 ? unnamed : nil
    let words: String = end.description + (facts.lastError.map { " after \($0)" } ?? "")
    return Symptom(kind: "failed its test: it \(words)", detail: words, facts: facts)
  }
}

extension SandboxLack {
  /// Why a later failure is no finding, as the words after `failed`.
  fileprivate var excuse: String {
    switch self {
    case .network: "after an attempt to reach the network, which its sandbox does not have"
    case .space: "after its sandbox had run short of space"
    }
  }
}
