package import Text

/// Reads YAML's block and flow styles, documents, anchors and merge keys.
///
/// It accepts more than YAML does, since Flink's old `flink-conf.yaml` and templates only resemble it. In a mapping, a
/// line without a key counts as a name and a value, so that it can be reported to the user and is not silently dropped.
package struct YAMLParser {
  private typealias Member = (key: String, value: YAMLNode)

  /// The most nodes in a value with its aliases expanded, which stops a small file from taking all memory.
  private static let mostNodes: Int = 200_000
  /// The deepest nesting of values, which keeps the recursive parser from overflowing the stack.
  private static let mostDepth: Int = 48

  let lines: [SettingsLine]
  private(set) var row: Int = 0
  /// The part of the current line that is not yet parsed, without blanks at its ends.
  var rest: Substring
  private var anchors: [Substring: YAMLNode] = [:]
  private var depth: Int = 0
  /// The character with which the file is indented, a space or a tab, taken from its first indented key; nil until
  /// then.
  private var blank: Character?

  package static func documents(in file: SourceText) throws(ScenarioError) -> [YAMLNode] {
    let lines: [SettingsLine] = SettingsLine.all(in: file)
    var parser: YAMLParser = YAMLParser(lines: lines, rest: lines[0].content)
    var documents: [YAMLNode] = []
    while true {
      parser.skipBlanks()
      guard parser.row < lines.count else { return documents }
      if parser.isAtEnd || parser.rest.hasPrefix("%") {
        parser.nextLine()
      } else if parser.isItem || parser.rest.hasPrefix("{") && !parser.isTemplate {
        documents.append(try parser.node(below: -1))
      } else {
        documents.append(try parser.mapping(below: -1))
      }
    }
  }

  /// The current line, or the last line once the whole file is parsed.
  var line: SettingsLine { lines[min(row, lines.count - 1)] }
  /// The unparsed rest of the current line, without its comment, together with its position in the file for error
  /// messages.
  var here: WrittenText { line.written(rest, meaning: String(rest.beforeComment())) }
  var column: Int { line.text.distance(from: line.text.startIndex, to: rest.startIndex) }
  var isTemplate: Bool { rest.hasPrefix("{{") || rest.hasPrefix("{%") }
  private var isItem: Bool { begins(with: "-") }

  /// Whether the parser is at the end of the file, or at a `---` or `...` that ends a document.
  var isAtEnd: Bool {
    row >= lines.count || (begins(with: "---") || begins(with: "...")) && column == 0
  }

  private func begins(with word: String) -> Bool {
    rest.hasPrefix(word) && rest.dropFirst(word.count).first?.isWhitespace != false
  }

  mutating func nextLine() {
    row += 1
    rest = row < lines.count ? line.content : line.text.suffix(0)
  }

  mutating func skipBlanks() {
    rest = rest.withoutBlanks
    while row < lines.count, rest.isEmpty || rest.first == "#" { nextLine() }
  }

  /// The key at the current position and the text after its colon; nil if no key comes next.
  var key: (name: String, rest: Substring)? {
    guard let first = rest.first, !"{|>".contains(first) else { return nil }
    let isQuoted: Bool = first == "'" || first == "\""
    guard let name = isQuoted ? rest.scalar : rest.beforeComment() else { return nil }
    let tail: Substring = isQuoted ? rest[name.endIndex...].dropFirst().withoutBlanks : name
    let colon: Substring.Index? = tail.indices.first {
      tail[$0] == ":" && tail[$0...].dropFirst().first?.isWhitespace != false
    }
    guard let colon, !isQuoted || colon == tail.startIndex else { return nil }
    let written: Substring = isQuoted ? name : tail[..<colon].withoutBlanks
    guard first != "[" || written.last == "]" else { return nil }
    let meaning: String? = isQuoted ? YAMLEscape.meaning(of: written, between: first) : nil
    return (meaning ?? String(written), rest[colon...].dropFirst().withoutBlanks)
  }

  /// Parses the value that begins at the current position, or on a later line that is indented more than `parent`.
  private mutating func node(below parent: Int, isAfterKey: Bool = false) throws(ScenarioError)
    -> YAMLNode
  {
    let (start, firstRow): (WrittenText, Int) = (here, row)
    var (anchor, tag): (Substring?, Substring?) = (nil, nil)
    var isThere: Bool = true
    while isThere, rest.isEmpty || "&!#".contains(rest.first ?? " ") {
      let word: Substring = rest.first == "#" ? rest.prefix(0) : rest.prefix { !$0.isWhitespace }
      if word.first == "&" { anchor = word.dropFirst() }
      if word.first == "!" { tag = word }
      rest = rest[word.endIndex...]
      skipBlanks()
      isThere =
        !isAtEnd && (row == firstRow || column > parent || isAfterKey && isItem && column == parent)
    }
    // `on-profile: !test` is a tag for YAML, and must not pass for a document without a condition.
    let isText: Bool = tag.map { $0 != "!reset" && !$0.hasPrefix("!!") } ?? false
    let result: YAMLNode =
      isThere
      ? try content(below: parent, isInline: isAfterKey && row == firstRow)
      : YAMLNode(isText ? .scalar : .null, at: start)
    if let anchor { anchors[anchor] = result }
    return result
  }

  private mutating func content(below parent: Int, isInline: Bool) throws(ScenarioError) -> YAMLNode
  {
    try descend()
    defer { depth -= 1 }
    if !isInline, isItem { return try list() }
    if !isInline, key != nil || isTemplate { return try mapping(below: parent) }
    if rest.first == "|" || rest.first == ">" { return blockScalar(below: parent) }
    guard "'\"[{".contains(rest.first ?? " ") && !isTemplate || alias != nil else {
      return plainScalar(below: parent)
    }
    let result: YAMLNode = try flowNode()
    nextLine()
    return result
  }

  private mutating func list() throws(ScenarioError) -> YAMLNode {
    let (start, indent): (WrittenText, Int) = (here, column)
    var items: [YAMLNode] = []
    while !isAtEnd, isItem || isTemplate, column == indent {
      rest = isItem ? rest.dropFirst().withoutBlanks : rest
      items.append(try node(below: indent - (isTemplate && column == indent ? 1 : 0)))
      skipBlanks()
    }
    return try checked(YAMLNode(.list(items), at: start))
  }

  private mutating func mapping(below parent: Int) throws(ScenarioError) -> YAMLNode {
    let start: WrittenText = here
    var members: [Member] = []
    while !isAtEnd, column > parent {
      if let key {
        try checkIndentation()
        let indent: Int = column
        rest = key.rest
        members.append((key.name, try node(below: indent, isAfterKey: true)))
      } else {
        let (name, text) = rest.beforeComment().pair(separators: ":=")
        let value: WrittenText = line.written(text, meaning: String(text.scalar ?? text))
        if !isTemplate { members.append((String(name), YAMLNode(.scalar, at: value))) }
        nextLine()
      }
      skipBlanks()
    }
    return try merging(members, at: start)
  }

  /// Builds a mapping and resolves its merge keys (`<<`): own keys win over merged ones, and earlier aliases over later
  /// ones.
  private func merging(_ members: [Member], at start: WrittenText) throws(ScenarioError)
    -> YAMLNode
  {
    let own: [Member] = members.filter { $0.key != "<<" }
    var seen: Set<String> = Set(own.map(\.key))
    let merged: [Member] = members.filter { $0.key == "<<" }.flatMap(\.value.items)
      .flatMap(\.members).filter { seen.insert($0.key).inserted }
    return try checked(YAMLNode(.mapping(merged + own), at: start))
  }

  /// Refuses a file that is indented with both tabs and spaces, since its nesting would be ambiguous.
  private mutating func checkIndentation() throws(ScenarioError) {
    let indentation: Substring = line.text.prefix(while: \.isWhitespace)
    blank = blank ?? indentation.first
    guard indentation.contains(where: { ($0 == "\t") != (blank == "\t") }) else { return }
    throw failure("this file is indented by both tabs and spaces; YAML takes only spaces", at: here)
  }

  private mutating func descend() throws(ScenarioError) {
    depth += 1
    if depth > Self.mostDepth { throw failure("this is nested too deeply", at: here) }
  }

  private func checked(_ node: YAMLNode) throws(ScenarioError) -> YAMLNode {
    if node.extent.count <= Self.mostNodes, node.extent.depth <= Self.mostDepth { return node }
    throw failure("this has too many values, with those of its aliases", at: node.written)
  }

  func failure(_ message: String, at place: WrittenText) -> ScenarioError {
    ScenarioError(in: line.file, at: place.span, message)
  }
}

/// Parses YAML's flow style, which writes lists as `[a, b]` and mappings as `{a: b}`.
extension YAMLParser {
  /// The node that an alias at the current position names, and the text after it.
  ///
  /// A star without a matching anchor is plain text, as in `hosts: *`.
  private var alias: (node: YAMLNode, rest: Substring)? {
    guard rest.first == "*" else { return nil }
    let name: Substring = rest.dropFirst().prefix { !$0.isWhitespace && !",]}".contains($0) }
    return anchors[name].map { ($0, rest[name.endIndex...]) }
  }

  private mutating func flowNode() throws(ScenarioError) -> YAMLNode {
    try descend()
    defer { depth -= 1 }
    skipBlanks()
    if let alias {
      rest = alias.rest
      return alias.node
    }
    switch rest.first {
    case "'", "\"": return try quotedScalar()
    case "[": return try flowCollection(until: "]")
    case "{" where !isTemplate: return try flowCollection(until: "}")
    case "&", "!":
      let word: Substring = rest.prefix { !$0.isWhitespace }
      rest = rest[word.endIndex...]
      let result: YAMLNode = try flowNode()
      if word.first == "&" { anchors[word.dropFirst()] = result }
      return result
    default: return flowScalar()
    }
  }

  private mutating func flowCollection(until end: Character) throws(ScenarioError) -> YAMLNode {
    let start: WrittenText = here
    var (items, members): ([YAMLNode], [Member]) = ([], [])
    rest = rest.dropFirst()
    while true {
      skipBlanks()
      guard !isAtEnd, let next = rest.first, next == end || !"]}".contains(next) else {
        throw failure("this bracket is not closed by \(end)", at: start)
      }
      if next == end || next == "," {
        rest = rest.dropFirst()
        if next == end { break }
        continue
      }
      let item: YAMLNode = try flowNode()
      skipBlanks()
      guard rest.first == ":" else {
        items.append(item)
        members.append((item.written.text, YAMLNode(.null, at: item.written)))
        continue
      }
      rest = rest.dropFirst()
      let member: Member = (item.written.text, try flowNode())
      items.append(YAMLNode(.mapping([member]), at: item.written))
      members.append(member)
    }
    return end == "]"
      ? try checked(YAMLNode(.list(items), at: start)) : try merging(members, at: start)
  }
}
