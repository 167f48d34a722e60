import Synchronization

/// Lets another thread see how far runs of real servers have come.
///
/// A run describes itself only when that thread has asked, so it reads no clock, and nothing in it changes.
package final class ClusterFeed: Sendable {
  /// Where a run stands.
  package struct Status: Equatable, Sendable {
    /// The time of the programs' clocks.
    package let time: Int64
    /// That time in words, and what the nodes wait for.
    package let text: String

    package init(time: Int64, text: String) { (self.time, self.text) = (time, text) }
  }

  private let board: Mutex<(isAsked: Bool, status: Status?)> = Mutex((false, nil))

  package init() {}

  /// Called by a run at each step of a node.
  package func offer(_ describe: () -> Status) {
    guard board.withLock({ $0.isAsked }) else { return }
    post(describe())
  }

  /// Leaves a status for `take`, such as one that a worker has sent.
  package func post(_ status: Status) { board.withLock { $0 = (false, status) } }

  /// The status that has come since the last call, if any; asks for the next.
  package func take() -> Status? {
    board.withLock { board in
      board.isAsked = true
      return board.status.take()
    }
  }

  /// Keeps every run from taking another step until some work is done.
  package func holdingRuns(during work: () -> Void) { board.withLock { _ in work() } }
}
