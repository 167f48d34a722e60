public import Determinism

/// Anything that rules are shown besides a machine, as one value: a case for each hook of `Invariants`.
@nonexhaustive public enum RuleEvent<Message: WireMessage> {
  /// A node is about to handle an input.
  case step(MachineStep<Message>)
  /// A node has asked something of its journal, which ends here afterwards.
  case journal(JournalRequest, end: JournalPosition, at: NodeID)
  /// A node sends a message.
  case send(Message, from: NodeID, to: NodeID)
  /// A node reports what it did.
  case observation(Message.Observation, by: NodeID)
  /// The files of a node after an input.
  indirect case files(FilesOnDisk, at: NodeID)
  /// The clocks after an input of a node.
  indirect case clocks(AnyClockReadings, after: NodeID)
  /// A fault hits a node, or all faults heal.
  case fault(FaultNotice)
  /// The run ends.
  case end

  /// The node that it is about; nil if it concerns all.
  @inline(__always)
  public var node: NodeID? {
    switch self {
    case .step(let step): step.node
    case .journal(_, _, let node), .send(_, let node, _), .observation(_, let node),
      .files(_, let node), .clocks(_, let node):
      node
    case .fault(.crash(let node, _)), .fault(.wipe(let node)), .fault(.death(let node)): node
    case .fault(.heal), .end: nil
    }
  }

  /// The event as the rules of an embedded machine see it; nil if it belongs to the host alone.
  @inline(__always)
  public func unwrapped<Link: Embedding>(through link: Link.Type) -> RuleEvent<Link.Inner.Message>?
  where Link.Outer == Message {
    switch self {
    case .step(let step):
      Link.Inner.Rules.watchesSteps ? .step(step.embedded { Link.unwrap($0) }) : nil
    case .journal(let request, let end, let node): .journal(request, end: end, at: node)
    case .send(let message, let sender, let recipient):
      Link.unwrap(message).map { .send($0, from: sender, to: recipient) }
    case .observation(let deed, let node):
      Link.unwrap(observation: deed).map { .observation($0, by: node) }
    case .files(let files, let node): .files(files, at: node)
    case .clocks(let clocks, let node):
      Link.Inner.Rules.watchesClocks ? .clocks(clocks, after: node) : nil
    case .fault(let notice): .fault(notice)
    case .end: .end
    }
  }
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

/// Clock readings of any kind behind one type.
public struct AnyClockReadings: ClockReadings {
  /// The true instant.
  public let instant: Instant
  private let source: any ClockReadings

  /// Wraps some readings.
  public init(_ source: some ClockReadings) { (instant, self.source) = (source.instant, source) }

  /// What a node's monotonic clock shows.
  public func monotonic(of node: NodeID) -> LocalTime { source.monotonic(of: node) }

  /// What a node's wall clock shows.
  public func wall(of node: NodeID) -> LocalTime { source.wall(of: node) }
}

/// The events that rules are shown only if they ask for them.
@nonexhaustive public enum RuleInterest: CaseIterable, Sendable {
  /// `Invariants.watchesSteps`.
  case steps
  /// `Invariants.watchesJournals`.
  case journals
  /// `Invariants.watchesClocks`.
  case clocks
}

extension Invariants {
  /// Whether the rules ask for a kind of event.
  @inline(__always)
  public static func watches(_ interest: RuleInterest) -> Bool {
    switch interest {
    case .steps: watchesSteps
    case .journals: watchesJournals
    case .clocks: watchesClocks
    }
  }

  /// Calls the hook for an event.
  @inline(__always)
  public mutating func observe(event: RuleEvent<Machine.Message>) throws(InvariantViolation) {
    switch event {
    case .step(let step): try observe(step: step)
    case .journal(let request, let end, let node): try observeJournal(request, end: end, at: node)
    case .send(let message, let sender, let recipient):
      try observeSend(of: message, from: sender, to: recipient)
    case .observation(let deed, let node): try observe(deed, by: node)
    case .files(let files, let node): try observeFiles(files, at: node)
    case .clocks(let clocks, let node): try observeClocks(after: node, clocks: clocks)
    case .fault(let notice): handle(notice)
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

  /// Shows what a handler has asked of a journal that ended at `start`.
  @inlinable
  package mutating func observeJournal(
    _ requests: ContiguousArray<JournalRequest>, from start: JournalPosition, at node: NodeID
  ) throws(InvariantViolation) {
    var end: JournalPosition = start
    for request in requests {
      switch request {
      case .append: end = JournalPosition(end.count + 1)
      case .truncate(let position): end = min(end, position)
      case .sync, .compact: break
      }
      try observeJournal(request, end: end, at: node)
    }
  }
}
