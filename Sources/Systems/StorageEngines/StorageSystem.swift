import ProtocolKit
import Scenarios
import Simulation
public import SystemKit
import Text

/// The server, then its clients.
typealias StorageCluster = Roles<StorageServer, StorageClient>

extension System {
  /// A key-value server on an LSM-tree or a B-tree.
  public static let storageEngine: System = System(
    "storage-engine", of: StorageCluster.self,
    summary: "A key-value server on an LSM-tree or a B-tree, in files on the simulated disk.",
    roles: [.init("server", size: 1...1)], workloads: [BatchWorkload.name],
    defects: StorageDefects.slugs, judges: [], marks: StorageEngine.marks + ["write-deduplicated"]
  ) { (scenario, defects) throws(ScenarioError) in
    var workload = try BatchWorkload(scenario.clients)
    (workload.end, workload.clients) = (scenario.changesEnd, scenario.clientMembers.count)
    var options = StorageConfiguration()
    try scenario.system.read(
      StorageConfiguration.options + [.flag("sync", \.syncsWrites)], into: &options)
    options.defects = StorageDefects(named: defects)
    if workload.valueSize > options.maxValueSize {
      try scenario.refuse(
        ConfigurationComplaint(
          "value_size", text: "must fit in a page: at most \(options.maxValueSize)",
          hint: "lower it, or raise page_size to \(workload.valueSize + 32)"))
    }
    let servers = scenario.cluster.members(of: "server").nodes
    let client = StorageClient.Configuration(
      workload: workload, server: servers[0], clients: scenario.clientMembers)
    return Setup(machine: .init(servers, play: options, others: client), judges: [])
  }
}
