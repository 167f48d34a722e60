import Text

/// Converts a Compose service's host names, `extra_hosts` and `network_mode` into their equivalents in Orrery's
/// scenario file.
extension ComposeService {
  /// The service whose network this one shares through `network_mode`; nil if it has its own.
  var networkOwner: String? {
    resolved[["network_mode"]]?.scalar.flatMap { $0.contains(":") ? project.service(in: $0) : nil }
  }

  /// The names of the Compose networks that the service joins, such as `shop_default`, each of which is also a DNS
  /// domain.
  private var domains: [String] {
    guard let prefix = project.resolved[["name"]]?.scalar, networkOwner == nil else { return [] }
    let keys: [String] = (resolved[["networks"]]?.children ?? []).map { $0.value.scalar ?? $0.step }
    return (keys.isEmpty ? ["default"] : keys).map {
      project.resolved[["networks", $0, "name"]]?.scalar ?? "\(prefix)_\($0)"
    }
  }

  /// Returns the host names that Compose generates for a replica, counted from 1, such as `shop-web-2`; none if the
  /// service sets `container_name`.
  func containerNames(ofReplica number: Int) -> [String] {
    guard !domains.isEmpty, resolved[["container_name"]] == nil else { return [] }
    let own: String = "\(project.name)-\(name)-\(number)"
    return ([own] + qualifying([own])).filter(Self.isHostName)
  }

  /// Returns each host name with each of the service's Compose networks appended as a domain, such as
  /// `web.shop_default` for `web`.
  private func qualifying(_ names: [String]) -> [String] {
    domains.flatMap { domain in names.map { "\($0).\(domain)" } }
  }

  private static func isHostName(_ name: String) -> Bool {
    name.wholeMatch(of: /[A-Za-z0-9_.-]{1,64}/) != nil
  }

  mutating func convertNetwork(among all: [ComposeService], isTest: Bool) {
    convertNames(isTest: isTest)
    var owner: ComposeService = self
    while let next = all.first(where: { $0.name == owner.networkOwner && $0.name != owner.name }) {
      owner = next
    }
    if owner.name != name {
      set("network_of", .text(owner.role))
    } else if let mode = resolved[["network_mode"]]?.scalar,
      !["host", "bridge", "default"].contains(mode)
    {
      omit("network_mode: \(mode)", isHarmless: mode == "none")
    }
    // Containers with one network have one /etc/hosts.
    convert(hosts: owner.resolved[["extra_hosts"]])
  }

  private mutating func convertNames(isTest: Bool) {
    let links: [[Substring]] = (project.resolved[["services"]]?.children ?? []).flatMap {
      $0.value[["links"]]?.scalars ?? []
    }.map {
      $0.split(separator: ":")
    }
    var names: [String] =
      [name] + links.filter { $0.count == 2 && $0[0] == name }.map { String($0[1]) }
    names += ["hostname", "container_name"].compactMap { resolved[[$0]]?.scalar }
    names += (resolved[["networks"]]?.children ?? []).flatMap {
      $0.value[["aliases"]]?.scalars ?? []
    }
    omissions += names.filter(Self.isTaken).map { "the name \($0), which nodes have already" }
    names += qualifying(names).filter(Self.isHostName)
    // An alias stands for all nodes of a role.
    if replicas == 1 { names += containerNames(ofReplica: 1) }
    let own: String? = resolved[["hostname"]]?.scalar.flatMap { Self.isTaken($0) ? nil : $0 }
    set("hostname", own.map(JSON5Value.text))
    set("aliases", all: names.filter { (isTest || $0 != role) && $0 != own && !Self.isTaken($0) })
  }

  /// Converts Compose's `extra_hosts`, an object or a list of `NAME=ADDRESS` or `NAME:ADDRESS`, into a map from name to
  /// address in Orrery's scenario file.
  private mutating func convert(hosts: JSON5Value?) {
    let isList: Bool = if case .array = hosts?.kind { true } else { false }
    let entries: [String] = (hosts?.children ?? []).flatMap { step, value in
      (value.scalar.map { [$0] } ?? value.scalars).map { isList ? $0 : "\(step)=\($0)" }
    }
    var known: JSON5Value = .object(of: [])
    for entry in entries {
      let name: String = String(entry.prefix { !"=:".contains($0) })
      let address: String = entry.dropFirst(name.count + 1).filter { !"[]".contains($0) }
      if address.wholeMatch(of: /[0-9a-fA-F.:]+/) == nil || !Self.isHostName(name) {
        omissions.append("\(name) in extra_hosts")
      } else if known[[name]] == nil {
        known = known.setting(name, to: .text(address))
      } else {
        harmlessOmissions.append("a further address of \(name) in extra_hosts")
      }
    }
    set("extra_hosts", known.children.isEmpty ? nil : known)
  }
}
