import OrreryBase
import OrreryLinux
import OrreryPlatform

/// The variables of `.env` files, and the references to them that Compose allows.
///
/// They are read for each command, so that no scenario and no capsule holds their values.
package struct ComposeVariables: Hashable, Sendable {
  /// The bytes after which expansion stops, since variables that refer to each other can grow exponentially.
  private static let longest: Int = 1 << 20
  /// How deeply defaults may nest, as in `${A:-${B:-c}}`, which bounds the recursion.
  private static let deepestNesting: Int = 16

  private var values: [String: String] = [:]
  /// The names whose values come from the user's shell, which no file overrides.
  private let inherited: [String]

  package init(inheriting names: [String] = []) {
    for name in names { values[name] = UserEnvironment.value(of: name) }
    inherited = values.keys.sorted()
  }

  package subscript(name: String) -> String? { values[name] }

  /// The values that are long, or whose names suggest a secret.
  package var secrets: [String] {
    values.flatMap { SecretValues.of($1, named: $0, includingLong: true) }.sorted()
  }

  /// The values whose names suggest a secret; unlike `secrets`, this omits merely long ones such as search paths.
  package var namedSecrets: [String] {
    values.flatMap { SecretValues.of($1, named: $0, includingLong: false) }.sorted()
  }

  /// The parts of its values that look like keys, whatever their names.
  package var tokens: [String] { values.values.flatMap(SecretValues.tokens).sorted() }

  /// The first variable without a value that a text requires, as by `${NAME:?}`.
  package func missingName(in text: String) -> String? {
    Self.names(in: text).first { name in
      let isRequired = { (sign: String) in
        text.replacing("$$", with: " ").utf8.contains("${\(name)\(sign)".utf8)
      }
      return values[name] == nil && isRequired("?") || values[name] ?? "" == "" && isRequired(":?")
    }
  }

  /// Whether a file has a name such as `.env`, `db.env` or `.env.production`.
  package static func isFile(named name: String) -> Bool {
    name.hasSuffix(".env") || name.hasPrefix(".env.")
  }

  /// Adds the variables of a `.env` file and returns them; returns nil if the file cannot be read, or is no text.
  package mutating func read(_ path: String) -> [(name: String, text: String)]? {
    guard let bytes = Self.bytes(at: path), let text = try? FileText.decode(bytes) else {
      return nil
    }
    return read(text: text)
  }

  /// Why `read` does not take a file that is there, as the rest of a sentence about it; nil if it does.
  package static func complaint(aboutFileAt path: String) -> String? {
    do throws(FileText.Refusal) {
      _ = try FileText.decode(bytes(at: path) ?? [])
      return nil
    } catch {
      return error.cause
    }
  }

  static func bytes(at path: String) -> [UInt8]? {
    MachinePath.isFile(path) ? FileManager.default.contents(atPath: path).map(Array.init) : nil
  }

  /// Adds the variables in the text of a `.env` file and returns them.
  mutating func read(text: String) -> [(name: String, text: String)] {
    VariablesFile.entries(in: text).compactMap { entry in
      guard let value = entry.template.map({ expanding($0[...]) }) ?? values[entry.name] else {
        return nil
      }
      if !inherited.contains(entry.name) { values[entry.name] = value }
      return (entry.name, value)
    }
  }

  /// Replaces the references in a text by their values; an unset variable is empty.
  ///
  /// References to `ORRERY_` variables stay, since each node gives them its own values.
  package func expanding(_ text: Substring, depth: Int = 0) -> String {
    guard depth < Self.deepestNesting else { return String(text) }
    return ComposeReference.replacingAll(in: text, upTo: Self.longest) { reference in
      guard !reference.name.hasPrefix("ORRERY_") else { return "${\(reference.name)}" }
      switch reference.meaning(given: values[String(reference.name)]) {
      case .value(let value): return value
      case .alternative(let other): return expanding(other, depth: depth + 1)
      case .unset: return ""
      }
    }
  }

  /// The variables to which a text refers.
  package static func names(in text: String) -> [String] {
    text.replacing("$$", with: " ").split(separator: "$", omittingEmptySubsequences: false)
      .dropFirst()
      .map { String(ComposeReference.name(beginning: $0.trimmingPrefix("{"))) }
      .filter { !$0.isEmpty && !$0.hasPrefix("ORRERY_") }
  }
}
