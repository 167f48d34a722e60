import Determinism
import OrreryImport
import OrreryLinux
import OrreryRunners
import OrreryServers
import OrrerySuites
import Supervisor
import Terminal
import Text

/// The options of `orrery test` that choose its variations and stalls, which become a section of its scenario.
struct TestVariations {
  /// What an option takes in place of an empty list.
  static let none: String = "none"
  static let names: String = Variation.allCases.map(\.rawValue).joined(separator: ", ")
  static let usualTolerance: String = DurationText.format(VariationOptions.usualStallBudget)
  /// The least budget of the runs that find tests which are sensitive to load; it outlasts the usual timeouts.
  private static let leastOverload: Nanoseconds = .seconds(4)
  /// That budget is at least so many times the tolerance.
  private static let overloadFactor: Int64 = 4
  private static let zoneRules: String = "/usr/share/zoneinfo/Europe/Berlin"

  /// The section of a run in which nothing varies, as under aimed faults, whose findings must need only those.
  static let steadySection: JSON5Value = .object(of: [("vary", .list([])), ("stalls", .list([]))])

  private var members: [(key: String, value: JSON5Value)] = []
  private let runName: RunName?

  init(_ context: CommandContext) throws(CommandFailure) {
    runName = try RunName.given(in: context)
    let tolerance: Nanoseconds = context.arguments[.tolerance] ?? VariationOptions.usualStallBudget
    let longest: Nanoseconds = VariationOptions.longestStall / Self.overloadFactor
    guard tolerance <= longest else {
      throw Self.failure("--tolerance must be at most \(DurationText.format(longest))")
    }
    members = [
      ("stall_budget", .text(DurationText.format(tolerance))),
      (
        "overload",
        .text(DurationText.format(max(Self.leastOverload, tolerance * Self.overloadFactor)))
      ),
    ]
    let isSteady: Bool = context.arguments[.faults] == TestScenario.aimedPreset
    if let varied = try Self.variations(of: .vary, in: context) ?? (isSteady ? [] : nil) {
      add("vary", varied.map(\.rawValue))
    }
    // A user who sets the zone means it.
    let keepsZone: Bool =
      UserEnvironment.value(of: "TZ") != nil || !MachinePath.isFile(Self.zoneRules)
    let pinned: [Variation] =
      (try Self.variations(of: .pin, in: context) ?? []) + (keepsZone ? [.timeZone] : [])
    if !pinned.isEmpty { add("pin", pinned.map(\.rawValue)) }
    if let stalls = context.arguments[.stalls].map(Self.items) ?? (isSteady ? [] : nil) {
      if let bad = stalls.first(where: { FixedStall($0) == nil }) {
        throw Self.failure(
          "--stalls: \"\(PrintableText(bad))\" is no stall\n  write KEY:LENGTH, as in 9f3a1c2b70:4ms, or give none"
        )
      }
      add("stalls", stalls)
    }
    let tests: [String] = context.arguments.selectedTests
    guard !tests.contains("") else { throw Self.failure("--select needs the name of a test") }
    guard tests.isEmpty || TestRunner.canSelect(in: context.arguments.words, under: .usual) else {
      throw Self.failure(
        "--select cannot choose the tests of this command\n  give your test runner a filter instead"
      )
    }
    select(tests)
    if let test = context.arguments[.faultsIn] { add("faults_in", test == Self.none ? [] : [test]) }
  }

  /// Makes the change that `--as` names, if that is given; the scenario must be ready to run.
  mutating func adoptRunName(for scenario: TestScenario, in context: CommandContext)
    throws(CommandFailure)
  {
    guard let runName, let seed = context.arguments[.replay] else { return }
    if let varied = runName.varied {
      add("vary", varied.map(\.rawValue))
      add("stalls", runName.stalls.map(\.text))
    }
    if let laps = runName.laps { members.append(("laps", .text(laps.lapsText))) }
    let tests: NamedTests = try NamedTests(in: runName, of: scenario, seed: seed, in: context)
    select(tests[runName.tests] ?? [])
    if let faulted = runName.faultedTests.flatMap({ tests[$0] }) { add("faults_in", faulted) }
  }

  /// Restricts the runs to some tests; with none, they have all.
  mutating func select(_ tests: [String]) { if !tests.isEmpty { add("tests", tests) } }

  /// The section for a scenario whose clock usually starts on a date.
  func section(from date: String, within certificates: WorkspaceCertificates) -> JSON5Value {
    let expiry: CalendarTime? = CalendarTime(date).flatMap {
      certificates.firstExpiry(after: $0)
    }
    return .object(of: members + (expiry.map { [("latest_date", .text($0.description))] } ?? []))
  }

  /// Those of these options that the user has given, each followed by its value.
  static func givenOptions(in context: CommandContext) -> [String] {
    let texts: [String] = [OptionName<String>.pin, .vary, .stalls, .faultsIn].flatMap { option in
      context.arguments[option].map { ["--\(option.text)", $0] } ?? []
    }
    return texts + context.arguments.selectedTests.flatMap { ["--select", $0] }
      + (context.arguments[.tolerance].map { ["--tolerance", DurationText.format($0)] } ?? [])
  }

  private mutating func add(_ key: String, _ texts: [String]) {
    members.removeAll { $0.key == key }
    members.append((key, .list(texts.map(JSON5Value.text))))
  }

  private static func items(in list: String) -> [String] {
    list == none
      ? [] : list.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
  }

  private static func variations(of option: OptionName<String>, in context: CommandContext)
    throws(CommandFailure) -> [Variation]?
  {
    try context.arguments[option].map(items)?.map { (name) throws(CommandFailure) in
      if let variation = Variation(rawValue: name) { return variation }
      let hint: String? = Suggestion.hint(for: name, among: Variation.allCases.map(\.rawValue))
      throw failure(
        "--\(option.text): there is no variation \"\(PrintableText(name))\"\n  \(hint ?? "there are: \(names)")"
      )
    }
  }

  private static func failure(_ text: String) -> CommandFailure {
    CommandFailure("\(Program.name) test: \(text)\n", code: .usage)
  }
}
