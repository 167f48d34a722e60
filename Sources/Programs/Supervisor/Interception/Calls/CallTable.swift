#if os(Linux)
import OrreryCapture
import OrreryLinux
import OrreryPlatform

/// The table of all system calls, from which the seccomp filter is compiled and trapped calls are dispatched.
///
/// There is one for real servers, which have a simulated disk and network, and one for Maelstrom nodes, which are
/// programs that talk through stdin and stdout.
final class CallTable: Sendable {
  /// The system calls under one heading of the generated reference page.
  struct Section: Sendable {
    let title: String
    let rows: [SystemCall]
  }

  static let sections: [Section] = [
    readingAndWriting, polling, descriptors, disk, names, status, sockets, time, signals, processes,
    users, memory, machine,
  ]

  static let ofNodes: CallTable = CallTable(isForServers: false)
  static let ofServers: CallTable = CallTable(isForServers: true)

  private static let byNumber: [SystemCall?] = {
    let all: [SystemCall] = sections.flatMap(\.rows).filter { $0.number != SystemCall.absent }
    var rows = [SystemCall?](repeating: nil, count: (all.map(\.number).max() ?? 0) + 1)
    for row in all {
      precondition(rows[row.number] == nil, "\(row.name) has two rows")
      rows[row.number] = row
    }
    return rows
  }()

  private let isForServers: Bool

  private init(isForServers: Bool) {
    self.isForServers = isForServers
  }

  static func of(_ host: Host?) -> CallTable { host == nil ? ofNodes : ofServers }

  /// Returns the table's row for the system call number in a register; an unknown call gets a row that fails with
  /// `ENOSYS`.
  ///
  /// As in Linux, the upper half of the register is ignored.
  static func row(of register: Int) -> SystemCall {
    let number = Int(Int32(truncatingIfNeeded: register))
    if byNumber.indices.contains(number), let row = byNumber[number] { return row }
    return SystemCall("syscall_\(number)", [], all: .refused(with: ENOSYS), number: number)
  }

  func handling(of row: SystemCall) -> SystemCall.Handling {
    isForServers ? row.forServers : row.forNodes
  }

  /// Compiles the seccomp filter to BPF instructions.
  ///
  /// With `showingAnswers` it also traps the calls that it could answer itself, so that the call log shows them.
  func filter(showingAnswers: Bool) -> [UInt] {
    CallFilter.instructions(
      for: Self.byNumber.map { row in
        guard let row else { return .trap }
        return switch handling(of: row).action {
        case .allow: isForServers && row.unrestored != nil ? .trap : .allow
        case .answer(let code): showingAnswers ? .trap : .answer(code)
        case .trap: row.conditions.isEmpty ? .trap : .trapIf(anyOf: row.conditions)
        }
      })
  }

  /// Whether a call is trapped in every run, and not only for the call log, which must not change the run.
  func hasHandler(for row: SystemCall) -> Bool {
    if case .trap = handling(of: row).action { true } else { false }
  }

  func isPolling(_ row: SystemCall) -> Bool {
    if case .trap(.poll, _) = handling(of: row).action { true } else { false }
  }

  /// Whether a system call at which a thread has stopped needs no handler, and can run unchanged in the real kernel.
  ///
  /// Such a call stops only so that the supervisor can note kernel state that a snapshot of the process could not
  /// restore, or because its process has no seccomp filter.
  func isNative(_ row: SystemCall, for thread: TracedThread) -> Bool {
    if case .allow = handling(of: row).action { return true }
    return !row.conditions.isEmpty
      && !row.conditions.contains { $0.holds(in: thread.registers) }
  }

  /// Whether a system call is handled as soon as it is trapped, without taking virtual time or letting another thread
  /// run first.
  func isImmediate(_ row: SystemCall, in context: CallContext) -> Bool {
    if context.kernel.host?.mounts.isEmpty == false, case .trap = handling(of: row).action,
      !VolumeCalls(context).targets.isEmpty
    {
      context.thread.call?.usesVolume = true
      return false
    }
    return switch handling(of: row).action {
    case .allow, .answer, .trap(.immediate, _): true
    case .trap(.step, _), .trap(.poll, _): false
    case .trap(.immediateIf(let condition), _): condition(context)
    }
  }

  func decide(_ call: TracedThread.Call, in context: CallContext) -> Treatment {
    if let result = call.result { return .answer(result) }
    if isForServers, let host = context.kernel.host, let capture = host.capture,
      capture.origins != nil
    {
      context.thread.process.origins.note(
        call.row.name, of: context.thread, on: host.nodeIndex, in: capture)
    }
    switch handling(of: call.row).action {
    case .allow: return .execute
    case .answer(let code): return .failure(code)
    case .trap(_, let handler):
      if isForServers {
        context.kernel.procMount.charge(
          context.thread, until: context.clock.reading(of: .processor))
      }
      let treatment: Treatment =
        context.thread.call?.usesVolume == true
        ? VolumeCalls(context).decide { handler(context) } : handler(context)
      return context.thread.call?.isMalformed == true ? .failure(EINVAL) : treatment
    }
  }
}
#endif
