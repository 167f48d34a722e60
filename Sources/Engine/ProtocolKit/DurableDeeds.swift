/// Tells rules what a machine has done once that is on the disk, where no loss of power undoes it.
public struct DurableDeeds<Message: WireMessage>: Sendable {
  private var waiting: [(until: JournalPosition, deed: Message.Observation)] = []

  /// Creates a list of deeds that is empty.
  public init() {}

  /// Notes a deed that rests on everything written so far.
  public mutating func note(_ deed: Message.Observation, in effects: borrowing Effects<Message>) {
    waiting.append((until: effects.journalEnd, deed))
  }

  /// Learns what is on the disk now, and tells what that makes certain, in the order of noting.
  public mutating func tell(
    through position: JournalPosition, _ effects: inout Effects<Message>
  ) {
    while let first = waiting.first, first.until <= position {
      effects.observe(first.deed)
      waiting.removeFirst()
    }
  }
}
