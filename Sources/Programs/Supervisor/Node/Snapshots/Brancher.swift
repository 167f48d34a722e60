import CSupervisor

/// Answers requests for runs of real servers, each by forking the latest snapshot that fits, or else by running from
/// the start.
///
/// It forks this process, so every other thread must do its work `betweenForks`.
package final class Brancher {
  struct Request: Codable {
    let text: String
    let takesSnapshots: Bool
    let beginsAtBoot: Bool
  }

  package struct Reply: Codable {
    package let text: String
    /// Whether later requests will probably resemble this run, so that its snapshots should replace those of other
    /// runs.
    let isPromising: Bool

    package init(_ text: String, isPromising: Bool) {
      (self.text, self.isPromising) = (text, isPromising)
    }
  }

  package enum Event {
    /// A run was restored from a snapshot, whose `depth` is zero if it was taken at the end of the boot.
    ///
    /// `replay` is the real time taken to replay the run up to the snapshot, and `restore` that to restore its
    /// programs.
    case restored(depth: Int, replay: Duration, restore: Duration)
    case fellBack(reason: String)
  }

  private let context: RunContext
  private let work: (String, RunContext) -> Reply
  let prepareBranch: () -> Void
  let report: (Event) -> Void
  /// Keeps this thread on one processor for as long as there are snapshots, which outlast the run that has pinned it.
  private var pin: ProcessorPin?

  /// Creates a brancher; `work` answers a request by running exactly one simulation in the context that it is given.
  ///
  /// In a fork, `work` sees this process as it was when the snapshot was taken.
  package init(
    in context: RunContext, prepareBranch: @escaping () -> Void, report: @escaping (Event) -> Void,
    work: @escaping (String, RunContext) -> Reply
  ) {
    self.context = context
    self.prepareBranch = prepareBranch
    self.report = report
    self.work = work
  }

  /// Makes the requested run in this process; without a `keeper` to supply recorded host calls, it runs from the start.
  func run(_ text: String, keeper: (any TapeKeeper)? = nil) -> Reply {
    var context: RunContext = context
    context.keeper = keeper
    return work(text, context)
  }

  /// Runs work during which this process must not fork, because the fork would find the work's locks taken for ever.
  package static func betweenForks(_ work: () -> Void) {
    orrery_hold_forks()
    work()
    orrery_release_forks()
  }

  #if os(Linux)
  /// Records a run's host calls up to the end of the cluster's boot, where it takes the first snapshot and ends the
  /// run.
  private final class Boot: TapeKeeper {
    var tape: HostTape?
    /// The snapshot taken at the end of the boot, which is unusable if `obstacle` is set too.
    var snapshot: Snapshot?
    var obstacle: SnapshotObstacle?

    func noteDivergence(at index: Int) {}

    func noteEndOfTape() {}

    func offerSnapshot(isOfBoot: Bool) -> Bool {
      guard isOfBoot, let tape else { return false }
      do throws(SnapshotObstacle) {
        snapshot = try Snapshot(of: tape, after: nil)
        try snapshot?.freeze()
      } catch {
        obstacle = error
      }
      // What the run asks from now on is no part of the snapshot.
      tape.isComplete = false
      return snapshot != nil
    }
  }

  /// The snapshots taken at the ends of different boots, with the one most likely to fit the next request first.
  private var boots: [Snapshot] = []
  /// How many more failures of snapshots are tolerated; at zero, all runs begin at the start.
  ///
  /// A failure wastes a boot and takes one off, and a run from an existing snapshot saves a boot and adds one.
  private var credit: Int = 3

  deinit { keepBoots(0) }

  /// Answers a request for a run, and says whether it was made from a snapshot.
  ///
  /// `takesSnapshots` asks for further snapshots after the one at the end of the boot, and `fromBoot` ignores those
  /// later ones.
  package func answer(_ text: String, takesSnapshots: Bool, fromBoot: Bool = false) -> (
    text: String, isBranch: Bool
  ) {
    let request: Request = Request(
      text: text, takesSnapshots: takesSnapshots, beginsAtBoot: fromBoot)
    for index in boots.indices {
      guard let answer = answer(request, fromBootAt: index) else { continue }
      if answer.isBranch { credit += 1 }
      return answer
    }
    keepBoots(takesSnapshots ? 1 : 0)
    if boots.isEmpty { pin = nil }
    guard credit > 0 else { return (run(text).text, false) }
    pin = pin ?? ProcessorPin()
    let boot: Boot = Boot()
    let reply: Reply = run(text, keeper: boot)
    guard let snapshot = boot.snapshot else {
      if let obstacle = boot.obstacle { report(.fellBack(reason: obstacle.reason)) }
      return (reply.text, false)
    }
    snapshot.tape.isComplete = true
    boots.append(snapshot)
    if boot.obstacle == nil, let answer = answer(request, fromBootAt: boots.count - 1) {
      return answer
    }
    return fallBack(
      text, from: boots.count - 1, for: boot.obstacle ?? SnapshotObstacle("a boot did not repeat"))
  }

  /// Answers a request from the boot's snapshot at an index; nil if the requested run boots differently.
  private func answer(_ request: Request, fromBootAt index: Int) -> (text: String, isBranch: Bool)?
  {
    switch boots[index].answer(request, for: self) {
    case .reply(let reply, _):
      if reply.isPromising { boots.swapAt(0, index) }
      return (reply.text, true)
    case .failed(let obstacle): return fallBack(request.text, from: index, for: obstacle)
    default: return nil
    }
  }

  private func fallBack(_ text: String, from index: Int, for obstacle: SnapshotObstacle) -> (
    String, Bool
  ) {
    boots.remove(at: index).discard()
    credit -= 1
    report(.fellBack(reason: obstacle.reason))
    return (run(text).text, false)
  }

  private func keepBoots(_ count: Int) {
    while boots.count > count { boots.removeLast().discard() }
  }
  #else
  package func answer(_ text: String, takesSnapshots: Bool, fromBoot: Bool = false) -> (
    text: String, isBranch: Bool
  ) {
    (run(text).text, false)
  }
  #endif
}
