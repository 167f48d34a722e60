import OrreryPlatform
import Synchronization

/// The process's stdout, to which commands write their results.
package enum StandardOutput {
  private static let palette = Mutex(Palette(.none))

  private static let postponesFailure: Atomic<Bool> = Atomic(false)
  /// The error number of the first write that has failed; zero if none has.
  private static let failure: Atomic<Int32> = Atomic(0)

  /// Lets the process outlive a failed write, since it has files to write; it must call `endIfWriteHasFailed` last.
  package static func postponeFailure() { postponesFailure.store(true, ordering: .relaxed) }

  /// Lets `write` pass on the colours and styles of a palette; every other escape sequence is printed as text.
  package static func allowStyles(of allowed: Palette) { palette.withLock { $0 = allowed } }

  /// Ignores SIGPIPE, so that a write to a closed pipe fails instead of killing the process; call once at start.
  package static func ignoreBrokenPipes() { signal(SIGPIPE, SIG_IGN) }

  /// Writes text that may quote untrusted input, escaping CI runner commands and control characters other than allowed
  /// styles.
  package static func write(_ text: String) {
    writeVerbatim(LogText(text, keepingStylesOf: palette.withLock { $0 }).description)
  }

  /// Writes text without escaping its control sequences, and ends the process if the write fails.
  package static func writeVerbatim(_ text: String) {
    guard failure.load(ordering: .relaxed) == 0 else { return }
    switch RawOutput.write(text, to: 1) {
    case .complete: return
    case .closed: failure.store(EPIPE, ordering: .relaxed)
    case .failed(let code): failure.store(code, ordering: .relaxed)
    }
    if !postponesFailure.load(ordering: .relaxed) { endIfWriteHasFailed() }
  }

  /// Ends the process if a write has failed.
  ///
  /// If the reader has gone, as in `orrery list | head -1`, the process ends as quietly as any
  /// other filter; every other failure is reported and ends with `ExitCode.outputFailure`.
  package static func endIfWriteHasFailed() {
    let code: Int32 = failure.load(ordering: .relaxed)
    guard code != 0 else { return }
    guard code != EPIPE else { endAfterBrokenPipe() }
    StandardError.write("\(Program.name): cannot write results: \(SystemMessage.text(of: code))\n")
    exit(ExitCode.outputFailure.rawValue)
  }

  /// Ends the process by SIGPIPE, as the shell expects of a filter whose reader has gone.
  package static func endAfterBrokenPipe() -> Never {
    signal(SIGPIPE, SIG_DFL)
    raise(SIGPIPE)
    exit(ExitCode.outputFailure.rawValue)
  }
}

/// The process's stderr, to which commands write progress, hints and errors.
package enum StandardError {
  /// Writes text that may quote untrusted input, escaping control characters and CI runner commands.
  package static func write(_ text: String) { writeVerbatim(LogText(text).description) }

  /// Writes text without escaping, such as a status line or a command for a CI runner.
  ///
  /// A failure is ignored, since there is no place left to report it.
  package static func writeVerbatim(_ text: String) {
    _ = RawOutput.write(text, to: 2)
  }
}
