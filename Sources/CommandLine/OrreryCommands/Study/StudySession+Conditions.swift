import Determinism
import Exploration
import ProtocolKit
import Simulation
import Text

/// Up to what somebody lets a run go on.
extension StudySession {
  mutating func goOn(until words: StudyWords) throws(StudyComplaint) -> [String] {
    guard let word = words.first else { throw StudyComplaint("until what?", hint: conditions) }
    if word == "violation" { return try goToViolation() }
    if file.marks.contains(word) { return go(on: .mark(word)) }
    if word == "leader" { return go(on: .leader(nil)) }
    let rest = words.all.dropFirst().joined(separator: " ")
    if word == "message" || word == "says", !rest.isEmpty {
      return go(
        on: .event { event in
          word == "message"
            ? event.kind == .deliver && event.text.contains(rest)
            : EventLog.lines(event).contains { $0.contains(rest) }
        })
    }
    if let node = cluster.node(word) { return try goOn(until: node, is: rest) }
    if word.contains("@") {
      let field = try FieldReference(word, in: cluster)
      let before = field.text(in: world)
      let value = rest.hasPrefix("=") ? rest.dropFirst().drop { $0 == " " } : nil
      return go(
        on: .world { world in
          let text = field.text(in: world)
          return value.map { text ?? "" == $0 } ?? (text != before)
        })
    }
    throw StudyComplaint(
      "\"\(words.text)\" is not a condition",
      hint: Suggestion.hint(for: word, among: file.marks + ["violation", "leader"]) ?? conditions)
  }

  private mutating func goOn(
    until node: NodeID, is state: String
  ) throws(StudyComplaint) -> [String] {
    let isSo = { (view: NodeView) in
      state == "leads" ? view.isLeading : view.status.rawValue == state
    }
    let states = NodeView.Status.allCases.map(\.rawValue) + ["leads"]
    guard states.contains(state) else {
      throw StudyComplaint(
        "\(node) cannot be \"\(state)\"", hint: "one of \(states.joined(separator: ", "))")
    }
    guard !isSo(world.view(of: node)) else { throw StudyComplaint("that condition already holds") }
    guard let status = NodeView.Status(rawValue: state) else { return go(on: .leader(node)) }
    return go(on: .status(node, status))
  }

  /// What can stand behind `until`.
  private var conditions: String {
    "violation, leader, n1 up|paused|down|leads, message TEXT, says TEXT, term@n1 = 3, or a mark: "
      + file.marks.joined(separator: ", ")
  }
}
