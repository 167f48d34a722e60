#if os(Linux)
import CSupervisor
import OrreryLinux

/// Compiles the table of system calls to a seccomp filter.
enum CallFilter {
  /// What the seccomp filter does with one system call number.
  enum Rule: Equatable {
    case allow, trap
    case answer(Int32)
    case trapIf(anyOf: [SystemCall.Condition])
  }

  /// The classic BPF opcodes that the filter needs.
  private enum Opcode: UInt {
    case load = 0x20
    case ifEqual = 0x15
    case ifAtLeast = 0x35
    case ifAnyBit = 0x45
    case finish = 0x06
  }

  /// The filter's results `SECCOMP_RET_TRACE` and `SECCOMP_RET_ERRNO`.
  private static let (trace, fail): (UInt32, UInt32) = (0x7ff0_0000, 0x5_0000)
  private static let (allow, killProcess): (UInt32, UInt32) = (0x7fff_0000, 0x8000_0000)
  /// The offsets of the fields of `seccomp_data`.
  private static let (number, architecture, arguments): (UInt32, UInt32, UInt32) = (0, 4, 16)

  /// Compiles rules, indexed by system call number, to `sock_filter` instructions; greater numbers are trapped.
  static func instructions(for rules: [Rule]) -> [UInt] {
    // Programs for another architecture number their calls differently.
    var code: [UInt] = [
      instruction(.load, architecture),
      instruction(.ifEqual, Architecture.auditIdentifier, skipping: 1),
      instruction(.finish, killProcess),
    ]
    // The exec that starts a program comes before its tracer is ready, and is marked in a spare argument.
    let start: [UInt] = [
      load(argument: 5), instruction(.ifEqual, UInt32(ORRERY_FIRST_EXEC), elseSkipping: 1),
      instruction(.finish, allow), instruction(.load, number),
    ]
    code.append(instruction(.load, number))
    // So is the wait in which the fork of a frozen process changes its tracer.
    for call in [RealCall.executeAt, .poll] {
      code += [instruction(.ifEqual, UInt32(call.number), elseSkipping: start.count)] + start
    }
    // One comparison serves a whole run of numbers with the same rule.
    for (index, rule) in rules.enumerated()
    where index + 1 == rules.count || rules[index + 1] != rule {
      let body: [UInt] = instructions(for: rule)
      code += [instruction(.ifAtLeast, UInt32(index + 1), skipping: body.count)] + body
    }
    return code + instructions(for: .trap)
  }

  private static func instructions(for rule: Rule) -> [UInt] {
    switch rule {
    case .allow: [instruction(.finish, allow)]
    case .trap: [instruction(.finish, trace)]
    case .answer(let code): [instruction(.finish, fail | UInt32(code))]
    case .trapIf(let conditions):
      conditions.flatMap { test($0) + [instruction(.finish, trace)] } + [
        instruction(.finish, allow)
      ]
    }
  }

  /// The BPF instructions that test a condition, and skip the instruction after them unless it holds.
  private static func test(_ condition: SystemCall.Condition) -> [UInt] {
    switch condition {
    case .anyBit(let argument, let bits):
      [load(argument: argument), instruction(.ifAnyBit, bits, elseSkipping: 1)]
    case .atLeast(let argument, let value):
      [
        instruction(.load, arguments + 8 * UInt32(argument) + 4),
        instruction(.ifAnyBit, .max, skipping: 2),
        load(argument: argument), instruction(.ifAtLeast, value, elseSkipping: 1),
      ]
    }
  }

  /// The BPF instruction that loads the lower 32 bits of a call's argument.
  private static func load(argument: Int) -> UInt {
    instruction(.load, arguments + 8 * UInt32(argument))
  }

  private static func instruction(
    _ opcode: Opcode, _ operand: UInt32, skipping ifTrue: Int = 0, elseSkipping ifFalse: Int = 0
  ) -> UInt {
    opcode.rawValue | UInt(ifTrue) << 16 | UInt(ifFalse) << 24 | UInt(operand) << 32
  }
}
#endif
