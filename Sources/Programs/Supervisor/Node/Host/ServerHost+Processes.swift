import Determinism
import OrreryCapture
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// A living process of a node's program, as an operator or the OOM killer sees it.
package struct ProcessSummary: Sendable {
  /// The process's virtual ID, as its own `getpid` returns it.
  package let identifier: Int32
  package let isMain: Bool
  /// The process's arguments with spaces between them, or the title that it has put in their place.
  package let commandLine: String
  /// The virtual nanoseconds since the process began, or since input last ended one of its waits.
  package let idleTime: RawDuration
  /// Whether the process computes, sleeps, syncs a file or waits on one connection, as opposed to waiting for new work.
  package let isOccupied: Bool
}

/// The signals by which a program can be asked to stop.
package enum StopSignal: String, CaseIterable, Sendable {
  case terminate = "SIGTERM"
  case interrupt = "SIGINT"
  case quit = "SIGQUIT"
  case hangUp = "SIGHUP"
  case user1 = "SIGUSR1"
  case user2 = "SIGUSR2"
  case windowChange = "SIGWINCH"

  /// Parses a signal in any of Docker's spellings, such as `SIGINT`, `INT` and `2`.
  package init?(named text: String) {
    let name: String = "SIG" + text.uppercased().trimmingPrefix("SIG")
    guard
      let signal = Self.allCases.first(where: { $0.rawValue == name || $0.number == Int32(text) })
    else { return nil }
    self = signal
  }

  package var number: Int32 {
    switch self {
    case .terminate: SIGTERM
    case .interrupt: SIGINT
    case .quit: SIGQUIT
    case .hangUp: SIGHUP
    case .user1: SIGUSR1
    case .user2: SIGUSR2
    case .windowChange: SIGWINCH
    }
  }
}

extension ProgramFailure {
  /// Whether this is a normal end for a program that was told to stop: exit code 0, death by the signal, or a shell's
  /// code for that.
  package var isOrderly: Bool {
    let signals: [Int32] = StopSignal.allCases.map(\.number) + [SIGKILL]
    return switch self {
    case .exited(let code): code == 0 || signals.contains(code - 128)
    case .killed(let signal): signals.contains(signal)
    default: false
    }
  }
}

extension ServerHost {
  /// The living processes of the node's program in the order of creation, without those of commands beside it.
  package var processes: [ProcessSummary] {
    #if os(Linux)
    if let kernel = (self as? Host)?.program?.kernel, kernel.failure == nil {
      return kernel.table.processes.filter { !$0.hasEnded && $0.traits.command == nil }
        .map { ProcessSummary(of: $0, in: kernel) }
    }
    #endif
    return []
  }

  /// Sends a signal to the main process, from outside of the node.
  package func send(_ signal: StopSignal) {
    #if os(Linux)
    guard let host = self as? Host, let kernel = host.program?.kernel,
      let main = kernel.table.processes.first, !main.hasEnded
    else { return }
    kernel.signals.send(signal.number, to: main, from: (SignalInfo.ofKill, 0))
    host.wakeProgram()
    #endif
  }

  /// Sends SIGKILL to all processes of a command that runs beside the program, given the number from `execute`.
  package func kill(command number: Int) {
    #if os(Linux)
    guard let kernel = (self as? Host)?.program?.kernel else { return }
    for process in kernel.table.processes
    where process.traits.command == number && !process.hasEnded {
      kill(ProcessSummary(of: process, in: kernel))
    }
    #endif
  }

  /// Ends one process by SIGKILL; if it is the main one, the node's next `run` reports the program's end.
  package func kill(_ victim: ProcessSummary) {
    #if os(Linux)
    guard let host = self as? Host, let kernel = host.program?.kernel,
      let process = kernel.table.existingProcess(named: victim.identifier), !process.hasEnded
    else { return }
    kernel.signals.send(SIGKILL, to: process)
    Reaper(kernel: kernel).awaitEnd(of: process)
    host.wakeProgram()
    #endif
  }
}

#if os(Linux)
extension ProcessSummary {
  fileprivate init(of process: TracedProcess, in kernel: SimulatedKernel) {
    let words: [ArraySlice<UInt8>] = (kernel.host?.plan.secrets ?? Secrets()).masking(
      ProcessFile("cmdline", of: process.identifier).bytes
    )
    .split { $0 == 0 || $0 == UInt8(ascii: " ") }
    let since: RawInstant = process.lastInput ?? process.traits.start ?? 0
    self.init(
      identifier: process.virtualIdentifier, isMain: process.parent == nil,
      commandLine: words.map { String(decoding: $0, as: UTF8.self) }.joined(separator: " "),
      idleTime: kernel.clock.reading(of: .monotonic) - since,
      isOccupied: kernel.table.threads.contains { $0.process === process && $0.isOccupied })
  }
}

extension TracedThread {
  /// Whether the thread is at work or in the middle of a request, as opposed to waiting for new work.
  ///
  /// A sleep or a wait on a connection counts as work only in a process's main thread, since other threads may be a
  /// runtime's housekeeping.
  fileprivate var isOccupied: Bool {
    guard let call, call.hasWaited, call.sync == nil else { return true }
    guard identifier == process.identifier else { return false }
    switch call.row.name {
    case "nanosleep", "clock_nanosleep": return true
    case "select", "pselect6": return Int32(truncatingIfNeeded: registers[0]) == 0
    case "poll", "ppoll":
      let request: pollfd? = registers[1] == 1 ? read(Pointer<pollfd>(registers[0])) : nil
      return request.map { isConnection($0.fd) } ?? false
    case "read", "recvfrom", "recvmsg", "write", "sendto", "sendmsg", "connect":
      return isConnection(Int32(truncatingIfNeeded: registers[0]))
    default: return false
    }
  }

  private func isConnection(_ number: Int32) -> Bool {
    (process.files[number] as? SocketFile)?.socket.connection != nil
  }
}
#endif
