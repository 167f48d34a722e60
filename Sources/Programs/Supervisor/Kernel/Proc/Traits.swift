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
  /// The name that was written to the thread's simulated `comm` file, and the thread's real name at that moment.
  ///
  /// The written name applies until the real one changes.
  var name: (given: [UInt8], real: [UInt8])?
}

/// The properties of a process that a fork inherits, most of which only `/proc` reports.
struct ProcessTraits {
  var start: RawInstant?
  var processorTime: RawDuration = 0
  var outOfMemoryAdjustment: Int = 0
  var coreDumpFilter: Int = 0x33
  /// The login user ID that `/proc/PID/loginuid` shows; the greatest value means that it is not set.
  var loginUser: uid_t = .max
  /// The number of the auxiliary command, run on the server's node, to which the process belongs or from which it
  /// descends.
  ///
  /// It is nil for the server's own processes.
  var command: Int?
  /// How many descriptors the process may have open while the fault of descriptor exhaustion, `DescriptorLimit`, is
  /// active.
  var mostDescriptors: Int = 0
  /// The memory figures that `/proc/PID/stat` last reported for the process.
  var memory: MemoryMap.Totals?
  var largeMappings: LargeMappings?
  /// Whether the process runs a compiler or a launcher, whose threads are never stalled.
  var isTool: Bool = false
  /// Why no snapshot can be taken while this process lives, or nil if it prevents none; see `UnrestoredState`.
  var snapshotObstacle: String?
}

extension TracedThread {
  /// Initializes this new thread's traits from the thread that created it, and those of its process if that is new too.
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
