import Determinism
import OrreryCapture
import OrreryRunners
import OrrerySuites
import ProtocolKit
import Supervisor
import Text

/// The test clients of a run, which ends with the last of them, whether or not the servers have recovered.
final class TestGroup: ClientGroup {
  let cluster: Cluster
  let finalRule: ServerRule = .testPasses
  let absentRules: [ServerRule] = [.servesAgain, .driverWorks]
  /// What the test programs that have ended say about their tests.
  private var results: [TestResult] = []
  /// How many tests they have run and skipped; nil unless one of them has told.
  private var count: TestCount?
  var serverUse: ServerUse
  /// The names of the tests during which a stall began.
  var stalledTests: SortedMap<String, Bool> = SortedMap()
  /// The names of the tests that have used up their budget of stops.
  var stressTests: SortedMap<String, Bool> = SortedMap()
  private var tests: [any TestClient] = []

  init(in cluster: Cluster, making make: (HostedNode, TestGroup) -> (any TestClient)?) {
    self.cluster = cluster
    serverUse = ServerUse(in: cluster)
    tests = cluster.nodes.filter(\.isClient).compactMap { make($0, self) }
  }

  private var options: ServerOptions { cluster.options }
  private var verdicts: Verdicts { cluster.verdicts }

  var members: [any Client] { tests }
  var isDone: Bool { tests.allSatisfy { $0.isDone || $0.node.isGone } }

  func addFigures(to caveats: inout Caveats) {
    serverUse.report(to: &caveats)
    caveats.tests = results.combinedByName.map { result in
      var result: TestResult = result
      if stalledTests.contains(key: (result.logName ?? result.id).name) {
        result.hasMetStall = true
      }
      tests.first?.suite?.judge.annotate(&result)
      return result
    }
    for name in stressTests.keys.map(verdicts.secrets.withoutWords.masking) {
      let text: String = "\(name) is a stress test, so only its beginning can get stalls"
      caveats.note(Caveat(.unexplored, about: "stress test \(name)", text))
    }
    // A run that has reported no test has not reached the others either.
    if let focus = options.machine?.focus, !results.isEmpty {
      caveats.tests = (caveats.tests + focus.omissions(beside: results)).combinedByName
    }
    guard let count else { return }
    caveats.metrics.append(Metric("tests that ran", hits: count.ran, of: count.ran + count.skipped))
  }

  /// Adds the tests of a program that has ended, or has been stopped; those of a second pass are not counted again.
  func record(_ outcome: SuiteOutcome, isRepeated: Bool) {
    guard !isRepeated else {
      return results += outcome.tests.filter { !$0.name.isEmpty || $0.status.isFailure }
    }
    results += outcome.tests
    if let more = outcome.count { count = (count ?? TestCount()) + more }
    guard tests.count == 1, let round = options.machine?.round else { return }
    let context: RunContext = cluster.context
    context.testUses?.uses = tests[0].node.host.testUses
    guard cluster.seed == round.surveySeed, context.choice == nil, context.instruments.stalls == nil
    else { return }
    options.survey?.record(results.combinedByName, doing: tests[0].node.host.testUses, in: round)
  }

  func endIfDone(as test: some TestClient, with effects: inout Effects<Frame>) {
    guard isDone, verdicts.failure != nil || cluster.invariants.probes.close() else { return }
    if verdicts.failure == nil { judgeRecordedHistory() }
    if let heal = test.deadline.healTime(at: effects.now),
      effects.now - max(heal, cluster.endOfStops, cluster.aftermath.end) >= options.patience
    {
      cluster.judgeLateServer(
        until: "\(DurationText.format(options.patience)) after the heal (ready_within)")
    }
    // The recovery of others says nothing about one that has not had its time.
    if cluster.lateServer != nil { verdicts.withdrawEvidence(of: .recovers) }
    cluster.end(with: &effects)
  }

  /// Judges what all test programs have recorded; if that is nothing, each owes a history of its own.
  func judgeRecordedHistory() {
    let recorded: RecordedHistory = verdicts.operations
    guard !recorded.hasOverflowed else { return }
    guard recorded.bytes.isEmpty else {
      return verdicts.judge(history: recorded.bytes, named: "the recorded history", under: options)
    }
    guard let node = recorded.silentNode else { return }
    verdicts.leaveUndecided(
      .history,
      because: "the history of \(node) cannot be judged: nothing was written to $ORRERY_HISTORY")
  }
}
