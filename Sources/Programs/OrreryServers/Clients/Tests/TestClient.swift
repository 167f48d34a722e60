import Determinism
import OrreryCapture
import OrreryRunners
import OrrerySuites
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
    deadline.output.log.timeline = TestTimeline(
      from: node.host.capture?.stamp() ?? Moment(event: 0, time: 0, serial: 0))
    node.host.capture?.note(.ready, of: node.id.denseIndex)
  }

  /// Each refusal of a feature splits the step, so that the timeline tells which test met it.
  func read(_ step: ProgramStep, lines: inout [String], at now: Int64) {
    var rest: ArraySlice<String> = step.unmasked(lines)[...]
    var records: ArraySlice<(text: String, lines: Int, refusals: Int)> = step.testRecords[...]
    let advance = { (count: Int, unended: Int, refusals: Int) in
      let moment: Moment = self.stamp(at: now)
      self.deadline.output.log.timeline?.step(to: moment)
      while true {
        if let record = records.first, record.refusals <= refusals,
          record.lines <= rest.startIndex || rest.isEmpty
        {
          self.deadline.output.log.add(record: records.removeFirst().text)
          continue
        }
        guard rest.startIndex < count, let line = rest.first else { break }
        if let hit = step.limitHit, hit.earlierLines == rest.startIndex { self.deadline.note(hit) }
        self.deadline.output.add(line)
        rest.removeFirst()
      }
      self.deadline.output.log.timeline?.note(unended: unended)
    }
    for (index, refusal) in step.refusalsInLog.enumerated() where Refusals.isOfFeature(refusal.name)
    {
      advance(refusal.lines, refusal.unendedLength, index)
      let moment: Moment = stamp(at: now)
      let name: String = cluster.verdicts.secrets.withoutWords.masking(refusal.name)
      deadline.output.log.timeline?.note(refusal: name, at: moment)
    }
    advance(lines.count, step.unendedLength, step.refusalsInLog.count)
    if let hit = step.limitHit { deadline.note(hit) }
    if step.hasEndedTest { deadline.lastTestEnd = cluster.localTime(now) }
    for name in step.stalledTests { group.stalledTests[name] = true }
    for name in step.stressTests where cluster.options.machine?.conditions.stalls?.isEmpty != true {
      group.stressTests[name] = true
    }
  }

  /// A moment after all earlier ones; verdicts rest on their order, so a run without a capture needs them too.
  private func stamp(at now: Int64) -> Moment {
    node.host.capture?.stamp() ?? deadline.output.log.timeline?.moment(at: now)
      ?? Moment(event: 0, time: now, serial: 0)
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
