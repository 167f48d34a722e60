import Exploration
import ProtocolKit
import Scenarios
import Simulation
import Text

/// How servers get options of their own: the system is set up once more with them, and only the
/// configuration of that setup is kept.
extension System {
  /// The worlds of a scenario, with some defects switched on.
  func simulate(
    _ scenario: Scenario, defects: [String]
  ) throws(ScenarioError) -> SimulationExperiment {
    var experiment: SimulationExperiment = try simulateAlike(scenario, defects)
    for own in try scenario.nodeOptions() {
      do throws(ScenarioError) {
        let other: SimulationExperiment = try simulateAlike(scenario.merging(own), defects)
        let servers: [NodeID] = own.places.map { scenario.cluster.servers[$0] }
        experiment.deployment.configure(servers, like: other.deployment)
      } catch {
        // The common options fit together, so the entry is to blame even if the error names one of them.
        let entry: StrictValue = own.entries[own.entries.count - 1]
        guard !own.entries.contains(where: { $0.value.contains(error.span) }) else { throw error }
        throw entry.failure("for \(entry.label), \(error.message)", hint: error.hint)
      }
    }
    return experiment
  }

  /// Throws an error at the first option in `system.nodes` that the system does not let differ by node.
  func requirePerNodeOptions(in scenario: Scenario) throws(ScenarioError) {
    let entries: [StrictValue] = try scenario.nodeOptions().flatMap(\.entries)
    guard !entries.isEmpty else { return }
    // A mistake in the common options comes first: it would keep the probe from the later ones.
    let sharesState: Bool = try !simulateAlike(scenario, []).canBeCopied
    let options: ValueForm = (sharesState ? nil : formOfOptions(in: scenario)) ?? .anything
    guard !options.perNodeKeys.isEmpty else {
      throw entries[0].failure(
        "no option of \(name) can differ by node", hint: "set it for all in system.options")
    }
    for entry in entries { try entry.requirePerNode(of: options) }
  }
}

extension StrictValue {
  fileprivate func requirePerNode(of options: ValueForm) throws(ScenarioError) {
    let allowed: [String] = options.perNodeKeys.map(\.name)
    try object { (section) throws(ScenarioError) in
      for key in options.keys where allowed.contains(key.name) {
        guard let value = section.optional(key.name), !key.isPerNode else { continue }
        try value.requirePerNode(of: key.form)
      }
      // Any other key is unknown, which `object` reports.
      let common: [String] = options.keys.map(\.name).filter { !allowed.contains($0) }
      guard let name = section.keys.first(where: common.contains) else { return }
      throw try section.required(name).failure(
        "\(name) cannot differ by node", hint: "only \(allowed.joined(separator: ", ")) can")
    }
  }
}

extension JSON5Value {
  /// Whether one of the values below this one stands at a place.
  fileprivate func contains(_ place: SourceSpan) -> Bool {
    children.contains { $0.value.span == place || $0.value.contains(place) }
  }
}
