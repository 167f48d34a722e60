import Checking
import Determinism
import Histories

/// Whether the end of each log was read.
///
/// A lost record shows as a gap only if a consumer polled a later one. A broker that does not sync
/// loses precisely the records that have no later one.
extension LogAnalysis {
  /// A committed message that no consumer polled.
  struct Unseen {
    let message: Int
    let writer: OperationID
    /// A consumer's last final poll of the key, if it succeeded and began after the commit was known.
    let finalPoll: OperationID?
  }

  /// The committed messages that nobody polled, except those that are `known` to be lost.
  func unseen(besides known: [LogFinding]) -> [Unseen] {
    let lost: Set<Int> = Set(known.filter { $0.kind == .lostWrite }.map { $0.messages[0] })
    let missing: [(message: Int, writer: Int)] = order.writer.enumerated().compactMap {
      message, writer in
      guard let writer, order.hasCommitted[writer], !order.isPolled[message],
        !lost.contains(message)
      else { return nil }
      return (message, writer)
    }
    guard !missing.isEmpty else { return [] }
    let (commits, polls): ([Int], [LogTransaction?]) = (commitEvents, finalPolls)
    return missing.map { message, writer in
      let poll: LogTransaction? = polls[history.messages.elements[message].key]
      return Unseen(
        message: message, writer: history.transactions[writer].id,
        finalPoll: poll.flatMap { $0.start > commits[writer] ? $0.id : nil })
    }
  }

  /// For each transaction, the event from which on it is known to have committed.
  ///
  /// That is its completion, or if its outcome is unknown, the first poll of one of its messages.
  private var commitEvents: [Int] {
    var events: [Int] = history.transactions.map { $0.outcome == .ok ? $0.end : .max }
    for transaction in history.transactions where transaction.outcome == .ok {
      for item in transaction.polls {
        guard let writer = order.writer[item.message], history.transactions[writer].outcome != .ok
        else { continue }
        events[writer] = min(events[writer], transaction.end)
      }
    }
    return events
  }

  /// For each key, the latest successful final poll after which its consumer did not poll the key again.
  ///
  /// A consumer whose last poll failed has not reached the end, whatever it polled before.
  private var finalPolls: [LogTransaction?] {
    let allKeys: [Int] = Array(history.keys.elements.indices)
    // Both are looked up, never iterated.
    var assignments: [ProcessID: [Int]] = [:]
    var last: [ProcessID: [Int: OperationID]] = [:]
    var polls: [(poll: LogTransaction, keys: [Int])] = []
    for transaction in history.transactions {
      let process: ProcessID = transaction.process
      if let assigned = transaction.assigned { assignments[process] = assigned }
      guard transaction.isFinalPoll else { continue }
      let asked: [Int] = transaction.addressesOneKey ? [] : assignments[process] ?? allKeys
      let keys: [Int] = asked + transaction.polledKeys
      for key in keys { last[process, default: [:]][key] = transaction.id }
      if transaction.outcome == .ok { polls.append((transaction, keys)) }
    }
    var latest: [LogTransaction?] = Array(repeating: nil, count: allKeys.count)
    for (poll, keys) in polls {
      for key in keys where last[poll.process]?[key] == poll.id { latest[key] = poll }
    }
    return latest
  }
}
