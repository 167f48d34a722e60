import Determinism
import OrreryCapture
import ProtocolKit
import Simulation
import Supervisor
import Text

/// What a run of real servers has shown about each rule: the violation, the evidence, waivers and doubts.
final class Verdicts {
  /// The first violation; it is thrown in an event of its own, so that the last log lines are recorded.
  private(set) var failure: InvariantViolation?
  private(set) var counts: RuleCounts<ServerRule> = RuleCounts()
  /// What has kept a server from recovering without being its fault; it leaves the run undecided.
  private(set) var waiver: String?
  /// All of the run, since the cause of one node's failure may lie in another.
  var nodes: [HostedNode] = []
  /// Whether the violation has named their mistakes in addresses.
  private(set) var hasNamedAddresses: Bool = false
  var refusals: Refusals
  /// What programs have recorded through the control interface.
  var operations: RecordedHistory = RecordedHistory()
  /// Whether a node has reported `setup_complete` through an SDK.
  private(set) var hasSeenSetup: Bool = false
  /// The time of the node that is running; the whole boot is the world's first nanosecond.
  var now: Instant = .start + Nanoseconds(1)
  let log: ClusterLog
  private let options: ServerOptions
  private var assertions: Assertions
  /// The doubts, and the violations that do not end the run.
  private var claims: [Caveats.Claim] = []
  /// The kinds of those that are about a test, which a template may run again and again.
  private var failedTests: [String] = []

  init(_ options: ServerOptions, log: ClusterLog) {
    self.log = log
    self.options = options
    assertions = Assertions(hiding: options.plan.secrets)
    refusals = Refusals(accepting: options.acceptedRefusals)
  }

  /// The values that no finding may show.
  var secrets: Secrets { options.plan.secrets }

  /// Records a violation that ends the run; a later one in the same event is a further finding.
  func record(_ violation: InvariantViolation) {
    guard let failure else { return self.failure = violation }
    guard !failure.isBeyondSimulation, !violation.isBeyondSimulation else { return }
    claims.append(Caveats.Claim(violation))
  }

  /// Records a violation by a node of which only the two predicates of a `Symptom` are known.
  func fail(
    _ rule: ServerRule, _ kind: String, at node: HostedNode, detail: String,
    hints: [String] = [], cause: ProgramFailure? = nil
  ) {
    fail(rule, with: Symptom(kind: kind, detail: detail), at: node, hints: hints, cause: cause)
  }

  /// Records a violation by a node, with hints about its cause and a quote of its log, unless one has ended the run.
  func fail(
    _ rule: ServerRule, with symptom: Symptom, at node: HostedNode, hints: [String] = [],
    cause: ProgramFailure? = nil, quotesLog: Bool = true
  ) {
    guard failure == nil, !excusesByDate(symptom, of: node, under: rule) else { return }
    let isAboutEnd: Bool = [.starts, .keepsRunning, .recovers].contains(rule)
    let log: LogQuote =
      isAboutEnd
      ? node.log.reason(ofStart: node.state != .ready || rule == .starts) : node.log.ending
    let error: String? = node.isClient && rule != .withinLimits ? nodes.errorOfServer : nil
    let race: String? = rule == .starts ? node.earlyStart : nil
    let others: [String] = connectionMistakes + [race, error].compactMap(\.self)
    failure = violation(
      of: rule, with: symptom, at: node, hints: hints + others, log: quotesLog ? log : nil)
    hasNamedAddresses = true
    failure?.isBeyondSimulation = cause?.isBeyondSimulation == true
  }

  /// Records a violation whose symptom explains itself, and so needs no hints and no quote of the log.
  func record(_ symptom: Symptom, of node: HostedNode, under rule: ServerRule) {
    record(violation(of: rule, with: symptom, at: node))
  }

  /// Collects the facts of a violation by a node, and renders its sentences from them.
  private func violation(
    of rule: ServerRule, with symptom: Symptom, at node: HostedNode, hints: [String] = [],
    log: LogQuote? = nil
  ) -> InvariantViolation {
    var subject: FindingSubject = symptom.facts
    subject.node = node.id
    subject.role = role(of: node)
    subject.symptom = symptom.kind
    subject.isSilence = subject.isSilence || rule == .servesAgain
    subject.clauses = ["\(node.title) \(masking(symptom.detail))"] + hints.map(masking)
    // Drivers seldom log, and after clauses about a server, "its log is empty" would read as the server's.
    subject.log = rule == .servesAgain && log?.lines.isEmpty == true ? nil : log
    subject.log?.lines = log?.lines.map(masking) ?? []
    let isOfStart: Bool = [.starts, .recovers].contains(rule)
    refusals.examine(&subject, failedLife: isOfStart ? max(1, node.lives) : nil)
    return InvariantViolation(of: rule.rule, kind: subject.kind(of: symptom.kind), subject: subject)
  }

  func judgeSanitizers(of node: HostedNode, under rule: ServerRule) {
    for symptom in node.sanitizers.symptoms { record(symptom, of: node, under: rule) }
    node.sanitizers.symptoms = []
  }

  /// What has kept a node from reaching another, as clauses.
  var connectionMistakes: [String] {
    nodes.addressMistakes + [log.certificateError?.hint(under: options)].compactMap(\.self)
  }

  /// Lets the run go on after a test has just failed, so that this hides no other test.
  func goOnAfterFailedTest() {
    guard let failed = failure, failed.property == ServerRule.testPasses.rule.slug,
      !failed.isBeyondSimulation
    else { return }
    failure = nil
    guard !failedTests.contains(failed.kind) else { return }
    failedTests.append(failed.kind)
    claims.append(Caveats.Claim(failed, at: now))
  }

  /// Records a violation that comes second to the thrown one, and to what the history shows.
  func alsoFail(
    _ rule: ServerRule, with symptom: Symptom, at node: HostedNode, quoting log: LogQuote? = nil
  ) {
    guard !excusesByDate(symptom, of: node, under: rule) else { return }
    alsoFail(violation(of: rule, with: symptom, at: node, log: log))
  }

  /// Leaves the run undecided if a failed test reports a certificate that the seed's date may have outlasted.
  private func excusesByDate(_ symptom: Symptom, of node: HostedNode, under rule: ServerRule)
    -> Bool
  {
    guard rule == .testPasses, log.certificateError != nil || symptom.facts.test != nil else {
      return false
    }
    var report: [String] = symptom.facts.programEnd == nil ? [] : node.log.ending.lines
    if let test = symptom.facts.test { report = [test.message, test.error].compactMap(\.self) }
    guard let reason = CertificateError.doubt(about: report, of: node.id, under: options) else {
      return false
    }
    leaveUndecided(rule, because: reason)
    return true
  }

  /// Records a violation that was certain at an instant, where its story ends, and lets the run go on.
  func fail(_ rule: ServerRule, with symptom: Symptom, at node: HostedNode, by instant: Instant) {
    let violation: InvariantViolation = violation(
      of: rule, with: symptom, at: node, log: node.log.ending)
    claims.append(Caveats.Claim(violation, at: instant))
  }

  func alsoFail(_ violation: InvariantViolation) { claims.append(Caveats.Claim(violation)) }

  /// Hides secrets in a clause; a hint may quote a command in which variables have been replaced.
  private func masking(_ text: String) -> String { options.plan.secrets.withoutWords.masking(text) }

  private func role(of node: HostedNode) -> String {
    options.cluster.roles[node.role].name
  }

  /// Records an anomaly in a reply, which says more than whatever else its driver did in that instant.
  func overrule(with anomaly: InvariantViolation) { failure = anomaly }

  func note(refused names: [String], to node: HostedNode, at now: Int64) {
    for name in refusals.add(names.map(masking), to: node.id, at: now, inLife: max(1, node.lives)) {
      log.recording?.add(refusal: name, to: node.id.denseIndex, at: now)
    }
  }

  func judge(assertions lines: [String], of node: HostedNode) {
    for line in lines {
      hasSeenSetup = hasSeenSetup || line.has("antithesis_setup")
      for mark in judge(assertion: line, of: node) { log.add(mark: mark, of: node) }
    }
  }

  /// Takes the last line of a program's assertions as it is, since nothing will be added.
  func judgeUnendedAssertion(of node: HostedNode) {
    if let line = node.unendedAssertion { judge(assertions: [line + "\n"], of: node) }
  }

  /// Takes in a line of an SDK's assertions; returns the marks that it reaches.
  ///
  /// One without its line break may yet grow, or be cut off by a fault, so only a violation in it counts.
  private func judge(assertion line: String, of node: HostedNode) -> [String] {
    node.unendedAssertion = line.utf8.last == UInt8(ascii: "\n") ? nil : line
    guard node.unendedAssertion != nil else { return assertions.add(line, of: node.id, at: now) }
    assertions.look(atUnended: line, of: node.id, at: now)
    return []
  }

  /// Notes that a rule had something to decide.
  func count(_ rule: ServerRule) { counts[rule] += 1 }

  func withdrawEvidence(of rule: ServerRule) { counts[rule] = 0 }

  func leaveUndecided(_ rule: ServerRule, because reason: String) {
    leaveUndecided(rule.rule.slug, because: reason)
  }

  func leaveUndecided(_ property: String, because reason: String) {
    let claim: Caveats.Claim = Caveats.Claim(property, kind: .undecided(masking(reason)))
    if !claims.contains(claim) { claims.append(claim) }
  }

  func doubtAssertions(because reason: String) { assertions.doubt = assertions.doubt ?? reason }

  func waiveRecovery(by cause: String) { waiver = waiver ?? cause }

  /// What limits the verdict so far.
  var caveats: Caveats {
    var caveats: Caveats = Caveats()
    // `orrery test` writes its scenario anew each time.
    let hasKeys: Bool = nodes.allSatisfy { $0.program.layout.workspace == nil }
    let advice: String = hasKeys ? "; if that is harmless, list it in accept_refusals" : ""
    for caveat in refusals.caveats(advising: advice) { caveats.note(caveat) }
    caveats.claims = (assertions.claims + claims).sorted {
      ($0.instant ?? .start) < ($1.instant ?? .start)
    }
    if let waiver {
      let reason: String = "\(waiver); a server may refuse damaged files, so this is no finding"
      caveats.claims.append(Caveats.Claim(ServerRule.recovers.rule.slug, kind: .undecided(reason)))
    }
    return caveats
  }
}

extension Caveats.Claim {
  /// Creates the claim of a violation that does not end the run.
  init(_ violation: InvariantViolation, at instant: Instant? = nil) {
    self.init(
      violation.property, kind: .violated(kind: violation.kind, detail: violation.detail.text))
    self.instant = instant
    subject = violation.subject
  }
}
