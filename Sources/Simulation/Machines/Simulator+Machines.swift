public import Determinism
public import ProtocolKit

/// How the world reaches its machines.
extension Simulator {
  /// The machine of a node, or nil while the node is down.
  public func machine(of node: NodeID) -> (any StateMachine)? {
    nodes[node].process.isUp ? machines.machine(at: seat(of: node)) : nil
  }

  /// How often each rule of the system had something to decide, in the order of its properties.
  public var exercisedRules: [Int] { machines.exercisedRules }

  /// The rules that have been waived so far, and the losses that the configuration allowed.
  ///
  /// With the invariants off the rules see no events, so they vouch for no loss, and for no absence of one.
  public var caveats: Caveats {
    let caveats: Caveats = machines.caveats
    guard !configuration.checksInvariants else { return caveats }
    var unobserved: Caveats = Caveats()
    unobserved.absent = caveats.absent
    // What lives outside of the world is measured there, not by its rules.
    if !deployment.canBeCopied {
      (unobserved.metrics, unobserved.remarks) = (caveats.metrics, caveats.remarks)
      (unobserved.claims, unobserved.historyWaiver) = (caveats.claims, caveats.historyWaiver)
    }
    return unobserved
  }

  /// When a client was last refused in favour of a competitor, if ever.
  public func lastPreemption(of client: NodeID) -> Instant? { lastPreemptions[client] }

  /// Whether rules are shown what a node does; they know nothing of a twin.
  @inline(__always)
  func judges(_ node: NodeID) -> Bool { configuration.checksInvariants && !isCopy(node) }

  func isLeading(_ node: NodeID) -> Bool {
    nodes[node].process.isUp && machines.isLeading(at: seat(of: node))
  }

  var machines: any AnyMachines {
    get {
      guard let restingMachines else { preconditionFailure("the machines are at work") }
      return restingMachines
    }
    _modify {
      var machines = takeMachines()
      defer { restingMachines = machines }
      yield &machines
    }
  }

  /// Lets the machines act on the rest of the world; they leave it meanwhile, so that nothing is copied.
  mutating func withMachines<Result>(
    _ act: (inout any AnyMachines, inout Simulator) throws(InvariantViolation) -> Result
  ) throws(InvariantViolation) -> Result {
    var machines = takeMachines()
    defer { restingMachines = machines }
    return try act(&machines, &self)
  }

  private mutating func takeMachines() -> any AnyMachines {
    defer { restingMachines = nil }
    return machines
  }
}
