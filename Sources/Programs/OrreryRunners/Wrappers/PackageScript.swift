import OrreryBase

/// A command of npm, Yarn or pnpm that runs a script of `package.json`.
///
/// All three append the command's further arguments to the script's text, so options reach only its last command.
struct PackageScript {
  /// The options that change neither which `package.json` is read nor how arguments are passed.
  private static let harmlessOptions: [String] = ["-s", "--silent", "--if-present"]

  private let words: [String]
  private let name: String
  /// The command's further arguments, which the package manager appends to the script.
  private let arguments: [String]
  /// Whether further arguments need `--` before them, without which npm would take them for its own.
  private let needsSeparator: Bool
  /// Whether a name without a script stands for an installed program, as in `yarn jest`.
  private let runsPrograms: Bool

  /// Reads a command; nil if it runs no script, or has an option that may choose another package.
  init?(_ command: [String]) {
    guard let manager = command.first?.fileName, ["npm", "yarn", "pnpm"].contains(manager) else {
      return nil
    }
    var rest: ArraySlice<String> = command.dropFirst().drop(while: Self.harmlessOptions.contains)
    guard let verb = rest.popFirst(), !verb.hasPrefix("-") else { return nil }
    if ["run", "run-script"].contains(verb) {
      rest = rest.drop(while: Self.harmlessOptions.contains)
      guard let script = rest.popFirst(), !script.hasPrefix("-") else { return nil }
      name = script
    } else {
      name = manager != "yarn" && ["t", "tst"].contains(verb) ? "test" : verb
      guard manager != "npm" || name == "test" else { return nil }
    }
    let isNpm: Bool = manager == "npm"
    let own: ArraySlice<String> = isNpm ? rest.prefix { $0 != "--" } : []
    let operands: [String] = own.filter { !Self.harmlessOptions.contains($0) }
    guard !operands.contains(where: { $0.hasPrefix("-") }) else { return nil }
    // Yarn 1 drops a leading `--`, and pnpm passes it on.
    let skipsOne: Bool = isNpm || manager == "yarn" && rest.first == "--"
    arguments = operands + rest.dropFirst(own.count + (skipsOne ? 1 : 0))
    (words, needsSeparator, runsPrograms) = (command, isNpm && !rest.contains("--"), !isNpm)
  }

  /// Returns the command with the options that make the script's test runner print every test's name.
  ///
  /// It is unchanged if they would not work at its end. `scripts` gives the text of a script in `package.json` by its
  /// name.
  func namingEveryTest(scripts: (String) -> String?) -> [String] {
    let last: [String]? = scripts(name).map(Self.lastCommand) ?? (runsPrograms ? [name] : nil)
    guard let last, !last.isEmpty else { return words }
    let command: WrappedCommand = WrappedCommand(
      last.drop { $0.contains("=") && !$0.hasPrefix("-") } + arguments)
    // A script that runs itself must not be followed for ever.
    let named: [String] = command.innerNamingEveryTest { $0 == name ? nil : scripts($0) }
    let added: [String] = Self.appendable(of: named, to: command.inner)
    // A listener's path is relative to the folder in which the script starts.
    let leavesFolder: Bool =
      scripts(name)?.split(whereSeparator: " ;&(".contains).contains("cd") == true
    if leavesFolder, Listener.isLoaded(by: added) { return words }
    return added.isEmpty ? words : words + (needsSeparator ? ["--"] : []) + added
  }

  /// The arguments that `named`, a copy of a command with options inserted, has beyond the original command.
  ///
  /// The result is empty if they would mean something else when appended at the command's end.
  private static func appendable(of named: [String], to command: [String]) -> [String] {
    var (added, unmatched): ([String], ArraySlice<String>) = ([], command[...])
    for word in named {
      if word == unmatched.first { unmatched.removeFirst() } else { added.append(word) }
    }
    guard unmatched.isEmpty else { return [] }
    let following: ArraySlice<String> = command[zip(named, command).prefix { $0 == $1 }.count...]
    // Node's own options end at its first file.
    let isNode: Bool = ["node", "nodejs", "tsx"].contains(command[0].fileName)
    let endsOptions: Bool = following.contains {
      ["--", "-args"].contains($0) || isNode && !$0.hasPrefix("-")
    }
    return endsOptions ? [] : added
  }

  /// The words of a script's last command; nil if it has a pipe, a redirection or other syntax of the shell.
  private static func lastCommand(of script: String) -> [String]? {
    var (words, word, quote): ([String], String?, Character?) = ([], nil, nil)
    var rest: Substring = script[...]
    while let character = rest.popFirst() {
      if character == "\\", quote != "'", let next = rest.popFirst() {
        word = (word ?? "") + String(next)
      } else if character == quote || quote == nil && "'\"".contains(character) {
        (word, quote) = (word ?? "", quote == nil ? character : nil)
      } else if quote != nil || !" \t;&".contains(character) {
        word = (word ?? "") + String(character)
        // Such syntax is harmless in an earlier command, so only the words keep it.
        if quote == nil, "|<>()`#\n".contains(character) { words.append(shellSyntax) }
      } else if " \t".contains(character) {
        words += word.take().map { [$0] } ?? []
      } else {
        (words, word) = ([], nil)
      }
    }
    return quote == nil && !words.contains(shellSyntax) ? words + (word.map { [$0] } ?? []) : nil
  }

  /// A placeholder that marks shell syntax, such as a pipe, in a script's list of words; no real word can equal it.
  private static let shellSyntax: String = "\0"
}
