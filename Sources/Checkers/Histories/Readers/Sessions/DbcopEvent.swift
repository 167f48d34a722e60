/// A read or write in dbcop's binary files and JSON, where each may fail by itself.
struct DbcopEvent {
  let access: SessionHistory.Access
  var hasSucceeded: Bool = true
}

extension SessionHistory.Transaction {
  /// Leaves out events that failed, except the writes of an aborted transaction: nobody may read those.
  init(_ events: [DbcopEvent], isCommitted: Bool, offset: Int) {
    let kept = events.filter { $0.hasSucceeded || !isCommitted && $0.access.isWrite }
    self.init(accesses: kept.map(\.access), isCommitted: isCommitted, offset: offset)
  }
}
