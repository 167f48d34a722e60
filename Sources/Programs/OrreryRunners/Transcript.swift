import Determinism

/// What one runner has read in a log: its events, and the ranges of lines that it takes for its own runs.
struct Transcript {
  /// An event with the number of the line that reports it.
  struct Entry {
    let line: Int
    var event: TestEvent
  }

  /// The range of log lines of one invocation of a test runner, including what its tests printed.
  struct Run {
    var first: Int
    var last: Int
    /// Whether a banner or a summary has shown that the runner really wrote these lines.
    var isRecognised: Bool
    /// Whether the runner has printed its normal ending; otherwise it crashed or hung, and later lines are its own too.
    var isComplete: Bool = false
    /// Whether output before the run's first line may be from its tests, as under a test runner that prints no banner.
    var coversEarlierLines: Bool
    /// Whether output after the run's last line may be from its tests, as in failure reports that follow the summary.
    var coversLaterLines: Bool = false
  }

  private(set) var entries: [Entry] = []
  private(set) var runs: [Run] = []
  /// The names of packages, files and suites, keyed by the `scope` of their tests' IDs, which is mostly a line number.
  var suiteNames: SortedMap<Int, String> = SortedMap()
  /// The number of the line that is being read.
  private var line: Int = 0
  /// How the line that is being read reports a failure; nil if it reports none.
  private(set) var failureTiming: FailureTiming?

  /// Whether a run has begun and not ended.
  var isInRun: Bool { runs.last?.isComplete == false }
  /// Whether the current run has been recognised, so that only its own grammar applies.
  var isInRecognisedRun: Bool { isInRun && runs.last?.isRecognised == true }
  /// The first line after this runner's previous run.
  var lineAfterPreviousRun: Int { (runs.dropLast(isInRun ? 1 : 0).last?.last ?? 0) + 1 }

  /// Prepares for reading the line with that number.
  mutating func advance(to number: Int) {
    line = number
    failureTiming = nil
  }

  /// Records an event of the current line.
  mutating func emit(_ event: TestEvent) {
    entries.append(Entry(line: line, event: event))
    if case .failed(_, let timing) = event { failureTiming = timing }
    if isInRun { extendRun() }
  }

  /// Records an event of an earlier line.
  mutating func emit(_ event: TestEvent, at earlier: Int) {
    entries.append(Entry(line: earlier, event: event))
  }

  /// Notes that the current line reports a failure, for a runner that records the event only at the end of its run.
  mutating func noteFailure(_ timing: FailureTiming) { failureTiming = timing }

  /// The entries from a line on.
  func entries(since first: Int) -> ArraySlice<Entry> {
    entries[((entries.lastIndex { $0.line < first } ?? -1) + 1)...]
  }

  /// Takes back entries from a line on, which have turned out to be what a test printed.
  mutating func withdraw(since first: Int, where isPrinted: (Entry) -> Bool) {
    let recent: ArraySlice<Entry> = entries(since: first)
    let kept: [Entry] = recent.filter { !isPrinted($0) }
    guard kept.count < recent.count else { return }
    entries.replaceSubrange(recent.indices, with: kept)
  }

  /// Notes that an invocation of the test runner begins at the current line.
  ///
  /// A banner proves that the output is this runner's, and that no earlier line belongs to the invocation.
  mutating func beginRun(hasBanner: Bool) {
    if runs.last?.isRecognised == false { runs.removeLast() }
    runs.append(
      Run(first: line, last: line, isRecognised: hasBanner, coversEarlierLines: !hasBanner))
  }

  /// Records a range of lines already read as an invocation that is certainly this test runner's.
  ///
  /// It replaces the latest invocation if that was only suspected.
  mutating func claim(_ lines: ClosedRange<Int>, isComplete: Bool = true) {
    if runs.last?.isRecognised == false { runs.removeLast() }
    runs.append(
      Run(
        first: lines.lowerBound, last: lines.upperBound, isRecognised: true, isComplete: isComplete,
        coversEarlierLines: false))
  }

  /// Begins a run without a banner, unless one is going on.
  mutating func enterRun() { if !isInRun { beginRun(hasBanner: false) } }

  /// Notes that the current line proves the current run to be this runner's.
  mutating func recogniseRun() {
    enterRun()
    extendRun()
    runs[runs.count - 1].isRecognised = true
  }

  /// Notes that the current line ends an invocation of the test runner, and proves that the output was this runner's.
  mutating func endRun(coveringLaterLines: Bool = false) {
    recogniseRun()
    runs[runs.count - 1].isComplete = true
    runs[runs.count - 1].coversLaterLines = coveringLaterLines
  }

  /// Adds the current line to the latest run, even if that has ended.
  mutating func extendRun() { if !runs.isEmpty { runs[runs.count - 1].last = line } }

  /// Notes that the tests of the runner's latest invocation may have printed before its first recognised line.
  mutating func coverEarlierLines() {
    if !runs.isEmpty { runs[runs.count - 1].coversEarlierLines = true }
  }

  /// Goes on with the run that contains an earlier line, since what seemed to end it was printed by a test.
  mutating func resumeRun(containing earlier: Int) {
    while runs.count > 1, runs[runs.count - 1].first > earlier { runs.removeLast() }
    guard !runs.isEmpty else { return }
    runs[runs.count - 1].isComplete = false
    extendRun()
  }
}
