/// Decides which runs a `Campaign` makes, and which worker makes each of them.
///
/// Which runs exist must not depend on the number of workers. Only their distribution may.
package protocol CampaignSchedule {
  /// The shard of the campaign's runs that this schedule hands out.
  var part: CampaignPart { get }

  /// The number of unanswered runs that one worker may hold.
  var queueLength: Int { get }

  /// Returns the next run for the worker at `index`, or nil if no run is left for that worker.
  ///
  /// `latestRuns` holds the run that each worker was last given. A worker keeps a snapshot of that run's boot, so
  /// a run with the same boot is cheapest there.
  mutating func nextRun(forWorkerAt index: Int, latestRuns: [CampaignRun?]) -> CampaignRun?

  /// Takes back the runs that a worker had not begun when it died, so that they are handed out again.
  mutating func takeBack(_ runs: [CampaignRun])

  /// Tells the schedule the outcome of a run, in case that makes later runs needless.
  mutating func record(_ outcome: Outcome, of run: CampaignRun)
}
