import LogBroker
import ProtocolKit

/// Embeds a machine that speaks to the log: one of its nodes, a consumer or a producer.
enum LogLink<Inner: StateMachine>: Embedding where Inner.Message == ReplicatedLog.Message {
  static var rulePrefix: String { "log-" }
  static var population: ClientPopulation {
    ClientPopulation(Inner.self == LogWriter.self ? 2 : 1, of: 3)
  }

  static func wrap(_ message: Inner.Message) -> ShopMessage { .log(message) }

  static func unwrap(_ message: ShopMessage) -> Inner.Message? {
    if case .log(let message) = message { message } else { nil }
  }

  static func wrap(observation: Inner.Message.Observation) -> ShopMessage.Observation {
    .log(observation)
  }

  static func unwrap(observation: ShopMessage.Observation) -> Inner.Message.Observation? {
    if case .log(let observation) = observation { observation } else { nil }
  }
}
