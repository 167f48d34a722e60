/// Something that rules judge, as one value.
public enum RuleInput<Message: WireMessage> {
  /// A node sends a message.
  case send(Message, from: NodeID, to: NodeID)
  /// A node reports what it did.
  case observation(Message.Observation, by: NodeID)
  /// The run ends.
  case end
}

/// Something that happens to a cluster and that rules take note of, as one value.
public enum FaultNotice {
  /// A node crashes, and its journal ends here.
  case crash(NodeID, journalEnd: JournalPosition)
  /// A node loses its disk.
  case wipe(NodeID)
  /// A node fails permanently.
  case death(NodeID)
  /// All faults heal.
  case heal
}

/// The rules of a `Facade`: those of the cluster inside, which must not look at clocks.
///
/// They pass on no steps, journals or files; `CompositeRules` pass on everything.
public protocol FacadeRules: Invariants {
  /// Passes an input to the rules inside, usually with their `handle`.
  mutating func forward(_ input: RuleInput<Machine.Message>) throws(InvariantViolation)

  /// Passes a notice to the rules inside, usually with their `handle`.
  mutating func forward(_ notice: FaultNotice)
}

extension FacadeRules {
  /// Forwards a message.
  public mutating func observeSend(
    of message: Machine.Message, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    try forward(.send(message, from: sender, to: recipient))
  }

  /// Forwards an observation.
  public mutating func observe(
    _ deed: Machine.Message.Observation, by node: NodeID
  ) throws(InvariantViolation) {
    try forward(.observation(deed, by: node))
  }

  /// Forwards the end of the run.
  public mutating func observeEnd() throws(InvariantViolation) { try forward(.end) }

  /// Forwards a crash.
  public mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    forward(.crash(node, journalEnd: journalEnd))
  }

  /// Forwards the loss of a disk.
  public mutating func observeWipe(of node: NodeID) { forward(.wipe(node)) }

  /// Forwards a permanent failure.
  public mutating func observeDeath(of node: NodeID) { forward(.death(node)) }

  /// Forwards the heal.
  public mutating func observeHeal() { forward(.heal) }
}

extension FacadeRules where Machine.Rules == Self {
  /// Lets the facade show its node.
  public mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    var machine = machine
    try machine.show(to: &self, at: node, synced: synced)
  }
}

extension Invariants {
  /// Calls the method that judges an input.
  @inline(__always)
  public mutating func handle(_ input: RuleInput<Machine.Message>) throws(InvariantViolation) {
    assert(!Self.watchesClocks, "a facade does not forward clocks")
    switch input {
    case .send(let message, let sender, let recipient):
      try observeSend(of: message, from: sender, to: recipient)
    case .observation(let deed, let node): try observe(deed, by: node)
    case .end: try observeEnd()
    }
  }

  /// Calls the method that takes note of a fault.
  public mutating func handle(_ notice: FaultNotice) {
    switch notice {
    case .crash(let node, let journalEnd): observeCrash(of: node, journalEnd: journalEnd)
    case .wipe(let node): observeWipe(of: node)
    case .death(let node): observeDeath(of: node)
    case .heal: observeHeal()
    }
  }
}
