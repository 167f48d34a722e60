import OrreryBase
import OrreryLinux
import OrreryPlatform

/// A kind of file from which a run learns secrets when one of its programs opens it.
///
/// The path decides the kind, and the kind how much of the contents counts. The less the path says, the more a value
/// has to look like a secret, so that the data of tests stays readable.
package enum CredentialFile {
  /// A file such as `.env`.
  case variables
  /// A file whose name speaks of secrets, such as `credentials` or `api-token.txt`.
  case secret
  /// The settings of a tool, which lie in a hidden file or folder, as `.netrc` and `.git/config` do.
  case hiddenSettings
  /// The settings of the project, such as `config/database.yml`.
  case settings

  /// How much of a file is read.
  package static let mostBytes: Int = SecretValues.mostBytes

  /// More values than this make a file a list of words or the data of a test, and masking them all would be slow.
  private static let mostGuesses: Int = 50
  /// The endings of source code and templates, which are not searched, since `token = next()` is no secret.
  private static let code: Set<Substring> = [
    "py", "pyc", "pyi", "js", "cjs", "mjs", "jsx", "ts", "tsx", "map", "go", "rs", "rb", "erb",
    "java", "class", "jar", "kt", "scala",
    "php", "c", "h", "cc", "cpp", "cs", "swift", "ex", "exs", "erl", "pl", "pm", "lua", "so", "sql",
    "html", "md", "rst",
  ]
  /// The endings of settings and keys.
  private static let formats: Set<Substring> = [
    "json", "yml", "yaml", "toml", "ini", "cfg", "cnf", "conf", "config", "properties", "xml", "sh",
    "tfvars", "vars", "txt", "key", "pem",
  ]
  private static let secretWords: [String] = [
    "SECRET", "SECRETS", "CREDENTIAL", "CREDENTIALS", "CREDS", "PASSWORD", "PASSWORDS", "TOKEN",
    "APIKEY", "NETRC", "PGPASS",
  ]
  private static let secretFolders: [Substring] = ["secrets", ".secrets"]
  private static let packageFolders: [Substring] = [
    "node_modules", "site-packages", "dist-packages",
  ]
  private static let systemFolders: [String] = [
    "/usr/lib", "/usr/share", "/usr/local/lib", "/proc", "/sys", "/dev", "/orrery",
  ]
  /// How many folders above a file may be the hidden one, as in `.config/gh/hosts.yml`.
  private static let hiddenDepth: Int = 2

  /// Returns the kind of the file at an absolute path; nil for any other file.
  ///
  /// `workspace` is the folder of the user's project, if the node has one.
  package init?(at path: String, workspace: String?) {
    let parts: [Substring] = path.utf8.split(separator: UInt8(ascii: "/")).map(Substring.init)
    guard let name = parts.last else { return nil }
    let pieces: [Substring] = name.utf8.split(separator: UInt8(ascii: ".")).map(Substring.init)
    let ending: Substring? = pieces.dropFirst().last
    if ComposeVariables.isFile(named: String(name)) {
      self = .variables
      return
    }
    guard ending.map(Self.code.contains) != true,
      !parts.contains(where: Self.packageFolders.contains),
      !Self.systemFolders.contains(where: path.isPath)
    else { return nil }
    let words: [String] = SecretName.words(of: name)
    let folders: ArraySlice<Substring> = parts.dropLast().suffix(Self.hiddenDepth)
    let hasFormat: Bool = ending.map(Self.formats.contains) == true
    if words.contains(where: Self.secretWords.contains) || words.contains(["API", "KEY"])
      || folders.last.map(Self.secretFolders.contains) == true
    {
      self = .secret
    } else if pieces.first == "env" {
      self = .variables
    } else if name.hasPrefix(".")
      || (hasFormat || ending == nil) && folders.contains(where: { $0.hasPrefix(".") })
    {
      self = .hiddenSettings
    } else if hasFormat, workspace.map(path.isPath) == true {
      self = .settings
    } else {
      return nil
    }
  }

  /// Returns the secrets in the first bytes of such a file, whose last path component is `name`.
  package func secrets(in bytes: [UInt8], named name: String) -> [String] {
    let text: String = SecretValues.text(of: bytes)
    guard !text.utf8.contains(0) else { return [] }
    let named: [NamedSecret] = NamedSecret.all(inSettings: text)
    var found: [String] = named.map(\.value)
    switch self {
    case .variables:
      // Loaders differ in whether they expand references, so both forms count.
      var variables: ComposeVariables = ComposeVariables()
      found += variables.read(text: text).flatMap {
        SecretValues.of($0.text, named: $0.name, includingLong: false)
      }
    case .secret:
      found += Self.few(Self.unnamed(in: text)) + Self.positional(in: text, named: name)
    case .hiddenSettings: found += found.compactMap(Self.password(inBasic:))
    case .settings:
      found = Self.few(
        named.filter {
          $0.confidence == .certain
            ? SecretName.looksRandom($0.value) : !SecretValues.tokens(in: $0.value).isEmpty
        }
        .map(\.value))
    }
    return (found + Self.privateKey(in: text, named: name)).filter(SecretValues.canBeSecret)
  }

  private static func few(_ values: [String]) -> [String] {
    Set(values).count > mostGuesses ? [] : values
  }

  /// The only word of a file, or else those of its values that look random, whatever their names.
  private static func unnamed(in text: String) -> [String] {
    let words: [Substring] = text.split(whereSeparator: \.isWhitespace)
    if words.count == 1, !words[0].hasPrefix("{") { return [String(words[0])] }
    return text.split(whereSeparator: \.isNewline).flatMap { (line: Substring) -> [String] in
      let value: Substring = line.split(maxSplits: 1, whereSeparator: "=:".contains).last ?? ""
      return value.split(whereSeparator: " \t,\"'".contains).map(String.init)
    }.filter {
      SecretName.possible.admits($0) && $0.contains(where: \.isNumber)
        && $0.contains(where: \.isLetter)
    }
  }

  /// The password in the Base64 of `user:password`, as Git and Docker store a login.
  private static func password(inBasic value: String) -> String? {
    guard let data = Data(base64Encoded: value),
      let login = String(validating: data, as: UTF8.self),
      let colon = login.firstIndex(of: ":")
    else { return nil }
    return String(login[colon...].dropFirst())
  }

  /// The passwords of the two common formats that put no sign between a name and its value.
  private static func positional(in text: String, named name: String) -> [String] {
    if name.hasSuffix("netrc") {
      let words: [Substring] = text.split(whereSeparator: \.isWhitespace)
      return zip(words, words.dropFirst()).filter { $0.0 == "password" }.map {
        SecretValues.trimmed($0.1, of: "\"")
      }
    }
    guard name.contains("pgpass") else { return [] }
    // The fields are the host, the port, the database, the user and the password.
    return text.split(whereSeparator: \.isNewline).compactMap {
      $0.split(separator: ":", maxSplits: 4).dropFirst(4).first?.replacing(/\\(.)/) { $0.1 }
    }.map(String.init)
  }

  /// The lines of a private key in PEM, or the one line of a file such as `master.key`.
  private static func privateKey(in text: String, named name: String) -> [String] {
    guard name.hasSuffix(".key") || name.hasSuffix(".pem") || name.hasPrefix("id_") else {
      return []
    }
    let lines: [String] = text.split(whereSeparator: \.isNewline).map(String.init)
    guard lines.count > 1 else { return lines.filter(SecretName.looksRandom) }
    return lines.drop { !$0.hasSuffix("PRIVATE KEY-----") }.dropFirst().prefix {
      !$0.hasPrefix("-----")
    }
    .filter { $0.utf8.count >= SecretValues.long }
  }
}
