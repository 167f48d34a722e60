public import ProtocolKit

/// What runs in a world: machines of some type, and what all of them are told.
///
/// Create it where the type is known. The loop that hands machines their inputs is compiled there, for
/// them; the rest of the world is compiled once for all (decision 0023).
public struct Deployment: Sendable {
  /// The rules that are checked after every event.
  public let rules: [Rule]
  /// The external programs behind the machines, if there are any; such a world cannot be copied.
  package let programs: ExternalPrograms?
  let makeMachines:
    @Sendable (_ nodeCount: Int, _ isNarrated: Bool, _ seed: UInt64) -> (
      any AnyMachines, (any Hosts)?
    )

  /// Creates the deployment of machines of one type.
  public init<Machine: StateMachine>(
    of machine: Machine.Type, told configuration: Machine.Configuration
  ) {
    (rules, programs) = (Machine.Rules.rules, nil)
    makeMachines = { nodeCount, isNarrated, _ in
      (Machines<Machine>(configuration, nodeCount: nodeCount, isNarrated: isNarrated), nil)
    }
  }

  /// Creates the deployment of machines that run programs; each world gets a configuration of its own.
  package init<Machine: StateMachine>(
    of machine: Machine.Type, running programs: ExternalPrograms,
    told configuration: @escaping @Sendable () -> Machine.Configuration
  ) {
    (rules, self.programs) = (Machine.Rules.rules, programs)
    makeMachines = { nodeCount, isNarrated, _ in
      (Machines<Machine>(configuration(), nodeCount: nodeCount, isNarrated: isNarrated), nil)
    }
  }

  /// The same for real servers, whose machines are told the hosts of their world.
  package init<Machine: StateMachine>(
    of machine: Machine.Type, running programs: ExternalPrograms,
    on makeHosts: @escaping @Sendable (_ seed: UInt64) -> Machine.Configuration
  ) where Machine.Configuration: Hosts {
    (rules, self.programs) = (Machine.Rules.rules, programs)
    makeMachines = { nodeCount, isNarrated, seed in
      let hosts: Machine.Configuration = makeHosts(seed)
      return (Machines<Machine>(hosts, nodeCount: nodeCount, isNarrated: isNarrated), hosts)
    }
  }
}

/// The programs that the servers of a world run.
package struct ExternalPrograms: Sendable {
  /// Each program with its arguments.
  package let commands: [[String]]
  /// Where the scenario's own files lie, if the programs are real servers.
  package let folder: String?
  private let obstacle: @Sendable () -> String?

  /// Describes programs; the reason is evaluated only when it is asked for.
  package init(
    commands: [[String]], folder: String? = nil,
    realTimeReason: @autoclosure @escaping @Sendable () -> String?
  ) {
    (self.commands, self.folder, obstacle) = (commands, folder, realTimeReason)
  }

  /// Why they run in real time, where no seed repeats a run; nil if they run on virtual time.
  package var realTimeReason: String? { obstacle() }
}
