import Checking
import Determinism
import Histories

extension Anomaly {
  /// Creates an anomaly whose subjects are its key and the values that its text names.
  ///
  /// The first sentence of the text is a finding's headline: it names the operation, the value and
  /// the broken promise. A proof follows in a sentence of its own.
  init(_ name: String, key: Value? = nil, operations: [OperationID], saying text: Sentence) {
    self.init(
      name, key: key, operations: operations, text: text.text,
      about: Self.subjects(key: key, mentioned: text.subjects))
  }

  /// Creates an anomaly like `init(_:key:operations:saying:)`, from a text that refers to processes or transactions.
  init(
    _ name: String, key: Value? = nil, operations: [OperationID], describedBy text: StructuredText
  ) {
    let mentioned: [Subject] = text.subjects.map { Subject($0.kind, name: $0.name) }
    self.init(
      name, key: key, operations: operations, structuredText: text,
      about: Self.subjects(key: key, mentioned: mentioned))
  }

  /// Returns an anomaly's subjects: first its key, if it has one, and then the others that its text mentions.
  private static func subjects(key: Value?, mentioned: [Subject]) -> [Subject] {
    guard let key, key != .none else { return mentioned }
    let subject: Subject = Subject("key", name: key)
    return [subject] + mentioned.filter { $0 != subject }
  }
}

extension Sentence.Parts {
  /// Appends a value of a history, and records it as a subject.
  mutating func appendInterpolation(value: Value) {
    appendInterpolation(Subject("value", name: value))
  }

  /// Appends words such as ` of key 3`, or nothing where the history is about a single object.
  mutating func appendInterpolation(ofKey key: Value) {
    guard key != .none else { return }
    appendLiteral(" of key ")
    appendInterpolation(Subject("key", name: key))
  }
}

extension StructuredText.Interpolation {
  /// Appends the words of a sentence, and records its subjects.
  mutating func appendInterpolation(_ sentence: Sentence) {
    appendLiteral(sentence.text)
    for subject in sentence.subjects { addSubject(kind: subject.kind, name: subject.name) }
  }

  /// Appends the name of a subject, and records the subject.
  mutating func appendInterpolation(_ subject: Subject) {
    appendInterpolation(Sentence(subject.name, about: [subject]))
  }

  /// Appends a value of a history, and records it as a subject.
  mutating func appendInterpolation(value: Value) {
    appendInterpolation(Subject("value", name: value))
  }

  /// Appends words such as ` of key 3`, or nothing where the history is about a single object.
  mutating func appendInterpolation(ofKey key: Value) {
    let words: Sentence = "\(ofKey: key)"
    appendInterpolation(words)
  }
}
