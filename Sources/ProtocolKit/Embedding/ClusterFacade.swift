/// A `Facade` that passes on every input, syncs of files and failed syncs too.
public protocol ClusterFacade: Facade {
  /// Passes an input to the cluster inside, usually with its `handle(input:_:)`.
  @discardableResult
  mutating func forward(
    input: MachineInput<Message>, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) -> JournalFailureResponse
}

extension ClusterFacade {
  /// Forwards a start, a message, a timer or a completed sync of the journal.
  @inline(__always)
  public mutating func forward(
    _ input: NodeInput<Message>, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    switch input {
    case .start: try forward(input: .start, &effects)
    case .message(let message, let sender):
      try forward(input: .message(message, from: sender), &effects)
    case .timer(let timer): try forward(input: .timer(timer), &effects)
    case .synced(let position): try forward(input: .synced(position), &effects)
    }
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
