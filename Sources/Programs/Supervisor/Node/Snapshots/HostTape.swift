/// Hosts, with all that a run has asked of them and what they answered.
///
/// Hosts are deterministic. So any run that asks the same gets its answers from the tape, whatever its scenario,
/// and at the tape's end the hosts are just as that run would have left them.
final class HostTape {
  /// About 100 MB.
  private static let mostCalls: Int = 2_000_000

  let hosts: [any ServerHost]
  private(set) var calls: [(hash: Int, result: Any)] = []
  /// False once the hosts have gone on without it.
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

/// Decides which tape a run uses, and what happens at its end.
protocol TapeKeeper: AnyObject {
  /// Nil if the run is to record one.
  var tape: HostTape? { get set }

  /// The run has asked for something else than the call at a place; if this returns, it gets hosts of its own.
  func noteDivergence(at position: Int)
  /// The run needs the hosts themselves from now on.
  func noteEndOfTape()
  /// The hosts are between two steps; returns whether it has taken them away from the run.
  func offerSnapshot(isOfBoot: Bool) -> Bool
}

/// Keeps one tape for all worlds of a study.
final class SharedRun: TapeKeeper {
  var tape: HostTape? { didSet { pin = ProcessorPin() } }
  /// The programs outlast the pin of the world that has started them.
  private var pin: ProcessorPin?

  func noteDivergence(at position: Int) {}

  func noteEndOfTape() {}

  func offerSnapshot(isOfBoot: Bool) -> Bool { false }
}
