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
    let (whole, all): (ChangedRun, [TestName]) = (trial, report.units)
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
    // A test that fails alone in another way needs those tests, and may lack another.
    if lab.reruns.report(of: after([]))?.answer(about: failure) == .otherFailure,
      let cause = causeInMissingTest(beside: polluters)
    {
      return cause
    }
    return cause(after: polluters, of: test)
  }

  private mutating func cause(after earlier: [TestName], of test: TestName) -> FailureCause {
    polluters = earlier
    lab.polluters += earlier.filter { !lab.polluters.contains($0) }
    return described(
      "it runs after " + Self.list(earlier), dependingOn: earlier, natively: earlier + [test])
  }

  /// The hypothesis that the culprit is one of the tests that came earlier only in the failing run.
  ///
  /// `alone` is a run of the test alone that does not show the failure.
  mutating func causeInEarlierTest(ifAloneIs alone: ChangedRun) -> FailureCause? {
    guard let test = failure.unit, canSelect, let report = lab.reruns.report(of: trial),
      let own = lab.reruns.report(of: alone)
    else { return nil }
    let (whole, earlier): (ChangedRun, [TestName]) = (trial, report.units.prefix { $0 != test })
    let after = { (others: [TestName]) -> ChangedRun in
      whole.with {
        $0.choice.varied.removeAll { $0 != .order }
        ($0.choice.stalls, $0.choice.allowsOverload) = ([], true)
        $0.choice.tests = (others + [test]).map(\.selector)
      }
    }
    // A test that fails alone in another way needs some of the earlier ones, and may lack another.
    let needsOthers: Bool = own.answer(about: failure) == .otherFailure
    let harmless: Set<TestName> = Set(passing.flatMap { $0.tests(before: test) ?? [] })
    let new: [TestName] = earlier.filter { needsOthers || !harmless.contains($0) }
    guard report.units.contains(test), !new.isEmpty else { return nil }
    // Under stalls the order is only one explanation, which is cheaper to refute than to halve.
    let hasStalls: Bool = own.stalls.contains { !$0.isTick && $0.length >= StallLengths.shortest }
    let known: [TestName] = new.filter(lab.polluters.contains)
    if hasStalls, known.isEmpty, !attempt(anyOf: [after(new)]) { return nil }
    let suspects: [Suspect<TestName>] =
      known.map { ($0, Double(new.count)) } + new.filter { !known.contains($0) }.map { ($0, 1) }
    guard let (polluter, _) = culprit(among: suspects, in: after), shows(after([])) == false else {
      return nil
    }
    need = .noStalls
    if needsOthers, let cause = causeInMissingTest(beside: [polluter]) { return cause }
    return cause(after: [polluter], of: test)
  }

  /// The hypothesis that the test needs one of those that came earlier only in a passing run.
  ///
  /// The trial has no stalls, and fails with the test and only the earlier ones that are `kept`.
  mutating func causeInMissingTest(beside kept: [TestName] = []) -> FailureCause? {
    guard let test = failure.unit, trial.choice.tests.contains(test.selector),
      failing.allSatisfy({ $0.choice.varied.contains(where: \.changesEarlierTests) }),
      let model = passing.first(where: { $0.tests(before: test)?.isEmpty == false }),
      let report = lab.reruns.report(of: failing[0])
    else { return nil }
    let ordered: ChangedRun = lab.run(of: model.seed, within: [.order])
    guard lab.command.canSelect(under: lab.machine(of: ordered).suite.order) else { return nil }
    let after = { (others: [TestName]) -> ChangedRun in
      ordered.with {
        ($0.choice.stalls, $0.choice.tests) = ([], (kept + others + [test]).map(\.selector))
      }
    }
    // A test that came too early itself, and failed, has set nothing up.
    let hadRun: Set<TestName> = Set(report.units.prefix { $0 != test } + kept).subtracting(
      report.tests.filter { $0.status.isFailure && !kept.contains($0.name.selectable) }.map(
        \.name.selectable))
    let missing: [TestName] = (model.tests(before: test) ?? []).filter { !hadRun.contains($0) }
    // What a test needs is most often set up just before it.
    let suspects: [Suspect<TestName>] = zip(missing.reversed(), 1...).map { ($0, 1 / Double($1)) }
    guard let (needed, hasControl) = culprit(among: suspects, failing: false, in: after),
      hasControl || shows(after([])) == true
    else { return nil }
    need = .noStalls
    return described(
      "it runs before \(needed.name), which it depends on", dependingOn: [needed],
      natively: kept + [test])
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
    let earlier: [TestName] = (lab.reruns.report(of: usual)?.units ?? [])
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

  private static func list(_ tests: [TestName]) -> String {
    Sentence.list(tests.map(\.name), atMost: mostNamed)
  }
}

extension Variation {
  /// Whether it changes which tests run before another.
  var changesEarlierTests: Bool { self == .order || self == .focus }
}
