import Determinism
import Exploration
import OrreryRunners
import OrreryServers
import ProtocolKit
import Supervisor
import Terminal

/// Finds the other test on which an order-dependent test depends.
extension CauseSearch {
  /// A cause names so many of the tests that are needed together.
  private static let mostNamed: Int = 3

  /// Bisects the tests that run before the failed one; nil if the runner cannot select tests, or none is to blame.
  mutating func causeInOrder() -> FailureCause? {
    guard let test, canSelect, let all = lab.reruns[trial].map({ Self.units(in: $0.tests) }) else {
      return nil
    }
    if attempt({ $0.choice.tests = [test.selector] }) { return causeOfFailureAlone(test) }
    var copy: CauseSearch = self
    let fails = { (others: [TestName]) -> Bool in
      copy.attempt { $0.choice.tests = (others + [test]).map(\.selector) }
    }
    let earlier: [TestName] = all.prefix { $0 != test }
    // A parallel test of Go goes on after the later ones.
    let lists: [[TestName]] =
      lab.polluters.filter(earlier.contains).map { [$0] } + [earlier, all.filter { $0 != test }]
    guard let suspects = lists.first(where: { !$0.isEmpty && fails($0) }) else { return nil }
    let polluters: [TestName] = fewest(of: suspects, mayBeNone: false, where: fails)
    trial = copy.trial
    guard !lab.reruns.isExhausted else { return nil }
    lab.polluters += polluters.filter { !lab.polluters.contains($0) }
    return described(
      "it runs after " + Self.list(polluters), dependingOn: polluters, natively: polluters + [test])
  }

  /// As `causeInOrder`, for a failure in the usual order that the order of `passing` mends.
  mutating func causeInUsualOrder(mendedBy passing: Trial) -> FailureCause? {
    guard let test, canSelect else { return nil }
    var alone: Trial = passing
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
    if !attempt({ $0.choice.varied.removeAll(where: \.changesEarlierTests) }),
      !lab.reruns.isExhausted, !trial.choice.varied.contains(.focus)
    {
      return seedingWithOrder(of: test)
    }
    var usual: Trial = trial
    usual.choice.varied.removeAll(where: \.changesEarlierTests)
    usual.choice.tests = lab.draws.variations.choice.tests
    let earlier: [TestName] = Self.units(in: lab.reruns[usual]?.tests ?? []).prefix { $0 != test }
    let passes = { [self] (others: [TestName]) -> Bool in
      usual.choice.tests = (others + [test]).map(\.selector)
      return shows(usual) == false
    }
    let needed: [TestName] =
      !earlier.isEmpty && passes(earlier)
      ? fewest(of: earlier, mayBeNone: false, where: passes) : []
    guard !needed.isEmpty, !lab.reruns.isExhausted else {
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
  private static func units(in tests: [TestName]) -> [TestName] {
    var seen: Set<TestName> = []
    return tests.map(\.selectable).filter { seen.insert($0).inserted }
  }

  private static func list(_ tests: [TestName]) -> String {
    Sentence.list(TextLayout.first(mostNamed, of: tests.map(\.name)))
  }
}

extension Variation {
  /// Whether it changes which tests run before another.
  var changesEarlierTests: Bool { self == .order || self == .focus }
}
