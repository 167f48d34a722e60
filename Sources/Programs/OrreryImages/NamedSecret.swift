import OrreryLinux
import OrreryPlatform

/// A secret that stands beside a telling name, as in `--token=VALUE` or `password: VALUE`, or in a URL.
///
/// One scanner serves commands and all formats of settings, since it only has to find a name, a sign and a value.
package struct NamedSecret: Hashable, Sendable {
  /// How far a value without quotes reaches.
  private enum Extent { case line, shellWord }

  /// What begins a reference to a value, as in `${TOKEN}`, `{{ token }}` and `<%= token %>`.
  private static let referenceSigns: [String] = ["${", "$(", "{{", "<", "%(", "`"]
  /// What precedes the secret in the header `Authorization`.
  private static let schemes: [String] = ["basic ", "bearer ", "token "]

  package let name: String
  package let value: String
  let confidence: SecretName

  /// Returns the secrets in a variable.
  package static func all(in value: String, named name: String) -> [NamedSecret] {
    secrets(value, named: name) + passwords(in: value, named: name)
      + assignments(in: value[...], upTo: .shellWord)
  }

  /// Returns the secrets in the words of a command, and in the scripts that it gives to a shell by `-c`.
  package static func all(inCommand words: [String]) -> [NamedSecret] {
    zip([""] + words, words).flatMap { (previous: String, word: String) -> [NamedSecret] in
      guard previous.wholeMatch(of: /-[a-z]{0,3}c/) == nil || !word.contains(where: \.isWhitespace)
      else {
        let inner: [String] = word.split(whereSeparator: \.isWhitespace).map {
          value(beginning: $0.utf8, upTo: .shellWord)
        }
        return assignments(in: word[...], upTo: .shellWord) + passwords(in: word, named: "URL")
          + zip(inner, inner.dropFirst()).flatMap(secrets(ofOption:followedBy:))
      }
      // The parameters in the name of a test, as in `t.py::test_login[password=x]`, are its data.
      guard !word.contains(/^[^=]*::/) else { return [] }
      let name: Substring = word.prefix { !"=:".contains($0) && !$0.isWhitespace }
      let rest: Substring = word.dropFirst(name.count)
      let own: [NamedSecret] =
        if rest.hasPrefix("=") {
          all(in: String(rest.dropFirst()), named: String(name))
        } else if rest.hasPrefix(": ") {
          // This is a header, or else a sentence such as the name of a test.
          secrets(String(rest.dropFirst(2)), named: String(name)).filter(\.isUnlikeWords)
        } else {
          all(in: word, named: "URL")
        }
      return secrets(ofOption: previous, followedBy: word) + own
    }
  }

  /// Returns the secrets in a file of settings, such as INI, YAML, JSON or XML.
  package static func all(inSettings text: String) -> [NamedSecret] {
    markedLines(of: text).flatMap { (line: String) -> [NamedSecret] in
      assignments(in: line[...], upTo: .line)
        + (line.utf8.contains(UInt8(ascii: "@")) ? passwords(in: line, named: "URL") : [])
    }
  }

  /// The lines that have a part of a telling name, or the `@` of a URL; a suite may open thousands of files of data.
  private static func markedLines(of text: String) -> [String] {
    let bytes: [UInt8] = Array(text.utf8)
    let isBreak = { (byte: UInt8) -> Bool in
      byte == UInt8(ascii: "\n") || byte == UInt8(ascii: "\r")
    }
    // Each line becomes a C string in capitals.
    let capitals: [CChar] =
      bytes.map { isBreak($0) ? 0 : CChar(truncatingIfNeeded: toupper(Int32($0))) } + [0]
    let marks: [[CChar]] = (SecretValues.marks + ["@"]).map { Array($0.utf8CString) }
    return capitals.withUnsafeBufferPointer { (all: UnsafeBufferPointer<CChar>) -> [String] in
      guard let start = all.baseAddress else { return [] }
      return bytes.split(whereSeparator: isBreak).filter { (line: ArraySlice<UInt8>) -> Bool in
        marks.contains { strstr(start + line.startIndex, $0) != nil }
      }.map { String(decoding: $0, as: UTF8.self) }
    }
  }

  /// The `VALUE` of `--password VALUE`; a flag such as `--show-token` may be followed by a path.
  private static func secrets(ofOption option: String, followedBy word: String) -> [NamedSecret] {
    guard option.hasPrefix("-"), !option.contains("="), SecretName(option) == .certain,
      !word.hasPrefix("-"), !word.hasPrefix("."),
      access(String(word.prefix { $0 != ":" }), F_OK) != 0
    else { return [] }
    return secrets(word, named: option).filter(\.isUnlikeWords)
  }

  private var isUnlikeWords: Bool {
    SecretName.looksRandom(value) || value.contains(where: \.isNumber) && !value.contains(" ")
  }

  static func secrets(_ written: String, named name: String) -> [NamedSecret] {
    guard let confidence = SecretName(name) else { return [] }
    let scheme: String = schemes.first(where: written.lowercased().hasPrefix) ?? ""
    let value: String = String(written.dropFirst(scheme.count))
    // The default in `${PASSWORD:-VALUE}` is written in the file all the same.
    if value.hasPrefix("${"), let fallback = value.wholeMatch(of: /\$\{\w+:?-(.+)\}/)?.1 {
      return secrets(String(fallback), named: name)
    }
    guard !isReference(value), SecretValues.canBeSecret(value), confidence.admits(value) else {
      return []
    }
    return [NamedSecret(name: name, value: value, confidence: confidence)]
  }

  /// A password may begin with a dollar sign too, but then hardly looks like the name of a variable.
  private static func isReference(_ value: String) -> Bool {
    referenceSigns.contains(where: value.hasPrefix)
      || value.hasPrefix("$") && value.wholeMatch(of: /\$([A-Z0-9_]+|[a-z_]+)/) != nil
  }

  private static func passwords(in text: String, named name: String) -> [NamedSecret] {
    // In a script, a later word may have an `@` of its own.
    text.split(whereSeparator: \.isWhitespace).flatMap {
      SecretValues.passwords(inURLs: String($0))
    }
    .flatMap { secrets($0, named: name + "_SECRET") }
  }

  private static func assignments(in text: Substring, upTo extent: Extent) -> [NamedSecret] {
    let bytes: Substring.UTF8View = text.utf8
    let signs: String.UTF8View = (extent == .line ? "=:>" : "=:").utf8
    return bytes.indices.filter { signs.contains(bytes[$0]) }.flatMap { sign -> [NamedSecret] in
      let before = bytes[..<sign].reversed().drop(while: " \t\"'".utf8.contains)
      let name: String = String(decoding: before.prefix(while: isOfName).reversed(), as: UTF8.self)
      guard SecretName(name) != nil else { return [] }
      var rest: Substring.UTF8View = bytes[sign...].dropFirst()
      let isHeader: Bool = bytes[sign] == UInt8(ascii: ":")
      // `test_auth.py::test_x` is the name of a test, and `auth:8080` an address.
      let isSpaced: Bool = rest.first == UInt8(ascii: " ") || rest.first == UInt8(ascii: "\t")
      guard !isHeader || isSpaced || bytes[..<sign].last == UInt8(ascii: "\"") else { return [] }
      // In a command, `NAME= word` sets nothing.
      if extent == .line || isHeader { rest = rest.drop(while: " \t".utf8.contains) }
      if bytes[sign] == UInt8(ascii: ">") { rest = rest.prefix { $0 != UInt8(ascii: "<") } }
      let start: String = String(decoding: rest.prefix(8), as: UTF8.self).lowercased()
      rest = rest.dropFirst(schemes.first(where: start.hasPrefix)?.count ?? 0)
      let whole: String = value(beginning: rest, upTo: extent)
      guard extent == .line else {
        return secrets(whole, named: name).filter { !isHeader || $0.isUnlikeWords }
      }
      // In a connection string, or in a list or mapping on one line, the value ends before the line does.
      let isQuoted: Bool = rest.first.map("\"'".utf8.contains) == true
      let part: String = isQuoted ? whole : String(whole.prefix { !";&,]}'".contains($0) })
      return secrets(whole, named: name)
        + (part == whole ? [] : secrets(part, named: name).filter(\.isUnlikeWords))
    }
  }

  private static func value(beginning text: Substring.UTF8View, upTo extent: Extent) -> String {
    if let quote = text.first, "\"'".utf8.contains(quote) {
      return String(decoding: text.dropFirst().prefix { $0 != quote }, as: UTF8.self)
    }
    let ends: String.UTF8View = (extent == .line ? "\"" : " \t\n;&|\"'").utf8
    let whole: String = String(decoding: text.prefix { !ends.contains($0) }, as: UTF8.self)
    return SecretValues.trimmed(
      whole[..<(whole.firstRange(of: " #")?.lowerBound ?? whole.endIndex)], of: " \t")
  }

  private static func isOfName(_ byte: UInt8) -> Bool {
    let character: Character = Character(Unicode.Scalar(byte))
    return character.isASCII
      && (character.isLetter || character.isNumber || "_.-".contains(character))
  }
}
