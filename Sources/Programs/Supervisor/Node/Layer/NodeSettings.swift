#if os(Linux)
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// The files of `/etc` that differ for a node: its names and its users.
enum NodeSettings {
  static let paths: [String] = [
    "hosts", "host.conf", "hostname", "resolv.conf", "nsswitch.conf", "passwd", "group",
  ].map { "/etc/" + $0 }

  /// The fields of the machine's system users in `/etc/passwd`, which configurations may name; human users are left
  /// out.
  private static let systemUsers: [[Substring]] = systemEntries(of: "/etc/passwd", fields: 7)
  private static let systemGroups: [[Substring]] = systemEntries(of: "/etc/group", fields: 4)

  /// Returns the contents of a node's generated `/etc` files, such as `hosts` and `passwd`, in the order of `paths`.
  ///
  /// A container gets only the first four, which are about host names.
  static func texts(of host: Host) -> [String] {
    let own: [(name: String, number: uid_t)] =
      [("root", 0)] + (host.user == 0 ? [] : [(host.userName, host.user)])
    let isOther = { (entry: [Substring]) -> Bool in entry[0] != host.userName }
    let users: [String] =
      own.map { "\($0):x:\($1):\($1)::\(NodePaths.directory):/bin/sh" }
      + systemUsers.filter(isOther).map { "\($0[0]):x:\($0[2...].joined(separator: ":"))" }
    let groups: [String] =
      own.map { "\($0):x:\($1):" } + systemGroups.filter(isOther).map { "\($0[0]):x:\($0[2]):" }
    let files: [[String]] = [
      hosts(of: host.plan, with: host.layout.settings.extraHosts), ["multi on"], [host.hostname],
      ["nameserver 127.0.0.11"],
      ["passwd: files", "group: files", "hosts: files dns", "services: files"], users, groups,
    ]
    return files.prefix(host.container == nil ? files.count : 4).map {
      $0.map { $0 + "\n" }.joined()
    }
  }

  private static func hosts(of plan: HostPlan, with extra: [String]) -> [String] {
    // An entry of `extra_hosts` wins over a node's or a role's name, as it does over Docker's DNS.
    let given: [Substring] = extra.compactMap { $0.split(separator: " ").last }
    return ["127.0.0.1 localhost", "::1 localhost ip6-localhost ip6-loopback"] + extra
      + addresses(of: plan).filter { !given.contains($0.name[...]) }.map(\.line)
  }

  /// The lines of `/etc/hosts` for nodes and services.
  ///
  /// A reverse look-up takes the first line with an address, so the nodes come before the services.
  static func addresses(of plan: HostPlan) -> [(name: String, line: String)] {
    let line = { (address: UInt32, name: String) -> (name: String, line: String) in
      (name, "\(Endpoint.text(of: address)) \(name)")
    }
    return plan.names.enumerated().map { line(Endpoint.address(ofNode: $0.offset), $0.element) }
      + plan.services.flatMap { service in service.addresses.map { line($0, service.name) } }
  }

  private static func systemEntries(of path: String, fields: Int) -> [[Substring]] {
    FileTree.lines(of: path).map { $0.split(separator: ":", omittingEmptySubsequences: false) }
      .filter { entry in
        guard entry.count == fields, let number = Int(entry[2]) else { return false }
        return (1..<1_000).contains(number) || number == 65_534
      }
  }
}
#endif
