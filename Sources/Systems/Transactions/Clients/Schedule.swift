import Determinism
import ProtocolKit

/// A fixed interleaving of statements; transaction `Tn` is run by the nth client.
struct Schedule: Sendable {
  struct Step: Sendable {
    /// The client's place, from zero.
    let client: Int
    let statement: Statement
  }

  static let syntax: String =
    "write T1 to T32 and then one of: read KEY, read LOW..HIGH (either with \"for update\"), "
    + "write KEY N, increment KEY N, cas KEY OLD NEW, delete KEY, commit, rollback"

  var steps: [Step] = []
  var rows: [Row] = []
  /// The time from one step to the next; a step of a blocked transaction waits for its turn.
  var interval: Nanoseconds = .milliseconds(20)

  /// When the step at a place is due.
  func time(of place: Int) -> LocalTime { LocalTime(nanoseconds: 0) + interval * Int64(place + 1) }

  /// The places of one client's steps.
  func places(of client: Int) -> [Int] { steps.indices.filter { steps[$0].client == client } }

  /// The last step needs an interval for its answer; dividing cannot overflow.
  func complaint(within run: Nanoseconds) -> ConfigurationComplaint? {
    guard run.count / interval.count <= steps.count else { return nil }
    return ConfigurationComplaint(
      "steps", text: "do not fit into the run: there are \(steps.count), one every \(interval)",
      hint: "lengthen phases.chaos, or shorten interval")
  }

  func complaint(clients: Int) -> ConfigurationComplaint? {
    guard let highest = steps.map(\.client).max() else {
      return ConfigurationComplaint("steps", text: "must not be empty", hint: Self.syntax)
    }
    guard highest < clients else {
      return ConfigurationComplaint(
        "count", text: "is below the number of transactions", hint: "set count to \(highest + 1)")
    }
    for client in 0...highest {
      let ends = places(of: client).map { steps[$0].statement.range.isEmpty }
      guard !ends.isEmpty, ends.firstIndex(of: true) != ends.count - 1 else { continue }
      return ConfigurationComplaint(
        "steps", text: "must end T\(client + 1) exactly once, with its last step",
        hint: "make \"T\(client + 1) commit\" or \"T\(client + 1) rollback\" its last step")
    }
    return nil
  }
}

extension Schedule.Step {
  /// Parses a step such as `T1 read 1..5 for update`.
  init?(_ text: String) {
    var words = text.split(separator: " ")
    guard words.count >= 2, words[0].first == "T", let number = Int(words[0].dropFirst()),
      (1...32).contains(number)
    else { return nil }
    let forUpdate = words[1] == "read" && words.suffix(2) == ["for", "update"]
    if forUpdate { words.removeLast(2) }
    guard
      let statement = Self.statement(
        words[1], with: Array(words.dropFirst(2)), forUpdate: forUpdate)
    else { return nil }
    self.init(client: number - 1, statement: statement)
  }

  private static func statement(
    _ verb: Substring, with arguments: [Substring], forUpdate: Bool
  ) -> Statement? {
    guard let target = arguments.first else {
      return verb == "commit" ? .commit : verb == "rollback" ? .rollback : nil
    }
    let bounds = target.split(separator: "..", omittingEmptySubsequences: false)
    let numbers = arguments.dropFirst().compactMap { Int64($0) }
    guard bounds.count <= (verb == "read" ? 2 : 1), numbers.count == arguments.count - 1,
      let key = UInt64(bounds[0]), let high = UInt64(bounds[bounds.count - 1]), key <= high,
      Row.table.contains(high)
    else { return nil }
    return switch (verb, numbers.count) {
    case ("read", 0): .select(key..<high + 1, forUpdate: forUpdate)
    case ("write", 1): .write(key, numbers[0])
    case ("increment", 1): .increment(key, by: numbers[0])
    case ("cas", 2): .compareAndSet(key, expected: numbers[0], new: numbers[1])
    case ("delete", 0): .delete(key)
    default: nil
    }
  }
}
