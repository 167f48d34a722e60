import Determinism
import Histories
import ProtocolKit
import Simulation

extension [String] {
  /// Takes the reports out of the lines of a node's assertions, whose file they share since no fault reaches it.
  mutating func takeReports() -> [String] {
    defer { removeAll { !$0.hasPrefix("{") } }
    // A line without its break comes again once it is whole.
    return filter { !$0.hasPrefix("{") && $0.utf8.last == UInt8(ascii: "\n") }
  }
}

extension HostedNode {
  /// Far beyond those of the clients.
  private static let firstReportingProcess: Int64 = 1_000_000_000

  /// Adds an operation to the history that no driver performs, and that ends at once.
  func record(_ function: String, key: Value, input: Value, with effects: inout Effects<Frame>) {
    let process: ProcessID = ProcessID(Self.firstReportingProcess + Int64(id.denseIndex))
    let operation: OperationID = effects.invoke(
      Invocation(process: process, function: function, key: key, input: input))
    effects.complete(operation, as: .ok(.none))
  }
}

extension Cluster {
  /// Why it may be nobody's fault that reports stay away after the heal.
  var excuseForSilence: String? {
    let gone: ClusterShape.Role? = options.cluster.roles.first { role in
      !role.nodes.isEmpty && role.nodes.allSatisfy { self[$0].isGone }
    }
    return verdicts.waiver ?? gone.map { "every node of the role \($0.name) is gone for good" }
  }
}
