import Determinism
import ProtocolKit
import Simulation
import Testing

/// What somebody does to a run by hand.
@Suite struct InterventionTests {
  /// Every node tells every other one something each millisecond; it takes 300 µs.
  private func world(
    _ interventions: [Intervention] = [], nodes: Int = 2, beats: Int = 3,
    recording: RecordingLevel = .events, adjust: (inout WorldConfiguration) -> Void = { _ in }
  ) -> World {
    var world = World(.chatter, nodes: nodes, beats: beats, recording: recording, adjust: adjust)
    world.interventions = interventions
    return world
  }

  /// The world after its first message was sent, with the name of that message.
  private func stopped(nodes: Int = 2) throws -> (World, MessageUnderWay) {
    var world = world(nodes: nodes)
    while world.messagesUnderWay.isEmpty { _ = try world.step() }
    return (world, try #require(world.messagesUnderWay.first))
  }

  @Test func `a message that is dropped, moved or copied by hand is what it was`() throws {
    let (stopped, message) = try stopped()
    let heard = try world().finished().probe(message.id.recipient.denseIndex).heard.count
    let after = EventID(stopped.eventCount)
    let cases: [(Intervention.Deed, change: Int, at: Instant?)] = [
      (.drop(message.id), -1, nil), (.duplicate(message.id), 1, nil),
      (.deliver(message.id), 0, stopped.now),
      (.delay(message.id, by: .microseconds(50)), 0, stopped.now + .microseconds(350)),
    ]
    for (deed, change, instant) in cases {
      let world = try world([Intervention(after: after, deed: deed)]).finished()
      let recipient = try world.probe(message.id.recipient.denseIndex)
      #expect(recipient.heard.count == heard + change, "\(deed)")
      #expect(world.marks["intervention-missed"] == nil, "\(deed)")
      guard let instant else { continue }
      let arrival = world.recorder.events.first { event in
        event.kind == .deliver && event.cause == message.id.sentBy
          && event.node == message.id.recipient
      }
      #expect(arrival?.instant == instant, "\(deed)")
    }
  }

  @Test func `a fault by hand is a fault of the plan, and ends when somebody ends it`() throws {
    let values = ParameterValues([("node", .node(NodeID(1)))], of: FaultKind.crash.scripted)
    let crash = Intervention(after: EventID(2), deed: .begin(.crash, with: values, for: nil))
    var world = world([crash], beats: .max)
    while world.eventCount < 3 { _ = try world.step() }
    #expect(world.status(of: NodeID(1)) == .down)
    #expect(world.faults.map(\.status) == [.active])
    let up = world.eventCount + 5
    let end = Intervention(after: EventID(up), deed: .end(fault: 0))
    let whole = try self.world([crash, end], beats: .max).finished()
    let events = whole.recorder.events
    #expect(events[2].kind == .faultBegins && events[2].notes.last == "by hand")
    #expect(events[Int(up)].kind == .faultEnds)
    #expect(events.count { $0.kind == .faultEnds } == 1)
    #expect(whole.status(of: NodeID(1)) == .up)
  }

  @Test func `the same interventions make the same run, whether anybody reads along or not`() throws
  {
    let (stopped, message) = try stopped(nodes: 3)
    let deed = Intervention(after: EventID(stopped.eventCount), deed: .drop(message.id))
    let digests = try [RecordingLevel.none, .digests, .events].map { level in
      try world([deed], nodes: 3, recording: level).finished().digest
    }
    #expect(Set(digests).count == 1)
    #expect(digests[0] != (try world(nodes: 3).finished().digest))
  }

  @Test func `an intervention that finds nothing says so and changes nothing else`() throws {
    let stranger = MessageID(sentBy: EventID(77), to: NodeID(0))
    let deeds: [Intervention.Deed] = [.drop(stranger), .end(fault: 0)]
    for deed in deeds {
      let world = try world([Intervention(after: EventID(4), deed: deed)]).finished()
      #expect(world.marks["intervention-missed"] == 1)
      #expect(world.recorder.events[4].text.hasPrefix("by hand: nothing happens, "))
      #expect(world.eventCount == (try self.world().finished().eventCount) + 1)
    }
    let late = try world(beats: .max) { $0.quiet = .milliseconds(10) }.finished()
    let healed = try #require(late.recorder.events.first { $0.kind == .heal })
    let message = MessageID(sentBy: EventID(healed.id.number - 1), to: NodeID(0))
    let tooLate = try world([Intervention(after: healed.id, deed: .drop(message))], beats: .max) {
      $0.quiet = .milliseconds(10)
    }.finished()
    #expect(tooLate.marks["intervention-missed"] == 1)
  }

  @Test func `names of messages can be read back`() {
    for number in [1, 3] {
      let name = MessageID(sentBy: EventID(410), to: NodeID(1), number: number)
      #expect(MessageID(name.description) == name)
    }
    #expect(MessageID("m410-n2")?.recipient == NodeID(1))
    for text in ["m410", "410-n2", "m410-n0", "m410-n2.", "m-n1"] {
      #expect(MessageID(text) == nil)
    }
  }
}
