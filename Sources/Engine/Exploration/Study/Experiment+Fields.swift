import Determinism
import ProtocolKit
import Simulation

extension Experiment {
  /// Records a run event by event, with all that its story needs.
  ///
  /// If it breaks a rule and its servers write no notes, the record has the changes of their fields instead.
  package func runForStory(seed: UInt64) -> RunRecord {
    let record = run(seed: seed, recording: .events)
    guard record.needsFieldChanges, var traced = study(seed: seed)?.recordingFieldChanges(),
      traced.outcome.finding?.signature == record.outcome.finding?.signature
    else { return record }
    traced.outcome.drawn = record.outcome.drawn
    return traced
  }
}

extension StudiedRun {
  /// Runs from the beginning and keeps the states on the way, so the changes belong to this very record.
  fileprivate func recordingFieldChanges() -> RunRecord {
    var world = experiment.world(seed: seed, recording: .events)
    var history = FieldHistory(nodeCount: world.configuration.cluster.nodeCount)
    var violation: InvariantViolation?
    do throws(InvariantViolation) {
      while !world.isAtLimit, try world.step() { history.look(at: world) }
      if !world.isAtLimit { try world.finish() }
    } catch {
      violation = error
      if !world.isFinished { history.look(at: world) }
    }
    var record = experiment.judge(world, seed: seed, violation: violation, isWhole: true)
    if violation != nil, let evidence = record.evidence, let last = world.recorder.events.last {
      record.fieldChanges = history.changes(involvedIn: evidence, at: last.node)
    }
    return record
  }
}

extension RunRecord {
  fileprivate var needsFieldChanges: Bool {
    guard let evidence, evidence.instant != nil, evidence.essential == nil, !evidence.followsData,
      !world.hasHosts
    else { return false }
    return !recorder.events.contains { event in
      event.details.contains { if case .told = $0 { true } else { false } }
        && world.cluster.servers.contains(event.node)
    }
  }
}
