import Determinism
import ProtocolKit
import Simulation
import Testing

/// Sends a common message on every beat and a rare one on every fiftieth.
private struct Talker: StateMachine {
  struct Message: WireMessage {
    let isRare: Bool
    var description: String { "\(isRare)" }
    func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(case: isRare ? 1 : 0) }
  }
  enum Timer: UInt64 { case beat }

  let id: NodeID
  var (beats, common, rare) = (0, 0, 0)

  init(id: NodeID, configuration: Void, recovery: Recovery) { self.id = id }

  func start(_ effects: inout Effects<Message>) {
    if id == NodeID(0) { effects.setTimer(Timer.beat, after: .microseconds(10)) }
  }
  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    beats += 1
    effects.send(Message(isRare: beats % 50 == 0), to: NodeID(1))
    if beats < 2_500 { start(&effects) }
  }
  mutating func receive(_ message: Message, from: NodeID, _ effects: inout Effects<Message>) {
    if message.isRare { rare += 1 } else { common += 1 }
  }
}

/// What `network.adversary` does to messages.
@Suite struct AdversaryTests {
  private static let usual = DelayDistribution.constant(.microseconds(300))
  /// Enough for the adversary to act, and too little for chance.
  private static let trace = Ratio(1, in: 1_000_000_000)

  private func talk(
    _ adversary: NetworkAdversary, links: LinkConditions, faults: [FaultPlan.Entry] = []
  ) throws -> World {
    try World(
      .talk, faults: faults, links: links, quiet: .milliseconds(30), beat: .microseconds(130),
      beats: 700
    ) { $0.adversary = adversary }.finished()
  }

  @Test(arguments: [NetworkAdversary.rareMessages, .stragglers])
  func `a reliable link stays reliable`(adversary: NetworkAdversary) throws {
    let links = LinkConditions(delay: Self.usual)
    #expect(try talk(adversary, links: links).digest == talk(.none, links: links).digest)
  }

  @Test func `only rare messages are lost`() throws {
    var configuration = WorldConfiguration(
      cluster: ClusterShape(serverCount: 2, clientCount: 0),
      links: LinkConditions(delay: Self.usual, loss: Self.trace), journalSync: Self.usual,
      chaos: .milliseconds(50), quiet: .zero)
    configuration.adversary = .rareMessages
    let world = try World(
      configuration: configuration, deployment: Deployment(of: Talker.self, told: ()),
      plan: FaultPlan([]), seed: 1
    ).finished()
    let listener = try #require(world.machine(of: NodeID(1)) as? Talker)
    #expect(listener.common == 2_450)
    #expect((35..<50).contains(listener.rare))
  }

  @Test func `stragglers are late on every scale, and all arrive once`() throws {
    let links = LinkConditions(
      delay: Self.usual, reordering: Self.trace, holdBack: .microseconds(1))
    let heard = try talk(.stragglers, links: links).probe(1).heard
    #expect(heard.map(\.number).sorted() == Array(0..<700))
    let lateness = heard.map { $0.at.nanoseconds - Int64($0.number + 1) * 130_000 - 300_000 }
    for scale in [100_000..<1_000_000, 1_000_000..<10_000_000, 10_000_000..<100_000_000] {
      #expect(lateness.contains { scale.contains(Int($0)) })
    }
  }

  @Test func `copies for a dead process reach the next one soon after its start`() throws {
    let links = LinkConditions(delay: Self.usual, duplication: Self.trace)
    let probe = try talk(
      .stragglers, links: links, faults: [.init(.crash(1), from: 60_000, to: 61_000)]
    )
    .probe(1)
    let start = try #require(probe.startedAt)
    let old = probe.heard.filter { $0.number < 400 && $0.at - start < .milliseconds(20) }
    #expect(old.count >= 3)
  }

  @Test func `in lockstep messages arrive on a grid`() throws {
    let links = LinkConditions(delay: .exponential(shortest: .zero, mean: .microseconds(300)))
    let world = try talk(.lockstep, links: links)
    let heard = try world.probe(1).heard
    #expect(heard.count == 700)
    #expect(heard.allSatisfy { $0.at.nanoseconds % 1_000_000 == 0 })
  }
}
