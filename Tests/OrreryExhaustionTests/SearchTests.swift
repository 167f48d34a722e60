import OrreryModels
import OrreryTesting

/// The search visits every state once, and finds shortest paths.
struct SearchTests {
  private func tally(
    _ bounds: ModelBounds, symmetry: [SymmetricNodes] = [],
    _ property: ClusterProperty<Tally> = .always("anything") { _ in true }
  ) throws -> ModelVerdict {
    try ClusterModel(
      "tally", of: Tally.self, servers: 3, bounds: bounds, symmetry: symmetry,
      properties: [property]
    ) {
      $0.servers
    }.search()
  }

  @Test(arguments: zip(["single-copy", "abd", "paxos"], [93, 544, 16_668]))
  func `the registers have as many states as stateright's`(name: String, states: Int) throws {
    let verdict = try #require(BundledModels.all.first { $0.name == name }).search()
    #expect(
      verdict.outcome == .valid && verdict.counts.states == states && verdict.counts.queued == 0)
    if states > 10_000 { #expect(verdict.counts.bytes <= 64 * states) }
  }

  @Test(arguments: BundledModels.all.map(\.name))
  func `every known bug is found`(name: String) throws {
    var model = try #require(BundledModels.all.first { $0.name == name })
    model.defect = model.defects[0]
    let verdict = try model.search()
    #expect(verdict.finding?.property == (model.clients > 0 ? "linearizable" : "said-is-durable"))
    #expect(verdict.outcome == .invalid && !verdict.isComplete)
  }

  @Test(arguments: [
    ModelBounds(losses: 1, duplicates: 1, timeouts: 1), ModelBounds(timeouts: 2, network: .ordered),
    ModelBounds(timeouts: 1, crashes: 1, powerLosses: 1),
    ModelBounds(
      losses: 1, duplicates: 1, timeouts: 0, crashes: 1, powerLosses: 1, network: .ordered),
  ])
  func `brute force has the same states, depth and shortest path`(bounds: ModelBounds) throws {
    let levels = BruteForce(nodes: 3, bounds: bounds).levels
    let verdict = try tally(bounds)
    #expect(
      verdict.counts.states == levels.joined().count && verdict.counts.depth == levels.count - 1)
    let resting = levels.joined().count { world in
      world.mail.isEmpty
        && world.nodes.allSatisfy { $0.machine != nil && !$0.hasTimer && $0.syncs.isEmpty }
    }
    #expect(verdict.statesAtRest == resting && resting > 0)
    let shortest = try #require(
      levels.firstIndex { $0.contains { $0.nodes[0].machine?.heard == 2 } })
    for symmetry in [[], [SymmetricNodes.servers(except: NodeID(0))]] {
      let found = try tally(
        bounds, symmetry: symmetry, .always("one") { $0[NodeID(0)]?.heard != 2 })
      #expect(found.counterexampleLength == shortest)
    }
  }

  @Test func `symmetry leaves one state of each orbit`() throws {
    let bounds = ModelBounds(losses: 1, timeouts: 1, crashes: 1)
    let full = try tally(bounds).counts
    let reduced = try tally(bounds, symmetry: [.nodes([NodeID(1), NodeID(2)])])
    // Burnside's lemma: the orbits of a swap are half of all states and of those that it fixes.
    let fixed = BruteForce(nodes: 3, bounds: bounds).levels.joined().count { world in
      let looks = [1, 2].map { place in
        var node = world.nodes[place]
        let id = NodeID(place)
        let machine = node.machine.take().map { "\($0.count) \($0.waiting)" }
        let mail = world.mail.filter { $0.from == id || $0.to == id }.map { "\($0.message)" }
        return "\(node) \(machine ?? "down") \(mail) \(world.rules.crashed.contains(id))"
      }
      return looks[0] == looks[1]
    }
    #expect(
      reduced.outcome == .valid && reduced.renamings == 2 && reduced.counts.depth == full.depth)
    #expect(2 * reduced.counts.states == full.states + fixed)
  }

  @Test
  func `symmetry changes no verdict of two-phase commit, or of clients with their own values`()
    throws
  {
    var (commit, register) = (BundledModels.twoPhaseCommit, BundledModels.singleCopy)
    commit.bounds = ModelBounds(timeouts: 1, powerLosses: 1)
    (register.clients, register.symmetry) = (3, [.clients])
    for var model in [commit, register] {
      let reduced = try model.search()
      model.symmetry = []
      let full = try model.search()
      #expect(
        reduced.outcome == .valid && reduced.properties == full.properties && reduced.renamings == 6
      )
      #expect(reduced.counts.depth == full.counts.depth)
      #expect((4...6).contains { $0 == (full.counts.states - 1) / reduced.counts.states + 1 })
    }
  }

  @Test func `a symmetry that the machines or a property lack is no pass and no finding`() throws {
    var paxos = BundledModels.paxos
    paxos.symmetry = [.servers]
    let first: ClusterProperty<Probe> = .sometimes("first") { $0[NodeID(0)]?.numbers == [1] }
    let probe = Probe.model(nodes: 2, symmetry: [.servers], [first]) { $1.choose(among: 2) }
    for verdict in [try paxos.search(), try probe.search()] {
      #expect(
        verdict.outcome == .unknown
          && verdict.gaps.joined().hasPrefix("the symmetry could not be confirmed"))
    }
  }

  @Test func `choices that depend on earlier ones are each made once`() throws {
    let verdict = try Probe.model(nodes: 1) { _, effects in
      let first = effects.choose(among: 3)
      return first == 2 ? 10 * effects.choose(among: 4) + 100 * effects.choose(among: 2) + 2 : first
    }.search()
    #expect(verdict.counts.states == 2 + 8)
  }

  @Test func `the choices of an embedded machine are enumerated with those of its host`() throws {
    let verdict = try Probe.model(nodes: 1) { _, effects in
      var (number, inner) = (effects.choose(among: 2), Effects<Probe.Message>(isNarrated: false))
      effects.lend(to: &inner)
      number += 10 * inner.choose(among: 3)
      effects.reclaim(from: &inner) { $0 }
      return number + 100 * effects.choose(among: 2)
    }.search()
    #expect(verdict.counts.states == 2 * 3 * 2)
  }

  @Test func `roles add no states`() throws {
    let bounds = ModelBounds(timeouts: 1)
    let roles = ClusterModel("roles", of: Roles<Tally, Tally>.self, servers: 3, bounds: bounds) {
      .init([NodeID(0)], play: $0.servers, others: $0.servers)
    }
    #expect(try roles.search().counts.states == tally(bounds).counts.states)
  }

  @Test func `only an unordered or duplicating network shows a reordering or a duplicate`() throws {
    let search = { (bounds: ModelBounds) in
      try Probe.model(
        nodes: 2, bounds: bounds, [.always("in-order") { [0, 1, 2].starts(with: $0[1].numbers) }]
      ) { id, effects in
        for number in 1...2 where id.index == 0 {
          effects.send(Probe.Message(number: number), to: NodeID(1))
        }
        return 0
      }.search()
    }
    #expect(try search(ModelBounds(network: .ordered)).outcome == .valid)
    #expect(try search(ModelBounds()).counterexampleLength == 1)
    #expect(try search(ModelBounds(losses: .max, network: .ordered)).counterexampleLength == 2)
    let twice = try search(ModelBounds(duplicates: 1, network: .ordered))
    #expect(twice.counterexample?.recorder.events.last?.notes == ["it is a duplicate"])
  }

  @Test func `unbounded duplicates keep a model finite`() throws {
    let verdict = try Probe.model(nodes: 1, bounds: ModelBounds(duplicates: .max)) { id, effects in
      for number in [1, 1, 2] { effects.send(Probe.Message(number: number), to: id) }
      return 0
    }.search()
    #expect(verdict.isComplete && verdict.counts.states == 1 + 2 + 4)
  }
}
