package import Exploration
import ProtocolKit
import Supervisor

/// Follows the runs of a campaign, tells flaky failures from those of load, and gives each flaky one its search.
///
/// A test is flaky only if a run within the tolerance has failed. All else is load, and gets no search.
package struct SuiteFailures {
  /// What is known about a failure before its cause is searched for.
  package struct Judged {
    let failure: SuiteFailure
    let standing: Standing
  }

  enum Standing {
    /// The search begins with these failing runs.
    case flaky([ChangedRun])
    /// There is nothing to search for.
    case settled(FailureCause)
  }

  private typealias Found = (cause: FailureCause, stalls: Int)

  /// So many failing seeds of each kind are kept for a finding, and so many seeds in all as passing ones.
  private static let (mostSeeds, mostRunsKept): (Int, Int) = (12, 64)
  /// The budget of one search, which is a third more than the longest that public suites have needed.
  static let rerunsPerSearch: Int = 100
  /// The number of reruns that usually tell whether a failure needs stalls, or which variation.
  private static let roughReruns: Int = 3
  /// How many other failing seeds are searched for a cause with a single stall.
  private static let seedsForSingleStall: Int = 3
  /// How many overloaded seeds of a failure are run within the tolerance; unless it needs load, the first fails again.
  private static let seedsWithinTolerance: Int = 2

  private let draws: MachineDraws
  /// The lowest seeds in which each signature has shown, apart for the runs with and without overload.
  private var failing: [String: (usual: [UInt64], overloaded: [UInt64])] = [:]
  /// The signatures that have also shown in unknown seeds, and so cannot be shown to need long stalls.
  private var unaccounted: Set<String> = []
  /// The decided runs with the lowest seeds, each with its signatures.
  private var runs: [(seed: UInt64, signatures: Set<String>)] = []

  package init(drawnBy draws: MachineDraws) { self.draws = draws }

  /// Takes note of the failures of the earlier runs of a resumed campaign, of which only one seed each is known.
  package mutating func resume(from result: CampaignResult) {
    for group in result.groups {
      note(group.example.seed, of: group.example.signature)
      if group.count > 1 { unaccounted.insert(group.example.signature) }
    }
  }

  /// Takes note of a run; the order in which runs are added decides nothing.
  package mutating func add(_ seed: UInt64, showing signatures: [String], isDecided: Bool) {
    for signature in signatures { note(seed, of: signature) }
    guard isDecided else { return }
    runs.insert((seed, Set(signatures)), at: runs.firstIndex { $0.seed > seed } ?? runs.count)
    if runs.count > Self.mostRunsKept { runs.removeLast() }
  }

  private mutating func note(_ seed: UInt64, of signature: String) {
    var seeds: (usual: [UInt64], overloaded: [UInt64]) = failing[signature] ?? ([], [])
    let adding = { (others: [UInt64]) in Array(Set(others + [seed]).sorted().prefix(Self.mostSeeds))
    }
    if draws.round(of: seed).isOverloaded, draws.variations.choice.stalls == nil {
      seeds.overloaded = adding(seeds.overloaded)
    } else {
      seeds.usual = adding(seeds.usual)
    }
    failing[signature] = seeds
  }

  /// Whether a test has so far failed only in runs whose stalls exceed the tolerance.
  package func mayBeSensitiveToLoad(_ group: CampaignResult.Group) -> Bool {
    failing[group.example.signature]?.usual.isEmpty == true
      && group.example.property == Finding.testProperty
  }

  /// The failures of tests that have no cause yet, and that some run may be without.
  ///
  /// `constant` has the signatures of the tests that never passed, and `runs` is the number of runs that count.
  package func unexplained(in result: CampaignResult, constant: Set<String>, runs: Int)
    -> [SuiteFailure]
  {
    result.groups.filter { group in
      let finding: Finding = group.example
      guard group.cause == nil || group.cause?.isUndecided == true,
        finding.property == Finding.testProperty, finding.replayObstacle == nil,
        failing[finding.signature] != nil
      else { return false }
      // The tests have passed without faults, however often they fail with them.
      if finding.subject?.test?.verdict != nil { return true }
      let failsWhenCalm: Bool =
        failing[finding.signature]?.usual.contains { draws.round(of: $0).isCalm } == true
      return !failsWhenCalm || group.count < runs && !constant.contains(finding.signature)
    }.map(SuiteFailure.init)
  }

  /// Decides which failures are flaky; nil if the reruns for that were cut off.
  package func judge(_ failures: [SuiteFailure], in lab: CauseLab) -> [Judged]? {
    lab.reruns.beginSearch(allowing: .max)
    let judged: [Judged] = failures.map { Judged(failure: $0, standing: standing(of: $0, in: lab)) }
    return lab.reruns.isExhausted ? nil : judged
  }

  /// Whether a failure is flaky.
  ///
  /// An overloaded run also has variations that no other run may have had, such as a leap day. So it is made once
  /// within the tolerance, which serves all of its failures.
  private func standing(of failure: SuiteFailure, in lab: CauseLab) -> Standing {
    let (usual, overloaded): ([UInt64], [UInt64]) = failing[failure.signature] ?? ([], [])
    guard usual.isEmpty else { return .flaky(usual.map(lab.run)) }
    precondition(!overloaded.isEmpty, "every failure comes from a run that was added")
    let originals: [ChangedRun] = overloaded.prefix(Self.seedsWithinTolerance).map(lab.run)
    let lighter: [ChangedRun] = originals.map { $0.with { $0.choice.allowsOverload = false } }
    let answer = { (run: ChangedRun) in lab.reruns.report(of: run)?.answer(about: failure) }
    if let run = lab.reruns.first(of: lighter, where: { $0.signatures.contains(failure.signature) })
    {
      return .flaky([run])
    }
    // Shorter stalls also move the faults, so they cannot clear a failure that needs those.
    if lab.command.faults != .none, answer(lab.withoutFaults(originals[0])) != .sameFailure {
      return .flaky([originals[0]])
    }
    let isOpen: Bool =
      unaccounted.contains(failure.signature) || lighter.allSatisfy { answer($0) == .undecided }
    return .settled(Self.load(in: overloaded[0], isOpen: isOpen, in: lab))
  }

  private static func load(in seed: UInt64, isOpen: Bool, in lab: CauseLab) -> FailureCause {
    let stalls: String = "stalls beyond the tolerance of \(StallLengths.words(for: lab.tolerance))"
    var cause: FailureCause =
      isOpen
      ? FailureCause("unknown; it is open whether it needs \(stalls)", kinds: [], seed: seed)
      : FailureCause(
        "load; it has failed only under \(stalls)", kinds: [FailureCause.stallKind], seed: seed)
    (cause.isBeyondTolerance, cause.isUndecided) = (!isOpen, isOpen ? true : nil)
    return cause
  }

  /// Finds the causes, in the same order.
  package func causes(of judged: [Judged], in lab: CauseLab) -> [(
    signature: String, cause: FailureCause
  )] {
    // The first failure gets its whole cause, and then each gets a rough one, in case the time runs out.
    var allowance: Int = Self.rerunsPerSearch
    for each in judged {
      guard case .flaky(let starts) = each.standing else { continue }
      let reruns: Int = exchange(&allowance, with: Self.roughReruns)
      _ = search(for: each.failure, from: starts, allowing: reruns, in: lab)
    }
    let found: [Found] = judged.map { each in
      switch each.standing {
      case .flaky(let starts): cause(of: each.failure, from: starts, in: lab)
      case .settled(let cause): (cause, 0)
      }
    }
    // Only the time that is left goes to second tries.
    return zip(judged, found).map { each, first in
      let signature: String = each.failure.signature
      guard case .flaky(let starts) = each.standing else { return (signature, first.cause) }
      var cause: FailureCause = simplest(after: first, of: each.failure, from: starts, in: lab)
      if unaccounted.contains(signature) { cause.isBeyondTolerance = false }
      return (signature, cause)
    }
  }

  private func search(
    for failure: SuiteFailure, from starts: [ChangedRun],
    allowing reruns: Int = Self.rerunsPerSearch, in lab: CauseLab
  ) -> Found {
    let passing: [UInt64] = runs.filter { !$0.signatures.contains(failure.signature) }.map(\.seed)
    lab.reruns.beginSearch(allowing: reruns)
    var search: CauseSearch = CauseSearch(
      for: failure, failingIn: starts, passingIn: passing, in: lab)
    let cause: FailureCause = search.run()
    return (cause, search.stallsInCause)
  }

  /// One seed may need long stalls where another needs none, so a test is only sensitive to load if all of them agree.
  ///
  /// A usual run can have such stalls if its runner does not say where tests begin.
  private func cause(of failure: SuiteFailure, from starts: [ChangedRun], in lab: CauseLab) -> Found
  {
    var found: Found = search(for: failure, from: starts, in: lab)
    for first in starts.indices.dropFirst() where found.cause.isBeyondTolerance {
      let other: Found = search(for: failure, from: Array(starts[first...]), in: lab)
      if other.cause.stall ?? 0 < found.cause.stall ?? 0 { found = other }
    }
    return found
  }

  /// Searches from later seeds while the cause has several stalls, since only a single one shows where a race is.
  ///
  /// It never moves the cause across the tolerance, which would change the verdict.
  private func simplest(
    after first: Found, of failure: SuiteFailure, from starts: [ChangedRun], in lab: CauseLab
  ) -> FailureCause {
    guard !first.cause.isBeyondTolerance else { return first.cause }
    var best: Found = first
    for start in starts.indices.dropFirst().prefix(Self.seedsForSingleStall) where best.stalls > 1 {
      let other: Found = search(for: failure, from: Array(starts[start...]), in: lab)
      if lab.reruns.isExhausted { break }
      if (1..<best.stalls).contains(other.stalls), !other.cause.isBeyondTolerance { best = other }
    }
    return best.cause
  }
}
