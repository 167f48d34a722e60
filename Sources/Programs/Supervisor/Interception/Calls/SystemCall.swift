#if os(Linux)
import OrreryLinux

/// One row of the table of system calls: all that the supervisor knows about a call.
final class SystemCall: Sendable {
  /// The function that decides a trapped call; for a call that had to wait, it runs again from the start.
  typealias Handler = @Sendable (CallContext) -> Treatment

  /// How faithfully a system call is simulated, as the reference page lists it.
  enum Support: String {
    /// The supervisor decides the call, as Linux would.
    case simulated
    /// The supervisor simulates the system call, with differences from Linux that the reference page lists.
    case partial
    /// The real kernel executes the call without the supervisor.
    case native
    /// The call always fails.
    case refused
  }

  /// How a trapped call affects virtual time and the order of threads.
  enum Timing: Sendable {
    /// The call takes virtual time and is a scheduling point, so another thread may run before it is handled.
    case step
    /// The call is a poll, such as a reading of the clock, that takes virtual time and lets another thread be scheduled
    /// first.
    ///
    /// A loop of only such calls counts as busy waiting.
    case poll
    /// The call takes no virtual time, and no other thread runs unless it blocks; so trapping it affects neither timing
    /// nor the schedule.
    case immediate
    case immediateIf(@Sendable (CallContext) -> Bool)
  }

  /// How a system call is treated for one kind of program: real servers, or Maelstrom nodes, which talk through stdin
  /// and stdout.
  struct Handling: Sendable {
    enum Action: Sendable {
      case allow
      /// The seccomp filter answers with an errno, or with success for zero.
      case answer(Int32)
      case trap(Timing, Handler)
    }

    let support: Support
    let action: Action

    static let native: Handling = Handling(support: .native, action: .allow)
    /// The handling of a call that succeeds and does nothing.
    static let ignored: Handling = Handling(support: .partial, action: .answer(0))

    static func simulated(_ timing: Timing = .step, by handler: @escaping Handler) -> Handling {
      Handling(support: .simulated, action: .trap(timing, handler))
    }

    static func partial(_ timing: Timing = .step, by handler: @escaping Handler) -> Handling {
      Handling(support: .partial, action: .trap(timing, handler))
    }

    /// The handling of a call that fails with an errno, and that failure reports then name as not simulated.
    static func refused(with code: Int32) -> Handling {
      Handling(
        support: .refused, action: .trap(.immediate) { $0.kernel.refuse($0.name, with: code) })
    }

    /// The handling of a call that fails as on an older kernel; programs are prepared for that, so it is not reported.
    static func missing(with code: Int32) -> Handling {
      Handling(support: .refused, action: .answer(code))
    }
  }

  /// A test of one argument, by which the seccomp filter decides whether to trap a call.
  enum Condition: Equatable {
    case anyBit(argument: Int, bits: UInt32)
    /// The argument, taken as an unsigned 64-bit number, is at least a value.
    case atLeast(argument: Int, value: UInt32)

    func holds(in registers: Registers) -> Bool {
      switch self {
      case .anyBit(let argument, let bits): registers[argument] & Int(bits) != 0
      case .atLeast(let argument, let value): UInt(bitPattern: registers[argument]) >= UInt(value)
      }
    }
  }

  /// The number of a call that this architecture lacks.
  static let absent: Int = .min

  let number: Int
  let name: String
  /// How the call log shows each of the call's arguments.
  let arguments: [ArgumentFormat]
  let forNodes: Handling
  let forServers: Handling
  /// The conditions on the arguments, of which one must hold for the call to be trapped; with none, it is always
  /// trapped.
  let conditions: [Condition]
  /// The state that the call creates in the real kernel and that a snapshot cannot restore; nil if it creates none, or
  /// snapshots detect it themselves.
  let unrestored: UnrestoredState?
  /// The name of the test function in `Tests/Nodes` that makes this system call both natively and under the supervisor,
  /// to compare the results.
  let probe: String?
  /// The call's differences from Linux, in Markdown, for the reference page.
  let note: String

  /// Creates the description of one system call, with its handling for each kind of program.
  ///
  /// `nodes` is for programs that talk through stdin and stdout (Maelstrom nodes), `servers` for those with a simulated
  /// disk and network, and `all` for whichever of the two is not given.
  init(
    _ name: String, _ arguments: [ArgumentFormat], probe: String? = nil, all: Handling = .native,
    nodes: Handling? = nil, servers: Handling? = nil,
    onlyWith conditions: (argument: Int, bits: UInt32)..., or other: Condition? = nil,
    number: Int? = nil,
    unrestored: UnrestoredState? = nil,
    note: String = ""
  ) {
    let number: Int = number ?? CallNumbers.byName[name[...]] ?? Self.absent
    precondition(
      number != Self.absent || !CallNumbers.hasOldCalls, "\(name) is missing in CallNumbers")
    (self.number, self.name, self.arguments) = (number, name, arguments)
    forNodes = nodes ?? all
    forServers = DescriptorLimit.guarding(
      SandboxDenial.watching(servers ?? all, of: name), of: name)
    self.conditions =
      conditions.map { Condition.anyBit(argument: $0.argument, bits: $0.bits) }
      + [other].compactMap(\.self)
    self.unrestored = unrestored
    (self.probe, self.note) = (probe, note)
  }

  /// Describes system calls that the real kernel executes for all programs, given their names separated by spaces.
  ///
  /// `unrestored` is the kernel state that they create and that a snapshot cannot restore. It has no default, since the
  /// supervisor knows nothing else about these calls.
  static func native(_ names: String, unrestored: UnrestoredState?, note: String = "")
    -> [SystemCall]
  {
    names.split(whereSeparator: \.isWhitespace).map {
      SystemCall(String($0), [], unrestored: unrestored, note: note)
    }
  }

  /// Describes system calls that fail with the errno `code` for all programs, given their names separated by spaces.
  static func refused(_ names: String, with code: Int32, note: String) -> [SystemCall] {
    names.split(whereSeparator: \.isWhitespace).map {
      SystemCall(String($0), [], all: .refused(with: code), note: note)
    }
  }
}
#endif
