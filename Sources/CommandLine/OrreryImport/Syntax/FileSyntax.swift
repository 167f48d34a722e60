import OrreryBase
import OrreryUserFiles
import Text

/// The format of a configuration file such as `postgresql.conf`, with the parser that turns the file into a list of
/// names and values.
enum FileSyntax: Sendable {
  /// Java's properties: `name=value`, `name: value` or `name value`, continued by a backslash.
  case properties
  /// `name = value` with quotes and trailing comments, as in `postgresql.conf` and `rabbitmq.conf`.
  case conf
  /// YAML; nested keys are joined by dots, and a list counts as one setting.
  case yaml
  /// HOCON without substitutions or includes; nested keys are joined by dots, and a list counts as one setting.
  case hocon
  /// `name = value` below headings in brackets, which are no part of the names.
  case ini
  /// Environment variables, as in `.env`.
  case variables

  /// Guesses a configuration file's format from its name or content; returns nil if neither tells.
  init?(of file: SourceText) {
    let name: String = file.file.fileName.lowercased()
    let endings: [(ending: String, syntax: FileSyntax)] = [
      (".yml", .yaml), (".yaml", .yaml), (".properties", .properties), (".ini", .ini),
      (".env", .variables),
    ]
    if let known = endings.first(where: { name.hasSuffix($0.ending) }) {
      self = known.syntax
      return
    }
    let lines: [Substring] = SettingsLine.all(in: file).map(\.text)
    let variables: [String] = [
      "KAFKA_", "SPRING_", "POSTGRES", "RABBITMQ_", "CASSANDRA_", "export ",
    ]
    if lines.contains(where: {
      ["services:", "spring:"].contains($0) || $0.hasPrefix("apiVersion: ")
    }) {
      self = .yaml
    } else if name.hasPrefix(".env")
      || lines.contains(where: { variables.contains(where: $0.hasPrefix) })
    {
      self = .variables
    } else if lines.contains(where: { $0.hasPrefix("spring.") }) {
      self = .properties
    } else {
      return nil
    }
  }

  /// Parses a file into its settings, in the order in which they are written.
  func values(in file: SourceText) throws(ScenarioError) -> [ProductValue] {
    Array(try documents(in: file).joined())
  }

  /// Parses a configuration file into a list of settings for each of its documents, the parts that `---` separates in
  /// YAML.
  ///
  /// A file that begins with a brace is parsed as JSON, whatever its name.
  func documents(in file: SourceText) throws(ScenarioError) -> [[ProductValue]] {
    if Self.isJSON(file) {
      let root: JSON5Value = try JSON5Parser.parse(file)
      // Kafka Connect's REST API wraps the settings in `config`.
      return [Self.values(of: root[["config"]] ?? root, in: file)]
    }
    let lines: [SettingsLine] = SettingsLine.all(in: file)
    switch self {
    case .properties: return Self.properties(in: lines)
    case .conf: return [try Self.conf(in: lines)]
    case .yaml: return try YAMLParser.documents(in: file).map { $0.values() }
    case .hocon: return [Self.hocon(in: lines)]
    case .ini: return [Self.ini(in: lines)]
    case .variables: return [Self.variables(in: lines, of: file)]
    }
  }

  /// Whether a file begins as a JSON object does, and not as a Helm or Jinja template.
  static func isJSON(_ file: SourceText) -> Bool {
    let start: Substring = file.text.drop(while: \.isWhitespace)
    return start.hasPrefix("{") && !start.hasPrefix("{{") && !start.hasPrefix("{%")
  }

  /// Flattens a JSON object into settings: nested keys are joined by dots, and nulls are left out.
  static func values(of object: JSON5Value, in file: SourceText, below prefix: String = "")
    -> [ProductValue]
  {
    object.children.flatMap { key, value -> [ProductValue] in
      if case .null = value.kind { return [] }
      if case .object = value.kind { return values(of: value, in: file, below: prefix + key + ".") }
      let text: String =
        if case .string(let text) = value.kind { text } else { JSON5Writer.line(value) }
      return [ProductValue(name: prefix + key, text: text, span: value.span.located(in: file))]
    }
  }

  /// Parses the lines of a Java properties file into lists of settings; as in Spring, the comment `#---` begins a new
  /// list.
  private static func properties(in lines: [SettingsLine]) -> [[ProductValue]] {
    var documents: [[ProductValue]] = [[]]
    var rest: ArraySlice<SettingsLine> = lines[...]
    while let line = rest.popFirst() {
      if ["#---", "!---"].contains(line.content), line.indent == 0 { documents.append([]) }
      guard let first = line.content.first, first != "#", first != "!" else { continue }
      let (name, value) = line.text.pair(separators: "=:")
      var text: String = String(value)
      while text.reversed().prefix(while: { $0 == "\\" }).count % 2 == 1 {
        text.removeLast()
        text += rest.popFirst()?.content ?? ""
      }
      documents[documents.count - 1].append(line.value(value, named: String(name), meaning: text))
    }
    return documents
  }

  private static func conf(in lines: [SettingsLine]) throws(ScenarioError) -> [ProductValue] {
    var values: [ProductValue] = []
    for line in lines where !line.content.isEmpty && line.content.first != "#" {
      let (name, rest) = line.text.pair(separators: "=")
      guard let value = rest.scalar, name.first?.isLetter == true else {
        throw ScenarioError(
          in: line.file, at: line.span(of: line.content), "this line is not name = value",
          hint: "close the quote, or begin a comment with #")
      }
      values.append(line.value(value, named: name.lowercased(), meaning: String(value)))
    }
    return values
  }

  private static func ini(in lines: [SettingsLine]) -> [ProductValue] {
    lines.compactMap { line in
      guard let first = line.content.first, !"#;[".contains(first) else { return nil }
      let (name, rest) = line.text.pair(separators: "=:")
      let value: Substring = unquoted(rest) ?? rest.beforeComment(marks: "#;")
      return line.value(value, named: String(name), meaning: String(value))
    }
  }

  /// Parses a `.env` file, and gives each value the lines that it spans.
  private static func variables(in lines: [SettingsLine], of file: SourceText) -> [ProductValue] {
    var rest: ArraySlice<SettingsLine> = lines[...]
    return VariablesFile.entries(in: file.text).compactMap { entry in
      let written: Substring = entry.written
      rest = rest.drop { $0.text.endIndex < written.startIndex }
      guard let text = entry.text, let line = rest.first else { return nil }
      let start: Substring = written[..<min(written.endIndex, line.text.endIndex)]
      var value: ProductValue = line.value(start, named: entry.name, meaning: text)
      value.lines = Array(rest.prefix { $0.text.startIndex <= written.endIndex })
      return value
    }
  }

  private static func unquoted(_ text: Substring) -> Substring? {
    text.first == "'" || text.first == "\"" ? text.scalar : nil
  }

  private static func hocon(in lines: [SettingsLine]) -> [ProductValue] {
    var values: [ProductValue] = []
    var parents: [Substring] = []
    var openLists: Int = 0
    for line in lines {
      for (text, end) in hoconFields(in: line.text, openLists: &openLists) {
        let (key, rest) = text.pair(separators: "=:")
        let name: Substring = key.scalar ?? key
        if end == "{" {
          parents.append(name)
        } else if !name.isEmpty {
          let value: Substring = rest.scalar ?? rest
          let path: String = (parents + [name]).joined(separator: ".")
          values.append(line.value(value, named: path, meaning: String(value)))
        }
        if end == "}" { _ = parents.popLast() }
      }
    }
    return values
  }

  /// Splits a line of HOCON, up to its comment, into fields, each with the brace or comma that ends it.
  ///
  /// A list that spans several lines yields only its first line.
  private static func hoconFields(in text: Substring, openLists: inout Int)
    -> [(text: Substring, end: Character?)]
  {
    var fields: [(text: Substring, end: Character?)] = []
    var start: Substring.Index? = openLists == 0 ? text.startIndex : nil
    var rest: Substring = text
    while let next = rest.first, next != "#", !rest.hasPrefix("//") {
      if next == "\"" || rest.hasPrefix("${") {
        rest = rest.dropFirst().drop { $0 != (next == "$" ? "}" : next) }
      } else if next == "[" || next == "]" {
        openLists = max(0, openLists + (next == "[" ? 1 : -1))
      } else if openLists == 0, "{},".contains(next) {
        fields.append((text[(start ?? rest.startIndex)..<rest.startIndex], next))
        start = rest.index(after: rest.startIndex)
      }
      rest = rest.dropFirst()
    }
    return fields + (start.map { [(text[$0..<rest.startIndex], nil)] } ?? [])
  }
}
