import OrreryTesting

/// Failover by timeout alone: a partition gives it two leaders.
struct Failover: StateMachine {
  struct Heartbeat: Hashable, WireMessage { var count: Int }
  enum Timer: UInt64 { case silence }

  let others: [NodeID]
  let rank: Int
  var isLeader = false
  var beats = 0

  init(id: NodeID, configuration: Membership, recovery: Recovery) {
    (others, rank) = (configuration.others(than: id), id.denseIndex)
  }

  mutating func start(_ effects: inout Effects<Heartbeat>) {
    var generator = effects.randomGenerator()
    let patience = Duration.milliseconds(Int.random(in: 100..<110, using: &generator) + 200 * rank)
    effects.setTimer(Timer.silence, after: patience)
  }

  mutating func receive(_ beat: Heartbeat, from: NodeID, _ effects: inout Effects<Heartbeat>) {
    beats += 1
    start(&effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Heartbeat>) {
    isLeader = true
    beats += 1
    for node in others { effects.send(Heartbeat(count: beats), to: node) }
    effects.setTimer(timer, after: .milliseconds(50))
  }
}

/// The first node tells the others a number, once; it has no timers.
struct Announcer<Message: WireMessage>: StateMachine {
  let id: NodeID
  let configuration: @Sendable () -> Message
  var hasHeard = false

  init(id: NodeID, configuration: @escaping @Sendable () -> Message, recovery: Recovery) {
    (self.id, self.configuration) = (id, configuration)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    guard id == NodeID(0) else { return }
    hasHeard = true
    effects.send(configuration(), to: NodeID(1))
  }

  mutating func receive(_ message: Message, from: NodeID, _ effects: inout Effects<Message>) {
    hasHeard = true
  }
}

struct Number: Codable, WireMessage { var value: Int }

/// The text of the one issue that a body records, on one line.
func issue(of body: () -> Void) -> String {
  nonisolated(unsafe) var texts: [String] = []
  withKnownIssue {
    body()
  } matching: { issue in
    texts.append(issue.comments.map(\.rawValue).joined())
    return true
  }
  #expect(texts.count == 1)
  return texts.joined().split(whereSeparator: \.isWhitespace).joined(separator: " ")
}
