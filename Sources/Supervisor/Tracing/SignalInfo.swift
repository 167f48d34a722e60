#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// `siginfo_t` of x86-64.
struct SignalInfo: BitwiseCopyable {
  /// `SI_USER`, `SI_TIMER` and `SI_TKILL`.
  static let (ofKill, ofTimer, ofThreadKill): (Int32, Int32, Int32) = (0, -2, -6)

  private var words: InlineArray<32, Int32> = InlineArray(repeating: 0)

  init() {}

  init(_ signal: Int32, ofTimer timer: Int32, value: (Int32, Int32)) {
    (words[0], words[2], words[4]) = (signal, Self.ofTimer, timer)
    (words[6], words[7]) = value
  }

  var signal: Int32 {
    get { words[0] }
    set { words[0] = newValue }
  }

  var code: Int32 {
    get { words[2] }
    set { words[2] = newValue }
  }

  /// The process that sent it, the child that it is about, or its timer.
  var sender: Int32 {
    get { words[4] }
    set { words[4] = newValue }
  }

  var isAboutChild: Bool { signal == SIGCHLD && code > 0 }

  mutating func setOverrun(_ count: Int32) { words[5] = count }

  /// The processor time of a child is real.
  mutating func eraseTimes() {
    for place in 8..<12 { words[place] = 0 }
  }

  /// The same as a `signalfd_siginfo`.
  var record: [Int32] {
    var record: [Int32] = Array(repeating: 0, count: 32)
    (record[0], record[1], record[2]) = (words[0], words[1], words[2])
    let (sender, second) = code == Self.ofTimer ? (6, 8) : (3, 4)
    (record[sender], record[second]) = (words[4], words[5])
    if isAboutChild {
      record[10] = words[6]
    } else {
      (record[11], record[12], record[13]) = (words[6], words[6], words[7])
    }
    return record
  }
}
#endif
