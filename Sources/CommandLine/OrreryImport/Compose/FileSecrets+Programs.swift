import OrreryImages
import OrreryLinux
import OrreryServers
import OrreryUserFiles
import Scenarios
import Terminal
import Text

/// Keeps the secrets of a user's files out of the scenario that is made from them.
extension FileSecrets {
  /// The keys of a program that are commands.
  private static let commandKeys: [[String]] = [
    ["command"], ["entrypoint"], ["setup"], ["ready", "command"],
  ]

  /// The keys of a role or of the clients, with references in place of the secrets of the file at a path.
  func concealing(in keys: JSON5Value, of path: String, for caller: ImportCaller)
    throws(CommandFailure) -> JSON5Value
  {
    let inner = { (place: [String]) -> [[String]] in
      (keys[place]?.children ?? []).map { place + [$0.step] }
    }
    var concealed: JSON5Value = keys
    for place in ([["env"]] + Self.commandKeys).flatMap(inner)
      + inner(["files"]).map({ $0 + ["content"] })
    {
      guard case .string(let text)? = keys[place]?.kind, case let hidden = concealing(text),
        hidden != text
      else { continue }
      concealed = concealed.changing(place) { _ in .text(hidden) } ?? concealed
    }
    var found: [NamedSecret] = (concealed[["env"]]?.children ?? []).flatMap {
      NamedSecret.all(in: $0.value.scalar ?? "", named: $0.step)
    }
    // The commands of an installed server are Orrery's own.
    for key in Self.commandKeys where keys[["image"]] ?? keys[["workspace"]] != nil {
      found += NamedSecret.all(inCommand: concealed[key]?.scalars ?? [])
    }
    // That happens to one which is made of several values.
    guard let name = found.first(where: Self.isExposed(secret:))?.name else { return concealed }
    throw caller.failure(
      "\(name) has a secret that no file spells out, so the scenario cannot refer to it",
      "write the whole value in \(path), or take it from a variable of your shell")
  }

  static func isExposed(secret: NamedSecret) -> Bool {
    guard isExposed(secret.value), !secret.value.has(WorkflowJob.placeholder) else { return false }
    // A value that is too short to be a secret does not become one by its escapes in a URL.
    let unescaped: String = secret.value.replacing(/%[0-9A-F]{2}/, with: "%")
    return unescaped == secret.value || !NamedSecret.all(in: unescaped, named: secret.name).isEmpty
  }
}

extension ServicesImport {
  /// The part of a scenario that the import has made, with references in place of the secrets of the user's files.
  func scenarioWithoutSecrets() throws(CommandFailure) -> JSON5Value {
    guard let sourceFile, let secrets else { return scenario }
    var concealed: JSON5Value = scenario
    for place in roleNames.map({ ["system", "options", "programs", $0] }) + [["clients"]] {
      let keys: JSON5Value = try secrets.concealing(
        in: concealed[place] ?? .object(of: []), of: sourceFile, for: caller)
      concealed = concealed.changing(place) { _ in keys } ?? concealed
    }
    guard JSON5Writer.line(concealed) != JSON5Writer.line(scenario) else { return concealed }
    // Paths start in the scenario's folder, which is the current one unless the file lies elsewhere.
    let path: String = options[["folder"]] == nil ? sourceFile : MachinePath.absolute(sourceFile)
    return concealed.changing(["system", "options"]) { $0.setting("secrets_from", to: .text(path)) }
      ?? concealed
  }
}
