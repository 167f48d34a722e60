import ProtocolKit
import Simulation

/// What may come next while somebody types a command.
extension StudySession {
  /// The words that the last word of a line may become.
  func completions(of line: String) -> [String] {
    let words = line.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
    let last = words.last ?? ""
    guard words.count > 1, let verb = words.first.flatMap({ StudyVerb(word: $0) }) else {
      return StudyVerb.allCases.map(\.rawValue).filter { $0.hasPrefix(last) }
    }
    return candidates(for: verb).filter { $0.hasPrefix(last) }
  }

  private func candidates(for verb: StudyVerb) -> [String] {
    let nodes: [String] = cluster.names + ["leader"]
    return switch verb {
    case .drop, .deliver, .delay, .duplicate: world.messagesUnderWay.map(\.id.description)
    case .until: ["violation", "message", "says"] + nodes + file.marks
    case .goto: ["start", "end", "violation"]
    case .switch, .compare, .diff: state.branches.map(\.name)
    case .fault: FaultKind.allCases.filter { !$0.needsHosts }.map(\.rawValue) + nodes
    case .set: []
    case .help: StudyVerb.allCases.map(\.rawValue)
    case .step, .back: ["message"] + nodes
    default: nodes
    }
  }
}
