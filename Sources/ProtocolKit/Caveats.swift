public import Determinism

/// What the counts of rules do not show: which rules a configuration waives, what it has lost, and what it costs.
public struct Caveats: Hashable, Sendable {
  /// A rule that was not enforced for the whole run.
  public struct Waiver: Hashable, Sendable {
    /// The rule's slug.
    public let rule: String
    /// The setting or fault that waives it, as a scenario writes it.
    public let setting: String
  }

  /// When a loss came to light, and what was lost.
  public struct LossEvidence: Hashable, Sendable {
    /// What was lost, with the subjects that a story is to follow.
    public let detail: Sentence
    /// The true instant.
    public let instant: Instant

    /// Creates the evidence of a loss.
    public init(_ detail: Sentence, at instant: Instant) {
      (self.detail, self.instant) = (detail, instant)
    }
  }

  /// The rules that were not enforced; they are reported as not promised.
  public private(set) var waivers: [Waiver] = []
  /// Settings that promised rules rest on, and that the real system does not have by default.
  package private(set) var assumptions: [Waiver] = []
  /// The slugs of rules about a role that the cluster does not have; they are not reported.
  public var absent: [String] = []
  /// Losses of acknowledged data that the configuration allows, each as a clause.
  public var losses: [String] = []
  /// The evidence of the first of `losses`; without it a story starts from the end of the run.
  public var lossEvidence: LossEvidence?
  /// Whether the rules would report such a loss.
  public var watchesLosses: Bool = false

  /// What the rules have measured on the way, for reports and comparisons.
  public var metrics: [Metric] = []

  /// Creates the caveats of rules that were enforced throughout.
  public init() {}

  /// Says that a setting waives some rules.
  public mutating func waive<Name: RuleName>(_ names: [Name], by setting: String) {
    waivers += names.map { Waiver(rule: $0.rule.slug, setting: setting) }
  }

  /// Says that some rules are promised only because of a setting.
  package mutating func assume<Name: RuleName>(_ setting: String, for names: [Name]) {
    assumptions += names.map { Waiver(rule: $0.rule.slug, setting: setting) }
  }

  /// The same caveats for rules whose slugs have a prefix.
  func prefixed(_ prefix: String) -> Caveats {
    var lifted = self
    lifted.waivers = waivers.map { Waiver(rule: prefix + $0.rule, setting: $0.setting) }
    lifted.assumptions = assumptions.map { Waiver(rule: prefix + $0.rule, setting: $0.setting) }
    lifted.absent = absent.map { prefix + $0 }
    return lifted
  }

  /// The caveats of two sets of rules.
  public static func + (left: Caveats, right: Caveats) -> Caveats {
    var both = left
    both.waivers += right.waivers
    both.assumptions += right.assumptions
    both.absent += right.absent
    both.losses += right.losses
    if left.losses.isEmpty { both.lossEvidence = right.lossEvidence }
    both.metrics += right.metrics
    both.watchesLosses = left.watchesLosses || right.watchesLosses
    return both
  }
}
