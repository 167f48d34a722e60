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
    /// Whether later requested runs will probably resemble the one just made, so that its snapshots should replace
    /// those of other runs.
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
  /// Keeps this thread on one CPU for as long as any snapshot exists, since snapshots outlast the CPU pinning of the
  /// run that took them.
  private var pin: ProcessorPin?

  /// Creates an object that answers requests for runs from snapshots; `work` must run exactly one simulation, in the
  /// context that it is given.
  ///
  /// In a fork of a snapshot, `prepareBranch` is called first, and `work` sees this process as it was when the snapshot
  /// was taken.
  package init(
    in context: RunContext, prepareBranch: @escaping () -> Void, report: @escaping (Event) -> Void,
    work: @escaping (String, RunContext) -> Reply
  ) {
    self.context = context
    self.prepareBranch = prepareBranch
    self.report = report
    self.work = work
  }

  /// Performs the run that the request `text` describes, in this process.
  ///
  /// `keeper` may supply a recording of calls to the simulated machines to replay; without one, the programs run from
  /// the start.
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
  /// Records a run's calls to its simulated machines until the cluster has started up, then takes the first snapshot
  /// and ends the run.
  private final class Boot: TapeKeeper {
    var tape: HostTape?
    /// The snapshot taken once the cluster has started up; it is unusable if freezing it has failed, which sets
    /// `obstacle`.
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

  /// The snapshots of freshly started clusters, each from a different start-up, with the one most likely to suit the
  /// next requested run first.
  private var boots: [Snapshot] = []
  /// How many more failures of snapshots are tolerated; at zero, no further cluster is started in order to take one.
  ///
  /// A failure wastes a cluster's start-up and subtracts one; a run from an existing snapshot saves a start-up and adds
  /// one.
  private var credit: Int = 3

  deinit { keepBoots(0) }

  /// Performs the run that the request `text` describes, and returns its reply and whether it resumed from a snapshot
  /// (`isBranch`).
  ///
  /// The first snapshot is taken when the cluster has started up. `takesSnapshots` asks for later ones too, and
  /// `fromBoot` resumes only from the first.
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

  /// Performs a requested run from the start-up snapshot `boots[index]`; nil if that run starts its cluster
  /// differently.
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
