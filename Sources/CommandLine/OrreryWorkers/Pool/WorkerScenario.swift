package import Exploration
package import Supervisor

/// What a worker process needs of a scenario in order to make its runs from snapshots.
package protocol WorkerScenario {
  /// The experiment that makes the scenario's runs from their start.
  var experiment: Experiment { get }

  /// Whether the scenario's nodes are real servers, the only kind of node that has snapshots.
  var runsServers: Bool { get }

  /// The context that the scenario's runs hand to external programs.
  var runContext: RunContext { get }

  /// Returns the scenario with another context for its runs, such as the context of a restored snapshot.
  func underTest(in context: RunContext) -> ScenarioUnderTest

  /// Makes this process print nodes under the names that the scenario gives them.
  func adoptNodeNames()
}
