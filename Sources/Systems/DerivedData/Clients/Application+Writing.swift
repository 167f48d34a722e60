import Determinism
import Histories
import ProtocolKit
import Replication

/// A write of the application until it is acknowledged or given up.
struct PendingWrite: Sendable {
  enum Stage: Sendable {
    /// For the polled outbox it reads the row's version.
    case reading
    case preparing
    case committing
    /// The database has committed, and the stores are told.
    case pushing
  }

  let number: UInt64
  let key: UInt64
  let value: Int64?
  var stage: Stage = .committing
  var token: WriteToken = WriteToken()

  func row(version: UInt64 = 0) -> RowVersion { RowVersion(key, version: version, value: value) }
}

/// The five ways to publish a write.
extension Application {
  mutating func beginWrite(of key: UInt64, _ effects: inout Effects<Message>) {
    (lastWrite, writesLeft) = (lastWrite + 100, writesLeft - 1)
    let value = effects.choose().below(100) < workload.deletePercent ? nil : Int64(lastWrite)
    var write = PendingWrite(number: lastWrite, key: key, value: value)
    client.invoke(
      value == nil ? "delete" : "write", key: .integer(Int64(key)),
      input: value.map(Value.integer) ?? .none, &effects)
    effects.observe(.application(.beganWrite))
    switch configuration.publishing {
    case .cdc, .dualWrite: commit(write, &effects)
    case .tailedOutbox:
      // Only the replication log is read, so a client overwrites one outbox row.
      let key = Tables.outbox.lowerBound + UInt64(place)
      commit(write, with: [DatabaseRow(key, values: write.row().outboxValues)], &effects)
    case .polledOutbox: readVersion(for: write, &effects)
    case .twoPhaseCommit:
      write.stage = .preparing
      operation = .write(write)
      send(.prepare(write: write.number, write.row()), to: configuration.materialized, &effects)
    }
  }

  private mutating func readVersion(for write: PendingWrite, _ effects: inout Effects<Message>) {
    var write = write
    write.stage = .reading
    operation = .write(write)
    session.act(&effects) { $0.select(Tables.only(Tables.versions.lowerBound + write.key), &$1) }
  }

  private mutating func commit(
    _ write: PendingWrite, with rows: [DatabaseRow] = [], expecting expected: [DatabaseRow] = [],
    _ effects: inout Effects<Message>
  ) {
    var write = write
    write.stage = .committing
    operation = .write(write)
    effects.note("\(id) asks the database to commit \(write.row().words)")
    let row = DatabaseRow(write.key, values: write.value.map { [$0] } ?? [])
    let transaction = DatabaseTransaction(expecting: expected, writes: [row] + rows)
    session.act(&effects) { $0.commit(transaction, &$1) }
  }

  /// Commits the row, its next version and an outbox row, whose ID is drawn before the commit as a sequence's is.
  private mutating func commit(
    _ write: PendingWrite, afterReading rows: [DatabaseRow], at position: UInt64,
    _ effects: inout Effects<Message>
  ) {
    var write = write
    let old = rows.first ?? DatabaseRow(Tables.versions.lowerBound + write.key, values: [])
    write.token.version = UInt64(old.values.first ?? 0) + 1
    let number = position * UInt64(configuration.clients.count) + UInt64(place)
    let outbox = Tables.outbox.lowerBound + number
    effects.note("\(id) allocates outbox ID \(Subject.outboxRow(outbox)) for \(write.row().words)")
    commit(
      write,
      with: [
        DatabaseRow(old.key, values: [Int64(write.token.version)]),
        DatabaseRow(outbox, values: write.row(version: write.token.version).outboxValues),
      ], expecting: [old, DatabaseRow(outbox, values: [])], &effects)
  }

  mutating func advance(
    _ write: PendingWrite, by result: DatabaseSession.Result, _ effects: inout Effects<Message>
  ) {
    switch result {
    case .rows(let rows, let position): commit(write, afterReading: rows, at: position, &effects)
    case .conflict where configuration.publishing == .polledOutbox:
      readVersion(for: write, &effects)
    case .conflict: abort(write, &effects)
    case .committed(let position): publish(write, at: position, &effects)
    }
  }

  private mutating func publish(
    _ write: PendingWrite, at position: UInt64, _ effects: inout Effects<Message>
  ) {
    effects.mark("row-committed")
    effects.note("\(id) learns that \(write.row().words) is committed at LSN \(position)")
    var write = write
    (write.stage, write.token.position) = (.pushing, position)
    operation = .write(write)
    let stores = configuration.materialized
    switch configuration.publishing {
    case .cdc, .tailedOutbox:
      write.token.version = position
      acknowledge(write, &effects)
    case .polledOutbox: acknowledge(write, &effects)
    case .dualWrite:
      effects.note(
        """
        \(id) now writes \(write.row().words) to \(Sentence.list(stores.map(\.description))) \
        itself
        """)
      let version = configuration.defects.contains(.dualWritePartial) ? position : 0
      send(.put(write: write.number, write.row(version: version)), to: stores, &effects)
    case .twoPhaseCommit:
      settled = nil
      send(.decide(write: write.number, commits: true), to: stores, &effects)
    }
  }

  mutating func advance(
    _ write: PendingWrite, by reply: StoreMessage, from store: NodeID,
    _ effects: inout Effects<Message>
  ) {
    if case .vote(write.number, let isYes) = reply, write.stage == .preparing {
      guard isYes else { return abort(write, &effects) }
      guard isLastAnswer(from: store) else { return }
      let cleanup = settled.map { [Tables.decision(of: $0, commits: nil)] } ?? []
      commit(
        write, with: [Tables.decision(of: write.number, commits: true)] + cleanup,
        expecting: [Tables.decision(of: write.number, commits: nil)], &effects)
    } else if case .applied(write.number) = reply, write.stage == .pushing,
      isLastAnswer(from: store)
    {
      if configuration.publishing == .twoPhaseCommit { settled = write.number }
      acknowledge(write, &effects)
    }
  }

  private mutating func acknowledge(_ write: PendingWrite, _ effects: inout Effects<Message>) {
    tokens[write.key] = write.token
    effects.observe(.application(.wrote(write.row(version: write.token.position))))
    finish(.ok(.none), &effects)
  }

  /// A store that misses the abort finds no decision in the database, and records the abort itself.
  private mutating func abort(_ write: PendingWrite, _ effects: inout Effects<Message>) {
    send(.decide(write: write.number, commits: false), to: configuration.materialized, &effects)
    effects.observe(.application(.failedWrite))
    finish(.fail, &effects)
  }

  mutating func giveUp(_ write: PendingWrite, _ effects: inout Effects<Message>) {
    guard write.stage != .preparing else { return abort(write, &effects) }
    effects.note("\(id) times out on \(write.row().words)")
    effects.observe(.application(.failedWrite))
    finish(write.stage == .reading ? .fail : .info, &effects)
  }
}
