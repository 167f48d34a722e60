import Text

/// The options of `swift test`, divided into those of the build and those that select and run tests.
package struct SwiftTestOptions {
  /// The options whose next word is for another tool, or is a value that could be taken for an option or a verb.
  private static let buildOptionsWithValue: [String] = [
    "-Xcc", "-Xswiftc", "-Xlinker", "-Xcxx", "-Xxcbuild", "-Xbuild-tools-swiftc", "-Xmanifest",
    "-c", "--configuration", "--package-path", "--scratch-path", "--build-path", "--traits",
  ]
  /// The options of Swift Testing that a run passes on.
  private static let testingOptions: [String] = [
    "--filter", "--skip", "--attachments-path", "--experimental-attachments-path",
    "--experimental-maximum-parallelization-width",
  ]
  /// The options with a value that `swift test` knows, and that go neither to the build nor unchanged to Swift Testing.
  ///
  /// Most name report files, which a simulated run would discard.
  private static let ownOptions: [String] = [
    "-s", "--specifier", "--num-workers", "--test-product", "--xunit-output", "--test-output",
    "--configuration-path", "--event-stream-output-path", "--event-stream-version",
    "--experimental-event-stream-output", "--experimental-event-stream-version",
  ]
  private static let ownFlags: [String] = [
    "--skip-build", "--parallel", "--no-parallel", "--enable-xctest", "--disable-xctest",
    "--enable-swift-testing", "--disable-swift-testing", "--enable-experimental-swift-testing",
    "--disable-experimental-swift-testing", "--enable-testable-imports",
    "--disable-testable-imports", "--experimental-xunit-message-failure",
  ]
  /// The words with which `swift test` only prints something.
  private static let queries: [String] = [
    "list", "last", "-l", "--list-tests", "-h", "-help", "--help", "--help-hidden", "--version",
    "--show-codecov-path", "--show-code-coverage-path", "--show-coverage-path",
  ]

  /// The words that `swift build` understands.
  package private(set) var ofBuild: [String] = []
  /// Whether the command runs tests, and is no query such as `swift test list`.
  package private(set) var runsTests: Bool = true
  private var values: [(option: String, value: String)] = []
  private var flags: [String] = []

  /// Reads the words after `swift test`.
  package init(_ words: [String]) {
    var rest: ArraySlice<String> = words[...]
    while let word = rest.popFirst() {
      let name: String = word.before("=") ?? word
      let isOwn: Bool = Self.testingOptions.contains(name) || Self.ownOptions.contains(name)
      if isOwn || Self.buildOptionsWithValue.contains(name),
        let value = word.after("=") ?? rest.popFirst()
      {
        values.append((name, value))
        if !isOwn { ofBuild += name == word ? [word, value] : [word] }
      } else if Self.ownFlags.contains(word) {
        flags.append(word.replacing("-experimental-swift", with: "-swift"))
      } else {
        ofBuild.append(word)
        if Self.queries.contains(word) { runsTests = false }
      }
    }
    // `swift test` allows `@testable import` in any configuration, and `swift build` only in `debug`.
    if all("-c", "--configuration").last == "release", isEnabled("testable-imports") ?? true {
      ofBuild += ["-Xswiftc", "-enable-testing"]
    }
  }

  /// The values of an option under any of its names.
  package func all(_ names: String...) -> [String] {
    values.filter { names.contains($0.option) }.map(\.value)
  }

  package func has(_ flag: String) -> Bool { flags.contains(flag) }

  /// What the last of `--enable-FEATURE` and `--disable-FEATURE` says; nil if neither is given.
  package func isEnabled(_ feature: String) -> Bool? {
    flags.last { $0.hasSuffix("able-" + feature) }?.hasPrefix("--enable")
  }

  /// Whether each test of XCTest gets a process of its own.
  package var isParallel: Bool { flags.last { $0.hasSuffix("-parallel") } == "--parallel" }

  /// The arguments by which Swift Testing selects and runs the same tests.
  package var ofSwiftTesting: [String] {
    values.filter { Self.testingOptions.contains($0.option) }.flatMap { [$0.option, $0.value] }
      + all("-s", "--specifier").flatMap { ["--filter", $0] }
      + (has("--no-parallel") && !isParallel ? ["--no-parallel"] : [])
  }
}
