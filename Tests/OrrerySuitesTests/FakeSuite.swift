import Determinism
import Exploration
import OrreryRunners
import OrreryServers
import ProtocolKit
import Scenarios
import Supervisor
import Text

@testable import OrrerySuites

/// A suite that runs nothing: one test has a planted cause, and another one fails by chance in any changed run.
final class FakeSuite: RerunPool, SuiteCommand {
  enum Plant {
    case variation(Variation)
    /// The victim fails if this test runs before it.
    case polluter(Int)
    /// The victim fails if it is stalled for so long at one place.
    case stall(Nanoseconds)
    /// One value in three of a source of randomness fails.
    case chance(Variation)
    /// One run in three fails, whatever has changed in it.
    case mapOrder
    /// The victim is the last in the usual order, and fails unless this test runs before it.
    case setup(Int)
    /// The victim fails in one schedule of two, if it has stalls, several processors and this test beside it.
    case rival(Int)
  }

  static let draws: MachineDraws? = {
    let text: String = """
      { orrery: 1, name: "s", clients: { command: ["c"] }, system: { protocol: "programs",
        options: { programs: {}, variations: { pin: ["focus"], overload: "4s" } } } }
      """
    return (try? Scenario(SourceText(text, file: "s"))).flatMap(MachineDraws.init)
  }()
  /// The victim is the first in the usual order.
  static let tests: [TestName] = (0..<16).map { TestName("t\($0)") }
  static let (signature, culprit): (String, UInt64) = ("F-victim", 5)

  let width: Int
  let faults: SuiteFaults = .none
  let hasServers: Bool = false
  var reseedsAtEveryChange: Bool { if case .mapOrder = plant { true } else { false } }
  /// Which reruns cannot be judged, unless they show the victim's failure.
  var isUndecided: (ChangedRun) -> Bool = { _ in false }
  /// How many more batches there is time for.
  var batchesLeft: Int = .max
  /// How many tests, from the victim on, fail when it does.
  var victims: Int = 1
  private(set) var batches: [[ChangedRun]] = []
  private let plant: Plant
  private let seed: UInt64
  private let draws: MachineDraws

  /// `seed` decides the noise, and which seeds the campaign has.
  init(_ plant: Plant, seed: UInt64, width: Int = 1) {
    guard let draws = Self.draws else { preconditionFailure("the scenario has variations") }
    (self.plant, self.seed, self.width, self.draws) = (plant, seed, width, draws)
  }

  func canSelect(under order: RunOrder) -> Bool { true }

  func nativeCommand(running tests: [TestName], with varied: [Variation], of machine: VariedMachine)
    -> String?
  { nil }

  func make(_ runs: [ChangedRun]) -> [RerunReport]? {
    precondition((1...width).contains(runs.count), "a batch fits the pool")
    guard batchesLeft > 0 else { return nil }
    batchesLeft -= 1
    batches.append(runs)
    return runs.map { run in
      let report: RerunReport = report(of: run)
      return isUndecided(run) && !report.signatures.contains(Self.signature) ? .undecided : report
    }
  }

  /// Makes a campaign of eight runs, and returns the victim's cause; nil if it has never failed.
  func search() -> (cause: FailureCause, reruns: Int)? {
    let (causes, reruns, _) = campaign()
    return causes[Self.signature].map { ($0, reruns) }
  }

  /// The causes by their signatures, the reruns that they took, and how many runs had ended when the first was told.
  func campaign() -> (causes: [String: FailureCause], reruns: Int, runsBeforeCause: Int?) {
    let reruns: Reruns = Reruns(on: self)
    let lab: CauseLab = CauseLab(reruns: reruns, draws: draws, runs: 0, command: self)
    var failures: SuiteFailures = SuiteFailures(drawnBy: draws)
    var (causes, counts): ([String: FailureCause], [Int: Int]) = ([:], [:])
    var (runs, runsBeforeCause): (Int, Int?) = (0, nil)
    let listener: SuiteFailures.Listener = { found in
      for (signature, cause) in found { causes[signature] = cause }
      if !found.isEmpty, runsBeforeCause == nil { runsBeforeCause = runs }
    }
    for seed in seed * 8 + 1...seed * 8 + 8 {
      let report: RerunReport = report(of: lab.run(of: seed))
      let failed: [Int] = (0..<victims).filter {
        report.signatures.contains(Self.signature(of: $0))
      }
      for test in failed { counts[test, default: 0] += 1 }
      failures.add(
        ObservedRun(
          seed: seed, signatures: Set(report.signatures),
          failures: failed.map { Self.failure(of: $0, count: 1) },
          order: report.units,
          unpassed: Set(report.tests.filter { $0.status != .passed }.map(\.name))))
      runs += 1
      // The command repeats a seed that is the first to show a failure, whatever the search does.
      if failed.contains(where: { counts[$0] == 1 }) { lab.offer(report, of: seed) }
      failures.explainNewFailures(where: { _ in true }, in: lab, telling: listener)
    }
    let open: [SuiteFailure] = counts.keys.sorted().filter { causes[Self.signature(of: $0)] == nil }
      .map { Self.failure(of: $0, count: counts[$0] ?? 1) }
    if let judged = failures.judge(open, in: lab) {
      failures.explain(judged, in: lab, telling: listener)
    }
    return (causes, reruns.count, runsBeforeCause)
  }

  private static func signature(of test: Int) -> String {
    test == 0 ? signature : "\(signature)-\(test)"
  }

  private static func failure(of test: Int, count: Int) -> SuiteFailure {
    SuiteFailure(signature: signature(of: test), count: count, test: FailedTest(tests[test].name))
  }

  private func report(of run: ChangedRun) -> RerunReport {
    var order: [Int] = Self.tests.indices.filter {
      run.choice.tests.isEmpty || run.choice.tests.contains(Self.tests[$0].selector)
    }
    if case .setup = plant { order.reverse() }
    if run.choice.varied.contains(.order) {
      order = order.map { ($0, hash(run.seed, UInt64($0))) }.sorted { $0.1 < $1.1 }.map(\.0)
    }
    let stalls: [RerunReport.Stall] = stalls(of: run)
    let fails: Bool =
      switch plant {
      case .variation(let variation): run.choice.varied.contains(variation)
      case .polluter(let other): order.prefix { $0 != 0 }.contains(other)
      case .stall(let length): stalls.contains { $0.key == Self.culprit && $0.length >= length }
      case .chance(let source): run.choice.varied.contains(source) && hash(run.seed, 99) % 3 == 0
      case .mapOrder: hash(run.seed, Digest(of: Array("\(run)".utf8)).value) % 3 == 0
      case .setup(let other): !order.prefix { $0 != 0 }.contains(other)
      case .rival(let other):
        order.contains(other) && run.choice.varied.contains(.processors) && !stalls.isEmpty
          && hash(run.seed, UInt64(200 + order.count)) % 2 == 0
      }
    // Any change moves the noise, as it moves a race.
    let noise: UInt64 = hash(run.seed, UInt64(run.choice.varied.count * 100 + stalls.count + 100))
    let failed: [Int] = order.filter { $0 < victims ? fails : $0 == 9 && noise % 4 == 0 }
    // An innocent test looks more like the rival than the real one does.
    let rivals: [Int] = if case .rival(let other) = plant { [15, other] } else { [] }
    return RerunReport(
      signatures: failed.map { $0 < victims ? Self.signature(of: $0) : "F-noise" },
      tests: order.map {
        let name: TestName = Self.tests[$0]
        return RerunReport.Test(
          name: name, id: name, status: failed.contains($0) ? .failed : .passed,
          rivals: rivals.filter(order.contains).map { Rivalry.Rival(test: Self.tests[$0]) })
      }, stalls: stalls)
  }

  /// A test with threads gets twelve stalls, of which two are long: up to 20 ms each, or up to 4 s under overload.
  ///
  /// Any other gets one long stall in every second seed.
  private func stalls(of run: ChangedRun) -> [RerunReport.Stall] {
    let round: VariationRound = draws.round(of: run.seed)
    let most: UInt64 = round.isOverloaded && run.choice.allowsOverload ? 4_000 : 20
    let keys: [UInt64] =
      switch plant {
      case .stall, .rival: Array(0..<12)
      default: hash(run.seed, 49) % 2 == 0 ? [2] : []
      }
    let fixed: [FixedStall] =
      run.choice.stalls
      ?? (round.isCalm ? [] : keys).map { (key: UInt64) in
        let count: Int64 = Int64(1 + hash(run.seed, 50 + key) % most)
        let isLong: Bool = key == 2 || key == Self.culprit
        return FixedStall(key: key, length: isLong ? .milliseconds(count) : .microseconds(count))
      }
    return fixed.map {
      RerunReport.Stall(
        key: $0.key, length: $0.length, start: .seconds(Int64($0.key) * 10), test: "t0",
        place: "at place \($0.key)")
    }
  }

  private func hash(_ subject: UInt64, _ ordinal: UInt64) -> UInt64 {
    Randomness(seed: seed).draw(.swarm, subject, ordinal).bits
  }
}
