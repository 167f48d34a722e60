public import Determinism

/// An input of a machine, as one value: a case for each of its handlers.
@nonexhaustive public enum MachineInput<Message: WireMessage>: Sendable {
  /// The node starts.
  case start
  /// A message arrives.
  case message(Message, from: NodeID)
  /// A timer falls due; `Machine.Timer(rawValue:)` tells which.
  case timer(RawTimer)
  /// Journal records are durable.
  case synced(JournalPosition)
  /// A sync of a file or of the directory has ended.
  case fileSynced(FileSync)
  /// A sync has failed: that of a file, or of the journal if none is named.
  case syncFailed(JournalFailure, of: FileSync?)
  /// An input of the host of an embedded machine, during which the host may call the machine.
  case ofHost
}

/// An input that a node is about to handle, with what is true at that moment.
public struct MachineStep<Message: WireMessage>: Sendable {
  /// What the node handles.
  public let input: MachineInput<Message>
  /// The node.
  public let node: NodeID
  /// Its monotonic clock, which the handler sees as `effects.now`.
  public let now: LocalTime
  /// Its wall clock.
  public let wallClock: LocalTime
  /// The true instant, which no node knows.
  public let instant: Instant
  /// The end of its journal before the handler runs.
  public let journalEnd: JournalPosition
  /// The last journal record that would survive a loss of power.
  public let synced: JournalPosition

  /// Creates a step; a test of rules names only what they look at.
  @inline(__always)
  public init(
    _ input: MachineInput<Message>, at node: NodeID, now: LocalTime = LocalTime(nanoseconds: 0),
    wallClock: LocalTime = LocalTime(nanoseconds: 0), instant: Instant = .start,
    journalEnd: JournalPosition = .start, synced: JournalPosition = .start
  ) {
    self.input = input
    (self.node, self.now, self.wallClock, self.instant) = (node, now, wallClock, instant)
    (self.journalEnd, self.synced) = (journalEnd, synced)
  }

  /// The same step as a machine inside this one takes it; `unwrap` returns the messages that are its own.
  ///
  /// Its timers are the inner ones of a `NestedTimer`.
  @inline(__always)
  public func embedded<Inner: WireMessage>(_ unwrap: (Message) -> Inner?) -> MachineStep<Inner> {
    let inner: MachineInput<Inner> =
      switch input {
      case .start: .start
      case .message(let message, let sender):
        unwrap(message).map { .message($0, from: sender) } ?? .ofHost
      case .timer(let raw):
        if case .inner(let timer) = NestedTimer<RawTimer, RawTimer>(rawValue: raw.rawValue) {
          .timer(timer)
        } else {
          .ofHost
        }
      case .synced(let position): .synced(position)
      case .fileSynced(let sync): .fileSynced(sync)
      case .syncFailed(let failure, let sync): .syncFailed(failure, of: sync)
      case .ofHost: .ofHost
      }
    return MachineStep<Inner>(
      inner, at: node, now: now, wallClock: wallClock, instant: instant, journalEnd: journalEnd,
      synced: synced)
  }
}

extension StateMachine {
  /// Calls the handler for an input; only a failed sync can be answered with `.stop`.
  @inline(__always)
  @discardableResult
  public mutating func handle(
    input: MachineInput<Message>, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) -> JournalFailureResponse {
    switch input {
    case .start: try start(&effects)
    case .message(let message, let sender): try receive(message, from: sender, &effects)
    case .timer(let raw):
      if let timer = Timer(rawValue: raw.rawValue) { try timerFired(timer, &effects) }
    case .synced(let position): try journalSynced(position, &effects)
    case .fileSynced(let sync): try fileSynced(sync, &effects)
    case .syncFailed(let failure, nil): return try journalFailed(failure, &effects)
    case .syncFailed(let failure, let sync?):
      return try fileSyncFailed(sync, with: failure, &effects)
    case .ofHost: break
    }
    return .carryOn
  }
}
