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
  /// The files that `COPY` writes from here-documents.
  private(set) var inlineFiles: [(target: String, text: String)] = []
  /// Whether this stage itself has set `command`, which an `ENTRYPOINT` then leaves in place.
  private var hasOwnCommand: Bool = false
  private var shell: [String] = ["/bin/sh", "-c"]
  /// The build arguments that this stage has declared, with their values.
  private var arguments: [(name: String, text: String)] = []

  /// Reads the stage `target`, or else the last; `context` is the absolute path of the build context.
  init(
    _ text: String, stage target: String?, arguments given: [(name: String, text: String)],
    context: String
  ) {
    let lexer: DockerfileLexer = DockerfileLexer(text)
    var (stages, name): ([(name: String, stage: Dockerfile)], String?) = ([], nil)
    for instruction in lexer.instructions {
      // What precedes the first stage counts for each `FROM`, and for an `ARG` without a value.
      let global: Dockerfile = stages.first?.stage ?? self
      if instruction.verb == "ARG" {
        for word in lexer.words(in: instruction.rest) {
          let own: String = word.before("=") ?? word
          let usual: String? =
            word.after("=").map { lexer.value(of: $0, with: value) } ?? global.value(of: own)
          if let text = given.last(where: { $0.name == own })?.text ?? usual {
            arguments.append((own, text))
          }
        }
      } else if instruction.verb != "FROM" {
        follow(instruction, readBy: lexer, in: context, after: stages)
      } else if name != nil, name == target?.lowercased() {
        return
      } else {
        stages.append((name ?? "", self))
        let operands: [String] = lexer.words(in: instruction.rest).filter { !$0.hasPrefix("--") }
        begin(from: lexer.value(of: operands.first ?? "", with: global.value), after: stages)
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

  private func value(of name: String) -> String? {
    (arguments + environment).last { $0.name == name }?.text
  }

  private mutating func follow(
    _ instruction: DockerfileLexer.Instruction, readBy lexer: DockerfileLexer, in context: String,
    after stages: [(name: String, stage: Dockerfile)]
  ) {
    let (rest, before): (String, Dockerfile) = (instruction.rest, self)
    let expanded = { (word: String) -> String in lexer.value(of: word, with: before.value) }
    let words: [String] = lexer.words(in: rest)
    let program: [String] = Self.list(rest) ?? shell + [rest]
    switch instruction.verb {
    case "WORKDIR": workdir = path(expanded(rest))
    case "SHELL": shell = Self.list(rest) ?? shell
    case "CMD": (command, hasOwnCommand) = (program, true)
    case "ENTRYPOINT": (entrypoint, command) = (program, hasOwnCommand ? command : [])
    case "ENV" where words.first?.contains("=") == false:
      environment.append(
        (expanded(words[0]), expanded(String(rest.dropFirst(words[0].count)).trimmed)))
    case "ENV":
      environment += words.compactMap { word in
        word.before("=").map { (expanded($0), expanded(word.after("=") ?? "")) }
      }
    case "COPY", "ADD":
      let options: [String] = words.prefix { $0.hasPrefix("--") }
      let list: [String]? = Self.list(words.dropFirst(options.count).joined(separator: " "))
      let all: [String] = (list.map { options + $0 } ?? words).map(expanded)
      copy(all, from: context, after: stages)
      for (name, text, expands) in instruction.documents {
        let target: String = path(
          all.last.map { $0.hasSuffix("/") || $0 == "." ? "\($0)/\(name)" : $0 } ?? name)
        inlineFiles.append(
          (target, expands ? lexer.value(of: text, with: before.value, isDocument: true) : text))
      }
    case "RUN":
      goBuilds += GoProgram.all(
        in: Self.list(rest) ?? words.map(expanded), from: copies.source(of: workdir) ?? context)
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
    let sources: [String] = operands.dropLast().flatMap {
      from == nil ? Self.matches(of: $0, in: context) : [$0]
    }
    for operand in sources {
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
        && (written.hasSuffix("/") || written.hasSuffix(".") || sources != [operands[0]]
          || target == workdir)
      copies.append(
        (source, isIntoFolder ? "\(target)/\(source.fileName)".normalizedPath : target))
    }
  }

  private func path(_ written: String) -> String {
    (written.hasPrefix("/") ? written : "\(workdir)/\(written)").normalizedPath
  }

  /// The paths in the build context that a source with wildcards stands for.
  private static func matches(of pattern: String, in context: String) -> [String] {
    guard pattern.contains(where: "*?[".contains) else { return [pattern] }
    return pattern.split(separator: "/").reduce(["."]) { folders, part in
      folders.flatMap { folder -> [String] in
        let names: [String] =
          (try? FileManager.default.contentsOfDirectory(atPath: "\(context)/\(folder)")) ?? []
        return (part == "." ? ["."] : names.sorted().filter { fnmatch(String(part), $0, 0) == 0 })
          .map { "\(folder)/\($0)" }
      }
    }
  }

  /// The words of an instruction in the form of a JSON list; nil for the form of a shell.
  private static func list(_ rest: String) -> [String]? {
    guard rest.hasPrefix("[") else { return nil }
    return (try? JSON5Parser.parse(SourceText(bytes: Array(rest.utf8), file: "Dockerfile")))?
      .scalars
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
