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
