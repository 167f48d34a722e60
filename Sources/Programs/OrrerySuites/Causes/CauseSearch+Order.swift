import Determinism
import Exploration
import OrreryRunners
import ProtocolKit
import Supervisor

/// Finds the other test on which an order-dependent test depends.
extension CauseSearch {
  /// A cause names so many of the tests that are needed together.
  private static let mostNamed: Int = 3

  /// The pass for a run that needs no stall, and in which other tests than usual come before the failed one.
  mutating func causeInChangedOrder() -> FailureCause? {
    guard trial.choice.stalls?.isEmpty == true, !needsChance,
      trial.choice.varied.contains(where: \.changesEarlierTests)
    else { return nil }
    return causeInOrder()
  }

  /// Bisects the tests that run before the failed one; nil if the runner cannot select tests, or none is to blame.
  private mutating func causeInOrder() -> FailureCause? {
    guard let test = failure.unit, canSelect, let report = lab.reruns.report(of: trial) else {
      return nil
    }
    if attempt({ $0.choice.tests = [test.selector] }) { return causeOfFailureAlone(test) }
    let (whole, all): (ChangedRun, [TestName]) = (trial, Self.units(in: report))
    let after = { (others: [TestName]) -> ChangedRun in
      whole.with { $0.choice.tests = (others + [test]).map(\.selector) }
    }
    let earlier: [TestName] = all.prefix { $0 != test }
    // A parallel test of Go goes on after the later ones.
    let lists: [[TestName]] =
      lab.polluters.filter(earlier.contains).map { [$0] } + [earlier, all.filter { $0 != test }]
    guard let suspects = lists.first(where: { !$0.isEmpty && shows(after($0)) == true }) else {
      return nil
    }
    trial = after(suspects)
    let polluters: [TestName] = fewest(of: suspects, mayBeNone: false, in: after)
    guard !lab.reruns.isExhausted else { return nil }
    if lacksAnswer(to: after([])) { isInDoubt = true }
    lab.polluters += polluters.filter { !lab.polluters.contains($0) }
    return described(
      "it runs after " + Self.list(polluters), dependingOn: polluters, natively: polluters + [test])
  }

  /// As `causeInOrder`, for a failure in the usual order that the order of `passing` mends.
  mutating func causeInUsualOrder(mendedBy passing: ChangedRun) -> FailureCause? {
    guard let test = failure.unit, canSelect else { return nil }
    var alone: ChangedRun = passing
    alone.choice.tests = [test.selector]
    guard attempt({ $0.choice.tests = [test.selector] }), shows(alone) == false else {
      return causeInOrder()
    }
    return seedingWithOrder(of: test)
  }

  /// The cause of a test whose outcome depends on the order's seed even alone, where it has no order.
  private func seedingWithOrder(of test: TestName) -> FailureCause {
    var cause: FailureCause = described(
      "random numbers, which the runner seeds together with its order",
      as: [Variation.randomBytes.rawValue])
    cause.nativeCommand = nativeCommand(running: [test])
    return cause
  }

  /// Looks in the usual order for the test that sets up what the failed one needs.
  private mutating func causeOfFailureAlone(_ test: TestName) -> FailureCause {
    let unordered: ChangedRun = trial.with {
      $0.choice.varied.removeAll(where: \.changesEarlierTests)
    }
    if !attempt({ $0 = unordered }), !trial.choice.varied.contains(.focus) {
      if lacksAnswer(to: unordered) { isInDoubt = true }
      return seedingWithOrder(of: test)
    }
    let usual: ChangedRun = trial.with {
      $0.choice.varied.removeAll(where: \.changesEarlierTests)
      $0.choice.tests = lab.draws.variations.choice.tests
    }
    let earlier: [TestName] = Self.units(in: lab.reruns.report(of: usual) ?? .undecided)
      .prefix { $0 != test }
    let after = { (others: [TestName]) -> ChangedRun in
      usual.with { $0.choice.tests = (others + [test]).map(\.selector) }
    }
    let needed: [TestName] =
      !earlier.isEmpty && shows(after(earlier)) == false
      ? fewest(of: earlier, mayBeNone: false, failing: false, in: after) : []
    guard !needed.isEmpty else {
      return described(
        "it fails unless other tests have run before it", dependingOn: [], natively: [test])
    }
    return described(
      "it runs before \(Self.list(needed)), which it depends on", dependingOn: needed,
      natively: [test])
  }

  private func described(
    _ text: String, dependingOn others: [TestName], natively tests: [TestName]
  )
    -> FailureCause
  {
    let further: [Variation] = trial.choice.varied.filter { !$0.changesEarlierTests }
    let clauses: [String] = [text] + Self.clauses(of: lab.machine(of: trial), among: further)
    var cause: FailureCause = described(
      clauses.joined(separator: ", and "), as: ([.order] + further).map(\.rawValue))
    cause.test = others.count == 1 ? others[0].name : nil
    cause.nativeCommand = nativeCommand(running: tests)
    return cause
  }

  /// The tests that can be selected, each once, in the order of a run.
  private static func units(in report: RerunReport) -> [TestName] {
    var seen: Set<TestName> = []
    return report.tests.map(\.name.selectable).filter { seen.insert($0).inserted }
  }

  private static func list(_ tests: [TestName]) -> String {
    Sentence.list(tests.map(\.name), atMost: mostNamed)
  }
}

extension Variation {
  /// Whether it changes which tests run before another.
  var changesEarlierTests: Bool { self == .order || self == .focus }
}
