#if os(Linux)
import OrreryPlatform

/// One run that is made in a fork of a snapshot's process, and so need not start its programs from the beginning.
///
/// It replays the results of the host calls that the snapshot has recorded (its `HostTape`), then goes on with restored
/// programs.
///
/// Real time decides only where it takes the next snapshot, which changes no run.
final class Branch: TapeKeeper {
  /// The most snapshots that one run takes after that of its boot; each keeps a copy of every process alive.
  private static let mostDepth: Int = 12
  /// The real time that a run goes on before its next snapshot, as a multiple of what a snapshot costs, which bounds
  /// the overhead.
  private static let spacing: Int = 5
  /// The factor that lengthens the wait before the next attempt after a snapshot could not be taken, since the cause
  /// probably lasts.
  private static let obstacleBackoff: Int = 4

  var tape: HostTape?
  private let origin: Snapshot
  private let brancher: Brancher
  private let request: Brancher.Request
  private let link: BranchLink
  private let began: ContinuousClock.Instant = .now
  /// The real time at which this run takes its next snapshot; nil until its programs have been restored from the
  /// snapshot that it began at.
  private var due: ContinuousClock.Instant?

  init(
    of origin: Snapshot, for brancher: Brancher, _ request: Brancher.Request,
    through link: BranchLink
  ) {
    (self.origin, self.brancher, self.request, self.link) = (origin, brancher, request, link)
    tape = origin.tape
  }

  /// Abandons this run from a snapshot: it exits the forked process, and tells the parent to repeat the run without a
  /// snapshot.
  func giveUp(because reason: String) { end(with: .failed(SnapshotObstacle(reason))) }

  /// The IDs of a program's System V segments; nil unless this run has restored the program.
  func segmentIdentifiers(of kernel: SimulatedKernel) -> SegmentIdentifiers? {
    origin.segmentIdentifiers(of: kernel)
  }

  func run() {
    for case let host as Host in origin.tape.hosts { host.branch = self }
    Watchdog.restartAfterFork()
    brancher.prepareBranch()
    let reply: Brancher.Reply = brancher.run(request.text, keeper: self)
    for host in origin.tape.hosts where due != nil { host.stop() }
    end(with: .reply(reply, stays: false))
  }

  private func end(with message: BranchLink.Message) -> Never {
    link.send(message)
    _exit(0)
  }

  func noteDivergence(at position: Int) { end(with: .diverged(at: position)) }

  func noteEndOfTape() {
    assert(due == nil, "a branch restores its programs once")
    let start: ContinuousClock.Instant = .now
    link.send(.needsProcesses)
    guard case .processes(let forks) = link.receive() else { _exit(0) }
    do { try origin.restore(with: forks) } catch { end(with: .failed(error)) }
    brancher.report(.restored(depth: origin.depth, replay: start - began, restore: .now - start))
    origin.tape.isComplete = request.takesSnapshots && origin.depth < Self.mostDepth
    due = .now + (.now - began + origin.cost) * Self.spacing
  }

  /// Takes a snapshot of the running cluster if one is due; returns false if none is taken.
  ///
  /// If it takes one, it never returns: this process serves the snapshot, and a fork of it makes the rest of the run.
  func offerSnapshot(isOfBoot: Bool) -> Bool {
    guard case let start = ContinuousClock.now, let due, start >= due else { return false }
    guard let snapshot = try? Snapshot(of: origin.tape, after: origin) else {
      self.due = .now + (.now - start) * Self.spacing * Self.obstacleBackoff
      return false
    }
    do { try snapshot.freeze() } catch { end(with: .failed(error)) }
    var next: BranchLink.Message = .request(request)
    while case .request(let request) = next {
      var message: BranchLink.Message = snapshot.answer(request, for: brancher)
      if case .reply(let reply, _) = message { message = .reply(reply, stays: true) }
      link.send(message)
      next = link.receive()
    }
    snapshot.discard()
    _exit(0)
  }
}
#endif
