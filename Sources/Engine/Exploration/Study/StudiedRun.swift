public import Determinism
package import ProtocolKit
public import Simulation

/// A run in somebody's hands: it stands at one of its events, goes on or back, and can be changed.
///
/// It is a value: a copy is another branch of the same past. Worlds are kept on the way, and what lies
/// between them is computed again whenever it is wanted. A world with processes in it can go on only once, so
/// there every move begins at the start.
public struct StudiedRun: Sendable {
  @Boxed private(set) var experiment: SimulationExperiment
  let seed: UInt64
  @Boxed private var snapshots: Snapshots
  @Boxed private var present: Simulator
  @Boxed private var before: Simulator
  /// The last event, in words; nil at the beginning.
  public private(set) var event: TraceEvent?
  /// How the run ends, once it has been there.
  package private(set) var ending: RunEnding?

  init(of experiment: SimulationExperiment, seed: UInt64) {
    (self.experiment, self.seed) = (experiment, seed)
    let first: Simulator = experiment.world(seed: seed, recording: .none)
    (present, before, snapshots) = (first, first, Snapshots(first))
  }

  /// The world after the last event.
  public var world: Simulator { present }
  /// The world before it.
  public var past: Simulator { before }
  /// What was done by hand up to here, and later if the run has gone back.
  public var interventions: [Intervention] { present.interventions }

  /// Goes to an event by its number, or to the end if the run has no such event.
  public mutating func go(to event: EventID) {
    let target = min(event, ending?.event ?? event)
    var world = nearest(before: target)
    guard target > .genesis else {
      (before, present, self.event) = (world, world, nil)
      return
    }
    run(&world, to: target.number - 1)
    guard world.eventCount == target.number - 1 else { return go(to: EventID(world.eventCount)) }
    let previous = world
    if canCopy { snapshots.visit(world) }
    // The last step is made apart, so that it can be told and compared with what was before.
    world.record(.events)
    guard takeStep(&world) else { return go(to: EventID(world.eventCount)) }
    self.event = world.recorder.events.last
    world.record(.none)
    (before, present) = (previous, world)
  }

  /// Goes to the last event up to an instant.
  public mutating func go(to instant: Instant) {
    var world = canCopy ? snapshots.last(upTo: instant) : nearest(before: .genesis)
    world.interventions = interventions
    let isBehind = run(&world, to: .max, until: .behind(instant))
    go(to: EventID(world.eventCount - (isBehind ? 1 : 0)))
  }

  /// Goes on until a landmark is reached; false if the run ends before.
  public mutating func go(on landmark: Landmark) -> Bool {
    var world = canCopy ? present : nearest(before: .genesis)
    run(&world, to: present.eventCount)
    let isReached = run(&world, to: .max, until: landmark)
    go(to: EventID(world.eventCount))
    return isReached
  }

  /// Does something after the last event, and forgets what would have come.
  public mutating func intervene(_ deed: Intervention.Deed) {
    let here = EventID(present.eventCount)
    ending = nil
    snapshots.forget(after: here)
    present.interventions =
      interventions.filter { $0.after < here } + [Intervention(after: here, deed: deed)]
    go(to: EventID(here.number + 1))
  }

  /// Some events by their numbers, in words; those that did not happen are left out.
  public func events(_ numbers: ClosedRange<UInt64>) -> [TraceEvent] {
    var study = self
    let first = EventID(max(1, numbers.lowerBound))
    var world = nearest(before: first)
    study.run(&world, to: first.number - 1)
    world.record(.events)
    // A rule that breaks on the way ends the run, and the events up to there are what was asked for.
    try? world.run(through: EventID(numbers.upperBound))
    return world.recorder.events.filter { numbers.contains($0.id.number) }
  }

  /// The whole run from its beginning to its end, judged.
  public func record(_ recording: RecordingLevel) -> RunRecord {
    var experiment = experiment
    experiment.interventions = interventions
    return experiment.run(seed: seed, recording: recording)
  }

  /// The run up to here, judged as far as that is possible.
  package func judged() -> RunRecord {
    let end = ending.flatMap { $0.event.number == present.eventCount ? $0 : nil }
    return experiment.judge(
      present, seed: seed, violation: end?.violation, isWhole: end != nil)
  }

  private var canCopy: Bool { experiment.canBeCopied }

  /// The latest world that is known and lies before an event, with all that is done by hand.
  private func nearest(before event: EventID) -> Simulator {
    var world =
      canCopy ? snapshots.last(before: event) : experiment.world(seed: seed, recording: .none)
    if canCopy, present.eventCount < event.number, present.eventCount > world.eventCount {
      world = present
    }
    world.interventions = interventions
    return world
  }

  /// Lets the next event happen; false if there is none, and the run ends here.
  private mutating func takeStep(_ world: inout Simulator) -> Bool {
    do throws(InvariantViolation) {
      if !world.isAtLimit, try world.step() { return true }
      end(world)
      return false
    } catch {
      ending = RunEnding(event: EventID(world.eventCount), violation: error)
      return true
    }
  }

  /// Lets a world go on to an event or a landmark, and keeps snapshots; true if there is a landmark.
  @discardableResult
  private mutating func run(
    _ world: inout Simulator, to last: UInt64, until landmark: Landmark? = nil
  ) -> Bool {
    let needsWords = landmark?.needsWords ?? false
    while world.eventCount < last {
      let stop = min(last, snapshots.next(after: world.eventCount))
      if needsWords { world.record(.events) }
      defer { if needsWords { world.record(.none) } }
      do throws(InvariantViolation) {
        if let landmark, try landmark.seek(in: &world, through: stop) { return true }
        try world.run(through: EventID(stop))
      } catch {
        ending = RunEnding(event: EventID(world.eventCount), violation: error)
        return false
      }
      guard world.eventCount == stop else {
        end(world)
        return false
      }
      if canCopy { snapshots.keep(world) }
    }
    return false
  }

  /// Notes where the run has its end, and whether a rule was waiting for it.
  private mutating func end(_ world: Simulator) {
    var (world, violation) = (world, InvariantViolation?.none)
    do throws(InvariantViolation) {
      if !world.isAtLimit { try world.finish() }
    } catch {
      violation = error
    }
    ending = RunEnding(event: EventID(world.eventCount), violation: violation)
  }
}

/// Where and how a run ends.
package struct RunEnding: Sendable {
  /// The last event.
  package let event: EventID
  /// The rule that broke, if one did.
  package let violation: InvariantViolation?
}
