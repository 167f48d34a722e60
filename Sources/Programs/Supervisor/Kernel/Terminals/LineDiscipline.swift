#if os(Linux)
import OrreryPlatform

/// The kernel's `termios`, which is shorter than that of libc, with the defaults of a pseudo-terminal.
struct TerminalSettings: BitwiseCopyable {
  var input: Int32 = ICRNL | IXON
  var output: Int32 = OPOST | ONLCR
  var control: Int32 = 0xbf
  var local: Int32 = ISIG | ICANON | ECHO | ECHOE | ECHOK | ECHOCTL | ECHOKE | IEXTEN
  var discipline: UInt8 = 0
  var characters: InlineArray<19, UInt8> = [
    3, 28, 127, 21, 4, 0, 1, 0, 17, 19, 26, 0, 18, 15, 23, 22, 0, 0, 0,
  ]

  /// The special character at an index such as `VINTR`; zero means that it is disabled.
  subscript(index: Int32) -> UInt8 { characters[Int(index)] }

  func has(_ flags: Int32) -> Bool { local & flags == flags }
}

/// The simulated line discipline of a terminal: line editing, echo, signal keys and the translation of line ends.
struct LineDiscipline {
  /// How many bytes each direction of a terminal buffers before a writer has to wait.
  static let capacity: Int = 16_384
  private static let longestLine: Int = 4_095
  private static let (newline, carriageReturn, space): (UInt8, UInt8, UInt8) = (10, 13, 32)

  var settings: TerminalSettings = TerminalSettings() {
    didSet {
      guard settings.has(ICANON) != oldValue.has(ICANON) else { return }
      let all: [UInt8] = lines.flatMap(\.self) + unfinished
      (lines, unfinished) = settings.has(ICANON) && !all.isEmpty ? ([all], []) : ([], all)
    }
  }
  /// The bytes that the terminal's master has yet to read.
  var output: [UInt8] = []
  /// The signals that keys such as Ctrl-C have raised, and that have yet to be sent.
  var signals: [Int32] = []
  /// The finished lines of input that the slave has yet to read; an empty one is an end of file.
  private var lines: [[UInt8]] = []
  /// The line that is being edited, or all unread input if `ICANON` is off.
  private var unfinished: [UInt8] = []
  private var isNextLiteral: Bool = false

  /// How many bytes the slave could read.
  var inputCount: Int {
    settings.has(ICANON) ? lines.reduce(0) { $0 + $1.count } : unfinished.count
  }
  var inputRoom: Int { max(0, Self.capacity - inputCount - lines.count) }
  var outputRoom: Int { max(0, Self.capacity - output.count) }

  /// Whether `poll` reports the terminal's slave as readable.
  var hasInput: Bool {
    guard !settings.has(ICANON) else { return !lines.isEmpty }
    return unfinished.count >= (settings[VTIME] == 0 ? max(1, Int(settings[VMIN])) : 1)
  }

  /// Removes and returns up to `count` bytes of input for the slave; with `ICANON`, at most one line.
  mutating func takeInput(atMost count: Int) -> [UInt8] {
    guard settings.has(ICANON) else {
      defer { unfinished = Array(unfinished.dropFirst(count)) }
      return Array(unfinished.prefix(count))
    }
    guard !lines.isEmpty else { return [] }
    let line: [UInt8] = lines.removeFirst()
    if line.count > count { lines.insert(Array(line[count...]), at: 0) }
    return Array(line.prefix(count))
  }

  mutating func discardInput() { (lines, unfinished) = ([], []) }

  /// Adds a byte that the slave writes, or an echo, to the master's output, translating line ends.
  mutating func show(_ byte: UInt8) {
    let flags: Int32 = settings.output & OPOST != 0 ? settings.output : 0
    if byte == Self.newline, flags & ONLCR != 0 { output.append(Self.carriageReturn) }
    output.append(byte == Self.carriageReturn && flags & OCRNL != 0 ? Self.newline : byte)
  }

  /// Processes a byte that the master writes as if it was typed: as a signal key, an editing key or input.
  mutating func type(_ given: UInt8) {
    var byte: UInt8 = settings.input & ISTRIP != 0 ? given & 0x7f : given
    guard !isNextLiteral else {
      isNextLiteral = false
      return append(byte)
    }
    if settings.input & IXON != 0, matches(byte, among: [VSTART, VSTOP]) { return }
    for (key, signal) in [(VINTR, SIGINT), (VQUIT, SIGQUIT), (VSUSP, SIGTSTP)]
    where settings.has(ISIG) && matches(byte, among: [key]) {
      if !settings.has(NOFLSH) { discardInput() }
      signals.append(signal)
      return echo(byte)
    }
    if byte == Self.carriageReturn {
      guard settings.input & IGNCR == 0 else { return }
      if settings.input & ICRNL != 0 { byte = Self.newline }
    } else if byte == Self.newline, settings.input & INLCR != 0 {
      byte = Self.carriageReturn
    }
    if settings.has(ICANON) { edit(with: byte) } else { append(byte) }
  }

  private mutating func edit(with byte: UInt8) {
    if matches(byte, among: [VERASE]) {
      return erase(min(1, unfinished.count), by: byte, if: ECHOE)
    }
    if matches(byte, among: [VKILL]) {
      return erase(unfinished.count, by: byte, if: ECHOE | ECHOK | ECHOKE)
    }
    if settings.has(IEXTEN), matches(byte, among: [VWERASE]) {
      let isOfWord = { (byte: UInt8) in isalnum(Int32(byte)) != 0 || byte == UInt8(ascii: "_") }
      let kept: Int = unfinished.reversed().drop { !isOfWord($0) }.drop(while: isOfWord).count
      return erase(unfinished.count - kept, by: byte, if: 0)
    }
    if settings.has(IEXTEN), matches(byte, among: [VLNEXT]) {
      if settings.has(ECHO | ECHOCTL) { output += Array("^\u{8}".utf8) }
      return isNextLiteral = true
    }
    let endsLine: Bool = byte == Self.newline || matches(byte, among: [VEOL, VEOL2])
    guard endsLine || matches(byte, among: [VEOF]) else { return append(byte) }
    if endsLine { echo(byte) }
    if byte == Self.newline, settings.has(ECHONL), !settings.has(ECHO) { show(byte) }
    lines.append(unfinished + (endsLine ? [byte] : []))
    unfinished = []
  }

  /// Erases the last characters of the line being edited.
  ///
  /// If `flags` are set they vanish from the screen; otherwise the key is echoed.
  private mutating func erase(_ count: Int, by key: UInt8, if flags: Int32) {
    guard count > 0 else { return }
    let columns: Int = unfinished.suffix(count).reduce(0) { $0 + echoed($1).count }
    unfinished.removeLast(count)
    guard settings.has(ECHO | flags) else { return echo(key) }
    output += repeatElement([8, Self.space, 8], count: columns).joined()
  }

  private mutating func append(_ byte: UInt8) {
    echo(byte)
    if !settings.has(ICANON) || unfinished.count < Self.longestLine { unfinished.append(byte) }
  }

  private mutating func echo(_ byte: UInt8) {
    guard settings.has(ECHO), outputRoom > 0 else { return }
    for shown in echoed(byte) { show(shown) }
  }

  private func echoed(_ byte: UInt8) -> [UInt8] {
    let isControl: Bool = (byte < Self.space || byte == 127) && byte != 9 && byte != Self.newline
    return isControl && settings.has(ECHOCTL) ? [UInt8(ascii: "^"), byte ^ 0x40] : [byte]
  }

  private func matches(_ byte: UInt8, among keys: [Int32]) -> Bool {
    byte != 0 && keys.contains { settings[$0] == byte }
  }
}
#endif
