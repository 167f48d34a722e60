import Synchronization

/// Passes the progress of simulated runs of real servers to another thread, which displays it.
///
/// A run describes its progress only when that thread has asked, so it reads no real clock and its course is not
/// affected.
package final class ClusterFeed: Sendable {
  /// How far a run has come, for the progress line.
  package struct Status: Equatable, Sendable {
    /// The virtual time that the programs' clocks show.
    package let time: RawInstant
    /// The text for the progress line: the run's virtual time, and what its nodes wait for.
    package let text: String
    /// What the nodes have logged since the last status.
    package var lines: [LogLine] = []

    package init(time: RawInstant, text: String) { (self.time, self.text) = (time, text) }
  }

  /// A line that a node has logged in a run that is under way.
  package struct LogLine: Equatable, Sendable {
    package let seed: UInt64
    /// Its place among the lines of all nodes of the run, from zero.
    package let number: Int
    package let node: String
    /// The line, after the seconds of the run.
    package let text: String

    package init(seed: UInt64, number: Int, node: String, text: String) {
      (self.seed, self.number, self.node, self.text) = (seed, number, node, text)
    }
  }

  private let board: Mutex<(isAsked: Bool, status: Status?)> = Mutex((false, nil))
  private let taken: Mutex<Status?> = Mutex(nil)

  package init() {}

  /// Publishes the run's progress as `describe` returns it, but only if the observing thread has asked for an update.
  ///
  /// Call it whenever a node has run.
  package func offer(_ describe: () -> Status) {
    guard board.withLock({ $0.isAsked }) else { return }
    post(describe())
  }

  /// Publishes a run's progress for the observing thread, such as a status that a worker process has sent.
  package func post(_ status: Status) { board.withLock { $0 = (false, status) } }

  /// Returns the run's progress if it has published any since the last call, and asks it for the next update.
  ///
  /// A program's thread that computes for long may keep the run from publishing. The result is then the last status,
  /// with that thread's description appended.
  package func take() -> Status? {
    let news: Status? = board.withLock { board in
      board.isAsked = true
      return board.status.take()
    }
    if let news { taken.withLock { $0 = news } }
    guard let thread = BusyThread.latest, thread.isRestless else { return news }
    let last: Status? = taken.withLock { $0 }
    let start: String = last.map { "\($0.text); " } ?? ""
    var status: Status = Status(
      time: last?.time ?? 0, text: "\(start)\(thread.description) is using the CPU")
    status.lines = news?.lines ?? []
    return status
  }

  /// Runs `work` while every simulated run that reports its progress here is blocked at its next attempt to do so.
  package func holdingRuns(during work: () -> Void) { board.withLock { _ in work() } }
}
