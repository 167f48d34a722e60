#if os(Linux)
import OrreryPlatform

extension CallTable {
  static let processes: Section = Section(
    title: "Processes and threads",
    rows: SystemCall.native(
      "clone3 fork vfork", unrestored: nil,
      note:
        "The supervisor follows the child, which takes time, and the parent gets its virtual ID.")
      + [
        SystemCall(
          "clone", [.bits],
          all: SystemCall.Handling(
            support: .native, action: .trap(.step) { LeakCheck($0).refuseUntracedChild() }),
          onlyWith: (argument: 0, bits: LeakCheck.untraced),
          note: "The same, but `CLONE_UNTRACED` is refused."),
        SystemCall(
          "execve", [.path, .words, .address], probe: "exec_and_exit",
          all: .partial(.immediate) { ProcessCalls($0).exec($0.path(0)) },
          note: "A 32-bit program is killed."),
        SystemCall(
          "execveat", [.descriptor, .path, .words, .address, .bits], probe: "exec_and_exit",
          all: .partial(.immediate) { ProcessCalls($0).exec($0.pathAt(0, flags: $0[4])) },
          note: "A 32-bit program is killed."),
        SystemCall(
          "exit", [.int], probe: "exec_and_exit", all: .simulated { ProcessCalls($0).exit() }),
        SystemCall(
          "wait4", [.identifier, .address, .bits, .address], probe: "exec_and_exit",
          all: .partial { ProcessCalls($0).wait(for: $0.slot(0), options: $0[2], usage: $0[3]) },
          note: waitNote),
        SystemCall(
          "waitid", [.int, .identifier, .address, .bits, .address], probe: "identifiers",
          all: .partial {
            ProcessCalls($0).wait(
              for: $0.slot(1), ofKind: $0.slot(0), details: $0[2], options: $0[3], usage: $0[4])
          }, note: waitNote),
        SystemCall(
          "sched_yield", [], probe: "processors",
          all: .simulated(.poll) { ProcessCalls($0).yield() }),
        SystemCall(
          "getpid", [], probe: "identifiers",
          all: .simulated { ProcessCalls($0).processIdentifier() },
          note: "IDs are seeded."),
        SystemCall(
          "getppid", [], probe: "identifiers",
          all: .simulated { ProcessCalls($0).parentIdentifier() },
          note: "The first process has the parent 1, or as a container's process 1 the parent 0."),
        SystemCall(
          "gettid", [], probe: "identifiers",
          all: .simulated(.immediate) { ProcessCalls($0).threadIdentifier() },
          note: "IDs are seeded."),
        SystemCall(
          "getpgrp", [], probe: "groups_and_sessions",
          all: .simulated(.immediate) { GroupCalls($0).read(\.group, of: 0) }),
        SystemCall(
          "getpgid", [.identifier], probe: "groups_and_sessions",
          all: .simulated(.immediate) { GroupCalls($0).read(\.group, of: $0[0]) }),
        SystemCall(
          "getsid", [.identifier], probe: "groups_and_sessions",
          all: .simulated(.immediate) { GroupCalls($0).read(\.session, of: $0[0]) }),
        SystemCall(
          "setpgid", [.identifier, .identifier], probe: "process_groups",
          all: .partial(.immediate) { GroupCalls($0).move($0[0], toGroup: $0[1]) }, note: groupNote),
        SystemCall(
          "setsid", [], probe: "sessions",
          all: .partial(.immediate) { GroupCalls($0).createSession() }, note: groupNote),
        SystemCall(
          "pidfd_open", [.identifier, .bits], probe: "pidfds",
          all: .partial(.immediate) { ProcessCalls($0).openFile(for: $0.slot(0), flags: $0[1]) },
          note: "As in Linux 6.1, there is no pidfd for a thread. `PIDFD_GET_INFO` tells real IDs."),
        SystemCall(
          "getpriority", [.int, .identifier], probe: "scheduling_by_identifier",
          all: .partial(.immediate) { PriorityCalls($0).read(kind: $0[0], of: $0[1]) },
          note: nicenessNote),
        SystemCall(
          "setpriority", [.int, .identifier, .int], probe: "scheduling_by_identifier",
          all: .partial(.immediate) { PriorityCalls($0).set(kind: $0[0], of: $0[1], to: $0[2]) },
          note: nicenessNote),
        SystemCall(
          "sched_getparam", [.identifier, .address], probe: "scheduling_by_identifier",
          all: translating(0), note: priorityNote),
        SystemCall(
          "sched_setparam", [.identifier, .address], probe: "scheduling_by_identifier",
          all: translating(0), note: priorityNote),
        SystemCall(
          "sched_getscheduler", [.identifier], probe: "scheduling_by_identifier",
          all: translating(0), note: priorityNote),
        SystemCall(
          "sched_setscheduler", [.identifier, .int, .address], probe: "scheduling_by_identifier",
          all: translating(0),
          unrestored: .ofProcess("a scheduling policy", namedBy: 0) { $0[1] != SCHED_OTHER },
          note: priorityNote
        ),
        SystemCall(
          "sched_getattr", [.identifier, .address, .int, .bits], probe: "scheduling_by_identifier",
          all: .partial(.immediate) {
            PriorityCalls($0).readAttributes(of: $0.slot(0), into: $0[1])
          },
          note: nicenessNote),
        SystemCall(
          "sched_setattr", [.identifier, .address, .bits], probe: "scheduling_by_identifier",
          all: .partial(.immediate) { PriorityCalls($0).setAttributes(of: $0[0], to: $0[1]) },
          unrestored: .ofProcess("a scheduling policy", namedBy: 0), note: nicenessNote),
        SystemCall(
          "prlimit64", [.identifier, .int, .address, .address], probe: "scheduling_by_identifier",
          all: translating(0),
          note: "It takes a virtual ID, and is otherwise native. "
            + "`RLIMIT_NPROC` has no effect if root runs Orrery."),
        SystemCall(
          "rseq", [.address, .int, .bits, .bits], probe: "restartable_sequences",
          all: .missing(with: ENOSYS),
          note:
            "It would tell the real processor. glibc tries it in every thread, and does without."),
        SystemCall("set_tid_address", [], note: "It returns the real thread ID."),
      ]
      + SystemCall.native(
        """
        ptrace process_vm_readv process_vm_writev kcmp pidfd_getfd process_madvise process_mrelease
        sched_rr_get_interval perf_event_open
        """, unrestored: nil, note: "They do not know virtual IDs.")
      + SystemCall.native(
        """
        exit_group arch_prctl modify_ldt get_thread_area getrlimit setrlimit sched_get_priority_max
        sched_get_priority_min landlock_create_ruleset landlock_add_rule
        """, unrestored: nil)
      // `personality(-1)` only asks.
      + SystemCall.native(
        "personality set_thread_area seccomp landlock_restrict_self",
        unrestored: .ofProcess("a sandbox or personality of its own") { $0[0] as Int32 != -1 }))

  private static let waitNote: String =
    "A child's resource usage is zero, and no child is ever stopped."

  private static let groupNote: String =
    "The first process leads a session, and may still call these. Every process ends with its node."

  private static let nicenessNote: String =
    "Niceness starts at 0, and plays no part in the schedule. Only a server's root can lower it."

  private static let priorityNote: String =
    "It takes a virtual ID, and is otherwise native. Priorities play no part in the schedule."

  /// The handling of a call that the real kernel executes, once the virtual process ID in the argument at an index is
  /// made real.
  private static func translating(_ index: Int) -> SystemCall.Handling {
    .partial(.immediate) { ProcessCalls($0).translate($0.slot(index)) }
  }
}
#endif
