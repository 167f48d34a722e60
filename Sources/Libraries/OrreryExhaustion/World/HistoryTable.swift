import Checking
import Determinism
import Exploration
import Histories
import PropertyCheckers
import ProtocolKit
import Text

/// The histories of a search behind their numbers; the empty one is zero, and each is judged once.
///
/// Linearizability depends only on which operations had ended before each began. So for a model, invocations that
/// follow one another are kept in the order of their operations, and so are completions. A checker may ask which read
/// began or ended last, and gets the events as they happened.
struct HistoryTable {
  enum Content: Hashable, Sendable {
    case invoke(Invocation)
    case complete(OperationID, Completion)

    init(_ event: ClientEvent) {
      switch event {
      case .invoke(let invocation): self = .invoke(invocation)
      case .complete(let operation, let completion): self = .complete(operation, completion)
      }
    }

    var isInvocation: Bool { if case .invoke = self { true } else { false } }
  }

  private struct Event: Hashable, Sendable {
    /// The position that the machines know it by.
    let operation: Int
    let content: Content
  }

  let judge: HistoryJudge
  /// Whether the judge has accepted a history in which an operation succeeded.
  private(set) var isExercised: Bool = false
  private var events: Numbering<Event> = Numbering()
  private var histories: Numbering<[ID]> = Numbering()
  private var isAccepted: [Bool] = [false]

  /// Creates the table for a model, which judges every history, or for a checker, which judges those at rest.
  ///
  /// A name that both have means the model, unless a `?` follows it, with or without options.
  init(judgedBy name: String) throws(ModelError) {
    if let model = Models.named(name) {
      judge = HistoryJudge(of: model)
    } else if let checker = Checkers.named(name.hasSuffix("?") ? String(name.dropLast()) : name) {
      judge = HistoryJudge(checker.name, needsWholeRun: true) {
        (history) throws(SpecificationError) in try checker.examine(history)
      }
    } else if name == "linearizable" {
      throw ModelError("linearizability needs a model: name one, such as \"register\"")
    } else {
      let hint: String? = Suggestion.hint(
        for: name, among: Models.all.map(\.name) + Checkers.all.map(\.name))
      throw ModelError(
        "unknown model or checker \"\(name)\"; \(hint ?? "see orrery list models and orrery list checkers")"
      )
    }
    _ = histories.number(of: [])
  }

  /// The history after a step.
  mutating func history(_ history: ID, after step: StepTable.Detail) throws(Halt) -> ID {
    guard let local = step.handling?.before else { return history }
    var (list, next): ([ID], Int) = (histories[history], local.nextOperation)
    for content in step.clientEvents.map(Content.init) {
      var operation: Int = next
      if case .complete(let ended, _) = content {
        operation = ended.position
        guard list.count(where: { events[$0].operation == operation }) == 1 else {
          throw .inconclusive("\(local.node) completes an operation that is not open")
        }
      } else {
        next += 1
      }
      let last: Int? = list.lastIndex {
        judge.needsWholeRun || events[$0].content.isInvocation != content.isInvocation
          || events[$0].operation < operation
      }
      list.insert(
        events.number(of: Event(operation: operation, content: content)), at: (last ?? -1) + 1)
    }
    let number: ID = histories.number(of: list)
    if Int(number) == isAccepted.count { isAccepted.append(false) }
    if !judge.needsWholeRun { try examine(number) }
    return number
  }

  mutating func examine(_ number: ID) throws(Halt) {
    guard !isAccepted[Int(number)] else { return }
    var history: History = History()
    var (positions, hasSuccess): ([Int], Bool) = ([], false)
    for event in histories[number].map({ events[$0] }) {
      switch event.content {
      case .invoke(let invocation):
        _ = history.invoke(invocation)
        positions.append(event.operation)
      case .complete(_, let completion):
        history.complete(
          OperationID(positions.prefix { $0 != event.operation }.count), as: completion)
        if case .ok = completion { hasSuccess = true }
      }
    }
    let outcome: Assessment.Outcome
    do { outcome = try judge.assess(history).outcome } catch {
      outcome = .unknown(advice: "\(error)")
    }
    switch outcome {
    case .valid: (isAccepted[Int(number)], isExercised) = (true, isExercised || hasSuccess)
    case .invalid: throw .history
    case .unknown(let advice): throw .inconclusive("a history could not be judged: \(advice)")
    }
  }
}
