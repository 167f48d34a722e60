/// The nodes of a run, with a recording (the tape) of every call that the run has made on them and of its result.
///
/// Hosts are deterministic. So any run that makes the same calls gets their results from the tape, whatever its
/// scenario, and at the tape's end the hosts are just as that run would have left them.
final class HostTape {
  /// The most calls that a tape records, which take about 100 MB.
  private static let mostCalls: Int = 2_000_000

  let hosts: [any ServerHost]
  private(set) var calls: [(hash: Int, result: Any)] = []
  /// Whether the recording has every call so far; false once the hosts have gone on without being recorded.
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
  /// The recorded host calls for the run to replay; nil if the run is to record them, which it then stores here.
  var tape: HostTape? { get set }

  /// Notes that the run's call at a position differs from the recorded one; if this returns, the run gets its own
  /// hosts.
  func noteDivergence(at position: Int)
  /// Notes that the run has replayed all recorded calls, and needs the live hosts from now on.
  func noteEndOfTape()
  /// Lets the keeper take a snapshot while no node runs; returns true if it has frozen the hosts, which ends the run.
  func offerSnapshot(isOfBoot: Bool) -> Bool
}

/// Keeps one recording of host calls and their results for all replays of one seed, so that its programs run only once.
final class SharedRun: TapeKeeper {
  var tape: HostTape? { didSet { pin = ProcessorPin() } }
  /// Keeps this thread on the programs' processor, since they outlast the replay that has started and pinned them.
  private var pin: ProcessorPin?

  func noteDivergence(at position: Int) {}

  func noteEndOfTape() {}

  func offerSnapshot(isOfBoot: Bool) -> Bool { false }
}
