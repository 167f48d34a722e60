import OrreryCapture
import OrreryImages
import OrreryTCP
import ProtocolKit
import Simulation
import Supervisor
import Text

import enum OrreryPlatform.FileText

/// What roles have in common with the services of Compose: aliases, published ports and `.env` files.
extension ServerOptions {
  mutating func addNamesAndPorts() {
    for (role, program) in zip(cluster.roles, programs) {
      let nodes: [Int] = role.nodes.map(\.denseIndex)
      for name in program.aliases + [program.layout.hostname].compactMap(\.self) {
        let others: [Int] = plan.services.first { $0.name == name }?.nodes ?? []
        plan.services.removeAll { $0.name == name }
        plan.services.append(
          .init(name: name, nodes: others + nodes.filter { !others.contains($0) }))
      }
      guard let first = nodes.first else { continue }
      for client in cluster.clients
        + zip(cluster.roles, programs).filter(\.1.seesPublishedPorts).flatMap(\.0.nodes)
      {
        plan.layouts[client.denseIndex].forwards += program.published.map {
          NodeLayout.Forward(from: $0.local, toNode: first, port: $0.port)
        }
      }
    }
  }

  /// Reads the files of `variables` and of each `env_file`; errors stand at `place`, and quote nothing of them.
  mutating func readVariables(at place: StrictValue) throws(ScenarioError) {
    var secrets: [String] = try revealSecrets(at: place)
    for index in programs.indices {
      let program: ServerProgram = programs[index]
      var variables = ComposeVariables(
        inheriting: variableFiles == nil ? [] : program.interpolatedNames)
      let read = { [plan] (path: String) throws(ScenarioError) -> [String] in
        let file: String = path.hasPrefix("/") ? path : "\(plan.folder)/\(path)"
        guard let pairs = variables.read(file) else {
          if let cause = ComposeVariables.complaint(aboutFileAt: file) {
            throw place.failure("\(path) \(cause)", hint: FileText.Refusal.cure)
          }
          throw place.failure(
            "cannot read the variables in \(path)", hint: "it is sought in \(plan.folder)")
        }
        secrets += variables.secrets
        return pairs.filter { !ServerProgram.assertionVariables.contains($0.name) }.map {
          "\($0.name)=\($0.text)"
        }
      }
      for path in variableFiles ?? [] { _ = try read(path) }
      if variableFiles != nil, program.isLikeContainer || program.isInService {
        programs[index].variables = variables
      }
      if let name = program.texts.compactMap({ programs[index].variables?.missingName(in: $0) })
        .first
      {
        throw place.failure(
          "the variable \(name) is required", hint: "set it in .env, or in your shell")
      }
      for path in program.environmentFiles { programs[index].fileEnvironment += try read(path) }
      secrets += variables.secrets + expandInlineFiles(ofRole: index)
    }
    plan.secrets = try Secrets(secrets + otherSecrets(at: place))
  }

  /// Makes these the options of one run, all of whose parts mask the secrets that any of its nodes learns.
  mutating func beginLearningSecrets() { plan.secrets = plan.secrets.learning() }

  /// Returns what those in `/run/secrets` hold.
  private mutating func expandInlineFiles(ofRole role: Int) -> [String] {
    let variables: ComposeVariables? = programs[role].variables
    guard variables != nil || secretSource != nil, cluster.roles.indices.contains(role) else {
      return []
    }
    var placements: [NodeLayout.Placement] = programs[role].layout.placements
    for place in placements.indices {
      placements[place].content = placements[place].content.map {
        variables?.expanding($0[...]) ?? $0
      }
    }
    for node in cluster.roles[role].nodes { plan.layouts[node.denseIndex].placements = placements }
    return placements.filter { $0.path.hasPrefix(NodePaths.secrets + "/") }.compactMap(\.content)
      .filter { $0.utf8.count >= 4 }
  }

  /// The secrets in secret files, in inherited variables, and in files such as `.env` that programs may load.
  private func otherSecrets(at place: StrictValue) throws(ScenarioError) -> [String] {
    let folders: [String] = [plan.folder] + programs.compactMap(\.layout.workspace)
    var found: [String] = folders.flatMap(SecretVariable.secrets(ofFilesIn:))
    found += programs.flatMap { $0.writtenSecrets }
    found += ComposeVariables(inheriting: programs.flatMap { $0.inherited ?? [] }).namedSecrets
    for program in programs where program.layout.workspace != nil {
      found += ComposeVariables(inheriting: program.inherited ?? []).tokens
    }
    for path in programs.flatMap(\.secretFiles) {
      let values: [String]? = SecretValues.of(
        fileAt: path.hasPrefix("/") ? path : "\(plan.folder)/\(path)")
      // A node that lacks one of its files says so itself.
      guard values != nil || programs.contains(where: { $0.sources.contains(path) }) else {
        throw place.failure(
          "cannot read the secrets in \(path)", hint: "it is sought in \(plan.folder)")
      }
      found += values ?? []
    }
    return found
  }
}

extension ServerProgram {
  /// The secrets that come from a Compose file or a test command, and any other that the scenario has in `env`.
  ///
  /// A short word such as `postgres` is a throwaway password there, and masking it would only garble the logs.
  fileprivate var writtenSecrets: [String] {
    let expanded = { (text: String) -> String in variables?.expanding(text[...]) ?? text }
    let found: [NamedSecret] =
      environment.flatMap { NamedSecret.all(in: expanded($0.text), named: $0.name) }
      + (isLikeContainer ? commands.flatMap { NamedSecret.all(inCommand: $0.map(expanded)) } : [])
    return (found.map(\.value) + substitution.secretsOfCommand).filter { !Secrets.isWord($0) }
  }

  /// The texts that may refer to variables.
  var texts: [String] {
    commands.joined() + environment.map(\.text) + layout.placements.compactMap(\.content)
  }

  /// The user's variables that those texts can use; a workspace inherits all, and the unused ones are no secrets.
  fileprivate var interpolatedNames: [String] {
    guard layout.workspace != nil else { return inherited ?? [] }
    return serverWorkspace == nil && !isInService
      ? [] : texts.flatMap(ComposeVariables.names).filter((inherited ?? []).contains)
  }
}

extension StrictValue {
  func hostName() throws(ScenarioError) -> String {
    let name: String = try text().lowercased()
    guard ("a" + name).isIdentifier(besides: "-."), name.count <= 64 else {
      throw failure(
        "\"\(name)\" is no host name", hint: "use up to 64 letters, digits, dots and dashes")
    }
    guard name != "localhost", name.first != "n" || Int(name.dropFirst()) == nil else {
      throw failure("the name \(name) is taken", hint: "n1, n2 and so on are the nodes")
    }
    return name
  }

  /// An entry of `publish`.
  func publishedPort() throws(ScenarioError) -> ServerProgram.Published {
    let parts: [UInt16?] = try text().split(separator: ":").map { UInt16($0) }
    guard parts.count == 2, let local = parts[0], let port = parts[1] else {
      throw failure(
        "\(label) must be two ports", hint: #"the clients' and the server's, as in "8080:80""#)
    }
    return ServerProgram.Published(local: local, port: port)
  }
}
