/// How errors are repaired.
extension ErrorSurvey {
  /// The document after each way to get past an error, the likeliest first; none if there is no way.
  mutating func repairs(
    of error: ScenarioError, at place: Place?, in draft: RepairedDocument
  ) -> [RepairedDocument] {
    guard let place else { return Self.ignoring(error, in: draft) }
    if let corrected = Self.corrected(error, at: place, in: draft) { return [corrected] }
    // A complaint about an option that is left out stands at its section, and begins with its name.
    let option: Place = place + [String(error.message.prefix { $0 != " " })]
    if error.scope == .relation, case .object = draft.document[place]?.kind,
      draft.document[option] == nil, draft.untried(at: option)?.isEmpty != true,
      form(at: option, in: draft) != nil
    {
      return guesses(at: option, in: draft, expecting: nil)
    }
    return guesses(at: place, in: draft, expecting: error.expectation)
  }

  /// Leaves out what another text says, unless that is a name, which may decide what else is allowed.
  private static func ignoring(_ error: ScenarioError, in draft: RepairedDocument)
    -> [RepairedDocument]
  {
    guard error.span.origin != nil, error.scope != .name, !draft.ignored.contains(error.span) else {
      return []
    }
    var draft: RepairedDocument = draft
    draft.ignore(error.span)
    if error.unknownKey == nil { draft.trust(only: .form) }
    return [draft]
  }

  /// The repair that needs no guess: a misspelling is corrected, and an unknown key removed.
  private static func corrected(
    _ error: ScenarioError, at place: Place, in draft: RepairedDocument
  ) -> RepairedDocument? {
    guard let key = place.last, draft.untried(at: place) == nil else { return nil }
    var draft: RepairedDocument = draft
    let parent: Place = place.dropLast()
    let suggested: String? = error.hint.flatMap(Suggestion.name(in:))
    if error.message.hasPrefix("unknown "), error.message.hasSuffix(" \"\(key)\"") {
      if let suggested, Suggestion.isTypo(key, of: suggested),
        draft.document[parent + [suggested]] == nil
      {
        draft.rename(place, to: suggested)
      } else {
        draft.put(nil, at: place)
      }
    } else if case .key = error.expectation {
      let keys: [String] = draft.document[parent]?.children.map(\.step) ?? []
      guard let typo = keys.first(where: { Suggestion.isTypo($0, of: key) }),
        error.hint?.hasSuffix(" has \"\(typo)\"") == true
      else { return nil }
      draft.rename(parent + [typo], to: key)
    } else {
      guard let suggested, case .string = draft.document[place]?.kind else { return nil }
      draft.guess([.text(suggested)], at: place)
    }
    return draft
  }

  /// One document for each value that could stand at a place; where none is left, its parent gives way.
  private mutating func guesses(
    at place: Place, in draft: RepairedDocument, expecting expectation: ScenarioError.Expectation?
  ) -> [RepairedDocument] {
    guard !place.isEmpty else { return [] }
    var draft: RepairedDocument = draft
    let untried: [JSON5Value?]? = draft.untried(at: place)
    let values: [JSON5Value?] = untried ?? values(at: place, in: &draft, expecting: expectation)
    guard !values.isEmpty else { return guesses(at: place.dropLast(), in: draft, expecting: nil) }
    // The first repair of a place has made a document for each of its guesses.
    return (0..<(untried == nil ? values.count : 1)).map { first in
      var guessed: RepairedDocument = draft
      guessed.guess(Array(values[first...] + values[..<first]), at: place)
      return guessed
    }
  }

  /// The guesses for a place, where nil removes what is there and so leaves it to a default.
  private mutating func values(
    at place: Place, in draft: inout RepairedDocument,
    expecting expectation: ScenarioError.Expectation?
  ) -> [JSON5Value?] {
    let old: JSON5Value? = draft.document[place]
    let isElement: Bool =
      if case .array = draft.document[place.dropLast()]?.kind { true } else { false }
    if case .object(let members) = old?.kind, !members.isEmpty {
      draft.trust(only: isElement ? .name : .form)
      return [nil]
    }
    let form: ValueForm? =
      if case .value(let form) = expectation { form } else { form(at: place, in: draft) }
    let samples: [JSON5Value?] = form?.guesses ?? []
    guard isElement else {
      if samples.isEmpty { draft.trust(only: form == nil ? .form : .name) }
      return (old == nil ? [] : [nil]) + samples
    }
    if form == .duration { return samples + [nil] }
    draft.trust(only: .name)
    return [nil]
  }

  /// What the decoder says that it expects when it finds null at a place.
  private mutating func form(at place: Place, in draft: RepairedDocument) -> ValueForm? {
    var probe: RepairedDocument = draft
    probe.put(JSON5Value(made: .null), at: place)
    guard let error = attempt(probe.document, ignoring: probe.ignored)?.error,
      error.span.start == probe.document[place]?.span.start, error.span.origin != nil,
      case .value(let form) = error.expectation
    else { return nil }
    return form
  }
}

extension ValueForm {
  /// With more names than this, such as those of all protocols, trying each would cost too much.
  private static let mostNames: Int = 16

  /// Values that differ enough to show whether an error depends on them.
  fileprivate var guesses: [JSON5Value] {
    let spans: [JSON5Value] = ["1s", "1ms", "1h"].map(JSON5Value.text)
    switch self {
    case .anything, .either: return []
    case .text: return [.text("n1")]
    case .flag: return [.flag(false), .flag(true)]
    case .probability: return [.integer(0), .decimal("0.5")]
    case .duration: return spans
    case .durationRange: return spans.map { .list([$0, $0]) }
    case .integer(let range):
      let numbers: [Int128] = [3, 1, 16, 1_000].map {
        min(max($0, range.lowerBound), range.upperBound)
      }
      return numbers.indices.filter { !numbers[..<$0].contains(numbers[$0]) }
        .map { .integer(numbers[$0]) }
    case .choice(let names): return names.count > Self.mostNames ? [] : names.map(JSON5Value.text)
    case .list: return [.list([])]
    case .object, .map: return [.object(of: [])]
    }
  }
}
