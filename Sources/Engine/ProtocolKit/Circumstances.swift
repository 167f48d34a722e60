public import Determinism

/// What a handler may know when it begins.
public struct Circumstances: Sendable {
  /// The node that handles an input.
  public let node: NodeID
  /// Its monotonic clock.
  public let now: LocalTime
  /// Its wall clock.
  public let wallClock: LocalTime
  /// The end of its journal.
  public let journalEnd: JournalPosition
  /// The choices it has made so far.
  public let choiceCount: UInt64
  /// The number of operations in the history.
  public let operationCount: Int
  /// The source of its choices.
  public let randomness: Randomness

  /// Creates the circumstances of one input.
  public init(
    node: NodeID, now: LocalTime, wallClock: LocalTime, journalEnd: JournalPosition,
    choiceCount: UInt64, operationCount: Int, randomness: Randomness
  ) {
    self.node = node
    self.now = now
    self.wallClock = wallClock
    self.journalEnd = journalEnd
    self.choiceCount = choiceCount
    self.operationCount = operationCount
    self.randomness = randomness
  }
}
