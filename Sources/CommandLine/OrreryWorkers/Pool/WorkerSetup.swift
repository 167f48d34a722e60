package import Supervisor

/// What a pool needs in order to start worker processes and to watch over them.
package struct WorkerSetup {
  /// What the pool has to know about one scenario in order to report a run that lost its process.
  package struct Scenario {
    let name: String
    /// Whether the scenario's nodes are external programs, which run outside the worker's process.
    let runsPrograms: Bool

    package init(name: String, runsPrograms: Bool) {
      self.name = name
      self.runsPrograms = runsPrograms
    }
  }

  /// The scenarios that every worker loads; a request to a worker (a `Question`) names one by its index here.
  let scenarios: [Scenario]
  /// The command-line arguments that make Orrery's executable a worker for those scenarios.
  let arguments: [String]
  /// The limits of the command, at which the pool kills a worker or stops waiting.
  let limits: WorkLimits
  /// The feed to which the pool posts the progress of its slowest run, for a status line.
  let progressFeed: ClusterFeed

  package init(
    scenarios: [Scenario], arguments: [String], limits: WorkLimits, progressFeed: ClusterFeed
  ) {
    self.scenarios = scenarios
    self.arguments = arguments
    self.limits = limits
    self.progressFeed = progressFeed
  }
}
