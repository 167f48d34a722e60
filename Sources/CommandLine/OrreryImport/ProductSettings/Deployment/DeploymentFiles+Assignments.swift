import OrreryBase
import Text

/// Extracts settings of Kafka, PostgreSQL and the like from the containers and Spring applications in the user's files.
extension DeploymentFiles {
  /// The usual names of servers' configuration files; the user is warned if a container mounts one that they have not
  /// given to Orrery.
  private static let mounted: [String] = [
    "server.properties", "postgresql.conf", "postgres.conf", "patroni.yml", "rabbitmq.conf",
    "cassandra.yaml", "flink-conf.yaml", "config.yaml",
  ]

  /// Adds to `assignments` the settings in the variables and commands of the containers that run known servers, such as
  /// Kafka or PostgreSQL.
  mutating func readServers() {
    let products: [String?] = containers.map { $0.product?.name }
    for (product, _) in Container.servers {
      let all: [Container] = zip(containers, products).filter { $1 == product.name }.map(\.0)
      // Those that always run and hold the data decide.
      let isMinor: (Container) -> Bool = { $0.isOptional || $0.isOnlyController }
      let services: [Assignment.Service] =
        (all.filter { !isMinor($0) } + all.filter(isMinor)).map { container in
          var own: [Assignment] = container.assignments(for: product)
          if container.isOptional, all.contains(where: { !$0.isOptional }) {
            let obstacle: String =
              "the service \(container.name) starts only with a profile of Compose"
            own = own.map { Assignment($0.value, for: product, unless: obstacle) }
          }
          return (container.name, container.runsServer(of: product) && !isMinor(container), own)
        }
      let agreed: [Assignment] = reconciled(services)
      assignments += agreed
      let files: [ProductValue] = all.flatMap { container in
        container.variableFiles
          + container.mounts.filter { Self.mounted.contains($0.text.fileName) }
      }
      unread += files.filter { file in !paths.contains { $0.fileName == file.text.fileName } }.map {
        (product.name, $0)
      }
    }
  }

  /// Adds to `assignments` the client settings of Spring applications, such as Kafka's `acks` from
  /// `spring.kafka.producer.acks`.
  ///
  /// Each container that sets a Spring property is one application. If none does, all files together describe one.
  mutating func readApplications(in candidates: [Container], profiles: ProductValue?) {
    var environments: [(name: String, values: [ProductValue])] = candidates.map {
      ($0.name, SpringApplication.environment(of: $0))
    }
    if environments.contains(where: { $0.values.contains { SpringApplication.has($0.name) } }) {
      environments.removeAll { !$0.values.contains { SpringApplication.has($0.name) } }
    } else {
      environments = [("", environments.flatMap(\.values))]
    }
    let applications: [SpringApplication] = environments.map {
      SpringApplication(springDocuments, environment: $0.values + [profiles].compactMap(\.self))
    }
    let all: [Assignment] = reconciled(
      zip(environments, applications).map {
        ($0.name, false, $1.assignments.filter { !$0.isImplied })
      })
    // What one application applies from a file needs no warning that another does not.
    let applied: [SourceSpan] = all.filter { $0.obstacle == nil && $0.product != nil }.map(
      \.value.span)
    assignments += all.filter { $0.obstacle == nil || !applied.contains($0.value.span) }
    assignments += applications.flatMap(\.assignments).filter { implied in
      implied.isImplied
        && !all.contains { $0.obstacle == nil && $0.value.name == implied.value.name }
    }
    for application in applications { used.formUnion(application.used) }
    refusal = applications.lazy.compactMap(\.refusal).first
    noteFiles(besideThoseOf: applications.flatMap(\.profiles.active))
  }

  /// Records the files that Spring would load besides the given ones, such as `application-PROFILE.yml`.
  private mutating func noteFiles(besideThoseOf profiles: [String]) {
    let suffixes: [String] = [""] + profiles.map { "-" + $0 }
    for path in springDocuments.map(\.path) where path.fileName.hasPrefix("application") {
      companions += suffixes.flatMap { suffix in
        ["yml", "yaml", "properties"].map { "\(path.folderPrefix)application\(suffix).\($0)" }
      }
    }
  }

  /// Adds to `assignments` the containers' variables and arguments that were not recognised, so that those which
  /// resemble a setting get a warning.
  ///
  /// `loose` has the variables of the `.env` files.
  mutating func noteLeftovers(of containers: [Container], loose: [ProductValue]) {
    seen.formUnion(assignments.map { Self.identity(of: $0.value) })
    let embedding: [String] = [
      "SPILO_CONFIGURATION", "PATRONI_CONFIGURATION", "SPRING_APPLICATION_JSON",
    ]
    for container in containers {
      let texts: [ProductValue] =
        container.environment.filter { !embedding.contains($0.name) } + container.commands.joined()
      let values: [ProductValue] =
        container.environment.filter { !$0.text.isEmpty } + texts.flatMap(\.mentions)
      let isServer: Bool = container.product != nil || container.name == ".env"
      let obstacle: String? =
        isServer ? nil : "the service \(container.name) runs no product that Orrery knows"
      for value in values where seen.insert(Self.identity(of: value)).inserted {
        assignments.append(Assignment(value, for: nil, unless: obstacle))
      }
    }
    for value in loose
    where !value.text.isEmpty && !interpolated.contains(value.name.normalizedName) {
      guard seen.insert(Self.identity(of: value)).inserted else { continue }
      assignments.append(
        Assignment(value, for: nil, unless: "no service of the Compose file gets this variable"))
    }
  }

  private mutating func reconciled(_ services: [Assignment.Service]) -> [Assignment] {
    seen.formUnion(services.flatMap(\.assignments).map { Self.identity(of: $0.value) })
    return Assignment.reconciled(services)
  }

  /// Returns a string by which a setting is recognised as already read: its file, its line, and its name without `-D`
  /// or `-c`.
  ///
  /// So the setting `name` and the argument `-Dname=value` that it came from have the same string.
  private static func identity(of value: ProductValue) -> String {
    let name: String = value.nameAsWritten
    let option: String = ["-c", "-D"].first(where: name.hasPrefix) ?? ""
    return "\(value.location) \(String(name.dropFirst(option.count)).normalizedName)"
  }
}
