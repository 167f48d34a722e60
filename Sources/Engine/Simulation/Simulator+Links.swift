import Determinism
import ProtocolKit

/// What happens to messages on their links: delays, cuts, bandwidth, order, damage, clogs.
extension Simulator {
  /// Sends the message in a slot, which has some size and type.
  ///
  /// Returns its fate instead if that cannot be dealt without the message: loss, damage or a duplicate.
  @inline(never)
  mutating func send(
    _ slot: Int, from sender: NodeID, to node: NodeID, bytes: @autoclosure () -> Int,
    shape: @autoclosure () -> UInt64?
  ) -> MessageFate? {
    pass(.send, at: sender)
    var fate = network.fate(from: sender, to: node, by: randomness)
    if case .some = adversary { meddle(with: &fate, from: sender, to: node, shape: shape) }
    if !network.isPlain(from: sender, to: node) {
      fate = fateOnLine(from: sender, to: node, bytes: bytes(), chance: fate)
    }
    guard let delay = fate.delay, fate.damage == nil, fate.duplicateDelay == nil else {
      return fate
    }
    deliverLater(slot, from: sender, to: node, fate: fate, after: delay)
    return nil
  }

  @inline(never)
  private mutating func meddle(
    with fate: inout MessageFate, from sender: NodeID, to node: NodeID, shape: () -> UInt64?
  ) {
    let (link, draw) = network.lastMessage(from: sender, to: node, by: randomness)
    adversary?.meddle(with: &fate, on: link, shape: shape, at: now, by: draw)
  }

  /// What becomes of a message where chance alone does not decide.
  @inline(never)
  private mutating func fateOnLine(
    from sender: NodeID, to node: NodeID, bytes: Int, chance: MessageFate
  ) -> MessageFate {
    var fate = chance
    network.shape(&fate, from: sender, to: node, bytes: bytes, at: now, by: randomness)
    if fate.isThrottled { evidence[host: .segmentsThrottled] += 1 }
    if fate.isQueued { evidence[.messagesQueued] += 1 }
    // For the TCP of real servers, order is a kindness and no fault.
    if fate.isLinedUp, deployment.programs?.areServers != true { evidence[.messagesLinedUp] += 1 }
    if network.isCut(from: sender, to: node) { fate.lose(.cut) }
    return fate
  }

  /// Plans the arrival of a message that was altered, or has a duplicate in another slot.
  @inline(never)
  mutating func send(
    _ slot: Int, duplicate: Int?, from sender: NodeID, to node: NodeID, fate: MessageFate
  ) {
    guard let delay = fate.delay else { preconditionFailure("a lost message does not travel") }
    deliverLater(slot, from: sender, to: node, fate: fate, after: delay)
    guard let duplicate, let delay = fate.duplicateDelay else { return }
    deliverLater(duplicate, from: sender, to: node, fate: fate, after: delay, isDuplicate: true)
  }

  @inline(__always)
  private mutating func deliverLater(
    _ slot: Int, from sender: NodeID, to node: NodeID, fate: MessageFate,
    after delay: Nanoseconds, isDuplicate: Bool = false
  ) {
    var incarnation = nodes[node].process.incarnation
    // There is no process to connect to.
    if !nodes[node].process.isUp, incarnation > 0 { incarnation -= 1 }
    var event = PendingEvent(
      cause: current, node: node, incarnation: incarnation,
      kind: .deliver(Int32(truncatingIfNeeded: slot), from: sender))
    event.isHeldBack = fate.isHeldBack && !isDuplicate
    event.isConnected = fate.isConnected
    event.isDuplicate = isDuplicate
    if delay == MessageDisruptor.untilRestart {
      return clogged.append((sender, node, pending.insert(event), awaitsRestart: true))
    }
    let tie = isDuplicate ? fate.tie ^ 1 : fate.tie
    queue.push(at: now + delay, tie: tie, slot: pending.insert(event))
  }

  /// Counts a message that will arrive saying something else.
  @inline(never)
  mutating func alter(
    _ message: @autoclosure () -> String, into altered: @autoclosure () -> String,
    from sender: NodeID, to node: NodeID
  ) {
    evidence[.messagesAltered] += 1
    recorder.note("damaged: \(sender) -> \(node)  \(message()) becomes \(altered())")
  }

  /// Counts a message that does not arrive.
  @inline(never)
  mutating func lose(
    _ message: @autoclosure () -> String, from sender: NodeID, to node: NodeID,
    by loss: MessageFate.Loss
  ) {
    let reason: LossReason
    switch loss {
    case .chance:
      evidence[.messagesLost] += 1
      reason = .chance
    case .cut:
      evidence[.messagesCut] += 1
      reason = .cut
    case .corrupted:
      evidence[.messagesCorrupted] += 1
      reason = .corrupted
    case .queueFull:
      evidence[.messagesTailDropped] += 1
      reason = .queueFull
    }
    recorder.add(.lost(message: message(), from: sender, to: node, reason))
  }

  /// Keeps a message that would arrive through a clogged link.
  @inline(never)
  mutating func holdInClog(_ event: PendingEvent, from sender: NodeID) {
    evidence[.messagesClogged] += 1
    clogged.append(
      (from: sender, to: event.node, slot: pending.insert(event), awaitsRestart: false))
  }

  /// Lets go of the messages whose links are free again, in the order in which they would have
  /// arrived.
  mutating func releaseFromClogs() {
    let waiting = clogged
    clogged.removeAll()
    for (place, message) in waiting.enumerated() {
      let waits: Bool = message.awaitsRestart && adversary != nil
      if waits || network.isClogged(from: message.from, to: message.to) {
        clogged.append(message)
      } else {
        queue.push(at: now, tie: UInt64(place), slot: message.slot)
      }
    }
  }

  /// Lets go of the stragglers from and to a node that has restarted.
  mutating func releaseStragglers(of node: NodeID) {
    guard let adversary else { return }
    let waiting = clogged
    clogged.removeAll()
    let restart: Draw = randomness.draw(
      .message, 1 << 32 | UInt64(node.index), UInt64(nodes[node].process.incarnation))
    for (place, message) in waiting.enumerated() {
      guard message.awaitsRestart, message.from == node || message.to == node else {
        clogged.append(message)
        continue
      }
      let draw: Draw = restart.purpose(UInt64(place))
      queue.push(
        at: now + adversary.delayAfterRestart(by: draw), tie: draw.bits, slot: message.slot)
    }
  }
}
