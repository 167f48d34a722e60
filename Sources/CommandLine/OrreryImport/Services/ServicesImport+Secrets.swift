import OrreryImages
import OrreryLinux
import OrreryServers
import OrreryUserFiles
import Scenarios
package import Terminal
package import Text

extension ServicesImport {
  /// The keys of a role that are commands.
  private static let commandKeys: [[String]] = [
    ["command"], ["entrypoint"], ["setup"], ["ready", "command"],
  ]

  private var rolePlaces: [[String]] { roleNames.map { ["system", "options", "programs", $0] } }
  private var variablePlaces: [[String]] { (rolePlaces + [["clients"]]).map { $0 + ["env"] } }

  /// The part of a scenario that the import has made, with references in place of the secrets of the user's files.
  package func scenarioWithoutSecrets() throws(CommandFailure) -> JSON5Value {
    guard let sourceFile, let secrets else { return scenario }
    var (concealed, hasSecret): (JSON5Value, Bool) = (scenario, false)
    for place in placesOfTexts {
      guard case .string(let text)? = concealed[place]?.kind,
        case let hidden = secrets.concealing(text), hidden != text
      else { continue }
      concealed = concealed.changing(place) { _ in .text(hidden) } ?? concealed
      hasSecret = true
    }
    if let name = exposedSecret(in: concealed) {
      throw caller.failure(
        "\(name) has a secret that no file spells out, so the scenario cannot refer to it",
        "write the whole value in \(sourceFile), or take it from a variable of your shell")
    }
    guard hasSecret else { return scenario }
    // Paths start in the scenario's folder, which is the current one unless the file lies elsewhere.
    let path: String = options[["folder"]] == nil ? sourceFile : MachinePath.absolute(sourceFile)
    return concealed.changing(["system", "options"]) { $0.setting("secrets_from", to: .text(path)) }
      ?? concealed
  }

  /// The places in the scenario whose texts may repeat a secret of the user's files.
  private var placesOfTexts: [[String]] {
    let whole: JSON5Value = scenario
    let inner = { (place: [String]) -> [[String]] in
      (whole[place]?.children ?? []).map { place + [$0.step] }
    }
    let commands: [[String]] = rolePlaces.flatMap { role in Self.commandKeys.map { role + $0 } }
    let files: [[String]] = rolePlaces.flatMap { inner($0 + ["files"]) }
    return (variablePlaces + commands).flatMap(inner) + files.map { $0 + ["content"] }
  }

  /// The name of a variable or option whose secret a scenario still has, as when it is made of several values.
  private func exposedSecret(in scenario: JSON5Value) -> String? {
    var found: [NamedSecret] = []
    for place in variablePlaces {
      for (name, value) in scenario[place]?.children ?? [] {
        found += NamedSecret.all(in: value.scalar ?? "", named: name)
      }
    }
    // The commands of an installed server are Orrery's own.
    for role in rolePlaces where scenario[role + ["image"]] ?? scenario[role + ["workspace"]] != nil
    {
      for key in Self.commandKeys {
        found += NamedSecret.all(inCommand: scenario[role + key]?.scalars ?? [])
      }
    }
    return found.first(where: Self.isExposed)?.name
  }

  private static func isExposed(_ secret: NamedSecret) -> Bool {
    guard FileSecrets.isExposed(secret.value), !secret.value.has(WorkflowJob.placeholder) else {
      return false
    }
    // A value that is too short to be a secret does not become one by its escapes in a URL.
    let unescaped: String = secret.value.replacing(/%[0-9A-F]{2}/, with: "%")
    return unescaped == secret.value || !NamedSecret.all(in: unescaped, named: secret.name).isEmpty
  }
}
