import OrreryPlatform
import Synchronization

/// Where results go.
package enum StandardOutput {
  private static let palette = Mutex(Palette(.none))

  /// Lets the styles of a palette through; every other escape sequence is printed as text.
  package static func allowStyles(of allowed: Palette) { palette.withLock { $0 = allowed } }

  /// Makes a reader that goes away an answer to `write` instead of a signal; call once at start.
  package static func ignoreBrokenPipes() { signal(SIGPIPE, SIG_IGN) }

  /// Writes text, which may quote any input.
  package static func write(_ text: String) {
    writeVerbatim(LogText(text, keepingStylesOf: palette.withLock { $0 }).description)
  }

  /// Writes text with its control sequences, or ends the process if that is impossible.
  ///
  /// If the reader has gone, as in `orrery list | head -1`, the process ends as quietly as any
  /// other filter; every other failure is reported and ends with `ExitCode.outputFailure`.
  package static func writeVerbatim(_ text: String) {
    switch RawOutput.write(text, to: 1) {
    case .complete: return
    case .closed: endAfterBrokenPipe()
    case .failed(let code):
      StandardError.write(
        "\(Program.name): cannot write results: \(SystemMessage.text(of: code))\n")
    }
    exit(ExitCode.outputFailure.rawValue)
  }

  /// Ends the process by SIGPIPE, as the shell expects of a filter whose reader has gone.
  package static func endAfterBrokenPipe() -> Never {
    signal(SIGPIPE, SIG_DFL)
    raise(SIGPIPE)
    exit(ExitCode.outputFailure.rawValue)
  }
}

/// Where progress, hints and errors go.
package enum StandardError {
  /// Writes text, which may quote any input.
  package static func write(_ text: String) { writeVerbatim(LogText(text).description) }

  /// Writes a status line or a command for a CI runner; there is no place left to report a failure.
  package static func writeVerbatim(_ text: String) {
    _ = RawOutput.write(text, to: 2)
  }
}
