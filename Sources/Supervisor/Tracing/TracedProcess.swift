#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// A process of a supervised program, and what its file descriptors stand for.
final class TracedProcess {
  /// How reads and writes of a descriptor are treated.
  enum File {
    /// They never wait.
    case plain
    case random
    /// The program's stdout (0) or stderr (1).
    case output(Int)
    /// They may wait; our copy of the descriptor tells whether they would.
    case stream(Descriptor)
  }

  let identifier: pid_t
  /// What `getpid` returns: the same in every run, and beyond every real process ID.
  let virtualIdentifier: pid_t
  let parent: TracedProcess?
  /// Nil once it has ended, like the handle: a zombie must not cost us descriptors.
  private(set) var memory: MemoryGauge?
  var hasHadSignal: Bool = false
  /// When `alarm` or `setitimer` sends SIGALRM next, and the interval after that.
  var alarm: (deadline: Int64, interval: Int64)?
  /// Where its vDSO reads the time; see `ProgramImage`.
  var clockAddress: Int?
  var publishedTime: (now: Int64, offset: Int64)?
  private var handle: Descriptor?
  private var files: [Int32: File] = [:]

  init(_ identifier: pid_t, virtual: pid_t, parent: TracedProcess?) {
    (self.identifier, virtualIdentifier, self.parent) = (identifier, virtual, parent)
    clockAddress = parent?.clockAddress
    memory = MemoryGauge(of: identifier)
    handle = Descriptor(owning: Int32(Kernel.openProcess(Int(identifier), 0)))
  }

  var hasEnded: Bool { handle == nil }

  func end() { (memory, handle) = (nil, nil) }

  /// Whether it is another process, or was started by that one or by its descendants.
  func isOfFamily(of other: pid_t) -> Bool {
    [identifier, virtualIdentifier].contains(other) || parent?.isOfFamily(of: other) == true
  }

  /// Our own descriptor for one of the process's open files.
  func copy(of number: Int32) throws(ProgramFailure) -> Descriptor {
    let handle = handle?.number ?? -ESRCH
    guard handle >= 0 else { throw .notStarted(call: "pidfd_open", code: -handle) }
    let copy = Int32(Kernel.copyDescriptor(Int(handle), Int(number)))
    guard copy >= 0 else { throw .notStarted(call: "pidfd_getfd", code: -copy) }
    return Descriptor(owning: copy)
  }

  /// What a descriptor stands for, given the inodes of stdout and stderr; nil if it is not open.
  func file(_ number: Int32, outputs: [ino_t]) throws(ProgramFailure) -> File? {
    if let known = files[number] { return known }
    let copy: Descriptor
    do throws(ProgramFailure) {
      copy = try self.copy(of: number)
    } catch {
      guard case .notStarted(let call, let code) = error, code != EBADF, code != ESRCH else {
        return nil
      }
      throw .lostControl(call: call, code: code)
    }
    let status = copy.status
    // The devices 1:8 and 1:9 are /dev/random and /dev/urandom.
    files[number] =
      switch status.st_mode & S_IFMT {
      case S_IFREG, S_IFDIR, S_IFBLK: .plain
      case S_IFCHR: [0x108, 0x109].contains(status.st_rdev) ? .random : .plain
      case S_IFIFO: outputs.firstIndex(of: status.st_ino).map(File.output) ?? .stream(copy)
      default: .stream(copy)
      }
    return files[number]
  }

  /// Drops our copy before the process closes a descriptor, or every copy; it would keep a pipe open.
  func forgetFile(_ number: Int32?) {
    if let number { files[number] = nil } else { files = [:] }
  }
}
#endif
