import OrreryBase
import OrreryServers
import Text

/// Accounts for all that a service gives to its image: the installed server honours it, or the verdict names it.
extension ServerSettings {
  static let initFolder: String = "/docker-entrypoint-initdb.d"

  /// How the names begin of the variables that the server's images read.
  private var prefixes: [String] {
    switch kind {
    case .postgres: ["POSTGRES_", "POSTGRESQL_"]
    case .mysql, .mariadb: ["MYSQL_", "MARIADB_"]
    case .mongodb: ["MONGO_", "MONGODB_"]
    case .redis, .valkey: ["REDIS_", "VALKEY_"]
    default: [kind.rawValue.uppercased() + "_"]
    }
  }

  /// The rest of those names that are honoured, or that choose only who may log in.
  private var honouredVariables: [String] {
    switch kind {
    case .postgres:
      ["USER", "USERNAME", "PASSWORD", "DB", "DATABASE", "INITDB_ARGS", "HOST_AUTH_METHOD"]
    case .mysql, .mariadb:
      [
        "USER", "PASSWORD", "ROOT_PASSWORD", "DATABASE", "ROOT_HOST", "ALLOW_EMPTY_PASSWORD",
        "ALLOW_EMPTY_ROOT_PASSWORD", "RANDOM_ROOT_PASSWORD",
      ]
    case .rabbitmq: ["DEFAULT_USER", "DEFAULT_PASS", "DEFAULT_VHOST", "ERLANG_COOKIE"]
    case .redis, .valkey: ["PASSWORD"]
    default: []
    }
  }

  /// The files and folders that the installed server reads without an argument that names them.
  var honouredPaths: [String] {
    switch kind {
    case .postgres: [Self.initFolder]
    case .mysql, .mariadb:
      [Self.initFolder, "/etc/mysql/conf.d", "/etc/mysql/my.cnf", "/etc/my.cnf"]
    case .rabbitmq: ["/etc/rabbitmq/rabbitmq.conf", "/etc/rabbitmq/enabled_plugins"]
    default: []
    }
  }

  /// Describes the variables and mounts that the image would heed and the installed server does not.
  var omissions: [String] {
    // No image reads these; they come from a file that the service shares with its clients.
    let ofClients: [String] = ["HOST", "PORT", "SERVER", "URL", "URI"]
    let names: [String] = (variables.map(\.name) + hidden).filter { name in
      guard let rest = prefixes.compactMap(name.following).first?.replacing(/_FILE$/, with: "")
      else { return false }
      return !honouredVariables.contains(rest) && !ofClients.contains(rest)
    }
    let unread: [String] = mounts.filter { path in
      !(honouredPaths + ["/run/secrets"]).contains {
        path.isPath(within: $0) || $0.isPath(within: path)
      }
        && !arguments.contains { $0.has(path) }
    }
    let isWithheld: Bool =
      hasInitScript && hidden.contains { $0 != "command" && !$0.has("PASSWORD") }
    return names.map { "the variable \($0)" }
      + unread.map { "the mount at \($0), which the installed server does not read" }
      + (isWithheld ? ["the variables that init scripts get from files or your shell"] : [])
  }
}
