import OrreryDrivers
import SystemKit

/// The words that a command line can use.
package enum MaelstromNames {
  package static var workloads: [String] { WorkloadOptions.Name.ofMaelstrom.map(\.rawValue) }
  package static var topologies: [String] { Topology.allCases.map(\.rawValue) }

  /// The keys of `clients` that a workload has.
  package static func keys(ofWorkload name: String) -> [String] {
    WorkloadOptions.Name(rawValue: name).map(WorkloadOptions.known)?.map(\.name) ?? []
  }
}
