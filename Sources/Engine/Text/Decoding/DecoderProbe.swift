/// Finds out what a decoder accepts by giving it wrong values and reading its errors.
///
/// Every error about a type says what was expected, and an object at the probe's place reports the keys
/// that were asked of it. So a decoder needs no second description that could go out of date.
package struct DecoderProbe {
  private typealias Members = [(key: String, value: JSON5Value)]

  /// The place of the value under examination; no file has a line zero.
  static let span: SourceSpan = SourceSpan(start: SourcePosition(line: 0, column: 0), width: 1)
  /// The place of the lists and objects around it.
  private static let frame: SourceSpan =
    SourceSpan(start: SourcePosition(line: 0, column: 1), width: 1)
  /// A key that only an object with free keys asks for.
  private static let freeKey: String = "?"

  private let example: JSON5Value?
  private let samples: Members
  private let decode: (JSON5Value) -> ScenarioError?

  /// Creates a probe; `decode` returns the error for a value, or nil if it accepts it.
  ///
  /// The members of `example` are in every attempt. `samples` are valid values for required keys of
  /// those names, where the form alone does not suggest one.
  package init(
    example: JSON5Value? = nil, samples: [(key: String, value: JSON5Value)] = [],
    decode: @escaping (JSON5Value) -> ScenarioError?
  ) {
    self.example = example
    self.samples = samples
    self.decode = decode
  }

  /// Whether decoding got as far as the probe's value, so that the error describes it.
  package static func isAnswer(_ error: ScenarioError) -> Bool {
    error.span.start.line == 0 && error.expectation != nil
  }

  /// What the decoder accepts; nil if it refuses every value, or fails before it reads this one.
  package func form() -> ValueForm? {
    guard let error = decode(JSON5Value(.null, at: Self.span)) else { return .anything }
    guard error.span == Self.span else { return nil }
    // A decoder that looks at the value itself says nothing of what it expects.
    guard case .value(let expected) = error.expectation else { return list() ?? object() }
    let forms: [ValueForm?] =
      switch expected {
      case .list: [list(), object()]
      case .object: [object(), duration()]
      case .integer: [expected, list(), duration(), probability()]
      case .text: [expected, list(), object()]
      case .flag: [expected, object()]
      default: [expected]
      }
    return ValueForm.union(of: forms.compactMap(\.self))
  }

  private func expectation(for kind: JSON5Value.Kind) -> ScenarioError.Expectation? {
    decode(JSON5Value(kind, at: Self.span)).flatMap { $0.span == Self.span ? $0.expectation : nil }
  }

  private func duration() -> ValueForm? {
    expectation(for: .string("?")) == .value(.duration) ? .duration : nil
  }

  private func probability() -> ValueForm? {
    decode(JSON5Value(.decimal("0.5"), at: Self.span))?.span == Self.span ? nil : .probability
  }

  private func list() -> ValueForm? {
    DecoderProbe(samples: samples) { decode(JSON5Value(.array([$0]), at: Self.frame)) }
      .form().map(ValueForm.list)
  }

  private func object() -> ValueForm? {
    object(with: example?.children.map { ($0.step, $0.value) } ?? [])
  }

  /// Adds required keys until none is missing, with every value that could select other keys.
  private func object(with members: Members) -> ValueForm? {
    let attempt = Self.object(members + [(Self.freeKey, JSON5Value(made: .null))])
    guard let error = decode(JSON5Value(attempt, at: Self.span)) else { return .map(.anything) }
    switch error.span == Self.span ? error.expectation : nil {
    case .key(let name):
      let given = samples.filter { $0.key == name }.map(\.value)
      let values = given.isEmpty ? form(of: name, beside: members)?.samples ?? [] : given
      return ValueForm.union(of: values.compactMap { object(with: members + [(name, $0)]) })
    case .keys(let keys) where keys.contains { $0.name == Self.freeKey }:
      return form(of: Self.freeKey, beside: members).map(ValueForm.map)
    case .keys(let keys):
      return .object(keys.compactMap { described($0, beside: members) })
    default: return nil
    }
  }

  private func described(_ asked: ValueForm.Key, beside members: Members) -> ValueForm.Key? {
    guard let form = form(of: asked.name, beside: members) else { return nil }
    var key = asked
    key.form = form
    let others = members.filter { $0.key != key.name }
    key.isRequired =
      others.count < members.count && expectation(for: Self.object(others)) == .key(key.name)
    return key
  }

  private func form(of key: String, beside members: Members) -> ValueForm? {
    let others = members.filter { $0.key != key }
    return DecoderProbe(example: example?[[key]], samples: samples) {
      decode(JSON5Value(Self.object(others + [(key, $0)]), at: Self.frame))
    }.form()
  }

  private static func object(_ members: Members) -> JSON5Value.Kind {
    .object(members.map { JSON5Member(key: $0.key, keySpan: frame, value: $0.value) })
  }
}

extension ValueForm {
  /// Valid values: every choice, and one of each other alternative.
  fileprivate var samples: [JSON5Value] {
    let second = JSON5Value(made: .string("1s"))
    switch self {
    case .anything, .text: return [JSON5Value(made: .string("n1"))]
    case .flag: return [JSON5Value(made: .boolean(false))]
    case .probability: return [JSON5Value(made: .decimal("0.5"))]
    case .duration: return [second]
    case .durationRange: return [JSON5Value(made: .array([second, second]))]
    case .integer(let range):
      return [JSON5Value(made: .integer(min(max(1, range.lowerBound), range.upperBound)))]
    case .choice(let names): return names.map { JSON5Value(made: .string($0)) }
    case .list(let form): return [JSON5Value(made: .array(Array(form.samples.prefix(1))))]
    case .map(let form): return form.samples.prefix(1).map { .object(of: [("a", $0)]) }
    case .object(let keys):
      let members = keys.filter(\.isRequired).compactMap { key in
        key.form.samples.first.map { (key: key.name, value: $0) }
      }
      return [.object(of: members)]
    case .either(let forms):
      // One value or a list of them makes no difference to other keys.
      return forms.filter { if case .list = $0 { false } else { true } }.flatMap(\.samples)
    }
  }
}
