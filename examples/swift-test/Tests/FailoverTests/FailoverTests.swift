import OrreryTesting

struct Node: StateMachine {
  struct Heartbeat: Hashable, WireMessage {}
  enum Timer: UInt64 { case timeout }
  var id: NodeID, isLeader = false
  init(id: NodeID, configuration: Void, recovery: Recovery) { self.id = id }
  func start(_ effects: inout Effects<Heartbeat>) {
    effects.setTimer(Timer.timeout, after: .seconds(0.1 + 0.2 * Double(id.index)))
  }
  func receive(_: Heartbeat, from: NodeID, _ effects: inout Effects<Heartbeat>) { start(&effects) }
  mutating func timerFired(_: Timer, _ effects: inout Effects<Heartbeat>) {
    isLeader = true  // The bug: a timeout is no quorum.
    for node in 0..<3 { effects.send(Heartbeat(), to: NodeID(node)) }
  }
}

@Test func atMostOneLeader() {
  simulate(Node.self, nodes: 3, faults: [.partition()]) { $0.count(where: \.isLeader) <= 1 }
}
