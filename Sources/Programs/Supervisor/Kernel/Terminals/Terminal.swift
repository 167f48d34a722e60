#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// A simulated pseudo-terminal.
///
/// No real one is used, since it would pass bytes on in a kernel worker, at a time that we do not control.
final class Terminal {
  /// A weak reference to an open master or slave of the terminal, which the terminal must not keep open.
  struct End {
    weak var file: TerminalFile?
  }

  /// The terminal's number, which is the name of its slave below `/dev/pts`.
  let number: Int
  let owner: uid_t
  var line: LineDiscipline = LineDiscipline()
  /// The window size, as the 8 bytes of a `winsize`.
  var size: UInt64 = 0
  var isLocked: Bool = true
  /// The session whose controlling terminal this is, and the process group in the foreground.
  var control: (session: Int, group: Int)?
  private var ends: [End] = []
  private var hasHadSlave: Bool = false

  init(number: Int, owner: uid_t) { (self.number, self.owner) = (number, owner) }

  private var files: [TerminalFile] { ends.compactMap(\.file) }
  var isOpen: Bool { !files.isEmpty }
  var hasMaster: Bool { files.contains(where: \.isMaster) }
  var hasLostSlaves: Bool { hasHadSlave && files.allSatisfy(\.isMaster) }

  func open(_ placeholder: Placeholder, asMaster: Bool) -> TerminalFile {
    let file = TerminalFile(placeholder, of: self, isMaster: asMaster)
    ends = ends.filter { $0.file != nil } + [End(file: file)]
    hasHadSlave = hasHadSlave || !asMaster
    refresh()
    return file
  }

  /// Updates the real eventfd that stands for each open end, so that epoll finds it readable exactly when that end is.
  ///
  /// With `hasNewBytes`, edge-triggered epoll gets a new event even if the end was readable already.
  func refresh(hasNewBytes: Bool = false) {
    for file in files {
      let isReadable: Bool = file.events & (POLLIN | POLLHUP) != 0
      if !isReadable || hasNewBytes { file.placeholder.lower() }
      if isReadable { file.placeholder.raise() }
    }
  }
}

/// An open end of a pseudo-terminal.
final class TerminalFile: SimulatedFile, @unchecked Sendable {
  let placeholder: Placeholder
  let terminal: Terminal
  let isMaster: Bool

  fileprivate init(_ placeholder: Placeholder, of terminal: Terminal, isMaster: Bool) {
    (self.placeholder, self.terminal, self.isMaster) = (placeholder, terminal, isMaster)
  }

  deinit { terminal.refresh() }

  var events: Int32 {
    guard terminal.hasMaster else {
      return PollEvents.readable | PollEvents.writable | POLLERR | POLLHUP
    }
    let isReadable: Bool = isMaster ? !terminal.line.output.isEmpty : terminal.line.hasInput
    let hangUp: Int32 = isMaster && terminal.hasLostSlaves ? POLLHUP : 0
    return (isReadable ? PollEvents.readable : 0) | (room > 0 ? PollEvents.writable : 0) | hangUp
  }

  /// How many bytes can be written to this end of the terminal without waiting.
  var room: Int { isMaster ? terminal.line.inputRoom : terminal.line.outputRoom }

  /// The path that the file's link in `/proc/PID/fd` shows, which `ttyname` reads.
  var linkText: String? { isMaster ? "/dev/ptmx" : TerminalCalls.path(of: terminal) }

  func read(_ access: FileAccess, in call: CallContext) -> Treatment {
    TerminalCalls(call).read(self, into: access.transfer)
  }

  func write(_ access: FileAccess, in call: CallContext) -> Treatment {
    TerminalCalls(call).write(access.transfer, to: self)
  }
}

/// The pseudo-terminals of a real server.
final class TerminalTable {
  private(set) var all: [Terminal] = []

  /// Adds a terminal with the lowest free number.
  ///
  /// It is removed again unless one of its ends is opened before the scheduler next picks a thread.
  func add(owner: uid_t) -> Terminal {
    var number: Int = 0
    while all.contains(where: { $0.number == number }) { number += 1 }
    all.append(Terminal(number: number, owner: owner))
    return all[all.count - 1]
  }

  func controlling(_ process: TracedProcess) -> Terminal? {
    all.first { $0.control?.session == process.session }
  }

  /// Sends the signals that keys such as Ctrl-C and hang-ups have raised, and removes the terminals that are closed.
  func sendSignals(by delivery: SignalDelivery) {
    guard !all.isEmpty else { return }
    for terminal in all {
      defer { terminal.line.signals = [] }
      guard let (session, group) = terminal.control else { continue }
      let leader: TracedProcess? = delivery.table.thread(named: pid_t(session))?.process
      if leader == nil { terminal.line.signals.append(SIGHUP) }
      for signal in terminal.line.signals {
        for member in delivery.table.members(ofGroup: group) where !member.hasEnded {
          delivery.send(signal, to: member)
        }
      }
      if let leader, !terminal.hasMaster { delivery.send(SIGHUP, to: leader) }
      if leader == nil || !terminal.hasMaster { terminal.control = nil }
    }
    all.removeAll { !$0.isOpen }
  }
}
#endif
