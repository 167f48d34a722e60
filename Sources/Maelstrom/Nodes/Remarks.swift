import Determinism
import ProtocolKit

/// What a run has shown besides its verdict that may explain a finding.
struct Remarks: Sendable {
  /// The usual mistakes of a new node; only the first of each kind is kept.
  enum Mistake: Comparable {
    case unendedLine, strayReply, replyToSetUpClient
  }

  /// What follows the mention of refused calls.
  private let doubt: String
  private var mistakes: SortedMap<Mistake, String> = SortedMap()
  /// The nodes that made each call which the supervisor refused.
  private var refusals: SortedMap<String, [NodeID]> = SortedMap()

  init(doubt: String = Remarks.doubt) {
    self.doubt = doubt
  }

  mutating func note(_ mistake: Mistake, _ text: @autoclosure () -> String) {
    if mistakes[mistake] == nil { mistakes[mistake] = text() }
  }

  mutating func noteRefusal(of call: String, to node: NodeID) {
    if refusals[call]?.contains(node) != true { refusals[call, default: []].append(node) }
  }

  mutating func noteUnendedLine(_ text: String, of node: NodeID) {
    guard !text.isEmpty else { return }
    note(
      .unendedLine,
      "\(node) wrote [\(text.clipped(to: 200))] to stdout without a newline, which must end each message"
    )
  }

  var sentences: [String] {
    guard !refusals.isEmpty else { return Array(mistakes.values) }
    let calls: [String] = refusals.map { call, nodes in
      "\(call) (\(nodes.count == 1 ? "\(nodes[0])" : "\(nodes.count) nodes"))"
    }
    return mistakes.values + [
      "The supervisor refused \(Sentence.list(calls)), which it does not simulate; \(doubt)"
    ]
  }

  /// What follows the mention of something that is not simulated.
  static let doubt: String = "\(serverDoubt), and \(realTime)"
  static let realTime: String = "--real-time runs the nodes without the supervisor"
  /// Real servers have no real-time mode.
  static let serverDoubt: String = "this verdict may be Orrery's fault"
}
