import Determinism
import Histories
import OrreryConcurrency
import ProtocolKit

/// The tasks of one life of a host, and what the host's system keeps for them.
///
/// Tasks run only inside a handler of the simulator, on its thread, so nothing here needs a lock.
final class HostProcess: @unchecked Sendable {
  /// How many hops one job may make.
  private static let hopLimit: Int = 1_000_000

  let node: NodeID
  let incarnation: Int
  let world: HostWorld
  let scheduler: Scheduler

  private var sink: Effects<Packet> = Effects(isNarrated: false)
  /// When the simulator's timer falls due.
  private var wakeUp: Nanoseconds?
  /// The actor or file that was used last: the story of a failure follows it.
  private var lastSubject: Subject?
  var syncs: [FileSync: [Wait<Void>]] = [:]
  var idleCallers: [ProcessID] = []

  init(node: NodeID, incarnation: Int, world: HostWorld, seed: UInt64) {
    (self.node, self.incarnation, self.world) = (node, incarnation, world)
    scheduler = Scheduler(seed: seed, stepLimit: Self.hopLimit)
    scheduler.narrate = { [unowned self] text in note(text()) }
  }

  /// What the current handler asks of the simulator.
  var effects: Effects<Packet> {
    _read {
      requireOwnTask()
      yield sink
    }
    _modify {
      requireOwnTask()
      yield &sink
    }
  }

  private func requireOwnTask() {
    precondition(
      Scheduler.current === scheduler,
      "the network, files or actors of \(node) are used from another host, life or thread")
  }

  func note(_ text: @autoclosure () -> String, about subject: Subject? = nil) {
    if let subject { lastSubject = subject }
    effects.note("\(node) \(text())" + Sentence("", about: subject.map { [$0] } ?? []))
  }

  func use(_ subject: Subject) { lastSubject = subject }

  /// Takes an input, and runs the tasks until all of them wait, or have been busy for a while.
  func handle(_ effects: inout Effects<Packet>, _ input: () -> Void) {
    scheduler.setClocks(
      monotonic: Nanoseconds(effects.now.nanoseconds),
      wall: Nanoseconds(effects.wallClock.nanoseconds))
    swap(&effects, &sink)
    let busy: Nanoseconds? = scheduler.entered {
      input()
      scheduler.fireAlarms()
      return scheduler.runUntilIdle()
    }
    swap(&effects, &sink)
    // A handler that threw would lose its notes.
    if let violation { effects.observe(violation) }
    // A fault that comes after the last client has tested nothing, and must not count.
    if world.program.clients > 0, world.runningClients.isEmpty { effects.endRun() }
    let next: Nanoseconds? = [busy.map { scheduler.now + $0 }, scheduler.nextAlarm].compactMap(
      \.self
    ).min()
    guard let next, next != wakeUp else { return }
    wakeUp = next
    effects.setTimer(HostMachine.Timer.sleep, after: max(.zero, next - scheduler.now))
  }

  func timerFired() { wakeUp = nil }

  /// Why the run cannot be judged, if work has escaped.
  var obstacle: InvariantViolation? {
    scheduler.escape.map {
      HostRules.failures.undecided("work of \(node) escaped from the simulation: \($0)")
    }
  }

  private var violation: InvariantViolation? {
    if let obstacle { return obstacle }
    guard let failure = scheduler.failure else { return nil }
    let kind: String = failure.location.map { "\($0)" } ?? String(failure.text.prefix { $0 != "(" })
    world.program.locations[kind] = failure.location
    let topic: Sentence = Sentence("", about: lastSubject.map { [$0] } ?? [])
    return HostRules.failures.broken(kind, detail: "on \(node): \(failure.text)" + topic)
  }
}
