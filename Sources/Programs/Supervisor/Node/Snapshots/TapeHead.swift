/// Routes one run's calls to its hosts: it replays their results from a `HostTape` while they match, and then calls the
/// hosts.
package final class TapeHead {
  /// The hosts of the tape, whose state may be ahead of the run while that replays.
  package var hosts: [any ServerHost] { tape.hosts }
  private var tape: HostTape
  private var keeper: (any TapeKeeper)?
  /// Fresh hosts for when the run diverges from a shared tape, and the calls that would bring them to its position.
  private var spare: (hosts: [any ServerHost], calls: [([any ServerHost]) -> Void])?
  private var position: Int = 0
  private var isLive: Bool = true
  private var isLooking: Bool = false

  /// Creates the hosts of a run, or takes over those of the context's tape.
  ///
  /// A run that keeps its logs and files needs its programs from the start, so it uses no tape.
  package init(of plan: HostPlan, users: [String], seed: UInt64, in context: RunContext)
    throws(ProgramFailure)
  {
    func makeHosts() throws(ProgramFailure) -> [any ServerHost] {
      try plan.makeHosts(users: users, seed: seed, instruments: context.instruments)
    }
    keeper = context.recording == nil ? context.keeper : nil
    if let known = keeper?.tape {
      (tape, isLive) = (known, false)
    } else {
      tape = HostTape(of: try makeHosts())
      keeper?.tape = tape
      tape.isComplete = keeper != nil
    }
    if keeper is SharedRun { spare = (try makeHosts(), []) }
    call(on: 0, given: [plan, users, seed] as [AnyHashable], line: 0) { _ in }
  }

  /// Returns the result of a call on a host: from the tape if that has the same call next, and otherwise from `work`.
  ///
  /// `line` tells the kinds of call apart. The tape ends before a result that is not replayable.
  func call<Result>(
    on host: Int, given input: @autoclosure () -> some Hashable, line: Int,
    work: @escaping (any ServerHost) -> Result, isReplayable: (Result) -> Bool = { _ in true }
  ) -> Result {
    guard !isLooking, !isLive || tape.isComplete || position < tape.calls.count else {
      return work(tape.hosts[host])
    }
    var hasher: Hasher = Hasher()
    hasher.combine(line << 32 | host)
    hasher.combine(input())
    let hash: Int = hasher.finalize()
    defer { position += 1 }
    spare?.calls.append { _ = work($0[host]) }
    if position < tape.calls.count, tape.calls[position].hash == hash,
      let result = tape.calls[position].result as? Result
    {
      return result
    }
    if position < tape.calls.count || !tape.isComplete {
      diverge()
    } else if !isLive {
      keeper?.noteEndOfTape()
    }
    isLive = true
    let result: Result = work(tape.hosts[host])
    if !isReplayable(result) { tape.isComplete = false }
    assert(
      !tape.isComplete || position == tape.calls.count, "a run records only at the end of its tape")
    if tape.isComplete { tape.append(result, for: hash) }
    return result
  }

  /// Leaves a tape that the run no longer matches, by repeating its calls so far on the spare hosts.
  private func diverge() {
    keeper?.noteDivergence(at: position)
    guard let (hosts, calls) = spare.take() else { preconditionFailure("a run diverges only once") }
    for call in calls.dropLast() { call(hosts) }
    (tape, keeper) = (HostTape(of: hosts), nil)
    tape.isComplete = false
  }

  /// Runs `work` with its calls on the hosts left off the tape; it is skipped while the run is replaying.
  package func look(_ work: () -> Void) {
    guard isLive else { return }
    isLooking = true
    work()
    isLooking = false
  }

  /// Offers the keeper a snapshot between two steps; returns true if the hosts have become one, and the run must end.
  package func offerSnapshot(isOfBoot: Bool) -> Bool {
    isLive && tape.isComplete && keeper?.offerSnapshot(isOfBoot: isOfBoot) == true
  }

  /// Kills the hosts' programs at the end of the run, unless a `TapeKeeper` owns them.
  package func end() {
    for host in hosts where keeper == nil {
      // This end is no part of the run.
      host.capture = nil
      host.stop()
    }
  }
}
