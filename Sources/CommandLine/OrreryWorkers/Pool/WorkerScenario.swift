package import Exploration
package import Supervisor

/// A scenario (the description of a simulated system, its workload and its faults), as a worker process needs it in
/// order to fork runs from snapshots.
package protocol WorkerScenario {
  /// The means to simulate this scenario for any seed from the beginning, without a snapshot.
  var experiment: Experiment { get }

  /// Whether the simulated machines run real server programs, such as PostgreSQL; only such runs can be forked from
  /// snapshots.
  var runsServers: Bool { get }

  /// The facilities that Orrery attaches to this scenario's simulated runs of real Linux programs: recorders, debugging
  /// aids and the state for snapshots.
  var runContext: RunContext { get }

  /// Returns a runnable form of this scenario whose runs use the recorders, debugging aids and snapshot state in
  /// `context`, such as those of a restored snapshot.
  func underTest(in context: RunContext) -> ScenarioUnderTest

  /// Makes all of this process's output call the simulated machines by the names that this scenario gives them, until
  /// another scenario does the same.
  func adoptNodeNames()
}
