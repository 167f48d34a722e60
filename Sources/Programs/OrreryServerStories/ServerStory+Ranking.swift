import OrreryCapture

/// Which entries the timeline of a failure report prefers when it has no room for all.
extension ServerStory {
  /// The candidates of one kind, such as logged errors, for the failure report's list of events, with a limit on how
  /// many of the first are taken.
  private struct Quota {
    let steps: [Step]
    let most: Int

    init(_ steps: [Step], atMost most: Int) { (self.steps, self.most) = (steps, most) }

    /// Creates a quota that admits all of the given entries.
    init(all steps: [Step]) { self.init(steps, atMost: steps.count) }
  }

  /// All candidate entries for the report's timeline, the most wanted first; an entry may occur twice.
  ///
  /// The entries are ranked in two rounds. In the first, each kind gets a small quota, so that no kind can crowd out
  /// the others. The second round fills what room is left. The numbers are editorial: a higher quota tells more of one
  /// kind, and takes room from the kinds after it.
  var rankedSteps: [Step] {
    let datumPath: [Step] = trail.map(steps) ?? []
    let assertedRequests: [Step] = (clue?.requests ?? []).map { ($0.sent, words(for: $0)) }
    let operationRequests: [Step] = calls.flatMap(trafficSteps)
    let (errors, mentions, leaders): ([Step], [Step], [Step]) = (
      errorSteps, datumLogSteps, leaderSteps
    )
    // If something has stopped happening, the data and the requests that came through explain little.
    let isLiveness: Bool = failure.isLiveness
    let firstRound: [Quota] = [
      // The failure itself: where a stuck node waits, its last success, and its failed requests.
      Quota(waitSteps, atMost: 3),
      Quota(failureSteps, atMost: 5),
      Quota(stepsBehind, atMost: 2),
      // The data that the failure is about: how a lost value travelled, or what a failed assertion names.
      Quota(datumPath, atMost: isLiveness ? 0 : 5),
      Quota(assertedRequests, atMost: 8),
      Quota(mentions, atMost: clue == nil ? 0 : 2),
      // How the programs reacted: the errors that they logged, their exits, and the lost write that an error names.
      Quota(errors, atMost: 3),
      Quota(newRefrainSteps, atMost: 2),
      Quota(exitSteps, atMost: 2),
      Quota(fileSteps, atMost: 2),
      // The background: the traffic of the operations, what the deciding fault interrupted, and who led.
      Quota(operationRequests, atMost: isLiveness ? 1 : 3),
      Quota(contextSteps, atMost: 4),
      Quota(leaders, atMost: 2),
    ]
    let secondRound: [Quota] = [
      // More about the data comes first, since a story is about what became of it.
      Quota(mentions, atMost: 2),
      isLiveness ? Quota(datumPath, atMost: 2) : Quota(all: datumPath),
      Quota(all: assertedRequests),
      Quota(errors, atMost: 5),
      Quota(all: isLiveness ? [] : operationRequests),
      Quota(leaders, atMost: 4),
      // Log lines that were found only by keywords come last.
      Quota(turningPointSteps, atMost: 2),
    ]
    // The boot is not among the events of a story.
    return (firstRound + secondRound).flatMap {
      $0.steps.filter { $0.moment.event > 0 }.prefix($0.most)
    }
  }
}
