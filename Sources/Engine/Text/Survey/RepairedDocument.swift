/// A document on its way to being accepted, with the errors that it has had.
struct RepairedDocument {
  /// The text that repairs seem to come from; an error in it is nobody's mistake.
  private static let repairs: SourceText = SourceText("", file: "a repair")

  private(set) var document: JSON5Value
  /// Places in other texts that the decoder is to leave out.
  private(set) var ignored: [SourceSpan] = []
  /// Every error so far, also those that follow from repairs.
  private(set) var met: [ScenarioError] = []
  /// Those of them that the document had as it was written, as far as one sequence of guesses can tell.
  private(set) var reported: [ScenarioError] = []
  /// The values that were replaced or removed.
  private(set) var dropped: [JSON5Value] = []
  var isAccepted: Bool = false

  /// The places that were repaired, each with the guesses that remain; nil removes the value.
  private var guesses: [(place: ErrorSurvey.Place, untried: [JSON5Value?])] = []
  /// The widest scope of errors that cannot follow from what was removed without a substitute.
  private var trusted: ScenarioError.Scope = .relation
  /// The furthest stage so far; an earlier one has accepted the document, so only a repair can fail it.
  private var stage: Int = 0
  /// The lists that have lost an element.
  private var shortened: [SourceSpan] = []
  private var spanCount: Int = 0

  init(_ document: JSON5Value) { self.document = document }

  func hasMet(_ error: ScenarioError) -> Bool { met.contains(error) }

  mutating func note(_ failure: ErrorSurvey.Failure, at place: ErrorSurvey.Place?) {
    let error: ScenarioError = failure.error
    let followsFromRepair: Bool =
      error.span.origin == Self.repairs || shortened.contains(error.span) || failure.stage < stage
      || error.scope > trusted || place.flatMap(untried) != nil
    if !followsFromRepair, !hasMet(error) { reported.append(error) }
    met.append(error)
    stage = max(stage, failure.stage)
  }

  /// The guesses that remain for a place; nil if it was not repaired.
  func untried(at place: ErrorSurvey.Place) -> [JSON5Value?]? {
    guesses.last { $0.place == place }?.untried
  }

  /// Reports no later error of a wider scope.
  mutating func trust(only scope: ScenarioError.Scope) { trusted = min(trusted, scope) }

  mutating func ignore(_ span: SourceSpan) { ignored.append(span) }

  /// Puts in the first of some guesses, and keeps the others.
  mutating func guess(_ values: [JSON5Value?], at place: ErrorSurvey.Place) {
    guesses.append((place, Array(values.dropFirst())))
    put(values[0], at: place)
  }

  /// Replaces, adds or removes a value.
  mutating func put(_ value: JSON5Value?, at place: ErrorSurvey.Place) {
    guard let key = place.last, let parent = document[place.dropLast()] else { return }
    let new: JSON5Value? = value.map { placed($0) }
    var changed: JSON5Value = parent.changing([key]) { _ in new } ?? parent
    if let old = parent[[key]] {
      dropped.append(old)
    } else if let new, case .object(let members) = parent.kind {
      let member: JSON5Member = JSON5Member(key: key, keySpan: new.span, value: new)
      changed = JSON5Value(.object(members + [member]), at: parent.span)
    }
    if new == nil, case .array = parent.kind {
      // The elements behind it get other numbers.
      guesses.removeAll { $0.place.count >= place.count && $0.place.starts(with: place.dropLast()) }
      shortened.append(parent.span)
    }
    document = document.changing(place.dropLast()) { _ in changed } ?? document
  }

  /// Gives a member another key.
  mutating func rename(_ place: ErrorSurvey.Place, to key: String) {
    let span: SourceSpan = freshSpan()
    let renamed: JSON5Value? = document.changing(place.dropLast()) { parent in
      guard case .object(let members) = parent.kind else { return parent }
      let changed: [JSON5Member] = members.map {
        $0.key == place.last ? JSON5Member(key: key, keySpan: span, value: $0.value) : $0
      }
      return JSON5Value(.object(changed), at: parent.span)
    }
    document = renamed ?? document
  }

  /// A guess has no members, so only lists have parts.
  private mutating func placed(_ value: JSON5Value) -> JSON5Value {
    let span: SourceSpan = freshSpan()
    guard case .array(let elements) = value.kind else { return JSON5Value(value.kind, at: span) }
    return JSON5Value(.array(elements.map { JSON5Value($0.kind, at: span) }), at: span)
  }

  private mutating func freshSpan() -> SourceSpan {
    spanCount += 1
    return SourceSpan(start: SourcePosition(line: 1, column: spanCount), width: 1)
      .located(in: Self.repairs)
  }
}

extension ScenarioError {
  /// How much of a document decides whether something is an error.
  enum Scope: Comparable {
    /// A key, or the type or range of a value.
    case form
    /// A name, where other sections may decide which names there are.
    case name
    /// Several values.
    case relation
  }

  var scope: Scope {
    if expectation != nil || unknownKey != nil { return .form }
    if message.split(separator: " ").dropFirst().starts(with: ["must", "lie", "between"]) {
      return .form
    }
    return message.hasPrefix("unknown ") ? .name : .relation
  }
}
