import Testing

@testable import OrreryImport

/// The variables and arguments of Compose files, Kubernetes manifests and `.env` files.
@Suite struct ContainerSettingsTests {
  private static let variable = "KAFKA_MIN_INSYNC_REPLICAS"

  private func service(_ image: String, _ body: String) -> String {
    "services:\n  s:\n    image: \(image)\n    " + body.replacing("\n", with: "\n    ")
  }

  @Test(arguments: [
    ("apache/kafka:4.0.0", "environment:\n  \(variable): 2"),
    ("confluentinc/cp-kafka", "environment:\n- \(variable)=${ISR:-2}"),
    ("bitnami/kafka", "environment: [\"KAFKA_CFG_MIN_INSYNC_REPLICAS=2\"]"),
    ("registry:5000/own", "environment: {KAFKA_LISTENERS: x, \(variable): '2'}"),
    ("own", "command: bin/kafka-server-start.sh s.properties --override min.insync.replicas=2"),
    (
      "apache/kafka",
      "environment: [\(variable)=1]\ncommand: [start, --override, min.insync.replicas=2]"
    ),
  ])
  func `each form of a broker's setting is read`(image: String, body: String) throws {
    let reading = try DeploymentReading(["c.yml": service(image, body)], for: .kafka)
    #expect(reading.values == ["min.insync.replicas": "2"] && reading.warnings == [])
  }

  @Test(arguments: [
    "command: postgres -c synchronous_commit=off", "command: -csynchronous_commit=off",
    "command: postgres --synchronous-commit=off",
    "command: [postgres, -c, 'synchronous_commit=off']",
    "command:\n- postgres\n- -c synchronous_commit=off",
    "command: >\n  postgres\n    -c synchronous_commit=on\n    -c \"synchronous_commit=off\"",
    "command:\n  postgres\n  -c synchronous_commit=off",
    "entrypoint: [bash, -ec]\ncommand:\n- |\n  chown postgres /d # it's\n"
      + "  exec gosu postgres postgres \\\n    -c synchronous_commit=off",
    "environment:\n  POSTGRES_INITDB_ARGS: --set synchronous_commit=off",
  ])
  func `each form of a flag of postgres is read`(body: String) throws {
    let reading = try DeploymentReading(["c.yml": service("postgres:16", body)], for: .postgresql)
    #expect(reading.values == ["synchronous_commit": "off"] && reading.warnings == [])
  }

  @Test(arguments: [
    (
      "postgresql", "postgres", "command: -c synchronous_standby_names='ANY 1 (a, b)'",
      "ANY 1 (a, b)"
    ),
    ("postgresql", "postgres", "command: postgres -F", "off"),
    (
      "postgresql", "bitnami/postgresql", "environment: [POSTGRESQL_NUM_SYNCHRONOUS_REPLICAS=2]",
      "FIRST 2 (*)"
    ),
    (
      "patroni", "zalando/spilo-17",
      "environment:\n  SPILO_CONFIGURATION: |\n    bootstrap:\n      dcs:\n        ttl: 40", "40"
    ),
    ("debezium", "quay.io/debezium/connect", "environment: [OFFSET_FLUSH_INTERVAL_MS=500]", "500"),
    ("debezium", "cp-kafka-connect", "environment: [CONNECT_OFFSET_FLUSH_INTERVAL_MS=500]", "500"),
    ("flink", "flink:2.0", "environment:\n- |\n  FLINK_PROPERTIES=\n  parallelism.default: 2", "2"),
    ("cassandra", "cassandra:5", "environment: [CASSANDRA_NUM_TOKENS=4]", "4"),
    (
      "rabbitmq", "rabbitmq:4",
      "environment: [RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-rabbit consumer_timeout 9]", "9"
    ),
  ])
  func `each image has its own convention`(name: String, image: String, body: String, value: String)
    throws
  {
    let product = try #require(RealProduct.all.first { $0.name == name })
    let reading = try DeploymentReading(["c.yml": service(image, body)], for: product)
    #expect(Array(reading.values.values) == [value] && reading.warnings == [])
  }

  @Test(arguments: [
    ("provectuslabs/kafka-ui", "environment: [\(variable)=2]", "runs no product"),
    ("bitnami/kafka", "environment: [\(variable)=2]", "needs the prefix"),
    ("apache/kafka", "environment: [KAFKA_CFG_MIN_INSYNC_REPLICAS=2]", "only Bitnami's"),
    ("apache/kafka", "environment: [\(variable)]", "placeholder"),
    ("apache/kafka", "environment: [MIN_INSYNC_REPLICAS=2]", "looks like min.insync.replicas"),
    ("apache/kafka", "environment: [KAFKA_REPLICATION_FACTOR=2]", "a topic's setting"),
    ("apache/kafka", "command: kafka-topics --config min.insync.replicas=2", "looks like"),
    ("apache/kafka", "env_file: kafka.env", "kafka.env is not read"),
    ("apache/kafka", "volumes: [./server.properties:/etc/s]", "server.properties is not read"),
  ])
  func `what a broker would not get has a warning with its place`(
    image: String, body: String, says: String
  ) throws {
    let reading = try DeploymentReading(["c.yml": service(image, body)], for: .kafka)
    #expect(reading.values == [:] && reading.warnings.count == 1)
    #expect(reading.warnings.allSatisfy { $0.hasPrefix("c.yml:4: warning: ") && $0.contains(says) })
  }

  @Test func `brokers share an anchor, and those that disagree are named`() throws {
    let text = """
      x-common: &common
        \(Self.variable): 2
        KAFKA_NUM_PARTITIONS: 3
      services:
        a:
          image: apache/kafka
          environment: {<<: *common, KAFKA_NODE_ID: 1, KAFKA_LOG_RETENTION_HOURS: 1}
        b:
          image: apache/kafka
          environment:
            <<: *common
            KAFKA_NODE_ID: 2
            KAFKA_NUM_PARTITIONS: 4
      """
    let reading = try DeploymentReading(["c.yml": text], for: .kafka)
    #expect(
      reading.values == [
        "min.insync.replicas": "2", "num.partitions": "3", "log.retention.hours": "1",
      ])
    try #require(reading.warnings.count == 2)
    #expect(
      reading.warnings[0].hasPrefix("c.yml:7:") && reading.warnings[0].contains("not set for b"))
    #expect(
      reading.warnings[1].hasPrefix("c.yml:13:") && reading.warnings[1].contains("a and b disagree")
    )
  }

  @Test func `variables reach a service by a placeholder, its env_file or a later file`() throws {
    let reading = try DeploymentReading(
      [
        "c.yml": service(
          "apache/kafka", "env_file: [k.env]\nenvironment:\n  \(Self.variable): ${ISR:-1}"),
        "d.yml": "services:\n  s:\n    environment: [KAFKA_LOG_RETENTION_HOURS=1]",
        ".env": "ISR=2\nKAFKA_DEFAULT_REPLICATION_FACTOR=3",
        "k.env": "KAFKA_NUM_PARTITIONS=4\n\(Self.variable)=3",
      ], for: .kafka)
    #expect(
      reading.values == [
        "min.insync.replicas": "2", "num.partitions": "4", "log.retention.hours": "1",
      ])
    #expect(reading.warnings.count == 1 && reading.warnings.first?.hasPrefix(".env:2:") == true)
  }

  @Test func `a manifest has variables, arguments and an operator's settings`() throws {
    let text = """
      apiVersion: apps/v1
      kind: StatefulSet
      spec:
        template:
          spec:
            containers:
            - image: apache/kafka
              env:
              - {name: N, value: "4"}
              - name: \(Self.variable)
                value: "2"
              - name: KAFKA_LOG_RETENTION_HOURS
                valueFrom: {}
              args: ["--override", "num.partitions=$(N)"]
      ---
      apiVersion: kafka.strimzi.io/v1beta2
      kind: Kafka
      spec: {kafka: {config: {default.replication.factor: 3}}}
      """
    let reading = try DeploymentReading(["k.yaml": text], for: .kafka)
    #expect(
      reading.values == [
        "min.insync.replicas": "2", "num.partitions": "4", "default.replication.factor": "3",
      ])
    #expect(reading.warnings.count == 1 && reading.warnings.first?.hasPrefix("k.yaml:12:") == true)
  }
}
