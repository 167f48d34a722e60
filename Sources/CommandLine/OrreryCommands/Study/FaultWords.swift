import Simulation
import Text

/// The words about a fault as a scenario would write them: `n1 | n2 n3 for 2s` or `n2 step -200ms`.
///
/// Nodes go where the fault has nodes, a value behind the name of a parameter belongs to it, and a
/// value alone to the first parameter that has none.
struct FaultWords {
  private(set) var members: [(key: String, value: JSON5Value)] = []
  private let parameters: [FaultParameter]

  init(
    _ words: [String], about kind: FaultKind, in cluster: ClusterShape
  ) throws(StudyComplaint) {
    parameters = kind.scripted
    var (sides, place) = ([[String]](repeating: [], count: 2), 0)
    var rest = words[...]
    while let word = rest.popFirst() {
      if word == "|" {
        place = 1
      } else if word == "for" || parameters.contains(where: { $0.name == word }) {
        guard let value = rest.popFirst() else { throw StudyComplaint("\(word) needs a value") }
        add(value, to: word)
      } else if cluster.nodes(named: word) != nil {
        sides[place].append(word)
      } else if let free = parameters.first(where: isFree) {
        add(word, to: free.name)
      } else {
        throw StudyComplaint("\"\(word)\" is not a parameter of \(kind)", hint: kind.guide.summary)
      }
    }
    let names = parameters.contains { $0.name == "node" } ? ["node"] : ["group", "others"]
    for (name, side) in zip(names, sides) where !side.isEmpty {
      add(side.joined(separator: ","), to: name)
    }
  }

  /// Whether a parameter has no value yet, and is none that nodes go to.
  private func isFree(_ parameter: FaultParameter) -> Bool {
    parameter.form != .node && parameter.form != .nodes
      && !members.contains { $0.key == parameter.name }
  }

  private mutating func add(_ text: String, to name: String) {
    let form = parameters.first { $0.name == name }?.form
    members.append((name, JSON5Value(made: Self.kind(of: text, as: form))))
  }

  private static func kind(
    of text: String, as form: FaultParameter.Form?
  ) -> JSON5Value.Kind {
    let list = { (separator: String) in
      JSON5Value.Kind.array(
        text.split(separator: separator).map { JSON5Value(made: .string(String($0))) })
    }
    switch form {
    case .integer: return Int128(text).map { .integer($0) } ?? .string(text)
    case .ratio: return .decimal(text)
    case .flag: return text == "true" || text == "false" ? .boolean(text == "true") : .string(text)
    case .names, .nodes: return list(",")
    case .span: return list("..")
    case .duration, .signedDuration, .mark, .name, .node, nil: return .string(text)
    }
  }
}
