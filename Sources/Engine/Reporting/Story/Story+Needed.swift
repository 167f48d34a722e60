package import Exploration

extension Story {
  /// Which faults the violation depends on, tested by rerunning the seed with and without them.
  package struct Needed: Codable, Hashable, Sendable {
    /// What came of comparing reruns with and without a fault, a kind of fault or a condition.
    package struct Trial: Codable, Hashable, Sendable {
      /// What was removed.
      package var text: String
      /// What it does for the violation.
      package var role: Ablation.Role
      /// The number of pairs of reruns.
      package var tries: Int
      /// In how many the violation shows with it.
      package var with: Int
      /// In how many it shows without it.
      package var without: Int
      /// In how many another violation ends the rerun without it.
      package var masked: Int
      /// What this seed shows in place of the violation, if it shows something.
      package var instead: String?
      /// True if all other faults were removed on both sides: it is sufficient, and has substitutes.
      package var is_only_fault: Bool?

      /// The role in a word or two.
      package var verdict: String {
        switch role {
        case .needed: is_only_fault == true ? "sufficient" : "needed"
        case .likelier: "contributes"
        case .needless: "not needed"
        case .unclear: "undecided"
        }
      }
    }

    /// How many tries `with_together` and `without_together` are out of.
    package var tries: Int
    /// The faults and conditions that were removed one at a time, decided or not.
    package var alone: [Trial]
    /// The faults that were removed all at once, and this run still fails in the same way.
    package var together: [String]
    /// In how many of the tries it shows without these and all that is not needed alone.
    package var without_together: Int
    /// In how many it shows with them; zero if that was not measured.
    package var with_together: Int
    /// How many faults and conditions the limits left untested.
    package var untried: Int
    /// How many faults had ended before the story and were not tested singly.
    package var earlier_faults: Int
    /// How many runs were made.
    package var runs: Int
    /// True if each trial is one rerun of the failing seed, as for external programs; otherwise null.
    package var is_exact: Bool?
    /// The rows to print: what the violation was shown to depend on, the most specific first.
    package var decided: [Trial]
    /// All the rest in one line, with what runs without any fault show; may be empty.
    package var summary: String
    /// Whether a fault or a kind of fault is blamed, or some run without any fault shows the violation.
    ///
    /// Latency jitter is no fault, and "some fault is needed" names none.
    package var names_cause: Bool
  }
}

extension Story.Needed {
  /// The counts of a trial in words.
  package func evidence(of trial: Trial) -> String {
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
