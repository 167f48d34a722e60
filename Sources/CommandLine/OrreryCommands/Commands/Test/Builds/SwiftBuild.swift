import OrreryBase
import OrreryLinux
import OrreryPlatform
import OrreryRunners
import Terminal

/// `swift test`, which builds natively; a run starts each test program once for XCTest and once for Swift Testing.
enum SwiftBuild {
  private struct TestProgram {
    /// The line of the script that makes this the program which its functions start.
    let choice: String
    /// The names of all its tests of XCTest; none if that library is disabled.
    let tests: [String]
  }

  /// By default `--parallel` starts as many processes as there are processors, and a node has one.
  private static let workers: String = "8"
  /// The files that replace SwiftPM's entry point with one that runs only XCTest.
  private static let entryPoints: [String] = ["Tests/XCTMain.swift", "Tests/LinuxMain.swift"]
  /// The function in which SwiftPM 6.3 itself crashes now and then, whatever the package.
  private static let placeOfCrash: String = "_dispatch_event_loop_drain"

  /// Whether a command is a `swift test` that runs tests.
  static func accepts(_ words: [String]) -> Bool {
    words.dropFirst().first == "test" && SwiftTestOptions(Array(words.dropFirst(2))).runsTests
  }

  static func command(
    for words: [String], with environment: EnvironmentChange, in context: CommandContext
  ) throws(CommandFailure)
    -> [String]
  {
    let options: SwiftTestOptions = SwiftTestOptions(Array(words.dropFirst(2)))
    let build: [String] = [words[0], "build"] + options.ofBuild
    if !options.has("--skip-build") {
      NativeBuild.announce("building the tests with swift", in: context)
      try output(of: build + ["--build-tests"], with: environment)
    }
    let products: String =
      try output(of: build + ["--show-bin-path"], with: environment).last ?? ""
    let paths: [String] =
      try SwiftPackage.described(by: words[0], options: options, with: environment)
      .testPrograms(in: products, of: options.all("--test-product").last)
    let package: String = MachinePath.absolute(options.all("--package-path").last ?? "")
    let starts: [String] = paths.compactMap { RecordedTests.spelling(of: $0) }
    guard let place = RecordedTests.spelling(of: package), starts.count == paths.count else {
      throw CommandFailure(
        badInput: "\(Program.name) test: a run cannot see \(package) or \(products)\n"
          + "  start the command in a folder above both\n")
    }
    var programs: [TestProgram] = []
    for (path, start) in zip(paths, starts) {
      let tests: [String] =
        options.isEnabled("xctest") ?? true ? try listedTests(of: path, with: environment) : []
      programs.append(TestProgram(choice: "program=\(start)", tests: tests))
    }
    let folder: BuildFolder = try BuildFolder(of: words, named: "swift")
    defer { FileTree.remove(folder.scratch) }
    // The programs stay in place, since they find their libraries and resources beside themselves.
    let calls: [String] = try steps(for: programs, in: package, options: options, folder: folder)
    let opening: [String] = ["top=$PWD", "cd \(place) || exit", SwiftTestScript.functions]
    let lines: [String] = opening + calls + [#"exit "$code""#, ""]
    let (head, secrets): (String, [String]) = CommandSecrets.current.parameters(
      for: options.ofSwiftTesting)
    try OutputFile.write(head + lines.joined(separator: "\n"), to: folder.draft + "/run")
    try folder.publish()
    return ["sh", folder.path + "/run"] + secrets
  }

  /// The lines that a command of SwiftPM prints; it is tried again after a crash of SwiftPM's own.
  @discardableResult
  static func output(of words: [String], with environment: EnvironmentChange)
    throws(CommandFailure) -> [String]
  {
    try NativeBuild.run(words, with: environment) {
      $0.hasPrefix("[")
    } retryingAfter: {
      $0.contains(placeOfCrash)
    }
  }

  /// The names of a program's tests of XCTest.
  private static func listedTests(of path: String, with environment: EnvironmentChange)
    throws(CommandFailure) -> [String]
  {
    try NativeBuild.run([path, "--list-tests"], with: environment).filter {
      $0.contains("/") && !$0.contains(" ")
    }
  }

  /// The calls of the script's functions; as under SwiftPM, XCTest runs in all programs before Swift Testing does.
  private static func steps(
    for programs: [TestProgram], in package: String, options: SwiftTestOptions, folder: BuildFolder
  ) throws(CommandFailure) -> [String] {
    var lines: [String] = []
    for (index, program) in programs.enumerated() {
      let tests: [String] = try selected(from: program.tests, by: options)
      guard !tests.isEmpty else { continue }
      lines.append(program.choice)
      if options.isParallel {
        let file: String = "tests-\(index + 1)"
        try OutputFile.write(tests.joined(separator: "\n") + "\n", to: "\(folder.draft)/\(file)")
        let count: String = (options.all("--num-workers").last ?? workers).shellQuoted
        lines.append("xctest_each \(count) \(RecordedTests.spelling(of: file, in: folder))")
      } else {
        let names: String = tests.joined(separator: ",").shellQuoted
        lines.append(tests.count == program.tests.count ? "xctest" : "xctest \(names)")
      }
    }
    let hasEntryPoint: Bool = entryPoints.contains {
      FileTree.modificationTime(of: "\(package)/\($0)") != nil
    }
    if options.isEnabled("swift-testing") ?? !hasEntryPoint {
      let arguments: [String] = options.ofSwiftTesting.map(CommandSecrets.current.scripted)
      let call: String = (["swift_testing"] + arguments).joined(separator: " ")
      for program in programs { lines += [program.choice, call] }
    }
    // An empty name selects nothing, so XCTest reports that it has run no test.
    return lines.isEmpty ? [programs[0].choice, "xctest ''"] : lines
  }

  /// The tests of XCTest that some `--filter` matches and no `--skip`.
  private static func selected(from tests: [String], by options: SwiftTestOptions)
    throws(CommandFailure) -> [String]
  {
    let filters: [Regex<AnyRegexOutput>] = try options.all("--filter").map(pattern)
    let skips: [Regex<AnyRegexOutput>] = try options.all("--skip").map(pattern)
    let specifier: String? = options.all("-s", "--specifier").last
    return tests.filter { test in
      (filters.isEmpty || filters.contains { test.contains($0) })
        && !skips.contains { test.contains($0) } && specifier ?? test == test
    }
  }

  private static func pattern(_ text: String) throws(CommandFailure) -> Regex<AnyRegexOutput> {
    guard let regex = try? Regex(text) else {
      throw CommandFailure(
        "\(Program.name) test: \(text) is no regular expression\n"
          + "  in --filter and --skip, put a backslash before a literal bracket\n", code: .usage)
    }
    // By default a dot between letters does not end a word, as it does for SwiftPM.
    return regex.wordBoundaryKind(.simple)
  }
}
