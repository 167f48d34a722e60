import Checking
import Determinism
import Exploration
import Histories
import OrreryPlatform
import ProtocolKit
import Simulation

/// What reads could find, by the orders that what clients have seen leaves possible.
extension StudyView {
  func answers(_ words: StudyWords) throws(StudyComplaint) -> [String] {
    let history = world.history
    guard !history.operations.isEmpty else {
      throw StudyComplaint("no client has invoked an operation yet")
    }
    guard let register = Models.named("cas-register"), register.understands(history) else {
      throw StudyComplaint("this workload is not a register: answers needs read, write and cas")
    }
    let keys = Set(history.operations.map(\.invocation.key)).inNaturalOrder
      .filter { words.first == nil || words.first == "\($0)" }
    guard !keys.isEmpty else { throw StudyComplaint("no operation so far is on key \(words.text)") }
    return table(
      ["key", "a read may return", "indeterminate writes"],
      rows: keys.map { key in
        let part = PartialHistory(of: key, in: history)
        let answers = part.candidates.filter { part.allows($0, by: register) }
        let open = part.undecided.suffix(3).map { $0.words(namesKey: false) }
        return [
          "\(key)",
          answers.isEmpty ? "nothing" : answers.map(\.description).joined(separator: " or "),
          open.isEmpty ? "-" : open.joined(separator: ", "),
        ]
      })
  }
}

/// What clients asked of one key.
private struct PartialHistory {
  private let key: Value
  private let history: History

  init(of key: Value, in whole: History) {
    self.key = key
    let places = whole.operations.indices.filter { whole.operations[$0].invocation.key == key }
    history = whole.selecting(places.map { OperationID($0) })
  }

  /// All that was ever written, and that nothing was.
  var candidates: [Value] {
    let inputs = history.operations.map(\.invocation.input).map { input in
      // A comparison comes before what it writes.
      if case .list(let pair) = input { pair.last ?? .none } else { input }
    }
    return Set(inputs + [.none]).inNaturalOrder
  }

  /// Operations that change something and whose outcome is unknown.
  var undecided: [Histories.Invocation] {
    history.operations.filter { $0.completion == .info && $0.invocation.function != "read" }
      .map(\.invocation)
  }

  /// Whether a read that begins now and finds this value would fit all that clients have seen.
  func allows(_ value: Value, by register: Model) -> Bool {
    var longer = history
    let read = Histories.Invocation(process: ProcessID(.max), function: "read", key: key)
    longer.complete(longer.invoke(read), as: .ok(value))
    guard case .valid? = try? register.check(longer, limits: .forOneRun) else { return false }
    return true
  }
}

extension Set<Value> {
  /// Its values as people sort them: 9 before 10.
  fileprivate var inNaturalOrder: [Value] {
    map { (value: $0, key: Self.sortKey(of: $0.description)) }.sorted { $0.key < $1.key }.map(
      \.value)
  }

  /// Pads every number to one width; the text itself follows, since 01 and 1 must not tie.
  private static func sortKey(of text: String) -> String {
    text.replacing(/[0-9]+/) {
      String(repeating: "0", count: Swift.max(0, 20 - $0.count)) + $0.output
    }
      + "\0" + text
  }
}
