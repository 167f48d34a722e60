import Determinism
import ProtocolKit

/// What an omniscient observer remembers of the surveys before tombstones are purged.
struct SurveyGhost: Sendable {
  /// The tombstones that the event that is looked at has confirmed.
  var answers: [(keyed: KeyedCell, asker: NodeID)] = []
  /// Those that it has purged.
  var purges: [KeyedCell] = []
  /// By the digest of a tombstone: who has confirmed it, and when the last of them first did.
  var confirmed: ChunkedMap<UInt64, (servers: NodeSet, at: Instant)> = ChunkedMap()
  /// The tombstones that were held when the faults healed.
  var old: [(node: NodeID, keyed: KeyedCell)] = []
  var healedAt: Instant = .start
  var now: Instant = .start
}

/// How tombstone collection with `gc_grace` is judged.
extension DynamoInvariants {
  static var watchesClocks: Bool { true }

  /// A server confirms a tombstone only if it has nothing else of the key, and times its writes after it.
  mutating func judgeConfirmations(of server: DynamoServer) throws(InvariantViolation) {
    // It answers itself among other things, so its store may have changed since.
    for (keyed, asker) in surveys.answers where asker != server.id && !isWaived(.purgeIsConfirmed) {
      let isClear =
        server.store.holdings[keyed.key]?.cell ?? keyed.cell == keyed.cell
        && server.store.hints.keys.allSatisfy { $0.key != keyed.key }
      try require(
        .purgeIsConfirmed, that: isClear,
        otherwise: "a server confirmed a tombstone while it had something else",
        detail: "\(server.id) confirms \(keyed.words), but has other versions or a hint of that key"
      )
      guard options.ordersWritesByQuorum, ring.isReplica(server.id, of: keyed.key),
        let time = keyed.cell.latest
      else { continue }
      try require(
        .purgeIsConfirmed, that: server.store.latest.map { $0 >= time } ?? false,
        otherwise: "a replica confirmed a tombstone without noting its time",
        detail: "\(server.id) confirms \(keyed.words), but may still time a write before it")
    }
  }

  /// A purge drops nothing but the tombstone that was surveyed.
  mutating func judgePurge(of keyed: KeyedCell, at node: NodeID) throws(InvariantViolation) {
    let held = ghosts[node].held[keyed.key] ?? keyed.cell
    try require(
      .purgeIsConfirmed, that: held == keyed.cell && held.contents.isEmpty,
      otherwise: "a purge dropped more than its tombstone",
      detail: "\(node) purges \(KeyedCell(key: keyed.key, cell: held).words)")
    ghosts[node].forget(keyed)
    surveys.purges.append(keyed)
  }

  /// The grace period outlasts a request only if the request ends at its deadline.
  mutating func judgeSpreading(
    of keyed: KeyedCell, isInTime: Bool, by node: NodeID
  ) throws(InvariantViolation) {
    try require(
      .spreadsInTime, that: isInTime, otherwise: "a coordinator went on after its timeout",
      detail: "\(node) spreads \(keyed.words) after the deadline of its request")
  }

  /// Notes when tombstones were confirmed, and judges those that were purged.
  mutating func observeClocks(
    after node: NodeID, clocks: some ClockReadings
  ) throws(InvariantViolation) {
    let now = clocks.instant
    surveys.now = now
    while let (keyed, _) = surveys.answers.popLast() {
      var (servers, _) = surveys.confirmed[keyed.digest] ?? (NodeSet(), now)
      guard !servers.contains(node) else { continue }
      servers.insert(node)
      surveys.confirmed[keyed.digest] = (servers, now)
    }
    while let keyed = surveys.purges.popLast() {
      guard !isWaived(.purgeIsConfirmed) else { continue }
      let (servers, time) = surveys.confirmed[keyed.digest] ?? (NodeSet(), now)
      let total = options.servers.count
      // The grace period runs on a clock that may be fast.
      try require(
        .purgeIsConfirmed,
        that: servers.count == total && time + options.grace / 2 <= now,
        otherwise: "a tombstone was purged too early",
        detail: """
          \(node) purges \(keyed.words), which \(servers.count) of \(total) servers \
          have confirmed, the last one at \(time)
          """)
    }
  }

  mutating func noteTombstonesAtHeal() {
    guard options.grace > .zero else { return }
    surveys.healedAt = surveys.now
    for node in options.servers.nodes {
      for (key, holding) in journals[node].written.holdings where holding.cell.isDeleted {
        surveys.old.append((node, KeyedCell(key: key, cell: holding.cell)))
      }
    }
  }

  /// A tombstone from before the heal has been purged or replaced, if there was time for that.
  mutating func judgeTombstonesAtEnd() throws(InvariantViolation) {
    // A ring change and the handoff of hints come first, and take some rounds each.
    guard surveys.healedAt + options.grace + options.round * 20 <= surveys.now else { return }
    for (node, keyed) in surveys.old {
      let isKept = journals[node].written.holdings[keyed.key]?.cell == keyed.cell
      try require(
        .tombstonesDrain, that: !isKept || ghosts[node].forgotten[keyed.key] == keyed.cell,
        otherwise: "a tombstone was never collected",
        detail: "\(node) still holds \(keyed.words), as it did when the faults healed")
    }
  }
}

extension KeyedCell {
  fileprivate var digest: UInt64 {
    var digest = Digest()
    digest.absorb(self)
    return digest.value
  }
}
