import Determinism
public import Histories

extension Limit {
  /// What makes a whole history hard to judge, for a checker that gave up for want of something.
  ///
  /// Cost: O(n log n) for n operations.
  public init(of history: History, lacking resource: Resource) {
    var ends: [Int] = []
    var indeterminate = 0
    for operation in history.operations {
      switch operation.completion {
      case .ok: ends.append(operation.completedAt ?? .max)
      case .info: indeterminate += 1
      case .fail: break
      }
    }
    ends.sort()
    var (begun, ended, concurrency) = (0, 0, 0)
    for operation in history.operations {
      guard case .ok = operation.completion else { continue }
      while ended < ends.count, ends[ended] < operation.invokedAt { ended += 1 }
      begun += 1
      concurrency = max(concurrency, begun - ended)
    }
    self.init(
      resource: resource, explored: 0, key: nil, undecidedPartitions: 1,
      operations: history.operations.count, keys: 1, concurrency: concurrency,
      indeterminate: indeterminate)
  }
}
