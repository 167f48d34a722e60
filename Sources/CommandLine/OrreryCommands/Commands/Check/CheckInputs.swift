import Terminal
import Histories
import OrreryPlatform

/// What the words of `orrery check` name: one history after the other.
struct CheckInputs {
  /// One history: a file, or the files of all clients of one test.
  struct Input: Sendable {
    let name: String
    let paths: [String]
  }

  /// How much of a file tells its format.
  private static let beginning = 1 << 16

  /// Finds the histories that words name; a folder stands for the files in it.
  static func named(_ words: [String]) throws(CommandFailure) -> [Input] {
    var paths: [String] = []
    for word in words { paths += try files(word) }
    // Porcupine's operations carry times, by which those of several clients fit together.
    let isOneTest = paths.count > 1 && paths.allSatisfy { format(of: $0) == .go }
    if isOneTest { return [Input(name: words.joined(separator: " "), paths: paths)] }
    return paths.map { Input(name: $0, paths: [$0]) }
  }

  private static func files(_ word: String) throws(CommandFailure) -> [String] {
    guard word != "-", UserPath.isFolder(word) else { return [word] }
    let folder = word.hasSuffix("/") ? String(word.dropLast()) : word
    let paths = StoreFolder.histories(in: folder)
    guard !paths.isEmpty else {
      throw CommandFailure(badInput: "\(Program.name) check: there are no files in \(word)\n")
        .inert(quoting: [word])
    }
    return paths
  }

  /// How many bytes the files of a history have; what comes from stdin counts as none.
  static func size(of input: Input) -> Int {
    input.paths.reduce(0) { sum, path in
      var facts = stat()
      return sum + (stat(path, &facts) == 0 ? Int(facts.st_size) : 0)
    }
  }

  /// The content of a file, or of stdin; several files are one text.
  static func read(_ input: Input) throws(CommandFailure) -> [UInt8] {
    var all: [UInt8] = []
    for path in input.paths {
      guard path != "-" else { return try stream(0, at: "stdin") }
      let bytes = try content(of: path)
      if input.paths.count == 1 { return bytes }
      all += bytes + [UInt8(ascii: "\n")]
    }
    return all
  }

  /// The bytes of a file, with no second copy of them in between.
  private static func content(of path: String) throws(CommandFailure) -> [UInt8] {
    let file = open(path, O_RDONLY)
    var facts = stat()
    // What cannot be opened has a complaint of its own.
    guard file >= 0 else { return try ScenarioFile.read(path) }
    defer { close(file) }
    guard fstat(file, &facts) == 0, facts.st_mode & S_IFMT == S_IFREG else {
      return try stream(file, at: path)
    }
    let size = Int(facts.st_size)
    var failure: Int32 = 0
    let bytes = [UInt8](unsafeUninitializedCapacity: size) { buffer, filled in
      while filled < size {
        let count = OrreryPlatform.read(file, buffer.baseAddress.map { $0 + filled }, size - filled)
        if count < 0, errno != EINTR { failure = errno }
        guard count > 0 || count < 0 && errno == EINTR else { return }
        filled += max(0, count)
      }
    }
    guard failure == 0 else {
      throw CommandFailure(
        badInput: "\(Program.name): cannot read \(path): \(SystemMessage.text(of: failure))\n")
    }
    return bytes
  }

  /// The bytes of a pipe, whose size is not known before its end.
  private static func stream(_ file: Int32, at path: String) throws(CommandFailure) -> [UInt8] {
    do {
      return try Descriptor.read(file)
    } catch {
      throw CommandFailure(
        badInput: "\(Program.name): cannot read \(path): \(SystemMessage.text(of: error.code))\n")
    }
  }

  /// Nil for a pipe, which would lose the bytes that are looked at.
  private static func format(of path: String) -> HistoryFormat? {
    var facts = stat()
    guard path != "-", stat(path, &facts) == 0, facts.st_mode & S_IFMT == S_IFREG else {
      return nil
    }
    let file = Descriptor(owning: open(path, O_RDONLY | O_CLOEXEC))
    guard let bytes = try? Descriptor.read(file.number, atMost: beginning), !bytes.isEmpty else {
      return nil
    }
    return HistoryFormat.detect(bytes)
  }
}
