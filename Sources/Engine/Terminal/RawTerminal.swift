import OrreryPlatform
import Synchronization

/// A terminal that hands over every key at once, and gets its ways back whatever happens.
///
/// There is one terminal, so there is one of these. It is restored when somebody leaves, when the
/// process is stopped or ended by a signal, and when it dies of a mistake.
package enum RawTerminal {
  /// What happened while somebody waited for keys.
  package enum Event: Equatable, Sendable {
    /// Keys were pressed.
    case keys([Key])
    /// The window has another size, or the picture was lost: paint it anew.
    case resized
    /// There is nobody at the keyboard any more, or the process is asked to end.
    case closed
  }

  /// What the terminal was like; written before any handler can read it.
  private nonisolated(unsafe) static var original = termios()
  private static let isRaw = Atomic<Bool>(false)
  private static let isFullScreen = Atomic<Bool>(false)
  private static let isChanged = Atomic<Bool>(false)
  private static let isEnding = Atomic<Bool>(false)
  private static let isToStop = Atomic<Bool>(false)

  /// Signals that end a process because of a mistake in it.
  private static var fatalSignals: [Int32] {
    [SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV]
  }

  /// Hands the terminal over; false if there is none at stdin.
  package static func enter(fullScreen: Bool) -> Bool {
    guard isRaw.load(ordering: .relaxed) || tcgetattr(0, &original) == 0 else { return false }
    isFullScreen.store(fullScreen, ordering: .relaxed)
    install()
    resume()
    return true
  }

  /// Gives the terminal back.
  package static func leave() {
    guard isRaw.exchange(false, ordering: .relaxed) else { return }
    if isFullScreen.load(ordering: .relaxed) { send("\u{1B}[0m\u{1B}[?25h\u{1B}[?1049l") }
    tcsetattr(0, TCSADRAIN, &original)
  }

  /// The number of columns and rows.
  package static var size: (width: Int, height: Int) {
    var size = winsize()
    guard ioctl(1, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0 else { return (80, 24) }
    return (Int(size.ws_col), Int(size.ws_row))
  }

  /// Waits for keys, for another size of the window, or for the end.
  package static func wait() -> Event {
    var bytes = [UInt8](repeating: 0, count: 4_096)
    while true {
      if isEnding.load(ordering: .relaxed) { return .closed }
      if isToStop.exchange(false, ordering: .relaxed) { suspend() }
      if isChanged.exchange(false, ordering: .relaxed) {
        // A program that had the terminal meanwhile may have left it otherwise.
        resume()
        return .resized
      }
      let count = read(0, &bytes, bytes.count)
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { return .closed }
      let keys = Key.keys(in: String(decoding: bytes[..<count], as: UTF8.self))
      guard keys.contains(.control("z")) else { return .keys(keys) }
      suspend()
      return isEnding.load(ordering: .relaxed) ? .closed : .resized
    }
  }

  /// Lets the shell have the terminal until somebody brings the process back.
  private static func suspend() {
    leave()
    signal(SIGTSTP, SIG_DFL)
    raise(SIGTSTP)
    install()
    resume()
  }

  private static func resume() {
    // A shell wakes a stopped job to kill it, and keeps the terminal meanwhile.
    if isEnding.load(ordering: .relaxed) { return }
    var raw = original
    cfmakeraw(&raw)
    // Lines that are written still end as everywhere.
    raw.c_oflag |= tcflag_t(OPOST)
    tcsetattr(0, TCSADRAIN, &raw)
    isRaw.store(true, ordering: .relaxed)
    if isFullScreen.load(ordering: .relaxed) { send("\u{1B}[?1049h") }
  }

  private static func install() {
    for number in fatalSignals + [SIGHUP] { Signals.handle(number) { RawTerminal.die(of: $0) } }
    for number in [SIGTERM, SIGINT] {
      Signals.handle(number) { _ in RawTerminal.isEnding.store(true, ordering: .relaxed) }
    }
    Signals.handle(SIGTSTP) { _ in RawTerminal.isToStop.store(true, ordering: .relaxed) }
    for number in [SIGWINCH, SIGCONT] {
      Signals.handle(number) { _ in RawTerminal.isChanged.store(true, ordering: .relaxed) }
    }
  }

  /// Runs inside a signal handler: restores the terminal, and lets the signal do what it does.
  private static func die(of number: Int32) {
    leave()
    signal(number, SIG_DFL)
    raise(number)
  }

  /// Writes a sequence; safe inside a signal handler.
  private static func send(_ sequence: StaticString) {
    _ = write(1, sequence.utf8Start, sequence.utf8CodeUnitCount)
  }
}
