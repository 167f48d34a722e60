import Determinism
import Exploration
import OrreryBase
import OrreryCapture
import ProtocolKit
import Supervisor

extension Verdicts {
  /// Ends the run at one of Orrery's limits, so that nothing which follows from that can become a finding.
  func stop(at limit: Caveat, under rule: ServerRule = .withinLimits) {
    var violation: InvariantViolation = rule.broken("a limit was reached", detail: "\(limit.text)")
    violation.blame(limit)
    record(violation)
  }

  /// Does that if a program of a node was killed at such a limit, and returns which; `place` is where it was spinning.
  @discardableResult
  func stop(
    ifLimitHasKilled node: HostedNode, by end: ProgramFailure, under limits: ProgramLimits,
    in place: String? = nil
  )
    -> Limit?
  {
    let masked: String? = place.map { secrets.withoutWords.masking($0) }
    guard var caveat = end.caveat(of: node.title, under: limits, place: masked) else { return nil }
    // A program that spins has been asked for its traceback.
    if end.limit(among: limits) == .spin {
      caveat.text += "; " + secrets.withoutWords.masking(node.log.ending.text)
    }
    stop(at: caveat)
    return end.limit(among: limits)
  }
}

extension LimitHit {
  func caveat(of node: HostedNode, under limits: ProgramLimits) -> Caveat {
    let error: String = limit == .descriptors ? "EMFILE" : "ENOSPC"
    let shell: String =
      ceiling.map { "; your own ulimit -Hn of \($0) is no higher, so raise that first" } ?? ""
    return Caveat(
      limit, of: limits[limit], reachedBy: node.title, detail: "it got \(error)\(shell)")
  }
}
