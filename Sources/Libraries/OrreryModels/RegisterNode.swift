import Histories
import OrreryExhaustion
import OrreryKit
import ProtocolKit

/// What travels between the clients and the servers of a register; a request has a number that no other has.
enum RegisterMessage<Peer: Hashable & Sendable & CustomStringConvertible>: WireMessage, Hashable {
  case write(request: Int, value: Int)
  case read(request: Int)
  case written(request: Int)
  case value(request: Int, Int?)
  case peer(Peer)

  var description: String {
    switch self {
    case .write(_, let value): "write \(value)"
    case .read: "read"
    case .written: "written"
    case .value(_, let value): "value \(value?.description ?? "nil")"
    case .peer(let message): message.description
    }
  }
}

/// A server of a register; it keeps nothing across a crash.
protocol RegisterServer: Hashable, Sendable {
  /// What servers send each other.
  associatedtype Peer: Hashable & Sendable & CustomStringConvertible
  typealias Message = RegisterMessage<Peer>

  init(id: NodeID, servers: Membership, hasDefect: Bool)

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
}

/// A server, or a client that writes a value of its own at one server and then reads at the next.
struct RegisterNode<Server: RegisterServer>: StateMachine, Hashable {
  typealias Message = Server.Message

  private let id: NodeID
  private let configuration: Membership
  private var server: Server?
  /// The request that a client waits for, and its operation.
  private var request: Int?
  private var operation: OperationID?

  var hasRead: Bool { server == nil && request == nil }

  init(id: NodeID, configuration: ModelInstance, recovery: Recovery) {
    (self.id, self.configuration) = (id, configuration.servers)
    guard !configuration.clients.contains(id) else { return }
    server = Server(id: id, servers: configuration.servers, hasDefect: configuration.defect != nil)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    guard server == nil else { return }
    let value: Int = id.denseIndex - configuration.count + 1
    ask("write", input: .integer(Int64(value)), turn: 0, &effects) {
      .write(request: $0, value: value)
    }
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {
    server?.receive(message, from: sender, &effects)
    guard let operation else { return }
    if case .written(let answered) = message, answered == request {
      effects.complete(operation, as: .ok(.none))
      ask("read", input: .none, turn: 1, &effects) { .read(request: $0) }
    } else if case .value(let answered, let value) = message, answered == request {
      effects.complete(operation, as: .ok(value.map { .integer(Int64($0)) } ?? .none))
      (request, self.operation) = (nil, nil)
    }
  }

  private mutating func ask(
    _ function: String, input: Value, turn: Int, _ effects: inout Effects<Message>,
    by message: (Int) -> Message
  ) {
    let number: Int = 2 * id.denseIndex + turn
    request = number
    operation = effects.invoke(
      Invocation(process: ProcessID(Int64(id.index)), function: function, input: input))
    effects.send(message(number), to: configuration.wrapping(id.denseIndex + turn))
  }
}

/// A number of a round with the server that chose it, so that no two servers choose the same.
struct Stamp: Hashable, Comparable, Sendable, CustomStringConvertible {
  let round: Int
  let owner: NodeID

  var description: String { "\(round).\(owner)" }

  static func < (left: Stamp, right: Stamp) -> Bool {
    (left.round, left.owner) < (right.round, right.owner)
  }
}

/// A server that tells no other of its value; two of them are not linearizable.
struct SingleCopy: RegisterServer {
  typealias Peer = Int

  /// The known bug applies a write only when the next one comes.
  private let writesBehind: Bool
  private var value: Int?
  private var buffered: Int?

  init(id: NodeID, servers: Membership, hasDefect: Bool) { writesBehind = hasDefect }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {
    if case .write(let request, let new) = message {
      (value, buffered) = writesBehind ? (buffered, new) : (new, nil)
      effects.send(.written(request: request), to: sender)
    } else if case .read(let request) = message {
      effects.send(.value(request: request, value), to: sender)
    }
  }
}
