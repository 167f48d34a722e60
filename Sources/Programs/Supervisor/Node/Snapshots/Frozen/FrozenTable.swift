#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The parsed `/proc/PID/fdinfo` file of one descriptor.
struct DescriptorDetails {
  private let rows: [[String]]

  init(of number: Int32, in process: TracedProcess) {
    rows = ProcessFile("fdinfo/\(number)", of: process.identifier).lines.map { line in
      line.split { $0 <= 32 }.map { String(decoding: $0, as: UTF8.self) }
    }
  }

  /// For each line that begins with a label, the words that follow the label.
  func lines(_ label: String) -> [[String]] {
    rows.filter { $0.first == label }.map { Array($0.dropFirst()) }
  }

  func number(_ label: String, radix: Int) -> UInt64? {
    lines(label).first?.first.flatMap { UInt64($0, radix: radix) }
  }
}

/// A snapshot's record of the descriptors and file locks of one process, whose fork receives its files through a
/// socket.
struct FrozenTable {
  /// How many descriptors are sent in one message; `SCM_MAX_FD` is 253, and an even count needs no padding.
  private static let batch: Int = 252

  private let owner: FrozenProcess
  /// The saved descriptor table: for each number, an index into the node's list of open files and the close-on-exec
  /// flag; nil if it is closed.
  private var slots: [(file: Int, closesOnExec: Bool)?] = [nil, nil]
  /// The file locks to take again, each as an `fcntl` command with its `struct flock` in `range`, or a `flock`
  /// operation.
  private var locks: [(number: Int, command: Int32, range: [Int]?)] = []
  /// The supervisor's end of the Unix socket through which a restored process receives its open files.
  ///
  /// The process's end has the descriptor number `slots.count`, above all that are restored.
  private var channel: Descriptor?

  init(of owner: FrozenProcess) {
    self.owner = owner
  }

  mutating func add(_ number: Int, for file: Int, with details: DescriptorDetails)
    throws(SnapshotObstacle)
  {
    while slots.count <= number { slots += [nil, nil] }
    slots[number] = (file, (details.number("flags:", radix: 8) ?? 0) & UInt64(O_CLOEXEC) != 0)
    for words in details.lines("lock:") {
      guard words.count == 8, let start = Int(words[6]),
        ["FLOCK", "POSIX", "OFDLCK"].contains(words[1])
      else {
        throw SnapshotObstacle("a process has a lease on a file")
      }
      let isExclusive: Bool = words[3] == "WRITE"
      let range: [Int] = [
        Int(isExclusive ? F_WRLCK : F_RDLCK), start, Int(words[7]).map { $0 - start + 1 } ?? 0, 0,
      ]
      locks.append(
        words[1] == "FLOCK"
          ? (number, LOCK_NB | (isExclusive ? LOCK_EX : LOCK_SH), nil)
          : (number, words[1] == "POSIX" ? F_SETLK : LockCalls.setOfFile, range))
    }
  }

  mutating func freeze() throws(SnapshotObstacle) {
    let inject: Injector = owner.inject
    try inject(.closeRange, 0, slots.count)
    let ends: [Int] = try inject.makeSocketPair(type: Linux.datagram)
    try inject(.duplicate, ends[1], slots.count)
    try inject(.close, ends[1])
    channel = try inject.take(ends[0])
  }

  /// Gives the process's fork its files under their old descriptors, and takes its locks again.
  ///
  /// Received files take the lowest free numbers, so the gaps are filled first and closed afterwards.
  func restore(from files: [Descriptor]) throws(SnapshotObstacle) {
    guard let channel else { preconditionFailure("only what is frozen is restored") }
    let inject: Injector = owner.inject
    for start in stride(from: 0, to: slots.count, by: Self.batch) {
      let numbers: [Int32] = slots[start...].prefix(Self.batch).map {
        ($0.map { files[$0.file] } ?? channel).number
      }
      let size: Int = 16 + 4 * numbers.count
      var rights: [Int32] = [Int32(size), 0, SOL_SOCKET, Int32(SCM_RIGHTS)] + numbers
      let sent: Int = rights.withUnsafeMutableBytes { rights in
        var message: msghdr = msghdr()
        (message.msg_control, message.msg_controllen) = (rights.baseAddress, size)
        return sendmsg(channel.number, &message, 0)
      }
      guard sent == 0 else { throw SnapshotObstacle("sendmsg", code: errno) }
      var header: msghdr = msghdr()
      header.msg_control = UnsafeMutableRawPointer(
        bitPattern: inject.scratch + MemoryLayout<msghdr>.stride)
      header.msg_controllen = size
      try inject(.receiveMessage, slots.count, inject.lend([header]), Int(MSG_DONTWAIT))
      header = try inject.results(1)[0]
      try SnapshotObstacle.unless(
        header.msg_controllen == size, "a fork did not receive all of its files")
    }
    for gap in (slots + [nil]).split(whereSeparator: { $0 != nil }) {
      try inject(.closeRange, gap.startIndex, gap.endIndex - 1)
    }
    for run in slots.split(whereSeparator: { $0?.closesOnExec == false }) {
      try inject(.closeRange, run.startIndex, run.endIndex - 1, Linux.onlyMarks)
    }
    for (number, command, range) in locks {
      try inject(
        range == nil ? .lockFile : .controlFile, number, Int(command), inject.lend(range ?? []))
    }
  }
}
#endif
