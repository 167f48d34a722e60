import Determinism
import ProtocolKit

/// What the rules know of an open transaction.
struct ObservedTransaction: Sendable {
  let server: NodeID
  let concurrency: ConcurrencyControl
  let began: LocalTime
  /// The last commit that was acknowledged when it began.
  let acknowledged: UInt64
  /// Its snapshot has every commit up to this one.
  var baseline: UInt64
  /// Every statement that was admitted.
  var statements: [Statement] = []
  var lastAdmitted: LocalTime
  var isAnswered: Bool = false
  var isBlocked: Bool = false
  var hasBlocked: Bool = false
  /// When vacuum first found it idle since its last statement.
  var seenIdle: LocalTime?
  /// The incarnation that its answers name.
  var epoch: Int?
  /// Its commit sequence number, once it is logged.
  var csn: UInt64?
  var writes: SortedMap<UInt64, Row> = SortedMap()

  /// The statement that is running or waiting.
  var current: Statement? { isAnswered ? nil : statements.last }

  /// Returns how many statements came before, and the incarnation that answered them.
  mutating func admit(_ statement: Statement, now: LocalTime) -> (count: Int, epoch: Int?) {
    if statements.isEmpty { statements.reserveCapacity(6) }
    statements.append(statement)
    (lastAdmitted, isAnswered, seenIdle) = (now, false, nil)
    return (statements.count - 1, epoch)
  }

  mutating func answer(in epoch: Int, at snapshot: Snapshot) {
    (isAnswered, isBlocked, self.epoch) = (true, false, epoch)
    if statements.count == 1 { baseline = snapshot.horizon }
  }

  /// Whether one of its statements may hold or request a lock that conflicts with another's.
  func mayBlock(_ wanted: Statement) -> Bool {
    switch concurrency {
    case .none, .optimistic: false
    case .serial: true
    case .twoPhaseLocking:
      statements.contains {
        ($0.isExclusive || wanted.isExclusive) && $0.range.overlaps(wanted.range)
      }
    case .readCommitted, .snapshot, .ssi:
      wanted.isExclusive
        && statements.contains { $0.isExclusive && $0.range.overlaps(wanted.range) }
    }
  }

  /// Whether it certainly holds a lock for which a blocked statement waits.
  func blocks(_ wanted: Statement) -> Bool {
    guard concurrency == .twoPhaseLocking else {
      let key = wanted.range.lowerBound
      return wanted.range == key.alone && writes[key] != nil
    }
    return statements.dropLast(isAnswered ? 0 : 1).contains {
      ($0.isExclusive || wanted.isExclusive) && $0.range.overlaps(wanted.range)
    }
  }

  /// Whether it may wait for one of some blocked transactions, and one of them for it.
  ///
  /// A request that only waits for this transaction's locks is passed in the queue, not waited for.
  func mayDeadlock(with blocked: [ObservedTransaction]) -> Bool {
    guard concurrency != .serial, let wanted = current else { return false }
    let isWaitedFor = blocked.contains { $0.current.map(mayBlock) == true }
    return isWaitedFor
      && blocked.contains { other in
        let isPassed =
          concurrency == .twoPhaseLocking && !other.blocks(wanted)
          && other.current.map(blocks) == true
        return other.mayBlock(wanted) && !isPassed
      }
  }

  /// Whether a commit after its snapshot overwrote something that it read.
  func hasStaleRead(in history: CommitHistory, byStaleReader: Bool = false) -> Bool {
    statements.contains {
      $0.reads && history.isChanged($0.range, after: baseline, byStaleReader: byStaleReader)
    }
  }
}
