import Determinism
import ProtocolKit

/// How messages and restarts are judged by what is on the disk.
extension ReplicaRules {
  /// Notes what a step has written, and judges all that the replica has told by what is synced.
  mutating func judgeDisk(
    of node: NodeID, endingAt end: JournalPosition?, synced: JournalPosition
  ) throws(InvariantViolation) {
    if let end {
      let checkpoint = Checkpoint(known: ghosts[node].known, answers: ghosts[node].answers)
      ghosts[node].unsynced.write(checkpoint, at: end)
    }
    while let kept = ghosts[node].unsynced.takeDurable(through: synced) {
      ghosts[node].durable = kept
    }
    let (told, durable) = (ghosts[node].told, ghosts[node].durable.known)
    try require(
      .saidIsDurable, counting: !told.isEmpty, that: durable.covers(told),
      otherwise: "a replica told of a change that is not on its disk",
      detail: "\(node) has sent version vector \(told), but has only \(durable) on its disk")
  }

  /// A replica has at least what it had after the last step that its journal kept whole.
  mutating func judgeRecovery(of replica: Replica) throws(InvariantViolation) {
    let node = replica.id
    let had = ghosts[node].unsynced.pending.last?.entry ?? ghosts[node].durable
    try require(
      .recoversAll, that: replica.store.known.covers(had.known),
      otherwise: "a replica restarted without changes that it had written",
      detail:
        "\(node) restarted at version vector \(replica.store.known), but had written \(had.known)")
    let lost = had.answers.first { session, answer in
      replica.served[session].map { $0 != answer && $0.sequence <= answer.sequence } ?? true
    }
    try require(
      .recoversAll, that: lost == nil,
      otherwise: "a replica restarted without an answer that it had written",
      detail: """
        \(node) restarted without its answer to request \(lost?.value.sequence ?? 0) of session \
        \(lost?.key.number ?? 0)
        """)
    // Anti-entropy goes by the version vector: a change that it lacks would be applied again.
    let stray = replica.store.entries.first { !replica.store.known.covers($0.value.changes) }
    try require(
      .recoversAll, that: stray == nil,
      otherwise: "a replica restarted with a change that its version vector lacks",
      detail:
        "\(node) restarted at \(replica.store.known) with later changes in k\(stray?.key ?? 0)")
    ghosts[node].answers = replica.served
  }
}

/// How answers are judged.
extension ReplicaRules {
  /// An answer covers what its client has seen, and says whether a change was made.
  mutating func judge(
    _ reply: ClientReply, to request: ClientRequest, at node: NodeID
  ) throws(InvariantViolation) {
    let known = ghosts[node].known
    try require(
      .tokenIsHonoured, that: known.covers(request.seen) && reply.seen == known,
      otherwise: "an answer does not fit the token of its request or its own",
      detail: """
        \(node), at version vector \(known), answers \(request.words), which has seen \
        \(request.seen), with the token \(reply.seen)
        """)
    let last = ghosts[node].answers[request.session]
    let isNew = request.action.isRead || request.sequence > last?.sequence ?? 0
    let isMade = !request.action.isRead && ghosts[node].served[request.session] == request.sequence
    soleRequest = isNew && inputs == (isMade ? 1 : 0) ? (request.action, reply.body) : nil
    inputs += 2
    // No client waits for the answer to a request before its last one.
    guard !request.action.isRead, isNew || request.sequence == last?.sequence else { return }
    let isDone = isNew ? isMade : last?.isDone == true
    try require(
      .answerStands, that: (reply.body == .done) == isDone,
      otherwise: "an answer does not say what became of its request",
      detail:
        "\(node) answers \(request.words) with \"\(reply.body)\", but had \(isDone ? "executed" : "refused") it"
    )
    ghosts[node].answers[request.session] = Served(sequence: request.sequence, isDone: isDone)
  }

  /// What the keys of an action held when the replica was last looked at.
  func contents(for action: Action, at node: NodeID) -> [[Int64]] {
    let keys: [UInt64] =
      switch action {
      case .read(let key), .edit(let key, _): [key]
      case .readAccounts: Array(0..<configuration.schema.accounts)
      case .transfer(let source, let target, _): [source, target]
      }
    let initial = configuration.schema.kind == .number ? [configuration.schema.initial] : []
    return keys.map { ghosts[node].contents[$0] ?? initial }
  }

  /// A request reads, changes or is refused as it would be on a single copy.
  mutating func judge(
    _ action: Action, answered body: ClientReply.Body, on before: [[Int64]], at node: NodeID
  ) throws(InvariantViolation) {
    let after = contents(for: action, at: node)
    // By wall clocks a write may lose against what it overwrites.
    let mayBeLost = configuration.clock == .wall
    let isRight: Bool
    switch action {
    case .read, .readAccounts: isRight = body == .contents(before.flatMap(\.self))
    case .edit(_, let edit) where body == .refused: isRight = edit.mayBeRefused(on: before[0])
    case .edit(_, let edit): isRight = mayBeLost || edit.leads(from: before[0], to: after[0])
    case .transfer(_, _, let amount):
      let moved = zip(before, [-amount, amount]).map { contents, sum in contents.map { $0 + sum } }
      let isCovered = before[0].allSatisfy { $0 >= amount }
      isRight = body == .refused ? !isCovered : isCovered && (mayBeLost || after == moved)
    }
    try require(
      .requestTakesEffect, that: isRight, otherwise: "a request did not do what it asked for",
      detail: """
        \(node) answers "\(action)" with "\(body)", going from \
        \(Sentence.list(before.map(Update.words))) to \(Sentence.list(after.map(Update.words)))
        """)
  }
}

/// The sequential specification of edits.
extension Edit {
  fileprivate func mayBeRefused(on contents: [Int64]) -> Bool {
    switch self {
    case .claim: !contents.isEmpty
    case .remove(let element): !contents.contains(element)
    case .write, .add, .insert, .increment: false
    }
  }

  fileprivate func leads(from before: [Int64], to after: [Int64]) -> Bool {
    switch self {
    case .write(let value): return after == (value.map { [$0] } ?? [])
    case .claim(let value): return before.isEmpty && after == [value]
    case .increment(let amount): return after == before.map { $0 + amount }
    case .remove(let element): return after == before.filter { $0 != element }
    case .add(let element):
      return after.contains(element)
        && after.filter { $0 != element } == before.filter { $0 != element }
    case .insert(let element, let side, let neighbour):
      // Another leader has executed the same request.
      if before.contains(element) { return true }
      guard let place = after.firstIndex(of: element), after.filter({ $0 != element }) == before
      else { return false }
      guard let neighbour else { return place == before.count }
      return before.firstIndex(of: neighbour).map { place == (side == .left ? $0 : $0 + 1) } ?? true
    }
  }
}
