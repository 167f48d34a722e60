import OrreryServers
import OrreryUserFiles
import Text

/// The settings of one Kafka server, read from the variables of its image and fitted to an installed Kafka.
///
/// Every server runs in KRaft mode, since Kafka 4 has no other. Of the brokers that would share a ZooKeeper, the first
/// also becomes the controller.
struct KafkaBroker {
  typealias Setting = ServicesImport.Variable

  /// What a broker gets unless its service says otherwise.
  ///
  /// All of it saves CPU time, and a client notices none of it.
  private static let economies: [Setting] = [
    // Each idle thread wakes several times a second.
    ("num.network.threads", "1"), ("num.io.threads", "2"), ("background.threads", "2"),
    // Each partition has files, and its indexes are mapped into memory, which Orrery has to watch.
    ("offsets.topic.num.partitions", "1"), ("transaction.state.log.num.partitions", "1"),
    ("share.coordinator.state.topic.num.partitions", "1"), ("log.index.size.max.bytes", "65536"),
    // A snapshot would copy the default of 128 MiB.
    ("log.cleaner.dedupe.buffer.size", "2097152"),
    // An idle controller would append and sync an empty record twice a second.
    ("metadata.max.idle.interval.ms", "0"),
  ]
  /// The settings that no cluster can satisfy with a value above the number of its brokers, each with Kafka's default.
  private static let replicaCounts: [(name: String, usual: Int)] = [
    ("offsets.topic.replication.factor", 3), ("transaction.state.log.replication.factor", 3),
    ("transaction.state.log.min.isr", 2), ("share.coordinator.state.topic.replication.factor", 3),
    ("share.coordinator.state.topic.min.isr", 2), ("default.replication.factor", 1),
    ("min.insync.replicas", 1),
  ]
  /// The beginnings of the settings that Orrery writes itself, or that mean something only with ZooKeeper.
  private static let replaced: [String] = [
    "listeners", "advertised.", "listener.security.protocol.map", "port", "host.name", "node.id",
    "broker.id", "process.roles", "controller.listener.names", "controller.quorum.voters",
    "controller.quorum.bootstrap.servers", "log.dir", "metadata.log.dir", "zookeeper.",
    "control.plane.", "inter.broker.protocol.version", "log.message.format.version",
  ]
  /// The packages of the classes that an Apache distribution lacks, or that need ZooKeeper.
  private static let absentPackages: [String] = ["io.confluent.", "kafka.security."]
  /// The port of a controller that Orrery adds, unless a listener has it; then it takes the next free one.
  private static let controllerPort: UInt16 = 9_093

  /// The name by which all nodes reach this server.
  let host: String
  /// The variables of the service that have no effect here.
  private(set) var ignored: [String] = []
  /// Why an installed Kafka cannot replace the image, as a clause; nil if it can.
  private(set) var obstacle: String?
  /// The servers of its cluster in the order of their start, itself included; empty if it is alone.
  var cluster: [KafkaBroker] = []
  private var settings: [Setting] = []
  private var listeners: [KafkaListener] = []
  private var advertised: [KafkaListener] = []

  /// The broker of `--with kafka`.
  init() {
    self.init(of: .plain, variables: [("KAFKA_LISTENERS", "PLAINTEXT://:9092")], host: "kafka")
    advertised[0].host = "127.0.0.1"
  }

  init(of image: KafkaImage, variables: [ServicesImport.Variable], host: String) {
    self.host = host
    for (name, text) in variables where name.hasPrefix("KAFKA_") && !text.isEmpty {
      let isAbsent: Bool = Self.absentPackages.contains(where: text.hasPrefix)
      if let setting = image.setting(for: name), !isAbsent, !setting.hasPrefix("confluent.") {
        settings.append((setting, text))
      } else if image != .wurstmeister || !name.hasPrefix("KAFKA_CREATE_TOPICS") {
        ignored.append(name)
      }
    }
    // Without any setting, Apache's image uses the file of its distribution.
    if image == .plain, settings.isEmpty {
      settings = [("advertised.listeners", "PLAINTEXT://localhost:\(UsualServer.kafka.port)")]
    }
    settings += image.defaults.filter { self[$0.name] == nil }
    readListeners()
  }

  private subscript(name: String) -> String? { settings.last { $0.name == name }?.text }

  private func list(_ name: String) -> [String] {
    (self[name] ?? "").split(separator: ",").map { $0.withoutBlanks.uppercased() }
  }

  private mutating func readListeners() {
    let port: String = self["port"] ?? "\(UsualServer.kafka.port)"
    // Before Kafka 3, a broker could name one host and port in place of a list.
    let single: String? = self["advertised.host.name"].map {
      "PLAINTEXT://\($0):\(self["advertised.port"] ?? port)"
    }
    let own: String = self["listeners"] ?? self["advertised.listeners"] ?? "PLAINTEXT://:\(port)"
    guard let bound = KafkaListener.all(in: own), !bound.isEmpty,
      let told = KafkaListener.all(in: self["advertised.listeners"] ?? single ?? own)
    else {
      obstacle = "its listeners are not all of the form NAME://HOST:PORT"
      return
    }
    listeners = bound.map { KafkaListener(name: $0.name, host: "", port: $0.port) }
    advertised = told.filter { !list("controller.listener.names").contains($0.name) }
    for index in advertised.indices where ["", "0.0.0.0"].contains(advertised[index].host) {
      advertised[index].host = host
    }
    let map: [String] = list("listener.security.protocol.map")
    for name in listeners.map(\.name) {
      let security: String = map.lazy.compactMap { $0.following(name + ":") }.first ?? name
      if ["SSL", "SASL_SSL", "SASL_PLAINTEXT"].contains(security) {
        obstacle = "its listener \(name) uses \(security)"
      }
    }
  }

  /// What the servers of one cluster have in common; nil if this one is alone.
  var membership: String? {
    let shared: String? =
      self["zookeeper.connect"] ?? self["controller.quorum.voters"]
      ?? self["controller.quorum.bootstrap.servers"]
    return shared?.contains(/localhost|127\.0\.0\.1/) == false ? shared : nil
  }

  /// Whether clients can use it, which they cannot if it is only a controller.
  var servesClients: Bool { list("process.roles") != ["CONTROLLER"] }

  /// The port of the listener that suits the tests best, given the service's published ports, such as `29092:9092`.
  func port(among published: [String]) -> UInt16 {
    let rank = { (listener: KafkaListener) -> Int in
      let isPublished: Bool = published.contains { $0.hasSuffix(":\(listener.port)") }
      let isLocal: Bool = advertised.contains { $0.name == listener.name && $0.isOnLoopback }
      return (isPublished ? 4 : 0) + (isLocal ? 2 : 0)
        + (listener.port == UsualServer.kafka.port ? 1 : 0)
    }
    let open: [KafkaListener] = listeners.filter { advertised.map(\.name).contains($0.name) }
    return open.max { rank($0) < rank($1) }?.port ?? UsualServer.kafka.port
  }

  /// The port of the listener by which brokers reach each other, and so this one itself.
  var innerPort: UInt16 {
    let name: String = list("inter.broker.listener.name").first ?? "PLAINTEXT"
    return listeners.first { $0.name == name }?.port ?? UsualServer.kafka.port
  }

  /// Makes each listener that advertises the Docker host, such as `host.docker.internal`, advertise this server's own
  /// name, which both the tests and other services reach.
  ///
  /// Returns the hosts that it has replaced.
  mutating func replaceHosts(outside names: [String]) -> [String] {
    var replaced: [String] = []
    for (index, listener) in advertised.enumerated()
    where !listener.isOnLoopback && !(names + [host]).contains(listener.host) {
      replaced.append(listener.host)
      advertised[index].host = host
      advertised[index].port = listeners.first { $0.name == listener.name }?.port ?? listener.port
    }
    return replaced
  }

  private var members: [KafkaBroker] { cluster.isEmpty ? [self] : cluster }
  var brokerCount: Int { members.count(where: \.servesClients) }

  private var controllers: [KafkaBroker] {
    let named: [KafkaBroker] = members.filter { $0.list("process.roles").contains("CONTROLLER") }
    return named.isEmpty ? [members[0]] : named
  }

  /// Its own ID; with ZooKeeper a broker may have none, or -1, and is then numbered as ZooKeeper would, from 1001.
  private func id(among members: [KafkaBroker]) -> Int {
    let own: Int? = (self["node.id"] ?? self["broker.id"]).flatMap { Int($0) }
    if let own, own >= 0 { return own }
    return members.count == 1 ? 1 : 1_001 + (members.firstIndex { $0.host == host } ?? 0)
  }

  private var controllerListener: KafkaListener {
    let name: String = list("controller.listener.names").first ?? "KRAFT"
    let free: UInt16? = (Self.controllerPort...).first { !listeners.map(\.port).contains($0) }
    return listeners.first { $0.name == name }
      ?? KafkaListener(name: name, host: "", port: free ?? Self.controllerPort)
  }

  /// The settings that ask for more replicas than there are brokers, and are lowered.
  var lowered: [String] {
    Self.replicaCounts.map(\.name).filter { self[$0].flatMap { Int($0) } ?? 0 > brokerCount }
  }

  /// The lines of its `server.properties`.
  var properties: [String] {
    let counts: [Setting] = Self.replicaCounts.map { name, usual in
      (name, "\(max(1, min(self[name].flatMap { Int($0) } ?? usual, brokerCount)))")
    }
    let own: [Setting] = settings.filter { setting in
      !Self.replaced.contains(where: setting.name.hasPrefix)
        && !counts.contains { $0.name == setting.name }
    }
    return (Self.economies.filter { self[$0.name] == nil } + own + counts + topology).map {
      "\($0.name)=\($0.text.replacing("\n", with: " "))"
    }
  }

  /// The settings that say where this server and its controllers are.
  private var topology: [Setting] {
    let isController: Bool = controllers.contains { $0.host == host }
    let controller: KafkaListener = controllerListener
    let open: [KafkaListener] = listeners.filter { $0.name != controller.name }
    let voters: [String] = controllers.map {
      "\($0.id(among: members))@\($0.host):\($0.controllerListener.port)"
    }
    let names: [String] = (open + [controller]).map(\.name)
    let inner: String = list("inter.broker.listener.name").first ?? "PLAINTEXT"
    let roles: [String] = (servesClients ? ["broker"] : []) + (isController ? ["controller"] : [])
    let own: [KafkaListener] = isController ? open + [controller] : open
    let mapped: [String] = names.contains(inner) ? names : names + [inner]
    let protocols: String = mapped.map { "\($0):PLAINTEXT" }.joined(separator: ",")
    let settings: [Setting] = [
      ("node.id", "\(id(among: members))"), ("process.roles", roles.joined(separator: ",")),
      ("listeners", own.text), ("listener.security.protocol.map", protocols),
      ("controller.listener.names", controller.name),
      ("controller.quorum.voters", voters.joined(separator: ",")), ("log.dirs", "/node/data"),
    ]
    return servesClients ? settings + [("advertised.listeners", advertised.text)] : settings
  }
}
