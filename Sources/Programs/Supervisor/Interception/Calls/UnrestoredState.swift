#if os(Linux)
import OrreryLinux

/// State that a system call creates in the real kernel, and that restoring a snapshot of the program's processes does
/// not bring back.
///
/// Such a call is always trapped for a server. No snapshot is taken while its state may exist. If a run that began at a
/// snapshot would leak the state to the next run from that snapshot, it is repeated from the start instead.
struct UnrestoredState: Sendable {
  typealias Condition = @Sendable (CallContext) -> Bool

  /// A phrase for this kernel state that completes "a process has …", in the message that tells the user why no
  /// snapshot could be taken.
  let name: String
  private let outlivesProcess: Bool
  private let isMade: Condition
  /// The index of the system call's argument with the ID of the process that gets this state; nil if that is always the
  /// caller.
  private var target: Int?

  /// Describes state that ends with its process, and that the process's children may inherit.
  static func ofProcess(
    _ name: String, namedBy target: Int? = nil, when isMade: @escaping Condition = { _ in true }
  )
    -> UnrestoredState
  {
    UnrestoredState(name: name, outlivesProcess: false, isMade: isMade, target: target)
  }

  /// Describes kernel state that belongs to a file or namespace, and so outlives its process and would leak between
  /// runs resumed from one snapshot.
  static func ofNode(_ name: String, when isMade: @escaping Condition = { _ in true })
    -> UnrestoredState
  {
    UnrestoredState(name: name, outlivesProcess: true, isMade: isMade)
  }

  /// Records that a call creates this state, which rules out snapshots.
  ///
  /// Call it before the real kernel executes the call; one that then fails counts too.
  func note(by call: CallContext) {
    guard call.kernel.host != nil, isMade(call) else { return }
    let reason: String =
      "a process has \(name) (\(CallTable.row(of: call.thread.registers.call).name))"
    let process: TracedProcess =
      target.flatMap { call.kernel.table.existingProcess(named: call[$0]) } ?? call.process
    guard outlivesProcess else { return process.traits.snapshotObstacle = reason }
    call.kernel.snapshotObstacle = reason
    if call.kernel.isRestored { call.kernel.host?.branch?.giveUp(because: reason) }
  }
}
#endif
