import Determinism
import Exploration
import Terminal

extension CampaignOptions {
  /// Reads every option of a campaign that the context's verb declares, and refuses contradictions among them.
  ///
  /// A verb therefore gains an option of `fuzz` merely by listing it in its `CommandSpecification`.
  init(of scenarios: Scenarios, readingFrom context: CommandContext) throws(CommandFailure) {
    let arguments: ParsedArguments = context.arguments
    if let complaint = Self.contradiction(in: arguments) {
      throw CommandFailure("\(context.verb): \(complaint)\n", code: .usage)
    }
    self.init(of: scenarios)
    seeds = Self.seeds(in: arguments)
    part = arguments[ifDeclared: .part]
    limits = CampaignLimits(
      runs: arguments[ifDeclared: .runs], seconds: arguments[ifDeclared: .budget]?.timeInterval,
      quiet_seconds: arguments[ifDeclared: .untilQuiet]?.timeInterval)
    mostFailures = arguments[ifDeclared: .maxFailures]
    jobs = arguments[ifDeclared: .jobs] ?? jobs
    runTimeout = arguments[ifDeclared: .runTimeout]
    runMemory = arguments[ifDeclared: .runMemory]
    stopsRunsEarly = arguments.isGiven(.earlyStop)
    balancesScenarios = arguments.isGiven(.balance)
    judgesTestsSeparately = context.options.runner != nil
    plantsCanaries = arguments.isGiven(.canary)
    verificationInterval = arguments[ifDeclared: .verifyEvery]
    reports = ReportPaths(arguments)
    measuresCoverage = arguments.isGiven(.coverage) || reports.lcov != nil
    timeToShrink = arguments[ifDeclared: .shrink]
    results = Self.resultsLocation(in: arguments)
    resumes = arguments.isGiven(.resume)
    baselinePath = arguments[ifDeclared: .baseline]
    policy = arguments[ifDeclared: .failOn].flatMap(FindingsPolicy.init(rawValue:)) ?? policy
  }

  private static func seeds(in arguments: ParsedArguments) -> CampaignSeeds? {
    if let range = arguments[ifDeclared: .seeds] { return .range(range) }
    if let base = arguments[ifDeclared: .seed] { return .drawn(from: base) }
    guard let text = arguments[ifDeclared: .seedFrom] else { return nil }
    var digest: Digest = Digest()
    digest.absorb(text)
    return .drawn(from: digest.value)
  }

  private static func resultsLocation(in arguments: ParsedArguments) -> ResultsFile.Location? {
    guard let path = arguments[ifDeclared: .results] else { return nil }
    return path.hasSuffix("/") ? .folder(path == "/" ? path : String(path.dropLast())) : .file(path)
  }

  /// Returns the complaint about options that cannot be used together, or nil if there are none.
  private static func contradiction(in arguments: ParsedArguments) -> String? {
    let hasRange: Bool = arguments[ifDeclared: .seeds] != nil
    let seedOptions: [String] = [
      OptionName.seeds.text, OptionName.seed.text, OptionName.seedFrom.text,
    ].filter(arguments.givenOptions.contains)
    if arguments.isGiven(.resume), resultsLocation(in: arguments) == nil {
      return "--resume needs --results FILE"
    }
    if arguments[ifDeclared: .part] != nil, seedOptions.isEmpty {
      return "--part needs the --seed that all parts have in common"
    }
    if hasRange, arguments.isGiven(.balance) { return "--balance and --seeds exclude each other" }
    if hasRange, arguments[ifDeclared: .runs] != nil {
      return "--runs and --seeds exclude each other"
    }
    guard seedOptions.count > 1 else { return nil }
    return "--\(seedOptions[0]) and --\(seedOptions[1]) exclude each other"
  }
}
