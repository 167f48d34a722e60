import Determinism
import ProtocolKit

/// What a client asks a replica for.
enum Action: Hashable, Sendable {
  /// Show what a key holds.
  case read(UInt64)
  /// Show what all accounts hold at one moment.
  case readAccounts
  /// Change what a key holds.
  case edit(UInt64, Edit)
  /// Move an amount from one account to another, if there is enough.
  case transfer(from: UInt64, to: UInt64, amount: Int64)

  /// Whether it changes nothing.
  var isRead: Bool {
    switch self {
    case .read, .readAccounts: true
    case .edit, .transfer: false
    }
  }
}

/// What a client does to one key.
enum Edit: Hashable, Sendable {
  /// Write a value, or delete what is there.
  case write(Int64?)
  /// Write a value if nothing is there.
  case claim(Int64)
  /// Put an element into a set.
  case add(Int64)
  /// Take an element out of a set or a text.
  case remove(Int64)
  /// Type an element beside another one; beside none is at the end.
  case insert(Int64, SharedText.Side, of: Int64?)
  /// Add to a number.
  case increment(Int64)
}

extension Action: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .read(let key): visitor.visit(case: 1, key)
    case .readAccounts: visitor.visit(case: 2)
    case .edit(let key, let edit): visitor.visit(case: 3, key, edit)
    case .transfer(let source, let target, let amount):
      visitor.visit(case: 4, source, target, amount)
    }
  }

  /// The action in words.
  var description: String {
    switch self {
    case .read(let key): "read k\(key)"
    case .readAccounts: "read all accounts"
    case .edit(let key, let edit): "\(edit) k\(key)"
    case .transfer(let source, let target, let amount):
      "transfer \(amount) from k\(source) to k\(target)"
    }
  }
}

extension Edit: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .write(let value): visitor.visit(case: 1, value)
    case .claim(let value): visit(2, element: value, &visitor)
    case .add(let element): visit(3, element: element, &visitor)
    case .remove(let element): visit(4, element: element, &visitor)
    case .insert(let element, let side, let neighbour):
      visit(5, element: element, &visitor)
      visitor.visit(case: side.rawValue, neighbour)
    case .increment(let amount): visit(6, element: amount, &visitor)
    }
  }

  private func visit(_ number: UInt8, element: Int64, _ visitor: inout some FieldVisitor) {
    visitor.visit(case: number, element)
  }

  /// What is done, ending before the key.
  var description: String {
    switch self {
    case .write(nil): "delete"
    case .write(let value?): "write \(value) to"
    case .claim(let value): "claim for \(value)"
    case .add(let element): "add \(element) to"
    case .remove(let element): "remove \(element) from"
    case .insert(let element, let side, let neighbour?):
      "type \(element) \(side == .left ? "before" : "after") \(neighbour) in"
    case .insert(let element, _, nil): "append \(element) to"
    case .increment(let amount): "add \(amount) to counter"
    }
  }
}
