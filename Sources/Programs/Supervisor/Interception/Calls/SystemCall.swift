#if os(Linux)
import OrreryLinux

/// One row of the table of system calls: all that the supervisor knows about a call.
final class SystemCall: Sendable {
  /// Decides a call; one that was held is decided again from the start.
  typealias Handler = @Sendable (CallContext) -> Treatment

  /// What a program can expect of a call.
  enum Support: String {
    /// The supervisor decides it, as Linux would.
    case simulated
    /// The same, with differences that the row's note names.
    case partial
    /// The real kernel executes it unseen.
    case native
    /// It fails.
    case refused
  }

  /// What a trapped call does to the schedule.
  enum Timing: Sendable {
    /// It takes time, and another thread may run first.
    case step
    /// The same, and a loop of nothing but such calls is busy waiting.
    case poll
    /// It takes no time, and no other thread runs unless it has to wait; so trapping it changes no run.
    case immediate
    case immediateIf(@Sendable (CallContext) -> Bool)
  }

  /// How a call is treated for one kind of program.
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
    /// It succeeds, and does nothing.
    static let ignored: Handling = Handling(support: .partial, action: .answer(0))

    static func simulated(_ timing: Timing = .step, by handler: @escaping Handler) -> Handling {
      Handling(support: .simulated, action: .trap(timing, handler))
    }

    static func partial(_ timing: Timing = .step, by handler: @escaping Handler) -> Handling {
      Handling(support: .partial, action: .trap(timing, handler))
    }

    /// It fails, and a finding names it.
    static func refused(with code: Int32) -> Handling {
      Handling(
        support: .refused, action: .trap(.immediate) { $0.kernel.refuse($0.name, with: code) })
    }

    /// It fails as on an older kernel, which programs are prepared for, so no finding names it.
    static func missing(with code: Int32) -> Handling {
      Handling(support: .refused, action: .answer(code))
    }
  }

  /// What the seccomp filter can ask about an argument.
  enum Condition: Equatable {
    case anyBit(argument: Int, bits: UInt32)
    /// Of all 64 bits, without a sign.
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
  /// How the call log shows its arguments.
  let arguments: [ArgumentFormat]
  let forNodes: Handling
  let forServers: Handling
  /// If it has any, only a call that meets one of them is trapped.
  let conditions: [Condition]
  /// Nil if a snapshot restores all that it does, or notices by itself what it cannot restore.
  let unrestored: UnrestoredState?
  /// The function in `Tests/Nodes` that makes the call on Linux and under the supervisor.
  let probe: String?
  /// For the reference page, in Markdown.
  let note: String

  /// `all` stands for whichever of `nodes` and `servers` is not given.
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

  /// The rows of calls that are native for all programs, from names with spaces between.
  ///
  /// The supervisor knows nothing else of them, so `unrestored` has no default.
  static func native(_ names: String, unrestored: UnrestoredState?, note: String = "")
    -> [SystemCall]
  {
    names.split(whereSeparator: \.isWhitespace).map {
      SystemCall(String($0), [], unrestored: unrestored, note: note)
    }
  }

  /// The same for calls that are refused.
  static func refused(_ names: String, with code: Int32, note: String) -> [SystemCall] {
    names.split(whereSeparator: \.isWhitespace).map {
      SystemCall(String($0), [], all: .refused(with: code), note: note)
    }
  }
}
#endif
