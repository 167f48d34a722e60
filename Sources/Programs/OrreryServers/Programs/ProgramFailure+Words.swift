import Determinism
import Exploration
import OrreryBase
package import ProtocolKit
package import Supervisor
import Text

extension ProgramFailure {
  /// How a finding tells it: the kind is the same for alike cases, and the detail follows the node's name.
  package func words(under limits: ProgramLimits, place: String?) -> (kind: String, detail: String)
  {
    let spin: String = DurationText.format(Nanoseconds(limits.spin))
    let limit: String = "(spin_limit)\(place.map { ", in \($0)" } ?? "")"
    let computing: String = "computed for more than \(spin) without waiting \(limit)"
    return switch self {
    case .notStarted, .notAllowed, .unusableImage: ("could not be started", description)
    case .exited: ("exited", description)
    case .killed: ("died of a signal", description)
    case .spins: ("spins", computing)
    case .starvesOthers:
      (
        "spins",
        "\(computing), where Orrery could not preempt it for its timers and other threads"
      )
    case .blocks: ("blocks outside the simulation", "\(self) for more than \(spin) \(limit)")
    case .floodsOutput:
      (
        "floods its output",
        "wrote more than \(limits.output) MiB, or \((limits.output << 20) / ProgramLimits.leastLineBytes) "
          + "lines, in one second (output_mib)"
      )
    case .exceedsMemory:
      ("uses too much memory", "used more than \(limits.memory) MiB (memory_mib)")
    case .lostControl: ("could not be supervised", description)
    case .exceedsThreads: ("has too many threads", description)
    case .exceedsBuffers: ("buffers too much", description)
    case .checksForLeaks: ("checks for leaks", description)
    }
  }
}

extension ProgramFailure {
  /// The caveat of a node that was killed at one of Orrery's own limits; nil for any other end.
  package func caveat(of node: String, under limits: ProgramLimits, place: String?) -> Caveat? {
    guard let limit = limit(among: limits) else { return nil }
    let lines: Int = (limits.output << 20) / ProgramLimits.leastLineBytes
    let detail: String? =
      limit == .output ? "that is at most \(lines) lines" : place.map { "it was in \($0)" }
    return Caveat(limit, of: limits[limit], reachedBy: node, detail: detail)
  }
}

extension ProgramLimits {
  /// What a program breaks that exceeds one of them.
  package static var rule: Rule {
    Rule(
      ReplayObstacle.limitsProperty,
      "a node stays within its limits on output, memory and computing",
      because: "A node that spins, floods or grows without bound would keep the run from ending.")
  }
}
