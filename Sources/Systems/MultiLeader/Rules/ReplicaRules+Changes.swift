import Determinism
import ProtocolKit

/// How changes are judged.
extension ReplicaRules {
  /// A change that is made: of a request that was not answered yet, under a new name, at a later time.
  mutating func judge(_ origin: Origin, by node: NodeID) throws(InvariantViolation) {
    let (change, request) = (origin.change, origin.request)
    let last = ghosts[node].served[request.session] ?? 0
    try require(
      ReplicaRule.oncePerRequest, that: request.sequence > last,
      otherwise: "a leader made a second change of one request",
      detail: "\(node) was asked twice to \(request.action) and did it twice, \(change)")
    let earlier = origins[change.dot]
    try require(
      ReplicaRule.uniqueNames, that: earlier == nil,
      otherwise: "a leader gave a change the name of another one",
      detail: """
        \(node) makes \(change), but \(earlier.map { "\($0.change)" } ?? "nothing") \
        has that name already
        """)
    if configuration.clock == .hybrid, let latest = ghosts[node].latest {
      try require(
        ReplicaRule.causesAreEarlier, that: change.stamp.time > latest,
        otherwise: "a change has an earlier time than one that its maker had seen",
        detail: """
          \(node) makes \(change) at \(change.stamp.time), although it has seen something of \(latest)
          """)
    }
    ghosts[node].served[request.session] = request.sequence
    origins[change.dot] = origin
  }

  /// A change that is applied: for the first time, and after its causes.
  mutating func judge(_ change: Change, at node: NodeID) throws(InvariantViolation) {
    let known = ghosts[node].known
    try require(
      ReplicaRule.causalDelivery, that: !known.contains(change.dot),
      otherwise: "a replica applied a change twice",
      detail: "\(node) applies \(change) once more, though it knows \(known)")
    try require(
      ReplicaRule.causalDelivery, that: known.covers(change.causes),
      otherwise: "a replica applied a change before one that its maker had seen",
      detail: "\(node) knows \(known) and applies \(change), whose maker knew \(change.causes)")
    ghosts[node].known.include(change.dot)
    learn(change.stamp.time, at: node)
  }

  /// A delta that is merged: on top of what it is based on.
  mutating func judge(_ delta: Delta, at node: NodeID) throws(InvariantViolation) {
    let known = ghosts[node].known
    try require(
      ReplicaRule.causalDelivery, that: known.covers(delta.since),
      otherwise: "a replica merged a delta without the one before it",
      detail: """
        \(node) knows \(known) and merges what has changed since \(delta.since): it will claim to know \
        what it never got
        """)
    ghosts[node].known.merge(delta.known)
    learn(delta.time, at: node)
  }

  private mutating func learn(_ time: HybridTime, at node: NodeID) {
    ghosts[node].latest = max(time, ghosts[node].latest ?? time)
  }
}

/// How contents are judged.
extension ReplicaRules {
  /// What a replica told others must be there when it starts again.
  mutating func judgeMemory(of replica: Replica) throws(InvariantViolation) {
    let (node, known) = (replica.id, replica.store.known)
    let told = ghosts[node].told
    try require(
      ReplicaRule.lastingKnowledge, that: known.covers(told),
      otherwise: "a replica forgot what it had told others",
      detail: "\(node) knows \(known) after its restart, but had told others of \(told)")
    ghosts[node].isRestarted = false
    ghosts[node].known = known
    ghosts[node].latest =
      origins.filter { known.contains($0.key) }.map { $0.value.change.stamp.time }.max()
    ghosts[node].contents.removeAll()
  }

  /// Replicas that know the same changes of a key must hold the same.
  mutating func judge(_ key: UInt64, of replica: Replica) throws(InvariantViolation) {
    guard let entry = replica.store.entries[key] else { return }
    let contents = replica.contents(of: key)
    ghosts[replica.id].contents[key] = contents
    try judgeSiblings(entry.value, key: key, at: replica.id)
    var place = Digest()
    place.visit(key)
    place.visit(entry.changes)
    var fingerprint = Digest()
    fingerprint.visit(contents)
    let expected = agreed[place.value] ?? fingerprint.value
    let isEqual = expected == fingerprint.value
    let detail: Sentence =
      isEqual ? "" : difference(of: key, at: replica.id, after: entry.changes)
    try require(
      ReplicaRule.equalContents, that: isEqual,
      otherwise: "replicas that know the same changes hold different things", detail: detail)
    agreed[place.value] = expected
  }

  private func difference(
    of key: UInt64, at node: NodeID, after changes: VersionVector
  ) -> Sentence {
    let contents = ghosts[node].contents[key] ?? []
    let other = (configuration.leaders.nodes + configuration.followers).first {
      ghosts[$0].known.covers(changes) && ghosts[$0].contents[key] != contents
    }
    let rest = other.map { " and \($0) holds \(ghosts[$0].contents[key] ?? [])" } ?? ""
    return "with the changes \(changes) of k\(key) \(node) holds \(contents)\(rest)"
  }

  private mutating func judgeSiblings(
    _ value: StoredValue, key: UInt64, at node: NodeID
  ) throws(InvariantViolation) {
    let schema = configuration.schema
    guard case .tagged(let tagged) = value,
      schema.conflicts == .siblings || schema.kind == .register
    else { return }
    for younger in tagged.entries.keys {
      guard let causes = origins[younger]?.change.causes else { continue }
      let older = tagged.entries.keys.first { $0 != younger && causes.contains($0) }
      try require(
        ReplicaRule.concurrentSiblings, that: older == nil,
        otherwise: "a value stands beside the one that it replaced",
        detail:
          "under k\(key) at \(node) \(younger) stands beside \(older ?? younger), which its writer saw"
      )
    }
  }
}

/// What must be true in the end.
extension ReplicaRules {
  /// All replicas know the same, and hold what follows from it.
  mutating func observeEnd() throws(InvariantViolation) {
    let replicas = configuration.leaders.nodes + configuration.followers
    for node in replicas {
      let (first, known) = (ghosts[replicas[0]].known, ghosts[node].known)
      try require(
        ReplicaRule.allArrives, that: known == first,
        otherwise: "a change never got to all replicas",
        detail: "\(replicas[0]) knows \(first), \(node) knows \(known)")
    }
    // All know the same, so what a key should hold is worked out once.
    let known = ghosts[replicas[0]].known
    let changes = origins.values.map(\.change).filter { known.contains($0.dot) }
    var definitions = SortedMap<UInt64, [Int64]>()
    for node in replicas {
      for (key, contents) in ghosts[node].contents {
        let defined =
          definitions[key]
          ?? DefinedContents(of: key, after: changes).shown(by: configuration.schema)
        definitions[key] = defined
        try require(
          ReplicaRule.definedContents, that: contents.sorted() == defined,
          otherwise: "a key holds something else than its changes make",
          detail: "k\(key) at \(node) holds \(contents), but by its changes it should be \(defined)"
        )
      }
    }
  }
}
