import OrreryTesting

struct SimulateTests {
  private static let oneLeader: @Sendable (ClusterState<Failover>) -> Bool = {
    $0.count(where: \.isLeader) <= 1
  }

  @Test func `a cluster that keeps its invariant passes`() {
    let finding = simulate(Failover.self, nodes: 3, faults: [.duplication(0.1)], runs: 3) {
      Self.oneLeader($0)
    } eventually: {
      $0.nodes.count == 3 && $0[NodeID(0)]?.isLeader == true && $0.elapsed > .seconds(6)
    }
    #expect(finding == nil)
  }

  @Test func `a violation is an issue with its story, and its seed replays it`() throws {
    var (first, again): (Finding?, Finding?)
    let text = issue {
      first = simulate(Failover.self, nodes: 3, faults: [.partition()], always: Self.oneLeader)
    }
    let seed = try #require(first).seed
    #expect(text.hasPrefix("\"always\" is violated with seed \(seed): "))
    #expect(text.contains("ORRERY_SEED=\(seed) swift test --filter 'a violation is an issue with"))
    #expect(text.contains("WHAT HAPPENED") && text.contains("IN A PICTURE"))
    _ = issue {
      again = simulate(
        Failover.self, nodes: 3, faults: [.partition()], seed: seed, always: Self.oneLeader)
    }
    #expect(again == first)
  }

  @Test func `a story without notes shows when the fields last changed, and no counter`() {
    let text = issue {
      simulate(Failover.self, nodes: 3, faults: [.partition()], always: Self.oneLeader)
    }
    #expect(text.ranges(of: "changes isLeader from false to true").count == 2, "\(text)")
    #expect(text.contains("n1 changes isLeader") && text.contains("partitions"))
    #expect(!text.contains("changes beats"))
  }

  @Test func `ghost state begins anew in every run, and outlasts crashes`() {
    let text = issue {
      simulate(Failover.self, nodes: 3, faults: [.crash()], ghost: false) { cluster, hasLed in
        guard let first = cluster[NodeID(0)] else { return true }
        if hasLed, !first.isLeader { throw Violation("\(NodeID(0)) has forgotten that it led") }
        hasLed = first.isLeader
        return true
      }
    }
    #expect(text.contains("n1 has forgotten that it led"))
    #expect(text.contains("n1 changes isLeader from true to false"))
    let finding = simulate(Failover.self, nodes: 1, runs: 3, ghost: Duration.zero) {
      cluster, last in
      defer { last = cluster.elapsed }
      return cluster.elapsed >= last
    }
    #expect(finding == nil)
  }

  @Test func `a condition that never comes true is found at the end`() {
    let text = issue {
      simulate(
        Announcer<Number>.self, nodes: 2, configuration: { Number(value: 1) },
        faults: [.messageLoss(0.5)], eventually: { $0.allSatisfy(\.hasHeard) })
    }
    #expect(text.hasPrefix("\"eventually\" is violated"))
  }

  @Test func `a test whose faults cannot hit does not pass`() {
    let text = issue {
      simulate(Failover.self, nodes: 2, faults: [.crash()], runs: 2) { _ in true }
    }
    #expect(text.hasPrefix("inconclusive") && text.contains("raise maxDown"), "\(text)")
    #expect(
      simulate(Failover.self, nodes: 2, faults: [.crash()], maxDown: 1, runs: 2) { _ in true }
        == nil)
  }

  @Test func `a run that is cut short does not pass`() {
    let faults = [InjectedFault.setting("limits", to: "{ events: 20 }")]
    let text = issue { simulate(Failover.self, nodes: 3, faults: faults) { _ in true } }
    #expect(text.contains("reached the limit of 20 events"))
  }

  @Test func `every fault that has a function is accepted and hits`() {
    let faults: [InjectedFault] = [
      .crash(), .pause(), .partition(), .messageLoss(0.05), .duplication(0.05),
      .reordering(0.1, holdingBack: .seconds(1)),
      .delay(.milliseconds(1) ... .milliseconds(5)), .clockSkew(offset: .seconds(1), drift: 0.01),
      .named("clog"),
    ]
    let bridge = InjectedFault.named("partition", parameters: ["shapes": "['bridge']"])
    #expect(simulate(Failover.self, nodes: 3, faults: [bridge], runs: 5) { _ in true } == nil)
    #expect(simulate(Failover.self, nodes: 3, faults: faults, runs: 5) { _ in true } == nil)
  }

  @Test func `a fault that would be replaced, or asks for nothing, is refused`() {
    let complaint = { (faults: [InjectedFault]) in
      issue { simulate(Failover.self, nodes: 3, faults: faults) { _ in true } }
    }
    #expect(complaint([.crash(), .crash(every: .seconds(2))]).contains("set faults.crash"))
    #expect(complaint([.clockSkew()]).hasPrefix("clockSkew(offset:drift:) injects nothing"))
    #expect(complaint([.messageLoss(0)]).contains("injects nothing"))
  }

  @Test func `a test whose closures are never called does not pass`() {
    let faults = [InjectedFault.setting("check", to: "{ always: [] }")]
    let text = issue { simulate(Failover.self, nodes: 3, faults: faults, runs: 1) { _ in true } }
    #expect(text.contains("no property was exercised"), "\(text)")
  }

  @Test func `the closures see every node at first, and the end of the run at last`() {
    let finding = simulate(
      Announcer<Number>.self, nodes: 3, configuration: { Number(value: 1) }, runs: 3
    ) {
      $0.count == 3
    } eventually: {
      $0.elapsed == .seconds(7) && $0.clock(of: NodeID(2)).nanoseconds == 7_000_000_000
    }
    #expect(finding == nil)
  }

  @Test func `mistakes in the call are named`() {
    let type = Failover.self
    #expect(issue { simulate(type, nodes: 0) { _ in true } }.contains("between 1 and 256"))
    #expect(issue { simulate(type, nodes: 3) }.contains("nothing to check"))
    #expect(issue { simulate(type, nodes: 3, runs: 0) { _ in true } }.contains("at least 1"))
    #expect(
      issue { simulate(type, nodes: 3, faults: [.named("crsh")]) { _ in true } }
        .contains("did you mean \"crash\""))
    #expect(
      issue { simulate(Announcer<Number>.self, nodes: 2) { _ in true } }
        .contains("pass it as configuration:"))
  }

  @Test func `a run that does not repeat has the usual causes in place of a replay command`() {
    let text = issue {
      simulate(
        Announcer<Number>.self, nodes: 2, configuration: { Number(value: .random(in: 0 ... .max)) }
      ) {
        $0.count(where: \.hasHeard) < 2
      }
    }
    #expect(text.contains("NOT REPLAYABLE") && text.contains("Int.random"))
    #expect(!text.contains("ORRERY_SEED"))
    #expect(text.contains("n2 changes hasHeard from false to true"))
  }

  @Test func `a field that a message hides is named`() {
    struct Sloppy: WireMessage {
      var (term, index) = (3, 7)
      func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(term) }
    }
    let text = issue {
      simulate(Announcer<Sloppy>.self, nodes: 2, configuration: { Sloppy() }) {
        $0.count(where: \.hasHeard) < 2
      }
    }
    #expect(text.contains("visitFields of Sloppy skips the field index (7)"))
    let clean = issue {
      simulate(Announcer<Sloppy>.self, nodes: 2, configuration: { Sloppy() }) { _ in true }
    }
    #expect(clean.contains("skips the field index"))
  }

  @Test func `a script decides what happens`() throws {
    var cluster = try ScriptedCluster<Failover>(.first(2), members: Membership.first(2).nodes)
    try cluster.fire(.silence, at: NodeID(0))
    #expect(cluster.messages(from: NodeID(0), to: NodeID(1)) == [Failover.Heartbeat(count: 1)])
    try cluster.settle()
    #expect(cluster[NodeID(1)].beats == 1)
  }
}
