/// Results that cannot belong to an invocation: checkers believe one of the two, so that the other
/// would go unjudged.
extension Invocation {
  /// Functions whose completion repeats the argument in Jepsen's convention.
  private static let echoing = ["write", "cas", "enqueue", "broadcast"]

  /// Refuses a completion that names another key.
  func require(key other: Value?, at place: Int, of source: SourceText) throws(HistoryError) {
    guard let other, other != .none, other != key else { return }
    throw source.error(
      at: place,
      message: "process \(process.number) asked for key \(key.excerpt) but has an answer for key "
        + other.excerpt,
      fix: "give both the same key")
  }

  /// Refuses the result of a transaction with other micro-operations than were invoked.
  func requireSameSteps(in result: Value, at place: Int, of source: SourceText) throws(HistoryError)
  {
    guard let asked = MicroOperation.all(in: input), !asked.isEmpty,
      let answered = MicroOperation.all(in: result), function == "txn" || !answered.isEmpty,
      !answered.elementsEqual(asked, by: { $0.answers($1) }),
      // A consumer may poll as often as it likes.
      !(asked + answered).allSatisfy(\.isPoll)
    else { return }
    throw contradiction(result, at: place, of: source)
  }

  /// Refuses an argument that the completion repeats wrongly; `name` is the function after renaming.
  ///
  /// A result of another kind, such as `:done`, is no repetition.
  func requireEcho(
    in result: Value, as name: String, at place: Int, of source: SourceText
  ) throws(HistoryError) {
    guard result.rank == input.rank, result != input, Self.echoing.contains(name),
      MicroOperation.all(in: input)?.isEmpty != false
    else { return }
    throw contradiction(result, at: place, of: source)
  }

  private func contradiction(_ result: Value, at place: Int, of source: SourceText) -> HistoryError
  {
    source.error(
      at: place,
      message: "process \(process.number) invoked \(function) \(input.excerpt) but completes it as "
        + result.excerpt,
      fix: HistoryError.repeatArgumentsFix)
  }
}

/// One step of a transaction, such as `[:w :x 1]`.
private struct MicroOperation {
  private let function: String
  private let arguments: ArraySlice<Value>

  var isPoll: Bool { function == "poll" }

  /// The steps of a transaction; nil if the value is something else.
  static func all(in value: Value) -> [MicroOperation]? {
    guard let elements = value.elements else { return nil }
    var steps: [MicroOperation] = []
    for element in elements {
      guard let step = MicroOperation(element) else { return nil }
      steps.append(step)
    }
    return steps
  }

  private init?(_ value: Value) {
    guard let parts = value.elements else { return nil }
    switch parts.first {
    case .keyword(let name), .text(let name):
      function = name == "r" ? "read" : name == "w" ? "write" : name
    default: return nil
    }
    guard ["read", "write", "append", "send", "poll"].contains(function) else { return nil }
    arguments = parts.dropFirst()
  }

  /// Whether this is the invoked step with its result filled in.
  func answers(_ invoked: MicroOperation) -> Bool {
    guard function == invoked.function else { return false }
    guard !isPoll else { return true }
    guard arguments.first == invoked.arguments.first else { return false }
    // Of a send the completion counts, as in Jepsen: it has the offset and the message.
    let (argument, result) = (invoked.arguments.dropFirst().first, arguments.dropFirst().first)
    return function == "read" || function == "send" || argument ?? .none == .none
      || result == argument
  }
}
