import OrreryBase
import Text

/// A command with the options that order its tests, for a runner that reads none of a plan's files.
struct OrderOptions {
  private(set) var command: [String]
  /// The variables that the command needs, which are too general to set for any other.
  private(set) var assignments: [String] = []
  /// Whether the command gives the same order on every machine.
  private(set) var isRepeatable: Bool = true

  /// Orders a command without wrappers; nil if its runner has no such option, or the user has chosen an order.
  init?(for inner: [String], in order: RunOrder) {
    // Minitest always shuffles, so without a fixed seed any change of a run could change its order.
    let usualSeed: UInt32? = Minitest.mayBeStarted(by: inner) ? 0 : nil
    guard let seed = order.shuffleSeed ?? usualSeed, !inner.hasOption(Self.choices) else {
      return nil
    }
    let isReversed: Bool = order == .reversed
    command = inner
    if CTest.isStarted(by: inner) {
      insert(["--schedule-random"], after: 0)
      isRepeatable = false
    } else if Maven.isStarted(by: inner) {
      // Releases that lack the property for the seed ignore it.
      command += ["-Dsurefire.runOrder=" + (isReversed ? "reversealphabetical" : "random")]
      command += isReversed ? [] : ["-Dsurefire.runOrder.random.seed=\(seed)"]
    } else if PHPUnit.isStarted(by: inner) {
      insert(
        isReversed ? ["--order-by=reverse"] : ["--order-by=random", "--random-order-seed=\(seed)"],
        after: inner.firstIndex { $0.fileName.has("phpunit") } ?? 0)
    } else if Prove.isStarted(by: inner), !inner.hasOption(["-s", "--state", "--rules"]) {
      insert([isReversed ? "--reverse" : "--shuffle"], after: 0)
      isRepeatable = isReversed
    } else if JestShuffle.isMarked(inner) {
      command += ["--randomize", "--seed=\(seed)"]
    } else if Self.startsVitest(inner) {
      command += ["--sequence.shuffle", "--sequence.seed=\(seed)"]
    } else if Minitest.mayBeStarted(by: inner) || inner[0].fileName == "rake" {
      // The same commands may start test-unit, which rejects `--seed`.
      assignments = ["SEED=\(seed)"]
    } else {
      return nil
    }
  }

  /// The options by which a user chooses an order in one of these runners.
  private static let choices: [String] = [
    "--schedule-random", "-Dsurefire.runOrder", "--order-by", "--random-order", "--reverse-order",
    "--random-order-seed", "--shuffle", "--reverse", "--sequence.shuffle", "--sequence.seed",
    "--sequence.shuffle.files", "--sequence.shuffle.tests", "--no-sequence.shuffle", "--seed",
    "--randomize", "--no-randomize",
  ]

  /// Whether Vitest gets the words that are appended to a command.
  ///
  /// Behind `npm test`, only the option that Orrery has appended shows the runner.
  private static func startsVitest(_ inner: [String]) -> Bool {
    guard PackageScript(inner) == nil else { return inner.last == Vitest.reporterOption }
    return Vitest.isStarted(by: inner.filter { !$0.hasPrefix("--reporter") })
      && !inner.contains("--")
  }

  private mutating func insert(_ options: [String], after program: Int) {
    command.insert(contentsOf: options, at: program + 1)
  }
}
