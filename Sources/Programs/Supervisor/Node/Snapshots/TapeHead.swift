/// Routes one run's calls to its simulated machines (hosts), answering them from a recording (the tape) while they
/// match it, and then really executing them.
package final class TapeHead {
  /// The simulated machines of the run, whose state may be ahead of the run while it replays calls that were recorded
  /// on them.
  package var hosts: [any ServerHost] { tape.hosts }
  private var tape: HostTape
  private var keeper: (any TapeKeeper)?
  /// Fresh simulated machines for a run that may diverge from the recording it replays, and its calls so far, which
  /// bring them up to date.
  private var spare: (hosts: [any ServerHost], calls: [([any ServerHost]) -> Void])?
  private var position: Int = 0
  private var isLive: Bool = true
  private var isLooking: Bool = false

  /// Creates a run's simulated machines, or takes over those of a recording of calls (`HostTape`) that `context`
  /// supplies.
  ///
  /// A run that keeps its logs and files needs its programs from the start, so it replays no recording.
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

  /// Returns the result of a call to a simulated machine: the recorded result if the same call is next in the
  /// recording, or else that of `work`.
  ///
  /// `line`, the caller's source line, tells the kinds of call apart. Recording stops before a result that is not
  /// replayable.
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

  /// Abandons a recording of calls that the run has stopped matching, by repeating the run's calls so far on fresh
  /// simulated machines.
  private func diverge() {
    keeper?.noteDivergence(at: position)
    guard let (hosts, calls) = spare.take() else { preconditionFailure("a run diverges only once") }
    for call in calls.dropLast() { call(hosts) }
    (tape, keeper) = (HostTape(of: hosts), nil)
    tape.isComplete = false
  }

  /// Runs `work`, which inspects the simulated machines, without recording its calls; it is skipped while the run
  /// replays recorded calls.
  package func look(_ work: () -> Void) {
    guard isLive else { return }
    isLooking = true
    work()
    isLooking = false
  }

  /// Offers a chance to take a snapshot of the cluster while no node runs; returns true if one was taken, and the run
  /// must then end.
  ///
  /// `isOfBoot` says that the cluster has just finished starting up.
  package func offerSnapshot(isOfBoot: Bool) -> Bool {
    isLive && tape.isComplete && keeper?.offerSnapshot(isOfBoot: isOfBoot) == true
  }

  /// Kills the nodes' programs at the end of the run, unless they are kept for snapshots or further replays (by a
  /// `TapeKeeper`).
  package func end() {
    for host in hosts where keeper == nil {
      // This end is no part of the run.
      host.capture = nil
      host.stop()
    }
  }
}
