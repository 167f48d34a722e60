/// What a process and its descendants are doing at one moment.
package struct ProcessActivity: Sendable {
  /// That of the busiest thread.
  package enum State: Comparable, Sendable {
    case asleep
    case waitingForDisk
    /// It runs, or waits for a processor.
    case runnable
    /// A signal or a debugger has stopped the process itself.
    case stopped
  }

  /// The processor time that they have got, with that of the children that they have waited for.
  package private(set) var processorSeconds: Double
  package private(set) var state: State

  package init(processorSeconds: Double, state: State) {
    (self.processorSeconds, self.state) = (processorSeconds, state)
  }

  #if canImport(Darwin)
    /// Nil: only Linux is asked.
    package init?(of process: pid_t) { return nil }
  #else
    /// Nil if the system does not tell; the calling thread does not count for the state.
    package init?(of process: pid_t) {
      // In a PID namespace with the outer /proc, only `self` leads to this process.
      let name: String = process == getpid() ? "self" : "\(process)"
      guard let first = Self.reading(name) else { return nil }
      // Threads are read one by one, and one that was read as asleep may have been woken by a later one.
      self = first.state == .asleep ? Self.reading(name) ?? first : first
    }

    private static func reading(_ root: String) -> ProcessActivity? {
      guard let rootState = fields(of: root)?.first else { return nil }
      let isStopped: Bool = rootState == "T" || rootState == "t"
      var activity: ProcessActivity = ProcessActivity(
        processorSeconds: 0, state: isStopped ? .stopped : .asleep)
      let caller: Substring? = words(in: "thread-self/stat").first
      var pending: [String] = [root]
      while let process = pending.popLast() {
        // The time in user and in kernel mode, and the same of its children.
        let ticks: [Double] = (fields(of: process) ?? []).dropFirst(11).prefix(4).compactMap {
          Double($0)
        }
        activity.processorSeconds += ticks.reduce(0, +) / Double(sysconf(Int32(_SC_CLK_TCK)))
        for thread in threads(of: process) {
          pending += words(in: "\(process)/task/\(thread)/children").map(String.init)
          guard activity.state < .runnable, thread[...] != caller else { continue }
          let letter: Substring? = fields(of: "\(process)/task/\(thread)")?.first
          activity.state = max(
            activity.state, letter == "R" ? .runnable : letter == "D" ? .waitingForDisk : .asleep)
        }
      }
      return activity
    }

    /// The fields of a `stat` file from the state on; the name before it may hold blanks and parentheses.
    private static func fields(of task: String) -> [Substring]? {
      let all: [Substring] = words(in: task + "/stat")
      return all.lastIndex { $0.last == ")" }.map { Array(all[($0 + 1)...]) }
    }

    private static func words(in path: String) -> [Substring] {
      let file: Descriptor = Descriptor(owning: open("/proc/" + path, O_RDONLY | O_CLOEXEC))
      let bytes: [UInt8] = [UInt8](unsafeUninitializedCapacity: 4_096) { buffer, count in
        count = max(0, read(file.number, buffer.baseAddress, buffer.count))
      }
      return String(decoding: bytes, as: UTF8.self).split(separator: " ")
    }

    private static func threads(of process: String) -> [String] {
      (try? FileManager.default.contentsOfDirectory(atPath: "/proc/\(process)/task")) ?? []
    }
  #endif
}
