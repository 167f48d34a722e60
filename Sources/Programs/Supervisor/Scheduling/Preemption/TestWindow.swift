#if os(Linux)
import Determinism

/// The stretch of a run from the beginning of one test to that of the next, with everything that is drawn for it.
///
/// Its draws are keyed by the seed and the test's name, and its threads are numbered from its beginning. So a test
/// gets the same stalls wherever it stands in its suite.
struct TestWindow {
  /// The bits that set the numbers of the window's own threads and goroutines apart from those of older ones.
  private static let (ownThread, ownGoroutine): (UInt64, UInt64) = (1 << 62, 1 << 61)

  /// The test's name; nil if the runner has announced none.
  let test: String?
  let draw: Draw
  let start: ProgramInstant
  var load: TestLoad
  /// How many more turns each starved thread has to wait for, by the thread's number.
  var starved: [Int: Int] = [:]
  /// The threads and goroutines that have reached a site, by their keys.
  var actors: Set<UInt64> = []
  var (births, timeouts, readings, slowCalls): (Int, Int, Int, Int) = (0, 0, 0, 0)
  /// The virtual time that calls have taken because the machine is slow.
  var slowTime: Nanoseconds = .zero
  /// When the wall clock is to pass a full second, and the number of its readings that come before that at most.
  var tick: (time: ProgramInstant, readings: UInt64)?
  var hasMetStall: Bool = false

  /// The number of the threads that were started before the window.
  private let olderThreads: Int
  /// The greatest ID of a goroutine that was seen before the window, and that of all so far.
  private var (olderGoroutines, newestGoroutine): (Int, Int)
  /// The ID of the window's first new goroutine, which is the test's own.
  private var firstGoroutine: Int?

  /// Creates the window that follows another; `olderThreads` is how many threads have started so far.
  init(
    of test: String?, by draw: Draw, load: TestLoad, at now: ProgramInstant, olderThreads: Int,
    after previous: TestWindow?
  ) {
    (self.test, self.draw, self.load, start, self.olderThreads) = (
      test, draw, load, now, olderThreads
    )
    olderGoroutines = previous?.newestGoroutine ?? 0
    newestGoroutine = olderGoroutines
  }

  /// Notes that a new program has started, which numbers its goroutines from one.
  mutating func forgetGoroutines() {
    (olderGoroutines, newestGoroutine, firstGoroutine) = (0, 0, nil)
  }

  /// A number for a thread or goroutine that does not depend on the tests before this one.
  mutating func key(of actor: Actor) -> UInt64 {
    guard let identifier = actor.goroutineIdentifier else {
      let number: Int = actor.thread.number
      return number > olderThreads ? Self.ownThread | UInt64(number - olderThreads) : UInt64(number)
    }
    guard identifier > olderGoroutines, !actor.isFirst else {
      return UInt64(truncatingIfNeeded: -identifier)
    }
    newestGoroutine = max(newestGoroutine, identifier)
    let first: Int = firstGoroutine ?? identifier
    firstGoroutine = first
    return Self.ownGoroutine &+ UInt64(truncatingIfNeeded: identifier - first)
  }

  /// Whether a key is that of the goroutine which runs the test.
  static func isOfTest(_ key: UInt64) -> Bool { key == ownGoroutine }

  /// Whether a key is that of a thread or goroutine which the test has started.
  static func isStartedByTest(_ key: UInt64) -> Bool { key > ownGoroutine && key < ownThread * 2 }
}
#endif
