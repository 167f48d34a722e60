import OrreryLinux
import OrreryPlatform
import OrreryRunners
import Terminal

/// `swift test`, which builds natively; a run starts the test program once for XCTest and once for Swift Testing.
enum SwiftBuild {
  /// By default `--parallel` starts as many processes as there are processors, and a node has one.
  private static let workers: String = "8"
  /// The files that replace SwiftPM's entry point with one that runs only XCTest.
  private static let entryPoints: [String] = ["Tests/XCTMain.swift", "Tests/LinuxMain.swift"]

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
      try NativeBuild.run(build + ["--build-tests"], with: environment) { $0.hasPrefix("[") }
    }
    let products: String =
      try NativeBuild.run(build + ["--show-bin-path"], with: environment).last ?? ""
    let program: String = try program(in: products, named: options.all("--test-product").last)
    let package: String = MachinePath.absolute(options.all("--package-path").last ?? "")
    guard let place = RecordedTests.spelling(of: package),
      let start = RecordedTests.spelling(of: program)
    else {
      throw CommandFailure(
        badInput: "\(Program.name) test: a run cannot see \(package) or \(products)\n"
          + "  start the command in a folder above both\n")
    }
    let listing: [String] =
      options.isEnabled("xctest") ?? true
      ? try NativeBuild.run([program, "--list-tests"], with: environment) : []
    let tests: [String] = listing.filter { $0.contains("/") && !$0.contains(" ") }
    let folder: BuildFolder = try BuildFolder(of: words, named: "swift")
    defer { FileTree.remove(folder.scratch) }
    // The program stays in place, since it finds its resources beside itself.
    let lines: [String] =
      ["top=$PWD", "program=\(start)", "cd \(place) || exit", SwiftTestScript.functions]
      + (try steps(for: tests, in: package, options: options, folder: folder))
      + [#"exit "$code""#, ""]
    let (head, secrets): (String, [String]) = CommandSecrets.current.parameters(
      for: options.ofSwiftTesting)
    try OutputFile.write(head + lines.joined(separator: "\n"), to: folder.draft + "/run")
    try folder.publish()
    return ["sh", folder.path + "/run"] + secrets
  }

  /// The test program among the products; of several the newest, since a renamed package leaves its old one.
  private static func program(in products: String, named product: String?) throws(CommandFailure)
    -> String
  {
    let age = { (path: String) -> Int in FileTree.modificationTime(of: path)?.tv_sec ?? 0 }
    let paths: [String] = FileTree.names(in: products).sorted()
      .filter { $0.hasSuffix((product ?? "") + ".xctest") }.map { "\(products)/\($0)" }
    guard let path = paths.max(by: { age($0) < age($1) }) else {
      throw CommandFailure(
        "\(Program.name) test: swift has built no test program in \(products)\n"
          + "  check that the package has a test target, and leave out --skip-build and --build-system\n",
        code: .inconclusive)
    }
    return path
  }

  /// The calls of the script's functions, one for each library that is enabled; `all` are the tests of XCTest.
  private static func steps(
    for all: [String], in package: String, options: SwiftTestOptions, folder: BuildFolder
  ) throws(CommandFailure) -> [String] {
    let hasEntryPoint: Bool = entryPoints.contains {
      FileTree.modificationTime(of: "\(package)/\($0)") != nil
    }
    let arguments: [String] = options.ofSwiftTesting.map(CommandSecrets.current.scripted)
    let swiftTesting: [String] =
      options.isEnabled("swift-testing") ?? !hasEntryPoint
      ? [(["swift_testing"] + arguments).joined(separator: " ")] : []
    let tests: [String] = try selected(from: all, by: options)
    // An empty name selects nothing, so XCTest reports that it has run no test.
    guard !tests.isEmpty else { return swiftTesting.isEmpty ? ["xctest ''"] : swiftTesting }
    guard options.isParallel else {
      let names: String = NativeBuild.quoted(tests.joined(separator: ","))
      return [tests.count == all.count ? "xctest" : "xctest \(names)"] + swiftTesting
    }
    try OutputFile.write(tests.joined(separator: "\n") + "\n", to: folder.draft + "/tests")
    let count: String = NativeBuild.quoted(options.all("--num-workers").last ?? workers)
    return [#"xctest_each \#(count) "$top"/\#(folder.path)/tests"#] + swiftTesting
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
