import OrreryBase
import OrreryLinux
import OrreryPlatform

/// Decides which parts of variables and files are secrets.
package enum SecretValues {
  private static let shortest: Int = 4
  /// From so many bytes on, a value needs no telling name.
  static let long: Int = 12
  static let mostBytes: Int = 64 << 10
  static let marks: [String] = UserEnvironment.secretMarks.filter { $0 != "__" } + ["PW"]
  /// A name that ends in one of these words, such as `TOKEN_TTL`, is that of a setting about a secret.
  static let settingWords: [Substring] = [
    "MAX", "MIN", "TTL", "TIMEOUT", "EXPIRE", "EXPIRES", "EXPIRY", "SECONDS", "MINUTES", "LIMIT",
    "COUNT", "SIZE", "LENGTH", "PORT", "MODE", "TYPE", "METHOD", "ALGORITHM", "ENABLED",
  ]

  /// The value if its name suggests a secret, or if it is long and that counts; and the passwords in it.
  static func of(_ value: String, named name: String, includingLong: Bool) -> [String] {
    var found: [String] = passwords(inConnectionString: value)
    if isMarked(name) || includingLong && value.utf8.count >= long {
      // Logs are masked line by line.
      found.append(value)
      found += value.split(whereSeparator: \.isNewline).filter { $0.count >= long }.map(String.init)
    }
    return found.filter(canBeSecret)
  }

  /// Whether a value is worth masking; a shorter one would match by chance.
  static func canBeSecret(_ value: String) -> Bool {
    value.utf8.count >= shortest && !["true", "false"].contains(value)
  }

  /// The long runs of letters and digits in a value that is no path, as in an API key or a webhook's URL.
  static func tokens(in value: String) -> [String] {
    guard !value.hasPrefix("/") else { return [] }
    let words: [Substring] = value.split(whereSeparator: { (sign: Character) -> Bool in
      !sign.isASCII || !sign.isLetter && !sign.isNumber && !"_-+".contains(sign)
    })
    return words.map(String.init).filter { (word: String) -> Bool in
      word.count >= 20 && word.count(where: \.isNumber) > 1 && word.contains(where: \.isLetter)
    }
  }

  private static func isMarked(_ name: String) -> Bool {
    let words: [Substring] = name.uppercased().split(separator: "_")
    let isSetting: Bool = words.last.map(settingWords.contains) == true || words.first == "MAX"
    return !isSetting && marks.contains { name.uppercased().utf8.contains($0.utf8) }
  }

  /// The text of a file, its long lines, and the values of its settings; of a folder, those of its files.
  ///
  /// Nil if it cannot be read.
  package static func of(fileAt path: String) -> [String]? {
    guard access(path, R_OK) == 0 else { return nil }
    let names: [String] = (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
    return ([path] + names.map { "\(path)/\($0)" }).flatMap { (file: String) -> [String] in
      guard MachinePath.isFile(file), let data = FileManager.default.contents(atPath: file),
        case let text = text(of: Array(data.prefix(mostBytes))), !text.utf8.contains(0)
      else { return [] }
      return of(text: text)
    }
  }

  /// The text of a file in which secrets are sought.
  ///
  /// It refuses nothing: the file may be cut off, or meant for a program that knows its encoding, and a refusal would
  /// leave its secrets unmasked.
  static func text(of bytes: [UInt8]) -> String {
    do throws(FileText.Refusal) {
      return try FileText.decode(bytes)
    } catch .damaged {
      // The call takes all or nothing, and what is ASCII can be had without it.
      return String(decoding: bytes.filter { (1..<0x80).contains($0) }, as: UTF8.self)
    } catch {}
    let unmarked: [String.Encoding] = [
      .utf32LittleEndian, .utf32BigEndian, .utf16LittleEndian, .utf16BigEndian,
    ]
    return unmarked.lazy.compactMap { String(bytes: bytes, encoding: $0) }
      .first { $0.first?.isASCII == true }
      ?? String(decoding: bytes.trimmingPrefix("\u{feff}".utf8), as: UTF8.self)
  }

  static func of(text: String) -> [String] {
    let lines: [String] = text.split(whereSeparator: \.isNewline).map { trimmed($0, of: " \t") }
    var found: [String] = []
    for line in lines {
      found += of(line, named: lines.count == 1 ? "SECRET" : "", includingLong: true)
      for setting in [line[...]] + line.split(whereSeparator: ",{".contains) {
        guard let sign = setting.firstIndex(where: "=:".contains) else { continue }
        let value: String = trimmed(setting[sign...].dropFirst(), of: " \t\"',}")
        found += of(
          value.replacing("\\n", with: "\n"), named: String(setting[..<sign]), includingLong: true)
      }
    }
    return found
  }

  /// The password or token of each URL or data source name, and the values of parameters such as `password=`.
  private static func passwords(inConnectionString text: String) -> [String] {
    let parameters: [Substring] = text.split(whereSeparator: "?&; ".contains).compactMap {
      parameter in
      guard let sign = parameter.firstIndex(of: "="), isMarked(String(parameter[..<sign])) else {
        return nil
      }
      return parameter[sign...].dropFirst()
    }
    return passwords(inURLs: text) + parameters.flatMap(spellings)
  }

  /// The password or token of each URL or data source name.
  static func passwords(inURLs text: String) -> [String] {
    var found: [Substring] = []
    for url in text.split(separator: "://", omittingEmptySubsequences: false).dropFirst() {
      guard let end = url.lastIndex(of: "@") else { continue }
      if let colon = url[..<end].firstIndex(of: ":") {
        found.append(url[colon..<end].dropFirst())
      } else if url[..<end].count >= long, !url[..<end].contains("/") {
        found.append(url[..<end])
      }
    }
    // A value may list several connection strings, or have one among other options.
    let candidates: [Substring] = [text[...]] + text.split(whereSeparator: " ,\"'".contains)
    return found.flatMap(spellings) + candidates.compactMap(password(inMySQLSource:))
  }

  /// The password in a data source name of Go's MySQL driver, `user:password@tcp(host)/db`, which escapes nothing.
  ///
  /// The protocol and the address are optional, and the password may contain any character.
  private static func password(inMySQLSource text: Substring) -> String? {
    let end: Substring.Index? = text.indices.last { place in
      guard text[place] == "@" else { return false }
      let rest: Substring = text[place...].dropFirst()
      let network: Substring = rest.prefix { $0.isLetter || $0.isNumber || "-_".contains($0) }
      let next: Character? = rest.dropFirst(network.count).first
      return next == "(" || next == "/" && ["", "tcp", "unix"].contains(network)
    }
    guard let end, let colon = text[..<end].firstIndex(of: ":"), !text[..<colon].contains("/"),
      !text[colon...].hasPrefix("://")
    else { return nil }
    return String(text[colon..<end].dropFirst())
  }

  /// As it is written, and without its percent escapes.
  private static func spellings(of written: Substring) -> [String] {
    let parts: [Substring] = written.split(separator: "%", omittingEmptySubsequences: false)
    var bytes: [UInt8] = Array(parts[0].utf8)
    for part in parts.dropFirst() {
      guard let byte = UInt8(part.prefix(2), radix: 16) else { return [String(written)] }
      bytes.append(byte)
      bytes += part.dropFirst(2).utf8
    }
    return [String(written), String(decoding: bytes, as: UTF8.self)]
  }

  static func trimmed(_ text: Substring, of characters: String) -> String {
    String(text.trimming(while: characters.contains))
  }
}
