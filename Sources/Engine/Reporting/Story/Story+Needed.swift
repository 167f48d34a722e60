public import Exploration

extension Story {
  /// Which faults the violation depends on, tested by rerunning the seed with and without them.
  public struct Needed: Codable, Hashable, Sendable {
    /// What came of comparing reruns with and without a fault, a kind of fault or a condition.
    public struct Trial: Codable, Hashable, Sendable {
      /// What was removed.
      public var text: String
      /// What it does for the violation.
      public var role: Ablation.Role
      /// The number of pairs of reruns.
      public var tries: Int
      /// In how many the violation shows with it.
      public var with: Int
      /// In how many it shows without it.
      public var without: Int
      /// In how many another violation ends the rerun without it.
      public var masked: Int
      /// What this seed shows in place of the violation, if it shows something.
      public var instead: String?
      /// True if all other faults were removed on both sides: it is sufficient, and has substitutes.
      public var is_only_fault: Bool?

      /// The role in a word or two.
      public var verdict: String {
        switch role {
        case .needed: is_only_fault == true ? "sufficient" : "needed"
        case .likelier: "contributes"
        case .needless: "not needed"
        case .unclear: "undecided"
        }
      }
    }

    /// How many tries `with_together` and `without_together` are out of.
    public var tries: Int
    /// The faults and conditions that were removed one at a time, decided or not.
    public var alone: [Trial]
    /// The faults that were removed all at once, and this run still fails in the same way.
    public var together: [String]
    /// In how many of the tries it shows without these and all that is not needed alone.
    public var without_together: Int
    /// In how many it shows with them; zero if that was not measured.
    public var with_together: Int
    /// How many faults and conditions the limits left untested.
    public var untried: Int
    /// How many faults had ended before the story and were not tested singly.
    public var earlier_faults: Int
    /// How many runs were made.
    public var runs: Int
    /// True if each trial is one rerun of the failing seed, as for external programs; otherwise null.
    public var is_exact: Bool?
    /// The rows to print: what the violation was shown to depend on, the most specific first.
    public var decided: [Trial]
    /// All the rest in one line, with what runs without any fault show; may be empty.
    public var summary: String
    /// Whether a fault or a kind of fault is blamed, or some run without any fault shows the violation.
    ///
    /// Latency jitter is no fault, and "some fault is needed" names none.
    public var names_cause: Bool
  }
}

extension Story.Needed {
  /// The counts of a trial in words.
  public func evidence(of trial: Trial) -> String {
    guard is_exact != true else {
      return "the same seed passes without it" + (together.isEmpty ? "" : " and those not needed")
    }
    // Without this, counts such as 16 and 0 would read as "needed".
    let isRefuted = trial.role == .likelier && trial.without == 0
    let counts =
      "reproduced in \(trial.with) of \(trial.tries) reruns with it, \(trial.without) without"
      + (isRefuted ? ", but another run fails without it" : "")
    guard trial.masked > 0, trial.masked * 4 >= trial.tries else { return counts }
    return "\(counts) (\(trial.masked) of those hit another violation)"
  }

  /// The trials as records for other programs.
  var records: [[String]] {
    let rows = (alone + decided.filter { !alone.contains($0) }).map { trial in
      let counts = "\(trial.without)/\(trial.tries) \(trial.with)/\(trial.tries)"
      return [trial.role.rawValue, counts, trial.text]
    }
    return rows + together.map { ["together", "", $0] }
      + (summary.isEmpty ? [] : [["needed-summary", "", summary]])
  }
}
