public import Determinism
public import Simulation

/// An event of a run at which other runs part from it: from there on they are futures that it could have had.
public struct Turn: Codable, Hashable, Sendable {
  /// The event; everything before it is as it was.
  public let event: EventID
  /// Whether it does not happen: a message is lost, a timer never fires, a fault never begins.
  public let isSkipped: Bool
  /// How many futures are tried.
  ///
  /// The first keeps the chance of the run, in all others chance is drawn anew.
  public let count: Int
  /// Until when they run; nil for their end.
  public let horizon: Instant?

  /// Creates a turn at an event.
  public init(at event: EventID, isSkipped: Bool, futures count: Int, until horizon: Instant?) {
    precondition(count > 0, "a turn has a future")
    self.event = event
    self.isSkipped = isSkipped
    self.count = count
    self.horizon = horizon
  }
}

extension Experiment {
  /// In how many futures of a finding's run the same property is violated in the same way.
  package func count(of finding: Finding, from turn: Turn) -> Int {
    let outcomes: [Outcome] =
      rerun.map { rerun in
        (0..<UInt64(turn.count)).compactMap { rerun(Rerun(future: $0, from: turn)) }
      }
      ?? futures(seed: finding.seed, from: turn).map(\.outcome)
    return outcomes.count { $0.finding?.shows(finding.property, by: finding.kind) ?? false }
  }
}
