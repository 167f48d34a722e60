import Determinism
import ProtocolKit

/// The random value by which a client recognises its own key.
struct LockValue: MemberwiseNumber {
  /// The bits.
  let number: UInt64
}

extension LockValue: SentenceSubject {
  /// The last 16 bits, which tell the attempts of one story apart.
  var description: String { "0x\(String(number & 0xFFFF, radix: 16))" }

  var subject: Subject { Subject("lock value", name: number) }
}

/// What a client asks of one store.
struct StoreRequest: Hashable, Sendable {
  /// The two commands that Redlock needs.
  enum Action: Hashable, Sendable {
    /// `SET key value NX PX ttl`: take the key if no client has it, for so long.
    case set(timeToLive: Nanoseconds)
    /// Delete the key if it has the value.
    case delete
  }

  /// Identifies the attempt to its client.
  let id: RequestID
  /// The key.
  let lock: LockName
  /// The client's value.
  let value: LockValue
  /// What is asked.
  let action: Action
}

/// What the nodes of a cluster with Redlock send each other.
enum RedlockMessage: Sendable {
  /// A client asks a store.
  case store(StoreRequest)
  /// A store did what was asked, or not.
  case stored(RequestID, isDone: Bool)
  /// A holder asks a storage.
  case storage(StorageRequest)
  /// A storage answers.
  case storageReply(StorageReply)
}

/// A key that went from a store: whose it was and how long it had, and at whose wish.
struct KeyRemoval: Hashable, Sendable {
  let lock: LockName
  let owner: LockValue
  /// When it would have expired, on the store's wall clock.
  let end: LocalTime
  let by: LockValue
}

/// What the machines of such a cluster tell rules.
enum RedlockObservation: StorageObservation {
  /// A storage carried a request out.
  case served(ServedRequest)
  /// A store let go of a key.
  case removed(KeyRemoval)

  /// The request that a storage served, if it is one.
  var asServed: ServedRequest? {
    if case .served(let request) = self { request } else { nil }
  }
}

extension RedlockMessage: StorageMessage {
  /// What machines tell rules.
  typealias Observation = RedlockObservation

  /// The request in this message, if it is one.
  var asStorageRequest: StorageRequest? {
    if case .storage(let request) = self { request } else { nil }
  }

  /// The reply in this message, if it is one.
  var asStorageReply: StorageReply? {
    if case .storageReply(let reply) = self { reply } else { nil }
  }
}

extension StoreRequest: Visitable {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, lock, value)
    switch action {
    case .set(let timeToLive): visitor.visit(case: 1, timeToLive)
    case .delete: visitor.visit(case: 2)
    }
  }
}

extension RedlockMessage: Visitable, CustomStringConvertible {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .store(let request): visitor.visit(case: 1, request)
    case .stored(let id, let isDone): visitor.visit(case: 2, id, isDone)
    case .storage(let request): visitor.visit(case: 3, request)
    case .storageReply(let reply): visitor.visit(case: 4, reply)
    }
  }

  /// The message in words.
  var description: String {
    switch self {
    case .store(let request):
      switch request.action {
      case .set(let span):
        """
        request \(request.id.number): SET lock/\(request.lock) \(request.value) NX PX \
        \(span.count / 1_000_000)
        """
      case .delete:
        "request \(request.id.number): DEL lock/\(request.lock) if it is \(request.value)"
      }
    case .stored(let id, let isDone): "reply \(id.number): \(isDone ? "OK" : "nil")"
    case .storage(let request): "storage request \(request.id.number): \(request)"
    case .storageReply(let reply): "storage reply \(reply.id.number): \(reply)"
    }
  }
}
