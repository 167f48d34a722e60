import Exploration
import OrreryPlatform

/// A parser of the crash report that the Swift runtime prints to stderr when a child process traps.
package struct Backtrace {
  /// The value of `SWIFT_BACKTRACE` that makes a child print the frames of its crashed thread as plain text.
  ///
  /// The runtime needs the toolchain's `swift-backtrace` for that. Without it, a crash has no source location.
  package static let setting: String = {
    guard let printer else { return "enable=no" }
    return "enable=yes,interactive=no,color=no,threads=crashed,registers=none,images=none,"
      + "limit=\(mostFrames),unwind=fast,symbolicate=fast,swift-backtrace=\(printer)"
  }()

  /// The most stack frames that a crash report prints.
  ///
  /// Only the innermost frame with a source file is used, and each further frame takes time to symbolicate.
  private static let mostFrames: Int = 24

  /// The path of `swift-backtrace` in the first toolchain on `PATH` that has one.
  private static let printer: String? = {
    let folders = getenv("PATH").map { String(cString: $0).split(separator: ":") } ?? []
    for folder in folders where access("\(folder)/swift", X_OK) == 0 {
      guard let compiler = realpath("\(folder)/swift", nil) else { continue }
      defer { free(compiler) }
      let root = String(cString: compiler).split(separator: "/").dropLast(2).joined(separator: "/")
      let printer = "/\(root)/\(OwnProcess.backtracer)"
      if access(printer, X_OK) == 0 { return printer }
    }
    return nil
  }()

  private var message: String?
  private var function: String?
  private var sourceLocation: String?
  private var hasBegun = false

  /// Parses a line of a child's stderr, and returns false if the line is ordinary output and no part of a crash report.
  mutating func read(_ line: String) -> Bool {
    if line.hasPrefix("*** ") { hasBegun = true }
    if let told = line.wholeMatch(of: /\*\*\* (?!Signal)(.+) \*\*\*/)?.1, message == nil {
      message = Self.withoutAddresses(String(told))
    }
    if line.contains("Fatal error: ") {
      message = line.split(separator: "Fatal error: ", maxSplits: 1).last.map { "\($0)" }
      hasBegun = true
    }
    if hasBegun, function == nil { readFrame(line) }
    return hasBegun
  }

  /// Takes the function and the source location from a line, if that line is a frame with a source file.
  ///
  /// A frame reads `3 [ra] 0x000055 Raft.receive(_:from:_:) + 68 in orrery at /path/Raft.swift:12:9`.
  /// Frames of the standard library, which only detects the error, have no file.
  private mutating func readFrame(_ line: String) {
    let frame = /\s*\d+ .*?0x[0-9a-f]+ (.+?)(?: \+ \d+)? in \S+ at \S*?([^\/]+\.swift:\d+):\d+/
    guard !line.contains("[system]"), let match = line.wholeMatch(of: frame) else { return }
    function = "\(match.1)"
    sourceLocation = "\(match.2)"
  }

  /// Removes addresses from a crash message, so that one trap has the same message wherever its code was loaded.
  private static func withoutAddresses(_ text: String) -> String {
    text.replacing(/\sat 0x[0-9a-f]+/, with: "")
  }

  /// Returns the crash that the parsed lines describe, for a child that was ended by `signal`.
  func death(of signal: Int32) -> Death {
    Death(signal: signal, message: message, function: function, place: sourceLocation)
  }
}
