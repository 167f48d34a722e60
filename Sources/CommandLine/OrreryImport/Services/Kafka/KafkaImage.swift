import Text

/// The usual container images of Kafka, grouped by how they turn variables into the broker's settings.
enum KafkaImage {
  /// `apache/kafka`, `apache/kafka-native` and `confluentinc/cp-kafka`: `KAFKA_NUM_PARTITIONS` is `num.partitions`.
  case plain
  /// `confluentinc/confluent-local`, which is `cp-kafka` with defaults for one node.
  case confluentLocal
  /// `bitnami/kafka` and `bitnamilegacy/kafka`, whose prefix is `KAFKA_CFG_`.
  case bitnami
  /// `wurstmeister/kafka`, which also creates the topics in `KAFKA_CREATE_TOPICS`.
  case wurstmeister

  /// The last components of the commands with which the images start a broker by default.
  static let starters: [String] = ["run", "run.sh", "start-kafka.sh"]

  /// The beginnings of the variables that configure the JVM, its logging or the image's scripts, and not the broker.
  private static let foreignPrefixes: [String] = [
    "KAFKA_OPTS", "KAFKA_HEAP_", "KAFKA_JVM_", "KAFKA_JMX_", "KAFKA_GC_", "KAFKA_LOG4J_",
    "KAFKA_TOOLS_", "KAFKA_VERSION", "KAFKA_HOME", "KAFKA_CREATE_TOPICS", "KAFKA_REST_",
  ]

  /// The settings that Bitnami's image also takes with the prefix `KAFKA_`.
  private static let bitnamiAliases: [Substring] = """
    advertised.listeners broker.id node.id controller.quorum.voters process.roles default.replication.factor
    delete.topic.enable inter.broker.listener.name listeners listener.security.protocol.map
    log.flush.interval.messages log.flush.interval.ms log.retention.bytes log.retention.hours log.segment.bytes
    message.max.bytes num.io.threads num.network.threads num.partitions num.recovery.threads.per.data.dir
    offsets.topic.replication.factor socket.receive.buffer.bytes socket.request.max.bytes socket.send.buffer.bytes
    transaction.state.log.min.isr transaction.state.log.replication.factor zookeeper.connect
    """.split(whereSeparator: \.isWhitespace)

  /// The endings of the variables whose values describe the cluster, and so are never secrets.
  private static let publicEndings: [Substring] = """
    _LISTENERS _LISTENER_NAME _LISTENER_NAMES _PROTOCOL_MAP _VOTERS _ROLES _NODE_ID _BROKER_ID _ZOOKEEPER_CONNECT
    _HOST_NAME _PORT _TOPICS _PARTITIONS _FACTOR _ISR _REPLICAS _ENABLE _MS _BYTES _HOURS
    """.split(whereSeparator: \.isWhitespace)

  /// Recognises an image such as `docker.io/bitnami/kafka:3.7`; nil if it is none of Kafka's.
  init?(_ image: String) {
    let path: [Substring] = image.prefix { $0 != "@" }.split(separator: "/")
    switch (path.dropLast().last ?? "", ComposeService.product(of: image)) {
    case ("apache", "kafka"), ("apache", "kafka-native"), ("confluentinc", "cp-kafka"):
      self = .plain
    case ("confluentinc", "confluent-local"): self = .confluentLocal
    case ("bitnami", "kafka"), ("bitnamilegacy", "kafka"): self = .bitnami
    case ("wurstmeister", "kafka"): self = .wurstmeister
    default: return nil
    }
  }

  /// Whether a variable's value may be written into a scenario even if it comes from `.env` or the shell.
  static func isPublic(_ name: String) -> Bool {
    name.hasPrefix("KAFKA_") && publicEndings.contains { name.hasSuffix($0) }
  }

  /// The settings that the image gives a broker unless a variable replaces them.
  var defaults: [ServicesImport.Variable] {
    guard self == .confluentLocal else { return [] }
    return [
      ("listeners", "PLAINTEXT://:29092,CONTROLLER://:29093,PLAINTEXT_HOST://:9092"),
      ("advertised.listeners", "PLAINTEXT://localhost:29092,PLAINTEXT_HOST://localhost:9092"),
      ("process.roles", "broker,controller"), ("controller.listener.names", "CONTROLLER"),
      ("group.initial.rebalance.delay.ms", "0"),
    ]
  }

  /// The setting for which a variable stands; nil if the image does not give it to the broker.
  func setting(for variable: String) -> String? {
    guard let rest = variable.following("KAFKA_")?.lowercased(),
      !Self.foreignPrefixes.contains(where: variable.hasPrefix)
    else { return nil }
    let dotted: String = rest.replacing("_", with: ".")
    guard self == .bitnami else {
      return dotted.hasPrefix("cfg.")
        ? nil : dotted.replacing("...", with: "-").replacing("..", with: "_")
    }
    return dotted.following("cfg.") ?? (Self.bitnamiAliases.contains(dotted[...]) ? dotted : nil)
  }
}
