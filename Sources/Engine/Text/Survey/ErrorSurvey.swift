/// Finds all errors of a document with a decoder that stops at the first.
///
/// It repairs each error and decodes again. Where a repair has to guess a value, it goes on once with each
/// guess, and reports only the errors that occur whichever is right.
package struct ErrorSurvey {
  /// An error, and which of several decoders that run in turn has thrown it.
  package typealias Failure = (error: ScenarioError, stage: Int)
  /// Decodes a document without what stands at some places in other texts; nil if it accepts it.
  package typealias Decode = (JSON5Value, _ ignored: [SourceSpan]) -> Failure?

  /// How many errors it looks for: more than are shown, since another guess may refute some.
  private static let mostErrors: Int = 30
  /// How often a document is decoded; what cannot be confirmed within that is not reported.
  private static let mostAttempts: Int = 3_000

  let source: SourceText
  private let decode: Decode
  private var attempts: Int = 0

  /// The errors in the order in which the decoder meets them.
  package static func errors(
    in document: JSON5Value, of source: SourceText, decode: @escaping Decode
  ) -> [ScenarioError] {
    var survey: ErrorSurvey = ErrorSurvey(source: source, decode: decode)
    var (main, others): (RepairedDocument, [RepairedDocument]) = (RepairedDocument(document), [])
    // Half of the attempts are kept for the other guesses.
    while main.reported.count < mostErrors, survey.attempts < mostAttempts / 2 {
      guard let guesses = survey.advance(&main) else { break }
      others += guesses
    }
    var errors: [ScenarioError] = main.reported
    for other in others { errors = survey.confirmed(errors, of: main, by: other) }
    return errors
  }

  private init(source: SourceText, decode: @escaping Decode) {
    (self.source, self.decode) = (source, decode)
  }

  mutating func attempt(_ document: JSON5Value, ignoring ignored: [SourceSpan]) -> Failure? {
    attempts += 1
    return decode(document, ignored)
  }

  /// Repairs the next error, and returns the other ways to do that; nil if there is no error or no repair.
  private mutating func advance(_ draft: inout RepairedDocument) -> [RepairedDocument]? {
    guard let failure = attempt(draft.document, ignoring: draft.ignored) else {
      draft.isAccepted = true
      return nil
    }
    let place: Place? = place(of: failure.error, in: draft.document)
    draft.note(failure, at: place)
    let repaired: [RepairedDocument] = repairs(of: failure.error, at: place, in: draft)
    guard let first = repaired.first else { return nil }
    draft = first
    return Array(repaired.dropFirst())
  }

  /// The errors that another guess does not make disappear.
  private mutating func confirmed(
    _ errors: [ScenarioError], of main: RepairedDocument, by guess: RepairedDocument
  ) -> [ScenarioError] {
    var other: RepairedDocument = guess
    while !errors.allSatisfy(other.hasMet) {
      guard attempts < Self.mostAttempts else { return errors.filter(other.hasMet) }
      guard advance(&other) != nil else { break }
    }
    // A guess that the decoder refuses says nothing about the errors that it did not get to.
    let reached: Int = main.met.lastIndex(where: other.hasMet) ?? 0
    let passed: ArraySlice<ScenarioError> = other.isAccepted ? main.met[...] : main.met[..<reached]
    return errors.filter { error in
      let isUnread: Bool = other.dropped.contains { path(to: error.span, in: $0) != nil }
      return other.hasMet(error) || !passed.contains(error) || isUnread && error.scope != .relation
    }
  }
}

/// Where errors are.
extension ErrorSurvey {
  /// The value that an error is about; it may be missing.
  typealias Place = [String]

  /// Nil if the error is in another text.
  private func place(of error: ScenarioError, in document: JSON5Value) -> Place? {
    guard let path = path(to: error.span, in: document) else { return nil }
    if case .key(let key) = error.expectation { return path + [key] }
    return path
  }

  private func path(to span: SourceSpan, in value: JSON5Value) -> Place? {
    let isThere = { (own: SourceSpan) in
      own.start == span.start && own.origin ?? source == span.origin ?? source
    }
    if isThere(value.span) { return [] }
    if case .object(let members) = value.kind,
      let member = members.first(where: { isThere($0.keySpan) })
    {
      return [member.key]
    }
    for (step, child) in value.children {
      if let rest = path(to: span, in: child) { return [step] + rest }
    }
    return nil
  }
}
