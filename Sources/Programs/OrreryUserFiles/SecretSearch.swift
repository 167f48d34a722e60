import OrreryBase
import OrreryImages
import OrreryLinux
import OrreryPlatform
import Terminal
import Text

/// Finds the secrets in a Compose file or workflow, and in the files from which its services take settings.
///
/// Each file is parsed first, so a secret is found as a service gets it, whatever quotes, escapes or aliases spell it.
struct SecretSearch {
  /// The most YAML files that are read, which ends a cycle whose paths keep growing through a symbolic link.
  private static let mostFiles: Int = 256
  /// The most texts into which one value of a workflow is expanded, since each expression multiplies them.
  private static let mostExpansions: Int = 256
  /// The most expressions that are replaced one after another, since variables may refer to each other.
  private static let mostExpressions: Int = 8

  private var found: [NamedSecret] = []
  /// Those of `.env` files and references differ between machines, and so must not shift the numbers of the others.
  private var local: [NamedSecret] = []
  private var visited: [String] = []
  /// The values for references in paths.
  private var variables: ComposeVariables = ComposeVariables()

  /// Nil if the file cannot be read.
  init?(from path: String) {
    guard MachinePath.isFile(path) else { return nil }
    read(project: path)
    // Compose merges such a file by itself.
    if let stem = path.wholeMatch(of: /((?:.*\/)?(?:docker-)?compose)\.ya?ml/)?.1 {
      for ending in ["yml", "yaml"] { read(project: "\(stem).override.\(ending)") }
    }
  }

  /// In an order that depends only on the files.
  var secrets: [NamedSecret] { found + local }

  private static func bytes(at path: String) -> [UInt8] {
    guard MachinePath.isFile(path), let data = FileManager.default.contents(atPath: path) else {
      return []
    }
    return Array(data)
  }

  /// Reads a YAML file, whose relative paths start in `home` if that is given, and else beside it.
  private mutating func read(project path: String, in home: String? = nil) {
    guard !visited.contains(path), visited.count < Self.mostFiles,
      let source = try? SourceText(bytes: Self.bytes(at: path), file: path), !source.text.isEmpty,
      let documents = try? YAMLParser.documents(in: source)
    else { return }
    visited.append(path)
    let folder: String = home ?? (path.folderPrefix.isEmpty ? "." : path.folderPrefix)
    read(variables: folder + "/.env")
    for document in documents {
      found +=
        Self.secrets(in: document, named: "") { $0 } + Self.secrets(ofExpressionsIn: document)
      let resolved: [NamedSecret] = Self.secrets(in: document, named: "", after: expanded)
      local += resolved
      for entry in document["include"]?.items ?? [] {
        for file in paths(in: entry["env_file"], from: folder) { read(variables: file) }
        let own: String? = paths(in: entry["project_directory"], from: folder).first
        for file in paths(in: entry, from: folder) { read(project: file, in: own) }
      }
      for (_, service) in document["services"]?.members ?? [] {
        read(filesOf: service, in: folder)
      }
    }
  }

  private mutating func read(filesOf service: YAMLNode, in folder: String) {
    for file in paths(in: service["extends"]?["file"], from: folder) { read(project: file) }
    for file in paths(in: service["env_file"], from: folder) { read(variables: file) }
    guard let build = service["build"] else { return }
    let context: String = paths(in: build["context"] ?? build, from: folder).first ?? folder
    let file: String =
      paths(in: build["dockerfile"], from: context).first ?? context + "/Dockerfile"
    found += Self.secrets(inScript: (try? FileText.decode(Self.bytes(at: file))) ?? "")
  }

  private mutating func read(variables path: String) {
    for (name, text) in variables.read(path) ?? [] {
      local += NamedSecret.all(in: text, named: name)
    }
  }

  /// The paths that a value names: itself, its items, or their key `path`.
  private func paths(in node: YAMLNode?, from folder: String) -> [String] {
    let entries: [YAMLNode] = (node?.items ?? []).flatMap { ($0["path"] ?? $0).items }
    return entries.compactMap(\.text).map { (written: String) -> String in
      let path: String = expanded(written)
      return path.hasPrefix("/") ? path : "\(folder)/\(path)"
    }
  }

  /// A text with the values of the shell, of the `.env` file or of its own defaults in place of its references.
  private func expanded(_ text: String) -> String {
    let names: [String] = ComposeVariables.names(in: text)
    let shell: ComposeVariables = ComposeVariables(inheriting: names)
    return (names.contains { shell[$0] != nil } ? shell : variables).expanding(text[...])
  }

  private static func secrets(
    in node: YAMLNode, named name: String, after change: (String) -> String
  ) -> [NamedSecret] {
    switch node.kind {
    case .null: return []
    case .scalar:
      let text: String = change(node.written.text)
      let isFile: Bool = name == "content" || text.contains(where: \.isNewline)
      return secrets(in: text, named: name)
        + (isFile ? NamedSecret.all(inSettings: text) + secrets(inScript: text) : [])
    case .list(let items):
      return items.flatMap { secrets(in: $0, named: name, after: change) }
        + secrets(ofOptionsIn: items.compactMap(\.text).map(change))
    case .mapping(let members):
      return members.flatMap { secrets(in: $0.value, named: $0.key, after: change) }
    }
  }

  /// Those that a workflow makes with `${{ env.NAME }}` or `${{ matrix.NAME }}`, for any value of a key `NAME`.
  private static func secrets(ofExpressionsIn document: YAMLNode) -> [NamedSecret] {
    let all: [(name: String, text: String)] = settings(in: document, named: "")
    let expression = /\$\{\{\s*(?:env|matrix)(?:\.[\w-]+)*?\.([\w-]+)\s*\}\}/
    let expanded = { (text: String) -> [String] in
      guard let match = text.firstMatch(of: expression) else { return [text] }
      let key: String = String(match.1)
      return all.filter { $0.name == key }.map { text.replacing(match.0, with: $0.text) }
    }
    var found: [NamedSecret] = []
    for (name, text) in all where text.has("${{") && !text.contains(where: \.isNewline) {
      var texts: [String] = [text]
      for _ in 0..<mostExpressions { texts = Array(texts.flatMap(expanded).prefix(mostExpansions)) }
      found += texts.flatMap { secrets(in: $0, named: name) }
    }
    return found
  }

  /// Each scalar with the nearest key above it.
  private static func settings(in node: YAMLNode, named name: String) -> [(
    name: String, text: String
  )] {
    if case .list(let items) = node.kind { return items.flatMap { settings(in: $0, named: name) } }
    if let text = node.text { return [(name, text)] }
    return node.members.flatMap { settings(in: $0.value, named: $0.key) }
  }

  /// Those of a text, which may be a value, an assignment or a command.
  private static func secrets(in text: String, named name: String) -> [NamedSecret] {
    var all: [NamedSecret] = []
    if let key = text.before("="), let value = text.after("="), !key.contains(where: \.isWhitespace)
    {
      all += NamedSecret.all(in: value, named: key)
    }
    all += NamedSecret.all(in: text, named: name)
    guard text.contains(where: \.isWhitespace), let words = ShellWord.split(text) else {
      return all
    }
    // A word may be a script for a shell; only a shorter one is followed, so the recursion ends.
    let parts: [String] = words.filter { $0.utf8.count < text.utf8.count }
    return all + secrets(ofOptionsIn: words) + parts.flatMap { secrets(in: $0, named: "") }
  }

  private static func secrets(ofOptionsIn words: [String]) -> [NamedSecret] {
    let values: [NamedSecret] = zip(words, words.dropFirst()).flatMap {
      (option: String, value: String) -> [NamedSecret] in
      option.hasPrefix("-") && !option.contains("=") && !value.hasPrefix("-")
        ? NamedSecret.all(in: value, named: option) : []
    }
    return values + NamedSecret.all(inCommand: words)
  }

  /// Those of a Dockerfile or a shell's script, in which a backslash continues a line.
  private static func secrets(inScript text: String) -> [NamedSecret] {
    let lines: [String] = text.split(whereSeparator: \.isNewline).map { String($0.withoutBlanks) }
    let joined: String = lines.filter { !$0.hasPrefix("#") }.joined(separator: "\n")
    return joined.replacing("\\\n", with: " ").split(separator: "\n").flatMap {
      (line: Substring) -> [NamedSecret] in
      let (verb, rest): (Substring, Substring) = line.pair(separators: "")
      // The form `CMD ["a", "b"]` is JSON, and so YAML too.
      if rest.hasPrefix("["),
        let list = try? YAMLParser.documents(in: SourceText("list: \(rest)", file: "")).first
      {
        return secrets(in: list, named: "") { $0 }
      }
      let words: [String] = ShellWord.split(String(rest)) ?? []
      guard verb.uppercased() == "ENV", let name = words.first, !name.contains("=") else {
        return secrets(in: String(line), named: "")
      }
      return NamedSecret.all(in: words.dropFirst().joined(separator: " "), named: name)
    }
  }
}
