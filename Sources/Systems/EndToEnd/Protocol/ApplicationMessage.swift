import Determinism
import LogBroker
import ProtocolKit
import Replication

/// What travels in a cluster of clients, gateways, services, a database and a log.
enum ApplicationMessage: LogHostMessage, DatabaseCarrier {
  /// What nodes tell the rules.
  enum Observation: Sendable, LogCarrier, DatabaseCarrier {
    case database(ReplicatedDatabase.Message.Observation)
    case log(ReplicatedLog.Message.Observation)
    /// A client takes a reply as the answer to its call.
    case answered(Call, Answer, by: NodeID)
    /// A processor writes where it resumes in each partition.
    case stored(offsets: [UInt64])

    var log: ReplicatedLog.Message.Observation? {
      if case .log(let observation) = self { observation } else { nil }
    }

    var database: ReplicatedDatabase.Message.Observation? {
      if case .database(let observation) = self { observation } else { nil }
    }
  }

  case database(ReplicatedDatabase.Message)
  case log(ReplicatedLog.Message)
  case call(Call)
  case reply(hop: Token, Answer)
  /// An item in the result of a cart's program; it cannot be taken back.
  case output(cart: Token, item: Int64)

  var log: ReplicatedLog.Message? { if case .log(let message) = self { message } else { nil } }

  var database: ReplicatedDatabase.Message? {
    if case .database(let message) = self { message } else { nil }
  }

  var wireSize: Int {
    switch self {
    case .database(let message): message.wireSize
    case .log(let message): message.wireSize
    case .call, .reply, .output: 64
    }
  }

  var description: String {
    switch self {
    case .database(let message): message.description(naming: Table.name(of:))
    case .log(let message): message.description
    case .call(let call): call.description
    case .reply(let hop, let answer): "reply to \(hop): \(answer)"
    case .output(let cart, let item): "output of cart \(cart): item \(item)"
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .database(let message): visitor.visit(case: 1, message)
    case .log(let message): visitor.visit(case: 2, message)
    case .call(let call): visitor.visit(case: 3, call)
    case .reply(let hop, let answer): visitor.visit(case: 4, hop, answer)
    case .output(let cart, let item): visitor.visit(case: 5, cart, item)
    }
  }
}
