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
    try forward(input: input.machineInput, &effects)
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
