import OrreryImages
import OrreryLinux
import OrreryServers
import Scenarios
package import Text

extension ServicesImport {
  /// The keys of a role that may repeat a secret of the user's file.
  private static let keysWithSecrets: [[String]] = [
    ["command"], ["entrypoint"], ["setup"], ["env"], ["ready", "command"],
  ]

  /// The part of a scenario that the import has made, with references in place of the secrets of the user's file.
  package var scenarioWithoutSecrets: JSON5Value {
    guard let sourceFile, let secrets = FileSecrets(at: sourceFile)
    else { return scenario }
    let places: [[String]] =
      [["clients", "env"]]
      + roleNames.flatMap { role in
        Self.keysWithSecrets.map { ["system", "options", "programs", role] + $0 }
      }
    var (concealed, hasSecret): (JSON5Value, Bool) = (scenario, false)
    for place in places {
      for (step, value) in concealed[place]?.children ?? [] {
        guard case .string(let text) = value.kind, case let hidden = secrets.concealing(text),
          hidden != text
        else { continue }
        concealed = concealed.changing(place + [step]) { _ in .text(hidden) } ?? concealed
        hasSecret = true
      }
    }
    guard hasSecret else { return scenario }
    // Paths start in the scenario's folder, which is the current one unless the file lies elsewhere.
    let path: String = options[["folder"]] == nil ? sourceFile : MachinePath.absolute(sourceFile)
    return concealed.changing(["system", "options"]) { $0.setting("secrets_from", to: .text(path)) }
      ?? concealed
  }
}
