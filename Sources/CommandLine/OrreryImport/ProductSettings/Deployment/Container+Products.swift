import OrreryBase

/// Recognises the software that a container runs, such as Kafka, and reads its settings from environment variables and
/// arguments as its image does.
extension Container {
  /// The server software that Orrery recognises in containers, each with the substrings that identify its image names;
  /// the first match counts.
  static let servers: [(product: RealProduct, words: [String])] = [
    (.debezium, ["kafka-connect", "server-connect", "debezium/connect", "debezium/server"]),
    (.kafka, ["kafka", "cp-server", "confluent-local"]),
    (.patroni, ["patroni", "spilo"]),
    (.postgresql, ["postgres", "postgis", "timescaledb", "pgvector"]),
    (.rabbitMQ, ["rabbitmq"]), (.cassandra, ["cassandra"]), (.flink, ["flink"]),
  ]

  /// The words that mark an image or service name, such as `kafka-ui`, as that of a tool or client and not of the
  /// server itself.
  private static let companions: Set<Substring> = [
    "ui", "rest", "exporter", "manager", "kafkacat", "console", "proxy", "init", "setup", "backup",
    "postgrest", "producer", "consumer", "client", "app", "service", "api", "web", "operator",
    "streams",
    "zookeeper", "registry", "demo", "reaper",
  ]

  /// The server software that the container runs, such as Kafka, judged by its image, command, variables or name, in
  /// that order; nil if unknown.
  var product: RealProduct? {
    guard !environment.contains(where: { SpringApplication.has($0.name) }) else { return nil }
    let path: [Substring] = image.prefix { $0 != "@" }.split(separator: "/")
    let base: String = String(path.last?.prefix { $0 != ":" } ?? "")
    let isDebezium: Bool = path.dropLast().last == "debezium"
    if let named = Self.product(named: isDebezium ? "debezium/" + base : base) { return named }
    let programs: [String] = commands.map { $0[0].text.fileName }
    if programs.contains("postgres") { return .postgresql }
    let brokers: [String] = ["PROCESS_ROLES", "ADVERTISED_LISTENERS", "LISTENERS", "BROKER_ID"]
    if programs.contains(where: { $0.hasPrefix("kafka-server-start") })
      || brokers.contains(where: { variable("KAFKA_" + $0) ?? variable("KAFKA_CFG_" + $0) != nil })
    {
      return .kafka
    }
    guard image.isEmpty || Placeholders.remain(in: base) else { return nil }
    // A file that only overrides another has neither images nor telling names.
    if Self.product(named: name.lowercased()) == nil, name.lowercased().hasPrefix("broker") {
      return .kafka
    }
    let isPostgres: Bool =
      variable("POSTGRES_PASSWORD") != nil && programs.first?.hasPrefix("-") == true
    return isPostgres ? .postgresql : Self.product(named: name.lowercased())
  }

  private static func product(named name: String) -> RealProduct? {
    guard companions.isDisjoint(with: name.split { !$0.isLetter }) else { return nil }
    return servers.first { $0.words.contains { name.contains($0) } }?.product
  }

  /// Whether the container runs a server of the given software, such as a Kafka broker, and so should have the same
  /// settings as the other servers.
  ///
  /// The same images also run tools, and Flink's processes each have settings of their own.
  func runsServer(of product: RealProduct) -> Bool {
    switch product.name {
    case RealProduct.flink.name: false
    case RealProduct.kafka.name: !kafka.isEmpty
    case RealProduct.postgresql.name: commands.isEmpty || !postgresCommands.isEmpty
    default: true
    }
  }

  /// Whether the container is a Kafka controller that holds no partitions.
  var isOnlyController: Bool {
    (variable("KAFKA_PROCESS_ROLES") ?? variable("KAFKA_CFG_PROCESS_ROLES"))?.text == "controller"
  }

  /// Returns the settings for the given software in the container's variables and command, such as `num.partitions`
  /// from `KAFKA_NUM_PARTITIONS`.
  ///
  /// Later ones replace earlier ones.
  func assignments(for product: RealProduct) -> [Assignment] {
    let values: [ProductValue]
    switch product.name {
    case RealProduct.kafka.name: return kafka
    case RealProduct.postgresql.name: return postgres
    case RealProduct.debezium.name:
      values =
        dotted(after: "CONNECT_") + dotted(after: "DEBEZIUM_SOURCE_")
        + [variable("OFFSET_FLUSH_INTERVAL_MS")?.translated("offset.flush.interval.ms")].compactMap(
          \.self)
    case RealProduct.patroni.name:
      values = ["SPILO_CONFIGURATION", "PATRONI_CONFIGURATION"].compactMap(variable)
        .flatMap(\.embeddedSettings)
    case RealProduct.flink.name:
      values =
        (variable("FLINK_PROPERTIES")?.embeddedSettings ?? [])
        + commands.joined().compactMap { $0.assignment(after: "-D") }
    case RealProduct.cassandra.name:
      values =
        variables(after: "CASSANDRA_CFG_YAML_") { $0 }
        + [variable("CASSANDRA_NUM_TOKENS")?.translated("num_tokens")].compactMap(\.self)
    default: values = rabbitMQ
    }
    return values.map { Assignment($0, for: product) }
  }

  private var isBitnami: Bool { image.contains("bitnami") }

  /// Returns the non-empty environment variables that have a prefix, as settings; `name` maps the lowercased rest to
  /// the setting's name.
  private func variables(after prefix: String, named name: (String) -> String) -> [ProductValue] {
    environment.filter { $0.name.hasPrefix(prefix) && !$0.text.isEmpty }
      .map { $0.translated(name($0.name.dropFirst(prefix.count).lowercased())) }
  }

  /// Returns the environment variables that have a prefix as settings with dotted names, such as `num.partitions` for
  /// `KAFKA_NUM_PARTITIONS`.
  ///
  /// One underscore becomes a dot, two an underscore, and three a dash.
  private func dotted(after prefix: String) -> [ProductValue] {
    variables(after: prefix) {
      $0.replacing("_", with: ".").replacing("...", with: "-").replacing("..", with: "_")
    }
  }

  /// Returns each `name=value` that follows an option in a command line, as in `--override name=value` or
  /// `--override=name=value`.
  private static func settings(in words: [ProductValue], after option: String) -> [ProductValue] {
    words.indices.compactMap { index in
      guard index == 0 || words[index - 1].text != option else { return words[index].assignment() }
      // In a list, people also write the option and its value as one item.
      let joints: [String] = [option + " ", option.hasPrefix("--") ? option + "=" : option]
      return joints.lazy.compactMap { words[index].assignment(after: $0) }.first
    }
  }
}

extension Container {
  /// The Kafka settings that Orrery models and that Bitnami's image also accepts with the prefix `KAFKA_` instead of
  /// `KAFKA_CFG_`.
  private static let bitnamiAliases: Set<String> = [
    "default.replication.factor", "log.flush.interval.messages", "log.flush.interval.ms",
    "log.retention.hours", "num.partitions",
  ]
  /// The names of Kafka settings that exist only for topics, and that a broker ignores.
  private static let topicSettings: Set<String> = [
    "replication.factor", "retention.ms", "cleanup.policy", "delete.retention.ms", "flush.ms",
    "flush.messages",
  ]

  private var kafka: [Assignment] {
    let plain: [Assignment] = dotted(after: "KAFKA_").filter { !$0.name.hasPrefix("cfg.") }.map {
      let isIgnored: Bool = isBitnami && !Self.bitnamiAliases.contains($0.name)
      return Assignment(
        $0, for: .kafka, unless: isIgnored ? "Bitnami's image needs the prefix KAFKA_CFG_" : nil)
    }
    let isOther: Bool = ["apache/", "confluentinc/", "wurstmeister/"].contains {
      image.contains($0)
    }
    let prefixed: [Assignment] = dotted(after: "KAFKA_CFG_").map {
      Assignment(
        $0, for: .kafka, unless: isOther ? "only Bitnami's image has the prefix KAFKA_CFG_" : nil)
    }
    let overrides: [Assignment] = commands.flatMap { Self.settings(in: $0, after: "--override") }
      .map { Assignment($0, for: .kafka) }
    return (plain + prefixed + overrides).map {
      Self.topicSettings.contains($0.value.name)
        ? Assignment(
          $0.value, for: .kafka, unless: "a broker ignores this name of a topic's setting") : $0
    }
  }

  /// The container's commands that start PostgreSQL; its image passes arguments that begin with a dash to the server.
  private var postgresCommands: [[ProductValue]] {
    commands.filter {
      $0[0].text.hasPrefix("-") || ["postgres", "postmaster"].contains($0[0].text.fileName)
    }
  }

  private var postgres: [Assignment] {
    let created: [ProductValue] = variable("POSTGRES_INITDB_ARGS")?.words() ?? []
    let words: [ProductValue] =
      (variable("POSTGRESQL_EXTRA_FLAGS")?.words() ?? []) + postgresCommands.joined()
    let flags: [ProductValue] = words.indices.compactMap { index in
      if words[index].text == "-F" { return words[index].translated("fsync", meaning: "off") }
      let pair: [ProductValue] = Array(words[max(index - 1, 0)...index])
      return words[index].assignment(after: "--")
        ?? Self.settings(in: pair.first?.text == "-c" ? pair : [words[index]], after: "-c").first
    }
    let all: [ProductValue] =
      ["-c", "--set"].flatMap { Self.settings(in: created, after: $0) } + flags
    return bitnamiPostgres
      + all.map {
        Assignment($0.renamed($0.name.lowercased().replacing("-", with: "_")), for: .postgresql)
      }
  }

  /// The PostgreSQL settings that Bitnami's image derives from variables such as `POSTGRESQL_FSYNC`.
  ///
  /// That image applies `POSTGRESQL_SYNCHRONOUS_COMMIT_MODE` only if there are synchronous replicas.
  private var bitnamiPostgres: [Assignment] {
    let (count, fsync, mode): (ProductValue?, ProductValue?, ProductValue?) = (
      bitnami("NUM_SYNCHRONOUS_REPLICAS"), bitnami("FSYNC"), bitnami("SYNCHRONOUS_COMMIT_MODE")
    )
    let method: String = bitnami("SYNCHRONOUS_REPLICAS_MODE")?.text ?? "FIRST"
    let names: ProductValue? = count.flatMap {
      $0.text == "0"
        ? nil : $0.translated("synchronous_standby_names", meaning: "\(method) \($0.text) (*)")
    }
    let isForeign: Bool = !image.isEmpty && !isBitnami
    return [fsync?.translated("fsync"), names, mode?.translated("synchronous_commit")].compactMap(
      \.self
    ).map {
      let needs: String? =
        names == nil && $0.name != "fsync"
        ? "the image needs POSTGRESQL_NUM_SYNCHRONOUS_REPLICAS too" : nil
      return Assignment(
        $0, for: .postgresql, unless: isForeign ? "only Bitnami's image reads it" : needs)
    }
  }

  private func bitnami(_ name: String) -> ProductValue? {
    (variable("POSTGRESQL_" + name) ?? variable("POSTGRES_" + name)).flatMap {
      $0.text.isEmpty ? nil : $0
    }
  }

  /// The RabbitMQ settings in the container's environment variables, including Erlang arguments such as
  /// `-kernel net_ticktime 30`.
  private var rabbitMQ: [ProductValue] {
    let words: [ProductValue] = variable("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS")?.words() ?? []
    let arguments: [ProductValue] = words.indices.dropLast(2).compactMap { index in
      guard ["-rabbit", "-kernel"].contains(words[index].text) else { return nil }
      let term: String = words[index + 2].text.filter { !"<>\"".contains($0) }
      return words[index + 1].renamed(words[index + 1].text, meaning: term)
    }
    let handling: ProductValue? = isBitnami ? variable("RABBITMQ_CLUSTER_PARTITION_HANDLING") : nil
    return [handling?.translated("cluster_partition_handling")].compactMap(\.self) + arguments
  }
}
