import OrreryImages
import OrreryLinux
import OrreryPlatform
import Supervisor
import Terminal

/// The command of a scenario that puts the messages of its own protocol into words, for a story.
///
/// It runs once for a story, outside the simulation: it reads a message on each line, in hexadecimal, and answers
/// each with a line.
struct OwnDecoder {
  /// Changes to the folder `$1` and reads the file `$2`; the other words are a time limit and the command.
  private static let script: String = #"cd "$1" && exec <"$2" && shift 2 && exec timeout -v "$@""#
  /// Ample for the messages of a long run; a decoder that hangs must not hold up the story.
  private static let seconds: Int = 60

  let words: [String]
  let folder: String

  /// Nil after a warning if the command fails, since a story is still true without it.
  func texts(of messages: [String]) -> [String]? {
    precondition(AllowedCommands.all.contains(words), "a decoder is among a scenario's programs")
    guard !messages.isEmpty else { return [] }
    do {
      let scratch: WorkingDirectories = try WorkingDirectories()
      defer { withExtendedLifetime(scratch) {} }
      let input: String = scratch.directory(of: "decoder") + "/messages"
      try Data(messages.map { $0 + "\n" }.joined().utf8).write(to: URL(fileURLWithPath: input))
      let output: [UInt8] = try MachineTool.output(
        of: ["sh", "-c", Self.script, "sh", folder, input, "\(Self.seconds)"] + words)
      var lines: [ArraySlice<UInt8>] = output.split(
        separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
      if lines.last?.isEmpty == true { lines.removeLast() }
      if lines.count == messages.count { return lines.map { String(decoding: $0, as: UTF8.self) } }
      warn("it has answered \(messages.count) messages with \(lines.count) lines")
    } catch {
      warn("\(PrintableText("\(error)"))")
    }
    return nil
  }

  private func warn(_ reason: String) {
    StandardError.write("\(Program.name): warning: the scenario's decoder is left out: \(reason)\n")
  }
}
