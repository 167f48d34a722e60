import Determinism
import ProtocolKit

/// A deletion that everybody should know before anybody forgets it.
struct Farewell: Sendable {
  /// What is left under the key.
  let cell: Cell
  /// The servers on which nothing older is left.
  var clear = NodeSet()
  /// When to ask for the second time; nil before all have answered once.
  var secondLook: LocalTime?
}

/// What a server does now and then, so that replicas become equal without anybody reading.
extension DynamoServer {
  /// Hands over hints, compares notes with the next server, and looks after deletions.
  mutating func goRound(_ effects: inout Effects<Message>) {
    handOver(&effects)
    leadChange(&effects)
    purgeExpiredTombstones(&effects)
    guard options.antiEntropy > .zero, options.servers.count > 1 else { return }
    let others = options.servers.others(than: id)
    rounds += 1
    let partner = others[rounds % others.count]
    tell(.compare([HashTree(shared(with: partner)).root]), to: partner, &effects)
    // While the ring changes, replicas come and go that a survey could not ask.
    let isSettled = store.stage == .old || store.stage == .new
    if options.grace > .zero, isSettled { lookAfterDeletions(&effects) }
  }

  /// What it holds under the keys of which another server has a replica, too.
  private func shared(with other: NodeID) -> [KeyedCell] {
    store.holdings.compactMap { key, holding in
      let isShared = ring.replicas(of: key, at: store.stage).contains(other)
      return isShared ? KeyedCell(key: key, cell: holding.cell) : nil
    }
  }

  /// Looks into the branches that differ from those of another replica.
  mutating func compare(
    _ theirs: [BranchDigest], with other: NodeID, _ effects: inout Effects<Message>
  ) {
    let tree = HashTree(shared(with: other))
    let differing = theirs.filter { !tree.agrees(with: $0) }
    for leaf in differing where leaf.isLeaf {
      offer(leaf.place, to: other, isAnswer: false, &effects)
    }
    let below = differing.filter { !$0.isLeaf }.flatMap(tree.below)
    if !below.isEmpty { tell(.compare(below), to: other, &effects) }
  }

  /// Shows another replica all that it holds in a leaf.
  mutating func offer(
    _ leaf: UInt64, to other: NodeID, isAnswer: Bool, _ effects: inout Effects<Message>
  ) {
    effects.mark("replicas-compared")
    let cells = shared(with: other).filter { HashTree.leaf(of: $0.key) == leaf }
    tell(.exchange(leaf: leaf, cells, isAnswer: isAnswer), to: other, &effects)
  }
}

/// How deletions are forgotten: when nothing is left anywhere that they had deleted.
///
/// A deletion that is forgotten too early lets what it deleted come back from a replica, a stand-in or a
/// message that did not know of it. So all servers are asked twice, with the grace period between: what
/// was on its way at the first look has arrived by the second. ScyllaDB calls this the repair mode.
extension DynamoServer {
  private mutating func lookAfterDeletions(_ effects: inout Effects<Message>) {
    for (key, holding) in store.holdings where holding.cell.isDeleted {
      let farewell = farewells[key].flatMap { $0.cell == holding.cell ? $0 : nil }
      farewells[key] = farewell ?? Farewell(cell: holding.cell)
      if let time = farewell?.secondLook, effects.now < time { continue }
      if options.defects.contains(.forgetsUnrepaired) {
        pass(key, &effects)
        continue
      }
      let keyed = KeyedCell(key: key, cell: holding.cell)
      for server in options.servers.nodes where farewell?.clear.contains(server) != true {
        tell(.survey(keyed), to: server, &effects)
      }
    }
  }

  /// Answers if nothing older than a deletion is left here.
  mutating func survey(
    _ keyed: KeyedCell, for asker: NodeID, _ effects: inout Effects<Message>
  ) {
    // Who holds nothing may have forgotten the deletion already.
    if store.holdings[keyed.key] != nil { take(keyed, &effects) }
    if let cell = store.holdings[keyed.key]?.cell, cell != keyed.cell {
      // Anti-entropy does not bring a stand-in the write that has replaced its tombstone.
      guard !ring.isReplica(asker, of: keyed.key),
        !options.defects.contains(.standInsKeepTombstones)
      else { return }
      let newer = KeyedCell(key: keyed.key, cell: cell)
      return tell(
        .exchange(leaf: HashTree.leaf(of: keyed.key), [newer], isAnswer: true), to: asker, &effects)
    }
    tellHints(askedAbout: keyed, by: asker, &effects)
    guard !store.hasHint(of: keyed.key) || options.defects.contains(.forgetsBeforeHints) else {
      return
    }
    noteTime(of: keyed, &effects)
    effects.observe(.confirms(keyed, to: asker))
    tell(.surveyed(keyed), to: asker, &effects)
  }

  /// Makes sure that its writes are later than a tombstone that it has missed.
  ///
  /// Once some replicas have purged it, a read quorum may not show it, and it still wins on the others.
  private mutating func noteTime(of keyed: KeyedCell, _ effects: inout Effects<Message>) {
    guard options.ordersWritesByQuorum, ring.isReplica(id, of: keyed.key),
      let time = keyed.cell.latest, store.latest.map({ $0 < time }) ?? true,
      !options.defects.contains(.purgeForgetsTime)
    else { return }
    clock.observe(time)
    keep(.pass(time), &effects)
  }

  /// Notes that nothing older than a deletion is left on a server.
  mutating func noteClear(
    _ keyed: KeyedCell, at server: NodeID, _ effects: inout Effects<Message>
  ) {
    guard var farewell = farewells[keyed.key], farewell.cell == keyed.cell else { return }
    // An answer to the first look says nothing about the second.
    if let time = farewell.secondLook, effects.now < time { return }
    farewell.clear.insert(server)
    farewells[keyed.key] = farewell
    if farewell.clear.count == options.servers.count { pass(keyed.key, &effects) }
  }

  /// Goes on from the first look to the second, and from there to the end.
  private mutating func pass(_ key: UInt64, _ effects: inout Effects<Message>) {
    guard var farewell = farewells[key] else { return }
    effects.note(progress(of: farewell, under: key))
    guard farewell.secondLook != nil else {
      farewell.secondLook = effects.now + options.grace
      farewell.clear = NodeSet()
      return farewells[key] = farewell
    }
    farewells[key] = nil
    var holders = ring.replicas(of: key, at: store.stage)
    // With sloppy quorums, read repair leaves cells on stand-ins too.
    if !holders.contains(id), !options.defects.contains(.standInsKeepTombstones) {
      holders.append(id)
    }
    for holder in holders {
      tell(.forget(KeyedCell(key: key, cell: farewell.cell)), to: holder, &effects)
    }
  }

  /// Forgets a deletion, unless something was written since.
  mutating func forget(_ keyed: KeyedCell, _ effects: inout Effects<Message>) {
    guard store.holdings[keyed.key]?.cell == keyed.cell else { return }
    keep(.forget(key: keyed.key), &effects)
    effects.mark("deletion-forgotten")
    effects.note("\(id) purges the tombstone of \(key: keyed.key)\(keyed.subjects)")
    effects.observe(.forgot(keyed))
  }
}
