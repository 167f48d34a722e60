#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The requests of `ioctl` to a pseudo-terminal.
extension TerminalCalls {
  private enum Request: UInt32 {
    /// `TCGETS`, `TCSETS`, `TCSETSW` and `TCSETSF`.
    case getSettings = 0x5401, setSettings, setAfterDraining, setAfterFlushing
    /// The `ioctl` requests `TCGETS2`, `TCSETS2`, `TCSETSW2` and `TCSETSF2`, whose `termios2` adds the input and output
    /// baud rates to `termios`.
    case getLong = 0x802c_542a, setLong = 0x402c_542b, setLongAfterDraining, setLongAfterFlushing
    /// `TCSBRK`, `TCXONC`, `TCFLSH`, `TIOCEXCL` and `TIOCNXCL`.
    case drain = 0x5409, flow, flush, exclude, share
    /// `TIOCSCTTY`, `TIOCGPGRP`, `TIOCSPGRP` and `TIOCOUTQ`.
    case takeControl = 0x540e, getGroup, setGroup, countUnsent
    /// `TIOCGWINSZ`, `TIOCSWINSZ`, `FIONREAD` and `TIOCPKT`.
    case getSize = 0x5413, setSize, countUnread = 0x541b, setPacketMode = 0x5420
    /// `TIOCNOTTY` and `TIOCGSID`.
    case giveUpControl = 0x5422, getSession = 0x5429
    /// `TIOCGPTN`, `TIOCSPTLCK` and `TIOCGPTPEER`.
    case getNumber = 0x8004_5430, setLock = 0x4004_5431, openSlave = 0x5441
  }

  /// Handles `ioctl` on a simulated pseudo-terminal; nil if the descriptor is not one.
  ///
  /// Requests that apply to every kind of file, such as `FIONBIO`, go to the real descriptor that stands in for the
  /// terminal.
  func control(_ number: Int32, request code: UInt32, value: Int) -> Treatment? {
    guard let file = simulated(TerminalFile.self, number) else { return nil }
    guard let request = Request(rawValue: code) else { return .execute }
    let terminal: Terminal = file.terminal
    guard terminal.hasMaster else { return .failure(EIO) }
    switch request {
    case .getSettings, .getLong:
      let speeds = Pointer<UInt32>(value &+ MemoryLayout<TerminalSettings>.size)
      if request == .getLong { thread.write(all: [38_400, 38_400], to: speeds) }
      return give(terminal.line.settings, at: value)
    case .setSettings, .setAfterDraining, .setAfterFlushing, .setLong, .setLongAfterDraining,
      .setLongAfterFlushing:
      guard let settings = thread.read(Pointer<TerminalSettings>(value)) else {
        return .failure(EFAULT)
      }
      if [.setAfterFlushing, .setLongAfterFlushing].contains(request) {
        terminal.line.discardInput()
      }
      terminal.line.settings = settings
      noteTransfer(through: terminal, hasNewBytes: false)
      return .answer(0)
    case .flush: return flush(file, queue: Int32(truncatingIfNeeded: value))
    case .drain, .flow, .exclude, .share: return .answer(0)
    case .setPacketMode: return kernel.refuse("TIOCPKT", with: ENOTTY)
    case .countUnsent: return give(Int32(0), at: value)
    case .countUnread:
      return give(
        Int32(file.isMaster ? terminal.line.output.count : terminal.line.inputCount), at: value)
    case .getSize: return give(terminal.size, at: value)
    case .setSize:
      guard let size = thread.read(Pointer<UInt64>(value)) else { return .failure(EFAULT) }
      if size != terminal.size { terminal.line.signals.append(SIGWINCH) }
      terminal.size = size
      return .answer(0)
    case .getNumber, .setLock, .openSlave: return controlMaster(file, by: request, value: value)
    case .takeControl: return takeControl(of: terminal) ? .answer(0) : .failure(EPERM)
    case .getGroup, .setGroup, .getSession, .giveUpControl:
      return controlJobs(on: file, by: request, value: value)
    }
  }

  private func flush(_ file: TerminalFile, queue: Int32) -> Treatment {
    guard [TCIFLUSH, TCOFLUSH, TCIOFLUSH].contains(queue) else { return .failure(EINVAL) }
    // What an end has written is with the other already.
    guard queue != TCOFLUSH else { return .answer(0) }
    if file.isMaster { file.terminal.line.output = [] } else { file.terminal.line.discardInput() }
    noteTransfer(through: file.terminal, hasNewBytes: false)
    return .answer(0)
  }

  private func controlMaster(_ file: TerminalFile, by request: Request, value: Int) -> Treatment {
    guard file.isMaster else { return .failure(request == .openSlave ? EIO : ENOTTY) }
    guard request != .getNumber else { return give(Int32(file.terminal.number), at: value) }
    guard request != .openSlave else {
      return open(.slave(file.terminal), flags: Int32(truncatingIfNeeded: value))
    }
    guard let lock = thread.read(Pointer<Int32>(value)) else { return .failure(EFAULT) }
    file.terminal.isLocked = lock != 0
    return .answer(0)
  }

  private func controlJobs(on file: TerminalFile, by request: Request, value: Int) -> Treatment {
    let terminal: Terminal = file.terminal
    let isOwn: Bool = terminal.control?.session == process.session
    switch request {
    case .getGroup where isOwn || file.isMaster:
      return give(pid_t(terminal.control?.group ?? 0), at: value)
    case .getSession where isOwn || file.isMaster:
      return terminal.control.map { give(pid_t($0.session), at: value) } ?? .failure(ENOTTY)
    case .setGroup where isOwn:
      guard let group = thread.read(Pointer<pid_t>(value)) else { return .failure(EFAULT) }
      guard group >= 0 else { return .failure(EINVAL) }
      let member: TracedProcess? =
        kernel.table.members(ofGroup: Int(group)).first
        ?? kernel.table.existingProcess(named: group)
      guard let member else { return .failure(ESRCH) }
      guard member.session == process.session else { return .failure(EPERM) }
      terminal.control?.group = Int(group)
      return .answer(0)
    case .giveUpControl where isOwn:
      guard process.session == process.virtualIdentifier else { return .answer(0) }
      terminal.line.signals.append(SIGHUP)
      kernel.terminals.sendSignals(by: kernel.signals)
      terminal.control = nil
      return .answer(0)
    default: return .failure(ENOTTY)
    }
  }

  private func give<Value: BitwiseCopyable>(_ value: Value, at address: Int) -> Treatment {
    thread.write(value, to: Pointer(address)) ? .answer(0) : .failure(EFAULT)
  }
}
#endif
