import Determinism

/// What stories say about a group's log.
extension ShardStore {
  private var name: Subject { .group(group) }

  static func subjects(of command: GroupCommand) -> [Subject] {
    switch command {
    case .adopt(let map): [.map(map.epoch)]
    case .install(let transfer): [.map(transfer.migration.epoch)]
    case .release(let migration): [.map(migration.epoch)]
    case .write, .index, .indexed, .restore: []
    }
  }

  static func subjects(of query: GroupQuery, response: GroupResponse) -> [Subject] {
    [query.selector.subject]
  }

  func telling(of command: GroupCommand, to earlier: Self, response: GroupResponse) -> Sentence? {
    switch command {
    case .write(let write): return telling(of: write, to: earlier, response: response)
    case .adopt: return ownership.map == earlier.ownership.map ? nil : adoption(after: earlier)
    case .install(let transfer):
      guard ownership.incoming != earlier.ownership.incoming else { return nil }
      return "\(name) installs \(transfer.migration.words): \(transfer.data.words)"
    case .release(let migration):
      guard ownership.outgoing.count < earlier.ownership.outgoing.count else { return nil }
      return "\(name) deletes its frozen copy of \(migration.words)"
    case .index(let posting):
      guard postings[posting.id] != earlier.postings[posting.id] else { return nil }
      let replaced = earlier.postings[posting.id].map { " over version \($0.row.version)" } ?? ""
      return "\(name.name) stores the \(posting)\(replaced)\(about: Subject.key(posting.row.key))"
    case .indexed, .restore: return nil
    }
  }

  private func telling(of write: Write, to earlier: Self, response: GroupResponse) -> Sentence? {
    let (key, slot) = (Subject.key(write.key), layout.slot(ofKey: write.key))
    let session = Session.id(slot: slot, client: write.client)
    guard sessions[session] != earlier.sessions[session] else { return nil }
    let aside = ownership.serving.contains(slot) ? "" : ", although it does not serve slot \(slot)"
    guard let row = rows[write.key], response == .outcome(.applied) else {
      return "\(name.name) fails a compare-and-set of \(key)\(aside)"
    }
    let terms = localIndex.filter { $0.value.key == row.key }.map { "search term \($0.key >> 32)" }
    let entries = terms.isEmpty ? "" : ", indexed under \(Sentence.list(terms))"
    return "\(name.name) stores \(row)\(entries)\(aside)\(about: key)"
  }

  private func adoption(after earlier: Self) -> Sentence {
    let epoch = ownership.map.epoch
    var words: Sentence =
      "\(name) goes from map \(earlier.ownership.map.epoch) to \(Subject.map(epoch))"
    for transfer in ownership.outgoing where transfer.migration.epoch == epoch {
      let (slots, to) = (transfer.migration.slots, Subject.group(transfer.migration.destination))
      let verb = ownership.serving.covers(slots) ? "copies, and goes on serving," : "freezes"
      words = words + "; it \(verb) \(slots) for \(to) (\(transfer.data.words))"
    }
    for migration in ownership.incoming {
      let verb = ownership.serving.covers(migration.slots) ? "already serves" : "awaits"
      words = words + "; it \(verb) \(migration.slots) of \(Subject.group(migration.source))"
    }
    return words
  }
}

extension SlotData {
  var words: Sentence {
    Sentence(
      "rows: \(rows.count), sessions: \(sessions.count), pending index updates: \(outbox.count)",
      about: rows.map { .key($0.key) })
  }
}
