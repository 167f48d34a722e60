#if os(Linux)
import OrreryPlatform

extension CallTable {
  static let users: Section = Section(
    title: "Users",
    rows: [
      SystemCall(
        "getuid", [], probe: "own_user",
        servers: .simulated(.immediate) { UserCalls($0).read(\.users.real) }),
      SystemCall(
        "geteuid", [], probe: "own_user",
        servers: .simulated(.immediate) { UserCalls($0).read(\.users.effective) }),
      SystemCall(
        "getresuid", [.address, .address, .address], probe: "own_user",
        servers: .simulated(.immediate) { UserCalls($0).read(.user, into: [$0[0], $0[1], $0[2]]) }),
      SystemCall(
        "setuid", [.int], probe: "own_user",
        servers: .partial(.immediate) { UserCalls($0).change(.user, by: .one($0[0])) },
        note: userNote),
      SystemCall(
        "setreuid", [.int, .int], probe: "own_user",
        servers: .partial(.immediate) { UserCalls($0).change(.user, by: two(of: $0)) },
        note: userNote),
      SystemCall(
        "setresuid", [.int, .int, .int], probe: "own_user",
        servers: .partial(.immediate) { UserCalls($0).change(.user, by: three(of: $0)) },
        note: userNote),
      SystemCall(
        "setfsuid", [.int], probe: "own_user",
        servers: .partial(.immediate) { UserCalls($0).changeForFiles(.user, to: $0[0]) },
        note: userNote),
      SystemCall(
        "getgid", [], probe: "own_user",
        servers: .simulated(.immediate) { UserCalls($0).read(\.groups.real) }),
      SystemCall(
        "getegid", [], probe: "own_user",
        servers: .simulated(.immediate) { UserCalls($0).read(\.groups.effective) }),
      SystemCall(
        "getresgid", [.address, .address, .address], probe: "own_user",
        servers: .simulated(.immediate) { UserCalls($0).read(.group, into: [$0[0], $0[1], $0[2]]) }),
      SystemCall(
        "setgid", [.int], probe: "own_user",
        servers: .partial(.immediate) { UserCalls($0).change(.group, by: .one($0[0])) },
        note: userNote),
      SystemCall(
        "setregid", [.int, .int], probe: "own_user",
        servers: .partial(.immediate) { UserCalls($0).change(.group, by: two(of: $0)) },
        note: userNote),
      SystemCall(
        "setresgid", [.int, .int, .int], probe: "own_user",
        servers: .partial(.immediate) { UserCalls($0).change(.group, by: three(of: $0)) },
        note: userNote),
      SystemCall(
        "setfsgid", [.int], probe: "own_user",
        servers: .partial(.immediate) { UserCalls($0).changeForFiles(.group, to: $0[0]) },
        note: userNote),
      SystemCall(
        "getgroups", [.int, .address], probe: "kernel_and_groups",
        servers: .simulated(.immediate) { UserCalls($0).readGroups(into: $0[1], room: $0[0]) },
        note: "A server starts without supplementary groups."),
      SystemCall(
        "setgroups", [.int, .address], probe: "own_user",
        servers: .partial(.immediate) { UserCalls($0).setGroups(to: $0[1], count: $0[0]) },
        note: userNote),
      SystemCall(
        "capget", [.address, .address], probe: "own_user",
        servers: .partial(.immediate) { UserCalls($0).readCapabilities($0[0], into: $0[1]) },
        note: capabilityNote),
      SystemCall(
        "capset", [.address, .address], probe: "own_user",
        servers: .partial(.immediate) { UserCalls($0).setCapabilities($0[0], to: $0[1]) },
        note: capabilityNote),
      SystemCall(
        "prctl", [.int, .bits, .bits], probe: "own_user",
        servers: .partial(.immediate) {
          switch $0[0] as Int32 {
          case MachineCalls.getName: MachineCalls($0).control($0[0], argument: $0[1])
          case ConsoleCalls.option: ConsoleCalls($0).serve($0[1], buffer: $0[2], length: $0[3])
          case let option where MachineCalls.lacks(option: option): Treatment.failure(EINVAL)
          default: UserCalls($0).control($0[0], value: $0[1])
          }
        },
        onlyWith: (argument: 0, bits: 1 | 2 | 8 | 32 | 64 | UInt32(MachineCalls.getName)),
        // `PR_SET_SECCOMP`, `PR_SET_TIMERSLACK` and `PR_SET_NO_NEW_PRIVS`; restored threads inherit those of the first.
        unrestored: .ofProcess("a setting for one of its threads") {
          [22, 29, 38].contains($0[0] as Int32) && $0.kernel.table.hasSiblings($0.thread)
        },
        note:
          "It is native, but `PR_SET_KEEPCAPS` is noted, and `PR_GET_NAME` gives a name that was written to `comm`."
      ),
    ])

  private static let userNote: String =
    "A server that runs as `root` can become any user. The change holds for all threads, "
    + "and does not restrict which files the process can open."

  private static let capabilityNote: String =
    "They take virtual IDs. Ambient capabilities do not outlast an exec by another user than `root`."

  private static func two(of call: CallContext) -> Credentials.Change {
    .two(real: UserCalls.given(call[0]), effective: UserCalls.given(call[1]))
  }

  private static func three(of call: CallContext) -> Credentials.Change {
    .three(
      real: UserCalls.given(call[0]), effective: UserCalls.given(call[1]),
      saved: UserCalls.given(call[2]))
  }
}
#endif
