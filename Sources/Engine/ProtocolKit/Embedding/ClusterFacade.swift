/// A whole cluster behind one non-generic type, which is compiled once, in its own module.
///
/// A host embeds it like any other machine without seeing its roles.
public protocol ClusterFacade: StateMachine where Timer == RawTimer {
  /// Passes an input to the cluster inside, usually with its `handle(input:_:)`.
  @discardableResult
  mutating func forward(
    input: MachineInput<Message>, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) -> JournalFailureResponse
}

extension ClusterFacade {
  /// Forwards the start.
  public mutating func start(_ effects: inout Effects<Message>) throws(InvariantViolation) {
    try forward(input: .start, &effects)
  }

  /// Forwards a message.
  public mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    try forward(input: .message(message, from: sender), &effects)
  }

  /// Forwards a timer.
  public mutating func timerFired(
    _ timer: RawTimer, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    try forward(input: .timer(timer), &effects)
  }

  /// Forwards a completed sync.
  public mutating func journalSynced(
    _ position: JournalPosition, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    try forward(input: .synced(position), &effects)
  }

  /// Forwards a failed sync of the journal.
  public mutating func journalFailed(
    _ failure: JournalFailure, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) -> JournalFailureResponse {
    try forward(input: .syncFailed(failure, of: nil), &effects)
  }

  /// Forwards a completed sync of a file or of the directory.
  public mutating func fileSynced(
    _ sync: FileSync, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    try forward(input: .fileSynced(sync), &effects)
  }

  /// Forwards the failure of such a sync.
  public mutating func fileSyncFailed(
    _ sync: FileSync, with failure: JournalFailure, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) -> JournalFailureResponse {
    try forward(input: .syncFailed(failure, of: sync), &effects)
  }
}

extension StateMachine {
  /// The name of the timer with a raw value.
  public func name(ofRaw timer: RawTimer) -> String {
    Timer(rawValue: timer.rawValue).map(name(of:)) ?? "timer \(timer.rawValue)"
  }
}
