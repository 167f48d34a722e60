import Determinism
import ProtocolKit

/// What the servers of a role have stated under one invariant, against which each further statement is checked.
///
/// A server may log a vote or a term before it has synced it, and rightly forget that in a crash. So under a rule for
/// each node, a statement is *tentative* until `confirm` is called, and `forgetTentative` takes it back.
final class InvariantLedger {
  /// A line that a pattern has matched.
  struct Statement {
    let node: NodeID
    let value: String
    /// The part of the line that the pattern covers.
    let text: String
    /// By the clock of the node's programs.
    let time: Int64
    /// How often the node's program had started.
    let life: UInt64
  }

  /// The most keys that are kept, which bounds the memory for a server that logs a digest for every entry.
  private static let mostKeys: Int = 200_000

  let invariant: RoleInvariant
  let role: Int
  /// How many statements have been checked.
  private(set) var count: Int = 0
  /// How many of them have met the statement of another node.
  private var comparisons: Int = 0
  /// Why some statements could not be checked.
  private(set) var doubt: String?
  private var keys: Numbering<[String]> = Numbering()
  /// By the number of each key, its first statement, or under a monotonic rule the first with the highest value.
  private var known: [Statement?] = []
  /// The keys of the tentative statements, each with what was known before, and whether its node has sent since.
  private var tentative: [(node: NodeID, key: Int, before: Statement?, hasSent: Bool)] = []

  init(of invariant: RoleInvariant, role: Int) {
    (self.invariant, self.role) = (invariant, role)
  }

  /// Takes in a statement; returns the earlier one that it contradicts, if any.
  func add(_ statement: Statement, for words: [String]) -> Statement? {
    guard known.count < Self.mostKeys else {
      doubt = doubt ?? "it has \(Self.mostKeys) keys, and later lines were not checked"
      return nil
    }
    let key: Int = Int(keys.number(of: words))
    if key == known.count { known.append(nil) }
    let before: Statement? = known[key]
    if let before, before.node != statement.node { comparisons += 1 }
    if invariant.isMonotonic {
      guard let number = Self.number(statement.value) else {
        doubt =
          doubt
          ?? "{\(invariant.value)} is no whole number in \"\(statement.text)\" of \(statement.node)"
        return nil
      }
      count += 1
      if let highest = before.flatMap({ Self.number($0.value) }), number <= highest {
        return number < highest ? before : nil
      }
    } else {
      count += 1
      if let before { return before.value == statement.value ? nil : before }
    }
    known[key] = statement
    if invariant.isPerNode { tentative.append((statement.node, key, before, false)) }
    return nil
  }

  /// How many checks show that the rule has held; one that compares the values of servers needs those of two.
  func evidence(amongServers servers: Int) -> Int {
    servers > 1 && !invariant.isPerNode && !invariant.isMonotonic
      && invariant.value != RoleInvariant.node ? comparisons : count
  }

  /// Notes that a node has sent data to another, which may have told of its tentative statements.
  func noteSending(by node: NodeID) {
    for place in tentative.indices.reversed() where tentative[place].node == node {
      guard !tentative[place].hasSent else { break }
      tentative[place].hasSent = true
    }
  }

  /// Binds a node to what it had stated when it last sent data; it must have nothing left to compute or to sync.
  func confirm(_ node: NodeID) { tentative.removeAll { $0.node == node && $0.hasSent } }

  /// Takes back the tentative statements of a node.
  func forgetTentative(of node: NodeID) {
    for entry in tentative.reversed() where entry.node == node { known[entry.key] = entry.before }
    tentative.removeAll { $0.node == node }
  }

  /// A decimal number, or a hexadecimal one after `0x`.
  private static func number(_ word: String) -> Int128? {
    word.hasPrefix("0x") ? Int128(word.dropFirst(2), radix: 16) : Int128(word)
  }
}
