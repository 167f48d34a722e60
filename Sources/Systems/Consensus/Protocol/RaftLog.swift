public import Determinism
public import ProtocolKit

/// One entry of the replicated log.
public struct RaftEntry<Application: ReplicatedApplication>: Sendable {
  /// What an entry asks for.
  public enum Payload: Sendable {
    /// Nothing: a new leader's first entry, which lets it commit those of earlier terms.
    case noop
    /// Open a session for a client.
    case openSession
    /// Carry out a client's command once.
    case command(SessionID, sequence: UInt64, Application.Command)
    /// Begin another configuration of the cluster; to the application that is a no-op.
    case configuration(Seats)
  }

  /// The term in which a leader created the entry.
  public let term: RaftTerm
  /// What it asks for.
  public let payload: Payload

  /// The configuration that begins here, if any.
  @inline(__always)
  var seats: Seats? { if case .configuration(let seats) = payload { seats } else { nil } }
}

/// A server's copy of the replicated log, with the journal record that holds each entry.
public struct RaftLog<Application: ReplicatedApplication>: Sendable {
  private struct Slot: Sendable {
    let entry: RaftEntry<Application>
    let position: JournalPosition
  }

  private var slots: ChunkedLog<Slot> = []
  /// The last entry that a snapshot stands for: up to there the others are gone.
  public private(set) var start = LogIndex.zero
  /// What those entries added up to.
  public private(set) var snapshot: LogSnapshot<Application>?
  /// The journal record that holds the snapshot.
  private(set) var snapshotPosition = JournalPosition.start

  /// Creates an empty log.
  init() {}

  /// Creates the log that begins with a snapshot.
  init(behind snapshot: LogSnapshot<Application>, at position: JournalPosition) {
    snapshotPosition = position
    self.snapshot = snapshot
    start = snapshot.index
  }

  /// The index of the last entry; zero when there is none.
  public var lastIndex: LogIndex { start.advanced(by: slots.count) }

  /// The term of the last entry; zero when there is none.
  @inline(__always)
  public var lastTerm: RaftTerm { term(at: lastIndex) ?? .zero }

  /// The entry at an index behind the snapshot and up to the last; others trap.
  public subscript(index: LogIndex) -> RaftEntry<Application> { slots[place(of: index)].entry }

  @inline(__always)
  private func place(of index: LogIndex) -> Int { index.number - start.number - 1 }

  /// The term of the entry at an index: zero at index zero, nil behind the last entry or where it is gone.
  @inline(__always)
  public func term(at index: LogIndex) -> RaftTerm? {
    guard index > start else { return index == start ? snapshot?.term ?? .zero : nil }
    return index <= lastIndex ? slots[place(of: index)].entry.term : nil
  }

  /// The journal record that holds the entry at an index behind the snapshot and up to the last.
  @inline(__always)
  public func position(at index: LogIndex) -> JournalPosition {
    slots[place(of: index)].position
  }

  /// The configuration in an entry behind the snapshot and up to the last, without a copy of the entry.
  @inline(__always)
  func seats(at index: LogIndex) -> Seats? { slots[place(of: index)].entry.seats }

  /// Adds an entry that was written to a journal record.
  mutating func append(_ entry: RaftEntry<Application>, at position: JournalPosition) {
    slots.append(Slot(entry: entry, position: position))
  }

  /// Forgets every entry from an index on.
  mutating func truncate(from index: LogIndex) {
    slots.truncate(to: place(of: index))
  }

  /// At most `count` entries from an index on.
  func entries(from index: LogIndex, atMost count: Int) -> [RaftEntry<Application>] {
    let first = place(of: index)
    let end = min(slots.count, first + count)
    guard first < end else { return [] }
    return (first..<end).map { slots[$0].entry }
  }

  /// The first index that has the same term as the given one, scanning backwards.
  func firstIndex(ofTermAt index: LogIndex) -> LogIndex {
    var first = index
    while first > start.next, term(at: first.previous) == term(at: index) {
      first = first.previous
    }
    return first
  }

  /// The last index at or below a bound whose entry has this term, or nil.
  func lastIndex(of wanted: RaftTerm, atMost bound: LogIndex) -> LogIndex? {
    var index = min(bound, lastIndex)
    while index > .zero, let term = term(at: index), term > wanted { index = index.previous }
    return index > .zero && term(at: index) == wanted ? index : nil
  }
}

extension RaftEntry: Visitable, CustomStringConvertible {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(term)
    switch payload {
    case .noop: visitor.visit(case: 1)
    case .openSession: visitor.visit(case: 2)
    case .command(let session, let sequence, let command):
      visitor.visit(case: 3, session, sequence, command)
    case .configuration(let seats):
      visitor.visit(case: 4)
      seats.visitFields(&visitor)
    }
  }

  /// The entry in words.
  public var description: String {
    switch payload {
    case .noop: "no-op"
    case .openSession: "open session"
    case .command(_, _, let command): "\(command)"
    case .configuration(let seats): seats.inWords
    }
  }
}
