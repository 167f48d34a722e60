import Text

/// A real product whose settings a scenario can state under the product's own names, in `settings`.
struct RealProduct: Sendable {
  /// Every product, in the order in which sections are translated.
  static let all: [RealProduct] = [
    .patroni, .postgresql, .debezium,
    .kafka, .kafkaProducer, .kafkaConsumer, .flink,
    .rabbitMQ, .rabbitMQClient, .cassandra, .cassandraDriver,
  ]

  /// The key of its section.
  let name: String
  /// The product and the release whose defaults apply.
  let title: String
  /// The protocols that model it; lists show the keys of the first.
  let protocols: [String]
  /// How its configuration files are written, unless a file's name or content shows another syntax.
  let syntax: FileSyntax
  /// A later section whose defaults complete this one.
  var needs: String?
  /// Reads every modelled setting, whatever the values are, and sets the scenario's keys.
  let translate: @Sendable (inout Translation) throws(ScenarioError) -> Void

  /// The settings in one of its own files.
  func values(in file: SourceText) throws(ScenarioError) -> [ProductValue] {
    try (FileSyntax(of: file) ?? syntax).values(in: file)
  }

  /// The modelled settings with their defaults, in a scenario of a protocol.
  func defaults(for protocolName: String) -> [Translation.Entry] {
    var translation: Translation = Translation(
      of: [], for: protocolName, in: .object(of: []), source: SourceText("", file: name),
      at: JSON5Value(made: .null).span)
    do throws(ScenarioError) {
      try translate(&translation)
    } catch {
      preconditionFailure("\(name) refuses its own defaults: \(error.message)")
    }
    return translation.entries
  }

  /// Whether a key of the scenario has this name and another meaning, as `heartbeat` in RabbitMQ's model.
  func hasNamesake(_ name: String, in protocolName: String) -> Bool {
    defaults(for: protocolName).contains { entry in
      !entry.names.contains(name) && entry.keys.contains { $0.path.hasSuffix("." + name) }
    }
  }

  /// The names that it models in a scenario of a protocol, with their aliases.
  func names(for protocolName: String) -> [String] {
    defaults(for: protocolName).flatMap(\.names)
  }
}
