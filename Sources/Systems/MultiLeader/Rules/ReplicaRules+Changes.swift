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
      detail:
        "\(node) executed \(request.words) twice, the second time as change \(change.dot.words)")
    let earlier = origins[change.dot]
    try require(
      ReplicaRule.uniqueNames, that: earlier == nil,
      otherwise: "a leader gave a change the name of another one",
      detail: """
        \(node) reused the ID \(change.dot.words) for a change that \(change.summary). The \
        earlier \(change.dot) \(earlier?.change.summary ?? "")
        """)
    if configuration.clock == .hybrid, let latest = ghosts[node].latest {
      let origins = origins
      try require(
        .causesAreEarlier, that: change.stamp.time > latest,
        otherwise: "a change has an earlier time than one that its maker had seen",
        detail: """
          \(node) gave \(change.name) the timestamp \(change.stamp.time.inWords), earlier than \
          the \(latest.inWords) of \
          \(origins.values.first { $0.change.stamp.time == latest }?.change.name ?? "a change"), \
          which it had already applied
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
      detail: "\(node) applied \(change.name) twice")
    counts[.causalDelivery] += 1
    guard known.covers(change.causes) else {
      throw ReplicaRule.causalDelivery.broken(
        "a replica applied a change before one that its maker had seen",
        detail: """
          \(node) applied \(change.name) before \(name(ofFirst: change.causes, missingIn: known)), \
          on which it causally depends
          """)
    }
    ghosts[node].known.include(change.dot)
    learn(change.stamp.time, at: node)
  }

  /// A delta that is merged: on top of what it is based on.
  mutating func judge(_ delta: Delta, at node: NodeID) throws(InvariantViolation) {
    let known = ghosts[node].known
    counts[.causalDelivery] += 1
    guard known.covers(delta.since) else {
      throw ReplicaRule.causalDelivery.broken(
        "a replica merged a delta without the one before it",
        detail: """
          \(node) merged a delta without \(name(ofFirst: delta.since, missingIn: known)), on which \
          the delta is based. Its version vector now covers a change that it never received
          """)
    }
    ghosts[node].known.merge(delta.known)
    learn(delta.time, at: node)
  }

  /// The first change of a version vector that a replica lacks.
  private func name(ofFirst needed: VersionVector, missingIn known: VersionVector) -> Sentence {
    guard let last = needed.dots.first(where: { !known.contains($0) }) else { return "a change" }
    let dot = Dot(last.actor, counter: known[last.actor] + 1)
    return (origins[dot]?.change.name ?? "change \(dot.words)")
      + Sentence("", about: last.words.subjects)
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
    counts[.lastingKnowledge] += 1
    guard known.covers(told) else {
      throw ReplicaRule.lastingKnowledge.broken(
        "a replica forgot what it had told others",
        detail: """
          \(node) restarted without \(name(ofFirst: told, missingIn: known)), which it had already \
          sent to others
          """)
    }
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
    let detail: Sentence = isEqual ? "" : difference(of: key, at: replica.id, after: entry.changes)
    try require(
      ReplicaRule.equalContents, that: isEqual,
      otherwise: "replicas that know the same changes hold different things", detail: detail)
    agreed[place.value] = expected
  }

  private func difference(
    of key: UInt64, at node: NodeID, after changes: VersionVector
  ) -> Sentence {
    let contents = ghosts[node].contents[key] ?? []
    let unknown = origins.values.map(\.change).filter { change in
      !changes.contains(change.dot) && change.updates.contains { $0.key == key }
    }
    // The replica that held something else may have applied further changes since.
    let other = (configuration.leaders.nodes + configuration.followers).first { other in
      let ghost = ghosts[other]
      return ghost.known.covers(changes) && ghost.contents[key] != contents
        && !unknown.contains { ghost.known.contains($0.dot) }
    }
    let latest = Sentence("", about: changes.dots.flatMap(\.words.subjects))
    guard let other, let theirs = ghosts[other].contents[key] else {
      return
        """
        k\(key) has diverged: \(node) holds \(Update.words(contents)), and another replica held \
        something else after the same changes \(changes)\(latest)
        """
    }
    let values = Sentence("", about: contents.subjects(differingFrom: theirs))
    return
      """
      k\(key) has diverged: \(node) holds \(Update.words(contents)) and \(other) holds \
      \(Update.words(theirs)) after the same changes \(changes)\(values)\(latest)
      """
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
        detail: """
          \(node) keeps \((older ?? younger).words) as a sibling of \(younger.words) in k\(key), \
          whose writer had seen and replaced it
          """)
    }
  }
}

/// What must be true in the end.
extension ReplicaRules {
  /// The replicas that are up and can hear of all changes; none if a leader that relays is gone.
  private var connectedReplicas: [NodeID] {
    let all = configuration.leaders.nodes + configuration.followers
    let down = all.filter { ghosts[$0].isRestarted }
    guard !down.contains(where: { configuration.links(of: $0).isRelay }) else { return [] }
    return all.filter { !down.contains($0) && !down.contains(configuration.links(of: $0).leader) }
  }

  /// All replicas know the same, and hold what follows from it.
  mutating func observeEnd() throws(InvariantViolation) {
    let replicas = connectedReplicas
    guard !replicas.isEmpty else {
      return caveats.waive([ReplicaRule.allArrives, .definedContents], by: "the loss of a relay")
    }
    for node in replicas {
      let (first, known) = (ghosts[replicas[0]].known, ghosts[node].known)
      try require(
        ReplicaRule.allArrives, counting: !known.isEmpty, that: known == first,
        otherwise: "a change never got to all replicas",
        detail:
          "replication never completed: \(replicas[0]) ends at version vector \(first), and \(node) at \(known)"
      )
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
          detail: """
            k\(key) ends as \(Update.words(contents)) on \(node), but its changes define \
            \(Update.words(defined))\(Sentence("", about: contents.sorted().subjects(differingFrom: defined)))
            """)
      }
    }
  }
}
