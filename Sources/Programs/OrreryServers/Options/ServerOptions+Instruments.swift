import Determinism
import Simulation
import Supervisor

/// Makes the costly instruments, preemption and failpoints at functions, a dimension of the swarm.
///
/// They more than double the cost of a run, and most mistakes of a replicated server are no races between its threads.
extension ServerOptions {
  /// The share of boots that have them.
  private static let instrumentedShare: Ratio = Ratio(1, in: 4)
  /// What a campaign's summary says it has never reached, if none of its boots had them.
  private static let reachName: String = "a boot with preemption"

  /// These options with the instruments that a boot draws.
  func instrumented(forBoot seed: UInt64) -> ServerOptions {
    let draw: Draw = Randomness(seed: seed).draw(
      .swarm, Digest(of: Array("instruments".utf8)).value)
    guard drawsInstruments, !draw.happens(Self.instrumentedShare) else { return self }
    var options: ServerOptions = self
    options.plan.breakpoints.leanNodes = 0..<cluster.serverCount
    return options
  }

  func countInstruments(in reach: Reach) {
    guard drawsInstruments else { return }
    reach.count(Self.reachName, by: plan.breakpoints.leanNodes.isEmpty ? 1 : 0)
  }
}
