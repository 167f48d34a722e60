import Determinism
import LogBroker
import ProtocolKit
import Replication

/// What travels in a cluster of clients, gateways, services, a database and a log.
enum ApplicationMessage: WireMessage, DatabaseCarrier {
  /// What nodes tell the rules.
  enum Observation: Sendable, DatabaseCarrier {
    case database(ReplicatedDatabase.Message.Observation)
    case log(ReplicatedLog.Message.Observation)
    /// A client takes a reply as the answer to its call.
    case answered(Call, Answer, by: NodeID)
    /// A processor writes where it resumes in each partition.
    case stored(offsets: [UInt64])

    var asDatabase: ReplicatedDatabase.Message.Observation? {
      if case .database(let observation) = self { observation } else { nil }
    }
  }

  case database(ReplicatedDatabase.Message)
  indirect case log(ReplicatedLog.Message)
  case call(Call)
  case reply(hop: Token, Answer)
  /// An item in the result of a cart's program; it cannot be taken back.
  case output(cart: Token, item: Int64)

  var asDatabase: ReplicatedDatabase.Message? {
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
    case .database(let message): message.description
    case .log(let message): message.description
    case .call(let call): call.description
    case .reply(let hop, let answer): "reply to \(hop): \(answer)"
    case .output(let cart, let item): "output of cart \(cart): item \(item)"
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .database(let message):
      visitor.visit(case: 1)
      visitor.visit(message)
    case .log(let message):
      visitor.visit(case: 2)
      visitor.visit(message)
    case .call(let call):
      visitor.visit(case: 3)
      visitor.visit(call)
    case .reply(let hop, let answer):
      visitor.visit(case: 4)
      visitor.visit(hop)
      visitor.visit(answer)
    case .output(let cart, let item):
      visitor.visit(case: 5)
      visitor.visit(cart)
      visitor.visit(signed: item)
    }
  }

  /// The same as visiting the fields, through the facades' specialised code.
  func absorb(into digest: inout Digest) {
    switch self {
    case .database(let message):
      digest.visit(case: 1)
      message.absorb(into: &digest)
    case .log(let message):
      digest.visit(case: 2)
      message.absorb(into: &digest)
    case .call, .reply, .output: visitFields(&digest)
    }
  }
}

/// Embeds a machine that speaks to the log: one of its nodes, or a service's producer or consumer.
enum LogLink<Inner: StateMachine>: Embedding where Inner.Message == ReplicatedLog.Message {
  static var rulePrefix: String { "log-" }

  /// The application's clients are population 0.
  static var population: ClientPopulation {
    ClientPopulation(Inner.self == LogWriter.self ? 2 : 1, of: 3)
  }

  static func wrap(_ message: Inner.Message) -> ApplicationMessage { .log(message) }

  static func unwrap(_ message: ApplicationMessage) -> Inner.Message? {
    if case .log(let message) = message { message } else { nil }
  }

  static func wrap(observation: Inner.Message.Observation) -> ApplicationMessage.Observation {
    .log(observation)
  }

  static func unwrap(observation: ApplicationMessage.Observation) -> Inner.Message.Observation? {
    if case .log(let observation) = observation { observation } else { nil }
  }
}
