public import Determinism

/// What clients saw: every operation with the total order of invocations and completions.
public struct History: Sendable {
  /// The operations in order of invocation.
  public internal(set) var operations: ChunkedLog<Operation> = []

  /// The number of events (invocations and completions) so far.
  public private(set) var eventCount = 0

  /// The first invocation of the test's final phase, by its place in the order of events; nil if none is marked.
  package var finalEvent: Int?

  /// Creates an empty history.
  public init() {}

  /// Records that a client asked for something, and returns the operation to complete later.
  public mutating func invoke(_ invocation: Invocation, at time: Instant? = nil) -> OperationID {
    operations.append(
      Operation(invocation: invocation, invokedAt: eventCount, invocationTime: time))
    eventCount += 1
    return OperationID(operations.count - 1)
  }

  /// Records how an operation ended.
  ///
  /// An operation ends once; ending it again is a bug in the caller and traps.
  public mutating func complete(
    _ id: OperationID, as completion: Completion, at time: Instant? = nil,
    partialResult: Value = .none
  ) {
    let event = eventCount
    // One access: a page of operations is checked for other owners each time.
    operations[id.position].end(completion, event: event, time: time, partialResult: partialResult)
    eventCount += 1
  }
}

extension Operation {
  fileprivate mutating func end(
    _ completion: Completion, event: Int, time: Instant?, partialResult: Value
  ) {
    precondition(completedAt == nil, "an operation ends once")
    self.completion = completion
    self.partialResult = partialResult
    completedAt = event
    completionTime = time
  }
}
