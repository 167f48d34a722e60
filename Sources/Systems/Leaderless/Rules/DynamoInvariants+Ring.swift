import Determinism
import ProtocolKit

/// How placement and the stages of a ring change are judged.
extension DynamoInvariants {
  /// Both rings give a key N replicas, no two of which fail together.
  mutating func judgePlacement(of key: UInt64) throws(InvariantViolation) {
    for replicas in [ring.old.replicas(of: key), ring.new.replicas(of: key)] {
      let isApart = options.domains.allSatisfy { $0.count(where: replicas.contains) <= 1 }
      try require(
        .replicasFailApart, that: isApart && replicas.count == options.replicas,
        otherwise: "a key does not have N replicas that fail apart",
        detail: "the replicas of \(key: key) are \(Sentence.list(replicas.map(\.description)))")
    }
  }

  /// A stage begins when all servers have the one before on disk.
  mutating func judgeEntry(into next: RingStage, by node: NodeID) throws(InvariantViolation) {
    guard next > stage else { return }
    stage = next
    let behind: NodeID? = options.servers.nodes.first {
      journals[$0].durable.stage.next ?? .new < next
    }
    try require(
      .ringInStages, that: behind == nil,
      otherwise: "a stage of a ring change began before all servers were at the one before",
      detail: "\(node) enters stage \(next) while \(behind ?? node) is two stages behind")
    guard options.quorum == .strict else { return }
    for (key, (version, _)) in lastAcknowledged {
      // New replicas never hear of what a purged tombstone had deleted.
      guard options.servers.nodes.allSatisfy({ ghosts[$0].forgotten[key] == nil }) else { continue }
      let lacking = ring.readers(of: key, at: next).first {
        !ring.old.replicas(of: key).contains($0) && !isKept(version, of: key, at: $0)
      }
      try require(
        .ringInStages, that: lacking == nil,
        otherwise: "reads turned to a new replica before the keys were handed over",
        detail: """
          from stage \(next) on reads ask \(lacking ?? node), which lacks the acknowledged write \
          k\(key) = \(version.words(of: key))
          """)
    }
  }

  /// With strict quorums, an acknowledged write has its copies in each ring that reads ask, now or next.
  mutating func judgeRings(
    of holders: [NodeID], keeping version: Version, of key: UInt64, copies: Int
  ) throws(InvariantViolation) {
    guard options.quorum == .strict, stage > .old else { return }
    for (name, ring, isAsked) in [
      ("old", ring.old, stage < .new), ("new", ring.new, stage >= .handingOver),
    ] where isAsked {
      let (stage, count) = (stage, ring.replicas(of: key).count(where: holders.contains))
      try require(
        .ringInStages, that: count >= copies,
        otherwise: "an acknowledged write lacks a quorum in a ring that reads ask",
        detail: """
          at stage \(stage), the write k\(key) = \(version.words(of: key)), acknowledged with \
          W = \(copies), is durable on \(count) of its replicas in the \(name) ring
          """)
    }
  }

  /// A server that confirms a stage works on no request of an earlier one.
  mutating func judgeRequests(
    of server: DynamoServer, at stage: RingStage
  ) throws(InvariantViolation) {
    try require(
      .ringInStages, that: server.tasks.values.allSatisfy { $0.ring >= stage },
      otherwise: "a server confirmed a stage while it worked at an earlier one",
      detail:
        "\(server.id) confirms stage \(stage) while it coordinates a request of an earlier one")
  }

  /// A server drops a key at the last stage, and only if it is no replica in the new ring.
  mutating func judgeRelease(of key: UInt64, by node: NodeID) throws(InvariantViolation) {
    try require(
      .ringInStages, that: stage == .new && !ring.new.replicas(of: key).contains(node),
      otherwise: "a server dropped a key for which it is still asked",
      detail: "\(node) drops \(key: key) while it is a replica of it")
    ghosts[node].drop(key)
  }

  mutating func judgeRingAtEnd() throws(InvariantViolation) {
    guard wasChangingAtHeal else { return }
    for node in options.servers.nodes {
      let last = journals[node].written.stage
      try require(
        .ringSettles, that: last == .new, otherwise: "a ring change never ended",
        detail: "\(node) is still at stage \(last) of the ring change")
    }
  }
}
