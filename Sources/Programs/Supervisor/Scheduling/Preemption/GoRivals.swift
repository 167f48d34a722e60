#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Tells whether the present test of a Go test program has a rival: a goroutine, timer or process of the application.
///
/// Goroutines take turns without any system call, and Go's runtime and the package `testing` always have some of their
/// own. So a few functions get a breakpoint, which shows where the application starts a rival, and which stands only
/// until it has. Goroutines that outlive their test are found in the runtime's records when the next one begins. Go
/// never frees such a record, so it is enough to see each one being made.
///
/// A hit uses no virtual time and no random number.
struct GoRivals {
  /// The functions that give their caller a rival.
  private static let starterNames: Set<String> = [
    "runtime.newproc", "time.AfterFunc", "time.NewTimer", "time.NewTicker", "os.StartProcess",
    "testing.(*T).Parallel",
  ]
  /// The folders of the standard library whose goroutines and timers are no rivals.
  private static let harness: [Substring?] = ["runtime", "testing"]
  /// The most records that are kept, since each costs a hit; a program with more is taken to have leaked some.
  private static let mostRecords: Int = 256
  /// How many bytes a goroutine's status lies before its preemption flag in Go's `g` struct.
  private static let statusDistance: Int = 33
  /// Go's `_Gidle` and `_Gdead`.
  private static let unusedStatuses: [UInt8] = [0, 6]
  /// The number of words after that flag among which the first address of a function is `startpc`.
  private static let wordsToStart: Int = 24

  /// Whether the present test has had a rival; before the first test, whether the program has.
  private(set) var arePresent: Bool = false

  private let table: FunctionTable
  private let shift: Int
  private let preemptionField: Int
  /// The function that is given each new record.
  private let recorder: CodeFunction
  private let starters: [CodeFunction]
  /// The starters whose breakpoints have been removed.
  private var lifted: [CodeFunction] = []
  /// The addresses of the records of all goroutines, living or not.
  private var records: [Int] = []

  /// Sets the breakpoints in a program that has just been loaded; nil unless it holds Go's tests and can be read.
  init?(in code: LoadedCode, of thread: TracedThread) {
    guard let field = code.sites?.preemptionField,
      code.table.functions.contains(where: { $0.name == "testing.tRunner" }),
      let recorder = code.table.functions.first(where: { $0.name == "runtime.allgadd" })
    else { return nil }
    (table, shift, preemptionField, self.recorder) = (code.table, code.shift, field, recorder)
    starters = table.functions.filter { $0.package == nil && Self.starterNames.contains($0.name) }
    for function in starters + [recorder] { code.plant(at: function, in: thread) }
  }

  /// Handles a hit of any breakpoint; returns whether it is one of these, and has to stay.
  mutating func hit(_ function: CodeFunction, by thread: TracedThread) -> Bool {
    if function.offset == recorder.offset { return noteRecord(by: thread) }
    guard starters.contains(where: { $0.offset == function.offset }),
      !lifted.contains(where: { $0.offset == function.offset })
    else { return false }
    let caller: Int? = thread.registers.returnAddress { thread.read(Pointer($0)) }
    if !Self.isOfHarness(caller.flatMap { table.goFunction(around: $0 - shift) }) {
      arePresent = true
    }
    if arePresent { lifted.append(function) }
    return !arePresent
  }

  /// Looks for rivals anew as a thread announces a test; returns the functions that need their breakpoints back.
  mutating func beginTest(by thread: TracedThread, isParallel: Bool) -> [CodeFunction] {
    arePresent =
      isParallel || records.isEmpty || records.count >= Self.mostRecords
      || records.contains { isRival(at: $0, in: thread) }
    return arePresent ? [] : exchange(&lifted, with: [])
  }

  /// Go passes the record in the first register since version 1.17, and on the stack before.
  ///
  /// `Actor` explains its fields.
  private mutating func noteRecord(by thread: TracedThread) -> Bool {
    let onStack: Int? = thread.read(Pointer(thread.registers.stack + 8))
    for case let record? in [thread.registers.general.first, onStack] {
      guard let words: [Int] = thread.read(4, at: Pointer(record)), words[3] == -1,
        words[0] < words[1]
      else { continue }
      records.append(record)
      break
    }
    return records.count < Self.mostRecords
  }

  private func isRival(at record: Int, in thread: TracedThread) -> Bool {
    let flag: Int = record + preemptionField
    guard let status: UInt8 = thread.read(Pointer(flag - Self.statusDistance)) else { return true }
    guard !Self.unusedStatuses.contains(status) else { return false }
    let words: [Int] = thread.read(Self.wordsToStart, at: Pointer(flag & ~7)) ?? []
    return !Self.isOfHarness(words.lazy.compactMap { table.byOffset[$0 &- shift] }.first)
  }

  /// The runtime gives some of its functions the names of other packages, so their files decide.
  private static func isOfHarness(_ function: CodeFunction?) -> Bool {
    guard let function, function.package == nil else { return false }
    return harness.contains(function.source.split(separator: "/").dropLast().last)
  }
}
#endif
