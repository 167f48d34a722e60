import Foundation
import Testing

/// `orrery new scenario` with the files of Spring and Compose.
@Suite struct DeploymentTemplateTests {
  private let bench: Workbench

  init() throws { bench = try Workbench(withScenarios: false) }

  private func expectListed(_ rows: [String], in scenario: String) throws {
    let listed = try bench.orrery("list settings \(scenario) --plain")
    for row in rows { #expect(listed.output.contains(row), "\(row) \(listed.errors)") }
  }

  @Test(.needsAllFamilies)
  func `one file serves several sections, and brings the file of its active profile`() throws {
    let common = "spring:\n  profiles.active: prod\n  kafka.consumer.auto-offset-reset: none\n"
    try bench.write(common, to: "application.yml")
    try bench.write("spring.kafka.producer.acks=1\n", to: "application-prod.properties")
    try bench.write("spring.kafka.producer.acks: 0\n", to: "application-test.yml")
    let made = try bench.orrery("new scenario kafka application.yml application-test.yml")
    #expect(made.code == 0 && made.errors.contains("application-test.yml:1: warning: "))
    try expectListed(
      ["acks\t1\tapplication-prod.properties:1", "auto.offset.reset\tnone\tapplication.yml:3"],
      in: "kafka.json5")
    try bench.edit("kafka.json5", #"// "acks": "all""#, #""spring.profiles.active": "test""#)
    try expectListed(["acks\t0\tapplication-test.yml:1"], in: "kafka.json5")
  }

  @Test(.needsAllFamilies)
  func `a flag replaces the product's own file, and takes its value from beside Compose's`()
    throws
  {
    let compose =
      "services:\n  db:\n    image: postgres\n    command: -c synchronous_commit=${MODE:-on}\n"
    try bench.write(compose, to: "compose.yml")
    try bench.write("MODE=local\n", to: ".env")
    try bench.write("synchronous_commit = remote_apply\n", to: "postgresql.conf")
    try #require(try bench.orrery("new scenario postgres compose.yml postgresql.conf").code == 0)
    try expectListed(["synchronous_commit\tlocal\tcompose.yml:4"], in: "postgres.json5")
  }

  @Test(.needsAllFamilies)
  func `a setting that a file gets later, for another section, is not lost in silence`()
    throws
  {
    try bench.write("spring.kafka.producer.acks=1\n", to: "a.properties")
    try #require(try bench.orrery("new scenario kafka a.properties").code == 0)
    try bench.write("spring.kafka.consumer.max-poll-records=1\n", to: "a.properties")
    #expect(
      try bench.orrery("list settings kafka.json5").errors.contains(
        "max-poll-records is not applied: add its file to the files of kafka-consumer"))
  }
}
