import Checking
import Determinism
import Histories

extension Anomaly {
  /// Creates an anomaly whose subjects are its key and the values that its text names.
  ///
  /// The first sentence of the text is a finding's headline: it names the operation, the value and
  /// the broken promise. A proof follows in a sentence of its own.
  init(_ name: String, key: Value? = nil, operations: [OperationID], saying text: Sentence) {
    let keys = key.flatMap { $0 == .none ? nil : Subject("key", name: $0) }.map { [$0] } ?? []
    self.init(
      name, key: key, operations: operations, text: text.text,
      about: keys + text.subjects.filter { !keys.contains($0) })
  }
}

extension Sentence.Parts {
  /// Adds a value of a history as a subject.
  mutating func appendInterpolation(value: Value) {
    appendInterpolation(Subject("value", name: value))
  }

  /// Adds ` of key 3`, or nothing where the history is about a single object.
  mutating func appendInterpolation(ofKey key: Value) {
    guard key != .none else { return }
    appendLiteral(" of key ")
    appendInterpolation(Subject("key", name: key))
  }
}
