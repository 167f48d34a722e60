/// What the name of a variable, option or setting says about its value, judged by the name's words.
///
/// A variable of the shell is judged by any part of its name (`SecretValues`). That would be too eager for commands and
/// settings, where `--keyword` and `author` are common, and where a false secret hides what the user needs to read.
package enum SecretName {
  /// The value is a secret whatever it looks like, as under `DB_PASSWORD` or `--api-key`.
  case certain
  /// The value is a secret if it looks like one, as under `STRIPE_KEY` or `--auth`.
  case possible

  /// A last word may also end in one of these, as `PGPASSWORD` does.
  private static let endings: [String] = [
    "PASSWORD", "PASSWD", "PASSPHRASE", "SECRET", "TOKEN", "APIKEY", "AUTHORIZATION", "REQUIREPASS",
  ]
  private static let abbreviations: [String] = ["PASS", "PW", "PWD"]
  private static let kindsOfKeys: [String] = ["API", "SECRET", "ACCESS", "PRIVATE"]
  private static let hints: [String] = [
    "KEY", "AUTH", "COOKIE", "CREDS", "CREDENTIAL", "CREDENTIALS",
  ]
  /// A name that ends in one of these says where a secret is.
  private static let places: [String] = ["FILE", "PATH", "DIR", "URL", "URI"]
  /// A name that begins with one of these is a limit or a switch, as `--no-password` is.
  private static let switches: [String] = ["MAX", "NO", "SKIP"]
  /// A shorter value is taken for a keyword, such as `basic`.
  private static let shortestRandom: Int = 8
  /// From this length on, a value of lower-case letters alone is no keyword either.
  private static let longPhrase: Int = 16

  /// Returns nil if the name does not suggest a secret.
  init?(_ name: some StringProtocol) {
    let words: [String] = Self.words(of: name)
    guard let last = words.last, words != ["PWD"], !Self.switches.contains(words[0]),
      !Self.places.contains(last),
      !SecretValues.settingWords.contains(last[...])
    else { return nil }
    let isMark = { (word: String) -> Bool in
      Self.abbreviations.contains(word) || Self.endings.contains(where: word.hasSuffix)
    }
    if isMark(last) && words != ["PASS"]
      || last == "KEY" && words.dropLast().suffix(1).contains(where: Self.kindsOfKeys.contains)
    {
      self = .certain
    } else if words.contains(where: { isMark($0) || Self.hints.contains($0) }) {
      self = .possible
    } else {
      return nil
    }
  }

  /// Whether a value under such a name is a secret.
  func admits(_ value: String) -> Bool {
    guard self != .certain, SecretValues.tokens(in: value).isEmpty else { return true }
    // `ldap.Backend2` and `created_at2` are names in a program.
    return Self.looksRandom(value) && !value.contains(".")
      && (!value.contains("_") || value.contains(where: \.isUppercase))
  }

  /// Whether a value looks chosen to be hard to guess, and not like a keyword, a sentence or a path.
  static func looksRandom(_ value: String) -> Bool {
    guard value.utf8.count >= shortestRandom, !value.contains(where: \.isWhitespace),
      !["/", "./", "../", "~/"].contains(where: value.hasPrefix)
    else { return false }
    return value.utf8.count >= longPhrase || value.contains(where: \.isNumber)
      || value.dropFirst().contains(where: \.isUppercase) && value.contains(where: \.isLowercase)
  }

  /// The words of a name in capitals, whether they are written as in `db_password`, `db.password` or `dbPassword`.
  package static func words(of name: some StringProtocol) -> [String] {
    let small: ClosedRange<UInt8> = UInt8(ascii: "a")...UInt8(ascii: "z")
    let capital: ClosedRange<UInt8> = UInt8(ascii: "A")...UInt8(ascii: "Z")
    var (spaced, previous): ([UInt8], UInt8) = ([], 0)
    for byte in name.utf8 {
      if capital.contains(byte), small.contains(previous) { spaced.append(0) }
      let upper: UInt8 = small.contains(byte) ? byte - small.lowerBound + capital.lowerBound : byte
      spaced.append(capital.contains(upper) ? upper : 0)
      previous = byte
    }
    return spaced.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
  }
}
