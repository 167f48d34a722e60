package import Determinism

/// How a campaign stands: all that has to be known to go on with it in another process.
package struct CampaignStanding: Codable, Sendable {
  /// A run with its fingerprint, by which a later process sees whether runs are still the same.
  package struct Witness: Codable, Sendable {
    /// The run.
    package let run: CampaignRun
    /// The fingerprint of its events.
    package let digest: Digest
  }

  /// What the runs that have ended say.
  package private(set) var result: CampaignResult
  /// Which runs those are.
  package private(set) var ended: EndedRuns
  /// The last of them that did not die with its process.
  package private(set) var witness: Witness?

  /// Creates the beginning of a part of a campaign.
  package init(of experiments: [Experiment], part: CampaignPart) {
    result = CampaignResult(of: experiments)
    ended = EndedRuns(of: part)
  }

  /// Says why a run that it has taken in does not replay.
  package mutating func note(_ obstacle: ReplayObstacle, to outcome: Outcome) {
    result.note(obstacle, to: outcome)
  }

  /// Records what the failures with a signature need.
  package mutating func note(_ cause: FailureCause, of signature: String) {
    result.note(cause, of: signature)
  }

  /// Records what the tests have done without the simulation.
  package mutating func note(_ run: ControlRun) { result.note(run) }

  /// Records what the tests have done in laps; returns the groups of their findings.
  package mutating func note(_ results: LapResults) -> [CampaignResult.Group] {
    result.note(results)
  }

  /// Gives today's signatures to the failed tests that an earlier release has stored.
  ///
  /// `errorIn` derives an error from a runner's message.
  package mutating func migrateFailedTests(errorIn: (String) -> String?) {
    result.migrateFailedTests(errorIn: errorIn)
  }

  /// Takes in a run that has ended; returns what it found if nothing like it was known.
  package mutating func add(_ outcome: Outcome, of run: CampaignRun) -> CampaignResult.Group? {
    ended.insert(run.ordinal)
    if outcome.events > 0 { witness = Witness(run: run, digest: outcome.digest) }
    return result.add(outcome, ordinal: run.ordinal)
  }

  /// The same; returns every finding of the run that is new.
  package mutating func addFindings(of outcome: Outcome, in run: CampaignRun)
    -> [CampaignResult.Group]
  {
    guard add(outcome, of: run) != nil else { return [] }
    return result.groups.filter { $0.ordinal == run.ordinal && $0.count == 1 }
  }
}
