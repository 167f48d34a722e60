import OrreryBase
import OrreryCapture
import OrreryImages
import OrreryLinux
import OrreryPlatform
import Supervisor
import Synchronization
import Terminal
import Text

/// Finds the secrets in a test command, so that it is stored and printed with `${NAME}`.
struct CommandSecrets {
  /// A run of literal text in an argument, and the secret that follows it; the last run has none.
  private typealias Piece = (literal: String, secret: SecretVariable?)

  private static let known: Mutex<CommandSecrets> = Mutex(CommandSecrets(around: []))

  /// Those of the user's shell, of the current folder, and of the command that `adopt` was given.
  static var current: CommandSecrets { known.withLock { $0 } }

  /// Adds the secrets that a test command names itself, and passes them on to the processes of its runs.
  static func adopt(command: [String]) {
    let all: CommandSecrets = CommandSecrets(around: command)
    known.withLock { $0 = all }
    for secret in all.candidates.map(\.variable) where secret.isOfCommand {
      setenv(SecretVariable.carrier(of: secret.name), secret.value, 1)
    }
  }

  /// Throwaway passwords that are also words of test commands, as in `go test`; they count only after `=` or `:`.
  private static let commandWords: [String] = ["test", "tests", "pytest", "check"]

  /// Passwords that hide nothing; a command that has one stays as it is, so that its replay can be pasted.
  private static let throwaways: [String] =
    commandWords + [
      "postgres", "mysql", "redis", "root", "admin", "guest", "password", "secret", "example",
      "changeme",
    ]

  /// The longest first, so that a whole URL is preferred to its password.
  private let candidates: [(variable: SecretVariable, bytes: [UInt8], isWord: Bool)]

  private init(around command: [String]) {
    self.init(
      SecretVariable.all(inheriting: ServerEnvironment.portableNames, in: ".", command: command))
  }

  init(_ variables: [SecretVariable]) {
    // A short word such as `postgres` is mostly there by chance, and only the shell could put it back.
    candidates = variables.map { ($0, Array($0.value.utf8), Secrets.isWord($0.value)) }
      .filter {
        !$0.isWord || $0.variable.origin == nil
          || $0.variable.isOfCommand && !Self.throwaways.contains($0.variable.value)
      }
      .sorted { $0.bytes.count > $1.bytes.count }
  }

  /// Returns the secrets in some arguments, each once.
  func held(in words: [String]) -> [SecretVariable] {
    var seen: Set<String> = []
    return words.flatMap(pieces).compactMap(\.secret).filter { seen.insert($0.name).inserted }
  }

  /// Returns an argument as it is typed into a shell, which stops with a hint if it lacks a secret that is not its own.
  func typed(_ word: String) -> String {
    spelling(of: word, quoting: { ShellWord($0).description }) { secret in
      let hint: String? = secret.origin?.filter {
        $0.isLetter || $0.isNumber || " ._-".contains($0)
      }
      return secret.name + (hint.map { ":?set it to \($0)" } ?? "")
    }
  }

  /// Returns an argument for a script of `sh` that begins with the lines of `parameters`.
  func scripted(_ word: String) -> String {
    spelling(of: word, quoting: \.shellQuoted, naming: \.name)
  }

  /// Returns the lines with which a stored script takes the secrets in some words from its arguments, and those.
  func parameters(for words: [String]) -> (lines: String, arguments: [String]) {
    let secrets: [SecretVariable] = held(in: words)
    let lines: [String] = secrets.enumerated().map { "\($1.name)=${\($0 + 1)}\n" }
    return (lines.joined(), secrets.map(\.value))
  }

  /// Returns a scenario in which the clients' `command` and `env` refer to their secrets by name.
  func concealing(_ scenario: JSON5Value) -> JSON5Value {
    guard var clients = scenario[["clients"]] else { return scenario }
    let command: [String] = Self.texts(in: clients[["command"]]).map(\.text)
    let environment: [(key: String, text: String)] = Self.texts(in: clients[["env"]])
    // The servers' own passwords are in `env` too, and are often such words.
    let settings: CommandSecrets = CommandSecrets(candidates.filter { !$0.isWord }.map(\.variable))
    let secrets: [SecretVariable] = held(in: command) + settings.held(in: environment.map(\.text))
    let names: [String] = Set(secrets.map(\.name)).sorted()
    guard !names.isEmpty else { return scenario }
    clients = clients.setting("command", to: .list(command.map { stored($0, among: names) }))
    if let section = clients[["env"]] {
      let changed: JSON5Value = environment.reduce(section) {
        $0.setting($1.key, to: settings.stored($1.text, among: names))
      }
      clients = clients.setting("env", to: changed)
    }
    return scenario.setting(
      "clients", to: clients.setting("substitute", to: .list(names.map(JSON5Value.text))))
  }

  /// Returns a text with asterisks in place of the secrets, for the output of a native build.
  func masking(_ text: String) -> String {
    Secrets(candidates.map(\.variable.value)).withoutWords.masking(text)
  }

  /// Warns of a secret that a command holds only in an encoded form, such as Base64, for which no name can stand.
  func warnOfEncodedSecrets(in command: [String]) {
    let rest: String = command.flatMap(pieces).map(\.literal).joined(separator: " ")
    guard masking(rest) != rest else { return }
    StandardError.write(
      "warning: the command holds an encoded secret, which is stored and printed as it is\n"
        + "  export the encoded text as a variable with a name such as API_TOKEN\n")
  }

  private static func texts(in section: JSON5Value?) -> [(key: String, text: String)] {
    (section?.children ?? []).compactMap { key, value in
      if case .string(let text) = value.kind { (key, text) } else { nil }
    }
  }

  private func spelling(
    of word: String, quoting quote: (String) -> String, naming name: (SecretVariable) -> String
  ) -> String {
    guard !word.isEmpty else { return quote(word) }
    return pieces(of: word).map { literal, secret in
      (literal.isEmpty ? "" : quote(literal)) + (secret.map { "\"${\(name($0))}\"" } ?? "")
    }.joined()
  }

  /// Returns a text in the notation of `clients.substitute`, which doubles the dollar signs that are no references.
  private func stored(_ word: String, among names: [String]) -> JSON5Value {
    let parts: [String] = pieces(of: word).map { literal, secret in
      let escaped: String = literal.replacing(/(\$+)\{(\w+)\}/) {
        (names.contains(String($0.2)) ? $0.1 : "") + $0.0
      }
      guard let secret else { return escaped }
      return escaped + literal.reversed().prefix { $0 == "$" } + "${\(secret.name)}"
    }
    return .text(parts.joined())
  }

  private func pieces(of word: String) -> [Piece] {
    let bytes: [UInt8] = Array(word.utf8)
    var (found, start, offset): ([Piece], Int, Int) = ([], 0, 0)
    while offset < bytes.count {
      let place: Int? = candidates.firstIndex { candidate in
        bytes[offset...].starts(with: candidate.bytes)
          && (!candidate.isWord || Self.isPassword(candidate.variable.value, at: offset, in: bytes))
      }
      guard let place else {
        offset += 1
        continue
      }
      found.append(
        (String(decoding: bytes[start..<offset], as: UTF8.self), candidates[place].variable))
      offset += candidates[place].bytes.count
      start = offset
    }
    return found + [(String(decoding: bytes[start...], as: UTF8.self), nil)]
  }

  /// Whether a short word stands where a password can, and not within a name or a path; `-p` is MySQL's option.
  private static func isPassword(_ word: String, at offset: Int, in bytes: [UInt8]) -> Bool {
    let space: UInt8 = UInt8(ascii: " ")
    let before: [UInt8] = [space] + bytes[..<offset].suffix(" -p".utf8.count)
    let after: UInt8 = bytes.dropFirst(offset + word.utf8.count).first ?? space
    guard " \t\n'\"@;&|,)".utf8.contains(after) else { return false }
    let starts: [String] =
      ["=", ":"] + (commandWords.contains(word) ? [] : [" ", "\t", "\n", "'", "\"", " -p"])
    return starts.contains { before.reversed().starts(with: $0.utf8.reversed()) }
  }
}
