package import Determinism
package import ProtocolKit
package import Supervisor
package import Text

/// The key `variations` of `system.options`, by which each seed draws the machine on which the programs run.
package struct VariationOptions: Sendable {
  /// The default for how long one test may be stalled; docs/internals/scores.md says how it was chosen.
  package static let usualStallBudget: Nanoseconds = .milliseconds(250)
  /// The longest that a budget or a single stall may be, which keeps sums of stalls far from an overflow.
  package static let longestStall: Nanoseconds = .seconds(600)

  package private(set) var choice: VariationChoice = VariationChoice()
  /// The last instant on which the clock may start, as when a certificate expires soon after it.
  private(set) var latestDate: CalendarTime?
  /// For how long one test may be stalled in all.
  package private(set) var stallBudget: Nanoseconds = usualStallBudget
  /// The larger budget of one seed in eight; nil if no seed has one.
  private(set) var overload: Nanoseconds?

  package init(_ section: inout StrictObject) throws(ScenarioError) {
    let varied: [Variation] =
      try section.optional("vary", otherwise: "all variations")?.variations() ?? Variation.allCases
    let pinned: [Variation] = try section.optional("pin")?.variations() ?? []
    choice.varied = Variation.allCases.filter { varied.contains($0) && !pinned.contains($0) }
    latestDate = try section.optional("latest_date")?.startDate().time
    stallBudget = try section.value("stall_budget", default: .duration(stallBudget)).stallLength()
    overload = try section.optional("overload")?.stallLength()
    choice.stalls = try section.optional("stalls")?.list { (value) throws(ScenarioError) in
      guard let stall = FixedStall(try value.string()) else {
        throw value.failure(
          "a stall is a key and a length",
          hint: "copy it from a replay command, such as 9f3a1c2b70:4ms")
      }
      return stall
    }
    choice.tests = try section.optional("tests")?.testNames() ?? []
    choice.faultedTests = try section.optional("faults_in")?.testNames()
    choice.laps = try section.optional("laps")?.laps()
  }
}

extension StrictValue {
  fileprivate func variations() throws(ScenarioError) -> [Variation] {
    try list { (name) throws(ScenarioError) in try name.choice(of: "variation") }
  }

  /// A name may become an argument of the runner.
  fileprivate func testNames() throws(ScenarioError) -> [String] {
    try list { (value) throws(ScenarioError) in
      let name: String = try value.string()
      guard !name.isEmpty, !name.utf8.contains(0) else {
        throw value.failure("\(value.label) must not be empty, or contain a null character")
      }
      return name
    }
  }

  fileprivate func laps() throws(ScenarioError) -> ClosedRange<Int> {
    guard let laps = ClosedRange(laps: try string()) else {
      throw failure(
        "\(label) is the number of a lap, or a range of them", hint: #"such as "137" or "1_137""#)
    }
    return laps
  }

  fileprivate func stallLength() throws(ScenarioError) -> Nanoseconds {
    let length: Nanoseconds = try duration()
    guard length <= VariationOptions.longestStall else {
      throw failure(
        "\(label) must be at most \(DurationText.format(VariationOptions.longestStall))")
    }
    return length
  }
}

extension FixedStall {
  /// Reads what `text` has written.
  package init?(_ text: String) {
    let parts: [Substring] = text.split(separator: ":")
    guard parts.count == 2, let key = UInt64(parts[0], radix: 16),
      let length = try? DurationText.parse(String(parts[1])), length > .zero,
      length <= VariationOptions.longestStall
    else { return nil }
    self.init(key: key, length: length)
  }

  /// The stall as a scenario and the option `--stalls` write it.
  package var text: String { "\(String(key, radix: 16)):\(DurationText.format(length))" }
}

extension ClosedRange<Int> {
  /// The greatest number of a lap.
  static let lastLap: Int = 100_000

  /// Reads what `lapsText` has written.
  init?(laps text: String) {
    let ends: [Int?] = text.split(separator: "_", omittingEmptySubsequences: false).map { Int($0) }
    guard ends.count <= 2, let first = ends[0], let last = ends[ends.count - 1], 1 <= first,
      first <= last, last <= Self.lastLap
    else { return nil }
    self = first...last
  }

  /// Some laps as a scenario and the name of a run write them.
  package var lapsText: String { count == 1 ? "\(lowerBound)" : "\(lowerBound)_\(upperBound)" }
}

extension TestName {
  /// What stands between a test's package or file and its name in a selection.
  private static let separator: String = " > "

  /// Reads what `selector` has written.
  package init(selector: String) {
    guard let group = selector.before(Self.separator), let name = selector.after(Self.separator)
    else {
      self.init(selector)
      return
    }
    self.init(name, in: group)
  }

  /// The name as a scenario and the option `--select` write it.
  package var selector: String {
    group.isEmpty && !name.has(Self.separator) ? name : group + Self.separator + name
  }
}
