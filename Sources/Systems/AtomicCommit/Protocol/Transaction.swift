import Determinism
import ProtocolKit

/// A transaction as its coordinator numbers it: older ones have lower numbers.
struct TransactionID: MemberwiseNumber {
  let number: UInt64

  /// The life of its coordinator, or the term in which it led; later ones have higher numbers.
  var life: UInt64 { number >> 32 }
}

extension TransactionID: SentenceSubject {
  /// The life of the coordinator, where it is not the first, and the number in it.
  var description: String {
    life == 0 ? "t\(number)" : "t\(life + 1).\(number & 0xFFFF_FFFF)"
  }

  var subject: Subject { Subject("transaction", name: self) }
}

/// The part of a transaction at one participant, in one attempt: work that was lost and done again makes
/// another branch, and what was read in the first counts no more.
struct BranchID: MemberwiseNumber {
  let number: UInt64
}

/// What all participants of a transaction must come to.
enum Decision: String, Hashable, Sendable, CaseIterable, CustomStringConvertible {
  case commit
  case abort

  var description: String { self == .commit ? "committed" : "aborted" }
}

/// An account with a balance, or with an amount to be added to it.
struct Amount: Hashable, Sendable {
  let account: UInt64
  let amount: Int64
}

/// What a transaction does at one participant.
struct Work: Hashable, Sendable {
  /// The accounts whose balances it wants to see.
  var reads: [UInt64] = []
  /// What it adds to accounts.
  var additions: [Amount] = []

  /// Whether two transactions may not do this at the same time: one changes what the other touches.
  func conflicts(with other: Work) -> Bool {
    additions.contains { other.reads.contains($0.account) || other.changes($0.account) }
      || other.additions.contains { reads.contains($0.account) }
  }

  private func changes(_ account: UInt64) -> Bool { additions.contains { $0.account == account } }
}

extension Decision: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(self == .commit) }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self = try reader.readFlag() ? .commit : .abort
  }
}

extension Amount: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(account, amount)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(account: try reader.readNumber(), amount: try reader.readSigned())
  }
}

extension Work: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(reads, additions)
  }

  /// The accounts that it locks, in words.
  var accounts: String {
    let accounts = reads + additions.map(\.account)
    return accounts.count > 3
      ? "\(accounts.count) accounts" : Sentence.list(accounts.map { "k\($0)" })
  }

  var description: String {
    let words =
      reads.map { "read k\($0)" } + additions.map { "add \($0.amount) to k\($0.account)" }
    return Sentence.list(words)
  }
}
