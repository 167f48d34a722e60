import Determinism
import Histories

/// An operation and its result as a person reads them, where a history has nested EDN.
///
/// A list of lists that each begin with a keyword is a list of micro-operations, as in Jepsen's workloads.
/// Reads, writes, appends, sends and polls get words of their own; any other is its keyword and its arguments.
package struct OperationWords {
  private typealias MicroOperation = (name: String, arguments: [Value])

  /// Of a list with more elements only the ends are shown.
  private static let mostElements: Int = 12
  /// Of a poll with more records of one key only the range of offsets is shown.
  private static let mostRecords: Int = 3

  private let invocation: Invocation
  private let completion: Completion

  init(_ invocation: Invocation, completion: Completion = .info) {
    (self.invocation, self.completion) = (invocation, completion)
  }

  /// Describes what the client asked for; a transaction's `name`, such as `T7`, follows the first verb.
  package func request(namesKey: Bool = true, name: String? = nil) -> String {
    let label: String = name.map { " \($0)" } ?? ""
    let key: String = namesKey && invocation.key != .none ? " of key \(invocation.key)" : ""
    guard let steps = Self.microOperations(in: invocation.input) else {
      let input: String = invocation.input == .none ? "" : " " + Self.words(for: invocation.input)
      return "\(invocation.function)\(label)\(input)\(key)"
    }
    let isOneKind: Bool = steps.allSatisfy { $0.name == invocation.function }
    let text: String = Self.requests(steps, label: isOneKind ? label : "").joined(separator: ", ")
    return (isOneKind ? text : "\(invocation.function)\(label) (\(text))") + key
  }

  /// What the client was told.
  package var answer: String {
    guard case .ok(let value) = completion, value != .none else {
      return completion.words(to: invocation)
    }
    guard let steps = Self.microOperations(in: value) else { return Self.words(for: value) }
    // A result repeats the writes of its request.
    let asked: [MicroOperation] = Self.microOperations(in: invocation.input) ?? []
    let news: [MicroOperation] = steps.filter { step in
      step.name == "r" || !asked.contains { $0 == step }
    }
    let offsets: [String] = news.compactMap(Self.offset)
    let sent: [String] =
      offsets.isEmpty
      ? [] : [(offsets.count == 1 ? "offset " : "offsets ") + Sentence.list(offsets)]
    let parts: [String] = sent + Self.results(news.filter { Self.offset(of: $0) == nil })
    return parts.isEmpty ? "ok" : parts.joined(separator: ", ")
  }

  private static func microOperations(in value: Value) -> [MicroOperation]? {
    guard case .list(let parts) = value, !parts.isEmpty else { return nil }
    let steps: [MicroOperation] = parts.compactMap { part in
      guard case .list(let words) = part, case .keyword(let name)? = words.first else { return nil }
      return (name, Array(words.dropFirst()))
    }
    return steps.count == parts.count ? steps : nil
  }

  /// Sends in a row to one key are one phrase; `label` follows the verb of the first phrase.
  private static func requests(_ steps: [MicroOperation], label: String = "") -> [String] {
    guard let first = steps.first else { return [] }
    let sends: [Value] = steps.prefix {
      $0.name == "send" && $0.arguments.count == 2 && $0.arguments[0] == first.arguments.first
    }.map { $0.arguments[1] }
    let phrase: String =
      sends.isEmpty
      ? request(first, label: label)
      : "send\(label) \(Sentence.list(sends.map(abridged))) to key \(first.arguments[0])"
    return [phrase] + requests(Array(steps.dropFirst(max(1, sends.count))))
  }

  private static func request(_ step: MicroOperation, label: String = "") -> String {
    let values: [String] = step.arguments.map(abridged)
    switch (step.name, values.count) {
    case ("r", 2): return "read\(label) key \(values[0])"
    case ("w", 1), ("w", 2): return "write\(label) key " + values.joined(separator: " = ")
    case ("append", 2): return "append\(label) \(values[1]) to key \(values[0])"
    default: return ([step.name + label] + values).joined(separator: " ")
    }
  }

  /// Range reads in a row at one snapshot, each `[:r first last snapshot]`, are one phrase.
  private static func results(_ steps: [MicroOperation]) -> [String] {
    guard let first = steps.first else { return [] }
    let reads: [[Value]] = steps.prefix {
      $0.name == "r" && $0.arguments.count == 3 && $0.arguments[2] == first.arguments.last
    }.map(\.arguments)
    let rest: [String] = results(Array(steps.dropFirst(max(1, reads.count))))
    guard let read = reads.first else { return [result(first)] + rest }
    let noun: String = reads.count == 1 && read[0] == read[1] ? "key" : "keys"
    let keys: [String] = reads.map { $0[0] == $0[1] ? "\($0[0])" : "\($0[0]) to \($0[1])" }
    return ["read \(noun) \(Sentence.list(keys)) at snapshot \(read[2])"] + rest
  }

  private static func result(_ step: MicroOperation) -> String {
    switch (step.name, step.arguments.count) {
    case ("r", 2): "key \(step.arguments[0]) = \(abridged(step.arguments[1]))"
    case ("poll", 1): records(in: step.arguments[0]) ?? request(step)
    default: request(step)
    }
  }

  /// Where a completed send put its value: `[:send key [offset value]]`.
  private static func offset(of step: MicroOperation) -> String? {
    guard step.name == "send", step.arguments.count == 2 else { return nil }
    return pair(step.arguments[1]).map { $0.first == .none ? "unknown" : "\($0.first)" }
  }

  /// What a poll returned: for each key its pairs of offset and value; nil for another shape.
  private static func records(in value: Value) -> String? {
    guard let keys = pairs(in: value) else { return nil }
    var parts: [String] = []
    for (key, polled) in keys {
      guard let records = pairs(in: polled) else { return nil }
      guard let first = records.first, let last = records.last else { continue }
      let shown: String =
        records.count > mostRecords
        ? "\(records.count) records at offsets \(first.first) to \(last.first)"
        : Sentence.list(records.map { "\($0.second) at offset \($0.first)" })
      parts.append("\(shown) of key \(key)")
    }
    return parts.isEmpty ? "no records" : parts.joined(separator: ", ")
  }

  private static func pair(_ value: Value) -> (first: Value, second: Value)? {
    guard case .list(let parts) = value, parts.count == 2 else { return nil }
    return (parts[0], parts[1])
  }

  private static func pairs(in value: Value) -> [(first: Value, second: Value)]? {
    guard case .list(let parts) = value else { return nil }
    let pairs: [(first: Value, second: Value)] = parts.compactMap(pair)
    return pairs.count == parts.count ? pairs : nil
  }

  /// Any other value: a keyword is a word, and a list that begins with one is a phrase.
  private static func words(for value: Value) -> String {
    switch value {
    case .keyword(let name): return name
    case .list(let parts):
      guard case .keyword(let name)? = parts.first else { return abridged(value) }
      return parts.dropFirst().reduce(name) { text, part in
        if case .keyword(let word) = part {
          "\(text), \(word)"
        } else {
          "\(text) \(abridged(part))"
        }
      }
    default: return "\(value)"
    }
  }

  /// A value in EDN; of a long list only its ends and its length.
  private static func abridged(_ value: Value) -> String {
    guard case .list(let parts) = value else { return "\(value)" }
    let isLong: Bool = parts.count > mostElements
    let shown: [String] =
      isLong
      ? parts.prefix(3).map(abridged) + ["..."] + parts.suffix(4).map(abridged)
      : parts.map(abridged)
    return "[\(shown.joined(separator: " "))]" + (isLong ? " (\(parts.count) elements)" : "")
  }
}
