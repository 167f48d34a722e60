import Testing

@testable import OrreryImport

/// Spring Boot's properties and profiles.
@Suite struct SpringSettingsTests {
  private static let acks = "spring.kafka.producer.acks"

  @Test(arguments: [
    ("a.properties", "\(acks) 1"), ("a.properties", "spring.kafka.properties.acks=1"),
    ("a.properties", "spring.kafka.producer.properties[acks]=1\n\(acks)=0"),
    ("a.properties", "\(acks)=1\nspring.kafka.properties.acks=0"),
    ("a.properties", "\(acks)=${ACKS:${OTHER:1}}"),
    ("a.properties", "\(acks)=${my.level}\nmy.level=1"),
    ("a.properties", "spring.application.name=a\nacks=1"),
    ("a.yml", "spring:\n  kafka.producer:\n    acks: '1' # c"),
    (".env", "SPRING_KAFKA_PRODUCER_ACKS=1"),
    (
      "c.yml", "services:\n  a:\n    image: a\n    command: java -D\(acks)=0 -jar a.jar --\(acks)=1"
    ),
    (
      "c.yml",
      "services:\n  a:\n    environment:\n      SPRING_APPLICATION_JSON: '{\"\(acks)\": 1}'"
    ),
  ])
  func `each form of acks is read`(name: String, text: String) throws {
    let reading = try DeploymentReading([name: text], for: .kafkaProducer)
    #expect(reading.values == ["acks": "1"] && reading.warnings == [])
  }

  @Test(arguments: [
    "spring.kafka.consumer.enable-auto-commit", "spring.kafka.consumer.enableAutoCommit",
    "spring.kafka.consumer.enable_auto_commit", "SPRING_KAFKA_CONSUMER_ENABLEAUTOCOMMIT",
    "SPRING_KAFKA_CONSUMER_ENABLE_AUTO_COMMIT",
    "SPRING_KAFKA_CONSUMER_PROPERTIES_ENABLE_AUTO_COMMIT",
  ])
  func `names are bound in Spring's relaxed way`(name: String) throws {
    let reading = try DeploymentReading(["f": "\(name)=true"], for: .kafkaConsumer)
    #expect(reading.values == ["enable.auto.commit": "true"] && reading.warnings == [])
  }

  @Test func `values and defaults are Spring's`() throws {
    let text = """
      spring.kafka.consumer.isolation-level=read-committed
      spring.kafka.consumer.heartbeat-interval=PT1.5S
      spring.rabbitmq.publisher-confirm-type=correlated
      spring.rabbitmq.listener.simple.acknowledge-mode=auto
      spring.rabbitmq.listener.direct.prefetch=1
      spring.cassandra.request.consistency=local-quorum
      """
    let values = { try DeploymentReading(["a.properties": text], for: $0).values }
    #expect(
      try values(.kafkaConsumer) == [
        "isolation.level": "read_committed", "heartbeat.interval.ms": "1500",
        "enable.auto.commit": "false",
      ])
    #expect(
      try values(.rabbitMQClient) == [
        "publisher-confirms": "true", "auto-ack": "false", "prefetch-count": "250",
      ])
    #expect(try values(.cassandraDriver) == ["consistency": "local_quorum"])
  }

  @Test(arguments: [
    ("", "test", "1"), ("active=test", "test", "0"), ("active=a, test", "b,test", "0"),
    ("", "default", "0"), ("active=a", "default", "1"), ("", "!test", "0"),
    ("active=a", "a & b", "1"),
    ("active=a,c", "a & (b | c)", "0"), ("active=${P:test}", "test", "0"),
    ("include=test", "test", "0"),
    ("active=a\nspring.profiles.group.a=test", "test", "0"), ("default=test", "test", "0"),
  ])
  func `a document counts only if its profile is active`(given: String, needs: String, acks: String)
    throws
  {
    for key in ["spring.config.activate.on-profile", "spring.profiles"] {
      let head = given.isEmpty ? "" : "spring.profiles.\(given)"
      let text = "\(Self.acks)=1\n\(head)\n#---\n\(key)=\(needs)\n\(Self.acks)=0"
      let reading = try DeploymentReading(["a.properties": text], for: .kafkaProducer)
      #expect(reading.values == ["acks": acks])
      #expect(
        reading.warnings.contains { $0.contains("the profile \(needs) is not active") }
          == (acks == "1"))
    }
  }

  @Test(arguments: [("", "1"), ("prod", "0"), ("prod,test", "all"), ("test,prod", "0")])
  func `the file of a profile counts by the profile, whatever its place`(
    active: String, acks: String
  ) throws {
    let reading = try DeploymentReading(
      [
        "application-prod.yml": "\(Self.acks): 0",
        "application-test.properties": "\(Self.acks)=all",
        "application.yml": "\(Self.acks): 1", ".env": "SPRING_PROFILES_ACTIVE=\(active)",
      ], for: .kafkaProducer)
    #expect(reading.values == ["acks": acks])
  }

  @Test func `properties replace YAML, and an import that is not read is named`() throws {
    let reading = try DeploymentReading(
      [
        "application.properties": "\(Self.acks)=1\nspring.config.import=optional:file:./k.yml",
        "application.yml": "\(Self.acks): 0",
      ], for: .kafkaProducer)
    #expect(reading.values == ["acks": "1"] && reading.warnings.count == 1)
    #expect(
      reading.warnings.first?.hasPrefix("application.properties:2: warning: k.yml is not read")
        == true)
  }

  @Test func `a service gives a placeholder its value`() throws {
    let reading = try DeploymentReading(
      [
        "application.yml": "\(Self.acks): ${KAFKA_ACKS:all}",
        "c.yml": "services:\n  orders:\n    build: .\n    environment: [KAFKA_ACKS=1]",
      ], for: .kafkaProducer)
    #expect(reading.values == ["acks": "1"] && reading.warnings == [])
  }

  @Test(arguments: [
    ("spring.kafka.producer.ack=1", "did you mean \"\(acks)\"?"),
    ("spring.kafka.produser.acks=1", acks),
    ("spring.kafka.producer.enable-idempotence=false", "producer.properties.enable.idempotence"),
    ("\(acks)=${ACKS}", "placeholder"), ("app.kafka.acks=1", "looks like acks"),
    ("\(acks)=${\(acks)}", "placeholder"),
  ])
  func `what Spring would not apply gets a warning with its place`(line: String, says: String)
    throws
  {
    let reading = try DeploymentReading(
      ["a.properties": "spring.main.x=1\n" + line], for: .kafkaProducer)
    let start = "a.properties:2: warning: \(line.prefix { $0 != "=" }) is not applied: "
    #expect(reading.values == [:] && reading.warnings.count == 1)
    #expect(reading.warnings.allSatisfy { $0.hasPrefix(start) && $0.contains(says) })
  }
}
