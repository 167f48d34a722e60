import Determinism
import OrreryConcurrency
import ProtocolKit

/// A host as the simulator sees it: each input runs the host's tasks until they wait again.
struct HostMachine: StateMachine {
  typealias Rules = HostRules

  enum Timer: UInt64, Sendable {
    /// The next sleep or timeout ends.
    case sleep
  }

  /// Ends the tasks when the simulator drops the machine, at a crash or after the run.
  private final class Life: Sendable {
    let host: SimulatedHost

    init(_ host: SimulatedHost) {
      self.host = host
    }

    deinit {
      host.process.scheduler.close()
      host.process.world.processes[host.process.node] = nil
    }
  }

  private let id: NodeID
  private let world: HostWorld
  private let incarnation: Int
  private var life: Life?

  init(id: NodeID, configuration: HostWorld, recovery: Recovery) {
    (self.id, world, incarnation) = (id, configuration, recovery.incarnation)
  }

  private var host: SimulatedHost {
    guard let life else { preconditionFailure("a machine starts before its first input") }
    return life.host
  }

  mutating func start(_ effects: inout Effects<Packet>) {
    let process: HostProcess = HostProcess(
      node: id, incarnation: incarnation, world: world, seed: effects.choose().bits)
    let host: SimulatedHost = SimulatedHost(process)
    life = Life(host)
    world.processes[id] = process
    process.handle(&effects) {
      process.scheduler.start { [id, world] in
        guard id.denseIndex >= world.program.servers else {
          return try await world.program.server(host)
        }
        try await world.program.client?(host)
        world.runningClients.removeAll { $0 == id }
      }
    }
  }

  func receive(
    _ packet: Packet, from sender: NodeID, _ effects: inout Effects<Packet>
  ) {
    host.process.handle(&effects) {
      switch packet {
      case .datagram(let bytes, let ports):
        host.network.receive(bytes, between: ports, from: sender)
      case .segment(let segment): host.network.receive(segment, from: sender)
      case .call(let call): host.actorSystem.receive(call, from: sender)
      case .reply(let reply): host.actorSystem.receive(reply)
      }
    }
  }

  func timerFired(_ timer: Timer, _ effects: inout Effects<Packet>) {
    host.process.timerFired()
    host.process.handle(&effects) {}
  }

  func fileSynced(_ sync: FileSync, _ effects: inout Effects<Packet>) {
    end(sync, with: .success(()), &effects)
  }

  func fileSyncFailed(
    _ sync: FileSync, with failure: JournalFailure, _ effects: inout Effects<Packet>
  ) -> JournalFailureResponse {
    end(sync, with: .failure(failure), &effects)
    return .carryOn
  }

  private func end(
    _ sync: FileSync, with result: Result<Void, any Error>, _ effects: inout Effects<Packet>
  ) {
    host.process.handle(&effects) {
      for wait in host.process.syncs.removeValue(forKey: sync) ?? [] { wait.finish(result) }
    }
  }
}

extension HostMachine: CustomReflectable {
  /// Nothing: the state of a host is in its tasks.
  var customMirror: Mirror { Mirror(self, children: []) }
}
