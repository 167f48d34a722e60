import Determinism
import ProtocolKit

/// The name of a lock, and of the resource that it protects.
struct LockName: MemberwiseNumber {
  /// The number; people see a letter.
  let number: UInt64
}

extension LockName {
  /// The lock in a note or a violation.
  var words: Sentence { Sentence(key: "lock/\(self)") }

  /// The resource that it protects.
  var file: Sentence { Sentence(key: "file/\(self)") }
}

extension Sentence {
  /// The name of a lock, a file or a unique name, with the key that histories print as its subject.
  init(key: String) { self.init(key, about: [Subject("key", name: "\"\(key)\"")]) }
}

extension LockName: CustomStringConvertible {
  /// A letter, or a number beyond the alphabet.
  var description: String {
    guard number < 26 else { return "x\(number)" }
    return String(UnicodeScalar(UInt8(97 + number)))
  }
}

/// A number that grows with every grant of a lock, so that a resource can tell old from new.
///
/// Chubby's sequencer (Burrows, OSDI 2006, section 2.4) and Kleppmann's fencing token (2016).
struct FencingToken: MemberwiseNumber {
  /// The number, from one; zero where a lock gives no tokens.
  let number: UInt64

  /// What a lock without tokens gives.
  static let none = FencingToken(0)
}

extension FencingToken: SentenceSubject {
  /// The token.
  var subject: Subject { Subject("token", name: self) }
}

extension FencingToken: CustomStringConvertible {
  /// The number.
  var description: String { String(number) }
}

/// Until when a holder believes that no other client may hold its lock, on a clock of its own.
struct Lease: Hashable, Sendable {
  /// The clocks that a holder may trust.
  enum ClockChoice: Hashable, Sendable {
    /// Never steps.
    case monotonic
    /// May step: only for locks that are known to be wrong, or that are published so.
    case wall
  }

  /// When it ends on that clock.
  let end: LocalTime
  /// The clock.
  let clock: ClockChoice

  /// Creates a lease.
  init(end: LocalTime, clock: ClockChoice) {
    self.end = end
    self.clock = clock
  }

  /// How much of it is left, negative when it is over.
  func remaining<Message>(_ effects: Effects<Message>) -> Nanoseconds {
    end - (clock == .monotonic ? effects.now : effects.wallClock)
  }
}

/// A lock in a holder's hands, as far as the holder knows.
struct LockGrant: Hashable, Sendable {
  /// What is locked.
  let lock: LockName
  /// The number to show to the resource.
  let token: FencingToken
  /// The session that holds it, where locks belong to sessions.
  let session: LockSessionID?
  /// The random value of the attempt that won it, where a lock has no tokens.
  let value: LockValue?
  /// Until when it may be used.
  let lease: Lease

  /// Creates a grant.
  init(
    lock: LockName, token: FencingToken, session: LockSessionID? = nil, value: LockValue? = nil,
    lease: Lease
  ) {
    self.lock = lock
    self.token = token
    self.session = session
    self.value = value
    self.lease = lease
  }

  /// By what right it is held, in words.
  var title: Sentence {
    session.map { "\(withToken) in session \($0)" } ?? withToken
  }

  /// The token in a note; without one, the attempt as a silent subject.
  var withToken: Sentence {
    value.map { "\(about: $0)" } ?? " with fencing token \(token)"
  }
}

/// What a holder learns about the lock or the entries that it wanted.
enum LockNews: Hashable, Sendable {
  /// The lock is ours.
  case granted
  /// The lock is not ours, or not any more; whether it was for a while is unknown.
  case lost
  /// The lock was given back; false says that it was somebody else's by then.
  case released(Bool)
  /// The entries that were read.
  case entries([EntryState])
  /// The entry was written and has this version now.
  case written(version: UInt64)
  /// The entry was not written, because it has another version than expected.
  case mismatch
  /// What was written to entries, in order.
  case changed([EntryState])
}

/// The client side of a lock service, inside a node that does something under the lock.
///
/// It wants one lock at a time. Its timers are inner ones of the node that uses it.
protocol LockHolder: Sendable {
  /// What the nodes of the cluster send each other.
  associatedtype Message: StorageMessage
  /// What every holder is told.
  associatedtype Configuration: Sendable
  /// What it waits for.
  associatedtype Timer: RawRepresentable<UInt64> & Sendable

  /// Creates a holder; it remembers nothing of an earlier life.
  init(id: NodeID, configuration: Configuration, incarnation: Int)

  /// What rules need of its configuration.
  static func terms(in configuration: Configuration) -> HolderTerms

  /// The lock in its hands; an expired lease is still named here.
  var grant: LockGrant? { get }

  /// Begins to ask for a lock; `granted` or `lost` answers.
  mutating func acquire(_ lock: LockName, _ effects: inout Effects<Message>)

  /// Begins to give the lock back; `released` or `lost` answers.
  mutating func release(_ effects: inout Effects<Message>)

  /// Whether the holder may act under its lock now, by its own clock.
  func mayAct(_ effects: Effects<Message>) -> Bool

  /// Handles a message; nil if it brings no news.
  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) -> LockNews?

  /// Handles one of its timers; nil if it brings no news.
  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) -> LockNews?
}

extension Nanoseconds {
  /// The span for stories: `231 ms`, or `2.1 s`.
  var inWords: String {
    let (sign, tenths) = (count < 0 ? "-" : "", count.magnitude / 100_000_000)
    guard tenths >= 10 else { return "\(sign)\(count.magnitude / 1_000_000) ms" }
    return "\(sign)\(tenths / 10).\(tenths % 10) s"
  }

  /// What remains of a lease, as the end of a sentence.
  var asLease: String {
    self < .zero ? "ended \((.zero - self).inWords) ago" : "has \(inWords) left"
  }
}

/// How much of a lease must be left when the resource is used, and the holder's known bugs.
typealias HolderTerms = (margin: Nanoseconds, defects: any DefectSet)
