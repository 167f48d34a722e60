import Determinism
import ProtocolKit

/// Wakes a coordinator or a participant for one transaction.
struct TransactionTimer: RawRepresentable, Sendable, CustomStringConvertible {
  let transaction: TransactionID

  init(_ transaction: TransactionID) { self.transaction = transaction }

  init(rawValue: UInt64) { transaction = TransactionID(rawValue) }

  var rawValue: UInt64 { transaction.number }

  var description: String { "wait for \(transaction)" }
}
