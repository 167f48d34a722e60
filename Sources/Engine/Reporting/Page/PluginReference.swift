import OrreryPlatform
import Terminal

/// The override with which the pytest plugin names its test program; users know their pytest command instead.
struct PluginReference {
  /// The text without it.
  let rest: String
  /// Python, `-m`, the module, a folder, the test, its file, `--rootdir`, and further options.
  private let words: [String]
  private let seed: Substring?

  /// Finds the first in a name, a sentence or a shell command.
  init?(in text: String) {
    guard let key = text.firstRange(of: "clients.runner=[\""), key.lowerBound > text.startIndex
    else { return nil }
    let list: Substring = text[text.index(key.upperBound, offsetBy: -2)...]
    let end: String.Index? = list.ranges(of: "\"]").first {
      list[list.index(before: $0.lowerBound)] != "\\"
    }?.upperBound
    guard let end, case let json = Data(list[..<end].replacing("'\\''", with: "'").utf8),
      let words = try? JSONDecoder().decode([String].self, from: json), words.count > 6,
      words[2] == "orrery_sim._node"
    else { return nil }
    self.words = words
    rest = String(text[..<text.index(before: key.lowerBound)] + text[end...])
    seed =
      text[end...].hasPrefix("@") ? text[end...].dropFirst().prefix { !"' ".contains($0) } : nil
  }

  /// What runs the same test from pytest's root directory, with the same seed if there is one.
  var command: String {
    let file: Substring = words[5].trimmingPrefix(words[6].trimmingPrefix("--rootdir=") + "/")
    let options: ArraySlice<String> = words[7...].dropLast(words.dropLast().last == "-c" ? 2 : 0)
    let replay: [String] = seed.map { ["--orrery-seed", String($0)] } ?? []
    return (["pytest", "\(file)::\(words[4])"] + options + replay)
      .map { ShellWord($0).description }.joined(separator: " ")
  }
}
