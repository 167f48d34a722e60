import Determinism
import Exploration
import OrreryPlatform
import Reporting
import Scenarios
import Simulation
import Terminal

/// Runs capsules again and says of each whether what it keeps is mended.
///
/// When the code has changed, the seed may lead elsewhere although the bug is still there. So a run that
/// breaks nothing is followed by others of the same scenario, which is small and fails often if it can.
struct CapsuleReplay {
  /// How many other seeds must be clean before something counts as mended.
  private static let neighbourCount: UInt64 = 200
  /// The same where a rerun is expensive.
  private static let expensiveNeighbourCount: Int = 20

  /// Those seeds, for a capsule with a seed of its own.
  static func neighbours(of seed: UInt64) -> [UInt64] {
    (0..<neighbourCount).compactMap(CampaignSeeds.drawn(from: seed).seed)
  }

  let context: CommandContext

  /// What became of the run that a capsule keeps.
  enum State: String {
    case failing = "STILL FAILING"
    case otherwise = "FAILS OTHERWISE"
    case fixed = "FIXED"
    case stale = "STALE"

    var code: ExitCode {
      switch self {
      case .failing, .otherwise: .violation
      case .fixed: .clean
      case .stale: .inconclusive
      }
    }
  }

  /// What was found out about one capsule.
  struct Result {
    let path: String
    let state: State
    /// What that rests on.
    let detail: String
    /// The scenario, and the run that still fails.
    var failure: (file: ScenarioFile, outcome: Outcome)?

    /// The same for reports of a campaign.
    var check: SideCheck {
      SideCheck(
        "capsules", of: path, failure: state == .fixed ? nil : "\(state.rawValue): \(detail)",
        replay: CommandText.replay(path))
    }
  }

  func run(_ paths: [String]) throws(CommandFailure) -> ExitCode {
    Interrupt.install()
    var results: [Result] = []
    for path in paths {
      for path in try CapsuleFile.paths(at: path) {
        let result = try examine(path)
        show(result)
        results.append(result)
      }
    }
    // One by itself is looked at closely.
    if results.count == 1, !context.options.wantsJSON, let (file, outcome) = results[0].failure,
      let story = try StoryTelling(context).story(of: outcome, in: file)
    {
      StoryTelling(context).show(story, seed: outcome.seed)
      FindingEnd(context).write(outcome, story: story, replay: CommandText.replay(results[0].path))
    }
    return .worst(results.map(\.state.code))
  }

  /// Runs kept capsules before a campaign, as far as its time allows; shows what still fails.
  func runKept(_ paths: [String]) throws(CommandFailure) -> [Result] {
    var results: [Result] = []
    for path in paths where !context.product.limits.isOver {
      let result: Result
      do throws(CommandFailure) {
        result = try examine(path)
      } catch {
        guard error.isCutOff else { throw error }
        StandardError.write(error.text)
        continue
      }
      if result.state != .fixed || context.options.wantsJSON { show(result) }
      results.append(result)
    }
    if !results.isEmpty, !context.options.isQuiet {
      let failures = results.count { $0.state != .fixed }
      StandardError.write(
        "\(TextLayout.counted(results.count, noun: "capsule")) replayed first, \(failures) not fixed\n"
      )
    }
    return results
  }

  /// Runs what a capsule keeps, and other seeds of it if that breaks nothing any more.
  func examine(_ path: String) throws(CommandFailure) -> Result {
    let file: ScenarioFile
    do throws(CommandFailure) {
      file = try context.product.scenarioToInspect(path)
    } catch {
      return try Self.stale(path, because: error)
    }
    try file.requireReplay()
    guard let capsule = file.scenario.capsule else {
      throw CommandFailure(
        badInput: "\(Program.name): \(path) is not a capsule\n"
          + "  a run is named SCENARIO@SEED; \(Program.name) shrink turns a run into a capsule\n")
    }
    let result = { (finding: Finding, outcome: Outcome, detail: String) in
      let isSame = finding.shows(capsule.property, by: capsule.kind)
      return Result(
        path: path, state: isSame ? .failing : .otherwise, detail: detail, failure: (file, outcome))
    }
    let jobs = ProcessInfo.processInfo.activeProcessorCount
    var team = try WorkerTeam(of: jobs, in: ProcessWorkers([file]))
    let own = try team.outcomes(of: [capsule.seed], named: file.scenario.name)[0]
    if let finding = own.finding {
      let isExact = own.digest.description == capsule.digest
      return result(
        finding, own,
        "\(finding.property): \(finding.kind)"
          + (isExact ? "" : ", in another run than recorded\(Self.maker(of: capsule))"))
    }
    let others = try neighbours(of: capsule.seed, in: file, team: &team)
    if let other = others.first(where: { $0.finding != nil }),
      let finding = other.finding
    {
      return result(
        finding, other,
        "\(finding.property), no longer with its own seed, but with "
          + SeedText.format(other.seed))
    }
    return Self.mended(path, capsule: capsule, after: [own] + others, in: file)
  }

  /// A program that hangs breaks no property either, so some run must have shown that they hold.
  private static func mended(
    _ path: String, capsule: Capsule, after outcomes: [Outcome], in file: ScenarioFile
  ) -> Result {
    guard !file.runsPrograms || outcomes.contains(where: { $0.verdict == .valid })
    else {
      let reason = outcomes[0].properties.first(where: \.isInconclusive)?.detail ?? ""
      return Result(path: path, state: .stale, detail: "no run could be judged: \(reason)")
    }
    return Result(
      path: path, state: .fixed,
      detail: "\(capsule.property) holds, with \(outcomes.count - 1) other seeds as well")
  }

  /// The result for a capsule that cannot be read; one of a later version is refused, not stale.
  private static func stale(
    _ path: String, because failure: CommandFailure
  ) throws(CommandFailure) -> Result {
    guard !failure.isCutOff, ScenarioFile.isFile(path), path.hasSuffix(CapsuleFile.suffix) else {
      throw failure
    }
    try ScenarioFile.refuseLaterVersion(at: path)
    return Result(path: path, state: .stale, detail: failure.text)
  }

  private static func maker(of capsule: Capsule) -> String {
    capsule.build.map { $0 == Program.fingerprint ? " by this very build" : " by build \($0)" }
      ?? ""
  }

  /// The runs of a scenario with seeds drawn from `seed`, up to the first that fails.
  private func neighbours(
    of seed: UInt64, in file: ScenarioFile, team: inout WorkerTeam<ProcessWorkers>
  ) throws(CommandFailure) -> [Outcome] {
    var seeds = Self.neighbours(of: seed)
    if file.experiment.isExpensiveToRerun {
      seeds = Array(seeds.prefix(Self.expensiveNeighbourCount))
      if !context.options.isQuiet {
        StandardError.write("the capsule's own seed finds nothing; trying \(seeds.count) others\n")
      }
    }
    var outcomes: [Outcome] = []
    for start in stride(from: 0, to: seeds.count, by: team.count) {
      let some = Array(seeds[start...].prefix(team.count))
      outcomes += try team.outcomes(of: some, named: file.scenario.name)
      if outcomes.contains(where: { $0.finding != nil }) { break }
    }
    return outcomes
  }

  private func show(_ result: Result) {
    if context.options.wantsJSON {
      context.print(
        StableJSON.line(
          CapsuleRecord(path: result.path, state: result.state.rawValue, detail: result.detail)))
    } else if context.options.wantsPlain {
      context.print("\(PrintableText(result.path))\t\(result.state.rawValue)")
    } else {
      let style: Style = result.state == .fixed ? .ok : result.state == .stale ? .caution : .failure
      let state = context.palette.apply(style, to: TextLayout.padded(result.state.rawValue, to: 15))
      context.print("\(state)  \(result.path)")
      // A complaint about a file has lines of its own, one of which points at the place.
      let lines =
        result.state == .stale
        ? result.detail.split(separator: "\n").map(String.init)
        : TextLayout.wrap(result.detail, width: 74)
      for part in lines { context.print("      " + part) }
    }
  }
}

/// What became of the run that a capsule keeps, for machines.
struct CapsuleRecord: Encodable {
  let kind = "capsule"
  let path: String
  let state: String
  let detail: String
}
