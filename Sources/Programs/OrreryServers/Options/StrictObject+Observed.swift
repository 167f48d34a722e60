import Determinism
import OrreryDrivers
import Scenarios
import Text

extension StrictObject {
  /// The workloads of real servers.
  static let workloadNames: [String] =
    WorkloadOptions.Name.allCases.map(\.rawValue) + ObservedWorkload.Name.allCases.map(\.rawValue)

  /// Reads the section `clients` if its workload has no clients.
  mutating func observedWorkload(in scenario: Scenario) throws(ScenarioError) -> ObservedWorkload? {
    var section: StrictObject = self
    // `httpMapping` has a better hint for that mistake.
    guard let value = section.optional("workload"), value.value.kind != .string("http") else {
      return nil
    }
    let written: String = try value.choice(of: "workload", among: Self.workloadNames)
    guard let name = ObservedWorkload.Name(rawValue: written) else { return nil }
    guard scenario.checks.maxOutage == nil else {
      throw value.failure(
        "\(written) has no requests for check.max_outage to measure", hint: "use clients.deadline")
    }
    var workload: ObservedWorkload = ObservedWorkload(name)
    try workload.read(&section)
    self = section
    return workload
  }
}
