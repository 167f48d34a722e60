#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// What a thread has asked of `clone`, `clone3`, `fork` or `vfork`.
///
/// The ptrace event does not tell a thread from a process: Linux chooses it by the exit signal.
struct CloneRequest {
  /// The `CLONE_` flags that the supervisor must track.
  enum Flag: Int {
    case memory = 0x100
    case workingDirectory = 0x200
    case descriptors = 0x400
    /// `CLONE_VFORK`, with which the parent waits until the child calls exec or ends.
    case untilExec = 0x4000
    case parent = 0x8000
    case thread = 0x1_0000
  }

  /// The first fields of `clone_args`, the argument of `clone3`.
  private struct Arguments: BitwiseCopyable {
    let flags: Int
    let pidfd: Int
    let childIdentifier: Int
    let parentIdentifier: Int
    let exitSignal: Int32
  }

  private var flags: Int = 0
  private(set) var exitSignal: Int32 = SIGCHLD

  /// Reads the request from a thread that is stopped at the ptrace event for its new child.
  init(of thread: TracedThread) {
    thread.transferRegisters(.getRegisters)
    if thread.registers.call == RealCall.clone.number {
      flags = thread.registers[0]
      exitSignal = Int32(flags & 0xff)
    } else if thread.registers.call == RealCall.clone3.number,
      let given = thread.read(Pointer<Arguments>(thread.registers[0]))
    {
      flags = given.flags
      exitSignal = given.exitSignal
    }
  }

  func shares(_ flag: Flag) -> Bool { flags & flag.rawValue != 0 }
}
#endif
