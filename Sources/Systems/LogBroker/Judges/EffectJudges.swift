import Determinism
import Exploration
import Histories
import ProtocolKit
import SystemKit

/// What is asked about records and what became of them: the histories of producers and of the sink together.
extension ConsumerConfiguration {
  static let noneSkipped = System.Judge(
    "every-record-takes-effect", summary: "Every record that was acknowledged takes effect.")
  static let noneRepeated = System.Judge(
    "no-effect-repeated", summary: "No record takes effect twice.")
  static let effectsStay = System.Judge(
    "set-full", summary: "The sink lists every acknowledged record exactly once, permanently.")
  static let allCounted = System.Judge(
    "counter", summary: "In the end as many records have taken effect as were sent.")

  static let judges = [noneSkipped, noneRepeated, effectsStay, allCounted]

  var judges: [HistoryJudge] {
    guard sink != nil else { return [] }
    let readsAborted = readsAborted || mayLoseOutcomes
    let requests = { @Sendable (history: History) in
      history.translated { operation, _ in
        operation.parts(record: "request", books: "effects", readsAborted: readsAborted)
      }
    }
    return [
      HistoryJudge(
        Self.noneSkipped, by: "once?guarantee=at-least", needsWholeRun: true,
        isPromised: skipsNothing, of: requests
      ).waived(by: skipWaiver).writing(by: LogJudges.writes)
        .detecting(.loss, as: ["missing"], allowedBy: LogJudges.either(ownSkips + logLosses)),
      HistoryJudge(
        Self.noneRepeated, by: "once?guarantee=at-most", needsWholeRun: true,
        isPromised: repeatsNothing, of: requests
      ).waived(by: repeatWaiver).writing(by: LogJudges.writes)
        .detecting(.duplication, as: ["repeated"]),
      // What the other two say together, and that nothing disappears again.
      HistoryJudge(Self.effectsStay, by: "set-full", needsWholeRun: true, isPromised: false) {
        $0.translated { operation, _ in
          operation.parts(record: "add", books: "read", readsAborted: readsAborted)
        }
      }.optional,
      // Less than the others, but all that a counter can tell.
      HistoryJudge(Self.allCounted, by: "counter", needsWholeRun: true, isPromised: false) {
        $0.translated { operation, isLast in
          operation.count(isLast: isLast, readsAborted: readsAborted)
        }
      }.optional,
    ]
  }
}

extension Operation {
  /// Whether its records take effect; those of an aborted transaction may, where consumers read them.
  private func effect(readsAborted: Bool) -> Completion {
    readsAborted && completion == .fail ? .info : completion
  }

  /// One operation for each record that is sent, and one that reads the books, by the names of a checker.
  fileprivate func parts(record: String, books: String, readsAborted: Bool) -> [Translation] {
    switch invocation.function {
    case "send", "txn":
      invocation.input.items.compactMap { item in
        item.items.last.map {
          Translation(record, by: self, input: $0, completion: effect(readsAborted: readsAborted))
        }
      }
    case Sink.reading: [Translation(books, by: self)]
    default: []
    }
  }

  /// How many records are sent, and how many the last books list; those before lag behind.
  fileprivate func count(isLast: Bool, readsAborted: Bool) -> [Translation] {
    switch (invocation.function, completion) {
    case ("send", _), ("txn", _):
      [
        Translation(
          "add", by: self, input: .integer(Int64(invocation.input.items.count)),
          completion: effect(readsAborted: readsAborted))
      ]
    case (Sink.reading, .ok(let books)) where isLast:
      [Translation("read", by: self, completion: .ok(.integer(Int64(books.items.count))))]
    default: []
    }
  }
}
