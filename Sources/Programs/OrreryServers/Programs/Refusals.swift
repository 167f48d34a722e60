import Determinism
import ProtocolKit
import Supervisor

/// All that the supervisor has refused to the nodes of one run, and which of that could explain a finding.
///
/// Most programs try something at their start that Orrery lacks, and do without. A doubt on every finding would
/// tell nothing, so such a refusal is named only if the program was not seen to get on.
struct Refusals {
  private struct Meeting {
    let node: NodeID
    let time: Int64
    /// Whether the node has become ready afterwards.
    var isOutlived: Bool = false
  }

  /// A program that needs what was refused gives up within this time.
  private static let shortly: Int64 = 1_000_000_000
  /// Programs do without these, and only get slower or assume a usual machine.
  ///
  /// The families with numbers are those that `ifconfig` tries, such as AppleTalk.
  private static let dispensable: [Substring] = """
    io_uring_setup splice tee vmsplice sendfile copy_file_range O_TMPFILE fallocate adjtimex
    clock_adjtime IPPROTO_MPTCP TCP_DEFER_ACCEPT TCP_NOTSENT_LOWAT TCP_INQ TCP_ULP SO_MEMINFO SO_ZEROCOPY AF_ALG
    setrlimit mlock* setpriority sched_set* ioprio_set perf_event_open
    AF_3 AF_4 AF_5 AF_6 AF_9 AF_11 AF_18 AF_19
    /sys/* /proc/sys/* /proc/cgroups /proc/filesystems /proc/mounts /proc/self/cgroup /proc/self/mount*
    """.split(whereSeparator: \.isWhitespace) + ["this machine's *"]
  /// Libraries try these in passing, but a program that relies on one may go on with a wrong answer.
  private static let usual: [Substring] =
    "AF_NETLINK O_ASYNC SO_LINGER IP_RECVERR /proc/*".split(separator: " ")
    + ["writing to /proc/sys/*", "writing to /sys/*"]

  /// What `accept_refusals` lists.
  private let accepted: [String]
  /// The first time that each node met each.
  private var meetings: SortedMap<String, [Meeting]> = SortedMap()
  /// The latest time of any program's clock.
  private var latest: Int64 = 0

  init(accepting accepted: [String]) {
    self.accepted = accepted
  }

  /// Notes that a node has run; returns those of its refusals that are new.
  mutating func add(_ names: [String], to node: NodeID, at time: Int64) -> [String] {
    latest = max(latest, time)
    let new: [String] = names.filter { meetings[$0]?.contains { $0.node == node } != true }
    for name in new { meetings[name, default: []].append(Meeting(node: node, time: time)) }
    return new
  }

  mutating func forget(_ node: NodeID) {
    for name in meetings.keys { meetings[name]?.removeAll { $0.node == node } }
  }

  /// Notes that a node has become ready.
  mutating func noteSuccess(of node: NodeID) {
    for (name, all) in meetings {
      if let place = all.firstIndex(where: { $0.node == node }) {
        meetings[name]?[place].isOutlived = true
      }
    }
  }

  /// What even a run that passes must say: on how many nodes a sanitizer did not look for leaks.
  var metrics: [Metric] {
    guard let count = meetings[ProgramStep.leakCheck]?.count, count > 0 else { return [] }
    return [Metric("LeakSanitizer turned off", hits: count, of: count)]
  }

  /// One sentence about those that could matter, given when the cluster was up and whether it has served.
  ///
  /// `hasServed` is nil for test programs, of which only the time is known that they have run.
  func remarks(started: Int64?, hasServed: Bool?) -> [Remark] {
    let hasWorked: Bool = hasServed ?? started.map { latest - $0 >= Self.shortly } ?? false
    var named: RefusedCalls = RefusedCalls()
    for (name, all) in meetings where !name.matches(accepted) && name != ProgramStep.leakCheck {
      let isExcusable: Bool =
        name.matches(Self.dispensable) || hasWorked && name.matches(Self.usual)
      for meeting in all {
        let hasGotOn: Bool =
          meeting.isOutlived || started != nil && latest - meeting.time >= Self.shortly
        if !isExcusable || !hasGotOn { named.add(name, to: meeting.node) }
      }
    }
    return named.remarks(advising: " (accept_refusals takes a name off this list)")
  }
}

extension String {
  /// Whether it is one of some names, in which a final `*` stands for any rest.
  fileprivate func matches(_ patterns: [some StringProtocol]) -> Bool {
    patterns.contains { $0.hasSuffix("*") ? hasPrefix($0.dropLast()) : self == $0 }
  }
}
