#if os(Linux)
/// The fsyncs of a node that wait for its simulated storage device.
struct SyncQueue {
  /// One fsync call, which may have to wait for the simulated storage device.
  final class Sync {
    fileprivate let number: Int
    fileprivate let finish: () -> Int32
    /// The sync's errno, or zero for success; nil until it has ended.
    fileprivate(set) var error: Int32?
    /// A function that gets the sync's errno when it ends, for asynchronous I/O, where no thread waits.
    var notify: ((Int32) -> Void)?

    fileprivate init(number: Int, finish: @escaping () -> Int32) {
      (self.number, self.finish) = (number, finish)
    }

    func end() {
      assert(error == nil, "a sync ends once")
      let code: Int32 = finish()
      error = code
      notify.take()?(code)
    }
  }

  /// How many syncs have needed the device so far, which is also the number of the latest.
  private(set) var count: Int = 0
  private var waiting: [Sync] = []

  var isBusy: Bool { !waiting.isEmpty }

  /// Begins an fsync, and calls `finish` for its errno when it ends, which is at once unless it needs the storage
  /// device.
  mutating func begin(needsDevice: Bool, finish: @escaping () -> Int32) -> Sync {
    if needsDevice { count += 1 }
    let sync: Sync = Sync(number: count, finish: finish)
    assert(
      !needsDevice || waiting.allSatisfy { $0.number < count },
      "syncs wait in the order of their numbers")
    if needsDevice { waiting.append(sync) } else { sync.end() }
    return sync
  }

  mutating func takeFirst(through number: Int) -> Sync? {
    waiting.first?.number ?? .max <= number ? waiting.removeFirst() : nil
  }

  mutating func dropAll() { waiting = [] }
}
#endif
