#if os(Linux)
import OrreryCapture
import OrreryLinux
import OrreryPlatform

/// Adds a line of the user's to the stalls of Ruby and Node.js, from the `LineNote`s of their hooks.
///
/// A stall gets the block that its thread runs, or else the test that its process is in. A thread may be stalled
/// before its block begins, and an event loop is late before its timer fires, so a later note can still improve that.
struct StallLines {
  /// A recorded stall by its index, with its place as it is without a line.
  private typealias Entry = (index: Int, place: @Sendable () -> String)

  private struct Course {
    var test: String?
    var block: String?
    /// How often the thread had waited when its block ended; nil inside a block.
    ///
    /// Until its next wait it is still finishing that block, and after it, it can only begin another.
    var waitsAtEnd: Int? = -1
    /// The stalls that have delayed the thread's next block.
    var early: [Entry] = []
    /// The stall at the end of a wait, which has delayed a timer if that fires before the next wait.
    var late: (stall: Entry, waits: Int)?
  }

  /// By the numbers of the threads.
  private var courses: [Int: Course] = [:]

  mutating func read(_ note: LineNote, by thread: TracedThread, in kernel: SimulatedKernel) {
    guard let capture = kernel.host?.capture else { return }
    var course: Course = courses[thread.number] ?? Course()
    let noteBlock = { (stalls: [Entry]) in
      for stall in stalls { Self.add("before the block", at: note.place, to: stall, in: capture) }
    }
    switch note.kind {
    case .test: course.test = note.place
    case .blockEnd: course.waitsAtEnd = thread.waits
    case .block:
      noteBlock(course.early)
      (course.block, course.waitsAtEnd, course.early) = (note.place, nil, [])
    case .watch:
      for other in Self.siblings(of: thread, in: kernel) {
        courses[other.number] = Course(waitsAtEnd: nil)
      }
      return
    case .unbegun:
      for other in Self.siblings(of: thread, in: kernel) {
        noteBlock(courses[other.number]?.early ?? [])
      }
    case .timer:
      if let (stall, waits) = course.late.take(), waits == thread.waits {
        Self.add("before the timer", at: note.place, to: stall, in: capture)
      }
    }
    courses[thread.number] = course
  }

  /// Adds what is known to the stall that has just been recorded.
  mutating func noteStall(of thread: TracedThread, in kernel: SimulatedKernel) {
    guard !courses.isEmpty, let capture = kernel.host?.capture, let last = capture.stalls.last
    else { return }
    let stall: Entry = (capture.stalls.count - 1, last.place)
    let course: Course = courses[thread.number] ?? Course()
    let isInBlock: Bool = course.waitsAtEnd ?? thread.waits == thread.waits
    if isInBlock, course.test == nil, let block = course.block {
      return Self.add("in the block", at: block, to: stall, in: capture)
    }
    // If tests run in parallel, a thread that runs none could belong to any.
    let tests: [String] = Self.siblings(of: thread, in: kernel)
      .compactMap { courses[$0.number]?.test }
    let test: String? = course.test ?? (tests.count == 1 ? tests[0] : nil)
    Self.add("in the test", at: test, to: stall, in: capture)
    if !isInBlock { courses[thread.number, default: course].early.append(stall) }
    if thread.call?.hasWaited == true {
      courses[thread.number, default: course].late = (stall, thread.waits)
    }
  }

  private static func siblings(of thread: TracedThread, in kernel: SimulatedKernel)
    -> [TracedThread]
  {
    kernel.table.threads.filter { $0.process === thread.process }
  }

  private static func add(
    _ words: String, at line: String?, to stall: Entry, in capture: RunCapture
  ) {
    guard let line else { return }
    capture.stalls[stall.index].place = { "\(stall.place()) (\(words) at \(line))" }
  }
}

extension SimulatedKernel {
  private static let writeCall: Int? = CallNumbers.byName["write"]

  /// Takes the `LineNote` that a thread is about to write, and returns its length; nil at any other call.
  func takeLineNote(of thread: TracedThread) -> Int? {
    let registers: Registers = thread.registers
    guard registers.call == Self.writeCall, 1...RunnerSupport.longestText ~= registers[2],
      (file(Int32(truncatingIfNeeded: registers[0]), of: thread.process) as? OutputFile)?
        .isOfAssertions == true,
      let bytes: [UInt8] = thread.read(registers[2], at: Pointer(registers[1])),
      let note = LineNote(bytes)
    else { return nil }
    stalls?.lines.read(note, by: thread, in: self)
    return bytes.count
  }
}
#endif
