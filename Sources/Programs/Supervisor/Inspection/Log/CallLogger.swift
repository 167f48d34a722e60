#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Writes the strace-like log of one program's system calls; it only observes, so the run is the same with it and
/// without.
///
/// A listener may read a real clock, which traps while the program's threads run. So lines are buffered until the
/// program hands control back to the simulator.
final class CallLogger {
  /// A system call that has begun and whose line is not complete yet.
  private struct Entry {
    let row: SystemCall
    let registers: Registers
    let start: ProgramInstant
    let arguments: [String]
    var hasWaited: Bool = false
  }

  private let launch: Launch
  private let listener: CallLog
  private let table: ProcessTable
  private let clock: VirtualClock
  /// The unfinished calls by the real ID of their thread; the dictionary is never iterated.
  private var entries: [pid_t: Entry] = [:]
  private var lines: [CallLog.Line] = []

  init(of launch: Launch, to listener: CallLog, table: ProcessTable, clock: VirtualClock) {
    (self.launch, self.listener, self.table, self.clock) = (launch, listener, table, clock)
  }

  /// Records the arguments of a call that begins, before the kernel or another thread changes them.
  func begin(_ row: SystemCall, of thread: TracedThread) {
    guard !thread.isRetrying || entries[thread.identifier] == nil else { return }
    let text: ArgumentText = text(of: thread, registers: thread.registers)
    entries[thread.identifier] = Entry(
      row: row, registers: thread.registers, start: clock.now,
      arguments: row.arguments.enumerated().map { text.text($1, at: $0) })
  }

  /// Logs how the supervisor handles a system call; returns a `Treatment` with the same effect that also logs the
  /// call's result.
  func observing(_ treatment: Treatment, of thread: TracedThread) -> Treatment {
    switch treatment {
    case .postpone: break
    case .answer(let result): finish(thread, result: result)
    case .interrupt: end(thread, arguments: nil, outcome: "? (interrupted by a signal)")
    case .execute where thread.isIn(.exit): end(thread, arguments: nil, outcome: "?")
    case .execute: return observing(.rewrite(), of: thread)
    case .rewrite(let call, let arguments, let finish):
      return .rewrite(call: call, arguments: arguments) { [unowned self, unowned thread] real in
        let result: Int = finish(real)
        self.finish(thread, result: result)
        return result
      }
    case .hold where thread.process.hasEnded: end(thread, arguments: nil, outcome: "?")
    case .hold:
      guard let entry = entries[thread.identifier], !entry.hasWaited else { break }
      entries[thread.identifier]?.hasWaited = true
      add(
        "\(entry.row.name)(\(entry.arguments.joined(separator: ", "))) <unfinished ...>", by: thread
      )
    }
    return treatment
  }

  func finish(_ thread: TracedThread, result: Int) {
    guard let entry = entries[thread.identifier], result != TracedThread.Sequel.again else {
      return
    }
    guard !(-4_095..<0).contains(result) else {
      // From 512 on, the numbers are those by which the kernel restarts a call.
      let outcome: String =
        result <= -512 ? "? (interrupted by a signal)" : "-1 \(ConstantNames.errors[-result])"
      return end(thread, arguments: nil, outcome: outcome)
    }
    let text: ArgumentText = text(of: thread, registers: entry.registers)
    let arguments: [String] = entry.row.arguments.enumerated().map {
      text.text($1, at: $0, after: result) ?? entry.arguments[$0]
    }
    // Only an address is that large.
    let outcome: String = result < 1 << 40 ? String(result) : "0x" + String(result, radix: 16)
    end(thread, arguments: arguments, outcome: outcome)
  }

  func noteSignal(_ signal: Int32, to thread: TracedThread) {
    add("--- \(ConstantNames.signals[Int(signal)]) ---", by: thread)
  }

  func notePreemption(of thread: TracedThread, saying words: String) {
    add("--- preempted \(words) ---", by: thread)
  }

  func noteBirth(of child: TracedThread, to parent: TracedThread) {
    let kind: String = child.process === parent.process ? "thread" : "process"
    add("+++ started \(kind) \(child.virtualIdentifier) +++", by: parent)
  }

  func noteEnd(of thread: TracedThread, status: Int32) {
    add("+++ \(ProgramFailure(waitStatus: status)) +++", by: thread)
  }

  /// Notes that a fault, a limit or the end of the run has killed the program.
  func noteKill() {
    if let first = table.threads.first { add("+++ killed by Orrery +++", by: first) }
  }

  /// Passes the buffered lines of the system call log to its listener, followed by the program's stderr lines in
  /// `step`.
  func flush(with step: ProgramStep = ProgramStep()) {
    for line in lines { listener.take(line) }
    lines = []
    for (time, real) in step.errors {
      let text = String(decoding: launch.steadying(Array(real.utf8)), as: UTF8.self)
      listener.take(CallLog.Line(of: launch, time: time, thread: nil, text: text))
    }
  }

  private func end(_ thread: TracedThread, arguments: [String]?, outcome: String) {
    guard let entry = entries.removeValue(forKey: thread.identifier) else { return }
    let list: String = (arguments ?? entry.arguments).joined(separator: ", ")
    let wait: String =
      entry.hasWaited ? " <\(CallLog.seconds(of: (clock.now - entry.start).count))>" : ""
    add("\(entry.row.name)(\(list)) = \(outcome)\(wait)", by: thread)
  }

  private func add(_ text: String, by thread: TracedThread) {
    lines.append(
      CallLog.Line(of: launch, time: clock.now.raw, thread: thread.virtualIdentifier, text: text))
  }

  private func text(of thread: TracedThread, registers: Registers) -> ArgumentText {
    ArgumentText(thread: thread, registers: registers, table: table, launch: launch)
  }
}
#endif
