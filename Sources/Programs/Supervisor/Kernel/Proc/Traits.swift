#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// What only `/proc` and the calls about processors tell of a thread.
struct ThreadTraits {
  /// When it began, by the monotonic clock; nil for the first thread of a program.
  var start: RawInstant?
  var processorTime: RawDuration = 0
  /// A bit for each processor that it may run on, if the node has that.
  var affinity: UInt64 = .max
  var niceness: Int = 0
  /// What was written to its `comm`, which holds until the real name changes.
  var name: (given: [UInt8], real: [UInt8])?
}

/// The same of a process.
struct ProcessTraits {
  var start: RawInstant?
  var processorTime: RawDuration = 0
  var outOfMemoryAdjustment: Int = 0
  var coreDumpFilter: Int = 0x33
  /// The user who has logged in; the greatest value stands for none.
  var loginUser: uid_t = .max
  /// The number of the command that it is, or descends from; nil for the processes of the program itself.
  var command: Int?
  /// How many descriptors it may have while a `DescriptorLimit` is in effect.
  var mostDescriptors: Int = 0
  /// What its `stat` last told of its memory.
  var memory: MemoryMap.Totals?
  var largeMappings: LargeMappings?
  /// Why it cannot be frozen; see `UnrestoredState`.
  var snapshotObstacle: String?
}

extension TracedThread {
  /// Takes what a new thread or process has from the thread that made it.
  func inheritTraits(from parent: TracedThread, at now: RawInstant) {
    traits = parent.traits
    (traits.start, traits.processorTime) = (now, 0)
    guard process !== parent.process else { return }
    process.traits = parent.process.traits
    (process.traits.start, process.traits.processorTime) = (now, 0)
  }

  /// Takes what outlasts exec from the thread that called it.
  func keepTraits(of caller: TracedThread) {
    traits = caller.traits
    (traits.start, traits.name) = (process.traits.start, nil)
  }

  /// What the real kernel calls it.
  var realName: [UInt8] { ProcessFile("comm", of: identifier).bytes.dropLast() }

  /// The name that another thread has given it, if that still holds.
  var givenName: [UInt8]? { traits.name.flatMap { $0.real == realName ? $0.given : nil } }
}
#endif
