import OrreryBase
import Terminal
import OrreryPlatform

/// The files that commands write.
///
/// A regular file is written whole: it is there with all of its text, or as it was. A link is followed, and a
/// pipe or a device is opened and written; none of them is replaced.
enum OutputFile {
  /// Where a path leads.
  private enum Destination {
    /// A regular file, which may not exist yet.
    case file(String)
    /// A descriptor of this process, such as `/dev/stdout`; the shell may have opened a file for it.
    case descriptor(Int32)
    /// A pipe, a device, or a file with other names that a rename would leave behind.
    case inPlace
  }

  /// Writes a file, with the folders above it if they are not there; `-` is stdout.
  static func write(
    _ text: String, to path: String, as role: String = FileClaims.output
  ) throws(CommandFailure) {
    guard path != "-" else { return StandardOutput.write(text) }
    try write(bytes: Array(text.utf8), to: path, as: role)
  }

  static func write(
    bytes: [UInt8], to path: String, as role: String = FileClaims.output
  ) throws(CommandFailure) {
    try prepareFolder(of: path, as: role)
    try withFolder(of: path) { file in
      switch try destination(of: file.path) {
      case .file(let target): try Data(bytes).write(to: URL(filePath: target), options: .atomic)
      case .descriptor(let number): try write(bytes, toDescriptor: number)
      case .inPlace:
        let number = open(file.path, O_WRONLY | O_TRUNC | O_NOCTTY | O_CLOEXEC)
        guard number >= 0 else { throw SystemFailure(code: errno) }
        defer { close(number) }
        try write(bytes, toDescriptor: number)
      }
    }
    FileClaims.noteWritten(path)
  }

  /// Makes sure before long work that its result can be written; a pipe is not opened, which would end its reader.
  static func prepare(_ path: String, as role: String = FileClaims.output) throws(CommandFailure) {
    guard path != "-" else { return }
    try prepareFolder(of: path, as: role)
    try withFolder(of: path) { file in
      guard !UserPath.isFolder(path) else { throw SystemFailure(code: EISDIR) }
      let status =
        switch try destination(of: file.path) {
        case .file(let target): access(folder(of: target), W_OK)
        case .descriptor(let number): fcntl(number, F_GETFD)
        case .inPlace: access(file.path, W_OK)
        }
      guard status >= 0 else { throw SystemFailure(code: errno) }
    }
  }

  /// Whether a path stands for a descriptor of this process, as `-` and `/dev/stdout` do.
  static func isStream(_ path: String) -> Bool {
    if case .descriptor? = try? destination(of: path) { true } else { path == "-" }
  }

  /// Whether the shell has redirected stdout or stderr to a file.
  static func isStandardStream(_ file: stat) -> Bool {
    [STDOUT_FILENO, STDERR_FILENO].contains { number in
      var stream: stat = stat()
      return fstat(number, &stream) == 0
        && (stream.st_dev, stream.st_ino) == (file.st_dev, file.st_ino)
    }
  }

  private struct SystemFailure: Error, CustomStringConvertible {
    let code: Int32
    var description: String { SystemMessage.text(of: code) }
  }

  private static func write(_ bytes: [UInt8], toDescriptor number: Int32) throws {
    switch RawOutput.write(bytes, to: number) {
    case .complete: return
    case .closed: throw SystemFailure(code: EPIPE)
    case .failed(let code): throw SystemFailure(code: code)
    }
  }

  /// Follows links, even to a target that does not exist yet.
  private static func destination(of path: String) throws -> Destination {
    var path = path
    for _ in 0..<40 {
      if let number = Int32(path.fileName),
        isSameFile(folder(of: path), OwnProcess.descriptorFolder)
      {
        return .descriptor(number)
      }
      var status = stat()
      guard stat(path, &status) != 0 || status.st_mode & S_IFMT != S_IFDIR else {
        throw SystemFailure(code: EISDIR)
      }
      let isPlain =
        status.st_mode == 0 || (status.st_mode & S_IFMT == S_IFREG && status.st_nlink == 1)
      guard let target = try? FileManager.default.destinationOfSymbolicLink(atPath: path) else {
        return isPlain ? .file(path) : .inPlace
      }
      let next = target.hasPrefix("/") ? target : "\(folder(of: path))/\(target)"
      // The links of another process's descriptors lead somewhere else than their text says.
      guard status.st_mode == 0 || isSameFile(path, next) else { return .inPlace }
      path = next
    }
    throw SystemFailure(code: ELOOP)
  }

  /// The folder of a path, with its final slash.
  static func folder(of path: String) -> String {
    path.contains("/") ? path.folderPrefix : "./"
  }

  private static func isSameFile(_ one: String, _ other: String) -> Bool {
    var (first, second) = (stat(), stat())
    return stat(one, &first) == 0 && stat(other, &second) == 0
      && (first.st_dev, first.st_ino) == (second.st_dev, second.st_ino)
  }

  /// The folder comes first: only then does a path such as `/new/../input` show where it leads.
  private static func prepareFolder(of path: String, as role: String) throws(CommandFailure) {
    StateUpkeep.prepare(toWrite: path)
    try withFolder(of: path) { _ in }
    // A URL drops `..` from a relative path without following links, and that is where it writes.
    try FileClaims.claim(path, at: URL(fileURLWithPath: path).path, as: role)
  }

  private static func withFolder(of path: String, use: (URL) throws -> Void) throws(CommandFailure)
  {
    let file = URL(fileURLWithPath: path)
    do {
      try FileManager.default.createDirectory(
        at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
      try use(file)
    } catch {
      throw CommandFailure(
        "\(Program.name): cannot write \(path): \(SystemMessage.text(of: error))\n",
        code: .outputFailure)
    }
  }
}
