import OrreryBase
import OrreryImages
import OrreryLinux
import OrreryPlatform
import OrreryServers
import Terminal

/// The executable of a server such as Redis or PostgreSQL that is installed on this machine.
///
/// Kafka is a folder of scripts and libraries, which `KafkaDistribution` finds.
struct InstalledServer {
  let kind: UsualServer
  let path: String

  /// Finds a server's executable on `PATH` or in the folders where packages install it, or fails with advice on
  /// installing it.
  ///
  /// `image` names the container image, such as `postgres:16`, if the executable is to replace one that this machine
  /// lacks.
  init(_ kind: UsualServer, standingFor image: String? = nil, for caller: ImportCaller)
    throws(CommandFailure)
  {
    let releases: [String] =
      ((try? FileManager.default.contentsOfDirectory(atPath: "/usr/lib/postgresql")) ?? [])
      .sorted { Double($0) ?? 0 > Double($1) ?? 0 }
    let wanted: Substring? = image?.split(separator: ":").last?.prefix(while: \.isNumber)
    // Debian's rabbitmq-server on `PATH` works only for root.
    let first: [String] =
      releases.filter { $0[...] == wanted }.map { "/usr/lib/postgresql/\($0)/bin" }
      + ["/usr/lib/rabbitmq/bin"]
    let last: [String] = releases.map { "/usr/lib/postgresql/\($0)/bin" } + ["/usr/sbin"]
    let candidates: [String] = kind.programs.flatMap { (name: String) -> [String] in
      let onPath: [String] = MachinePath.path(ofProgram: name).map { [$0] } ?? []
      let paths = { (folders: [String]) -> [String] in folders.map { "\($0)/\(name)" } }
      return paths(first) + onPath + paths(last)
    }
    guard let found = candidates.first(where: MachinePath.isProgram) else {
      let (debian, conda): (String?, String) = kind.packages
      let ways: [String?] = [
        debian.map { "apt install \($0)" }, "conda install -c conda-forge \(conda)",
        image.map { "docker pull \($0)" },
      ]
      throw caller.failure(
        "there is no program \(kind.programs[0]) on PATH"
          + (image.map { ", and no image \($0)" } ?? ""),
        "run " + ways.compactMap(\.self).joined(separator: ", or "))
    }
    (self.kind, path) = (kind, found)
  }

  /// The folder of the server's real executable, which also holds its tools, such as `initdb`.
  var folder: String { String(MachineLinks.resolved(path).dropLast(realName.count + 1)) }
  var isMariaDB: Bool { realName == "mariadbd" }

  /// Whether a compatible product was found in place of the wanted one, such as Valkey for Redis.
  var isOfOtherProduct: Bool {
    path.fileName != kind.programs[0] && !(kind == .mariadb && isMariaDB)
      || kind == .mysql && isMariaDB
  }

  /// The installed server's name and version for messages, such as `redis-server 7.2.4`.
  ///
  /// Reading this property runs the server with `--version`, except for RabbitMQ, whose version is taken from its path.
  var title: String {
    // RabbitMQ has no such option, and would start.
    let said: [UInt8] =
      kind == .rabbitmq
      ? Array(folder.utf8) : (try? MachineTool.output(of: [path, "--version"])) ?? []
    let version: Substring? = String(decoding: said, as: UTF8.self).firstMatch(of: /\d+(?:\.\d+)+/)?
      .output
    return "\(isMariaDB ? realName : path.fileName) \(version ?? "of unknown version")"
  }

  private var realName: String { MachineLinks.resolved(path).fileName }
}

extension UsualServer {
  /// Recognises a well-known server by its own name, such as `mongodb`, or by that of its image or package, such as
  /// `mongo`; nil for any other name.
  init?(named name: String) {
    let others: [String: String] = ["postgresql": "postgres", "mongo": "mongodb"]
    self.init(rawValue: others[name.lowercased()] ?? name.lowercased())
  }

  /// The names of the executables that can act as this server: its own first, then compatible ones.
  var programs: [String] {
    switch self {
    case .redis: ["redis-server", "valkey-server"]
    case .valkey: ["valkey-server", "redis-server"]
    case .mysql: ["mysqld", "mariadbd"]
    case .mariadb: ["mariadbd", "mysqld"]
    case .mongodb: ["mongod"]
    case .rabbitmq, .nats: [rawValue + "-server"]
    case .postgres, .memcached, .etcd: [rawValue]
    case .kafka: []
    }
  }

  /// The packages that install this server, for the advice when it is missing.
  fileprivate var packages: (debian: String?, conda: String) {
    switch self {
    case .postgres: ("postgresql", "postgresql")
    case .mysql, .mariadb: ("mariadb-server", "mysql-server")
    case .mongodb, .kafka: (nil, rawValue)
    case .etcd: ("etcd-server", rawValue)
    case .redis, .valkey, .memcached, .rabbitmq, .nats: (programs[0], programs[0])
    }
  }
}
