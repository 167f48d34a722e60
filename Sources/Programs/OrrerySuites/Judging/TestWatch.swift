import Determinism
package import OrreryTCP
import ProtocolKit
package import Supervisor

/// What a test program does in the last `ready_within` of its time, which tells a hang from slow progress.
///
/// A finding blames the program, so every sign of life counts in its favour.
package struct TestWatch {
  /// A timeout that is further away may be one long sleep, and not the pause of a loop that polls.
  private static let longestPause: Nanoseconds = .seconds(5)
  private static let mostPayloads: Int = 10_000

  private let first: ProgramSurvey
  private var hasWritten: Bool = false
  private var messages: Int = 0
  /// The digests of their payloads; only counted.
  private var payloads: SortedMap<UInt64, Bool> = SortedMap()

  package init(from survey: ProgramSurvey) {
    first = survey
  }

  package mutating func observe(_ segments: [Segment], hasWritten: Bool) {
    if hasWritten { self.hasWritten = true }
    for segment in segments where !segment.payload.isEmpty && payloads.count < Self.mostPayloads {
      messages += 1
      payloads[Digest(of: segment.payload).value] = true
    }
  }

  /// Whether a timer will wake it, so that its silence proves nothing; a runtime's housekeeping does not count.
  package func polls(until last: ProgramSurvey) -> Bool {
    max(first.longestWait, last.longestWait) > 0 || first.hasAlarm && last.hasAlarm
  }

  /// Why it may yet end by itself, as the rest of a sentence about it; nil if it hangs.
  package func signOfLife(
    until last: ProgramSurvey, tracebackHasTimeout: Bool = false
  ) -> String? {
    if last.output > first.output { return "still logs" }
    if hasWritten { return "still writes files" }
    if last.isBusy { return "still computes" }
    // A library's heartbeats repeat themselves, and go on while the program waits for ever.
    let isBeating: Bool = first.waitsForEver && last.waitsForEver && payloads.count * 4 <= messages
    if messages > 0, !isBeating { return "still talks to other nodes" }
    let sleeps: Bool = max(first.longestWait, last.longestWait) > Self.longestPause.count
    return sleeps || tracebackHasTimeout ? "waits for a timer" : nil
  }
}
