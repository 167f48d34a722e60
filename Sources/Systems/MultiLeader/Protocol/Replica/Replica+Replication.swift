import Determinism
import ProtocolKit

/// How changes get from one replica to another.
extension Replica {
  /// Asks those who tell this replica what it has missed; that promises nothing, so it need not wait.
  mutating func askSources(_ effects: inout Effects<Message>) {
    for source in links.sources { effects.send(.known(store.known), to: source) }
    let interval = configuration.exchangeInterval
    effects.setTimer(Timer.exchange, between: interval / 2, and: interval)
  }

  /// Sends somebody what it lacks: changes as long as they are there, and what they led to otherwise.
  mutating func tell(
    _ recipient: NodeID, whatIsMissingIn known: VersionVector, _ effects: inout Effects<Message>
  ) {
    guard !known.covers(store.known) else { return }
    if configuration.delivery == .operations, let missing = log.changes(missingIn: known) {
      let limit = configuration.maxChangesPerMessage
      for start in stride(from: 0, to: missing.count, by: limit) {
        let part = missing[start..<min(start + limit, missing.count)]
        promise(.changes(Array(part)), to: recipient, &effects)
      }
      return
    }
    promise(.delta(store.delta(since: known, time: clock.latest)), to: recipient, &effects)
  }

  /// Tells others what is new since the last step: followers all of it, leaders what they will not hear
  /// from anybody else.
  mutating func tellNews(_ effects: inout Effects<Message>) {
    defer { told = store.known }
    let isForPeers = links.isRelay || store.known[actor] > told[actor]
    switch configuration.delivery {
    case .operations:
      let news = log.changes(since: told)
      let own = links.isRelay ? news : news.filter { $0.dot.actor == actor }
      for follower in links.followers { promise(.changes(news), to: follower, &effects) }
      for peer in links.peers where isForPeers { promise(.changes(own), to: peer, &effects) }
    case .deltas:
      let delta = store.delta(since: told, time: clock.latest)
      for recipient in links.followers + (isForPeers ? links.peers : []) {
        promise(.delta(delta), to: recipient, &effects)
      }
    }
  }

  /// Takes in changes, in whatever order and however often they come.
  mutating func receive(_ changes: [Change], _ effects: inout Effects<Message>) {
    for change in changes { early[change.dot] = change }
    var heard: [Change] = []
    while let change = early.values.first(where: { isReady($0) }) {
      early[change.dot] = nil
      // A change that went around, or came twice, is known by its name.
      let isNew = !store.known.contains(change.dot)
      guard isNew || defects.contains(.loopEcho) else { continue }
      heard.append(change)
      apply(change, &effects)
    }
    for record in ReplicaRecord.records(of: heard, in: release) { write(record, &effects) }
    guard let next = early.values.first else { return }
    effects.mark("change-early")
    if effects.isNarrated, changes.contains(where: { $0.dot == next.dot }) {
      effects.note(
        "\(id) buffers \(next.words), which depends on \(next.causes); its own version vector is \(store.known)"
      )
    }
    // What is dropped here will be asked for again.
    while early.count > configuration.maxWaiting { early[early.keys[early.count - 1]] = nil }
  }

  /// Whether all that the maker of a change knew is here.
  private func isReady(_ change: Change) -> Bool {
    let isNext = store.known[change.dot.actor] + 1 >= change.dot.counter
    return store.known.covers(change.causes)
      || isNext && defects.contains(.causalityOvertaken)
  }

  /// Takes in a delta, if all that it is based on is here.
  mutating func receive(
    _ delta: Delta, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    guard !store.known.covers(delta.known) else { return }
    guard store.known.covers(delta.since) || defects.contains(.deltaGap) else {
      effects.mark("delta-refused")
      effects.note(
        """
        \(id), at version vector \(store.known), rejects a delta based on \(delta.since), and \
        asks \(sender) for the gap
        """)
      return effects.send(.known(store.known), to: sender)
    }
    write(.merged(delta), &effects)
    effects.note(
      """
      \(id), at version vector \(store.known), merges a delta from \(delta.since) to \
      \(delta.known)\(delta.subjects)
      """)
    merge(delta)
    effects.observe(.merged(delta))
    receive([], &effects)
  }
}

/// What changes do to a replica.
extension Replica {
  /// Carries out a change, and tells what was lost by it.
  mutating func apply(_ change: Change, isOwn: Bool = false, _ effects: inout Effects<Message>) {
    let before = effects.isNarrated ? store : nil
    let losses = apply(change)
    effects.observe(.applied(change))
    for loss in losses {
      let hadSeen = loss.loser == change.dot && change.causes.contains(loss.winner)
      effects.mark(hadSeen ? "later-write-lost" : "concurrent-write-lost")
    }
    guard let before else { return }
    if !isOwn { effects.note(applying(change, to: before)) }
    tellResult(of: change, on: before, losses: losses, &effects)
  }

  /// Carries out a change, be it new or from the journal.
  @discardableResult
  mutating func apply(_ change: Change) -> [Store.Loss] {
    if !defects.contains(.unheededClocks) { clock.observe(change.stamp.time) }
    if configuration.delivery == .operations { log.append(change) }
    return store.apply(change, planting: defects)
  }

  /// Takes in a delta, be it new or from the journal; how it came about cannot be told to others.
  mutating func merge(_ delta: Delta) {
    clock.observe(delta.time)
    store.merge(delta, planting: defects)
    log = ChangeLog(after: store.known)
  }
}
