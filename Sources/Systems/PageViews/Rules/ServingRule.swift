import ProtocolKit
import Streams

/// What the serving layer promises.
enum ServingRule: Int, RuleName {
  case noOvercount, matchesOutputs, durable, monotonic, layersAgree
  case swapsWhenCaughtUp, swaps, catchesUp, exact

  var rule: Rule {
    switch self {
    case .noOvercount:
      Rule(
        "page-views-no-overcount",
        "no count is higher than the number of events that the log has for that page and window",
        because: "An event that two layers both contribute is counted twice.")
    case .matchesOutputs:
      Rule(
        "page-views-matches-outputs",
        """
        an answer counts exactly the events in the jobs' outputs, up to the output offsets that \
        the answer reports
        """,
        because: "An answer may be stale, but it says how stale, and loses nothing at the seam.")
    case .durable:
      Rule(
        "page-views-durable", "a server answers only from updates that it has synced",
        because: "A power loss would take counts or a swap back that a dashboard has shown.")
    case .monotonic:
      Rule(
        "page-views-monotonic",
        """
        a server never answers from earlier offsets than before, or swaps back to the old \
        version, unless it has lost its disk
        """,
        because: "Counts that a dashboard has shown would shrink after a restart.")
    case .layersAgree:
      Rule(
        "page-views-layers-agree",
        "a count served from the speed layer omits no event that the batch layer would count in the same input",
        because:
          "If the layers disagree, a count changes its meaning when the next batch view arrives.")
    case .swapsWhenCaughtUp:
      Rule(
        "page-views-swap-caught-up",
        "the new version is served only once it has reached the old version's newest window",
        because: "The newest windows would vanish from the answers until it has caught up.")
    case .swaps:
      Rule(
        "page-views-swaps",
        "after the faults heal, servers swap to the new version if it has caught up",
        because: "A serving layer that never swaps is right for ever, by the old definition.")
    case .catchesUp:
      Rule(
        "page-views-catches-up",
        "after the faults heal, a server reads to the end of each job output that it answers from",
        because: "The last batch view would hide a server that ignores the speed layer.")
    case .exact:
      Rule(
        "page-views-exact",
        """
        the final answers equal a sequential count of the input; with Kappa, events that the \
        served version found late are not counted
        """,
        because: "Neither failures nor the way in which the input is reprocessed may show.")
    }
  }
}

/// The rules of the stream job that Kappa embeds a second time.
struct NewVersionRule: RuleName {
  static let prefix: String = "new-"
  static var allCases: [Self] { StreamJob.Audit.rules.indices.map { Self(rawValue: $0) } }

  let rawValue: Int

  var rule: Rule {
    let rule = StreamJob.Audit.rules[rawValue]
    return Rule(Self.prefix + rule.slug, rule.statement, because: rule.rationale)
  }

  /// A job's waivers under these names, without its metrics.
  static func renaming(_ caveats: Caveats) -> Caveats {
    var renamed = Caveats()
    for waiver in caveats.waivers {
      renamed.waive(allCases.filter { $0.rule.slug == prefix + waiver.rule }, by: waiver.setting)
    }
    return renamed
  }
}
