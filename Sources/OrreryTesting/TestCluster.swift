import Exploration
import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text

/// The arguments of `simulate` as a scenario, so that they mean and are checked as they would be in a file.
struct TestCluster {
  let nodes: Int
  let faults: [InjectedFault]
  let maxDown: Int?
  let chaos: Duration
  let quiet: Duration

  func experiment<Machine: StateMachine>(
    of machine: Machine.Type, told given: Machine.Configuration?
  ) throws(TestFailure) -> Experiment {
    let sizes = 1...ClusterShape.serverLimit
    guard sizes.contains(nodes) else {
      throw TestFailure("nodes must be between 1 and \(sizes.upperBound), not \(nodes)")
    }
    guard !Machine.Rules.rules.isEmpty else {
      throw TestFailure("there is nothing to check: pass a closure as always: or eventually:")
    }
    try refuseIdleFaults()
    let implied: [Any] = [Membership.first(nodes), ()]
    guard let configuration = given ?? implied.compactMap({ $0 as? Machine.Configuration }).first
    else {
      throw TestFailure("the nodes need a \(Machine.Configuration.self): pass it as configuration:")
    }
    let system = System(
      "test", of: machine, summary: "", roles: [System.Role(ClusterShape.serverRole, size: sizes)]
    ) { _, _ in Setup(machine: configuration) }
    do {
      return try system.experiment(for: Scenario(source, settings: faults.flatMap(\.settings)))
    } catch {
      throw TestFailure(([error.message] + [error.hint].compactMap(\.self)).joined(separator: "; "))
    }
  }

  /// A fault that is replaced, or that asks for nothing, owes no evidence: its test would pass without it.
  private func refuseIdleFaults() throws(TestFailure) {
    if let idle = faults.compactMap(\.idleCall).first {
      throw TestFailure("\(idle) injects nothing: pass a value above zero, or remove it")
    }
    let paths = faults.flatMap(\.settings).map(\.name)
    for (place, path) in paths.enumerated() where paths[..<place].contains(path) {
      throw TestFailure("two faults set \(path), and the second would replace the first: keep one")
    }
  }

  private var source: SourceText {
    let text = """
      {
        orrery: 1, name: "test", summary: "The arguments of simulate.",
        system: { protocol: "test", roles: { server: \(nodes) } },
        network: {}, clocks: {}, faults: { \(maxDown.map { "max_down: \($0)" } ?? "") },
        phases: { chaos: \(InjectedFault.text(chaos)), quiet: \(InjectedFault.text(quiet)) },
      }
      """
    return SourceText(text, file: "simulate")
  }
}
