import OrreryPlatform
import SystemKit
import Terminal
import Text

/// Leads from the name of a real product to the protocol that models it, its template and its real servers.
struct ProductPointer {
  /// The products; the first name is also that of the template, where there is one.
  static let all: [ProductPointer] = [
    ProductPointer(["kafka", "redpanda"], protocolName: "log-broker"),
    ProductPointer(["postgres", "postgresql", "pg", "patroni"], protocolName: "replication"),
    ProductPointer(["postgres-cdc", "debezium"], protocolName: "derived-data"),
    ProductPointer(["flink"], protocolName: "streams"),
    ProductPointer(["rabbitmq", "rabbit", "amqp"], protocolName: "queue-broker"),
    ProductPointer(["cassandra", "scylla", "scylladb"], protocolName: "dynamo"),
    ProductPointer(["zookeeper", "zk"], protocolName: "zab"),
    ProductPointer(["etcd"], protocolName: "raft"),
    ProductPointer(["redis", "valkey"], protocolName: "redlock"),
    ProductPointer(["nats", "jetstream"], protocolName: nil),
    ProductPointer(["mysql", "mariadb"], protocolName: "replication"),
    ProductPointer(["galera"], protocolName: nil),
    ProductPointer(["mongodb", "mongo", "mongod"], protocolName: nil),
    ProductPointer(["sqlite", "sqlite3"], protocolName: nil),
    ProductPointer(["riak"], protocolName: "dynamo"),
    ProductPointer(["sqs"], protocolName: "queue-broker"),
    ProductPointer(["bookkeeper"], protocolName: "ledgers"),
    ProductPointer(["spark", "hadoop", "mapreduce"], protocolName: "batch"),
    ProductPointer(["tidb", "tikv"], protocolName: "percolator"),
    ProductPointer(["rocksdb", "leveldb"], protocolName: "storage-engine"),
    ProductPointer(["memberlist", "serf"], protocolName: "membership"),
    ProductPointer(["avro", "protobuf"], protocolName: "schema-evolution"),
  ]

  let names: [String]
  /// The nearest protocol; nil if there is none, or the program lacks it.
  private(set) var protocolName: String?
  /// The cluster of the name that was asked for, such as `patroni`, or else that of the first name.
  private var cluster: String?

  private init(_ names: [String], protocolName: String?) {
    (self.names, self.protocolName) = (names, protocolName)
  }

  /// Nil if the word names no product; capitals do not count.
  init?(_ word: String, in families: [SystemFamily]) {
    guard let known = Self.all.first(where: { $0.names.contains(word.lowercased()) }) else {
      return nil
    }
    self = known
    cluster = [word.lowercased(), known.names[0]].first { name in
      ClusterTemplate.all.contains { $0.name == name }
    }
    if !families.contains(where: { $0.protocols.contains(protocolName ?? "") }) {
      protocolName = nil
    }
    if advice.isEmpty { return nil }
  }

  /// The commands to go on with, each with what it does.
  var advice: [String] { startingPoints + (protocolName.map { [Self.reference(to: $0)] } ?? []) }

  /// The commands that write files to start from.
  var startingPoints: [String] {
    let name: String = names[0]
    let hasTemplate: Bool = ScenarioTemplate.all.contains { $0.path == name + ".json5" }
    return
      (hasTemplate && protocolName != nil
      ? ["\(Program.name) new scenario \(name) writes a scenario with its default settings"] : [])
      + (cluster.map { ["\(Program.name) new cluster \($0) writes a suite for its real servers"] }
        ?? [])
  }

  private static func reference(to protocolName: String) -> String {
    "\(Program.name) list protocols \(protocolName) describes the nearest protocol"
  }
}

extension Product {
  /// What to try for a word that names a product or a protocol where something else is expected.
  func advice(about word: String) -> [String] {
    guard families.contains(where: { $0.protocols.contains(word) }) else {
      return ProductPointer(word, in: families)?.advice ?? []
    }
    return [
      "\(Program.name) list protocols \(word) describes this protocol",
      "\(Program.name) list \(word) shows its scenarios",
    ]
  }

  /// Throws an error with the protocol to write if a scenario names a product in its place.
  func refuseProductName(_ value: StrictValue) throws(ScenarioError) {
    guard let name = try? value.string(),
      !families.contains(where: { $0.protocols.contains(name) }),
      let pointer = ProductPointer(name, in: families)
    else { return }
    throw value.failure(
      "unknown protocol \"\(name)\"", hint: pointer.protocolName.map { "did you mean \"\($0)\"?" }
    ).noting(pointer.startingPoints)
  }

  /// What to try for a name that is no scenario's, in one or more lines.
  func advice(aboutMissingScenario reference: String) -> [String] {
    let names: [String] = scenarioNames
    if UserPath.isFile(reference + ".json5") { return ["did you mean \"\(reference).json5\"?"] }
    if let at = reference.lastIndex(of: "@"), path(ofScenario: String(reference[..<at])) != nil {
      let isSeed: Bool = (try? RunReference(reference)) != nil
      return [
        isSeed ? "this command takes no seed" : "a seed is a number, such as 42 or 0x9f2c41d7"
      ]
    }
    let prefix: String = reference.hasSuffix("/") ? reference : reference + "/"
    let below: [String] = names.filter { $0.hasPrefix(prefix) }
    guard below.isEmpty else {
      let own: [String] = below.filter { !$0.dropFirst(prefix.count).contains("/") }
      return TextLayout.wrap(
        "it is a folder, with " + (own.isEmpty ? below : own).joined(separator: ", "), width: 78)
        + [
          "\(Program.name) list \(reference) describes its \(TextLayout.counted(below.count, noun: "scenario"))"
        ]
    }
    let pointers: [String] = advice(about: reference)
    guard pointers.isEmpty else { return pointers }
    return [
      Suggestion.hint(for: reference, among: names)
        ?? Suggestion.hint(for: reference, among: names.map { "\(folder)/\($0).json5" })
        ?? whereabouts
    ]
  }
}
