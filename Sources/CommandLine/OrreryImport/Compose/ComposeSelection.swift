import Terminal
import Text

/// The command-line options for importing a Compose project: which service is the test, which profiles are active, and
/// which `.env` files apply.
package struct ComposeSelection {
  /// The Compose service that runs the tests, as `--exit-code-from` names it; nil without that option.
  let test: String?
  let profiles: [String]
  /// The files that replace `.env`, relative to the working directory.
  let variableFiles: [String]

  package init(test: String? = nil, profiles: [String] = [], variableFiles: [String] = []) {
    self.test = test
    self.profiles = profiles
    self.variableFiles = variableFiles
  }

  /// Throws if the command line names a profile that no service of the Compose file has, since Compose would silently
  /// ignore the typo.
  func requireProfiles(in document: JSON5Value, for caller: ImportCaller) throws(CommandFailure) {
    let known: [String] = (document[["services"]]?.children ?? []).flatMap {
      $0.value[["profiles"]]?.scalars ?? []
    }
    guard let unknown = profiles.first(where: { $0 != "*" && !known.contains($0) }) else { return }
    let advice: String =
      known.isEmpty
      ? "the project has no profiles" : "one of " + Set(known).sorted().joined(separator: ", ")
    throw CommandFailure(
      "\(caller.name): no service has the profile \"\(PrintableText(unknown))\"\n"
        + TextLayout.wrap("\(PrintableText(advice))", width: ImportCaller.lineWidth).indentedLines,
      code: .usage)
  }

  /// Returns the Compose profiles to activate: those named on the command line, and those of the service that runs the
  /// tests.
  func activeProfiles(in document: JSON5Value) -> [String] {
    profiles + (document[["services", test ?? "", "profiles"]]?.scalars ?? [])
  }

  /// Returns a parsed Compose file without the services whose profiles are all inactive.
  func applied(to document: JSON5Value) -> JSON5Value {
    guard !profiles.contains("*"), let services = document[["services"]] else { return document }
    let active: [String] = activeProfiles(in: document)
    let inactive: [String] = services.children.filter { _, keys in
      let own: [String] = keys[["profiles"]]?.scalars ?? []
      return !own.isEmpty && !own.contains(where: active.contains)
    }.map(\.step)
    return document.setting("services", to: services.removing(inactive))
  }
}
