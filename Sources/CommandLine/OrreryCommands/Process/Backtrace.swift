import Exploration
import OrreryPlatform

/// What the Swift runtime prints when a process traps; a worker's parent reads it instead of a person.
struct Backtrace {
  /// What children are to do when they trap: print the frames of the thread that did, in plain text.
  ///
  /// The runtime needs a program beside the compiler for that. Where there is none, a death has no place.
  static let setting: String = {
    guard let printer else { return "enable=no" }
    return "enable=yes,interactive=no,color=no,threads=crashed,registers=none,images=none,"
      + "limit=24,unwind=fast,symbolicate=fast,swift-backtrace=\(printer)"
  }()

  /// The program that prints frames, beside the first compiler on the path.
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
  private var place: String?
  private var hasBegun = false

  /// Takes in a line of a child's stderr; false if it says something else and is for people.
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

  /// A frame reads `3 [ra] 0x000055 Raft.receive(_:from:_:) + 68 in orrery at /path/Raft.swift:12:9`.
  ///
  /// Those of the standard library, which merely notice what is wrong, have no file.
  private mutating func readFrame(_ line: String) {
    let frame = /\s*\d+ .*?0x[0-9a-f]+ (.+?)(?: \+ \d+)? in \S+ at \S*?([^\/]+\.swift:\d+):\d+/
    guard !line.contains("[system]"), let match = line.wholeMatch(of: frame) else { return }
    function = "\(match.1)"
    place = "\(match.2)"
  }

  /// `Program crashed: Illegal instruction at 0x00ab` is the same trap wherever the code lies.
  private static func withoutAddresses(_ text: String) -> String {
    text.replacing(/\sat 0x[0-9a-f]+/, with: "")
  }

  /// The death of which the lines told.
  func death(of signal: Int32) -> Death {
    Death(signal: signal, message: message, function: function, place: place)
  }
}
