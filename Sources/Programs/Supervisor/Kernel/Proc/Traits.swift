#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The properties of a thread that only `/proc` and the calls about scheduling report.
struct ThreadTraits {
  /// When the thread began, by the monotonic clock; nil for the first thread of a program.
  var start: RawInstant?
  var processorTime: RawDuration = 0
  /// The thread's affinity mask, which may have bits for processors that the node lacks.
  var affinity: UInt64 = .max
  var niceness: Int = 0
  /// The name that was written to the thread's `comm`, and its real name then; the given one holds until the real one
  /// changes.
  var name: (given: [UInt8], real: [UInt8])?
}

/// The properties of a process that a fork inherits, most of which only `/proc` reports.
struct ProcessTraits {
  var start: RawInstant?
  var processorTime: RawDuration = 0
  var outOfMemoryAdjustment: Int = 0
  var coreDumpFilter: Int = 0x33
  /// The user who has logged in; the greatest value stands for none.
  var loginUser: uid_t = .max
  /// The number of the command beside the server that the process is or descends from; nil for the server's own
  /// processes.
  var command: Int?
  /// How many descriptors the process may have while a `DescriptorLimit` is in effect.
  var mostDescriptors: Int = 0
  /// The memory figures that `/proc/PID/stat` last reported for the process.
  var memory: MemoryMap.Totals?
  var largeMappings: LargeMappings?
  /// Why no snapshot can be taken while this process lives, if so; see `UnrestoredState`.
  var snapshotObstacle: String?
}

extension TracedThread {
  /// Copies to this new thread, and to its process if that is new too, the traits of the thread that created it.
  func inheritTraits(from parent: TracedThread, at now: RawInstant) {
    traits = parent.traits
    (traits.start, traits.processorTime) = (now, 0)
    guard process !== parent.process else { return }
    process.traits = parent.process.traits
    (process.traits.start, process.traits.processorTime) = (now, 0)
  }

  /// Copies the traits that survive exec from the thread that called exec.
  func keepTraits(of caller: TracedThread) {
    traits = caller.traits
    (traits.start, traits.name) = (process.traits.start, nil)
  }

  /// The thread's name in the real kernel, from its `comm` file.
  var realName: [UInt8] { ProcessFile("comm", of: identifier).bytes.dropLast() }

  /// The name that was written to the thread's simulated `comm` file, unless the thread has renamed itself since.
  var givenName: [UInt8]? { traits.name.flatMap { $0.real == realName ? $0.given : nil } }
}
#endif
