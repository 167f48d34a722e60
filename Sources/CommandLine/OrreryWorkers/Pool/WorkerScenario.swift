package import Exploration
package import Supervisor

/// What a worker process needs of a scenario in order to make its runs from snapshots.
package protocol WorkerScenario {
  /// The `Experiment` that runs the scenario for a seed from the beginning, without a snapshot.
  var experiment: Experiment { get }

  /// Whether the scenario's nodes are real servers, the only kind of node that has snapshots.
  var runsServers: Bool { get }

  /// The recorders, debugging aids and snapshot state that the scenario's runs of external programs use.
  var runContext: RunContext { get }

  /// Returns the scenario with another context for its runs, such as the context of a restored snapshot.
  func underTest(in context: RunContext) -> ScenarioUnderTest

  /// Makes this process print nodes under the names that the scenario gives them.
  func adoptNodeNames()
}
