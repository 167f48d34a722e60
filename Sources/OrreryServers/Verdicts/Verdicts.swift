import Determinism
import ProtocolKit
import Simulation
import Supervisor

/// What a run of real servers has shown about each rule: the violation, the evidence, waivers and doubts.
final class Verdicts {
  /// The first violation; it is thrown in an event of its own, so that the last log lines are recorded.
  private(set) var failure: InvariantViolation?
  private(set) var counts: RuleCounts<ServerRule> = RuleCounts()
  /// What has kept a server from recovering without being its fault.
  private(set) var waiver: String?
  /// Why the history need not be valid.
  private(set) var historyWaiver: String?
  private let options: ServerOptions
  private var assertions: Assertions = Assertions()
  private var doubts: [Caveats.Claim] = []
  private var refusals: RefusedCalls = RefusedCalls()

  init(_ options: ServerOptions) {
    self.options = options
  }

  /// Records a violation, unless there is one.
  func record(_ violation: InvariantViolation) { failure = failure ?? violation }

  /// Records a violation by a node, with the end of its log.
  func fail(
    _ rule: ServerRule, _ kind: String, at node: HostedNode, detail: String,
    cause: ProgramFailure? = nil
  ) {
    guard failure == nil else { return }
    let role: String = options.cluster.roles[options.role(of: node.id)].name
    let log: String = node.log.words(calling: "log")
    failure = rule.broken("\(role) \(kind)", detail: "\(node.id) \(detail); \(log)")
    failure?.isBeyondSimulation = cause?.isBeyondSimulation == true
  }

  /// Records an anomaly in a reply, which says more than whatever else its driver did in that instant.
  func overrule(with anomaly: InvariantViolation) { failure = anomaly }

  /// Takes in a line of an SDK's assertions; returns the mark that it reaches, if any.
  func judge(assertion line: String, of node: NodeID) -> String? {
    do throws(InvariantViolation) {
      return try assertions.add(line, of: node)
    } catch {
      record(error)
      return nil
    }
  }

  /// Notes that a rule had something to decide.
  func count(_ rule: ServerRule) { counts[rule] += 1 }

  func withdrawEvidence(of rule: ServerRule) { counts[rule] = 0 }

  func leaveUndecided(_ rule: ServerRule, because reason: String) {
    doubts.append(Caveats.Claim(rule.rule.slug, kind: .undecided(reason)))
  }

  func waiveRecovery(by cause: String) { waiver = waiver ?? cause }

  func waiveHistory(by cause: String) { historyWaiver = historyWaiver ?? cause }

  /// Waives both, and names the cause in place of any earlier one.
  func waiveAll(by cause: String) { (waiver, historyWaiver) = (cause, cause) }

  func note(refused calls: [String], to node: NodeID) {
    for call in calls { refusals.add(call, to: node) }
  }

  /// What limits the verdict so far.
  var caveats: Caveats {
    var caveats: Caveats = Caveats()
    var absent: [ServerRule] =
      options.workload == nil ? [.servesAgain, .driverWorks] : [.testPasses]
    if options.checker == nil { absent.append(.history) }
    caveats.absent = absent.map(\.rule.slug)
    if let waiver {
      caveats.waive([ServerRule.keepsRunning, .recovers, .servesAgain, .testPasses], by: waiver)
    }
    caveats.historyWaiver = historyWaiver
    caveats.claims = assertions.claims + doubts
    caveats.remarks = refusals.remarks(ending: RefusedCalls.doubt)
    return caveats
  }
}
