/// Routes one run's calls to its hosts: it replays recorded results (the tape) while the calls match, then goes live.
package final class TapeHead {
  /// The hosts on which the calls were recorded, whose state may be ahead of the run while it replays them.
  package var hosts: [any ServerHost] { tape.hosts }
  private var tape: HostTape
  private var keeper: (any TapeKeeper)?
  /// Fresh hosts in case the run diverges from a shared recording, and the run's calls so far, to bring them up to
  /// date.
  private var spare: (hosts: [any ServerHost], calls: [([any ServerHost]) -> Void])?
  private var position: Int = 0
  private var isLive: Bool = true
  private var isLooking: Bool = false

  /// Creates the hosts of a run, or takes over those of the recording (`HostTape`) that the context supplies.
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

  /// Returns the result of a call on a host: the recorded one if the same call is next on the tape, or else that of
  /// `work`.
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

  /// Abandons a recording that the run no longer matches, by repeating the run's calls so far on the spare hosts.
  private func diverge() {
    keeper?.noteDivergence(at: position)
    guard let (hosts, calls) = spare.take() else { preconditionFailure("a run diverges only once") }
    for call in calls.dropLast() { call(hosts) }
    (tape, keeper) = (HostTape(of: hosts), nil)
    tape.isComplete = false
  }

  /// Runs `work` without recording its calls on the hosts; it is skipped while the run replays recorded calls.
  package func look(_ work: () -> Void) {
    guard isLive else { return }
    isLooking = true
    work()
    isLooking = false
  }

  /// Lets the `TapeKeeper` take a snapshot while no node runs; returns true if it has, and the run must then end.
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
