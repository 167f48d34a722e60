import OrreryTesting

/// What a search merges or remembers hides no violation, and its limits hold.
struct SoundnessTests {
  /// Every node sets a timer, which breaks only the node of the configuration.
  private struct Fuse: StateMachine, Hashable {
    enum Timer: UInt64 { case burn }

    let isLive: Bool
    var isBlown = false

    init(id: NodeID, configuration: NodeID, recovery: Recovery) { isLive = id == configuration }

    mutating func start(_ effects: inout Effects<Probe.Message>) {
      effects.setTimer(Timer.burn, after: Nanoseconds(1))
    }

    mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Probe.Message>) {
      isBlown = isLive
    }

    mutating func receive(
      _ message: Probe.Message, from sender: NodeID, _ effects: inout Effects<Probe.Message>
    ) {}
  }

  @Test(arguments: 0..<3)
  func `a false symmetry hides no violation, and blames no closure`(live: Int) throws {
    var model = ClusterModel(
      "fuse", of: Fuse.self, servers: 3, bounds: ModelBounds(timeouts: 1),
      properties: [.always("whole") { !$0.contains(where: \.isBlown) }]
    ) { _ in NodeID(live) }
    #expect(try model.search().counterexampleLength == 1)
    model.symmetry = [.servers]
    let verdict = try model.search()
    #expect(
      verdict.counterexampleLength == 1
        || verdict.gaps.joined().hasPrefix("the symmetry could not be confirmed"), "\(verdict.gaps)"
    )
  }

  @Test(arguments: 0..<2)
  func `a violation that only a renaming has is blamed on the symmetry`(node: Int) throws {
    // For one of the nodes, the image that is visited is wrong while the state on the path is not.
    let property: ClusterProperty<Probe> = .always("lopsided") { $0[node].numbers != [0, 1, 1] }
    let verdict = try Probe.model(nodes: 2, symmetry: [.servers], [property]) { id, effects in
      for _ in 1...2 { effects.send(Probe.Message(number: 1), to: id) }
      return 0
    }.search()
    #expect(
      verdict.counterexampleLength == 2
        || verdict.gaps.joined().hasPrefix("the symmetry could not be confirmed"), "\(verdict.gaps)"
    )
  }

  @Test(arguments: [false, true])
  func `a checker sees completions in the order in which they happened`(isLastEmpty: Bool) throws {
    let verdict = try ClusterModel("set", of: Probe.self, servers: 1, history: "set?") { _ in
      { _, effects in
        let add = Invocation(process: ProcessID(0), function: "add", input: .integer(1))
        effects.complete(effects.invoke(add), as: .ok(.integer(1)))
        let reads = [1, 2].map {
          effects.invoke(Invocation(process: ProcessID($0), function: "read"))
        }
        effects.complete(reads[1], as: .ok(.list(isLastEmpty ? [.integer(1)] : [])))
        effects.complete(reads[0], as: .ok(.list(isLastEmpty ? [] : [.integer(1)])))
        return 0
      }
    }.search()
    #expect(verdict.outcome == (isLastEmpty ? .invalid : .valid), "\(verdict.gaps)")
  }

  @Test func `a few states with many successors do not outrun the limits`() throws {
    let verdict = try Probe.model(nodes: 2) { $1.choose(among: 128) }
      .search { $0.states > 100 ? "enough" : nil }
    #expect(verdict.gaps == ["enough"] && verdict.counts.states < 3_000)
  }

  @Test func `a refusal names what is wrong`() {
    let refusal = { (model: ClusterModel, depth: Int?) in
      #expect(throws: ModelError.self) { try model.search(maxDepth: depth) }?.description ?? ""
    }
    #expect(refusal(Probe.model { _, _ in 0 }, -5).contains("maxDepth"))
    let stranger = Probe.model(symmetry: [.nodes([NodeID(0), NodeID(7)])]) { _, _ in 0 }
    #expect(refusal(stranger, nil).contains("n8"))
    let bare = ClusterModel("lock", of: Lock.self, servers: 1, history: "linearizable") {
      $0.servers
    }
    #expect(refusal(bare, nil).contains("needs a model"))
  }
}
