import OrreryBase
import OrreryUserFiles

/// The image, environment and command of a Compose service or Kubernetes container, from which settings of Kafka,
/// PostgreSQL and the like are read.
///
/// The variables of `.env` files alone also count as one container.
struct Container {
  var name: String
  /// The name of the container's image in lower case; empty if the image is built or not known.
  var image: String = ""
  /// The container's environment variables; later ones replace earlier ones.
  var environment: [ProductValue] = []
  var entrypoint: [ProductValue] = []
  var arguments: [ProductValue] = []
  /// The paths in the service's `env_file`.
  var variableFiles: [ProductValue] = []
  /// The host paths that the container mounts.
  var mounts: [ProductValue] = []
  /// Whether Compose starts the service only when a profile is chosen.
  var isOptional: Bool = false

  func variable(_ name: String) -> ProductValue? { environment.last { $0.name == name } }

  /// The words of each command that the container runs, including those in a script after `sh -c`.
  ///
  /// Wrappers such as `exec`, `env` and `gosu` are removed.
  var commands: [[ProductValue]] { Self.commands(in: (entrypoint + arguments)[...]) }

  private static func commands(in all: ArraySlice<ProductValue>) -> [[ProductValue]] {
    var words: ArraySlice<ProductValue> = all
    while let first = words.first?.text, !first.hasPrefix("-") {
      let program: String = first.fileName
      if ["gosu", "su-exec"].contains(program) {
        words = words.dropFirst(2)
      } else if ["exec", "env", "then", "else", "do"].contains(program) || first.contains("=")
        || program.hasSuffix("entrypoint.sh")
      {
        words = words.dropFirst()
      } else {
        break
      }
    }
    guard ["sh", "bash", "ash", "dash"].contains(words.first?.text.fileName),
      let flag = words.firstIndex(where: { $0.text.wholeMatch(of: /-[a-z]*c[a-z]*/) != nil }),
      let script = words[(flag + 1)...].first
    else { return words.isEmpty ? [] : [Array(words)] }
    return script.words(isScript: true).split { $0.text == ProductValue.endOfCommand }
      .flatMap(commands(in:))
  }
}

/// Reads containers from Compose files.
///
/// Unlike `ComposeProject`, this keeps the line of each value for warnings, accepts fragments, and ignores the user's
/// shell.
extension Container {
  /// Returns the services of a YAML document, or nil if it is no Compose file.
  ///
  /// In version 1 of the Compose format, the services are the top-level keys.
  static func services(in document: YAMLNode) -> [(key: String, value: YAMLNode)]? {
    let members: [(key: String, value: YAMLNode)] = (document["services"] ?? document).members
    let keys: [String] =
      document["services"] == nil ? [] : ["build", "environment", "command", "extends", "env_file"]
    let isService: (YAMLNode) -> Bool = { node in
      node["image"]?.text != nil || keys.contains { node[$0] != nil }
    }
    return members.contains { isService($0.value) }
      ? members.filter { !$0.key.hasPrefix("x-") } : nil
  }

  /// Fills in this container's image, command, environment and mounts from the YAML of a Compose service.
  mutating func read(service: YAMLNode, with placeholders: inout Placeholders) {
    if let node = service["image"] { image = placeholders.resolved(node.value).text.lowercased() }
    if let node = service["entrypoint"] { entrypoint = Self.words(of: node, with: &placeholders) }
    if let node = service["command"] { arguments = Self.words(of: node, with: &placeholders) }
    if let node = service["profiles"] { isOptional = !node.items.isEmpty }
    for item in service["env_file"]?.items ?? [] {
      variableFiles.append(placeholders.resolved((item["path"] ?? item).value).renamed("env_file"))
    }
    for item in service["volumes"]?.items ?? [] {
      let source: ProductValue = (item["source"] ?? item).value
      mounts.append(source.renamed("volumes", meaning: String(source.text.prefix { $0 != ":" })))
    }
    for item in service["environment"]?.items ?? [] {
      // A name without a value passes on the variable of that name.
      let variables: [ProductValue] =
        item.text.map { [item.value.assignment() ?? item.value.renamed($0, meaning: "${\($0)}")] }
        ?? item.members.map { $1.value.renamed($0, meaning: $1.text ?? "${\($0)}") }
      environment += variables.map { placeholders.resolved($0) }
    }
  }

  private static func words(of node: YAMLNode, with placeholders: inout Placeholders)
    -> [ProductValue]
  {
    let values: [ProductValue] = node.items.map { placeholders.resolved($0.value) }
    return node.text == nil ? values : values.flatMap { $0.words() }
  }
}

/// Reads containers from Kubernetes manifests.
extension Container {
  /// Returns the containers of the pods that a manifest describes, at any depth; each is named after its resource.
  static func containers(in node: YAMLNode, of owner: String? = nil) -> [Container] {
    let owner: String? = owner ?? node["metadata"]?["name"]?.text
    if case .list(let items) = node.kind { return items.flatMap { containers(in: $0, of: owner) } }
    return node.members.flatMap { key, child in
      key == "containers"
        ? child.items.map { Container($0, of: owner) } : containers(in: child, of: owner)
    }
  }

  private init(_ node: YAMLNode, of owner: String?) {
    self.init(
      name: owner ?? node["name"]?.text ?? "", image: node["image"]?.text?.lowercased() ?? "")
    let written: [ProductValue] = (node["env"]?.items ?? []).compactMap { item in
      guard let key = item["name"] else { return nil }
      let name: String = key.value.text
      return item["value"]?.value.renamed(name)
        ?? key.value.renamed(name, meaning: item["valueFrom"] == nil ? "" : "$(\(name))")
    }
    var placeholders: Placeholders = Placeholders(.kubernetes, variables: written)
    environment = written.map { placeholders.resolved($0) }
    entrypoint = (node["command"]?.items ?? []).map { placeholders.resolved($0.value) }
    arguments = (node["args"]?.items ?? []).map { placeholders.resolved($0.value) }
  }
}
