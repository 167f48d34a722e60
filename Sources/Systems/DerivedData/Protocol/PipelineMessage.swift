import Determinism
import LogBroker
import ProtocolKit
import Replication

/// What travels in a cluster of a database, a log and the stores that derive from them.
enum PipelineMessage: WireMessage, DatabaseCarrier {
  /// What the nodes tell the rules.
  enum Observation: Sendable, DatabaseCarrier {
    case database(ReplicatedDatabase.Message.Observation)
    case log(ReplicatedLog.Message.Observation)
    case application(ApplicationDeed)

    var asDatabase: ReplicatedDatabase.Message.Observation? {
      if case .database(let observation) = self { observation } else { nil }
    }
  }

  case database(ReplicatedDatabase.Message)
  indirect case log(ReplicatedLog.Message)
  case store(StoreMessage)

  var asDatabase: ReplicatedDatabase.Message? {
    if case .database(let message) = self { message } else { nil }
  }

  var wireSize: Int {
    switch self {
    case .database(let message): message.wireSize
    case .log(let message): message.wireSize
    case .store: 40
    }
  }

  var description: String {
    switch self {
    case .database(let message): message.description
    case .log(let message): message.description
    case .store(let message): message.description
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
    case .store(let message):
      visitor.visit(case: 3)
      visitor.visit(message)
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
    case .store: visitFields(&digest)
    }
  }
}

/// How an operation of the application began or ended.
enum ApplicationDeed: Sendable {
  case beganWrite
  /// The version is the position of the commit.
  case wrote(RowVersion)
  case failedWrite
  case read(RowVersion, from: NodeID)
  case failedRead(from: NodeID)
  case notified(RowVersion)
}

/// Embeds a machine that speaks to the log: one of its nodes, a producer or a consumer.
enum LogLink<Inner: StateMachine>: Embedding where Inner.Message == ReplicatedLog.Message {
  static var rulePrefix: String { "log-" }
  static var population: ClientPopulation {
    ClientPopulation(Inner.self == LogWriter.self ? 2 : 1, of: 3)
  }

  static func wrap(_ message: Inner.Message) -> PipelineMessage { .log(message) }

  static func unwrap(_ message: PipelineMessage) -> Inner.Message? {
    if case .log(let message) = message { message } else { nil }
  }

  static func wrap(observation: Inner.Message.Observation) -> PipelineMessage.Observation {
    .log(observation)
  }

  static func unwrap(observation: PipelineMessage.Observation) -> Inner.Message.Observation? {
    if case .log(let observation) = observation { observation } else { nil }
  }
}
