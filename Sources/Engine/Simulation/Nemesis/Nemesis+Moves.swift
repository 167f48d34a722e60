import Determinism
import ProtocolKit

/// The faults that a nemesis begins at one cue.
struct Move {
  /// From the cue to the beginning of its faults, so that the handler at the cue ends first.
  static let delay: Nanoseconds = Nanoseconds(1)

  /// What lasts until the next move.
  var standing: [FaultPlan.Entry] = []
  /// What has a length of its own.
  var passing: [FaultPlan.Entry] = []
  /// When the standing faults of the last move end.
  var handOver: Instant
}

extension Nemesis {
  private enum Tactic {
    /// Cuts followers off until a bare quorum is left, and may stall disks in that.
    case narrow
    /// Changes to a quorum that shares as few servers as possible with the last, and may restart those.
    case flip
    /// Restarts every server.
    case restartAll
    /// Separates every server from every other, so that all of them begin elections.
    case scatter
    /// Restarts the server at the cue, and keeps the partition.
    case restart
    /// Pauses that server or delays one of its links, and keeps the partition.
    case delay
    case heal
  }

  /// Makes the next move, after a cue at a server that may have involved a peer.
  mutating func move(
    after actor: NodeID, with peer: NodeID?, at now: Instant, by randomness: Randomness
  ) -> Move {
    moves += 1
    let draw: Draw = randomness.draw(.faultPlan, Self.key, moves)
    let (begins, peer) = (now + Move.delay, peer.flatMap { arena.contains($0) ? $0 : nil })
    timeout = max(observations.timeout ?? .zero, Self.shortestTimeout(in: profile))
    downtimes.removeAll { $0.ends < now }
    let tactic: Tactic = nextTactic(by: draw)
    let passing: [FaultPlan.Entry] = apply(tactic, to: actor, peer: peer, from: begins, by: draw)
    stalled = tactic == .narrow ? disksToStall(by: draw) : []
    awaited = nextCue(after: tactic, by: draw)
    // The last partition outlasts quick restarts, so that what it has held back reaches the new processes.
    let quick: [Nanoseconds] = passing.filter(\.fault.isDowntime).map(\.lasts)
    settled = begins + (quick.filter { $0 <= timeout / 10 }.max() ?? .zero) + Move.delay
    let length: Nanoseconds = length(
      of: stalled.isEmpty ? .cut : .stalledDisk, by: draw.purpose(40))
    // A new quorum needs an election, and clients need some timeouts to find it.
    let isBlocked: Bool = awaited.cue == .time || !stalled.isEmpty
    deadline = settled + length + (isBlocked ? timeout / 2 : timeout * 3)
    let faults: [Fault] =
      (tactic == .scatter ? isolationOfAll(by: draw) : separation(by: draw))
      + stalled.map { FaultKind.stalledDisk.fault(at: $0, in: cluster) }
    let standing: [FaultPlan.Entry] = faults.filter(isPermitted).map {
      FaultPlan.Entry(begins: begins, lasts: min(deadline, healsAt) - begins, fault: $0)
    }
    let extra: [FaultPlan.Entry] = strike(at: actor, from: begins, by: draw)
    return Move(standing: standing, passing: passing + extra, handOver: settled)
  }

  /// The weights depend on whether the system is serving, is changing its leader, or has given no cue.
  private func nextTactic(by draw: Draw) -> Tactic {
    // A stall has left writes unsynced, which only a restart can expose.
    guard stalled.isEmpty else { return .flip }
    let all: UInt64 = profile.restartsAll ? 1 : 0
    let (topic, options): (UInt64, [(Tactic, UInt64)]) =
      if awaited.count > 0 {
        (1, [(.flip, 3), (.heal, 2), (.restartAll, all), (.narrow, 1)])
      } else if awaited.cue == .rare {
        (2, [(.flip, 8), (.restart, 2), (.delay, 2), (.restartAll, all)])
      } else {
        (
          3,
          [
            (.flip, 6), (.narrow, 5), (.restartAll, 2 * all), (.scatter, 1), (.heal, 1),
            (.delay, 1),
          ]
        )
      }
    return choose(from: options, topic: topic, by: draw) ?? .heal
  }

  private func nextCue(after tactic: Tactic, by draw: Draw) -> (cue: Cue, count: Int) {
    switch tactic {
    case .scatter: (.time, 1)
    case .narrow, .heal:
      cue(from: [(.success, 8), (.reply, 1), (.write, 1), (.rare, 2)], topic: 4, by: draw)
    case .flip, .restartAll, .restart, .delay:
      cue(from: [(.success, 5), (.rare, 2)], topic: 5, by: draw)
    }
  }

  /// Chooses the next minority; returns the faults that do not wait for the next move to end.
  private mutating func apply(
    _ tactic: Tactic, to actor: NodeID, peer: NodeID?, from begins: Instant, by draw: Draw
  ) -> [FaultPlan.Entry] {
    let order: [NodeID] = draw.purpose(41).permutation(of: arena.count).map { arena[$0] }
    let busiest: NodeID = observations.busiest(of: arena) ?? actor
    switch tactic {
    case .narrow:
      minority = minority(from: order.filter { $0 != busiest }, by: draw)
      return []
    case .flip:
      let isTurning: Bool = awaited.count <= 0 && awaited.cue == .rare
      let focus: [NodeID] =
        isTurning ? order.filter { $0 == actor || $0 == peer } : awaited.count > 0 ? [] : [busiest]
      return flip(from: focus, order: order, begins: begins, by: draw)
    case .restartAll:
      minority = draw.purpose(42).happens(.percent(75)) ? minority(from: order, by: draw) : []
      return restart(arena, from: begins, by: draw)
    case .restart: return restart([actor], from: begins, by: draw)
    case .delay: return delay(actor, to: peer, from: begins, by: draw)
    case .scatter, .heal:
      minority = []
      return []
    }
  }

  /// Cuts off the first of the focus and others of the last majority; the rest of the focus, and servers
  /// with stalled disks, stay in the overlap.
  private mutating func flip(from focus: [NodeID], order: [NodeID], begins: Instant, by draw: Draw)
    -> [FaultPlan.Entry]
  {
    let (previous, kept) = (minority, stalled + focus.dropFirst())
    let rank = { (node: NodeID) -> Int in
      previous.contains(node) ? 3 : kept.contains(node) ? 2 : node == focus.first ? 0 : 1
    }
    minority = minority(from: order.sorted { rank($0) < rank($1) }, by: draw)
    let overlap: [NodeID] = arena.filter { !previous.contains($0) && !minority.contains($0) }
    let restarts: Bool = choose(from: [(false, 1), (true, 1)], topic: 6, by: draw) ?? false
    return restart(stalled.isEmpty ? (restarts ? overlap : []) : stalled, from: begins, by: draw)
  }

  /// The first of some servers: mostly as many as still leave a majority, or half of an even number.
  private func minority(from order: [NodeID], by draw: Draw) -> [NodeID] {
    let most: Int = (arena.count - (draw.purpose(43).happens(.percent(75)) ? 1 : 0)) / 2
    let count: Int = draw.purpose(44).happens(.percent(85)) ? max(most, 1) : 1
    return arena.count > 1 ? order.prefix(count).sorted() : []
  }

  /// While their disks are stalled, a correct quorum acknowledges nothing.
  private func disksToStall(by draw: Draw) -> [NodeID] {
    let sources: [FaultKind] = [.stalledDisk, .slowDisk, .powerLoss]
    guard let source = sources.lazy.compactMap(profile.entry).first else { return [] }
    let quorum: [NodeID] = arena.filter { !minority.contains($0) && source.victims.contains($0) }
    let busiest: NodeID? = observations.busiest(of: arena)
    let options: [([NodeID], UInt64)] = [
      ([], 6), (quorum.filter { $0 != busiest }, 2), (quorum.filter { $0 == busiest }, 2),
      (quorum, 1),
    ]
    return choose(from: options, topic: 7, by: draw) ?? []
  }
}
