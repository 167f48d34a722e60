import OrreryLinux
import OrreryPlatform

/// The variables of `.env` files, and the references to them that Compose allows.
///
/// They are read for each command, so that no scenario and no capsule holds their values.
package struct ComposeVariables: Hashable, Sendable {
  private static let longest: Int = 1 << 20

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

  /// The same without those that are merely long, such as search paths.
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
  package static func isFile(named name: Substring) -> Bool {
    name.hasSuffix(".env") || name.hasPrefix(".env.")
  }

  /// Takes in a file, and returns what that sets; nil if it cannot be read.
  package mutating func read(_ path: String) -> [(name: String, text: String)]? {
    guard MachinePath.isFile(path), let data = FileManager.default.contents(atPath: path) else {
      return nil
    }
    var rest: Substring = String(decoding: data, as: UTF8.self).trimmingPrefix("\u{feff}")
    var pairs: [(name: String, text: String)] = []
    while !rest.isEmpty {
      rest = rest.drop(while: \.isWhitespace).trimmingPrefix("export ")
      let name: String = String(rest.prefix { !"=:#".contains($0) && !$0.isWhitespace })
      rest = rest.dropFirst(name.count).drop(while: " \t".contains)
      let text: String? = rest.first.map("=:".contains) == true ? value(from: &rest) : values[name]
      rest = rest.drop { !$0.isNewline }
      guard let text, !name.isEmpty else { continue }
      pairs.append((name, text))
      if !inherited.contains(name) { values[name] = text }
    }
    return pairs
  }

  private func value(from rest: inout Substring) -> String {
    rest = rest.dropFirst().drop(while: " \t".contains)
    guard let quote = rest.first, "'\"".contains(quote) else {
      var line: Substring = rest.prefix { !$0.isNewline }
      line = line[..<(line.firstRange(of: " #")?.lowerBound ?? line.endIndex)]
      while line.last?.isWhitespace == true { line.removeLast() }
      return expanding(line)
    }
    let escapes: [Character: String] =
      quote == "'"
      ? ["'": "'"] : ["n": "\n", "r": "\r", "t": "\t", "\\": "\\", "\"": "\"", "$": "$$"]
    var text: String = ""
    rest.removeFirst()
    while let next = rest.popFirst(), next != quote {
      let meaning: String? = next == "\\" ? rest.first.flatMap { escapes[$0] } : nil
      if meaning != nil { rest.removeFirst() }
      text += meaning ?? String(next)
    }
    return quote == "'" ? text : expanding(text[...])
  }

  /// Replaces `$NAME`, `${NAME}`, `${NAME:-default}` and their kin; `$$` is a dollar, and Orrery's own stay.
  package func expanding(_ text: Substring, depth: Int = 0) -> String {
    var (result, rest): (String, Substring) = ("", text)
    while depth < 16, result.utf8.count < Self.longest, let dollar = rest.firstIndex(of: "$") {
      result += rest[..<dollar]
      rest = rest[dollar...].dropFirst()
      var (body, open): (Substring, Int) = (Self.name(beginning: rest), 0)
      if rest.first == "{" {
        body = rest.prefix {
          open += $0 == "{" ? 1 : $0 == "}" ? -1 : 0
          return open > 0
        }.dropFirst()
      }
      rest = rest[body.endIndex...].dropFirst(rest.first == "{" || rest.first == "$" ? 1 : 0)
      result += body.isEmpty ? "$" : meaning(of: body, depth: depth + 1)
    }
    return result + rest
  }

  private func meaning(of body: Substring, depth: Int) -> String {
    let name: Substring = Self.name(beginning: body)
    guard !name.hasPrefix("ORRERY_") else { return "${\(name)}" }
    let form: Substring = body[name.endIndex...]
    let found: String? = values[String(name)].flatMap { form.first == ":" && $0.isEmpty ? nil : $0 }
    let other: Substring = form.trimmingPrefix(":")
    let takesOther: Bool = other.first == (found == nil ? "-" : "+")
    return takesOther ? expanding(other.dropFirst(), depth: depth) : found ?? ""
  }

  private static func name(beginning text: Substring) -> Substring {
    text.prefix {
      text.first?.isNumber == false && $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_")
    }
  }

  /// The variables to which a text refers.
  package static func names(in text: String) -> [String] {
    text.replacing("$$", with: " ").split(separator: "$", omittingEmptySubsequences: false)
      .dropFirst()
      .map { String(name(beginning: $0.trimmingPrefix("{"))) }
      .filter { !$0.isEmpty && !$0.hasPrefix("ORRERY_") }
  }
}
