#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// An output whose writes the supervisor captures: stdout, stderr, the file to which the program reports its
/// assertions, or the output of a command started beside the program.
///
/// The bytes are copied straight from the program's memory.
final class OutputFile: OpenFile {
  /// The most bytes that one write puts into stdout or stderr: the capacity of a pipe that is emptied between any two
  /// calls.
  private static let pipeCapacity: Int = 65_536

  private let copy: Descriptor
  /// The number that identifies this output among those that the supervisor captures from the program, such as stdout
  /// and stderr.
  private let stream: Int
  var isSeekable: Bool { false }
  var isOfAssertions: Bool { stream == 2 }

  init(_ copy: Descriptor, stream: Int) {
    self.copy = copy
    self.stream = stream
  }

  func events(among wanted: Int32) -> Int32 { PollEvents.writable }

  /// Captures the bytes of a write.
  ///
  /// A write beyond the pipe's capacity is short if the descriptor is non-blocking; otherwise it continues after other
  /// threads have had a chance to run.
  func write(_ access: FileAccess, in call: CallContext) -> Treatment {
    guard stream != 0 || call.clock.maySend else { return .postpone }
    call.clock.noteProgress()
    let done: Int = call.thread.call?.progress ?? 0
    guard
      let (bytes, hasMore) = access.transfer.bytes(
        in: call.thread, from: done, atMost: Self.pipeCapacity)
    else { return .failure(EFAULT) }
    guard add(bytes, in: call) else { return .hold(.nothing) }
    guard hasMore else { return .answer(done + bytes.count) }
    call.kernel.scheduler.noteChange()
    guard copy.isBlocking else {
      call.kernel.streams.signalRoom(in: stream, through: copy, capacity: Self.pipeCapacity)
      return .answer(done + bytes.count)
    }
    call.thread.call?.progress = done + bytes.count
    return .hold(.change)
  }

  func take(_ bytes: [UInt8], at end: CopyEnd, in call: CallContext) -> Treatment {
    add(bytes, in: call) ? .answer(bytes.count) : .hold(.nothing)
  }

  /// Adds bytes to the captured output; returns false if that exceeds the limit and so ends the program.
  private func add(_ bytes: [UInt8], in call: CallContext) -> Bool {
    call.clock.noteOutput()
    call.thread.load.noteLogging()
    // Stdout is the network of a Maelstrom node.
    if stream == 0, call.kernel.host == nil { call.thread.load.noteSend() }
    if stream == 1, call.kernel.host != nil {
      call.kernel.prompt.note(
        bytes, loggedBy: call.thread, hasConsole: call.kernel.instruments.console != nil)
    }
    do throws(ProgramFailure) {
      try call.kernel.streams.add(bytes[...], to: stream, at: call.clock.now.raw)
      return true
    } catch {
      call.kernel.failure = error
      return false
    }
  }
}
#endif
