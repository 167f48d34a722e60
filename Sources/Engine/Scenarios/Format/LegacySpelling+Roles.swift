import Simulation
import Text

/// `system.servers` counted the storages too, which were the last of them.
extension LegacySpelling {
  static let serversPath = ["system", "servers"]
  static let storagesPath = ["system", "options", "storages"]
  static let rolesPath = ["system", "roles"]

  private static let storageRole = "storage"

  /// The role of the servers that are no storages.
  private var mainRole: String { knownProtocol == .redlock ? "store" : ClusterShape.serverRole }

  /// The fewest storages, which is also the default.
  private var leastStorages: Int {
    switch knownProtocol {
    case .locks, .redlock: 1
    case .coordination: workload == "leader-election" ? 1 : 0
    case .raft, .plans, nil: 0
    }
  }

  /// The option `storages`, where the protocol had it; elsewhere it stays, as an unknown key.
  private var storagesOption: JSON5Value? {
    knownProtocol == .locks || knownProtocol == .coordination ? written[Self.storagesPath] : nil
  }

  /// The document with roles in place of both counts.
  func withRoles() throws(ScenarioError) -> JSON5Value {
    let servers = written[Self.serversPath]
    guard let span = (servers ?? storagesOption)?.span else { return written }
    let total =
      try count(servers, label: "servers", in: 1...31) ?? 0
    let storages =
      try count(storagesOption, label: "storages", in: leastStorages...8) ?? leastStorages
    guard storages < total else {
      throw ScenarioError(
        in: source, at: span,
        "servers counts the storages too: \(total) leaves no node for the role \"\(mainRole)\"",
        hint: "it must be at least \(storages + 1)")
    }
    var roles = JSON5Value(.object([]), at: span)
    for (role, size) in [(mainRole, total - storages), (Self.storageRole, storages)] where size > 0
    {
      roles = roles.setting(role, to: JSON5Value(.integer(Int128(size)), at: span))
    }
    let rest = storagesOption == nil ? written : written.updating(Self.storagesPath) { _ in nil }
    return rest.updating(["system"]) { $0.removing(["servers"]).setting("roles", to: roles) }
  }

  private func count(
    _ value: JSON5Value?, label: String, in range: ClosedRange<Int>
  ) throws(ScenarioError) -> Int? {
    guard let value else { return nil }
    return try StrictValue(value, label: label, in: source).integer(in: range)
  }
}

extension JSON5Value {
  /// The sizes of the roles of a document; each had one group in the legacy spelling.
  var groupSizes: [Int] {
    self[LegacySpelling.rolesPath]?.children.compactMap { size(ofRole: $0.step) } ?? []
  }

  fileprivate func size(ofRole role: String) -> Int? {
    guard case .integer(let size) = self[LegacySpelling.rolesPath + [role]]?.kind,
      (0...31).contains(size)
    else { return nil }
    return Int(size)
  }
}

extension ScenarioSetting {
  /// Whether it sets `system.servers`, and by that the sizes of the roles.
  var countsServers: Bool { name == LegacySpelling.serversPath.joined(separator: ".") }
}
