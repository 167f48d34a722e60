import Determinism
import ProtocolKit

/// Bookies.
extension LedgerRules {
  /// Whether a bookie is to answer: not after it has started without the disk that it had.
  func serves(_ bookie: NodeID) -> Bool {
    !blank.contains(bookie) || configuration.defects.contains(.trustedAmnesia)
  }

  mutating func judgeStart(
    of node: NodeID, with shelves: SortedMap<LedgerID, Bookie.Shelf>, from end: JournalPosition
  ) throws(InvariantViolation) {
    bookies[node.denseIndex].restart(from: end)
    let isRestart = started.contains(node)
    started.insert(node)
    if end == .start, isRestart, !configuration.formatsEmptyDisks { blank.insert(node) }
    if !blank.contains(node) { absent.remove(node) }
    try require(
      .recovers, counting: end > .start, that: bookies[node.denseIndex].matches(shelves),
      otherwise: "a bookie restarts with other entries or fences than it wrote",
      detail: "what \(node) has after its restart differs from its \(end.count) journal records")
  }

  mutating func judge(
    _ record: BookieRecord, at position: JournalPosition, of node: NodeID
  ) throws(InvariantViolation) {
    try require(
      .answers, that: position > bookies[node.denseIndex].journal.last?.at ?? .start,
      otherwise: "a bookie's record is not in its journal", detail: "\(node) appends nothing")
    bookies[node.denseIndex].append(record, at: position)
    guard case .fenced(let ledger) = record else { return }
    try require(
      .stages, that: ghosts[ledger]?.ledger?.state != .open,
      otherwise: "a ledger is fenced that is not in recovery",
      detail: "\(node) fences \(ledger), which is open")
  }

  mutating func judgeBookie(_ node: NodeID, synced: JournalPosition) throws(InvariantViolation) {
    let place = node.denseIndex
    while bookies[place].syncedCount < bookies[place].journal.count {
      let (record, position) = bookies[place].journal[bookies[place].syncedCount]
      guard position <= synced else { break }
      bookies[place].syncedCount += 1
      switch record {
      case .formatted: break
      case .entry(let ledger, let entry):
        ghosts[ledger, default: .init()].keepers[entry.number, default: NodeSet()].insert(node)
      case .fenced(let ledger): ghosts[ledger, default: .init()].fenced.insert(node)
      }
    }
    while !replies.isEmpty {
      let (reply, client) = replies.removeFirst()
      try judge(reply, to: client, of: node, synced: synced)
    }
  }

  private mutating func judge(
    _ reply: BookieReply, to client: NodeID, of node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    let place = node.denseIndex
    let question = bookies[place].questions.first
    guard let question, question.client == client, question.request.id == reply.id else {
      throw LedgerRule.answers.broken(
        "a bookie skips a request, or answers after the loss of its disk",
        detail: "\(node) tells \(client) of \(reply.ledger): \(reply.body.description)")
    }
    bookies[place].questions.removeFirst()
    let isTrue = bookies[place].supports(reply.body, to: question, synced: synced)
    try require(
      .answers, that: isTrue && reply.ledger == question.request.ledger,
      otherwise: "a bookie's answer is not what its disk says",
      detail: """
        \(node) answers "\(question.request.body.description)" for \(reply.ledger) with \
        "\(reply.body.description)", which its synced journal does not support
        """)
    guard case .missing(let number) = reply.body, !readers.contains(client) else { return }
    ghosts[reply.ledger, default: .init()].deniers[number, default: NodeSet()].insert(node)
  }
}

/// The metadata store.
extension LedgerRules {
  mutating func judgeStart(
    with ledgers: [Ledger], from end: JournalPosition
  ) throws(InvariantViolation) {
    metadata.restart(from: end)
    absent.remove(configuration.metadata)
    try require(
      .recovers, counting: end > .start, that: ledgers == metadata.ledgers,
      otherwise: "the metadata store restarts with other ledgers than it wrote",
      detail: "its \(ledgers.count) ledgers differ from its \(end.count) journal records")
  }

  mutating func judge(change: Ledger, at position: JournalPosition) throws(InvariantViolation) {
    let old = metadata.version(of: change.id)
    try require(
      .final, that: old?.end == nil, otherwise: "a closed ledger was changed",
      detail: "\(change.id) was closed with \(old?.end?.number ?? 0) entries, but now \(change)")
    try require(
      .versions, that: metadata.admits(change) && position > metadata.end,
      otherwise: "the metadata store accepts a change of another version than its own",
      detail: "it records version \(change.version) of \(change.id): \(change)")
    let isNext =
      old.map { follows(change, after: $0) }
      ?? (change.state == .open && change.fragments.map(\.first) == [.zero]
        && metadata.ledgers.last.map { $0.end != nil } ?? true)
    var ensemble = NodeSet()
    for bookie in change.bookies { ensemble.insert(bookie) }
    let before = old ?? metadata.ledgers.last
    try require(
      .versions, that: isNext && ensemble.count == configuration.writeQuorum,
      otherwise: "a version of a ledger cannot follow from the one before",
      detail: "\(change); before that, \(before?.description ?? "none")")
    metadata.append(change, at: position)
  }

  /// Only an open ledger gets a fragment, which begins at the first unconfirmed entry.
  private func follows(_ change: Ledger, after old: Ledger) -> Bool {
    let confirmed = ghosts[old.id]?.confirmed ?? .zero
    guard change.author == old.author else { return false }
    guard change.state == .open else {
      let isOwnEnd = old.state == .inRecovery || change.end ?? confirmed == confirmed
      return change.fragments == old.fragments && isOwnEnd
    }
    guard old.state == .open, let first = change.fragments.last?.first else { return false }
    return change.fragments.dropLast().elementsEqual(old.fragments.filter { $0.first < first })
      && (first == confirmed || configuration.defects.contains(.deferredChange))
  }

  mutating func judgeMetadata(synced: JournalPosition) throws(InvariantViolation) {
    if let (request, client) = metadata.arrived.take() {
      try require(
        .versions, that: request.change.map(metadata.admits) != true,
        otherwise: "the metadata store refuses a change of its own version",
        detail: "it does not record for \(client) that \(request.change?.description ?? "")")
      metadata.questions.append(
        .init(
          request: request, client: client, count: metadata.ledgers.count,
          last: metadata.ledgers.last, position: metadata.end))
    }
    while metadata.syncedCount < metadata.journal.count {
      let (ledger, position) = metadata.journal[metadata.syncedCount]
      guard position <= synced else { break }
      metadata.syncedCount += 1
      try judge(durable: ledger)
    }
    while !lists.isEmpty {
      let (reply, client) = lists.removeFirst()
      let question = metadata.questions.isEmpty ? nil : metadata.questions.removeFirst()
      let isTrue = question.map { $0.client == client && $0.position <= synced && $0.has(reply) }
      try require(
        .answers, that: isTrue == true,
        otherwise: "the metadata store's answer is not what its disk says",
        detail: "it tells \(client): \(LedgerMessage.told(reply).description)")
    }
  }

  private mutating func judge(durable ledger: Ledger) throws(InvariantViolation) {
    ghosts[ledger.id, default: .init()].ledger = ledger
    advancedAt = now
    guard let end = ledger.end else { return }
    try judgeEnd(of: ledger.id)
    for number in 0..<end.number { try judgeCopies(of: EntryNumber(number), in: ledger.id) }
  }
}

extension MetadataGhost.Question {
  /// Whether a reply has the right length and last ledger; the others are closed and never change.
  fileprivate func has(_ reply: MetadataReply) -> Bool {
    let length = max(0, count - Int(request.first?.number ?? 0))
    return reply.id == request.id && reply.first == request.first && reply.ledgers.count == length
      && (length == 0 || reply.ledgers.last == last)
  }
}
