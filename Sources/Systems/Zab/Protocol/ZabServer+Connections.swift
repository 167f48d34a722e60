import Determinism
import ProtocolKit

/// The connections that followers open to their leader.
extension ZabServer {
  mutating func connect(to node: NodeID, at peer: ZabPort?) {
    portCount += 1
    let port = ZabPort(incarnation: incarnation, number: portCount)
    connections[node] = ZabConnection(port: port, peer: peer)
  }

  /// Closes a connection; if the reset is lost, the peer's next segment gets another.
  mutating func disconnect(_ node: NodeID, _ effects: inout Effects<Message>) {
    if let peer = connections[node]?.peer { effects.send(.reset(peer), to: node) }
    connections[node] = nil
    leadership?.learners[node] = nil
  }

  mutating func send(_ packet: ZabPacket, to node: NodeID) {
    connections[existing: node].send(packet)
  }

  mutating func receive(
    _ segment: ZabSegment, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    if segment.destination == nil {
      // The sender has ended the election first; it retransmits until this server has too.
      if election != nil { return }
      if leadership != nil, connections[sender]?.peer.map({ $0 < segment.source }) ?? true {
        connect(to: sender, at: segment.source)
        leadership?.learners[sender] = ZabLeadership.Learner(heard: effects.now)
      }
    }
    guard connections[sender]?.owns(segment) == true else {
      return effects.send(.reset(segment.source), to: sender)
    }
    let packets = connections[existing: sender].receive(segment)
    guard !packets.isEmpty else { return }
    leadership?.learners[existing: sender].heard = effects.now
    if following != nil {
      effects.setTimer(Timer.leaderSilence, after: configuration.electionTimeout)
    }
    // A packet may end the role, and the connection with it.
    for packet in packets where connections.contains(key: sender) {
      effects.observe(.took(packet, from: sender, at: segment.source))
      if leadership != nil {
        lead(packet, from: sender, &effects)
      } else {
        follow(packet, &effects)
      }
    }
  }

  mutating func receiveReset(
    of port: ZabPort, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    guard connections[sender]?.port == port else { return }
    connections[sender] = nil
    leadership?.learners[sender] = nil
    if following != nil { leaveRole(because: "\(sender) has closed the connection", &effects) }
  }

  mutating func flushConnections(_ effects: inout Effects<Message>) {
    let limit = configuration.maxBatch
    for node in connections.keys {
      while let segment = connections[existing: node].nextSegment(atMost: limit) {
        effects.send(.segment(segment), to: node)
      }
    }
    guard !isTicking, connections.values.contains(where: \.needsTick) else { return }
    isTicking = true
    effects.setTimer(Timer.retransmission, after: configuration.tick)
  }

  mutating func tickConnections(_ effects: inout Effects<Message>) {
    isTicking = false
    let pause = configuration.longestPause
    for node in connections.keys {
      guard let segment = connections[existing: node].tick(longestPause: pause) else { continue }
      if !segment.packets.isEmpty { effects.mark("packets-retransmitted") }
      effects.send(.segment(segment), to: node)
    }
  }
}
