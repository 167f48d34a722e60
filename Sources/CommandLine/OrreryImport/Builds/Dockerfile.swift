import OrreryBase
import OrreryImages
import OrreryPlatform
import Terminal
import Text

/// What one stage of a Dockerfile says about how its program starts; no instruction is carried out.
struct Dockerfile {
  /// A file or folder of the build context, with the path that it has in the image.
  typealias Copy = (source: String, target: String)

  /// The image on which the stage is built, without the stages between.
  private(set) var base: String = ""
  private(set) var workdir: String = "/"
  private(set) var entrypoint: [String] = []
  private(set) var command: [String] = []
  private(set) var environment: [(name: String, text: String)] = []
  private(set) var copies: [Copy] = []
  /// Each `go build` of this and the earlier stages.
  private(set) var goBuilds: [GoProgram] = []
  /// Whether this stage itself has set `command`, which an `ENTRYPOINT` then leaves in place.
  private var hasOwnCommand: Bool = false

  /// Reads the stage `target`, or else the last; `context` is the absolute path of the build context.
  init(
    _ text: String, stage target: String?, arguments: [(name: String, text: String)],
    context: String
  ) {
    var (stages, name): ([(name: String, stage: Dockerfile)], String?) = ([], nil)
    var defaults: [(name: String, text: String)] = []
    for (verb, written) in Self.instructions(in: text) {
      let rest: String =
        ["CMD", "ENTRYPOINT", "RUN"].contains(verb)
        ? written : expanding(written, with: defaults + arguments)
      let words: [String] = Self.list(rest) ?? ShellWord.split(rest) ?? []
      if verb == "ARG" {
        defaults += Self.assignments(in: words)
      } else if verb != "FROM" {
        follow(verb, rest, words, in: context, after: stages)
      } else if name != nil, name == target?.lowercased() {
        return
      } else {
        stages.append((name ?? "", self))
        let operands: [String] = words.filter { !$0.hasPrefix("--") }
        begin(from: operands.first ?? "", after: stages)
        name = operands.count > 2 ? operands[2].lowercased() : "\(stages.count - 1)"
      }
    }
  }

  private init() {}

  private mutating func begin(from image: String, after stages: [(name: String, stage: Dockerfile)])
  {
    let (parent, builds): (Dockerfile?, [GoProgram]) = (
      stages.last { $0.name == image.lowercased() }?.stage, goBuilds
    )
    self = parent ?? Dockerfile()
    (base, goBuilds, hasOwnCommand) = (parent?.base ?? image, builds, false)
  }

  private mutating func follow(
    _ verb: String, _ rest: String, _ words: [String], in context: String,
    after stages: [(name: String, stage: Dockerfile)]
  ) {
    let program: [String] = Self.list(rest) ?? ["/bin/sh", "-c", rest]
    switch verb {
    case "WORKDIR": workdir = path(words.first ?? ".")
    case "CMD": (command, hasOwnCommand) = (program, true)
    case "ENTRYPOINT": (entrypoint, command) = (program, hasOwnCommand ? command : [])
    case "ENV" where words.first?.contains("=") == false:
      environment.append((words[0], words.dropFirst().joined(separator: " ")))
    case "ENV": environment += Self.assignments(in: words)
    case "COPY", "ADD": copy(words, from: context, after: stages)
    case "RUN": goBuilds += GoProgram.all(in: words, from: copies.source(of: workdir) ?? context)
    default: break
    }
  }

  private mutating func copy(
    _ words: [String], from context: String, after stages: [(name: String, stage: Dockerfile)]
  ) {
    let operands: [String] = words.filter { !$0.hasPrefix("--") }
    guard let written = operands.last else { return }
    let from: String? = words.first { $0.hasPrefix("--from=") }?.after("=")?.lowercased()
    let target: String = path(written)
    for operand in operands.dropLast() {
      let stage: Dockerfile? = stages.last { $0.name == from }?.stage
      // What an earlier stage has copied from the context comes along with the folder that holds it.
      copies += (stage?.copies ?? []).compactMap { copy in
        let folder: String = operand.normalizedPath
        return copy.target.hasPrefix(folder + "/")
          ? (copy.source, target + copy.target.dropFirst(folder.count)) : nil
      }
      let source: String? =
        from == nil
        ? "\(context)/\(operand)".normalizedPath
        : stage?.copies.source(of: operand.normalizedPath)
      guard let source, UserPath.isFile(source) || UserPath.isFolder(source) else { continue }
      let isIntoFolder: Bool =
        UserPath.isFile(source)
        && (written.hasSuffix("/") || written.hasSuffix(".") || operands.count > 2
          || target == workdir)
      copies.append(
        (source, isIntoFolder ? "\(target)/\(source.fileName)".normalizedPath : target))
    }
  }

  private func path(_ written: String) -> String {
    (written.hasPrefix("/") ? written : "\(workdir)/\(written)").normalizedPath
  }

  /// Replaces `$NAME`, `${NAME}` and `${NAME:-default}`; the last value of a name counts.
  private func expanding(_ text: String, with arguments: [(name: String, text: String)]) -> String {
    text.replacing(/\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\})/) { match in
      (arguments + environment).last { $0.name == match.1 ?? match.2 ?? "" }?.text
        ?? String(match.3 ?? "")
    }
  }

  /// The instructions with their continuation lines joined, and without comments and the bodies of here-documents.
  private static func instructions(in text: String) -> [(verb: String, rest: String)] {
    var (all, pending, delimiter): ([(verb: String, rest: String)], String, Substring?) = (
      [], "", nil
    )
    for line in text.split(whereSeparator: \.isNewline).map({ String($0).trimmed }) {
      guard delimiter == nil else {
        if line[...] == delimiter { delimiter = nil }
        continue
      }
      guard !line.hasPrefix("#"), !line.isEmpty else { continue }
      pending += line.hasSuffix("\\") ? line.dropLast() + " " : line
      guard !line.hasSuffix("\\") else { continue }
      let verb: Substring = pending.prefix { !$0.isWhitespace }
      all.append((verb.uppercased(), String(pending.dropFirst(verb.count)).trimmed))
      (delimiter, pending) = (pending.firstMatch(of: /<<-?["']?([A-Za-z_]\w*)/)?.1, "")
    }
    return all
  }

  /// The words of an instruction in the form of a JSON list; nil for the form of a shell.
  private static func list(_ rest: String) -> [String]? {
    guard rest.hasPrefix("[") else { return nil }
    return (try? JSON5Parser.parse(SourceText(bytes: Array(rest.utf8), file: "Dockerfile")))?
      .scalars
  }

  private static func assignments(in words: [String]) -> [(name: String, text: String)] {
    words.compactMap { word in word.before("=").map { ($0, String(word.dropFirst($0.count + 1))) } }
  }
}

extension [Dockerfile.Copy] {
  /// The existing file or folder of this machine that an absolute path of the image shows; the last copy counts.
  func source(of path: String) -> String? {
    reversed().lazy.filter {
      path == $0.target || path.hasPrefix($0.target == "/" ? "/" : $0.target + "/")
    }
    .map { ($0.source + "/" + path.dropFirst($0.target.count)).normalizedPath }
    .first { UserPath.isFile($0) || UserPath.isFolder($0) }
  }
}
