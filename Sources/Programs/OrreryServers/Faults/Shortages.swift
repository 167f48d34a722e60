import OrreryDrivers
import OrreryTCP
import ProtocolKit
import Supervisor

/// The faults `fd-exhaustion` and `connection-limit` of one node.
final class Shortages {
  /// For so long a failed call may be why the program ends, as after a kill of one of its processes.
  private static let reach: Int64 = 15_000_000_000

  private unowned let node: HostedNode
  /// The faults that have begun and not ended.
  private var orders: [(resource: HostFault.Resource, entry: Int, hasStruck: Bool)] = []
  /// The last life in which a call got no descriptor, and until when that explains an exit.
  private var denial: (life: UInt64, expiry: Int64)?
  private var lastStep: Int64 = 0
  private var hasToldSpin: Bool = false

  init(of node: HostedNode) {
    self.node = node
  }

  /// The driver behind `clients.http` is Orrery's own, and not under test.
  private var lacksDescriptors: Bool {
    orders.contains { $0.resource == .descriptors } && node.command != HTTPClient.command
  }

  func begin(_ resource: HostFault.Resource, entry: Int) {
    orders.append((resource, entry, false))
    hasToldSpin = false
    apply()
  }

  func end(entry: Int) {
    guard let place = orders.firstIndex(where: { $0.entry == entry }) else { return }
    orders.remove(at: place)
    apply()
  }

  private func apply() {
    node.host.setLimits(
      ofConnections: orders.compactMap { ConnectionLimit($0.resource) },
      lacksDescriptors: lacksDescriptors)
  }

  /// Called after each step.
  func follow(_ setbacks: Setbacks, at now: Int64, in cluster: Cluster) {
    // A program cannot react while it is paused.
    if let expiry = denial?.expiry, lastStep <= expiry,
      node.pause.isInEffect || node.pause.lastEnd > lastStep
    {
      denial?.expiry = now + Self.reach
    }
    lastStep = now
    if let call = setbacks.deniedCall {
      denial = (node.lives, now + Self.reach)
      node.reassessment.disturb()
      if let entry = strike(where: { $0 == .descriptors }) {
        node.tell("calls \(call), and gets EMFILE", counting: .descriptorsDenied, of: entry)
      }
    }
    if setbacks.spinsOnAccept, !hasToldSpin {
      hasToldSpin = true
      node.tell("spins on accept, which keeps failing with EMFILE")
    }
    for hit in setbacks.deniedConnections {
      guard let entry = strike(where: { $0.covers(port: hit.port) }) else { continue }
      let verb: String =
        hit.denial == .closed ? "closes" : hit.denial == .refused ? "refuses" : "does not answer"
      let client: String = cluster.name(of: Endpoint(address: hit.client.address, port: 0))
      node.tell(
        "is at its limit, and \(verb) a connection from \(client) to port \(hit.port)",
        counting: .connectionsDenied, of: entry)
    }
  }

  /// Credits a hit to the latest fault that fits; returns its index in the plan if that is its first.
  private func strike(where fits: (HostFault.Resource) -> Bool) -> Int? {
    guard let place = orders.lastIndex(where: { fits($0.resource) }), !orders[place].hasStruck
    else { return nil }
    orders[place].hasStruck = true
    return orders[place].entry
  }

  /// A test, like a server that is not ready yet, may give up long after the call.
  func excuses(_ exit: ProgramExit) -> Bool {
    guard let denial, denial.life == node.lives, node.client?.excuse(for: exit.end) != .nothing
    else { return false }
    return exit.time <= denial.expiry || node.state.isStarting
  }
}

extension ConnectionLimit {
  fileprivate init?(_ resource: HostFault.Resource) {
    guard case .connections(let port, let denial) = resource else { return nil }
    switch denial {
    case .closed: self.init(port: port, denial: .closed)
    case .refused: self.init(port: port, denial: .refused)
    case .timeout: self.init(port: port, denial: .timeout)
    }
  }
}

extension HostFault.Resource {
  fileprivate func covers(port: UInt16) -> Bool {
    if case .connections(let own, _) = self { own ?? port == port } else { false }
  }
}
