import Terminal
import OrreryLinux
import OrreryPlatform
import OrreryRunners
import Text

/// `go test`, which builds natively and hands each package's test program to `-exec`.
enum GoBuild {
  /// By default as many tests run in parallel as there are processors, and a node has one.
  private static let parallelTests: Int = 8
  /// Texts of a program with Ginkgo 2, which exits if it gets `-test.parallel`, or a `-test.count` other than 1.
  ///
  /// A fork may have only the second.
  private static let marksOfGinkgo: [String] = ["onsi/ginkgo/v2", "Use of go test -parallel"]
  /// How many packages `go test` runs at a time on a machine with as many processors.
  private static let usualLanes: Int = 8

  /// Where the options of `go test` may begin, which is after `-C`; nil for any other command.
  static func start(in words: [String]) -> Int? {
    let skipFolder = { (place: Int) -> Int in
      guard place < words.count else { return place }
      return place + (words[place] == "-C" ? 2 : words[place].hasPrefix("-C=") ? 1 : 0)
    }
    let verb: Int = skipFolder(1)
    guard verb < words.count, words[verb] == "test" else { return nil }
    return min(skipFolder(verb + 1), words.count)
  }

  static func command(
    for words: [String], from start: Int, with environment: EnvironmentChange,
    in context: CommandContext
  )
    throws(CommandFailure) -> [String]
  {
    let own: ArraySlice<String> = words[start...].prefix {
      !["-args", "--args", "--"].contains($0)
    }
    // The last -exec counts, so the user's would run the tests natively.
    if own.contains(where: { isOption($0, "exec") }) {
      throw CommandFailure(
        "\(Program.name) test: go test cannot have -exec here, since \(Program.name) starts the tests\n",
        code: .usage)
    }
    // With -json the compiler's errors may be JSON too.
    let rest: [String] = own.filter { !isOption($0, "json") } + words[own.endIndex...]
    NativeBuild.announce("building the tests with go", in: context)
    return try RecordedTests.command(
      for: words, named: "go", with: environment, lanes: lanes(for: own, with: environment)
    ) {
      (recorder: String) throws(CommandFailure) in
      let path: String = MachinePath.absolute(recorder)
      let quote: String = path.contains("'") ? "\"" : "'"
      // Go caches no result of a test that -exec starts. Its "ok" only means that the recorder has run.
      try NativeBuild.run(
        Array(words[..<start]) + ["-exec", quote + path + quote] + rest, with: environment
      ) {
        $0.hasPrefix("ok  \t") || $0.hasPrefix("?   \t") || $0 == "FAIL"
      }
    } adjusting: { (launch: inout RecordedTests.Launch) -> PlannedArguments in
      launch.variables = []
      launch.suite = importPath(of: launch.folder) ?? RecordedTests.name(of: launch)
      launch.arguments.removeAll { $0.hasPrefix("-test.v=") || isTemporary($0) }
      let hasGinkgo: Bool = marksOfGinkgo.contains { launch.mentions($0) }
      allowParallelTests(in: &launch, besideGinkgo: hasGinkgo, with: environment)
      launch.arguments.insert("-test.v=true", at: 0)
      return PlannedArguments(
        ofGo: launch.arguments, canShuffle: launch.mentions(PlannedArguments.markOfGo),
        canRepeat: !hasGinkgo, spell: CommandSecrets.current.scripted)
    }
  }

  /// Lets tests run in parallel, as they do natively, since they may wait for each other.
  private static func allowParallelTests(
    in launch: inout RecordedTests.Launch, besideGinkgo hasGinkgo: Bool,
    with environment: EnvironmentChange
  ) {
    if !hasGinkgo {
      launch.arguments.insert("-test.parallel=\(parallelTests)", at: 0)
    } else if environment.value(of: "GOMAXPROCS") == nil, hasParallelTests(in: launch.folder) {
      // This is the option's default. It also changes Go's scheduler, so only a package that needs it gets it.
      launch.variables.append("GOMAXPROCS=\(parallelTests)")
    }
  }

  /// Whether a test in a folder calls `t.Parallel`; the program cannot tell, since it has uncalled methods too.
  private static func hasParallelTests(in folder: String) -> Bool {
    FileTree.names(in: folder).contains { (name: String) -> Bool in
      guard name.hasSuffix("_test.go") else { return false }
      let source: Data? = FileManager.default.contents(atPath: "\(folder)/\(name)")
      return source?.contains(text: ".Parallel()") == true
    }
  }

  /// How many test programs may run at a time: as many as `-p` says, in the options or in `GOFLAGS`.
  private static func lanes(for options: ArraySlice<String>, with environment: EnvironmentChange)
    -> Int
  {
    let flags: String =
      environment.value(of: "GOFLAGS") ?? StoredVariables.value(of: "GOFLAGS") ?? ""
    let words: [String] = flags.split(separator: " ").map(String.init) + options
    let limits: [Int] = zip(words, words.dropFirst() + [""]).compactMap { word, next in
      isOption(word, "p") ? Int(word.after("=") ?? next) : nil
    }
    return limits.last ?? usualLanes
  }

  /// The name by which `go test` reports the package in a folder; nil if no `go.mod` lies in or above the folder.
  private static func importPath(of folder: String) -> String? {
    let parts: [Substring] = folder.split(separator: "/")
    for depth in (0...parts.count).reversed() {
      let path: String = "/" + (parts[..<depth] + ["go.mod"]).joined(separator: "/")
      guard let bytes = FileManager.default.contents(atPath: path) else { continue }
      let lines: [[Substring]] = String(decoding: bytes, as: UTF8.self).split(
        whereSeparator: \.isNewline
      )
      .map { $0.split(whereSeparator: " \t\"".contains) }
      return lines.first { $0.count > 1 && $0[0] == "module" }
        .map { ([$0[1]] + parts[depth...]).joined(separator: "/") }
    }
    return nil
  }

  private static func isOption(_ word: String, _ name: String) -> Bool {
    word.hasPrefix("-") && word.drop { $0 == "-" }.prefix { $0 != "=" } == name
  }

  /// Whether it names the folder of one build, such as /tmp/go-build123.
  private static func isTemporary(_ argument: String) -> Bool {
    argument.split(separator: "/").contains {
      $0.hasPrefix("go-build") && $0.last?.isNumber == true
    }
  }
}
