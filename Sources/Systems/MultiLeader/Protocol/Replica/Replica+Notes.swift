import Determinism
import ProtocolKit

/// Story notes of a replica.
extension Replica {
  private var isTimed: Bool { configuration.schema.conflicts == .lastWriteWins }

  /// The timestamp of a new change, where timestamps resolve conflicts.
  func timing(of change: Change, at wallClock: LocalTime) -> String {
    guard isTimed else { return "" }
    return
      " with timestamp \(change.stamp.time.inWords); its wall clock reads \(Nanoseconds(wallClock.nanoseconds))"
  }

  /// A replicated change, and what the replica knew when it applied it.
  func applying(_ change: Change, to before: Store) -> Sentence {
    let again = before.known.contains(change.dot) ? " again" : ""
    var note: Sentence = "\(id) applies \(change.words)\(again)"
    for item in change.updates {
      guard case .replace(let seen, nil) = item.update, case .tagged(let tagged)? = before[item.key]
      else { continue }
      let removed: [Int64] = seen.flatMap { tagged.entries[$0] ?? [] }
      note = note + Sentence("", about: removed.map { Subject("value", name: $0) })
    }
    if !before.known.covers(change.causes) {
      note = "\(note), which depends on \(change.causes), at version vector \(before.known)"
    }
    guard isTimed, configuration.clock == .hybrid, clock.latest < change.stamp.time else {
      return note
    }
    return
      """
      \(note); the change has timestamp \(change.stamp.time.inWords), and the hybrid clock of \
      \(id) stays behind it
      """
  }

  /// Tells how a change came out: which write won, or what a key holds now.
  func tellResult(
    of change: Change, on before: Store, losses: [Store.Loss], _ effects: inout Effects<Message>
  ) {
    for item in change.updates {
      let key = Sentence("k\(item.key)", about: [Subject("key", name: item.key)])
      if case .write(let contents) = item.update {
        guard let loss = losses.first(where: { $0.key == item.key }),
          case .latest(let old)? = before[item.key], let stamp = old.stamp
        else { continue }
        let writes = [stamp.words(for: old.contents), change.stamp.words(for: contents)]
        let winner = loss.winner == change.dot ? 1 : 0
        effects.note(
          "last-write-wins on \(id) keeps \(key) = \(writes[winner]) and discards \(writes[1 - winner])"
        )
        continue
      }
      let (old, new) = (configuration.schema.contents(of: before[item.key]), contents(of: item.key))
      var removed: [Dot] = []
      if case .tagged(let was)? = before[item.key], case .tagged(let now)? = store[item.key] {
        removed = was.entries.keys.filter { now.entries[$0] == nil }
      }
      let subjects =
        new.subjects(differingFrom: old) + (removed + [change.dot]).flatMap(\.words.subjects)
      let tags = removed.isEmpty ? "" : ", without \(Update.words(tags: removed))"
      effects.note(
        "\(key) on \(id) is now \(Update.words(new))\(tags)" + Sentence("", about: subjects))
    }
  }
}

extension Dot {
  /// The ID of a change, as a subject.
  var words: Sentence { "\(Subject("change", name: self))" }
}

extension HybridTime {
  /// The clock reading with its logical counter.
  var inWords: String { "\(Nanoseconds(wall.nanoseconds))\(count == 0 ? "" : "+\(count)")" }
}

extension Stamp {
  fileprivate func words(for contents: [Int64]) -> Sentence {
    "\(Subject("value", name: Update.words(contents))) (\(dot.words), timestamp \(time.inWords))"
  }
}

extension Change {
  /// What it does to which keys.
  var summary: String { updates.map { "\($0.update) k\($0.key)" }.joined(separator: ", ") }

  /// The change in a violation, which is about its ID only.
  var name: Sentence { "change \(dot.words) (\(summary))" }

  /// The change in a note, with the keys and values by which histories know it.
  var words: Sentence {
    let keys = updates.map { Subject("key", name: $0.key) }
    return name + Sentence("", about: keys + updates.flatMap(\.update.subjects))
  }
}

extension Update {
  fileprivate var subjects: [Subject] {
    switch self {
    case .write(let contents), .replace(_, let contents?):
      contents.suffix(1).map { Subject("value", name: $0) }
    case .insert(let letter, _):
      [Subject("value", name: letter), Subject("word", name: EditingWorkload.word(of: letter))]
    case .replace(_, nil), .count, .erase: []
    }
  }
}

extension Delta {
  /// No words, with the last changes before and in the delta as subjects.
  var subjects: Sentence {
    Sentence(
      "", about: (since.dots.flatMap(\.words.subjects) + known.dots.flatMap(\.words.subjects)))
  }
}

extension ClientRequest {
  /// The request, the same for all its attempts.
  var name: Sentence {
    "\(Subject("request", name: "request \(sequence) of session \(session.number)"))"
  }

  /// The request with its action.
  var words: Sentence { "\(name) (\(action))" }
}

extension [Int64] {
  /// The values that only one of two lists has, or else the first two that stand in another order.
  func subjects(differingFrom other: [Int64]) -> [Subject] {
    var values = filter { !other.contains($0) } + other.filter { !contains($0) }
    if values.isEmpty, let pair = zip(self, other).first(where: { $0 != $1 }) {
      values = [pair.0, pair.1]
    }
    return values.map { Subject("value", name: $0) }
  }
}
