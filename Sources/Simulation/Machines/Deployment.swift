public import ProtocolKit

/// What runs in a world: machines of some type, and what all of them are told.
///
/// Create it where the type is known. The loop that hands machines their inputs is compiled there, for
/// them; the rest of the world is compiled once for all (decision 0023).
public struct Deployment: Sendable {
  /// The rules that are checked after every event.
  public let rules: [Rule]
  let makeMachines: @Sendable (_ nodeCount: Int, _ isNarrated: Bool) -> any AnyMachines

  /// Creates the deployment of machines of one type.
  public init<Machine: StateMachine>(
    of machine: Machine.Type, told configuration: Machine.Configuration
  ) {
    rules = Machine.Rules.rules
    makeMachines = { nodeCount, isNarrated in
      Machines<Machine>(configuration, nodeCount: nodeCount, isNarrated: isNarrated)
    }
  }
}
