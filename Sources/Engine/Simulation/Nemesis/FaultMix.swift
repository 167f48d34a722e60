/// `faults.mix`: which part of the preset `production` a run of real servers has.
///
/// Faults hide each other's bugs, above all a restart, which cures whatever was stuck.
package enum FaultMix: String, Hashable, Sendable, CaseIterable {
  /// The run draws one of the others, but no outage.
  case any
  /// Applications keep their processes, while what they depend on fails.
  case dependencies
  /// Mostly kills, stops and deployments.
  case restarts
  case all
  case oneKind = "one-kind"
  case oneFault = "one-fault"
  /// One fault fills most of the chaos phase.
  case outage
}
