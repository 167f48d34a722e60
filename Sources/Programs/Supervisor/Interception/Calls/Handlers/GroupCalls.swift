#if os(Linux)
import OrreryPlatform

/// Handles the calls about sessions and process groups, which exist only in the supervisor's process table.
///
/// The real process group holds the whole program, so no daemon escapes the end of its node.
struct GroupCalls: CallHandler {
  let call: CallContext

  /// Handles `getpgid` and `getsid`.
  func read(_ field: KeyPath<TracedProcess, Int>, of identifier: pid_t) -> Treatment {
    named(identifier).map { .answer($0[keyPath: field]) } ?? .failure(ESRCH)
  }

  /// Handles `setsid`.
  ///
  /// The program's first process may call it although it leads a group, as it could if a script had started it.
  func createSession() -> Treatment {
    let own = Int(process.virtualIdentifier)
    guard process.parent == nil || kernel.table.members(ofGroup: own).isEmpty else {
      return .failure(EPERM)
    }
    (process.session, process.group) = (own, own)
    return .answer(own)
  }

  /// Handles `setpgid`.
  func move(_ identifier: pid_t, toGroup given: pid_t) -> Treatment {
    guard given >= 0 else { return .failure(EINVAL) }
    guard let target = named(identifier), target === process || target.parent === process else {
      return .failure(ESRCH)
    }
    let own = Int(target.virtualIdentifier)
    let group: Int = given == 0 ? own : Int(given)
    guard target.session == process.session else { return .failure(EPERM) }
    guard target === process || !target.hasExecuted else { return .failure(EACCES) }
    guard target.session != own else {
      return target.parent == nil && group == own ? .answer(0) : .failure(EPERM)
    }
    guard group == own || kernel.table.members(ofGroup: group).first?.session == process.session
    else { return .failure(EPERM) }
    target.group = group
    return .answer(0)
  }

  private func named(_ identifier: pid_t) -> TracedProcess? {
    identifier == 0 ? process : kernel.table.existingProcess(named: identifier)
  }
}
#endif
