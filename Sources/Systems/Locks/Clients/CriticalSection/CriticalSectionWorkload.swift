import Determinism
import ProtocolKit

/// What workers do: take a lock, read, compute and write under it, give it back.
struct CriticalSectionWorkload: Hashable, ValidatedConfiguration {
  /// How many workers there are.
  var workers = 3
  /// How many further workers there are that do nothing.
  var idleWorkers = 0
  /// How many locks there are, each with a counter that it protects.
  var locks: UInt64 = 1
  /// How often each worker takes a lock at the most.
  var sections = 200
  /// How often the counter is incremented under one grant.
  var increments = 1
  /// The shortest time between two sections of a worker.
  var thinkShortest = Nanoseconds.milliseconds(1)
  /// The longest time between two sections of a worker.
  var thinkLongest = Nanoseconds.milliseconds(50)
  /// The shortest time between looking at the lease and sending the write.
  var workShortest = Nanoseconds.microseconds(10)
  /// The longest time between looking at the lease and sending the write.
  var workLongest = Nanoseconds.microseconds(100)
  /// How long a worker waits for the storage.
  var timeout = Nanoseconds.milliseconds(200)
  /// How much longer than a time to live a wanted lock may stand still after the heal.
  var bound: Nanoseconds = .seconds(1)

  /// Creates the default workload.
  init() {}
}
