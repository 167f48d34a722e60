import Histories
import PropertyCheckers

/// Isolation levels by their definitions: tries every commit order, and in it every snapshot.
///
/// It builds no dependency graph. A level is a condition on each transaction, given those before it.
struct BruteForceIsolation {
  typealias Transaction = RandomTransactions.Transaction

  /// A read of an acknowledged transaction.
  private struct Read {
    let key: Int
    let values: [Int]
    /// What its transaction had written to the key, and had read from it last.
    let own: [Int]
    let previous: [Int]?
  }

  private let all: [Transaction]
  private let hasLists: Bool
  private let level: IsolationLevel
  /// Whether the level is that of Biswas and Enea.
  private let hasSessions: Bool
  private let reads: [[Read]]

  init(_ all: [Transaction], hasLists: Bool, level: IsolationLevel, hasSessions: Bool) {
    (self.all, self.hasLists, self.level, self.hasSessions) = (all, hasLists, level, hasSessions)
    reads = all.map { transaction in
      transaction.accesses.enumerated().filter { transaction.isOK && !$1.isWrite }.map {
        place, read in
        let before = Transaction(accesses: Array(transaction.accesses[..<place]))
        return Read(
          key: read.key, values: read.values, own: before.writes(to: read.key),
          previous: before.accesses.last { !$0.isWrite && $0.key == read.key }?.values)
      }
    }
  }

  var holds: Bool {
    let everyRead = reads.joined()
    let isInvented = everyRead.contains { read in
      read.values.contains { value in
        writer(of: value, to: read.key) == nil || read.values.count { $0 == value } > 1
      }
    }
    guard !isInvented else { return false }
    // A transaction with an unknown outcome has committed if anybody saw it, and need not have else.
    let committed = all.indices.filter { number in
      all[number].isOK
        || all[number].completion == .info
          && everyRead.contains { writers(seenBy: $0).contains(number) }
    }
    return canExtend([], with: committed)
  }

  private var isUncommitted: Bool { level.rawValue.hasSuffix("read-uncommitted") }

  private func canExtend(_ order: [Int], with rest: [Int]) -> Bool {
    guard !rest.isEmpty else { return !isUncommitted || !hasLists || hasOneWriteOrder(order) }
    return rest.contains { next in
      !rest.contains { precedes($0, next) } && (isUncommitted || allows(next, after: order))
        && canExtend(order + [next], with: rest.filter { $0 != next })
    }
  }

  /// Whether the level orders two transactions by their sessions or by real time.
  private func precedes(_ first: Int, _ second: Int) -> Bool {
    guard all[first].isOK, all[first].completedAt < all[second].invokedAt else { return false }
    let isSession = hasSessions || level.order == .process
    return level.order == .realtime || isSession && all[first].process == all[second].process
  }

  private func writer(of value: Int, to key: Int) -> Int? {
    all.firstIndex { $0.writes(to: key).contains(value) }
  }

  private func writers(seenBy read: Read) -> [Int] {
    read.values.compactMap { writer(of: $0, to: read.key) }
  }

  private func state(of key: Int, after order: some Sequence<Int>) -> [Int] {
    order.flatMap { all[$0].writes(to: key) }
  }

  /// Read uncommitted: lists show committed appends in one order, before those that nobody saw.
  private func hasOneWriteOrder(_ order: [Int]) -> Bool {
    reads.joined().allSatisfy { read in
      let places = writers(seenBy: read).compactMap { order.firstIndex(of: $0) }
      let lists = reads.joined().filter { $0.key == read.key }.map(\.values)
      let longest = lists.max { $0.count < $1.count } ?? []
      let unseen = order.indices.filter { place in
        all[order[place]].writes(to: read.key).last.map { !longest.contains($0) } == true
      }
      return places == places.sorted()
        && (!lists.allSatisfy(longest.starts) || unseen.allSatisfy { $0 >= places.last ?? 0 })
    }
  }

  private func allows(_ next: Int, after order: [Int]) -> Bool {
    let reads = reads[next]
    guard reads.allSatisfy({ isCommitted($0, of: next, after: order) }) else { return false }
    guard reads.allSatisfy({ $0.own.isEmpty || $0.values.last == $0.own.last }) else {
      return false
    }
    let isMonotonic = reads.indices.allSatisfy { place in
      sees(reads[..<place].flatMap(writers), in: reads[place], of: next, after: order)
    }
    switch level {
    case .readCommitted where hasSessions, .monotonicAtomicView: return isMonotonic
    case .readCommitted, .strongSessionReadCommitted, .strongReadCommitted: return true
    case .repeatableRead where hasSessions: return isMonotonic && reads.allSatisfy(isRepeated)
    case .repeatableRead: return reads.allSatisfy { sees(order, in: $0, of: next, after: order) }
    case .readAtomic, .causal:
      let visible = level == .causal ? past(of: next, in: order) : predecessors(of: next, in: order)
      return reads.allSatisfy { isRepeated($0) && sees(visible, in: $0, of: next, after: order) }
    default:
      let isSerial = level.rawValue.hasSuffix("serializable")
      return ((isSerial ? order.count : 0)...order.count).contains {
        runs(next, onSnapshot: order[..<$0], hiding: order[$0...])
      }
    }
  }

  /// Whether a read returned a state that earlier transactions left, or one of its own.
  private func isCommitted(_ read: Read, of reader: Int, after order: [Int]) -> Bool {
    let states =
      (0...order.count).map { state(of: read.key, after: order[..<$0]) }
      + read.own.indices.map { state(of: read.key, after: order) + read.own[...$0] }
    return states.contains { read.values == (hasLists ? $0 : $0.suffix(1)) }
  }

  /// Whether a read agrees with the earlier reads and writes of its transaction.
  private func isRepeated(_ read: Read) -> Bool {
    guard hasLists else {
      return read.values == (read.own.isEmpty ? read.previous ?? read.values : read.own.suffix(1))
    }
    let others = { (list: [Int]) in list.filter { !read.own.contains($0) } }
    return read.values == others(read.previous ?? read.values) + read.own
  }

  /// Whether a read returned nothing older than what some transactions wrote to its key.
  private func sees(_ visible: [Int], in read: Read, of reader: Int, after order: [Int]) -> Bool {
    let source = writers(seenBy: read).last
    guard source != reader else { return true }
    let newer = order.reversed().prefix { $0 != source }
    return !newer.contains { visible.contains($0) && !all[$0].writes(to: read.key).isEmpty }
  }

  private func predecessors(of number: Int, in order: [Int]) -> [Int] {
    order.filter {
      $0 != number && (precedes($0, number) || reads[number].flatMap(writers).contains($0))
    }
  }

  private func past(of number: Int, in order: [Int]) -> [Int] {
    var past = [number]
    for earlier in order.reversed()
    where past.contains(where: { predecessors(of: $0, in: order).contains(earlier) }) {
      past.append(earlier)
    }
    return past
  }

  /// Executes a transaction on a snapshot; above prefix consistency, the first committer wins.
  private func runs(
    _ next: Int, onSnapshot snapshot: ArraySlice<Int>, hiding hidden: ArraySlice<Int>
  ) -> Bool {
    let keys = level == .prefix ? [] : all[next].accesses.filter(\.isWrite).map(\.key)
    return !hidden.contains { other in
      precedes(other, next) || keys.contains { !all[other].writes(to: $0).isEmpty }
    }
      && reads[next].allSatisfy { read in
        let state = state(of: read.key, after: snapshot) + read.own
        return read.values == (hasLists ? state : state.suffix(1))
      }
  }
}
