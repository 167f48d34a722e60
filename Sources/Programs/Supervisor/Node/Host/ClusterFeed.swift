import Synchronization

/// Lets another thread see how far runs of real servers have come.
///
/// A run describes itself only when that thread has asked, so it reads no clock, and nothing in it changes.
package final class ClusterFeed: Sendable {
  /// How far a run has come, for the progress line.
  package struct Status: Equatable, Sendable {
    /// The virtual time that the programs' clocks show.
    package let time: RawInstant
    /// The virtual time in words, and what the nodes wait for.
    package let text: String

    package init(time: RawInstant, text: String) { (self.time, self.text) = (time, text) }
  }

  private let board: Mutex<(isAsked: Bool, status: Status?)> = Mutex((false, nil))
  private let taken: Mutex<Status?> = Mutex(nil)

  package init() {}

  /// Posts the status that `describe` returns, but only if `take` has asked for one; call it whenever a node has run.
  package func offer(_ describe: () -> Status) {
    guard board.withLock({ $0.isAsked }) else { return }
    post(describe())
  }

  /// Leaves a status for `take`, such as one that a worker has sent.
  package func post(_ status: Status) { board.withLock { $0 = (false, status) } }

  /// Returns the status that was posted since the last call, if any, and asks for the next.
  ///
  /// A program's thread that computes for long may keep the run from posting, so it is named after the last status.
  package func take() -> Status? {
    let news: Status? = board.withLock { board in
      board.isAsked = true
      return board.status.take()
    }
    if let news { taken.withLock { $0 = news } }
    guard let thread = BusyThread.latest, thread.isRestless else { return news }
    let last: Status? = taken.withLock { $0 }
    let start: String = last.map { "\($0.text); " } ?? ""
    return Status(time: last?.time ?? 0, text: "\(start)\(thread.description) is busy")
  }

  /// Runs `work` while every run that reports to this feed is blocked at its next `offer`.
  package func holdingRuns(during work: () -> Void) { board.withLock { _ in work() } }
}
