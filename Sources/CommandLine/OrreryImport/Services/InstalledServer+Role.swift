import OrreryBase
import OrreryServers
import OrreryUserFiles
import Text

/// Builds the commands that run a locally installed server, such as PostgreSQL, on a simulated machine.
///
/// The server ignores the host's configuration files, and keeps its data in the simulated machine's folder `/node`.
extension InstalledServer {
  /// Shell code that runs the scripts in `/docker-entrypoint-initdb.d` as the official images do.
  ///
  /// It needs the variable `client`, shell code that takes SQL on stdin, and a function `load` that takes a file. A
  /// script that is not executable is sourced, and may call the images' function `docker_process_sql`.
  private static let initialisation: String = """
    for file in \(ServerSettings.initFolder)/*; do case $file in *.sh) if test -x "$file"; then "$file"; else \
    bash -ec "docker_process_sql() { $client "'"$@"; }; . "$0"' "$file"; fi;; *.sql) load "$file";; \
    *.sql.gz) gunzip <"$file" >/tmp/load.sql; load /tmp/load.sql;; \
    *.sql.xz) xzcat "$file" >/tmp/load.sql; load /tmp/load.sql;; \
    *.sql.zst) zstd -dc "$file" >/tmp/load.sql; load /tmp/load.sql;; esac; done
    """

  /// Returns the JSON object that tells Orrery how to run this server: its setup and start commands, environment and
  /// readiness check.
  ///
  /// It belongs under `programs` in a scenario file.
  func keys(with settings: ServerSettings) -> JSON5Value {
    let (setup, command): ([String], [String]) = commands(with: settings)
    let words = { (words: [String]) -> JSON5Value in .list(words.map(JSON5Value.text)) }
    let ready: (String, JSON5Value) =
      readyLine.map { ("log", .text($0)) } ?? ("port", .integer(Int(settings.port) ?? 0))
    let keys: JSON5Value = .object(of: [
      ("command", words(command)), ("ready", .object(of: [ready])),
      ("inherit", words(["LD_LIBRARY_PATH"])), ("preemption", .flag(false)),
      ("env", .object(of: environment(with: settings).map { ($0.name, .text($0.text)) })),
    ])
    // A mounted configuration often names the folder that the image has for its data.
    let hasDataFolder: Bool =
      [.redis, .valkey].contains(kind) && !settings.mounts.isEmpty
      && !settings.mounts.contains { $0.hasPrefix("/run/") }
    let own: JSON5Value = hasDataFolder ? keys.setting("disk", to: words(["/data"])) : keys
    return setup.isEmpty ? own : own.setting("setup", to: words(setup))
  }

  /// The text in the log that shows that the server is ready; nil if an open port is proof enough.
  private var readyLine: String? {
    switch kind {
    case .postgres: "ready to accept connections"
    case .mysql, .mariadb: "ready for connections"
    case .mongodb: "Waiting for connections"
    case .rabbitmq: "Server startup complete"
    case .etcd: "ready to serve client requests"
    case .redis, .valkey, .memcached, .nats, .kafka: nil
    }
  }

  private func environment(with settings: ServerSettings) -> [ServicesImport.Variable] {
    // Without TZ, initdb reads every time zone to find the machine's.
    var own: [ServicesImport.Variable] = [("TZ", settings.value(of: ["TZ"]) ?? "UTC")]
    if kind == .postgres {
      own += [("POSTGRES_USER", settings.user), ("POSTGRES_DB", settings.database)]
    } else if kind == .rabbitmq {
      own += [
        ("RABBITMQ_MNESIA_BASE", "/node/data"), ("RABBITMQ_LOG_BASE", "/node"),
        ("RABBITMQ_LOGS", "-"),
        ("RABBITMQ_CONFIG_FILE", "/node/rabbitmq.conf"), ("RABBITMQ_CONF_ENV_FILE", "/node/none"),
        ("RABBITMQ_ENABLED_PLUGINS_FILE", "/node/plugins"),
      ]
    }
    // The scripts of a database may read any variable.
    guard [.postgres, .mysql, .mariadb].contains(kind) else { return own }
    return own
      + settings.variables.filter { variable in
        ServicesImport.isSettable(variable.name) && !own.contains { $0.name == variable.name }
      }
  }

  /// Returns the command that initializes the server's data, such as PostgreSQL's `initdb`, and the one that starts the
  /// server.
  ///
  /// Orrery's arguments follow those from the user's Compose file and so override them, since the user's must not move
  /// the data or hide the port.
  private func commands(with settings: ServerSettings) -> (setup: [String], command: [String]) {
    let head: [String] = [path] + settings.arguments
    switch kind {
    case .postgres: return postgres(with: settings)
    case .mysql, .mariadb: return mysql(with: settings)
    case .kafka: preconditionFailure("Kafka is no single program, and has `KafkaDistribution`")
    case .redis, .valkey: return ([], head + ["--protected-mode", "no", "--dir", "/node"])
    case .memcached: return ([], head + ["-o", "no_lru_maintainer"])
    case .nats: return ([], head + ["--jetstream", "--store_dir", "data"])
    case .mongodb: return ([], head + ["--dbpath", "/node", "--bind_ip_all"])
    case .etcd:
      let urls: [String] = [
        "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://127.0.0.1:2379",
      ]
      return ([], head + ["--data-dir=data"] + urls)
    case .rabbitmq:
      let lines: [String] = [
        "loopback_users = none", "default_user = \(settings.user)",
        "default_pass = \(settings.password)", "default_vhost = \(settings.database)",
      ]
      let own = { (name: String) -> String in
        settings.mounts.contains(where: "/etc/rabbitmq/\(name)".isPath)
          ? "{ cat /etc/rabbitmq/\(name) 2>/dev/null || :; }" : ":"
      }
      let script: String =
        #"{ printf '%s\n' "$@"; \#(own("rabbitmq.conf")); } >rabbitmq.conf; \#(own("enabled_plugins")) >plugins; "#
        + #"test -s plugins || rm plugins; umask 077; echo orrery >.erlang.cookie"#
      return (Self.shell([script], with: lines), head)
    }
  }

  private func postgres(with settings: ServerSettings) -> (setup: [String], command: [String]) {
    let name: String = settings.database.replacing("\"", with: "\"\"")
    let script: [String] = [
      #"export PATH="$1:$PATH" PGHOST=/tmp PGUSER="$2" PGDATABASE="$3""#,
      #"eval initdb --encoding UTF8 --locale C.UTF-8 "$5" -A trust -N --wal-segsize 1 '-U "$2"' data"#,
      "echo 'host all all all trust' >>data/pg_hba.conf",
      #"test "$3" = postgres || echo "$4" | postgres --single -F -D data postgres"#,
      "test -d /docker-entrypoint-initdb.d || exit 0",
      #"client="psql -X -v ON_ERROR_STOP=1"; load() { $client -f "$1"; }"#,
      #"pg_ctl -D data -o "$6 -c listen_addresses= -D data -k /tmp -F" -w start"#,
      Self.initialisation, "pg_ctl -D data -w stop",
    ]
    let values: [String] = [
      folder, settings.user, settings.database, "CREATE DATABASE \"\(name)\"",
      settings.value(of: ["POSTGRES_INITDB_ARGS"]) ?? "",
      settings.arguments.map(\.shellQuoted).joined(separator: " "),
    ]
    let server: [String] =
      [folder + "/postgres", "-c", "shared_buffers=16MB"] + settings.arguments
      + ["-D", "data", "-k", "/tmp", "-h", "*"]
    // A power loss during the start can leave that file empty, and PostgreSQL then refuses to start.
    return (
      Self.shell(script, with: values),
      Self.shell(["rm -f data/postmaster.pid", #"exec "$@""#], with: server)
    )
  }

  private func mysql(with settings: ServerSettings) -> (setup: [String], command: [String]) {
    let statements: [String] = Self.statementsOfAccounts(in: settings)
    let files: [String] = settings.mounts.filter { path in
      path != ServerSettings.initFolder
        && settings.honouredPaths.dropFirst().contains(where: path.isPath)
    }
    let includes: [String] = files.map {
      "echo \("!include\($0.hasSuffix(".cnf") ? "" : "dir") \($0)".shellQuoted) >>/node/my.cnf"
    }
    let options: [String] =
      [
        files.isEmpty ? "--no-defaults" : "--defaults-file=/node/my.cnf",
        "--character-set-server=utf8mb4", "--innodb-buffer-pool-size=32M",
      ]
      + (isMariaDB ? ["--innodb-log-file-size=8M"] : ["--performance-schema=off", "--mysqlx=off"])
      + settings.arguments
      + ["--datadir=/node/data", "--socket=/tmp/mysql.sock", "--pid-file=/tmp/mysql.pid"]
    let script: [String] = [
      #"export PATH="$1:$PATH" MYSQL_UNIX_PORT=/tmp/mysql.sock"#,
      #"database=$2 password=$3; printf %s "$4" >/tmp/init.sql; shift 4"#,
      isMariaDB
        ? #"(shift; mariadb-install-db "$@" --skip-test-db --auth-root-authentication-method=normal)"#
        : #""$@" --initialize-insecure"#,
      #""$@" --skip-networking --init-file=/tmp/init.sql 2>/tmp/log & server=$!"#,
      "until grep -qs 'ready for conn' /tmp/log; do kill -0 $server || ! cat /tmp/log; sleep 0.1; "
        + "kill -0 $server; done",
      #"export MYSQL_PWD="$password" orrery_database="$database""#,
      #"client='mysql --no-defaults -h localhost -u root ${orrery_database:+--database="$orrery_database"}'"#,
      #"load() { eval "$client" <"$1"; }"#,
      Self.initialisation, "kill $server; wait $server",
    ]
    let values: [String] = [
      folder, settings.database, settings.rootPassword, statements.joined(separator: "\n") + "\n",
    ]
    return (
      Self.shell(includes + script, with: values + [path] + options),
      [path] + options + (settings.skipsGrants ? ["--skip-grant-tables"] : [])
    )
  }

  private static func statementsOfAccounts(in settings: ServerSettings) -> [String] {
    let quoted = { (text: String) -> String in
      "'\(FileSecrets.Spelling.inSQL.of(text))'"
    }
    let (name, user): (String, String) = (
      "`\(settings.database.replacing("`", with: "``"))`", quoted(settings.user)
    )
    return [
      "CREATE DATABASE IF NOT EXISTS \(name);",
      "CREATE USER root IDENTIFIED BY \(quoted(settings.rootPassword));",
      "GRANT ALL ON *.* TO root WITH GRANT OPTION;",
      "CREATE USER IF NOT EXISTS \(user) IDENTIFIED BY \(quoted(settings.password));",
      "GRANT ALL ON \(name).* TO \(user);", "DROP USER root@localhost;",
    ]
  }

  /// Returns a command that runs lines of shell code; `values` become `$1` and so on, and thus need no quoting.
  static func shell(_ lines: [String], with values: [String]) -> [String] {
    ["/bin/sh", "-ec", lines.joined(separator: "; "), "sh"] + values
  }
}
