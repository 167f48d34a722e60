#if os(Linux)
package import OrreryPlatform
import Synchronization

/// Reaps the descendants of this process that have lost their parents, such as a server whose shell was killed.
///
/// Linux adds the CPU time of a process to the one that reaps it. If that were init, `time` would miss it.
package enum Orphans {
  /// `PR_SET_CHILD_SUBREAPER`.
  private static let setSubreaper: Int = 36
  /// `PF_EXITING` and `PF_SIGNALED`.
  private static let dyingFlags: UInt64 = 0x404
  /// How long to wait for dying children, since a killed process may be stuck in the kernel.
  private static let patience: Duration = .seconds(10)
  private static let isAdopting: Atomic<Bool> = Atomic(false)

  /// Makes this process the subreaper of its descendants, unless the kernel has no list of children by which to find
  /// them.
  package static func adopt() {
    guard access("/proc/thread-self/children", R_OK) == 0 else { return }
    isAdopting.store(RealCall.control(setSubreaper, 1) == 0, ordering: .relaxed)
  }

  /// Reaps the children that have ended, except those whose owners will wait for them.
  package static func reapEnded(except owned: Set<pid_t>) {
    for child in children where !owned.contains(child) && !isTraced(child) {
      waitpid(child, nil, WNOHANG | Linux.allChildren)
    }
  }

  /// Waits for the children that are dying, and for those that die with them; call before exit.
  ///
  /// Others may never end: a shell that executes this program leaves its own children to it.
  package static func reapDying() {
    let deadline: ContinuousClock.Instant = .now + patience
    while children.contains(where: { !isTraced($0) && isDying($0) }), .now < deadline {
      usleep(1_000)
      reapEnded(except: [])
    }
  }

  private static var children: [pid_t] {
    guard isAdopting.load(ordering: .relaxed) else { return [] }
    return FileName.all(in: "/proc/self/task").compactMap { pid_t($0) }
      .flatMap { ProcessFile("children", of: $0).bytes.split(separator: UInt8(ascii: " ")) }
      .compactMap { pid_t(String(decoding: $0, as: UTF8.self)) }
  }

  /// Whether a process is traced, in which case waiting for it would take a report from its tracer.
  private static func isTraced(_ process: pid_t) -> Bool {
    !ProcessFile("status", of: process).lines.contains(Array("TracerPid:\t0".utf8))
  }

  /// Whether a process has a pending SIGKILL, is exiting, or is a zombie.
  private static func isDying(_ process: pid_t) -> Bool {
    let pending: [UInt64] = ProcessFile("status", of: process).signalSets(["SigPnd", "ShdPnd"])
    return pending.contains { $0 >> (SIGKILL - 1) & 1 != 0 }
      || ProcessFile("stat", of: process).taskFlags & dyingFlags != 0
  }
}
#else
package import OrreryPlatform

package enum Orphans {
  package static func adopt() {}
  package static func reapEnded(except owned: Set<pid_t>) {}
  package static func reapDying() {}
}
#endif
