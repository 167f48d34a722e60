/// Which faults a violation depends on: its seed rerun with and without them.
///
/// Removing a fault changes everything after it, so one passing run proves little. First, delta
/// debugging (Zeller and Hildebrandt 2002, section 3.2) removes the faults without which this very run
/// fails in the same way. Every other question is a sequential test (`Tally`) on pairs of *neighbours*:
/// runs that share a prefix, draw fresh randomness after it, and differ only in what is removed.
/// Order and limits are fixed, so the same finding always gives the same answer.
package struct Ablation: Codable, Hashable, Sendable {
  /// One thing that can be left out.
  package enum Item: Codable, Hashable, Sendable {
    /// The entry at this place of the fault plan.
    case fault(Int)
    /// A condition of links or clocks.
    case trouble(Trouble)
  }

  /// What a run shows in place of a violation.
  package enum Effect: Codable, Hashable, Sendable {
    /// The same property is violated in the same way by the same nodes at the same objects.
    case same
    /// Another violation comes about.
    case other(property: String, kind: String)
    /// Nothing is violated in time.
    case none
  }

  /// What a trouble does for the violation.
  package enum Role: String, Codable, Hashable, Sendable {
    /// The violation recurs with the fault, and shows in none of the compared runs without it.
    case needed
    /// Without it clearly fewer show the violation.
    case likelier
    /// Without it the violation shows too, and not clearly less often.
    case needless
    /// The difference is too small to tell it from chance.
    case unclear

    /// What follows from how often a violation shows with and without something, of so many tries each.
    package init(with: Int, without: Int, of tries: Int) {
      let shows = with + without
      // Both counts differ by more than two standard errors of what equal odds would give.
      let isClear =
        2 * tries * (with - without) * (with - without) > 4 * shows * (2 * tries - shows)
      if Self.isNeeded(recursWith: with * 2 > tries, mayShowWithout: without > 0) {
        self = .needed
      } else if with > without, isClear {
        self = .likelier
      } else {
        self = without > 0 && without + max(1, tries / 10) >= with ? .needless : .unclear
      }
    }
  }

  /// What came of leaving one thing out.
  ///
  /// A fault is left out of the run that lacks `together` already, a condition out of the whole run.
  package struct Trial: Codable, Hashable, Sendable {
    /// What was left out.
    package let item: Item
    /// What this run shows without it.
    package let effect: Effect
    /// The number of pairs of runs, one with it and one without.
    package let tries: Int
    /// In how many the violation shows with it.
    package let with: Int
    /// In how many it shows without it.
    package let without: Int
    /// In how many another violation, or none that could be decided, ends the run without it.
    package let masked: Int
    /// Whether some run outside these pairs shows the violation without it.
    package let hasCounterexample: Bool
    /// What follows from that.
    package let role: Role

    /// Creates the trial of an item from a sequential test.
    package init(item: Item, effect: Effect, tally: Tally) {
      self.item = item
      self.effect = effect
      (tries, with, without, masked) = (tally.tries, tally.with, tally.without, tally.masked)
      hasCounterexample = tally.hasCounterexample
      role = tally.role
    }

    /// Creates the trial of an item from the finding's own run, and one rerun of its seed.
    init(item: Item, exactEffect effect: Effect) {
      self.item = item
      self.effect = effect
      // A run that is undecided, or that another violation has ended, may hide this one.
      (tries, with, without, masked) = (1, 1, 0, effect == .none ? 0 : 1)
      hasCounterexample = false
      role = effect == .none ? .needed : .unclear
    }
  }

  /// Faults that can substitute for one another, and are therefore removed as one.
  package enum Group: Codable, Hashable, Sendable {
    /// Every fault of the plan whose kind has this name.
    case kind(String)
    /// A condition of links or clocks.
    case trouble(Trouble)
  }

  /// What came of a comparison that is not about one item.
  package struct Contrast: Codable, Hashable, Sendable {
    /// What was compared.
    package enum Scope: Codable, Hashable, Sendable {
      /// The whole run with and without every fault of a kind.
      case kind(String)
      /// The run with and without a condition of links from an instant on, in nanoseconds.
      case late(Trouble, sinceNanoseconds: UInt64)
      /// The run with no faults but those of a group, and with none.
      case only(Group)
      /// The whole run, and the run with no fault and no condition but latency jitter.
      case everything
    }

    /// What was compared.
    package let scope: Scope
    /// What this run shows without it.
    package let effect: Effect
    /// How often the violation shows with and without it.
    package let tally: Tally

    /// Creates the result of a comparison.
    package init(_ scope: Scope, effect: Effect, tally: Tally) {
      (self.scope, self.effect, self.tally) = (scope, effect, tally)
    }
  }

  /// How much re-running is allowed.
  package struct Limits: Hashable, Sendable {
    /// The number of runs.
    package var runs = 6_000
    /// The number of events of all runs together; the run that exceeds it is the last.
    ///
    /// A forked run counts its own events and, for copying and judging, a part of the shared ones.
    /// A finding of fewer than 1,200 events gets less, in proportion.
    package var events: UInt64 = 1_200_000

    /// Creates the usual limits.
    package init() {}
  }

  /// How many tries `withTogether` and `withoutTogether` are out of: the run and five neighbours.
  package static let tries = 6

  /// How many faults had ended before the story began without a trace, and were not left out singly.
  package internal(set) var earlierFaults: Int
  /// What was left out by itself: faults, the latest first, then conditions of links and clocks.
  package internal(set) var trials: [Trial] = []
  /// The comparisons of whole kinds, of parts of the run and of no fault at all; nil if none was made.
  package var contrasts: [Contrast]?
  /// What was left out all at once: the same violation came about.
  package internal(set) var together: [Item] = []
  /// In how many tries the violation shows without all of that at once, and without all that by
  /// itself is not needed either.
  package internal(set) var withoutTogether = 0
  /// In how many tries it shows with all of that; zero if that was not measured.
  package internal(set) var withTogether = 0
  /// What the limits left untried.
  package internal(set) var untried: [Item] = []
  /// How many runs it took.
  package internal(set) var runs = 0
  /// True if each trial is one rerun of the finding's own seed, as for external programs.
  package internal(set) var isExact: Bool?

  /// Creates the result of an ablation that has been made.
  package init(
    trials: [Trial], together: [Item] = [], withoutTogether: Int = 0, withTogether: Int = 0,
    earlierFaults: Int = 0, runs: Int = 0
  ) {
    self.trials = trials
    self.together = together
    self.withoutTogether = withoutTogether
    self.withTogether = withTogether
    self.earlierFaults = earlierFaults
    self.runs = runs
  }

  /// What was left out alone and has this role.
  package func items(_ role: Role) -> [Item] { trials.filter { $0.role == role }.map(\.item) }
}
