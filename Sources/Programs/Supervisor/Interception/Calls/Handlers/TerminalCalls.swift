#if os(Linux)
import Determinism
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Handles opening, reading and writing pseudo-terminals; no real file stands behind their paths.
struct TerminalCalls: ServerCallHandler {
  /// The terminal device that a path or a descriptor names.
  enum Device {
    /// `/dev/ptmx` and `/dev/tty`.
    case master, controlling
    case slave(Terminal)
  }

  private static let slaveFolder: String = "/dev/pts/"

  let call: CallContext

  /// The terminal device at a location; nil for any other file.
  func device(at path: Location) -> Device? {
    switch path.text {
    case "":
      return simulated(TerminalFile.self, path.descriptor).map {
        $0.isMaster ? .master : .slave($0.terminal)
      }
    case "/dev/ptmx", "/dev/pts/ptmx": return .master
    case "/dev/tty": return .controlling
    default:
      return kernel.terminals.all.first { Self.path(of: $0) == path.text && $0.hasMaster }.map {
        .slave($0)
      }
    }
  }

  static func path(of terminal: Terminal) -> String {
    slaveFolder + String(terminal.number)
  }

  /// Returns the `stat` of a terminal device, with Linux's device numbers, by which libc recognizes a pseudo-terminal's
  /// slave.
  func status(of device: Device) -> stat {
    var status = stat()
    (status.st_dev, status.st_nlink, status.st_blksize) = (3, 1, 1_024)
    let time: timespec = FileAttributes.parts(of: kernel.clock.epoch)
    (status.st_atim, status.st_mtim, status.st_ctim) = (time, time, time)
    switch device {
    case .controlling: (status.st_ino, status.st_rdev, status.st_mode) = (1, 0x500, S_IFCHR | 0o666)
    case .master: (status.st_ino, status.st_rdev, status.st_mode) = (2, 0x502, S_IFCHR | 0o666)
    case .slave(let terminal):
      let minor = dev_t(terminal.number)
      status.st_rdev = 0x8800 | (minor & 0xff) | (minor >> 8) << 20
      (status.st_ino, status.st_mode) = (minor + 3, S_IFCHR | 0o620)
      (status.st_uid, status.st_gid) = (terminal.owner, 5)
    }
    return status
  }

  func open(_ device: Device, flags: Int32) -> Treatment {
    guard flags & O_DIRECTORY == 0 else { return .failure(ENOTDIR) }
    let kept = Int(flags & (O_CLOEXEC | O_NONBLOCK))
    switch device {
    case .master:
      return DescriptorCalls(call).create(flags: kept) {
        kernel.terminals.add(owner: UserCalls(call).credentials.users.files).open(
          $0, asMaster: true)
      }
    case .controlling:
      guard let terminal = kernel.terminals.controlling(process) else { return .failure(ENXIO) }
      return open(.slave(terminal), flags: flags)
    case .slave(let terminal):
      guard !terminal.isLocked else { return .failure(EIO) }
      if flags & O_NOCTTY == 0, flags & O_ACCMODE != O_WRONLY { _ = takeControl(of: terminal) }
      return DescriptorCalls(call).create(flags: kept) { terminal.open($0, asMaster: false) }
    }
  }

  /// Makes a terminal the controlling terminal of the caller's session, and returns whether it is that afterwards.
  ///
  /// The caller must lead its session, which must have no other terminal, and the terminal must be free.
  func takeControl(of terminal: Terminal) -> Bool {
    guard process.session == process.virtualIdentifier else { return false }
    if let own = kernel.terminals.controlling(process) { return own === terminal }
    guard terminal.control == nil else { return false }
    terminal.control = (process.session, process.group)
    return true
  }

  func read(_ file: TerminalFile, into transfer: Transfer) -> Treatment {
    guard let buffers = transfer.buffers(in: thread) else { return .failure(EFAULT) }
    let terminal: Terminal = file.terminal
    let room: Int = buffers.reduce(0) { $0 + min($1.length, 1 << 20) }
    guard room > 0, terminal.hasMaster else { return .answer(0) }
    var bytes: ArraySlice<UInt8>
    if file.isMaster {
      bytes = terminal.line.output.prefix(min(room, 4_095))
      guard !bytes.isEmpty else { return terminal.hasLostSlaves ? .failure(EIO) : wait(on: file) }
      terminal.line.output.removeFirst(bytes.count)
    } else {
      guard isOver(reading: room, from: file) else { return wait(on: file) }
      bytes = terminal.line.takeInput(atMost: room)[...]
    }
    let count: Int = bytes.count
    noteTransfer(through: terminal, hasNewBytes: false)
    for buffer in buffers {
      guard thread.write(all: Array(bytes.prefix(buffer.length)), to: buffer.base) else {
        return .failure(EFAULT)
      }
      bytes = bytes.dropFirst(buffer.length)
    }
    return .answer(count)
  }

  /// Whether a read of a pseudo-terminal's slave returns instead of waiting, by the rules of `ICANON`, or else of
  /// `VMIN` and `VTIME`.
  private func isOver(reading room: Int, from file: TerminalFile) -> Bool {
    let line: LineDiscipline = file.terminal.line
    guard !line.settings.has(ICANON) else { return line.hasInput }
    let (least, tenths) = (Int(line.settings[VMIN]), Int64(line.settings[VTIME]))
    guard line.inputCount < min(room, max(1, least)), least > 0 || tenths > 0 else { return true }
    guard file.placeholder.copy.isBlocking else { return line.inputCount > 0 }
    guard tenths > 0, least == 0 || line.inputCount > 0 else { return false }
    // The timer starts with the call, and again with each new byte.
    if thread.call?.deadline == nil || thread.call?.progress != line.inputCount {
      thread.call?.deadline = clock.deadline(after: .milliseconds(100 * tenths))
      thread.call?.progress = line.inputCount
    }
    return remainingTime == .zero
  }

  func write(_ transfer: Transfer, to file: TerminalFile) -> Treatment {
    let (terminal, before) = (file.terminal, thread.call?.progress ?? 0)
    guard terminal.hasMaster else { return before > 0 ? .answer(before) : .failure(EIO) }
    guard let (bytes, hasMore) = transfer.bytes(in: thread, from: before, atMost: file.room) else {
      return .failure(EFAULT)
    }
    for byte in bytes {
      if file.isMaster { terminal.line.type(byte) } else { terminal.line.show(byte) }
    }
    if !bytes.isEmpty { noteTransfer(through: terminal, hasNewBytes: true) }
    let done: Int = before + bytes.count
    guard hasMore, done == 0 || file.placeholder.copy.isBlocking && !isInterrupted() else {
      return .answer(done)
    }
    thread.call?.progress = done
    return wait(on: file)
  }

  func noteTransfer(through terminal: Terminal, hasNewBytes: Bool) {
    terminal.refresh(hasNewBytes: hasNewBytes)
    clock.noteProgress()
    kernel.scheduler.noteChange()
  }

  private func wait(on file: TerminalFile) -> Treatment {
    file.placeholder.copy.isBlocking ? awaitChange() : wouldBlock()
  }
}
#endif
