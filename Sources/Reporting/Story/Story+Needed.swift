public import Exploration

extension Story {
  /// Which troubles made the difference, tested by running the seed and its neighbours without them.
  public struct Needed: Codable, Hashable, Sendable {
    /// What came of leaving out one trouble alone.
    public struct Trial: Codable, Hashable, Sendable {
      /// The trouble.
      public var text: String
      /// What it does for the violation.
      public var role: Ablation.Role
      /// In how many of the tries the violation shows with it.
      public var with: Int
      /// In how many it shows without it.
      public var without: Int
      /// What this seed shows in place of the violation, if it shows something.
      public var instead: String?
    }

    /// How many tries each count is out of: the seed itself and its neighbours.
    public var tries: Int
    /// What was left out alone.
    public var alone: [Trial]
    /// What was left out all at once, and the violation shows.
    public var together: [String]
    /// In how many of the tries it shows without all of these.
    public var without_together: Int
    /// In how many it shows with them.
    public var with_together: Int
    /// How many troubles were not tried for want of time.
    public var untried: Int
    /// How many earlier faults were left as they were.
    public var earlier_faults: Int
    /// How many runs were made.
    public var runs: Int
  }
}

extension Story.Needed {
  /// The trials as records for other programs.
  var records: [[String]] {
    alone.map { [$0.role.rawValue, "\($0.without)/\(tries) \($0.with)/\(tries)", $0.text] }
      + together.map { ["together", "", $0] }
  }
}
