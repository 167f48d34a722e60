public import Determinism
public import ProtocolKit
public import Workloads

/// What total order broadcast delivers: a client's request, or a no-op that fills a position.
public struct Proposal: Hashable, Sendable {
  enum Body: Hashable, Sendable {
    case noop
    case openSession
    case command(SessionID, sequence: UInt64, KeyValueStore.Command)
    case query(KeyValueStore.Query)
  }

  /// Who waits for the reply.
  public struct Caller: Hashable, Sendable {
    /// The client.
    public let client: NodeID
    /// Its attempt.
    public let request: RequestID
  }

  /// The proposal that changes nothing.
  public static let noop: Proposal = Proposal(.noop, caller: nil)

  let body: Body
  /// Nil for a no-op, and where the log does not keep it.
  public let caller: Caller?

  init(_ body: Body, caller: Caller?) { (self.body, self.caller) = (body, caller) }

  /// Proposes a request; reads are ordered like writes.
  public init(_ request: ServiceRequest<KeyValueStore>, from client: NodeID) {
    caller = Caller(client: client, request: request.id)
    switch request.body {
    case .openSession: body = .openSession
    case .command(let session, let sequence, let command):
      body = .command(session, sequence: sequence, command)
    case .query(let query): body = .query(query)
    }
  }

  /// The content of a Raft entry.
  init(_ payload: RaftEntry<KeyValueStore>.Payload) {
    switch payload {
    case .noop, .configuration: self = .noop
    case .openSession: self.init(.openSession, caller: nil)
    case .command(let session, let sequence, let command):
      self.init(.command(session, sequence: sequence, command), caller: nil)
    }
  }

  /// What it does to the state; a read does nothing.
  var payload: RaftEntry<KeyValueStore>.Payload {
    switch body {
    case .noop, .query: .noop
    case .openSession: .openSession
    case .command(let session, let sequence, let command):
      .command(session, sequence: sequence, command)
    }
  }

  /// The proposal in words, about its key and value.
  public var words: Sentence {
    switch body {
    case .noop: "a no-op"
    case .openSession: "open session"
    case .command(_, _, let command):
      Sentence(command.description, about: KeyValueStore.subjects(of: command))
    case .query(let query): Sentence(query.description, about: [Subject("key", name: query.key)])
    }
  }
}

extension Proposal: BinaryCodable, Visitable, CustomStringConvertible {
  /// The proposal in words.
  public var description: String { words.text }

  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    switch body {
    case .noop: visitor.visit(case: 1)
    case .openSession: visitor.visit(case: 2)
    case .command(let session, let sequence, let command):
      visitor.visit(case: 3, session, sequence, command)
    case .query(let query): visitor.visit(case: 4, query)
    }
    visitor.visit(caller?.client)
    if let caller { visitor.visit(caller.request) }
  }

  /// Reads a proposal.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: body = .noop
    case 2: body = .openSession
    case 3:
      body = .command(
        try SessionID(from: &reader), sequence: try reader.readNumber(),
        try KeyValueStore.Command(from: &reader))
    case 4: body = .query(KeyValueStore.Query(key: try reader.readNumber()))
    default: throw reader.failure("a proposal")
    }
    let client = try reader.readOptional(NodeID.self)
    caller =
      if let client { Caller(client: client, request: try .init(from: &reader)) } else { nil }
  }
}
