import OrreryImages
package import Supervisor

/// A command of a test template on one node, as Antithesis defines it.
struct TestCommand {
  /// The prefixes of the commands' names.
  enum Kind: String, CaseIterable {
    case first = "first_"
    case parallel = "parallel_driver_"
    case serial = "serial_driver_"
    case singleton = "singleton_driver_"
    case anytime = "anytime_"
    case eventually = "eventually_"
    case finally = "finally_"

    static let drivers: [Kind] = [.parallel, .serial, .singleton]

    var runsInChaos: Bool { self == .anytime || Self.drivers.contains(self) }
  }

  let kind: Kind
  let file: AntithesisFiles.Executable
  let node: HostedNode

  /// Relative to the folder of all templates.
  var path: String { "\(file.template)/\(file.name)" }
  /// False once its node will never run again.
  var isAvailable: Bool { !node.isGone && node.state != .finished }

  /// Those of all nodes; what a server has only because it shares the clients' image is left to the clients.
  static func all(in cluster: Cluster) -> [TestCommand] {
    let all: [TestCommand] = cluster.nodes.flatMap { node in
      node.host.antithesisFiles.executables.compactMap { file in
        file.kind.map { TestCommand(kind: $0, file: file, node: node) }
      }
    }
    return all.filter { command in
      command.node.isClient || !all.contains { $0.node.isClient && $0.hasSameFile(as: command) }
    }
  }

  private func hasSameFile(as other: TestCommand) -> Bool {
    path == other.path && file.isOfImage && other.file.isOfImage
      && node.host.image?.digest == other.node.host.image?.digest
  }
}

extension AntithesisFiles.Executable {
  fileprivate var kind: TestCommand.Kind? {
    template.hasPrefix("helper_")
      ? nil : TestCommand.Kind.allCases.first { name.hasPrefix($0.rawValue) }
  }
}

extension AntithesisFiles {
  package var hasTestCommands: Bool { executables.contains { $0.kind != nil } }
}
