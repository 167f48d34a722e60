#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// An interpreter or virtual machine, such as CPython, whose application has no machine code in which to set
/// breakpoints.
struct ManagedRuntime {
  private static let names: [Substring: String] = [
    "python": "CPython", "libpython": "CPython", "java": "the JVM", "libjvm": "the JVM",
    "ruby": "Ruby",
    "node": "Node.js", "beam": "Erlang", "libcoreclr": ".NET", "perl": "Perl", "php": "PHP",
  ]

  let name: String

  /// Recognizes a runtime by the name of its executable or library without the version, such as `libpython`.
  init?(ofFile stem: Substring) {
    guard let name = Self.names[stem] else { return nil }
    self.name = name
  }

  var hasHooks: Bool { ["CPython", "the JVM"].contains(name) }
  var isNode: Bool { name == "Node.js" }
}

extension TracedProcess {
  var runtime: ManagedRuntime? { code.lazy.compactMap(\.table.runtime).first }
}

/// Receives the reports of the hooks that Orrery loads into CPython and the JVM in order to delay threads in
/// application code.
///
/// A hook reports that a thread has reached a point where it may be delayed by calling `access` on
/// `/orrery/site/FUNCTION|FILE|LINE`. With `/orrery/site/busy` it reports that Python has computed for a while.
/// That has to take virtual time, or a thread that polls a flag would keep the others from ever setting it.
extension SimulatedKernel {
  private static let siteFolder: [UInt8] = Array("/orrery/site/".utf8)
  /// About what the computing between two reports of `busy` takes natively.
  private static let busyTime: Nanoseconds = .milliseconds(3)
  /// The system call that libc makes for `access`, and which of its arguments is the path.
  private static let access: (name: String, path: Int) =
    CallNumbers.hasOldCalls ? ("access", 0) : ("faccessat", 1)

  /// Handles the fake `access` call by which Orrery's hook in CPython or the JVM offers to delay a thread; returns true
  /// if the thread is then delayed.
  ///
  /// It returns false for any other system call.
  func stallsAtHook(_ thread: TracedThread) -> Bool {
    guard let stalls, host?.plan.breakpoints.preempts == true,
      thread.call?.row.name == Self.access.name,
      let path = thread.text(at: Pointer(thread.registers[Self.access.path])),
      path.starts(with: Self.siteFolder)
    else { return false }
    thread.call?.result = -Int(ENOENT)
    let parts: [String] = path.dropFirst(Self.siteFolder.count).split(separator: UInt8(ascii: "|"))
      .map { String(decoding: $0, as: UTF8.self) }
    guard let function = parts.first else {
      noteRuntime(of: thread, isPreempted: true)
      return false
    }
    if parts == ["busy"] {
      guard table.mayAct(besides: thread) else { return false }
      thread.call?.result = 0
      // A stall of another thread is Orrery's own, and polling through it would only cost real time.
      let stalled: ProgramInstant? = table.threads.compactMap(\.preemption.deadline).filter {
        $0 > clock.now
      }.min()
      thread.stall(until: max(clock.now + Self.busyTime, stalled ?? clock.now))
      return true
    }
    let site: Site = Site(kind: .store, key: Digest(of: path).value, function: function) {
      parts.dropFirst().prefix(2).joined(separator: ":")
    }
    guard table.mayAct(besides: thread),
      let length = stalls.stall(of: Actor(thread), at: site, isManaged: true, in: self)
    else { return false }
    thread.stall(until: clock.now + length)
    return true
  }

  /// Notes in the simulated machine's output that a runtime such as CPython has started a thread or, with
  /// `isPreempted`, that Orrery's hook for delaying its threads has loaded.
  func noteRuntime(of thread: TracedThread, isPreempted: Bool) {
    guard breakpoints?.preempts == true, thread.process.traits.command == nil,
      let runtime = thread.process.runtime
    else { return }
    streams.step.runtimes.append((runtime.name, isPreempted))
  }
}
#endif
