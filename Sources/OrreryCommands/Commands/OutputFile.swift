import Foundation

/// Files that are written whole: they are there with all of their text, or as they were.
enum OutputFile {
  /// Writes a file, with the folders above it if they are not there; `-` is stdout.
  static func write(_ text: String, to path: String) throws(CommandFailure) {
    guard path != "-" else { return StandardOutput.write(text) }
    try withFolder(of: path) { try Data(text.utf8).write(to: $0, options: .atomic) }
  }

  /// Makes sure before long work that its result can be written.
  static func prepare(_ path: String) throws(CommandFailure) {
    guard path != "-" else { return }
    try withFolder(of: path) { file in
      guard FileManager.default.isWritableFile(atPath: file.deletingLastPathComponent().path),
        !ScenarioFile.isFolder(path)
      else { throw CocoaError(.fileWriteNoPermission) }
    }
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
        "\(Program.name): cannot write \(path): \(error.localizedDescription)\n",
        code: .outputFailure)
    }
  }
}
