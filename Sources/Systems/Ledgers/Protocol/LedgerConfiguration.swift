import Determinism
import ProtocolKit

/// What everybody around ledgers is told.
struct LedgerConfiguration: ValidatedConfiguration {
  /// How many closed ledgers a client needs to know before it stops asking for all by default.
  static let shortList: Int = 64

  var bookies: Membership
  var metadata: NodeID
  /// How many bookies are asked to keep each entry.
  var writeQuorum = 3
  /// How many must have it before its author goes by that.
  var ackQuorum = 2
  /// Whether clients ask the metadata store only for ledgers that they do not know to be closed.
  ///
  /// If nil, they do so once they know `shortList` closed ones, which bounds the cost of a reply.
  var readsIncrementally: Bool?
  /// Whether a bookie that restarts with an empty disk serves; safe only if no disk is ever lost.
  var formatsEmptyDisks: Bool = false
  /// Known bugs that are switched on.
  var defects: LedgerDefects = []

  init(bookies: Membership, metadata: NodeID) {
    (self.bookies, self.metadata) = (bookies, metadata)
  }

  /// How many bookies without an entry prove that too few have it for it to be confirmed, ever.
  var disproof: Int { writeQuorum - ackQuorum + 1 }

  var complaint: ConfigurationComplaint? {
    if writeQuorum > bookies.count {
      return ConfigurationComplaint(
        "write_quorum", text: "must be at most the number of bookies",
        hint: "there are \(bookies.count)")
    }
    guard ackQuorum > writeQuorum else { return nil }
    return ConfigurationComplaint(
      "ack_quorum", text: "must be at most write_quorum",
      hint: "\(writeQuorum) bookies get each entry")
  }
}
