public import Distributed
import Determinism
import OrreryConcurrency
import ProtocolKit

/// Why a distributed call has no result.
@nonexhaustive
public enum RemoteCallError: DistributedActorSystemError, Hashable {
  /// No reply came in time; the call may have run, and may still run.
  case timedOut
  /// The host has no such actor, or not yet since its restart.
  case unknownActor(String)
}

/// The distributed actors of a simulated host.
///
/// A call is one datagram and its reply another. The system never retries, and a process runs a duplicate only once.
public final class SimulatedActorSystem: DistributedActorSystem, @unchecked Sendable {
  /// What arguments and results must be.
  public typealias SerializationRequirement = Codable

  /// Where an actor lives, and its name there.
  public struct ActorID: Hashable, Codable, Sendable, CustomStringConvertible {
    /// The name under which it was published, or one that the system made up.
    public let name: String
    /// The name of its host.
    public let host: String

    /// The identity of the actor that a host publishes under a name; it stays valid across restarts.
    public init(_ name: String, on host: String) {
      (self.name, self.host) = (name, host)
    }

    /// Such as `counter@n1`.
    public var description: String { "\(name)@\(host)" }
  }

  private struct Weak {
    weak var actor: (any DistributedActor)?
  }

  /// How long a call waits for its reply; one second by default.
  public var timeout: Duration = .seconds(1)

  private let network: SimulatedNetwork
  private let host: String
  private var actors: [String: Weak] = [:]
  private var published: [String: any DistributedActor] = [:]
  private var (actorCount, callCount): (Int, Int) = (0, 0)
  private var pending: [RemoteCall.ID: Wait<[UInt8]>] = [:]
  private var received: Set<RemoteCall.ID> = []

  init(_ network: SimulatedNetwork) {
    (self.network, host) = (network, "\(network.process.node)")
  }

  private var process: HostProcess { network.process }

  /// Keeps a local actor alive, and lets any host resolve it by the alias `ActorID(name, on: host)`.
  public func publish(_ actor: some DistributedActor, as name: String) { published[name] = actor }

  /// The actor if it is local, or nil for a remote reference.
  public func resolve<Actor: DistributedActor>(id: ActorID, as type: Actor.Type) throws -> Actor?
  where Actor.ID == ActorID {
    id.host == host ? actor(named: id.name) as? Actor : nil
  }

  /// An identity that no actor of an earlier life of the host had.
  public func assignID<Actor: DistributedActor>(_ type: Actor.Type) -> ActorID
  where Actor.ID == ActorID {
    actorCount += 1
    return ActorID("\(type)-\(process.incarnation)-\(actorCount)", on: host)
  }

  /// Lets calls reach an actor for as long as something else keeps it alive.
  public func actorReady<Actor: DistributedActor>(_ actor: Actor) where Actor.ID == ActorID {
    actors[actor.id.name] = Weak(actor: actor)
  }

  /// Forgets an actor.
  public func resignID(_ id: ActorID) { actors[id.name] = nil }

  /// An encoder for one call.
  public func makeInvocationEncoder() -> InvocationEncoder { InvocationEncoder(system: self) }

  /// Calls a method with a result.
  @concurrent
  public func remoteCall<Actor: DistributedActor, Failure: Error, Result: Codable>(
    on actor: Actor, target: RemoteCallTarget, invocation: inout InvocationEncoder,
    throwing: Failure.Type, returning: Result.Type
  ) async throws -> Result where Actor.ID == ActorID {
    try decode(await call(actor.id, method: target.identifier, with: invocation))
  }

  /// Calls a method without a result.
  @concurrent
  public func remoteCallVoid<Actor: DistributedActor, Failure: Error>(
    on actor: Actor, target: RemoteCallTarget, invocation: inout InvocationEncoder,
    throwing: Failure.Type
  ) async throws where Actor.ID == ActorID {
    _ = try await call(actor.id, method: target.identifier, with: invocation)
  }

  private func actor(named name: String) -> (any DistributedActor)? {
    published[name] ?? actors[name]?.actor
  }

  private func call(
    _ actor: ActorID, method: String, with invocation: InvocationEncoder
  ) async throws -> [UInt8] {
    callCount += 1
    let call: RemoteCall = RemoteCall(
      id: RemoteCall.ID(caller: host, incarnation: process.incarnation, number: callCount),
      actor: actor.name, method: method, genericTypes: invocation.genericTypes,
      arguments: invocation.arguments)
    process.effects.send(.call(call), to: try network.node(named: actor.host))
    let subject: Subject = Subject("actor", name: actor)
    process.use(subject)
    let wait: Wait<[UInt8]> = Wait()
    pending[call.id] = wait
    let alarm: Alarm = process.scheduler.setAlarm(after: timeout) { [self] in
      process.note("times out on call \(call.id.number)", about: subject)
      wait.finish(.failure(RemoteCallError.timedOut))
    }
    defer {
      alarm.cancel()
      pending[call.id] = nil
    }
    return try await wait.value
  }

  func receive(_ call: RemoteCall, from sender: NodeID) {
    guard received.insert(call.id).inserted else { return }
    let subject: Subject = Subject("actor", name: ActorID(call.actor, on: host))
    let handler: ResultHandler = ResultHandler(system: self) { [process] result in
      process.note("has run call \(call.id.number) on \(call.actor)", about: subject)
      process.effects.send(.reply(RemoteReply(id: call.id, result: result)), to: sender)
    }
    process.scheduler.start { [self] in
      var decoder: InvocationDecoder = InvocationDecoder(
        system: self, genericTypes: call.genericTypes, arguments: call.arguments[...])
      do {
        guard let actor = actor(named: call.actor) else {
          throw RemoteCallError.unknownActor(call.actor)
        }
        try await executeDistributedTarget(
          on: actor, target: RemoteCallTarget(call.method), invocationDecoder: &decoder,
          handler: handler)
      } catch {
        handler.reply(.failure(error))
      }
    }
  }

  func receive(_ reply: RemoteReply) { pending[reply.id]?.finish(reply.result) }
}
