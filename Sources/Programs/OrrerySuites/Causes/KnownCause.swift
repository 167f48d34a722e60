import Exploration
import OrreryRunners
import ProtocolKit
import Supervisor

/// A confirmed cause that other failures may share: a single variation, or an earlier test.
struct KnownCause {
  private let cause: FailureCause
  /// The run that has shown it.
  private let run: ChangedRun
  private let polluters: [TestName]

  /// Returns nil if the cause that a search has found belongs to one test, as a stall does.
  init?(_ cause: FailureCause, foundBy search: CauseSearch) {
    let choice: VariationChoice = search.trial.choice
    let isOfEarlierTest: Bool =
      !search.polluters.isEmpty && cause.kinds == [Variation.order.rawValue]
    let isOfVariation: Bool =
      choice.varied.count == 1 && !choice.varied[0].changesEarlierTests
      && cause.kinds == choice.varied.map(\.rawValue) && !search.isSeededFromClock
    guard choice.stalls?.isEmpty == true, !search.isInDoubt, !search.lab.reruns.isExhausted,
      isOfEarlierTest || isOfVariation
    else { return nil }
    (self.cause, run, polluters) = (cause, search.trial, search.polluters)
  }

  /// Whether a failure may have this cause, by the runs that show it.
  func fits(_ failing: [ChangedRun]) -> Bool {
    let varied: [Variation] = run.choice.varied
    guard failing.allSatisfy({ varied.allSatisfy($0.choice.varied.contains) }) else { return false }
    // Another seed has another order, and other random numbers.
    return failing.contains { $0.seed == run.seed }
      || polluters.isEmpty && !varied.contains(where: \.isRandomSource)
  }

  /// The causes of the failures that show with this cause and pass without it, which takes two reruns for all of them.
  func causes(of searches: [CauseSearch], in lab: CauseLab) -> [String: FailureCause] {
    guard !searches.isEmpty else { return [:] }
    let units: [TestName] = Set(searches.compactMap(\.failure.unit)).sorted()
    // The name of a run lists only a few tests, and a replay must be the run that was made.
    let selects: Bool =
      !polluters.isEmpty
      || units.count <= RunName.mostListed && searches.allSatisfy { $0.failure.unit != nil }
        && lab.command.canSelect(under: .usual)
    let tests: [String] = selects ? units.map(\.selector) : lab.draws.variations.choice.tests
    let with: ChangedRun = run.with { $0.choice.tests = polluters.map(\.selector) + tests }
    let without: ChangedRun = run.with {
      $0.choice.tests = tests
      if polluters.isEmpty { $0.choice.varied = [] }
    }
    var found: [String: FailureCause] = [:]
    for var search in searches where search.shows(with, before: [without]) == true {
      guard lab.reruns.report(of: without)?.answer(about: search.failure) == .passed else {
        continue
      }
      search.trial = with
      var own: FailureCause = search.described(cause.text, as: cause.kinds)
      own.test = cause.test
      own.nativeCommand = search.nativeCommand(running: polluters.isEmpty ? [] : polluters + units)
      found[search.failure.signature] = own
    }
    return found
  }
}
