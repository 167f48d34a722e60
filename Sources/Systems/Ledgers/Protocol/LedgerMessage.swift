import Determinism
import ProtocolKit

/// What the nodes around ledgers send each other.
enum LedgerMessage: Sendable {
  /// A client asks what ledgers there are, or wants one to be changed.
  case ask(MetadataRequest)
  /// What there is since then.
  case told(MetadataReply)
  /// A client asks a bookie.
  case request(BookieRequest)
  /// What the bookie answers.
  case reply(BookieReply)
}

/// A question to the metadata.
struct MetadataRequest: Sendable {
  let id: RequestID
  /// What a ledger shall be, if no other client has changed it meanwhile; nil changes nothing.
  let change: Ledger?
  /// The first ledger that the client does not know to be closed; nil asks for all.
  var first: LedgerID?
}

/// All ledgers in their order.
struct MetadataReply: Sendable {
  let id: RequestID
  let ledgers: [Ledger]
  /// The ledger at which the list begins; nil if it has all.
  var first: LedgerID?
}

/// A question to a bookie.
struct BookieRequest: Sendable {
  enum Body: Sendable {
    /// Keep an entry; who saves it for a ledger in recovery may do so though that is fenced.
    case add(Entry, saving: Bool)
    /// Show an entry, and take none from the author any more if that is asked for.
    case read(EntryNumber, fencing: Bool)
    /// Say how many entries are confirmed for all that you know.
    case confirmed(fencing: Bool)
  }

  let id: RequestID
  let ledger: LedgerID
  let body: Body
}

/// What a bookie answers.
struct BookieReply: Sendable {
  enum Body: Sendable {
    /// The entry is on its disk.
    case added(EntryNumber)
    /// Somebody closes the ledger: the author may add nothing.
    case fenced
    /// It has the entry.
    case entry(Entry)
    /// It has no such entry.
    case missing(EntryNumber)
    /// So many entries are confirmed, or more.
    case confirmed(EntryNumber)
  }

  let id: RequestID
  let ledger: LedgerID
  let body: Body
}

/// What clients, bookies and the metadata tell the rules.
enum LedgerDeed: Sendable {
  /// A bookie has appended a record to its journal.
  case wrote(BookieRecord, at: JournalPosition)
  /// The metadata store has appended a version of a ledger to its journal.
  case decided(Ledger, at: JournalPosition)
  /// An author sets out to take the log.
  case began
  /// An author told its user that an entry is kept for ever.
  case confirmed(LedgerID, Entry)
  /// An author leaves the log to others.
  case rested
  /// A reader has given its user the log up to this length.
  case polled(UInt64)
}

extension LedgerMessage: WireMessage {
  typealias Observation = LedgerDeed

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .ask(let request):
      visitor.visit(case: 1, request.id, request.change)
      if let first = request.first { visitor.visit(first) }
    case .told(let reply):
      visitor.visit(case: 2, reply.id, reply.ledgers)
      if let first = reply.first { visitor.visit(first) }
    case .request(let request): visitor.visit(case: 3, request.id, request.ledger, request.body)
    case .reply(let reply): visitor.visit(case: 4, reply.id, reply.ledger, reply.body)
    }
  }

  var description: String {
    switch self {
    case .ask(let request):
      request.change.map { "update: \($0)" } ?? "list ledgers"
    case .told(let reply):
      reply.ledgers.last.map { "\($0)" }
        ?? (reply.first == nil ? "there are no ledgers" : "there is no later ledger")
    case .request(let request): "\(request.ledger): \(request.body)"
    case .reply(let reply): "\(reply.ledger): \(reply.body)"
    }
  }
}

extension BookieRequest.Body: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .add(let entry, let isSaving): visitor.visit(case: 1, entry, isSaving)
    case .read(let number, let isFencing): visitor.visit(case: 2, number, isFencing)
    case .confirmed(let isFencing): visitor.visit(case: 3, isFencing)
    }
  }

  var description: String {
    switch self {
    case .add(let entry, let isSaving):
      "\(isSaving ? "recovery add" : "add") entry \(entry.number.number), value \(entry.value)"
    case .read(let number, let isFencing):
      "read entry \(number.number)" + (isFencing ? " and fence" : "")
    case .confirmed(let isFencing):
      "read last add confirmed" + (isFencing ? " and fence" : "")
    }
  }
}

extension BookieReply.Body: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .added(let number): visitor.visit(case: 1, number)
    case .fenced: visitor.visit(case: 2)
    case .entry(let entry): visitor.visit(case: 3, entry)
    case .missing(let number): visitor.visit(case: 4, number)
    case .confirmed(let end): visitor.visit(case: 5, end)
    }
  }

  var description: String {
    switch self {
    case .added(let number): "ack entry \(number.number)"
    case .fenced: "fenced"
    case .entry(let entry): "entry \(entry.number.number) is \(entry.value)"
    case .missing(let number): "no entry \(number.number)"
    case .confirmed(let end): "\(end.number, of: "entry", plural: "entries") confirmed"
    }
  }
}
