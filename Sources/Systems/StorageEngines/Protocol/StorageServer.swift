import Determinism
import ProtocolKit

/// A key-value server on one engine, whose answers wait until all that they rest on is durable.
///
/// Each batch also stores its request number under a key of its client, so a retry is not applied twice.
struct StorageServer: StateMachine {
  typealias Message = StorageMessage
  typealias Timer = NoTimer
  typealias Rules = StorageRules

  /// The keys of clients' data; those above hold their sessions.
  static let dataKeys: ClosedRange<UInt64> = 0...UInt64(UInt32.max)

  private struct Reply: Sendable {
    let message: StorageMessage
    let client: NodeID
    let sequence: UInt64
  }

  private(set) var engine: StorageEngine
  private var replies: [Reply] = []
  private var hasFailed: Bool = false

  init(id: NodeID, configuration: StorageConfiguration, recovery: Recovery) {
    engine = StorageEngine(configuration)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    if (try? engine.open(&effects)) != nil {
      if mayLose { effects.note(noteOfRestart) }
      effects.observe(.opened(engine))
    }
    answer(&effects)
  }

  mutating func receive(_ message: Message, from client: NodeID, _ effects: inout Effects<Message>)
  {
    guard case .request(let id, let command) = message else {
      preconditionFailure("the server gets nothing but requests")
    }
    let result: StorageAnswer?
    do {
      result = try execute(command, id: id, of: client, &effects)
    } catch {
      result = .unavailable
    }
    if let result {
      replies.append(Reply(message: .reply(id, result), client: client, sequence: engine.sequence))
    }
    answer(&effects)
  }

  mutating func fileSynced(_ sync: FileSync, _ effects: inout Effects<Message>) {
    engine.fileSynced(sync, &effects)
    answer(&effects)
  }

  mutating func fileSyncFailed(
    _ sync: FileSync, with failure: JournalFailure, _ effects: inout Effects<Message>
  ) -> JournalFailureResponse {
    engine.fileSyncFailed(sync, with: failure, &effects)
  }

  /// Nil for a late copy of a write whose client has moved on.
  private mutating func execute(
    _ command: StorageCommand, id: RequestID, of client: NodeID, _ effects: inout Effects<Message>
  ) throws(StorageFailure) -> StorageAnswer? {
    let answer: StorageAnswer
    switch command {
    case .get(let key):
      answer = .rows(try engine.get(key, &effects).map { [StorageRow(key: key, value: $0)] } ?? [])
    case .scan(let range): answer = .rows(try engine.scan(range, &effects))
    case .write(let batch):
      let session = Self.dataKeys.upperBound + 1 + UInt64(client.denseIndex)
      var cursor = ByteCursor(try engine.get(session, &effects) ?? [0], of: "a session")
      let last = (try? cursor.number()) ?? 0
      guard last < id.number else {
        effects.mark("write-deduplicated")
        return last == id.number ? .written : nil
      }
      var value: [UInt8] = []
      value.append(number: id.number)
      let syncs = engine.configuration.syncsWrites
      let sequence = engine.sequence + 1
      do {
        try engine.write(batch + [.put(session, value)], sync: syncs, &effects)
      } catch {
        // A batch that was logged before the engine stopped may be there after recovery.
        if engine.sequence == sequence { effects.observe(.executed) }
        throw error
      }
      effects.note(
        Sentence("logs batch \(sequence)", about: [.batch(sequence)] + batch.map { .key($0.key) }))
      answer = .written
    }
    effects.observe(.executed)
    return answer
  }

  private mutating func answer(_ effects: inout Effects<Message>) {
    if let failure = engine.failure {
      if !hasFailed { effects.observe(.failed(failure)) }
      hasFailed = true
    }
    let limit = engine.configuration.syncsWrites ? engine.durable : .max
    while let reply = replies.first, reply.sequence <= limit || hasFailed {
      replies.removeFirst()
      if hasFailed, case .reply(let id, _) = reply.message {
        effects.send(.reply(id, .unavailable), to: reply.client)
      } else {
        if mayLose, case .reply(_, .written) = reply.message { effects.note(note(of: reply)) }
        effects.send(reply.message, to: reply.client)
      }
    }
  }
}

/// Notes that only the story of a loss needs.
extension StorageServer {
  private var mayLose: Bool {
    !engine.configuration.syncsWrites || !engine.configuration.verifiesLogTail
  }

  private func note(of reply: Reply) -> Sentence {
    """
    acknowledges batch \(Subject.batch(reply.sequence)) to \(reply.client), with the log fsynced up \
    to batch \(engine.durable)
    """
  }

  private var noteOfRestart: Sentence {
    "starts with batch \(engine.sequence) as its last\(about: Subject.restart(at: engine.sequence))"
  }
}

extension StorageServer: StateViewProvider {
  var stateView: StateView { engine.stateView }
}
