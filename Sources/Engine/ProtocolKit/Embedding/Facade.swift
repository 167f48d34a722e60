/// An input of a node, as one value.
public enum NodeInput<Message: WireMessage> {
  /// The node starts.
  case start
  /// A message arrives.
  case message(Message, from: NodeID)
  /// A timer falls due.
  case timer(RawTimer)
  /// Journal records are durable.
  case synced(JournalPosition)

  @inlinable @inline(__always)
  var machineInput: MachineInput<Message> {
    switch self {
    case .start: .start
    case .message(let message, let sender): .message(message, from: sender)
    case .timer(let timer): .timer(timer)
    case .synced(let position): .synced(position)
    }
  }
}

/// A whole cluster behind one non-generic type, which is compiled once, in its own module.
///
/// A host embeds it like any other machine without seeing its roles. A failed sync stops the node, and syncs of files
/// are not passed on; a `ClusterFacade` passes on both.
public protocol Facade: StateMachine where Timer == RawTimer {
  /// Passes an input to the cluster inside, usually with its `handle`.
  mutating func forward(
    _ input: NodeInput<Message>, _ effects: inout Effects<Message>
  ) throws(InvariantViolation)
}

extension Facade {
  /// Forwards the start.
  public mutating func start(_ effects: inout Effects<Message>) throws(InvariantViolation) {
    try forward(.start, &effects)
  }

  /// Forwards a message.
  public mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    try forward(.message(message, from: sender), &effects)
  }

  /// Forwards a timer.
  public mutating func timerFired(
    _ timer: RawTimer, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    try forward(.timer(timer), &effects)
  }

  /// Forwards a completed sync.
  public mutating func journalSynced(
    _ position: JournalPosition, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    try forward(.synced(position), &effects)
  }
}

extension StateMachine {
  /// Calls the handler for an input.
  @inline(__always)
  public mutating func handle(
    _ input: NodeInput<Message>, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    try handle(input: input.machineInput, &effects)
  }

  /// The name of the timer with a raw value.
  public func name(ofRaw timer: RawTimer) -> String {
    Timer(rawValue: timer.rawValue).map(name(of:)) ?? "timer \(timer.rawValue)"
  }
}
