import OrreryLinux
import OrreryPlatform

/// The secrets that are written in a file such as `compose.yaml`, and the references that stand for them in a scenario.
///
/// `orrery test` copies a service's settings into a scenario, which capsules copy in turn. With references in place of
/// the secrets neither holds one, and each command reads them from the user's file again.
package struct FileSecrets {
  private static let opening: String = "${ORRERY_SECRET_"

  /// The longest first, so that a secret is replaced whole even if another is a part of it.
  private var entries: [(reference: String, value: String)] = []

  /// Reads a file, and keeps the secrets that `isWanted` accepts; nil if the file cannot be read.
  package init?(at path: String, where isWanted: (String) -> Bool) {
    guard MachinePath.isFile(path), let data = FileManager.default.contents(atPath: path) else {
      return nil
    }
    var counts: [String: Int] = [:]
    let text: String = SecretValues.text(of: Array(data))
    for secret in NamedSecret.all(inSettings: text) + Self.separatedFromNames(in: text)
    where isWanted(secret.value) && !values.contains(secret.value) {
      let name: String = SecretName.words(of: secret.name).joined(separator: "_")
      let count: Int = (counts[name] ?? 0) + 1
      counts[name] = count
      entries.append(("\(Self.opening)\(name)\(count == 1 ? "" : "_\(count)")}", secret.value))
    }
    entries.sort { ($0.value.utf8.count, $0.reference) > ($1.value.utf8.count, $1.reference) }
  }

  package var values: [String] { entries.map(\.value) }

  /// The secrets that are a word of their own: after an option, on the next line, or behind an anchor or an alias.
  private static func separatedFromNames(in text: String) -> [NamedSecret] {
    let all: [String] = text.split { $0.isWhitespace || ",[]\"'".contains($0) }.map(String.init)
      .filter { !["-", ">", ">-", "|", "|-"].contains($0) }
    let anchors: [String: String] = Dictionary(
      zip(all, all.dropFirst()).filter { $0.0.hasPrefix("&") }.map {
        ("*" + $0.0.dropFirst(), $0.1)
      }
    ) { $1 }
    let words: [String] = all.filter { !$0.hasPrefix("&") }.map { anchors[$0] ?? $0 }
    return zip(words, words.dropFirst()).flatMap { (name: String, value: String) -> [NamedSecret] in
      name.hasSuffix(":") || name.hasPrefix("-") ? NamedSecret.secrets(value, named: name) : []
    }
  }

  /// Returns a text with references in place of the secrets.
  package func concealing(_ text: String) -> String {
    Self.replacing(entries.map { ($0.reference, $0.value) }[...], in: text[...])
  }

  /// Undoes `concealing`; nil if the text refers to a secret that the file no longer has.
  package func revealing(_ text: String) -> String? {
    let whole: String = Self.replacing(entries.map { ($0.value, $0.reference) }[...], in: text[...])
    return whole.utf8.contains(Self.opening.utf8) ? nil : whole
  }

  /// Replaces the old text of each pair by the new one, and never searches what it has put in.
  private static func replacing(_ pairs: ArraySlice<(new: String, old: String)>, in text: Substring)
    -> String
  {
    guard let pair = pairs.first else { return String(text) }
    return text.split(separator: pair.old, omittingEmptySubsequences: false)
      .map { replacing(pairs.dropFirst(), in: $0) }.joined(separator: pair.new)
  }
}
