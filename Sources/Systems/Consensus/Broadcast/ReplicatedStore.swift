public import Determinism
public import ProtocolKit
public import Workloads

/// Raft's key-value store and client sessions, for any protocol that delivers proposals in order.
public struct ReplicatedStore: Sendable {
  /// The store and the session table at a position.
  public struct Snapshot: Sendable {
    let content: LogSnapshot<KeyValueStore>

    /// How many proposals it covers.
    public var position: Int { content.index.number }
  }

  private var state: SessionedApplication<KeyValueStore>
  /// How many proposals it has executed; positions count from one.
  public private(set) var position: Int = 0

  /// Creates the empty store.
  public init(maxSessions: Int) {
    state = SessionedApplication(KeyValueStore(), maxSessions: maxSessions)
  }

  /// The keys and values.
  public var store: KeyValueStore { state.application }

  /// The present state.
  public var snapshot: Snapshot {
    guard let content = state.snapshot(at: LogIndex(position), term: .zero) else {
      preconditionFailure("a key-value store can always be written down")
    }
    return Snapshot(content: content)
  }

  /// Replaces the whole state.
  public mutating func restore(_ snapshot: Snapshot) {
    state.restore(snapshot.content)
    position = snapshot.position
  }

  /// Executes the proposal at the next position, and returns the reply for its caller, if it has one.
  public mutating func execute(_ proposal: Proposal) -> ServiceReply<KeyValueStore>? {
    position += 1
    let body: ServiceReply<KeyValueStore>.Body
    switch (state.apply(proposal.payload, at: LogIndex(position)), proposal.body) {
    case (.nothing, .query(let query)): body = .response(store.answer(query))
    case (.nothing, _): return nil
    case (.sessionOpened(let session), _): body = .sessionOpened(session)
    case (.response(let response), _): body = .response(response)
    case (.sessionExpired, _): body = .sessionExpired
    }
    return proposal.caller.map { ServiceReply(id: $0.request, body: body) }
  }

  /// The keys and values, for a state view.
  public var rows: [StateView.Fact] { store.values.map { ("k\($0.key)", "\($0.value)") } }
}

extension ReplicatedStore.Snapshot: BinaryCodable, Visitable {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(content)
  }

  /// Reads a snapshot.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    content = try LogSnapshot(from: &reader)
  }
}
