import Determinism
import ProtocolKit
import Replication

/// Commands, and the transactions that the database commits.
extension ShopGhost {
  mutating func send(_ command: ShopCommand) {
    guard commands[command.key] == nil else { return }
    commands[command.key] = (command, nil)
    waiting[command.key.client] = command.key
  }

  mutating func judgeAnswer(
    to command: CommandKey, naming key: EventKey, kind: ShopEvent.Kind, from handler: NodeID
  ) throws(InvariantViolation) {
    let stored = event(key)?.event
    try require(
      .commandAnswer, that: stored?.command == command && stored?.kind == kind,
      otherwise: "an answer is not backed by a committed event",
      detail: "\(handler) answers \(command) with \"\(kind)\" as \(key), but the store has "
        + (stored.map { "\"\($0)\" for \($0.command) there" } ?? "not committed that event"))
    if waiting[command.client] == command { waiting[command.client] = nil }
  }

  /// Judges the row changes of one transaction.
  mutating func commit(_ changes: [RowChange]) throws(InvariantViolation) {
    let replaced = changes.filter { StoreTable.keys.all.contains($0.key) }
      .map { Int($0.key - StoreTable.keys.all.lowerBound) }.filter { keys[$0] != nil }
    try scanRows(changes)
    var appended: [EventKey] = []
    for change in changes {
      guard let (table, number) = StoreTable.locate(change.key) else { continue }
      let key = EventKey(number: number)
      if table == .outbox { outbox[key] = change.values.isEmpty ? nil : true }
      guard table == .events, !takeTampering(change, of: key) else { continue }
      try append(change.values, at: key)
      appended.append(key)
    }
    for customer in replaced {
      try require(
        .appendOnly, that: erasures[customer] != nil,
        otherwise: "a key is overwritten without an erasure",
        detail:
          "the key of \(Subject.customer(customer)) changes, which makes earlier events unreadable")
    }
    let written = { (key: UInt64) in changes.first { $0.key == key }?.values }
    for stream in streams.indices {
      let version = appended.last { $0.stream == stream }?.version
      let (head, snapshot) = (StoreTable.heads.key(stream), StoreTable.snapshots.key(stream))
      if version != nil || written(head) != nil { try judgeHead(written(head), of: stream) }
      if version?.isMultiple(of: layout.snapshotEvery) == true || written(snapshot) != nil {
        try judgeSnapshot(written(snapshot), of: stream)
      }
    }
  }

  private mutating func append(_ words: [Int64], at key: EventKey) throws(InvariantViolation) {
    let (old, new) = (event(key)?.event, ChainedEvent(words: words))
    let handlers = layout.handlers
    try require(
      .appendOnly, that: old == nil, otherwise: "a committed event is overwritten",
      detail: """
        the committed event \(key), \(Self.words(for: old)), was overwritten with \
        \(Self.words(for: new?.event))
        """
          + Sentence("", about: handlers.map(\.subject)))
    let before = event(EventKey(stream: key.stream, version: key.version - 1))
    try require(
      .appendOnly,
      that: new?.event.key == key && new?.isConsistent == true
        && (before != nil || key.version == 1) && new?.previous == before?.hash ?? 0,
      otherwise: "an event does not continue its stream",
      detail: "the row of \(key) does not hold that event, chained to a committed predecessor")
    guard let new else { return }
    try judgeDecision(new.event)
    var model = streams[key.stream].models[key.version - 1]
    model.apply(new.event)
    streams[key.stream].events.append(new)
    streams[key.stream].models.append(model)
    streams[key.stream].latest[new.event.command.client] = new.event
    commands[new.event.command]?.event = key
    if new.event.kind == .erased { try erase(new.event.customer, at: key.version) }
  }

  private static func words(for event: ShopEvent?) -> Sentence {
    event.map { "\"\($0)\" for \($0.command)" } ?? "nothing"
  }

  private mutating func judgeDecision(_ event: ShopEvent) throws(InvariantViolation) {
    let sent = commands[event.command]
    try require(
      .commandOnce, that: sent?.event == nil, otherwise: "a command is appended twice",
      detail:
        "\(event.command) was executed twice, as \(sent?.event ?? event.key) and as \(event.key)")
    guard let command = sent?.command, command.stream == event.key.stream else {
      throw ShopRule.commandDecision.broken(
        "an event is not what its command yields",
        detail: "\(event.key) is for \(event.command), which was not sent for that stream")
    }
    let model = streams[command.stream].models[event.key.version - 1]
    let expected = model.outcome(
      of: command, version: event.key.version, isErased: erasures[command.customer] != nil,
      sealed: event.sealed)
    try require(
      .commandDecision, that: event == expected,
      otherwise: "an event is not what its command yields",
      detail: """
        the event \(event.key) says \"\(event)\", but \(event.command), \"\(command)\", should \
        yield \"\(expected)\"
        """
          + (command.action == .place ? " with \(model.stock) in stock" : ""))
    guard event.kind == .placed else { return }
    let email = keys[event.customer]?.open(event.sealed, of: event.key)
    try require(
      .commandDecision, that: email == command.email,
      otherwise: "an event is not what its command yields",
      detail: "with the committed key, \(event.key) does not yield the email of \(event.command)")
  }

  private mutating func judgeHead(_ words: [Int64]?, of stream: Int) throws(InvariantViolation) {
    let last = streams[stream].events.last
    try require(
      .appendOnly, that: words == last.map { [Int64($0.event.key.version), $0.hash] },
      otherwise: "a head is not at its stream's last event",
      detail:
        "the head of \(Subject.stream(stream)) is \(words ?? []) at version \(last?.event.key.version ?? 0)"
    )
  }

  private mutating func judgeSnapshot(_ words: [Int64]?, of index: Int) throws(InvariantViolation) {
    let stream = streams[index]
    let key = EventKey(stream: index, version: stream.events.count)
    let model = stream.models[key.version]
    let expected = Aggregate(
      head: StreamHead(version: key.version, hash: stream.events.last?.hash ?? 0),
      stock: model.stock,
      orders: model.open.values.map {
        .init(version: $0.order, quantity: $0.quantity, customer: $0.customer, sealed: $0.sealed)
      },
      receipts: stream.latest.values.sorted { $0.key < $1.key }.map {
        .init(command: $0.command, version: $0.key.version, kind: $0.kind)
      })
    let found = words.flatMap { Aggregate(words: $0) }
    try require(
      .snapshotExact, that: found == expected, otherwise: "a snapshot differs from its stream",
      detail: """
        the snapshot at \(key) \
        \(found.map { Self.difference(of: $0, from: expected) } ?? "is missing or unreadable")
        """)
  }

  /// The first field in which a snapshot differs from the fold of its stream.
  private static func difference(of found: Aggregate, from expected: Aggregate) -> String {
    let fields: [(Aggregate) -> String] = [
      { "\($0.stock) in stock" }, { "the open orders \($0.orders.map(\.version))" },
      { "its latest command at version \($0.receipts.last?.version ?? 0)" },
    ]
    guard let field = fields.first(where: { $0(found) != $0(expected) }) else {
      return "is not the fold of the events up to there"
    }
    return "has \(field(found)), but the fold of the events has \(field(expected))"
  }
}
