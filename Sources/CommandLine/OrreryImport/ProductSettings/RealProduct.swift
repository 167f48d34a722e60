package import Text

/// Real software, such as Kafka or PostgreSQL, whose configuration Orrery can convert into options for its built-in
/// model of that software.
///
/// A scenario file gives that configuration in a section of its `settings`, such as `"kafka-producer": { acks: 1 }`.
package struct RealProduct: Sendable {
  /// All software whose configuration Orrery can import, in the order of conversion; a later one may use the results of
  /// an earlier one.
  package static let all: [RealProduct] = [
    .patroni, .postgresql, .debezium,
    .kafka, .kafkaProducer, .kafkaConsumer, .flink,
    .rabbitMQ, .rabbitMQClient, .cassandra, .cassandraDriver,
  ]

  /// The name under which a scenario file configures this software, such as `kafka-producer` in
  /// `settings: { "kafka-producer": … }`.
  package let name: String
  /// The product's full name with the version whose defaults apply, such as `PostgreSQL 18`.
  package let title: String
  /// The names of Orrery's built-in models that can simulate this software, such as `log-broker` for Kafka.
  ///
  /// `orrery list settings` shows the options of the first.
  package let protocols: [String]
  /// The syntax of the product's configuration files, unless a file's name or content shows another.
  let syntax: FileSyntax
  /// How the product's files include others; nil if they cannot.
  var includes: IncludeStyle?
  /// The name of other software that a scenario file must configure along with this one, as Patroni needs `postgresql`
  /// for that server's defaults.
  var needs: String?
  /// Converts this software's settings into simulator options, such as Kafka's `acks=1` into `clients.acks: "leader"`.
  ///
  /// It must read every supported setting whatever the values are, since one that is not read is reported to the user
  /// as not modelled.
  let translate: @Sendable (inout Translation) throws(ScenarioError) -> Void

  /// Parses one of this software's configuration files, such as `postgresql.conf`, into its names and values.
  ///
  /// It follows no includes; `Includes` does.
  package func values(in file: SourceText) throws(ScenarioError) -> [ProductValue] {
    try (FileSyntax(of: file) ?? syntax).values(in: file)
  }

  /// Returns each of this software's settings that the named built-in model, such as `log-broker`, supports, with its
  /// default value.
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

  /// Whether a setting of this software shares its name with an unrelated simulator option, one that is derived from a
  /// different setting.
  ///
  /// For example, RabbitMQ has a setting `heartbeat`, but Orrery's `system.options.heartbeat` comes from its
  /// `net_ticktime`.
  func hasNamesake(_ name: String, in protocolName: String) -> Bool {
    defaults(for: protocolName).contains { entry in
      !entry.names.contains(name) && entry.keys.contains { $0.path.hasSuffix("." + name) }
    }
  }

  /// Returns the names and aliases of this software's settings that the named built-in model, such as `log-broker`,
  /// supports.
  func names(for protocolName: String) -> [String] {
    defaults(for: protocolName).flatMap(\.names)
  }
}
