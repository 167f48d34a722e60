import Determinism
import OrreryCapture
import OrreryRunners
import OrreryTCP
import ProtocolKit
import Supervisor

/// A client that judges by itself, and runs until it is done or its deadline has passed.
///
/// It has no readiness to wait for, so its node stays in the state `starting`.
protocol TestClient: Client {
  var group: TestGroup { get }
  var deadline: TestDeadline { get }
  /// Nil unless its tests are ordinary ones.
  var suite: OrdinarySuite? { get }
  var isDone: Bool { get set }
}

extension TestClient {
  var cluster: Cluster { group.cluster }
  var status: String { "testing" }
  var repliesOnStdout: Bool { false }
  var acceptsCommands: Bool { node.state.isStarting }
  var isAskedForTraceback: Bool { deadline.hasAskedForTraceback }

  func programDidStart() {
    deadline.output = TestOutput(hiding: cluster.options.plan.secrets)
    deadline.output.log.timeline = node.host.capture.map { TestTimeline(from: $0.stamp()) }
    node.host.capture?.note(.ready, of: node.id.denseIndex)
  }

  func read(_ step: ProgramStep, lines: inout [String], at now: Int64) {
    if let capture = node.host.capture { deadline.output.log.timeline?.step(to: capture.stamp()) }
    for line in step.unmasked(lines) { deadline.output.add(line) }
    for name in step.stalledTests { group.stalledTests[name] = true }
    deadline.output.log.timeline?.note(unended: step.unendedLength)
  }

  /// A test may fail long after it has lost a process.
  func excuse(for end: ProgramFailure) -> ProcessFaults.Excuse {
    isAskedForTraceback || end == .exited(code: 0) ? .nothing : .anyKill
  }

  func begin(with effects: inout Effects<Frame>) { deadline.schedule(with: &effects) }

  func timerFired(_ timer: NodeTimer, with effects: inout Effects<Frame>) {
    suite?.timerFired(timer)
    guard suite?.isBetweenPasses != true else { return }
    if timer == .alert { deadline.followSteering(with: &effects) }
    guard timer == .end, !isDone, let outcome = deadline.advance(with: &effects) else { return }
    isDone = true
    group.record(outcome, isRepeated: suite?.episodes.isOver == true)
  }

  func observe(_ segments: [Segment], hasWritten: Bool) {
    group.serverUse.observe(segments)
    suite?.episodes.observe(segments)
    deadline.observe(segments, hasWritten: hasWritten)
  }

  func act(with effects: inout Effects<Frame>) -> Bool {
    let wasWaiting: Bool = suite?.isBetweenPasses == true
    if !isDone, suite?.act(with: &effects) == true {
      if wasWaiting { deadline.renew(with: &effects) }
      return true
    }
    if !isDone, !wasWaiting { deadline.hastenAfterDeadlock(with: &effects) }
    if isDone { group.endIfDone(as: self, with: &effects) }
    return false
  }
}
