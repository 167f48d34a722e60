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
  /// How programs word what they lack in the sandbox and may have in the simulation, or on the user's machine.
  ///
  /// A simulated node has a route and a name server that answer, and its tests were built with the user's network.
  static let signsOfSandbox: [String] =
    [
      "Network is unreachable", "network is unreachable", "ENETUNREACH", "EAI_AGAIN",
      "Temporary failure in name resolution", "Could not resolve host", "Couldn't resolve host",
      "127.0.0.11:53", "No space left on device", "no space left on device", "ENOSPC",
      "Invalid cross-device link", "invalid cross-device link", "EXDEV",
    ] + MissingDocker.signs

  private(set) var output: TestOutput
  let suite: SuiteOutcome
  let sanitizerReports: [Symptom]
  /// Nil if the command was cut off.
  let end: ProgramFailure?
  let secrets: Secrets

  init(output bytes: [UInt8], reports: [[UInt8]], end: ProgramFailure?, hiding secrets: Secrets) {
    (output, self.end, self.secrets) = (TestOutput(hiding: secrets), end, secrets)
    var lines: [String] = bytes.split(
      separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false
    )
    .map { String(decoding: $0.last == UInt8(ascii: "\r") ? $0.dropLast() : $0, as: UTF8.self) }
    if lines.last == "" { lines.removeLast() }
    for line in lines { output.add(line) }
    var sanitizers: SanitizerWatch = SanitizerWatch()
    sanitizers.read(lines, areLast: true)
    sanitizerReports = sanitizers.symptoms
    suite = SuiteOutcome(
      of: output.log.results,
      reports: reports.map { JUnitReader($0, hiding: secrets) }.filter(\.isReport),
      excuses: Self.signsOfSandbox)
  }
}

/// What the command of a control run has shown, without what has failed for reasons that are Orrery's.
package struct ControlOutcome {
  /// What only a simulated node has; tests may mention these anywhere, so they count only in an error's message.
  private static let simulatedThings: [String] = [
    "ORRERY_CONTROL", "ORRERY_SEED", "127.0.0.12", " /sys/", "'/sys/",
  ]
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

  /// Whether nothing of it quotes the output.
  var isClean: Bool { findings.isEmpty && doubts.isEmpty }

  /// `folders` are those that the sandbox lacked, and `node` is what all findings say about their node.
  init(of log: ControlLog, lacking folders: [String], by node: FindingSubject, in scenario: String)
  {
    let suite: SuiteOutcome = log.suite
    let isAtLimit: Bool = log.end == .exceedsMemory || log.end == .floodsOutput
    (tests, hasEnded) = (suite.tests, log.end != nil && !isAtLimit)
    hasPassed =
      log.end == .exited(code: 0) && suite.count?.ran != 0 && suite.log.cachedSuites.isEmpty
      && log.sanitizerReports.isEmpty && !suite.has(.undecided)
      && !suite.tests.contains(where: \.status.isFailure)
    if isAtLimit, let end = log.end { doubts.append("the command \(end)") }
    let symptoms: [Symptom] =
      log.sanitizerReports + failures(in: log, lacking: Self.simulatedThings + folders)
    findings = symptoms.map { symptom in
      var subject: FindingSubject = symptom.facts
      (subject.node, subject.role) = (node.node, node.role)
      subject.symptom = log.secrets.withoutWords.masking(symptom.kind)
      subject.clauses = ["the command " + log.secrets.withoutWords.masking(symptom.detail)]
      return Finding(ofControlRun: subject, in: scenario)
    }
  }

  /// Returns the failures that count, and notes the others as doubts.
  private mutating func failures(in log: ControlLog, lacking things: [String]) -> [Symptom] {
    let suite: SuiteOutcome = log.suite
    // A test may print a failure as a part of its work.
    if log.end == .exited(code: 0), !suite.countsFailure, !suite.has(.passedOnRetry),
      !suite.has(.unfinished)
    {
      return []
    }
    var excused: [String] = suite.tests.filter { $0.status == .undecided }.map(\.id.dotted)
    var symptoms: [Symptom] = []
    // Before its end a runner may not have said why a test failed, and one that was running has not failed at all.
    for test in suite.failures.map(\.test) where hasEnded || test.status != .unfinished {
      if things.contains(where: (test.message ?? "").has) || !hasEnded && test.message == nil {
        excused.append(test.fullName)
      } else {
        symptoms.append(Symptom(test))
      }
    }
    if symptoms.isEmpty, excused.isEmpty, log.sanitizerReports.isEmpty, hasEnded,
      let symptom = Self.failure(ofCommand: log)
    {
      let tail: String = log.output.log.lines.suffix(Self.lastLines).joined(separator: "\n")
      let isExcused: Bool =
        suite.hasGeneralExcuse || (ControlLog.signsOfSandbox + things).contains(where: tail.has)
      if isExcused { excused.append("the command") } else { symptoms.append(symptom) }
    }
    guard !excused.isEmpty else { return symptoms }
    let others: [String] =
      excused.count > Self.mostNames ? ["\(excused.count - Self.mostNames) more"] : []
    doubts.append(
      "\(Sentence.list(excused.prefix(Self.mostNames) + others)) failed, perhaps for lack of "
        + "the network or of something else that its sandbox does not have")
    return symptoms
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
