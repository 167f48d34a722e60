/// The way of one run to its hosts: directly, or along a tape.
package final class TapeHead {
  /// Those of its tape, which may be ahead of the run.
  package var hosts: [any ServerHost] { tape.hosts }
  private var tape: HostTape
  private var keeper: (any TapeKeeper)?
  /// Hosts that nothing was asked of, and the calls that would bring them to its place on the tape.
  private var spare: (hosts: [any ServerHost], calls: [([any ServerHost]) -> Void])?
  private var position: Int = 0
  private var isLive: Bool = true
  private var isLooking: Bool = false

  /// A run that is recorded needs its programs from the start, so it uses no tape.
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

  /// `line` tells the kinds of call apart; the tape ends before a result that is not replayable.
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

  /// Brings the spare hosts to its place, on a tape of their own.
  private func diverge() {
    keeper?.noteDivergence(at: position)
    guard let (hosts, calls) = spare.take() else { preconditionFailure("a run diverges only once") }
    for call in calls.dropLast() { call(hosts) }
    (tape, keeper) = (HostTape(of: hosts), nil)
    tape.isComplete = false
  }

  /// Lets some work look at the hosts apart from the run, if they are where the run is.
  package func look(_ work: () -> Void) {
    guard isLive else { return }
    isLooking = true
    work()
    isLooking = false
  }

  /// Call between two steps; true if the hosts have become a snapshot, and the run must end.
  package func offerSnapshot(isOfBoot: Bool) -> Bool {
    isLive && tape.isComplete && keeper?.offerSnapshot(isOfBoot: isOfBoot) == true
  }

  /// Kills the programs, unless a keeper does that.
  package func end() {
    for host in hosts where keeper == nil {
      // This end is no part of the run.
      host.capture = nil
      host.stop()
    }
  }
}
