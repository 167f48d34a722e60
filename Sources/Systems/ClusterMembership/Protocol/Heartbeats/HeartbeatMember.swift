import Determinism
import ProtocolKit

/// A member that sends heartbeats to all others, and judges theirs by a fixed timeout or by phi accrual.
///
/// After Akka's `DeadlineFailureDetector` and `PhiAccrualFailureDetector`. Verdicts are local: nothing is gossiped.
struct HeartbeatMember: StateMachine {
  typealias Message = MembershipMessage
  typealias Configuration = MembershipConfiguration

  enum Timer: UInt64, Sendable, CaseIterable {
    case heartbeat = 1
    /// Time to look for peers that have been silent for too long.
    case reaper
  }

  private let id: NodeID
  private let configuration: Configuration
  /// The standard score at which phi reaches the threshold, in thousandths.
  private let score: Int64
  private var view: [MemberRecord]
  /// The start counts as a heartbeat, so a peer that is never heard is detected too.
  private var lastHeard: [LocalTime] = []
  private var isHeard: [Bool]
  /// One for each server with phi accrual, else none.
  private var windows: [ArrivalWindow] = []
  private var lastReaped: LocalTime = LocalTime(nanoseconds: 0)
  /// No peer is declared dead before this time.
  private var graceEnds: LocalTime = LocalTime(nanoseconds: 0)

  private var options: HeartbeatOptions { configuration.options.heartbeats }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) {
    (self.id, self.configuration) = (id, configuration)
    view = configuration.seedView
    isHeard = Array(repeating: false, count: view.count)
    score = ArrivalWindow.score(atPhi: configuration.options.heartbeats.threshold)
    guard configuration.options.detector == .phi else { return }
    let capacity = configuration.defects.contains(.coldWindow) ? 1 : options.maxSampleSize
    let window = ArrivalWindow(capacity: capacity, expecting: options.interval)
    windows = Array(repeating: window, count: view.count)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    lastHeard = Array(repeating: effects.now, count: view.count)
    lastReaped = effects.now
    effects.setTimer(Timer.heartbeat, between: .zero, and: options.interval)
    effects.setTimer(Timer.reaper, between: .zero, and: options.reaperInterval)
    effects.observe(.joined)
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {
    switch message {
    case .heartbeat: hear(sender, &effects)
    case .countMembers(let request):
      effects.send(.memberCount(request, view.count { $0.isLive }), to: sender)
    case .packet, .pushPull, .memberCount: preconditionFailure("nobody sends this without SWIM")
    }
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .heartbeat:
      for peer in view.indices where peer != id.denseIndex {
        effects.send(.heartbeat, to: NodeID(peer))
      }
      effects.setTimer(timer, after: options.interval)
    case .reaper:
      reap(&effects)
      effects.setTimer(timer, after: options.reaperInterval)
    }
  }

  private mutating func hear(_ peer: NodeID, _ effects: inout Effects<Message>) {
    let place = peer.denseIndex
    // An outage would distort the distribution, so its interval is no sample.
    if !windows.isEmpty, isHeard[place], !isOverdue(place, at: effects.now) {
      windows[place].add(effects.now - lastHeard[place])
      effects.observe(.sampled)
    } else if !windows.isEmpty, isHeard[place] {
      let silence: Nanoseconds = effects.now - lastHeard[place]
      effects.note(
        """
        \(id) takes the \(silence) between two heartbeats of \(peer) for an \
        outage: \(phi(of: place))\(about: Subject.record(of: peer, at: id))
        """)
    }
    (lastHeard[place], isHeard[place]) = (effects.now, true)
    guard !view[peer].isLive else { return }
    effects.note(
      "\(id) receives a heartbeat from \(peer), and marks it alive again"
        + "\(about: Subject.record(of: peer, at: id))")
    effects.mark("revived")
    change(peer, to: .alive, &effects)
  }

  private mutating func reap(_ effects: inout Effects<Message>) {
    let (now, gap) = (effects.now, effects.now - lastReaped)
    lastReaped = now
    if options.maxLocalPause > .zero, gap > options.maxLocalPause {
      // The silence may be its own.
      effects.note("\(id) has not run for \(gap), and suspends its verdicts")
      effects.mark("local-pause-noticed")
      graceEnds = now + options.maxLocalPause
    }
    guard now >= graceEnds else { return }
    for place in view.indices where place != id.denseIndex && view[place].isLive {
      guard isOverdue(place, at: now) else { continue }
      effects.note(verdict(on: NodeID(place), silentFor: now - lastHeard[place]))
      effects.mark("declared-dead")
      change(NodeID(place), to: .dead, &effects)
    }
  }

  private func isOverdue(_ peer: Int, at now: LocalTime) -> Bool {
    let silence = now - lastHeard[peer] - options.acceptablePause
    guard !windows.isEmpty else { return silence >= options.interval }
    return windows[peer].isExceeded(by: silence, score: score, floor: deviationFloor)
  }

  private var deviationFloor: Nanoseconds {
    configuration.defects.contains(.coldWindow) ? .zero : options.minStdDeviation
  }

  /// The figures from which phi has reached its threshold for a peer.
  private func phi(of peer: Int) -> Sentence {
    let window: ArrivalWindow = windows[peer]
    return """
      phi has reached \(options.threshold), with a mean interval of \(window.mean) and a standard \
      deviation of \(max(window.deviation, deviationFloor)) from \(window.count, of: "sample")
      """
  }

  private func verdict(on peer: NodeID, silentFor silence: Nanoseconds) -> Sentence {
    let verdict: Sentence =
      "\(id) declares \(peer) dead after \(silence) without a heartbeat"
      + "\(about: Subject.record(of: peer, at: id))"
    return windows.isEmpty ? verdict : "\(verdict): \(phi(of: peer.denseIndex))"
  }

  private mutating func change(
    _ peer: NodeID, to status: MemberRecord.Status, _ effects: inout Effects<Message>
  ) {
    view[peer] = MemberRecord(status)
    effects.observe(.changed(peer, view[peer]))
  }
}

extension HeartbeatMember: StateViewProvider {
  var stateView: StateView {
    StateView(
      role: "member", facts: view.counts(of: [.alive, .dead]), rows: view.rows)
  }
}
