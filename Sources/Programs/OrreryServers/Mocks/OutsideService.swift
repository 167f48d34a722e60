import Determinism
import OrrerySuites
import OrreryTCP
import ProtocolKit
import Simulation
import Supervisor
import Text

/// What a mock stands for: the keys `stands_for` and `certificate_expires` of a role.
struct OutsideService: Hashable, Sendable {
  struct Origin: Hashable, Sendable {
    let host: String
    let port: UInt16
    let hasTLS: Bool
  }

  let origins: [Origin]
  /// Where the mock speaks plain HTTP.
  let port: UInt16
  /// How long after the scenario's date its certificate expires.
  let expiry: Nanoseconds?

  /// Nil without `stands_for`.
  init?(in section: inout StrictObject, listeningOn port: UInt16?) throws(ScenarioError) {
    let expires: StrictValue? = section.optional("certificate_expires")
    let expiry: Nanoseconds? = try expires?.signedDuration()
    let value: StrictValue? = section.optional("stands_for")
    let origins: [Origin] = try value?.origins() ?? []
    if let expires, !origins.contains(where: \.hasTLS) {
      throw expires.failure(
        "this role has no certificate", hint: #"add stands_for: "https://api.example.com""#)
    }
    guard let value else { return nil }
    guard let port else {
      throw value.failure(
        "a mock must name the port on which it speaks plain HTTP", hint: "add ready: { port: 8080 }"
      )
    }
    let plain: [UInt16] = [port] + origins.filter { !$0.hasTLS }.map(\.port)
    if let shared = origins.first(where: { $0.hasTLS && plain.contains($0.port) }) {
      throw value.failure(
        "port \(shared.port) cannot have both TLS and plain HTTP",
        hint: "Orrery adds the TLS; serve plain HTTP on another port")
    }
    (self.origins, self.port, self.expiry) = (origins, port, expiry)
  }

  var hosts: [String] {
    origins.reduce(into: []) { if !$0.contains($1.host) { $0.append($1.host) } }
  }

  /// One for each port on which its terminator listens.
  var forwarded: [Origin] {
    origins.reduce(into: []) { found, origin in
      if origin.port != port, !found.contains(where: { $0.port == origin.port }) {
        found.append(origin)
      }
    }
  }
}

extension StrictValue {
  fileprivate func origins() throws(ScenarioError) -> [OutsideService.Origin] {
    guard isList else { return [try origin()] }
    let all: [OutsideService.Origin] = try list { (url) throws(ScenarioError) in try url.origin() }
    guard all.isEmpty else { return all }
    throw failure("\(label) must not be empty", hint: #"such as "https://api.example.com""#)
  }

  private func origin() throws(ScenarioError) -> OutsideService.Origin {
    let url: String = try text().lowercased()
    let pattern = /http(s?):\/\/((?:[a-z0-9][a-z0-9-]*\.)+[a-z][a-z0-9-]*)(?::([0-9]+))?\/?/
    guard url.allSatisfy(\.isASCII), let match = url.wholeMatch(of: pattern), match.2.count <= 253,
      match.2.split(separator: ".").allSatisfy({ $0.count < 64 }),
      let port = UInt16(match.3 ?? (match.1.isEmpty ? "80" : "443")), port > 0
    else {
      throw failure(
        "stands_for takes a URL with a domain name, and without a path",
        hint: #"such as "https://api.example.com" or "http://example.com:8080""#)
    }
    return OutsideService.Origin(host: String(match.2), port: port, hasTLS: !match.1.isEmpty)
  }
}

extension ServerOptions {
  /// Gives the mocks their names and certificates; errors stand at `place`.
  mutating func addMocks(at place: StrictValue) throws(ScenarioError) {
    for (role, program) in zip(cluster.roles, programs) {
      guard let service = program.service else { continue }
      let nodes: [Int] = role.nodes.map(\.denseIndex)
      for name in service.hosts {
        guard !(plan.services.map(\.name) + hostnames.map(\.name)).contains(name) else {
          throw place.failure(
            "\(role.name) stands for \(name), but that name is taken",
            hint: "remove it from aliases, hostnames, or the other role's stands_for")
        }
        plan.services.append(HostPlan.Service(name: name, nodes: nodes, mockPort: service.port))
      }
      guard !service.forwarded.isEmpty else { continue }
      let end: CalendarTime =
        service.expiry.map {
          CalendarTime(seconds: date.time.seconds + Int($0.count / 1_000_000_000))
        }
        ?? date.time.adding(days: 365)
      let start: CalendarTime = CalendarTime(seconds: min(date.time.seconds, end.seconds))
      plan.mocks.append(
        MockPlan(
          names: service.hosts, nodes: nodes,
          notBefore: start.adding(days: -30), notAfter: end, hasImage: program.image != nil))
    }
  }
}
