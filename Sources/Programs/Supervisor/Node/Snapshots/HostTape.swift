/// The nodes of a run, with a recording (the tape) of every call that the run has made on them and of its result.
///
/// Hosts are deterministic. So any run that makes the same calls gets their results from the tape, whatever its
/// scenario, and at the tape's end the hosts are just as that run would have left them.
final class HostTape {
  /// The most calls to simulated machines that are recorded for replay, which take about 100 MB.
  private static let mostCalls: Int = 2_000_000

  let hosts: [any ServerHost]
  private(set) var calls: [(hash: Int, result: Any)] = []
  /// Whether every call to the simulated machines so far has been recorded; false once they have run on unrecorded.
  var isComplete: Bool = true

  init(of hosts: [any ServerHost]) {
    self.hosts = hosts
  }

  func append(_ result: Any, for hash: Int) {
    assert(isComplete, "a tape with a gap records nothing more")
    calls.append((hash, result))
    if calls.count == Self.mostCalls { isComplete = false }
  }
}

/// Supplies the recording of host calls (`HostTape`) that a run replays, and decides what happens at its end.
protocol TapeKeeper: AnyObject {
  /// The recorded calls to simulated machines that a run replays; if it is nil, the run records its own calls and
  /// stores them here.
  var tape: HostTape? { get set }

  /// Notes that a run's call to a simulated machine differs from the recorded call at index `position`.
  ///
  /// If this returns, the run continues on fresh machines of its own.
  func noteDivergence(at position: Int)
  /// Notes that a run has replayed all recorded calls to its simulated machines, and needs their programs to really run
  /// from now on.
  func noteEndOfTape()
  /// Offers a chance to take a snapshot while no node runs; returns true if one has frozen the nodes, which ends the
  /// run.
  ///
  /// `isOfBoot` says that the cluster has just finished starting up.
  func offerSnapshot(isOfBoot: Bool) -> Bool
}

/// Keeps one recording of the calls to simulated machines and their results for all replays of one seed, so that the
/// programs run only once.
final class SharedRun: TapeKeeper {
  var tape: HostTape? { didSet { pin = ProcessorPin() } }
  /// Keeps this thread on the same CPU as the supervised programs, which outlast the replay that started and pinned
  /// them.
  private var pin: ProcessorPin?

  func noteDivergence(at position: Int) {}

  func noteEndOfTape() {}

  func offerSnapshot(isOfBoot: Bool) -> Bool { false }
}
