import OrreryBase
import OrreryUserFiles
package import Text

/// The user's Compose files, Kubernetes manifests, Spring files and `.env` files, searched for settings of software
/// such as Kafka or PostgreSQL.
///
/// They are read together, since one may activate a profile of another or give values to its placeholders.
package struct DeploymentFiles {
  /// The settings for one piece of software, such as Kafka, found in Compose, Kubernetes, Spring and `.env` files, with
  /// warnings about them.
  package struct Reading {
    /// The defaults that Spring gives a Kafka or RabbitMQ client, such as `enable.auto.commit=false`; the client's own
    /// configuration files override them.
    package var implied: [ProductValue] = []
    /// The settings found in the files, under the software's own names, such as `num.partitions`; later ones replace
    /// earlier ones.
    package var values: [ProductValue] = []
    package var warnings: [String] = []
  }

  /// The custom resources of Kubernetes operators, such as Strimzi's `Kafka`, each with the YAML path of its settings
  /// and the software that they configure.
  private static let resources: [(kind: String, prefix: String, product: RealProduct)] = [
    ("Kafka", "spec.kafka.config.", .kafka), ("KafkaTopic", "spec.config.", .kafka),
    ("KafkaConnect", "spec.config.", .debezium), ("KafkaConnector", "spec.config.", .debezium),
    ("Cluster", "spec.postgresql.parameters.", .postgresql),
    ("FlinkDeployment", "spec.flinkConfiguration.", .flink),
  ]

  /// The input files that are not Spring, Compose, Kubernetes or `.env` files, and so are taken for native
  /// configuration such as `postgresql.conf`.
  package private(set) var others: [SourceText] = []
  /// The paths of the files that Compose or Spring would read beside the given ones, whether they exist or not.
  package var companions: [String] = []
  var assignments: [Assignment] = []
  /// The configuration files that a container or Spring application refers to but the user has not given to Orrery,
  /// each with the software that it is for.
  var unread: [(product: String, file: ProductValue)] = []
  /// The names that placeholders such as `${app.acks}` in Spring's files refer to, in lower case and without
  /// punctuation.
  var used: Set<String> = []
  /// The names that placeholders such as `${KAFKA_ACKS}` in Compose files refer to, in lower case and without
  /// punctuation.
  var interpolated: Set<String> = []
  /// The containers' variables and arguments that have already been examined, each as its file, line and name, so that
  /// none is reported twice.
  var seen: Set<String> = []
  let paths: [String]
  var includes: Includes
  /// Why an import of one of Spring's active documents cannot be followed.
  var refusal: ScenarioError?

  var springDocuments: [SpringApplication.Document] = []
  private var composeDocuments: [YAMLNode] = []
  private var variableFiles: [(path: String, values: [ProductValue])] = []
  var containers: [Container] = []

  /// Parses Compose, Kubernetes, Spring and `.env` files, and extracts their settings; `profiles`, if given, overrides
  /// their `spring.profiles.active`.
  package init(
    _ files: [SourceText], profiles: ProductValue? = nil, reading read: Includes.FileReader
  ) throws(ScenarioError) {
    (paths, includes) = (files.map(\.file), Includes(among: files))
    for file in files where !includes.hasIncluded(file.file) { try sort(file, reading: read) }
    // The file of a profile need not have any of Spring's own keys.
    for file in others
    where !springDocuments.isEmpty && SpringProfiles.profile(ofFile: file.file) != nil {
      others.removeAll { $0.file == file.file }
      springDocuments += try (FileSyntax(of: file) ?? .properties).documents(in: file)
        .map { SpringApplication.Document(path: file.file, values: $0) }
    }
    followImports(reading: read)
    let loose: [ProductValue] = variableFiles.flatMap(\.values)
    try readServices(reading: read)
    others = others.filter { !includes.hasIncluded($0.file) }
    readServers()
    let isLoose: Bool = composeDocuments.isEmpty && !loose.isEmpty
    var placeholders: Placeholders = Placeholders(.compose, variables: loose)
    let variables: Container = Container(
      name: ".env", environment: isLoose ? loose.map { placeholders.resolved($0) } : [])
    assignments += Container.servers.flatMap { variables.assignments(for: $0.product) }
    readApplications(in: containers.filter { $0.product == nil } + [variables], profiles: profiles)
    noteLeftovers(of: containers + [variables], loose: loose)
  }

  /// Returns the settings that the files give one piece of software, such as Kafka, with a warning for each that looks
  /// supported but takes no effect.
  ///
  /// `protocolName` names the built-in model, such as `log-broker`, which decides what is supported.
  package func reading(for product: RealProduct, in protocolName: String) -> Reading {
    var reading: Reading = Reading()
    guard others.count < paths.count else { return reading }
    let names: [String] = product.names(for: protocolName)
    let resemblance: Resemblance = Resemblance(among: names)
    for assignment in assignments {
      let (value, isModelled): (ProductValue, Bool) = (
        assignment.value, names.contains(assignment.value.name)
      )
      let isOwn: Bool = assignment.product == product.name || assignment.isBare && isModelled
      let isUsed: Bool = used.contains(value.nameAsWritten.normalizedName)
      guard isOwn && isModelled || !isUsed && (isOwn || assignment.product == nil) else { continue }
      var text: String?
      if isOwn, assignment.obstacle == nil {
        if assignment.isImplied {
          reading.implied.append(value)
        } else {
          reading.values.append(value)
        }
        text = isModelled ? assignment.remark.map { "warning: \(value.nameAsWritten): \($0)" } : nil
        if assignment.isImplied {
          text = "note: \(value.name)=\(value.text) is the default of Spring's listeners"
        }
      } else if let like = resemblance.name(like: value.name) {
        let reason: String =
          assignment.obstacle ?? "it looks like \(like), but Orrery does not read this form"
        text = "warning: \(value.nameAsWritten) is not applied: \(reason)"
      }
      if let text { reading.warnings.append("\(value.location): \(text)") }
    }
    for (owner, file) in unread where owner == product.name {
      reading.warnings.append(file.unreadWarning(for: owner))
    }
    return reading
  }
}

/// Sorts the user's files into Compose, Kubernetes, Spring and `.env` files, and reads the containers that they define.
extension DeploymentFiles {
  /// Parses a file and stores it as a Compose, Kubernetes, Spring or `.env` file; any other file goes to `others`.
  private mutating func sort(_ file: SourceText, reading read: Includes.FileReader)
    throws(ScenarioError)
  {
    guard !FileSyntax.isJSON(file), let syntax = FileSyntax(of: file), syntax != .ini else {
      return others.append(file)
    }
    if syntax == .variables {
      return variableFiles.append((file.file, try syntax.values(in: file)))
    }
    let nodes: [YAMLNode] = syntax == .yaml ? try YAMLParser.documents(in: file) : []
    let documents: [[ProductValue]] =
      syntax == .yaml ? nodes.map { $0.values() } : try syntax.documents(in: file)
    if nodes.contains(where: { $0["apiVersion"] != nil && $0["kind"] != nil }) {
      for node in nodes { self.read(manifest: node) }
    } else if nodes.contains(where: { Self.isCompose($0, named: file.file.fileName) }) {
      for node in nodes {
        composeDocuments += try withIncluded(node, below: [file.file], reading: read)
      }
      companions.append(file.file.folderPrefix + ".env")
    } else if documents.joined().contains(where: { SpringApplication.has($0.name) }) {
      springDocuments += documents.map { SpringApplication.Document(path: file.file, values: $0) }
    } else {
      others.append(file)
    }
  }

  /// Whether a YAML document is a Compose file.
  ///
  /// The key `services` alone does not tell: a Spring application may have it, and version 1 of Compose lacks it.
  private static func isCompose(_ document: YAMLNode, named name: String) -> Bool {
    if name.contains("compose"), document["include"] != nil { return true }
    return Container.services(in: document) != nil
      && (name.contains("compose") || document["services"] != nil && document["spring"] == nil)
  }

  private mutating func read(manifest: YAMLNode) {
    containers += Container.containers(in: manifest)
    let resource: (kind: String, prefix: String, product: RealProduct)? =
      Self.resources.first { $0.kind == manifest["kind"]?.text }
    for value in manifest.values() where !value.name.hasPrefix("metadata.") {
      if let resource, value.name.hasPrefix(resource.prefix) {
        let name: String = String(value.name.dropFirst(resource.prefix.count))
        assignments.append(Assignment(value.renamed(name), for: resource.product))
      } else {
        assignments += ([value] + value.mentions).map { Assignment($0, for: nil) }
      }
    }
  }

  /// Reads each service of the Compose files as a container; where several files define one service, a later file
  /// overrides the earlier ones.
  private mutating func readServices(reading read: Includes.FileReader) throws(ScenarioError) {
    let referred: [String] = composeDocuments.flatMap { Container.services(in: $0) ?? [] }
      .flatMap { $0.value["env_file"]?.items ?? [] }.map { ($0["path"] ?? $0).value.text.fileName }
    let shared: [ProductValue] =
      variableFiles
      .filter { $0.path.fileName == ".env" || !referred.contains($0.path.fileName) }.flatMap(
        \.values)
    var placeholders: Placeholders = Placeholders(.compose, variables: shared)
    var services: [Container] = []
    for document in composeDocuments {
      let members: [(key: String, value: YAMLNode)] = Container.services(in: document) ?? []
      for (name, node) in members {
        if !services.contains(where: { $0.name == name }) { services.append(Container(name: name)) }
        let index: Int = services.firstIndex { $0.name == name } ?? 0
        for part in try withBases(node, among: members, reading: read) {
          services[index].read(service: part, with: &placeholders)
        }
      }
      assignments += (document["configs"]?.values() ?? []).flatMap(\.mentions).map {
        Assignment($0, for: nil)
      }
    }
    for var service in services {
      let wanted: [String] = service.variableFiles.map(Self.path(of:))
      companions += wanted
      let variables: [ProductValue] = wanted.flatMap { path in
        (variableFiles.first { $0.path == path }
          ?? variableFiles.first { $0.path.fileName == path.fileName })?.values ?? []
      }
      service.environment = variables.map { placeholders.resolved($0) } + service.environment
      containers.append(service)
    }
    interpolated = placeholders.used
  }

  /// Resolves a path against the folder of the Compose file in which it stands.
  private static func path(of file: ProductValue) -> String {
    let name: String = String(file.text.trimmingPrefix("./"))
    return name.hasPrefix("/") ? name : (file.span.origin?.file.folderPrefix ?? "") + name
  }
}

extension ProductValue {
  /// The warning that the file which this value names is missing from those of a product.
  func unreadWarning(for product: String) -> String {
    "\(location): warning: \(text) is not read: add it to the files of \(product)"
  }
}
