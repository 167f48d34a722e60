import Determinism
import ProtocolKit

/// Messages about orders: each says that an amount is on its way to an account.
///
/// Work on a queue looks like work on accounts. An amount above zero puts a message, and the same below zero takes
/// it out again: money is in an account or in a message, and never in both.
struct MessageQueue: Sendable {
  /// All that wait, oldest first.
  var messages: [Amount] = []

  /// The oldest message for every account: no consumer can take another one.
  var next: [Amount] {
    messages.indices.filter { place in
      !messages[..<place].contains { $0.account == messages[place].account }
    }.map { messages[$0] }
  }

  /// What is on its way to an account.
  func amount(for account: UInt64) -> Int64 {
    messages.reduce(0) { $1.account == account ? $0 + $1.amount : $0 }
  }

  /// Whether a message can be put, or is the next that can be taken.
  func allows(_ change: Amount) -> Bool {
    change.amount > 0 || next.contains(Amount(account: change.account, amount: -change.amount))
  }

  /// Puts a message behind all others, or takes the oldest for its account.
  mutating func apply(_ change: Amount) {
    if change.amount > 0 {
      messages.append(change)
    } else if let place = messages.firstIndex(where: { $0.account == change.account }) {
      messages.remove(at: place)
    }
  }
}
