package import Exploration
package import OrreryReplay
package import ProtocolKit
import Scenarios
import Simulation
package import SystemKit
import Text

/// The arguments of `simulate` as a scenario, so that they mean and are checked as they would be in a file.
package struct TestCluster {
  /// The compiler does not count a thrown type as a use of its import.
  package typealias Failure = TestFailure

  let nodes: Int
  let clients: Int
  let faults: [InjectedFault]
  let maxDown: Int?
  let chaos: Duration
  let quiet: Duration

  package init(
    nodes: Int, clients: Int = 0, faults: [InjectedFault], maxDown: Int?, chaos: Duration,
    quiet: Duration
  ) {
    (self.nodes, self.clients, self.faults) = (nodes, clients, faults)
    (self.maxDown, self.chaos, self.quiet) = (maxDown, chaos, quiet)
  }

  private static let sizes: ClosedRange<Int> = 1...ClusterShape.serverLimit

  private func requireSize(named name: String) throws(TestFailure) {
    guard Self.sizes.contains(nodes) else {
      throw TestFailure("\(name) must be between 1 and \(Self.sizes.upperBound), not \(nodes)")
    }
  }

  func experiment<Machine: StateMachine>(
    of machine: Machine.Type, told given: Machine.Configuration?
  ) throws(TestFailure) -> Experiment {
    try requireSize(named: "nodes")
    guard !Machine.Rules.rules.isEmpty else {
      throw TestFailure("there is nothing to check: pass a closure as always: or eventually:")
    }
    let implied: [Any] = [Membership.first(nodes), ()]
    guard let configuration = given ?? implied.compactMap({ $0 as? Machine.Configuration }).first
    else {
      throw TestFailure("the nodes need a \(Machine.Configuration.self): pass it as configuration:")
    }
    return try experiment(of: Setup<Machine>(machine: configuration), sizeName: "nodes")
  }

  package func experiment(
    of setup: Setup<some StateMachine>, sizeName: String
  ) throws(TestFailure) -> Experiment {
    try requireSize(named: sizeName)
    try refuseIdleFaults()
    let system: System = System(
      "test", summary: "", roles: [System.Role(ClusterShape.serverRole, size: Self.sizes)]
    ) { _, _ in setup }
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
        clients: { count: \(clients) },
        network: {}, clocks: {}, faults: { \(maxDown.map { "max_down: \($0)" } ?? "") },
        phases: { chaos: \(InjectedFault.text(chaos)), quiet: \(InjectedFault.text(quiet)) },
      }
      """
    return SourceText(text, file: "simulate")
  }
}
