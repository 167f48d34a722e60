import OrreryTesting

/// The search of `Tally` without interning or memos: it copies whole worlds, and keeps them in a set.
struct BruteForce {
  struct Letter: Hashable {
    let from: NodeID
    let to: NodeID
    let message: Tally.Message
  }

  struct Node: Hashable {
    var machine: Tally?
    var lives = 0
    var hasTimer = false
    var (written, synced) = (0, 0)
    /// The ends of the sync under way and, if another is wanted, a zero.
    var syncs: [Int] = []
  }

  struct World: Hashable {
    var nodes: [Node]
    var rules: Tally.Rules
    var mail: [Letter] = []
    var left: ModelBounds

    mutating func sortMail() {
      let isOrdered = left.network == .ordered
      let key = { (letter: Letter) in
        (letter.from, letter.to, isOrdered ? 0 : letter.message.hashValue)
      }
      mail.sort { key($0) < key($1) }
    }
  }

  let members: Membership
  /// The worlds at each distance from the start.
  private(set) var levels: [[World]] = []

  init(nodes: Int, bounds: ModelBounds) {
    members = .first(nodes)
    let rules = Tally.Rules(configuration: members, nodeCount: nodes)
    var level = [World(nodes: Array(repeating: Node(), count: nodes), rules: rules, left: bounds)]
    for node in members.nodes { level = level.flatMap { handle(.start, at: node, in: $0) } }
    var seen = Set<World>()
    while true {
      level = level.filter { seen.insert($0).inserted }
      if level.isEmpty { return }
      levels.append(level)
      level = level.flatMap { deliveries(in: $0) + localMoves(in: $0) }
    }
  }

  private func deliveries(in world: World) -> [World] {
    world.mail.enumerated().flatMap { place, letter -> [World] in
      let isBehind = world.mail[..<place].contains { $0.from == letter.from && $0.to == letter.to }
      if world.left.network == .ordered, isBehind { return [] }
      var (taken, copied) = (world, world)
      taken.mail.remove(at: place)
      guard world.nodes[letter.to.denseIndex].machine != nil else { return [taken] }
      var lost = taken
      lost.left.losses -= 1
      copied.left.duplicates -= 1
      let input = MachineInput.message(letter.message, from: letter.from)
      return handle(input, at: letter.to, in: taken) + (world.left.losses > 0 ? [lost] : [])
        + (world.left.duplicates > 0 ? handle(input, at: letter.to, in: copied) : [])
    }
  }

  private func localMoves(in world: World) -> [World] {
    zip(members.nodes, world.nodes).flatMap { id, node -> [World] in
      var found = node.machine == nil ? handle(.start, at: id, in: world) : []
      if node.hasTimer, world.left.timeouts > 0 {
        var next = world
        next.left.timeouts -= 1
        next.nodes[id.denseIndex].hasTimer = false
        found += handle(.timer(RawTimer(rawValue: 0)), at: id, in: next)
      }
      if let end = node.syncs.first {
        var next = world
        next.nodes[id.denseIndex].synced = end
        next.nodes[id.denseIndex].syncs = node.syncs.count > 1 ? [node.written] : []
        found += handle(.synced(JournalPosition(UInt64(end))), at: id, in: next)
      }
      var down = world
      down.nodes[id.denseIndex] = Node(
        lives: node.lives + (node.machine == nil ? 0 : 1), written: node.written,
        synced: node.synced)
      down.rules.observeCrash(of: id, journalEnd: .start)
      if node.machine != nil, world.left.crashes > 0 {
        found.append(down)
        found[found.count - 1].left.crashes -= 1
      }
      down.left.powerLosses -= 1
      for kept in node.synced...node.written
      where world.left.powerLosses > 0 && (node.machine != nil || kept < node.written) {
        (down.nodes[id.denseIndex].written, down.nodes[id.denseIndex].synced) = (kept, kept)
        found.append(down)
      }
      return found
    }
  }

  /// Calls a handler as the simulator would, with enough seeds to see both of its choices.
  private func handle(_ input: MachineInput<Tally.Message>, at id: NodeID, in world: World)
    -> [World]
  {
    var worlds: [World] = []
    for seed in UInt64(0)..<8 {
      var (next, node) = (world, world.nodes[id.denseIndex])
      let records = Array(
        repeating: Recovery.Record(position: .start, bytes: []), count: node.written)
      var machine =
        node.machine
        ?? Tally(
          id: id, configuration: members,
          recovery: Recovery(records: records, incarnation: node.lives))
      var effects = Effects<Tally.Message>(isNarrated: false)
      let zero = LocalTime(nanoseconds: 0)
      effects.begin(
        Circumstances(
          node: id, now: zero, wallClock: zero, journalEnd: JournalPosition(UInt64(node.written)),
          choiceCount: 0,
          operationCount: 0, randomness: Randomness(seed: seed)))
      _ = try? machine.handle(input: input, &effects)
      (node.machine, node.written) = (machine, Int(effects.journalEnd.count))
      for case .sync in effects.requests.journal {
        node.syncs = node.syncs.isEmpty ? [node.written] : [node.syncs[0], 0]
      }
      for timer in effects.requests.timers { node.hasTimer = timer.delay != nil }
      for sent in effects.envelopes {
        next.rules.observeSend(of: sent.message, from: id, to: sent.recipient)
        next.mail.append(Letter(from: id, to: sent.recipient, message: sent.message))
      }
      next.sortMail()
      next.nodes[id.denseIndex] = node
      worlds.append(next)
      if effects.choiceCount == 0 { break }
    }
    return worlds
  }
}
