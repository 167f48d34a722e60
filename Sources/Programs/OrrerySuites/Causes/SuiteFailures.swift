package import Exploration
import OrreryRunners
import ProtocolKit
import Supervisor

/// Follows the runs of a campaign, tells flaky failures from those of load, and gives each flaky one its search.
///
/// A test is flaky only if a run within the tolerance has failed. All else is load, and gets no search.
///
/// A search begins as soon as one run has failed a test and another has passed it. What is still open when the runs
/// have ended is judged then, with all that they have shown.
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

  /// Receives causes by the signatures of their failures, as soon as they are found.
  package typealias Listener = ([(signature: String, cause: FailureCause)]) -> Void

  private typealias Flaky = (failure: SuiteFailure, starts: [ChangedRun])
  private typealias Found = (cause: FailureCause, stalls: Int, known: KnownCause?)

  /// So many failing seeds of each kind are kept for a finding, and so many seeds in all as passing ones.
  private static let (mostSeeds, mostRunsKept): (Int, Int) = (12, 64)
  /// The budget of one search, which is a third more than the longest that public suites have needed.
  static let rerunsPerSearch: Int = 100
  /// How many other failing seeds are searched for a cause with a single stall.
  private static let seedsForSingleStall: Int = 3
  /// How many overloaded seeds of a failure are run within the tolerance; unless it needs load, the first fails again.
  private static let seedsWithinTolerance: Int = 2

  /// How many failing seeds are run without their interrupted tests, before a failure is put down to those.
  private static let seedsWithoutInterruption: Int = 3

  private let draws: MachineDraws
  /// The lowest seeds in which each signature has shown, apart for the runs with and without overload.
  private var failing: [String: (usual: [UInt64], overloaded: [UInt64])] = [:]
  /// The signatures that have also shown in unknown seeds, and so cannot be shown to need long stalls.
  private var unaccounted: Set<String> = []
  /// The first decided runs.
  private var runs: [ObservedRun] = []
  /// The names of the tests in those, whose texts they share.
  private var names: Set<TestName> = []
  private var runCount: Int = 0
  /// How many runs have shown each signature.
  private var counts: [String: Int] = [:]
  /// The failures whose searches have not begun, in the order in which they came.
  private var waiting: [SuiteFailure] = []
  private var known: [KnownCause] = []
  /// The failures whose causes have several stalls, where another seed may need only one.
  private var tangled: [(failure: SuiteFailure, found: Found)] = []

  package init(drawnBy draws: MachineDraws) { self.draws = draws }

  /// Takes note of the failures of the earlier runs of a resumed campaign, of which only one seed each is known.
  package mutating func resume(from result: CampaignResult) {
    for group in result.groups {
      note(group.example.seed, of: group.example.signature)
      if group.count > 1 { unaccounted.insert(group.example.signature) }
    }
  }

  /// Takes note of a run; runs must be added in the order of the campaign, whichever has ended first.
  package mutating func add(_ run: ObservedRun) {
    runCount += 1
    for failure in run.failures {
      if counts[failure.signature] == nil { waiting.append(failure) }
      counts[failure.signature, default: 0] += 1
      note(run.seed, of: failure.signature)
    }
    guard run.isDecided, runs.count < Self.mostRunsKept else { return }
    var kept: ObservedRun = run
    kept.failures = []
    kept.order = run.order.map { names.insert($0).memberAfterInsert }
    kept.unpassed = Set(run.unpassed.map { names.insert($0).memberAfterInsert })
    runs.append(kept)
  }

  private mutating func note(_ seed: UInt64, of signature: String) {
    var seeds: (usual: [UInt64], overloaded: [UInt64]) = failing[signature] ?? ([], [])
    let adding = { (others: [UInt64]) in Array(Set(others + [seed]).sorted().prefix(Self.mostSeeds))
    }
    if isOverloaded(seed) {
      seeds.overloaded = adding(seeds.overloaded)
    } else {
      seeds.usual = adding(seeds.usual)
    }
    failing[signature] = seeds
  }

  /// Whether a test has so far failed only in runs whose stalls exceed the tolerance; `later` were not added yet.
  package func mayBeSensitiveToLoad(_ group: CampaignResult.Group, with later: [ObservedRun])
    -> Bool
  {
    let signature: String = group.example.signature
    let seeds: [UInt64] = later.filter { $0.signatures.contains(signature) }
      .map(\.seed)
    return (failing[signature].map(\.usual.isEmpty) ?? !seeds.isEmpty)
      && seeds.allSatisfy(isOverloaded) && group.example.property == Finding.testProperty
  }

  private func isOverloaded(_ seed: UInt64) -> Bool {
    draws.round(of: seed).isOverloaded && draws.variations.choice.stalls == nil
  }

  /// The failures of tests that have no cause yet, and that some run may be without.
  ///
  /// `constant` has the signatures of the tests that never passed, and `runs` is the number of runs that count.
  package func unexplained(in result: CampaignResult, constant: Set<String>, runs: Int)
    -> [SuiteFailure]
  {
    result.groups.filter { group in
      let finding: Finding = group.example
      guard group.awaitsCause, failing[finding.signature] != nil else { return false }
      // The tests have passed without faults, however often they fail with them.
      if finding.subject?.test?.verdict != nil { return true }
      let failsWhenCalm: Bool =
        failing[finding.signature]?.usual.contains { draws.round(of: $0).isCalm } == true
      return !failsWhenCalm || group.count < runs && !constant.contains(finding.signature)
    }.map(SuiteFailure.init)
  }

  /// Decides which failures are flaky; nil if the reruns for that were cut off.
  package func judge(_ failures: [SuiteFailure], in lab: CauseLab) -> [Judged]? {
    lab.runs = max(lab.runs, runCount)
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
    guard usual.isEmpty else { return standing(of: failure, from: usual.map(lab.run), in: lab) }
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

  /// A test may fail from the data that an interrupted one has left, so it must also fail with no test interrupted.
  ///
  /// That is a run with only its own fault, or with only those of the tests that have passed: what a service does wrong
  /// there may show later.
  private func standing(of failure: SuiteFailure, from starts: [ChangedRun], in lab: CauseLab)
    -> Standing
  {
    guard failure.test?.followsInterruption == true, lab.command.faults == .aimed,
      let name = failure.unit?.name
    else { return .flaky(starts) }
    var isOpen: Bool = false
    for (place, start) in starts.prefix(Self.seedsWithoutInterruption).enumerated() {
      let faulted: [RerunReport.Test] =
        lab.reruns.report(of: start)?.tests.filter { $0.fault != nil } ?? []
      let earlier: [String] = faulted.prefix { $0.name.selectable.name != name }.filter {
        $0.status == .passed
      }
      .map(\.name.selectable.name)
      for tests in [[name], earlier] where !tests.isEmpty {
        let answer: RerunAnswer? = lab.reruns.report(
          of: start.with { $0.choice.faultedTests = tests })?
          .answer(about: failure)
        if answer == .sameFailure { return .flaky(Array(starts[place...])) }
        isOpen = isOpen || answer ?? .undecided == .undecided
      }
    }
    var cause: FailureCause = FailureCause(
      isOpen
        ? "unknown; it follows a test that a fault has interrupted"
        : "the data of a test that a fault has interrupted",
      kinds: isOpen ? [] : [FailureCause.faultKind], seed: starts[0].seed)
    (cause.isOfLeftovers, cause.isUndecided) = isOpen ? (nil, true) : (true, nil)
    return .settled(cause)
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

  /// Searches for the causes of the failures that the runs so far have shown to be flaky, if `isOpen` accepts them.
  ///
  /// It tells only causes that later runs cannot overturn.
  package mutating func explainNewFailures(
    where isOpen: (_ signature: String) -> Bool, in lab: CauseLab, telling tell: Listener
  ) {
    let ripe: [SuiteFailure] = waiting.filter { failure in
      failing[failure.signature]?.usual.isEmpty == false && runs.contains { $0.passes(failure) }
    }
    guard !ripe.isEmpty else { return }
    let signatures: Set<String> = Set(ripe.map(\.signature))
    waiting.removeAll { signatures.contains($0.signature) }
    lab.runs = max(lab.runs, runCount)
    let flaky: [Flaky] = ripe.filter { isOpen($0.signature) }.compactMap { failure in
      var failure: SuiteFailure = failure
      failure.count = counts[failure.signature] ?? 1
      lab.reruns.beginSearch(allowing: .max)
      guard
        case .flaky(let starts) = standing(
          of: failure, from: usualRuns(of: failure, in: lab), in: lab)
      else { return nil }
      return (failure, starts)
    }
    explain(flaky, isFinal: false, in: lab, telling: tell)
  }

  /// Gives every judged failure a cause, once the runs have ended.
  package mutating func explain(_ judged: [Judged], in lab: CauseLab, telling tell: Listener) {
    var flaky: [Flaky] = []
    for each in judged {
      switch each.standing {
      case .flaky(let starts): flaky.append((each.failure, starts))
      case .settled(let cause): tell([(each.failure.signature, cause)])
      }
    }
    explain(flaky, isFinal: true, in: lab, telling: tell)
    // Only the time that is left goes to second tries.
    for (failure, first) in exchange(&tangled, with: []) {
      let cause: FailureCause = simplest(
        after: first, of: failure, from: usualRuns(of: failure, in: lab), in: lab)
      if cause != first.cause { tell([(failure.signature, cause)]) }
    }
  }

  private func usualRuns(of failure: SuiteFailure, in lab: CauseLab) -> [ChangedRun] {
    (failing[failure.signature]?.usual ?? []).map(lab.run)
  }

  /// Tries each known cause on all failures that are left, before the next one gets a search of its own.
  private mutating func explain(
    _ flaky: [Flaky], isFinal: Bool, in lab: CauseLab, telling tell: Listener
  ) {
    var (left, tried): ([Flaky], Int) = (flaky, 0)
    while !left.isEmpty {
      guard tried == known.count else {
        let searches: [CauseSearch] = left.filter { known[tried].fits($0.starts) }.map {
          CauseSearch(for: $0.failure, failingIn: $0.starts, passingIn: [], in: lab)
        }
        lab.reruns.beginSearch(allowing: Self.rerunsPerSearch)
        let shared: [String: FailureCause] = known[tried].causes(of: searches, in: lab)
        let signatures: [String] = left.map(\.failure.signature)
        tell(signatures.compactMap { signature in shared[signature].map { (signature, $0) } })
        left.removeAll { shared[$0.failure.signature] != nil }
        tried += 1
        continue
      }
      let (failure, starts): Flaky = left.removeFirst()
      var found: Found =
        isFinal
        ? cause(of: failure, from: starts, in: lab) : search(for: failure, from: starts, in: lab)
      let isSure: Bool =
        !found.cause.kinds.isEmpty && !found.cause.isBeyondTolerance
        && lab.reruns.shortage != .time
      guard isFinal || isSure else { continue }
      if unaccounted.contains(failure.signature) { found.cause.isBeyondTolerance = false }
      if let cause = found.known { known.append(cause) }
      if found.stalls > 1 { tangled.append((failure, found)) }
      tell([(failure.signature, found.cause)])
    }
  }

  private func search(for failure: SuiteFailure, from starts: [ChangedRun], in lab: CauseLab)
    -> Found
  {
    lab.reruns.beginSearch(allowing: Self.rerunsPerSearch)
    var search: CauseSearch = CauseSearch(
      for: failure, failingIn: starts, passingIn: runs.filter { $0.passes(failure) }, in: lab)
    let cause: FailureCause = search.run()
    return (cause, search.stallsInCause, KnownCause(cause, foundBy: search))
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
