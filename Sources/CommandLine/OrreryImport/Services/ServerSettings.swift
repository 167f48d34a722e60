import OrreryBase
import OrreryImages
import OrreryPlatform
import OrreryServers
import OrreryUserFiles
import OrreryLinux
import Text

/// The user, password, database and port of a server such as PostgreSQL, derived from variables such as `POSTGRES_USER`
/// as its official image does.
struct ServerSettings {
  typealias Variable = ServicesImport.Variable

  let kind: UsualServer
  private(set) var arguments: [String] = []
  /// The Compose service's `entrypoint` and `command` together.
  private(set) var commandLine: [String] = []
  /// For Kafka, the settings that its image makes of the variables.
  private(set) var broker: KafkaBroker = KafkaBroker()
  /// The Compose service's published ports, such as `8080:80`.
  private var published: [String] = []
  /// The server's environment variables, without those whose values may be secret.
  private(set) var variables: [Variable] = []
  /// The names of the server's environment variables whose values come from a `.env` file or the shell, and so may be
  /// secrets that Orrery must not copy.
  ///
  /// It also has the word `command` if part of the Compose service's command comes from there.
  private(set) var hidden: [String] = []
  /// Whether the Compose service's `entrypoint` or `command` starts something other than the server's executable, such
  /// as a shell script.
  private var hasOwnProgram: Bool = false
  /// The paths at which the service has files of the project, apart from those of the server's data.
  private(set) var mounts: [String] = []
  /// What its Dockerfile copies to the paths that the installed server reads.
  private(set) var copiedFiles: [(String, JSON5Value)] = []
  private(set) var hasInitScript: Bool = false
  /// Whether the installed server has to accept any password, since the real one is secret.
  private(set) var skipsGrants: Bool = false

  init(of kind: UsualServer) { self.kind = kind }

  /// Reads a server's environment variables and arguments from a Compose service, on which `convert` must have been
  /// called.
  init(of kind: UsualServer, in service: ComposeService) {
    self.kind = kind
    var known: ComposeVariables = ComposeVariables(
      inheriting: service.keys[["inherit"]]?.scalars ?? [])
    for path in service.project.variableFiles { _ = known.read(service.project.absolute(path)) }
    let isLiteral = { [known] (text: String) -> Bool in
      known.expanding(text[...]) == ComposeVariables().expanding(text[...])
    }
    let all: [(name: String, text: String, isLiteral: Bool)] = Self.variables(
      of: service, known: &known, isLiteral: isLiteral)
    for (name, text, isLiteral) in all where value(of: [name]) == nil && !hidden.contains(name) {
      let isName: Bool = ["_USER", "_USERNAME", "_DB", "_DATABASE"].contains(where: name.hasSuffix)
      let isPublic: Bool = isLiteral || isName || kind == .kafka && KafkaImage.isPublic(name)
      if isPublic { variables.append((name, text)) } else { hidden.append(name) }
    }
    let words: [String] = ["entrypoint", "command"].flatMap { service.keys[[$0]]?.scalars ?? [] }
    let program: String? = words.first.flatMap { $0.hasPrefix("-") ? nil : $0.fileName }
    hasOwnProgram = program.map { !kind.programs.contains($0) } ?? false
    commandLine = words.map { ComposeVariables().expanding($0[...]) }
    arguments = Array(commandLine.dropFirst(program == nil ? 0 : 1))
    if !words.allSatisfy(isLiteral) { hidden.append("command") }
    // Bitnami's image makes an option of this variable.
    if [.redis, .valkey].contains(kind), service.image.has("bitnami"),
      case let name = "\(kind.rawValue.uppercased())_PASSWORD"
    {
      arguments += value(of: [name]).map { ["--requirepass", $0] } ?? []
      if hidden.contains(name) { hidden.append("command") }
    }
    readMounts(of: service)
    published = service.keys[["publish"]]?.scalars ?? []
    if let image = service.kafkaImage {
      broker = KafkaBroker(of: image, variables: variables, host: service.role)
    }
  }

  private mutating func readMounts(of service: ComposeService) {
    let files: [(step: String, value: JSON5Value)] = service.keys[["files"]]?.children ?? []
    let copies: [Dockerfile.Copy] = ((try? service.dockerfile())?.copies ?? []).filter { copy in
      honouredPaths.contains(where: copy.target.isPath)
        || arguments.contains { $0.has(copy.target) }
    }.map { source, target in
      // The image has these folders, so a file that is copied to one goes into it.
      let goesInside: Bool =
        honouredPaths.contains(target) && target.hasSuffix(".d") && MachinePath.isFile(source)
      return (source, goesInside ? "\(target)/\(source.fileName)" : target)
    }
    copiedFiles = copies.map { ($0.target, .text(service.project.relative($0.source))) }
    let sources: [(String, String)] =
      files.map { ($0.step, service.project.absolute($0.value.scalar ?? "")) }
      + copies.map { ($0.target, $0.source) }
    mounts = sources.map(\.0).filter { !$0.contains(/^\/(data|bitnami|var\/lib)(\/|$)/) }
    hasInitScript = sources.contains { target, source in
      target.isPath(within: Self.initFolder)
        && ([target] + ((try? FileManager.default.contentsOfDirectory(atPath: source)) ?? []))
          .contains { $0.hasSuffix(".sh") }
    }
  }

  /// In the order of their precedence.
  private static func variables(
    of service: ComposeService, known: inout ComposeVariables, isLiteral: (String) -> Bool
  ) -> [(name: String, text: String, isLiteral: Bool)] {
    var all: [(name: String, text: String, isLiteral: Bool)] =
      (service.keys[["env"]]?.children ?? []).map {
        let text: String = $0.value.scalar ?? ""
        return ($0.step, known.expanding(text[...]), isLiteral(text))
      }
    for path in (service.keys[["env_file"]]?.scalars ?? []).reversed() {
      all += (known.read(service.project.absolute(path)) ?? []).map { ($0.name, $0.text, false) }
    }
    let files: [(step: String, value: JSON5Value)] = service.keys[["files"]]?.children ?? []
    // The official images read NAME_FILE in place of NAME.
    for (name, path, _) in all where name.hasSuffix("_FILE") {
      let source: String? = files.first { $0.step == path }?.value.scalar.map(
        service.project.absolute)
      let text: String = String(
        decoding: source.flatMap(FileManager.default.contents) ?? Data(), as: UTF8.self)
      all.append((String(name.dropLast("_FILE".count)), text.trimmed, false))
    }
    return all
  }

  private var isMySQL: Bool { [.mysql, .mariadb].contains(kind) }

  /// The port on which the server listens.
  var port: String {
    kind == .kafka
      ? "\(broker.port(among: published))" : argument(after: ["--port", "-p"]) ?? "\(kind.port)"
  }

  var user: String {
    switch kind {
    case .postgres: value(of: ["POSTGRES_USER", "POSTGRESQL_USERNAME"]) ?? "postgres"
    case .rabbitmq: value(of: ["RABBITMQ_DEFAULT_USER"]) ?? "guest"
    default: value(of: ["MARIADB_USER", "MYSQL_USER"]) ?? "root"
    }
  }

  var database: String {
    switch kind {
    case .postgres: value(of: ["POSTGRES_DB", "POSTGRESQL_DATABASE"]) ?? user
    case .rabbitmq: value(of: ["RABBITMQ_DEFAULT_VHOST"]) ?? "/"
    default: value(of: ["MARIADB_DATABASE", "MYSQL_DATABASE"]) ?? "test"
    }
  }

  var password: String {
    value(of: passwordNames) ?? argument(after: ["--requirepass"])
      ?? (kind == .postgres ? "postgres" : kind == .rabbitmq ? "guest" : "")
  }

  var rootPassword: String { value(of: Self.rootPasswordNames) ?? "" }

  private static let rootPasswordNames: [String] = ["MARIADB_ROOT_PASSWORD", "MYSQL_ROOT_PASSWORD"]

  /// Kafka's clients read no variable, but applications mostly give them one of these.
  private static let kafkaAddressNames: [String] = [
    "KAFKA_BOOTSTRAP_SERVERS", "KAFKA_BROKERS", "SPRING_KAFKA_BOOTSTRAP_SERVERS",
  ]

  private var passwordNames: [String] {
    switch kind {
    case .postgres: ["POSTGRES_PASSWORD", "POSTGRESQL_PASSWORD"]
    case .mysql, .mariadb:
      user == "root" ? Self.rootPasswordNames : ["MARIADB_PASSWORD", "MYSQL_PASSWORD"]
    case .rabbitmq: ["RABBITMQ_DEFAULT_PASS"]
    case .mongodb: ["MONGO_INITDB_ROOT_PASSWORD"]
    default: []
    }
  }

  /// Returns the value of the first of the named environment variables that the server has with a non-empty value.
  func value(of names: [String]) -> String? {
    names.lazy.compactMap { name in variables.first { $0.name == name && !$0.text.isEmpty }?.text }
      .first
  }

  /// Returns the value of a command-line option of the server, such as `6380` from `--port 6380`; `options` are that
  /// option's spellings.
  private func argument(after options: [String]) -> String? {
    let words: [Substring] = arguments.flatMap { $0.split(separator: "=", maxSplits: 1) }
    return words.drop { !options.contains(String($0)) }.dropFirst().first.map(String.init)
  }

  /// Prepares to run a locally installed server in place of a Compose service's missing image; returns the reason if
  /// that is impossible, or else nil.
  ///
  /// The password of PostgreSQL or MariaDB stops counting as withheld, since the installed server can accept any.
  mutating func adaptToInstalledServer(isMariaDB: Bool) -> String? {
    let passwords: [String] = passwordNames + (isMySQL ? Self.rootPasswordNames : [])
    skipsGrants = isMariaDB && hidden.contains(where: passwords.contains)
    if kind == .postgres || skipsGrants { hidden.removeAll(where: passwords.contains) }
    if let name = hidden.first(where: (passwords + ["command"]).contains) {
      return Self.obstacle(hiding: name)
    }
    if kind == .mongodb, !password.isEmpty { return "it has a root user" }
    let isFixed: Bool = [.mongodb, .rabbitmq].contains(kind) && !arguments.isEmpty
    return hasOwnProgram || isFixed ? "it has a command of its own" : nil
  }

  /// Says that a value which a server needs, such as its password, is not known.
  static func obstacle(hiding name: String) -> String {
    "its \(name) comes from a variable, whose value no scenario may hold"
  }

  /// Returns the environment variables, such as `DATABASE_URL`, by which the user's tests find the server at a port of
  /// localhost.
  ///
  /// If the password is not known, the variables that would contain it are left out, so the tests keep their own.
  func variablesOfClients(at port: String) -> [Variable] {
    let host: String = "127.0.0.1"
    let login: String = Self.escaped(user) + (password.isEmpty ? "" : ":" + Self.escaped(password))
    let url = { (scheme: String) -> String in
      "\(scheme)://\(login)@\(host):\(port)/\(Self.escaped(database))"
    }
    let secret: String = password.isEmpty ? "" : ":\(Self.escaped(password))@"
    let all: [Variable] =
      switch kind {
      case .postgres:
        [
          ("PGHOST", host), ("PGPORT", port), ("PGUSER", user), ("PGPASSWORD", password),
          ("PGDATABASE", database), ("PGSSLMODE", "disable"), ("DATABASE_URL", url("postgresql")),
        ]
      case .redis, .valkey:
        [
          ("REDIS_URL", "redis://\(secret)\(host):\(port)"), ("REDIS_HOST", host),
          ("REDIS_PORT", port),
        ]
      case .mysql, .mariadb:
        [
          ("MYSQL_HOST", host), ("MYSQL_TCP_PORT", port), ("MYSQL_PORT", port),
          ("MYSQL_USER", user),
          ("MYSQL_PWD", password), ("MYSQL_DATABASE", database), ("DATABASE_URL", url("mysql")),
        ]
      case .memcached: [("MEMCACHE_SERVERS", "\(host):\(port)")]
      case .mongodb: password.isEmpty ? [("MONGODB_URI", "mongodb://\(host):\(port)")] : []
      case .rabbitmq: [("AMQP_URL", url("amqp")), ("RABBITMQ_URL", url("amqp"))]
      case .etcd: [("ETCDCTL_ENDPOINTS", "http://\(host):\(port)")]
      case .nats: [("NATS_URL", "nats://\(host):\(port)")]
      case .kafka: Self.kafkaAddressNames.map { ($0, "\(host):\(port)") }
      }
    guard hidden.contains(where: (passwordNames + ["command"]).contains) else { return all }
    return all.filter { !["_URL", "_URI", "PASSWORD", "_PWD"].contains(where: $0.name.hasSuffix) }
  }

  /// Whether a variable cannot override a project's own default, so that the tests of a Compose file may get it.
  ///
  /// A server's own clients read theirs only for what the caller leaves open. Kafka's names the one listener that the
  /// tests can reach.
  static func suitsComposeFile(_ name: String) -> Bool {
    name.hasPrefix("PG")
      || [
        "MYSQL_HOST", "MYSQL_TCP_PORT", "MYSQL_PWD", "ETCDCTL_ENDPOINTS", "KAFKA_BOOTSTRAP_SERVERS",
      ].contains(name)
  }

  private static func escaped(_ text: String) -> String { FileSecrets.Spelling.inURL.of(text) }
}
