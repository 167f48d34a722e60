package import Text

/// A real product, such as Kafka, whose settings a scenario can give under the product's own names in its object
/// `settings`.
package struct RealProduct: Sendable {
  /// Every product, in the order in which sections are translated.
  package static let all: [RealProduct] = [
    .patroni, .postgresql, .debezium,
    .kafka, .kafkaProducer, .kafkaConsumer, .flink,
    .rabbitMQ, .rabbitMQClient, .cassandra, .cassandraDriver,
  ]

  /// The key of the product's section in `settings`, such as `kafka-producer`.
  package let name: String
  /// The product's full name with the version whose defaults apply, such as `PostgreSQL 18`.
  package let title: String
  /// The names of Orrery's built-in simulated systems that model the product; `orrery list settings` shows the keys of
  /// the first.
  package let protocols: [String]
  /// The syntax of the product's configuration files, unless a file's name or content shows another.
  let syntax: FileSyntax
  /// The name of another product whose section a scenario must have too, because its defaults complete this one.
  var needs: String?
  /// Sets the scenario's keys from the product's settings.
  ///
  /// It must read every modelled setting whatever the values are, since a setting that is not read counts as not
  /// modelled.
  let translate: @Sendable (inout Translation) throws(ScenarioError) -> Void

  /// Parses one of the product's own configuration files.
  package func values(in file: SourceText) throws(ScenarioError) -> [ProductValue] {
    try (FileSyntax(of: file) ?? syntax).values(in: file)
  }

  /// Returns the product's settings that a built-in simulated system models, each with its default.
  package func defaults(for protocolName: String) -> [Translation.Entry] {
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

  /// Whether a scenario key that this product sets has this name with another meaning, as `heartbeat` has for RabbitMQ.
  func hasNamesake(_ name: String, in protocolName: String) -> Bool {
    defaults(for: protocolName).contains { entry in
      !entry.names.contains(name) && entry.keys.contains { $0.path.hasSuffix("." + name) }
    }
  }

  /// Returns the names and aliases of the product's settings that a built-in simulated system models.
  func names(for protocolName: String) -> [String] {
    defaults(for: protocolName).flatMap(\.names)
  }
}
