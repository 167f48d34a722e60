import Determinism

/// What is known about a server's place in its cluster; it follows from the commands that have run.
///
/// A command that fails or is cut off may still take effect. So a node whose change is in doubt is kept running,
/// since a quorum may need it, and owes nothing, since the cluster may not know it.
struct Membership {
  enum Standing {
    /// Its program has never been started.
    case spare
    /// A command to add it has started, and none has succeeded.
    case joining
    /// One has succeeded, and the node has yet to be ready.
    case added
    case member
    /// A command to remove it has started, and none has succeeded.
    case leaving
    case removed
  }

  /// How often a spare looks whether it is wanted; a step of one node cannot wake another.
  static let pollInterval: Int64 = 50_000_000

  var standing: Standing
  /// How often its change has been repeated after the heal, and when that may next happen.
  var repeats: Int = 0
  var nextRepeat: Int64 = 0
  /// The index in the fault plan of the latest change that was meant for this node.
  var entry: Int?
  private var backoff: Int64 = 0

  init(isSpare: Bool) {
    standing = isSpare ? .spare : .member
  }

  /// Whether it must be ready after the heal.
  var owesReadiness: Bool { standing == .added || standing == .member }

  /// The delay after an exit of a node that is no member; one that the cluster rejects exits at every start.
  mutating func nextRestartDelay(patience: Nanoseconds) -> Int64 {
    backoff = min(max(backoff * 2, ProgramExit.restartDelay), patience.count / 4)
    return backoff
  }
}
