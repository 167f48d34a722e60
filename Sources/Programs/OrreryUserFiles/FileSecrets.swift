import OrreryCapture
import OrreryImages
import Text

/// The secrets that are written in a file such as `compose.yaml`, and the references that stand for them in a scenario.
///
/// `orrery test` copies a service's settings into a scenario, which capsules copy in turn. With references in place of
/// the secrets neither holds one, and each command parses the user's files again.
package struct FileSecrets {
  /// How an import may rewrite a secret on its way into a scenario; the raw value ends the name of the reference.
  package enum Spelling: String, CaseIterable {
    case same = ""
    /// With Compose's `$$` as one dollar sign.
    case expanded = "_EXPANDED"
    /// With each dollar sign doubled, so that it begins no reference.
    case literal = "_LITERAL"
    case inURL = "_IN_URL"
    /// As between the single quotes of MySQL.
    case inSQL = "_IN_SQL"

    package func of(_ text: String) -> String {
      switch self {
      case .same: text
      case .expanded: text.replacing("$$", with: "$")
      case .literal: text.replacing("$", with: "$$")
      case .inURL: text.utf8.map(Self.percentEncoded).joined()
      case .inSQL: text.replacing("\\", with: "\\\\").replacing("'", with: "''")
      }
    }

    private static func percentEncoded(_ byte: UInt8) -> String {
      let sign: Character = Character(Unicode.Scalar(byte))
      let isPlain: Bool = sign.isASCII && (sign.isLetter || sign.isNumber || "-._~".contains(sign))
      return isPlain
        ? String(sign) : (byte < 16 ? "%0" : "%") + String(byte, radix: 16).uppercased()
    }
  }

  private static let opening: String = "${ORRERY_SECRET_"

  /// The longest first, so that a secret is replaced whole even if another is a part of it.
  private var entries: [(reference: String, value: String)] = []

  /// Parses a Compose file or workflow, and the files that it names; nil if it cannot be read.
  ///
  /// Short words such as `postgres` are left out: they are throwaway passwords there, and occur all over a scenario.
  package init?(at path: String) {
    guard let secrets = SecretSearch(from: path)?.secrets else { return nil }
    var counts: [String: Int] = [:]
    var known: Set<String> = []
    for secret in secrets where !Secrets.isWord(secret.value) && !known.contains(secret.value) {
      let name: String = SecretName.words(of: secret.name).joined(separator: "_")
      let count: Int = (counts[name] ?? 0) + 1
      counts[name] = count
      let stem: String = Self.opening + name + (count == 1 ? "" : "_\(count)")
      for first in [Spelling.same, .expanded, .literal] {
        for second in [Spelling.same, .inURL, .inSQL] {
          let value: String = second.of(first.of(secret.value))
          guard known.insert(value).inserted else { continue }
          entries.append(("\(stem)\(first.rawValue)\(second.rawValue)}", value))
        }
      }
    }
    entries.sort { ($0.value.utf8.count, $0.reference) > ($1.value.utf8.count, $1.reference) }
  }

  package var values: [String] { entries.map(\.value) }

  /// Whether a secret that a concealed text still shows is a value, and no reference, path or throwaway word.
  package static func isExposed(_ value: String) -> Bool {
    !value.has("${") && !value.hasPrefix("/") && !Secrets.isWord(value)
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
