import Checking
import Histories

/// Which transactions were over before others began, whatever is in the logs.
extension LogAnalysis {
  /// The transactions that took effect on some message or saw one.
  private var participants: [Int] {
    history.transactions.indices.filter { number in
      let transaction = history.transactions[number]
      return order.hasCommitted[number]
        && !(transaction.sends.isEmpty && transaction.polls.isEmpty)
    }
  }

  /// From each transaction that completed to the next one of its process.
  var processEdges: [(from: Int, to: Int)] {
    var last: [ProcessID: Int] = [:]
    var edges: [(from: Int, to: Int)] = []
    for number in participants {
      let transaction = history.transactions[number]
      if let before = last[transaction.process] { edges.append((before, number)) }
      if transaction.outcome == .ok { last[transaction.process] = number }
    }
    return edges
  }

  /// From each transaction that completed to those that began after it, but for those that other
  /// edges lead to already: O(n c) edges with c transactions at a time.
  var realTimeEdges: [(from: Int, to: Int)] {
    var moments: [(place: Int, isEnd: Bool, transaction: Int)] = []
    for number in participants {
      let transaction = history.transactions[number]
      moments.append((transaction.start, false, number))
      if transaction.outcome == .ok { moments.append((transaction.end, true, number)) }
    }
    moments.sort { $0.place == $1.place ? !$0.isEnd && $1.isEnd : $0.place < $1.place }
    var edges: [(from: Int, to: Int)] = []
    // What completed, except where another one completed that had begun after it.
    var latest: [Int] = []
    var latestAtStart: [Int: [Int]] = [:]
    for moment in moments {
      guard moment.isEnd else {
        edges += latest.map { ($0, moment.transaction) }
        latestAtStart[moment.transaction] = latest
        continue
      }
      let implied = latestAtStart.removeValue(forKey: moment.transaction) ?? []
      latest.removeAll { implied.contains($0) }
      latest.append(moment.transaction)
    }
    return edges
  }
}
