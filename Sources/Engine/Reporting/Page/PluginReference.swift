import OrreryPlatform
import Terminal

/// The override `clients.runner=[...]` that the pytest plugin appends to a scenario reference to start one test.
///
/// Users know their pytest command and not this override, so pages hide it or show that command in its place.
/// The override is a JSON list of command-line arguments, which `python/orrery_sim/_subject.py` writes.
struct PluginReference {
  /// The indices in the override's list: `python -m orrery_sim._node FOLDER TEST FILE --rootdir=ROOT OPTION...`.
  private enum Argument {
    static let module: Int = 2
    static let test: Int = 4
    static let file: Int = 5
    static let rootDirectory: Int = 6
    static let firstOption: Int = 7
  }

  /// The text in which the override was found, without the override.
  let rest: String
  /// The command line that starts the test program.
  private let arguments: [String]
  /// The seed after the `@` that follows the override, if the reference has one.
  private let seed: Substring?

  /// Parses the first override in a text that may quote a scenario reference, such as a shell command.
  ///
  /// Returns nil if the text has no such override, or if the plugin did not write it.
  init?(in text: String) {
    guard let key = text.firstRange(of: "clients.runner=[\""), key.lowerBound > text.startIndex
    else { return nil }
    let list: Substring = text[text.index(key.upperBound, offsetBy: -2)...]
    let end: String.Index? = list.ranges(of: "\"]").first {
      list[list.index(before: $0.lowerBound)] != "\\"
    }?.upperBound
    // In a shell command the reference is single-quoted, so each of its apostrophes is escaped.
    guard let end, case let json = Data(list[..<end].replacing("'\\''", with: "'").utf8),
      let arguments = try? JSONDecoder().decode([String].self, from: json),
      arguments.count >= Argument.firstOption, arguments[Argument.module] == "orrery_sim._node"
    else { return nil }
    self.arguments = arguments
    rest = String(text[..<text.index(before: key.lowerBound)] + text[end...])
    seed =
      text[end...].hasPrefix("@") ? text[end...].dropFirst().prefix { !"' ".contains($0) } : nil
  }

  /// The pytest command that runs the same test from pytest's root directory, with the same seed if there is one.
  var command: String {
    let root: Substring = arguments[Argument.rootDirectory].trimmingPrefix("--rootdir=")
    let file: Substring = arguments[Argument.file].trimmingPrefix(root + "/")
    // The plugin ends the options with `-c FILE`, a configuration file that pytest finds by itself.
    let options: ArraySlice<String> = arguments[Argument.firstOption...]
      .dropLast(arguments.dropLast().last == "-c" ? 2 : 0)
    let replay: [String] = seed.map { ["--orrery-replay", String($0)] } ?? []
    return (["pytest", "\(file)::\(arguments[Argument.test])"] + options + replay)
      .map { ShellWord($0).description }.joined(separator: " ")
  }
}
