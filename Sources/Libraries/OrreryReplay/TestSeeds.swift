import OrreryPlatform
import Terminal
import Testing

/// Why a test cannot run, or has not shown what it claims.
package struct TestFailure: Error {
  package let text: String

  package init(_ text: String) {
    self.text = text
  }
}

/// The seeds of a test: what its arguments ask for, unless the environment overrides them.
package struct TestSeeds {
  /// How many runs are wanted.
  package let runs: UInt64
  /// The only seed to run.
  package let only: UInt64?
  /// Whether the environment asks for that seed.
  package let isReplay: Bool

  package init(runs: Int, seed: UInt64?) throws(TestFailure) {
    let replayed: UInt64? = try Self.number(in: "ORRERY_SEED")
    self.runs = try Self.number(in: "ORRERY_RUNS") ?? UInt64(max(0, runs))
    guard self.runs > 0 else { throw TestFailure("the number of runs must be at least 1") }
    (only, isReplay) = (replayed ?? seed, replayed != nil)
  }

  /// Whether a finding may be run again in other ways, which takes time and may trap.
  package static var wantsAblation: Bool {
    getenv("ORRERY_ABLATION").map { String(cString: $0) } != "0"
  }

  /// The lines that say how to run one seed of the current test.
  package static func replayLines(for seed: UInt64) -> [String] {
    ["replay: pass seed: \(seed), or run", "  ORRERY_SEED=\(seed) swift test\(filter)"]
  }

  private static var filter: String {
    guard let name = Test.current?.name.prefix(while: { $0 != "(" }) else { return "" }
    // The filter is a regular expression.
    let pattern: [String] = name.filter { $0 != "`" }.map {
      "\\^$.|?*+[]{}".contains($0) ? "\\\($0)" : "\($0)"
    }
    return " --filter \(ShellWord(pattern.joined()))"
  }

  private static func number(in variable: String) throws(TestFailure) -> UInt64? {
    guard let text = getenv(variable).map({ String(cString: $0) }), !text.isEmpty else {
      return nil
    }
    guard let number = text.hasPrefix("0x") ? UInt64(text.dropFirst(2), radix: 16) : UInt64(text)
    else { throw TestFailure("\(variable) must be a whole number, not \"\(text)\"") }
    return number
  }
}
