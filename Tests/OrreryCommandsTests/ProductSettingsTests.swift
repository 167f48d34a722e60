import Foundation
import Scenarios
import Testing
import Text

@testable import OrreryCommands
@testable import OrreryImport

/// Settings under a product's names: how its files are read, and what they come to.
@Suite struct ProductSettingsTests {
  private func pairs(_ text: String, as syntax: FileSyntax) throws -> [String] {
    try syntax.values(in: SourceText(text, file: "f")).map { "\($0.name)=\($0.text)" }
  }

  private func translated(
    _ settings: String, overrides: String = "", file: String = "", own: String = ""
  ) throws -> ProductScenario {
    let text = """
      { orrery: 1, name: "s", summary: "S.", settings: { \(settings) },
        system: { protocol: "log-broker", roles: { broker: 3, controller: 1 }, options: { \(own) } },
        clients: { workload: "log", count: 2 }, phases: { chaos: "1s", quiet: "1s" } }
      """
    return try ProductScenario(
      SourceText(text, file: "s.json5"), overrides: ScenarioSetting.split("s" + overrides).settings
    ) { name, _ in SourceText(file, file: name) }
  }

  private func value(_ path: String, in scenario: ProductScenario) -> String? {
    scenario.document[path.split(separator: ".").map(String.init)].map(JSON5Writer.line)
  }

  private func complaint(_ body: () throws -> Any) throws -> String {
    try #require(throws: ScenarioError.self) { _ = try body() }.render()
  }

  @Test func `properties have three separators, two comments and continued lines`() throws {
    let text = "# c\r\n! c\n a = 1 \nb:x=y\nc 3\nd=x,\\\n   y\ne=\\\\\nf\n"
    #expect(
      try pairs(text, as: .properties) == ["a=1", "b=x=y", "c=3", "d=x,y", "e=\\\\", "f="])
  }

  @Test func `a conf file has quotes and trailing comments`() throws {
    let text = "#a = 0\nA = on # c\nb = 'ANY 1 (x, #y)' # c\nc 'it''s'\nd = ''\n"
    #expect(try pairs(text, as: .conf) == ["a=on", "b=ANY 1 (x, #y)", "c=it''s", "d="])
    #expect(try complaint { try pairs("a = 1\nb = 'open\n", as: .conf) }.hasPrefix("f:2:1:"))
  }

  @Test func `nested YAML keys are joined, and a list is one setting`() throws {
    let text = """
      ---
      a:
        b: 1 # c
        c:
          d: "x: y"
        e: 2
      list:
      - name: z
        b: 9
      f.g: 3 min
      """
    #expect(
      try pairs(text, as: .yaml) == ["a.b=1", "a.c.d=x: y", "a.e=2", "list=- name: z", "f.g=3 min"])
  }

  @Test func `a file in braces is JSON, with or without Kafka Connect's wrapper`() throws {
    #expect(try pairs(#"{"name": "n", "config": {"a": "1"}}"#, as: .properties) == ["a=1"])
    #expect(try pairs(#" {"a": {"b": true}}"#, as: .yaml) == ["a.b=true"])
  }

  @Test func `a default yields to a file, that to the section, and that to an override`() throws {
    let (path, file) = ("system.options.partitions", "num.partitions=2\nnum.partitions=3")
    #expect(value(path, in: try translated("kafka: {}")) == "1")
    #expect(value(path, in: try translated("kafka: { files: 'f' }", file: file)) == "3")
    let section = "kafka: { files: ['f'], 'num.partitions': 4 }"
    #expect(value(path, in: try translated(section, file: file)) == "4")
    for name in ["num.partitions", "settings.kafka.num.partitions"] {
      let scenario = try translated(section, overrides: "?\(name)=5", file: file)
      #expect(value(path, in: scenario) == "5")
      #expect(try scenario.scenario().name == "s?\(name)=5")
    }
  }

  @Test func `the scenario's own key replaces a default, and yields to a given setting`() throws {
    let own = "partitions: 7"
    #expect(value("system.options.partitions", in: try translated("kafka: {}", own: own)) == "7")
    let given = try translated("kafka: { files: 'f' }", file: "\nnum.partitions=2", own: own)
    #expect(value("system.options.partitions", in: given) == "2")
    #expect(
      given.warnings == [
        "f:2: note: num.partitions replaces system.options.partitions of s.json5:2"
      ])
  }

  @Test func `a setting that hides the one in a file says so`() throws {
    let scenario = try translated(
      "kafka: { files: 'f', 'num.partitions': 4 }", file: "num.partitions=2")
    #expect(scenario.warnings == ["s.json5:1: note: num.partitions replaces the value of f:1"])
  }

  @Test func `a product's name does not hide a key of a scenario without its section`() {
    #expect(RealProduct.rabbitMQ.hasNamesake("heartbeat", in: "queue-broker"))
    #expect(!RealProduct.kafkaProducer.hasNamesake("acks", in: "log-broker"))
  }

  @Test func `what is not modelled is listed by name, without its value`() throws {
    let scenario = try translated(
      "kafka: { files: 'f', 'min.insync.replica': 2 }", file: "ssl.key.password=secret")
    let warning = try #require(scenario.warnings.first)
    #expect(warning.contains("ssl.key.password") && !warning.contains("secret"))
    #expect(
      scenario.warnings.last
        == #"s.json5:1: warning: min.insync.replica is not applied: did you mean "min.insync.replicas"?"#
    )
    #expect(try translated("kafka: { 'min.insync.replicas': 1 }").warnings.isEmpty)
  }

  @Test func `a null is unset, and so is no standby's name`() throws {
    #expect(try pairs("a: null\nb: ~ # c\nc: 'null'\n", as: .yaml) == ["c=null"])
    #expect(try pairs(#"{"a": null}"#, as: .properties) == [])
  }

  @Test func `a setting under another name that hides the one in a file says so`() throws {
    let file = "replication.factor=3\ndefault.replication.factor=2"
    let scenario = try translated("kafka: { files: 'f' }", file: file)
    #expect(
      scenario.warnings == ["f:2: note: default.replication.factor replaces the value of f:1"])
  }

  @Test func `without a section, an override changes its own key and brings no defaults`() throws {
    let scenario = try translated("", overrides: "?acks=1")
    #expect(scenario.overrides.map(\.description) == ["clients.acks=leader"])
    #expect(value("clients.timeout", in: scenario) == nil)
  }

  @Test func `weaker acks switch idempotence off, unless it was asked for`() throws {
    let weak = try translated("'kafka-producer': { acks: 1 }")
    #expect(value("clients.idempotence", in: weak) == #""off""#)
    let text = try complaint {
      try translated("'kafka-producer': { acks: 1, 'enable.idempotence': true }")
    }
    #expect(text.contains("enable.idempotence needs acks=all"))
  }

  @Test(arguments: [
    ("", nil), ("log.retention.hours=1", #""3600s""#),
    ("log.retention.ms=5000\nlog.retention.hours=1", #""5s""#),
    ("retention.ms=-1\nlog.retention.minutes=1", nil),
    ("cleanup.policy=compact\nretention.ms=5", nil),
  ])
  func `the finest retention applies, if a run can reach it`(file: String, kept: String?) throws {
    let scenario = try translated("kafka: { files: 'f' }", file: file)
    #expect(value("system.options.retention", in: scenario) == kept)
  }

  @Test func `every product reads its own defaults, for each of its protocols`() {
    for product in RealProduct.all {
      for name in product.protocols {
        let names = product.names(for: name)
        #expect(!names.isEmpty && Set(names).count == names.count, "\(product.name) in \(name)")
      }
    }
  }

  @Test(arguments: ScenarioTemplate.all.map(\.path))
  func `a template is its example, and its comments show the defaults`(path: String) throws {
    let text = try #require(ScenarioTemplate.all.first { $0.path == path }).text
    let example = Workbench.repository.appending(path: "examples/settings/\(path)")
    #expect(try String(contentsOf: example, encoding: .utf8) == text)
    #expect(text.split(separator: "\n").allSatisfy { $0.count <= 80 })
    let uncommented = text.replacing(/(?m)^( {6})\/\/ ("[^" ]+": )/) { $0.1 + $0.2 }
    #expect(uncommented != text)
    let settings = try [text, uncommented].map { text in
      let scenario = try ProductScenario(SourceText(text, file: path), overrides: []) { name, _ in
        SourceText("", file: name)
      }
      #expect(scenario.sections.flatMap(\.translation.unmodelled).map(\.name) == [])
      return scenario.sections.flatMap(\.translation.entries).flatMap(\.keys)
        .map { "\($0.path)=\(JSON5Writer.line($0.value))" }
    }
    #expect(settings[0] == settings[1])
  }
}
