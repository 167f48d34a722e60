import Text

/// The mapping from one Spring Boot property, such as `spring.kafka.producer.acks`, to the client library's own
/// setting, such as Kafka's `acks`.
struct SpringBinding: Sendable {
  private let key: String
  private let product: RealProduct
  private let name: String
  /// Converts the value of the Spring property into the client library's spelling, such as `read-committed` into
  /// `read_committed`.
  private let convert: @Sendable (String) -> String

  private init(
    _ key: String, for product: RealProduct, as name: String,
    convert: @escaping @Sendable (String) -> String = { $0 }
  ) {
    (self.key, self.product, self.name, self.convert) = ("spring." + key, product, name, convert)
  }

  private static let all: [SpringBinding] =
    [
      SpringBinding("kafka.producer.acks", for: .kafkaProducer, as: "acks"),
      SpringBinding(
        "kafka.producer.transaction-id-prefix", for: .kafkaProducer, as: "transactional.id"),
      SpringBinding(
        "kafka.consumer.enable-auto-commit", for: .kafkaConsumer, as: "enable.auto.commit"),
      SpringBinding(
        "kafka.consumer.auto-offset-reset", for: .kafkaConsumer, as: "auto.offset.reset"),
      SpringBinding("kafka.consumer.max-poll-records", for: .kafkaConsumer, as: "max.poll.records"),
      SpringBinding(
        "kafka.consumer.isolation-level", for: .kafkaConsumer, as: "isolation.level",
        convert: constant),
      SpringBinding(
        "kafka.consumer.auto-commit-interval", for: .kafkaConsumer, as: "auto.commit.interval.ms",
        convert: duration),
      SpringBinding(
        "kafka.consumer.heartbeat-interval", for: .kafkaConsumer, as: "heartbeat.interval.ms",
        convert: duration),
      SpringBinding(
        "kafka.consumer.max-poll-interval", for: .kafkaConsumer, as: "max.poll.interval.ms",
        convert: duration),
      SpringBinding("rabbitmq.publisher-confirms", for: .rabbitMQClient, as: "publisher-confirms"),
      SpringBinding(
        "rabbitmq.publisher-confirm-type", for: .rabbitMQClient, as: "publisher-confirms"
      ) {
        ["none": "false", "simple": "true", "correlated": "true"][$0.lowercased()] ?? $0
      },
      SpringBinding(
        "data.cassandra.consistency-level", for: .cassandraDriver, as: "consistency",
        convert: constant),
    ] + ["simple", "direct"].flatMap(listener) + ["cassandra", "data.cassandra"].flatMap(requests)

  /// Returns the mappings from Spring's `spring.rabbitmq.listener.TYPE.*` properties to RabbitMQ client settings;
  /// `type` is `simple` or `direct`.
  ///
  /// Spring's mode `auto` acknowledges after the listener returns; AMQP's automatic acknowledgement is Spring's `none`.
  private static func listener(_ type: String) -> [SpringBinding] {
    [
      SpringBinding(
        "rabbitmq.listener.\(type).prefetch", for: .rabbitMQClient, as: "prefetch-count"),
      SpringBinding(
        "rabbitmq.listener.\(type).acknowledge-mode", for: .rabbitMQClient, as: "auto-ack"
      ) {
        ["none": "true", "auto": "false", "manual": "false"][$0.lowercased()] ?? $0
      },
    ]
  }

  private static func requests(_ prefix: String) -> [SpringBinding] {
    [
      SpringBinding(
        prefix + ".request.consistency", for: .cassandraDriver, as: "consistency", convert: constant
      ),
      SpringBinding(
        prefix + ".request.timeout", for: .cassandraDriver, as: "basic.request.timeout",
        convert: duration),
    ]
  }

  /// Puts underscores between the words of an enum value, since Spring accepts `read-committed` and `readCommitted`
  /// too.
  private static func constant(_ text: String) -> String {
    text.replacing(/([a-z])([A-Z])/) { "\($0.1)_\($0.2)" }.replacing("-", with: "_")
  }

  /// Converts an ISO 8601 duration such as `PT1M30S` to milliseconds, and leaves any other text as it is.
  private static func duration(_ text: String) -> String {
    guard
      let match = text.uppercased().wholeMatch(
        of: /PT(?:(\d{1,9})H)?(?:(\d{1,9})M)?(?:(\d{1,9}(?:\.\d+)?)S)?/)
    else { return text }
    let parts: [Double] = [match.1, match.2, match.3].map { $0.flatMap { Double($0) } ?? 0 }
    let seconds: Double = parts[0] * 3_600 + parts[1] * 60 + parts[2]
    return String(Int64((seconds * 1_000).rounded()))
  }
}

extension SpringBinding {
  /// The three places where Spring can set a Kafka client's setting, by rising precedence.
  ///
  /// For `acks` they are `spring.kafka.properties.acks`, `spring.kafka.producer.acks` and
  /// `spring.kafka.producer.properties.acks`.
  private enum Layer: CaseIterable { case common, named, own }

  private static let clients: [(prefix: String, product: RealProduct, names: [String])] = [
    ("spring.kafka.producer", RealProduct.kafkaProducer), ("spring.kafka.consumer", .kafkaConsumer),
  ].map { ($0, $1, $1.names(for: $1.protocols[0])) }

  /// Converts Spring properties into the settings of Kafka, RabbitMQ and Cassandra clients, such as
  /// `spring.kafka.producer.acks` into `acks`.
  ///
  /// Later ones in the result replace earlier ones.
  static func assignments(of properties: [ProductValue]) -> [Assignment] {
    let type: String? = properties.last {
      $0.springPath(below: "spring.rabbitmq.listener.type") == ""
    }?.text
    let idle: String =
      "spring.rabbitmq.listener." + (type?.lowercased() == "direct" ? "simple" : "direct")
    let layered: [(Layer, Assignment)] = properties.filter { !$0.text.isEmpty }.flatMap {
      property in
      guard let binding = all.first(where: { property.springPath(below: $0.key) == "" }) else {
        return unnamed(property)
      }
      let value: ProductValue = property.translated(
        binding.name, meaning: binding.convert(property.text))
      let obstacle: String? =
        binding.key.hasPrefix(idle) ? "spring.rabbitmq.listener.type is another" : nil
      return [(Layer.named, Assignment(value, for: binding.product, unless: obstacle))]
    }
    return Layer.allCases.flatMap { layer in layered.filter { $0.0 == layer }.map(\.1) }
  }

  /// Converts a Spring property that the table `all` lacks, such as `spring.kafka.properties.acks`, into client
  /// settings, each with its precedence.
  private static func unnamed(_ property: ProductValue) -> [(Layer, Assignment)] {
    if let name = property.springPath(below: "spring.kafka.properties") {
      let owners: [RealProduct] = clients.filter { $0.names.contains(name) }.map(\.product)
      let obstacle: String? =
        name == "isolation.level"
        ? "spring.kafka.consumer.isolation-level replaces it, even by default" : nil
      return (owners.isEmpty ? clients.map(\.product) : owners).map {
        (.common, Assignment(property.translated(name), for: $0, unless: obstacle))
      }
    }
    for (prefix, product, names) in clients {
      if let name = property.springPath(below: prefix + ".properties") {
        return [(.own, Assignment(property.translated(name), for: product))]
      }
      guard let rest = property.springPath(below: prefix) else { continue }
      guard let like = Resemblance(among: names).name(like: rest) else {
        return [(.named, Assignment(property, for: product))]
      }
      let key: String = all.first { $0.name == like }?.key ?? "\(prefix).properties.\(like)"
      let obstacle: String = "Spring has no such property; did you mean \"\(key)\"?"
      return [(.named, Assignment(property.translated(like), for: product, unless: obstacle))]
    }
    return other(property).map { (.common, $0) }
  }

  /// Guesses which client an unsupported Spring property is for: from a supported name that it misspells, or a prefix
  /// such as `spring.rabbitmq`.
  ///
  /// If neither tells, the result names no client.
  private static func other(_ property: ProductValue) -> [Assignment] {
    let keys: [String] = all.map(\.key).filter {
      abs($0.count - property.name.count) <= Resemblance.mostLengthDifference
    }
    let near: String? = Suggestion.nearest(to: property.name, among: keys)
    if let binding = all.first(where: { $0.key == near }) {
      let obstacle: String = "did you mean \"\(binding.key)\"?"
      return [Assignment(property.translated(binding.name), for: binding.product, unless: obstacle)]
    }
    let owners: KeyValuePairs<String, RealProduct> = [
      "spring.rabbitmq": .rabbitMQClient, "spring.cassandra": .cassandraDriver,
      "spring.data.cassandra": .cassandraDriver, "spring.kafka.listener": .kafkaConsumer,
    ]
    if let owner = owners.first(where: { property.springPath(below: $0.key) != nil }) {
      return [Assignment(property, for: owner.value)]
    }
    var assignment: Assignment = Assignment(property, for: nil)
    assignment.isBare = !Placeholders.remain(in: property.text)
    return [assignment] + property.mentions.map { Assignment($0, for: nil) }
  }

  /// Returns the client settings whose default Spring changes, such as Kafka's `enable.auto.commit=false`, unless
  /// `given` sets them.
  ///
  /// Each is returned only if `properties` configure a Kafka consumer or RabbitMQ listener that it applies to.
  static func defaults(besides given: [Assignment], of properties: [ProductValue]) -> [Assignment] {
    let defaults: [(prefixes: [String], product: RealProduct, name: String, text: String)] = [
      (
        ["spring.kafka.consumer", "spring.kafka.listener"], .kafkaConsumer, "enable.auto.commit",
        "false"
      ),
      (["spring.rabbitmq.listener"], .rabbitMQClient, "prefetch-count", "250"),
    ]
    return defaults.compactMap { prefixes, product, name, text in
      guard !given.contains(where: { $0.value.name == name && $0.obstacle == nil }),
        let sign = properties.first(where: { value in
          prefixes.contains { value.springPath(below: $0) != nil }
        }),
        let file = sign.span.origin
      else { return nil }
      let start: SourcePosition = SourcePosition(line: sign.span.start.line, column: 1)
      let span: SourceSpan = SourceSpan(start: start, width: 1).located(in: file)
      var assignment: Assignment = Assignment(
        ProductValue(name: name, text: text, span: span), for: product)
      assignment.isImplied = true
      return assignment
    }
  }
}

extension ProductValue {
  /// Returns the part of this property's name below `key`: empty for the key itself, and nil if it is not below the
  /// key.
  ///
  /// Names match by Spring's relaxed binding: case and dashes are ignored, and a variable may have `_` for a dash.
  fileprivate func springPath(below key: String) -> String? {
    guard name.first == "s" || name.first == "S" else { return nil }
    let isVariable: Bool = !name.contains(".")
    var parts: ArraySlice<Substring> =
      isVariable
      ? name.lowercased().split(separator: "_")[...] : name.split { ".[]".contains($0) }[...]
    for step in key.split(separator: ".") {
      var found: String = ""
      let wanted: String = String(step).normalizedName
      repeat {
        guard let part = parts.popFirst() else { return nil }
        found += String(part).normalizedName
      } while isVariable && found != wanted && wanted.hasPrefix(found)
      guard found == wanted else { return nil }
    }
    return parts.joined(separator: ".")
  }
}
