import OrreryLinux

/// A text that holds one of the user's secrets, and the name by which stored commands refer to it.
package struct SecretVariable: Hashable, Sendable {
  package let name: String
  package let value: String
  /// Where the value comes from, in words; nil if it is that of the shell's variable with this name.
  package let origin: String?
  /// Whether only the user's command has the value, so that Orrery must pass it on to the processes of the runs.
  package private(set) var isOfCommand: Bool = false

  /// The variable by which the secret with a name is passed on; no node inherits it.
  package static func carrier(of name: String) -> String { "ORRERY_SECRET_" + name }

  /// Returns those of the shell's variables, of the files such as `.env` in a folder, and of a command, in that order.
  ///
  /// A secret that is only part of a value, such as the password in a URL, also gets a name of its own:
  /// `DATABASE_URL_SECRET`. A name that is taken gets a number, so the same inputs give the same names.
  package static func all(inheriting names: [String], in folder: String, command: [String] = [])
    -> [SecretVariable]
  {
    var found: [SecretVariable] = []
    var taken: Set<String> = Set(names)
    func add(_ value: String, like name: String, from origin: String) {
      let stem: String = String(name.map { isOfName($0) ? $0 : "_" })
      var (free, number): (String, Int) = (stem, 1)
      while !taken.insert(free).inserted { (free, number) = ("\(stem)_\(number + 1)", number + 1) }
      found.append(SecretVariable(name: free, value: value, origin: origin))
    }
    func add(variable name: String, _ value: String, of file: String?) {
      let secrets: [String] =
        SecretValues.of(value, named: name, includingLong: false)
        + (file == nil ? SecretValues.tokens(in: value) : [])
      guard !secrets.isEmpty else { return }
      let origin: String = file.map { "\(name) of \($0)" } ?? name
      if file == nil, name.allSatisfy(isOfName) {
        found.append(SecretVariable(name: name, value: value, origin: nil))
      } else {
        add(value, like: name, from: origin)
      }
      for part in Set(secrets).sorted() where part != value {
        add(part, like: name + "_SECRET", from: "the secret in \(origin)")
      }
    }
    for name in names { add(variable: name, UserEnvironment.value(of: name) ?? "", of: nil) }
    for (file, name, value) in variables(ofFilesIn: folder) { add(variable: name, value, of: file) }
    for secret in NamedSecret.all(inCommand: command) {
      // A variable that has the value, or a long part of it, names it better.
      let isNamed: Bool = found.contains {
        $0.value == secret.value
          || $0.value.utf8.count >= SecretValues.long && secret.value.utf8.contains($0.value.utf8)
      }
      guard !isNamed else { continue }
      let name: String = String(secret.name.drop { !$0.isLetter })
      add(secret.value, like: name.uppercased(), from: "\(name) of your command")
      found[found.count - 1].isOfCommand = true
    }
    return found
  }

  /// Returns the secrets in a folder's files such as `.env` and `.env.test`, which programs may load by themselves.
  package static func secrets(ofFilesIn folder: String) -> [String] {
    variables(ofFilesIn: folder).flatMap {
      SecretValues.of($0.value, named: $0.name, includingLong: false)
    }
  }

  private static func variables(ofFilesIn folder: String)
    -> [(file: String, name: String, value: String)]
  {
    let files: [String] = FileTree.names(in: folder).filter {
      ComposeVariables.isFile(named: $0)
    }
    // Loaders differ in what one file may refer to; here it is the variables of the files before it.
    var variables: ComposeVariables = ComposeVariables()
    return files.sorted().flatMap { file in
      let text: String = SecretValues.text(
        of: ComposeVariables.bytes(at: "\(folder)/\(file)") ?? [])
      return variables.read(text: text).map { (file, $0.name, $0.text) }
    }
  }

  private static func isOfName(_ character: Character) -> Bool {
    character.isASCII && (character.isLetter || character.isNumber) || character == "_"
  }
}
