#if os(Linux)
import OrreryPlatform

extension CallTable {
  static let time: Section = Section(
    title: "Time",
    rows: [
      SystemCall(
        "clock_gettime", [.clock, .returnedTime], probe: "clock_readings",
        all: .partial(.poll) { ClockCalls($0).read($0[0], into: $0[1]) },
        note: "The vDSO answers most readings without a trap. An unknown clock counts as monotonic."
      ),
      SystemCall(
        "gettimeofday", [.address, .address], probe: "clock_readings",
        all: .simulated(.poll) { ClockCalls($0).readTimeOfDay(into: $0[0], zone: $0[1]) },
        note: "The vDSO answers most readings without a trap."),
      SystemCall(
        "time", [.address], probe: "clock_readings",
        all: .simulated(.poll) { ClockCalls($0).readSeconds(into: $0[0]) }),
      SystemCall(
        "clock_getres", [.clock, .returnedTime], probe: "clock_readings",
        all: .partial { ClockCalls($0).readResolution(into: $0[1]) },
        note: "Every clock has a resolution of 1 ns. An unknown clock counts as monotonic."),
      SystemCall(
        "nanosleep", [.timeSpec, .address], probe: "clocks_and_sleeps",
        all: .partial { ClockCalls($0).sleep(for: $0[0], remaining: $0[1]) },
        note: "A null or bad pointer is no error."),
      SystemCall(
        "clock_nanosleep", [.clock, .bits, .timeSpec, .address], probe: "clocks_and_sleeps",
        all: .partial {
          ClockCalls($0).sleep(on: $0[0], flags: $0[1], for: $0[2], remaining: $0[3])
        },
        note:
          "A sleep until a wall-clock time is not moved by a later step of that clock. "
          + "An unknown clock counts as monotonic."
      ),
      SystemCall(
        "alarm", [.int], probe: "alarms",
        all: .simulated { TimerCalls($0).setAlarm(seconds: $0[0]) }),
      SystemCall(
        "setitimer", [.int, .address, .address], probe: "interval_timers",
        all: .partial { TimerCalls($0).setInterval($0[0], to: $0[1], old: $0[2]) }, note: alarmNote),
      SystemCall(
        "getitimer", [.int, .address], probe: "interval_timers",
        all: .partial { TimerCalls($0).describeInterval($0[0], into: $0[1]) }, note: alarmNote),
      SystemCall(
        "timerfd_create", [.clock, .bits], probe: "timerfd_once",
        all: .simulated { TimerCalls($0).createFile(on: $0[0], flags: $0[1]) }),
      SystemCall(
        "timerfd_settime", [.descriptor, .bits, .timerSetting, .address], probe: "timerfd_once",
        all: .partial { TimerCalls($0).setFile($0[0], by: change(of: $0)) }, note: timerNote),
      SystemCall(
        "timerfd_gettime", [.descriptor, .address], probe: "timerfd_once",
        all: .simulated { TimerCalls($0).describeFile($0[0], into: $0[1]) }),
      SystemCall(
        "timer_create", [.clock, .address, .address], probe: "posix_timer",
        all: .partial { TimerCalls($0).createTimer(on: $0[0], sending: $0[1], into: $0[2]) },
        note: "A timer on processor time never fires. An unknown clock counts as monotonic."),
      SystemCall(
        "timer_settime", [.int, .bits, .timerSetting, .address], probe: "posix_timer",
        all: .partial { TimerCalls($0).setTimer($0[0], by: change(of: $0)) }, note: timerNote),
      SystemCall(
        "timer_gettime", [.int, .address], probe: "posix_timer",
        all: .simulated { TimerCalls($0).describeTimer($0[0], into: $0[1]) }),
      SystemCall(
        "timer_getoverrun", [.int], probe: "posix_timer",
        all: .simulated { TimerCalls($0).countOverrun(of: $0[0]) }),
      SystemCall(
        "timer_delete", [.int], probe: "posix_timer",
        all: .simulated { TimerCalls($0).deleteTimer($0[0]) }),
    ]
      + SystemCall.refused(
        "settimeofday clock_settime adjtimex clock_adjtime", with: EPERM,
        note: "They would read or set the machine's clock."))

  private static let alarmNote: String =
    "`ITIMER_VIRTUAL` and `ITIMER_PROF` both count the node's processor time while the process can run."

  private static let timerNote: String =
    "A timer until a wall-clock time is not moved by a later step of that clock."

  private static func change(of call: CallContext) -> TimerCalls.Change {
    TimerCalls.Change(flags: call[1], new: call[2], old: call[3])
  }
}
#endif
