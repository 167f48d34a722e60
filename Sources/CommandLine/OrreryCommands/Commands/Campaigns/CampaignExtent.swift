import Terminal
import Determinism
import Exploration
import OrreryPlatform

/// Which runs a campaign has, and how long it goes on.
struct CampaignExtent {
  let seeds: CampaignSeeds
  let part: CampaignPart
  let limits: CampaignLimits
  let deadline: Date?
  private let mostFailures: Int
  /// How many seconds shrinking may take for each finding.
  private let secondsToShrink: TimeInterval
  /// The signatures that do not fail the campaign, and so must not end it either.
  var tolerated: [String] = []
  /// How many behaviours are known, and since when.
  private var known: (count: Int, since: Date)

  /// Reads it from the command line; a campaign that goes on has the seeds with which it began.
  init(
    _ arguments: ParsedArguments, since began: Date, goingOnWith earlier: RecordedCampaign?
  ) throws(CommandFailure) {
    try Self.refuseContradictions(arguments)
    part = arguments[.part] ?? earlier?.header.part ?? .all
    limits = CampaignLimits(arguments, otherwise: earlier?.limits)
    deadline = limits.seconds.map(began.addingTimeInterval)
    mostFailures = arguments[.maxFailures] ?? .max
    secondsToShrink = arguments[.shrink]?.timeInterval ?? 0
    known = (0, began)
    seeds =
      Self.seeds(arguments) ?? earlier.flatMap { CampaignSeeds(option: $0.header.seeds) }
      // The only place where a campaign draws on anything but its inputs, and it says what it drew.
      ?? .drawn(from: UInt64.random(in: 0 ... .max))
  }

  var runLimit: UInt64? { limits.runs.map(UInt64.init) }

  private static func seeds(_ arguments: ParsedArguments) -> CampaignSeeds? {
    if let range = arguments[.seeds] { return .range(range) }
    let base = arguments[.seedFrom].map { text in
      var digest = Digest()
      digest.absorb(text)
      return digest.value
    }
    return (arguments[.seed] ?? base).map(CampaignSeeds.drawn)
  }

  /// Why a campaign that stands like this has to stop; nil while it may go on.
  mutating func reasonToStop(_ result: CampaignResult) -> String? {
    let now = Date()
    if result.behaviours.count > known.count { known = (result.behaviours.count, now) }
    if Interrupt.isRequested { return "interrupted" }
    // One seed alone may have met a rare failure of a start that mostly works.
    if result.hasNeverStarted, result.runs >= 2, result.unrunScenarios.isEmpty {
      return "the cluster does not start"
    }
    if let deadline, now >= deadline { return "its time is over" }
    // Shrinking counts towards the time of the campaign, and gets at most half of it.
    let reserve = min(secondsToShrink * Double(result.groups.count), (limits.seconds ?? 0) / 2)
    if let deadline, now + reserve >= deadline { return "the rest of its time is for shrinking" }
    let failures: Int = result.groups.count { !$0.example.isAmong(tolerated) }
    if failures >= mostFailures { return "enough distinct failures" }
    guard let patience = limits.quiet_seconds, now.timeIntervalSince(known.since) >= patience else {
      return nil
    }
    return "nothing new for \(Int(patience)) s"
  }

  private static func refuseContradictions(
    _ arguments: ParsedArguments
  ) throws(CommandFailure) {
    let given = [
      ("seeds", arguments[.seeds] != nil), ("seed", arguments[.seed] != nil),
      ("seed-from", arguments[.seedFrom] != nil),
    ].filter(\.1).map(\.0)
    var complaint: String?
    if given.count > 1 { complaint = "--\(given[0]) and --\(given[1]) exclude each other" }
    if arguments[.seeds] != nil, arguments[.runs] != nil {
      complaint = "--runs and --seeds exclude each other"
    }
    if arguments[.seeds] != nil, arguments.has(.balance) {
      complaint = "--balance and --seeds exclude each other"
    }
    if arguments[.part] != nil, given.isEmpty {
      complaint = "--part needs the --seed that all parts have in common"
    }
    if arguments.has(.resume), ResultsFile.path(by: arguments) == nil {
      complaint = "--resume needs --results FILE"
    }
    if arguments[.results] != nil, arguments[.out] != nil {
      complaint = "--results and --out exclude each other"
    }
    if let complaint { throw CommandFailure("\(Program.name) fuzz: \(complaint)\n", code: .usage) }
  }
}
