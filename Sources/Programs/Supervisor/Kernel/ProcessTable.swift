#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// The processes and threads of a program, with the deterministic (virtual) IDs that it sees instead of the real ones.
///
/// Virtual IDs lie above all real ones, and every system call accepts both kinds: libc keeps real thread IDs in memory,
/// where the kernel needs them for robust futexes.
final class ProcessTable {
  /// The size of the range from which the first virtual process ID is picked at random, so that nodes and restarts
  /// differ.
  private static let firstIdentifierSpread: UInt64 = 1_000_000
  /// How far virtual thread IDs lie above virtual process IDs; both stay below the `pid_max` that nodes see.
  private static let threadIdentifierGap: pid_t = 2_000_000

  /// The real ID of the first process, which leads the real process group of the whole program.
  var group: pid_t
  /// Whether the processes run under the seccomp filter that selects the system calls to intercept.
  ///
  /// Without it they stop at every call, which lets the supervisor detach and leave them to a debugger.
  let hasFilter: Bool
  private let hasProcessOne: Bool
  /// Every thread that has not ended, in the order of creation.
  private(set) var threads: [TracedThread] = []
  /// The program's first process, and every other one that is alive or that its parent may still wait for.
  private(set) var processes: [TracedProcess] = []
  /// How many threads the program has started so far, including those that have ended.
  private(set) var births: Int = 0
  private let inFlight: FilesInFlight = FilesInFlight()
  /// The virtual ID that the newest process was given.
  private var processCount: pid_t
  private var threadCount: pid_t

  init(group: pid_t, hasFilter: Bool, hasProcessOne: Bool, randomness: ProgramRandomness) {
    (self.group, self.hasFilter, self.hasProcessOne) = (group, hasFilter, hasProcessOne)
    processCount =
      TracedProcess.leastVirtualIdentifier
      + pid_t(randomness.draw(.processIdentifier).below(Self.firstIdentifierSpread))
    threadCount = processCount + Self.threadIdentifierGap
  }

  func thread(named identifier: pid_t) -> TracedThread? {
    threads.first {
      $0.identifier == identifier || $0.virtualIdentifier == identifier
        || $0.originalIdentifier == identifier
    }
  }

  /// One living thread of each process, through which the real `/proc` shows the process's memory and descriptors.
  var oneThreadOfEachProcess: [TracedThread] {
    processes.compactMap { process in threads.first { $0.process === process } }
  }

  /// Whether a timer or any thread other than `thread` could still act, given time or input.
  func mayAct(besides thread: TracedThread) -> Bool {
    processes.contains {
      !$0.hasEnded && ($0.timers.deadline != .never || $0.timers.countsProcessorTime)
    }
      || threads.contains { other in
        let awaitsInput: Bool =
          other.wait == .change && !["wait4", "waitid"].contains(other.call?.row.name)
        let hasDeadline: Bool = other.call?.deadline ?? other.preemption.deadline != nil
        return other !== thread && (other.isRunnable || hasDeadline || awaitsInput)
      }
  }

  func hasSiblings(_ thread: TracedThread) -> Bool {
    threads.contains { $0.process === thread.process && $0 !== thread }
  }

  func realIdentifier(of identifier: pid_t) -> pid_t {
    thread(named: identifier)?.identifier
      ?? processes.first { $0.virtualIdentifier == identifier }?.identifier ?? identifier
  }

  /// Translates a process ID into the real ID that its parent has to wait for, which differs after a snapshot was
  /// restored.
  func childIdentifier(of identifier: pid_t) -> pid_t {
    let real: pid_t = realIdentifier(of: identifier)
    return processes.last { $0.identifier == real }?.childIdentifier ?? real
  }

  func virtualIdentifier(ofProcess identifier: pid_t) -> pid_t {
    processes.last { $0.identifier == identifier || $0.childIdentifier == identifier }?
      .virtualIdentifier ?? identifier
  }

  /// Translates a real process ID into the virtual one that programs see, or into 0 for a process of another node.
  func visibleIdentifier(ofProcess identifier: pid_t) -> pid_t {
    let known: pid_t = virtualIdentifier(ofProcess: identifier)
    return identifier > 0 && known == identifier ? 0 : known
  }

  /// The virtual ID that `getppid` returns for a process.
  ///
  /// In a container, it is 0 for a process that was started from outside.
  func parentIdentifier(of process: TracedProcess) -> pid_t {
    guard let parent = process.parent else { return hasProcessOne ? 0 : 1 }
    return parent.hasEnded ? 1 : parent.virtualIdentifier
  }

  /// Adds the process with a real ID, and returns its main thread.
  func addProcess(_ identifier: pid_t, parent: TracedProcess?) -> TracedThread {
    assert(parent == nil || births > 0, "the first process has no parent")
    processCount += 1
    let process = TracedProcess(
      identifier, virtual: hasProcessOne && births == 0 ? 1 : processCount, parent: parent,
      files: parent?.files.unshared() ?? DescriptorTable(inFlight: inFlight), hasFilter: hasFilter)
    processes.append(process)
    return add(TracedThread(identifier, of: process))
  }

  /// Adds the thread or the process that a process has cloned.
  func addChild(_ identifier: pid_t, of maker: TracedProcess, by request: CloneRequest)
    -> TracedThread
  {
    if request.shares(.thread) {
      threadCount += 1
      return add(TracedThread(identifier, virtual: threadCount, of: maker))
    }
    let child: TracedThread = addProcess(identifier, parent: maker)
    child.process.exitSignal = request.shares(.parent) ? maker.exitSignal : request.exitSignal
    if request.shares(.parent) { child.process.parent = maker.parent ?? maker }
    // The child of `vfork` has its own memory before its parent runs again.
    if !request.shares(.untilExec),
      [.memory, .workingDirectory, .descriptors].contains(where: request.shares)
    {
      maker.traits.snapshotObstacle =
        "two processes share their memory, descriptors or working directory"
    }
    if request.shares(.descriptors) { child.process.files = maker.files }
    return child
  }

  /// Replaces all threads of a process that has called exec by a single new one, and returns that.
  func replaceThreads(of process: TracedProcess) -> TracedThread {
    for thread in threads where thread.process === process { thread.end() }
    let number: Int? = threads.first { $0.process === process }?.number
    threads.removeAll { $0.process === process }
    process.exitSignal = SIGCHLD
    return add(TracedThread(process.identifier, of: process), as: number)
  }

  private func add(_ thread: TracedThread, as number: Int? = nil) -> TracedThread {
    if number == nil { births += 1 }
    thread.number = number ?? births
    assert((1...births).contains(thread.number), "threads are numbered in the order of birth")
    assert(
      !threads.contains { $0.number == thread.number }, "no two living threads have one number")
    threads.append(thread)
    return thread
  }

  /// Removes the thread with a real ID, if there is one.
  func removeThread(_ identifier: pid_t) -> TracedThread? {
    guard let index = threads.firstIndex(where: { $0.identifier == identifier }) else { return nil }
    threads[index].end()
    return threads.remove(at: index)
  }

  /// Whether a process is alive, or is a zombie that its parent has yet to reap.
  ///
  /// An orphan is gone as soon as it ends: the real machine's init reaps it, at a time that we do not control.
  func exists(_ process: TracedProcess) -> Bool {
    !process.hasEnded || process.parent?.hasEnded == false && !process.isReaped
  }

  /// Marks the ended processes that the real kernel has reaped.
  ///
  /// Call it right after a process has ended or been waited for, before the machine can use its ID again.
  func noteReaping() {
    for process in processes where process.hasEnded && !process.isReaped && !process.isAdopted {
      process.isReaped = kill(process.childIdentifier, 0) != 0
    }
  }

  /// The living or unreaped process with a real or virtual ID, which may be that of one of its threads.
  func existingProcess(named identifier: pid_t) -> TracedProcess? {
    thread(named: identifier)?.process
      ?? processes.first {
        [$0.identifier, $0.childIdentifier, $0.virtualIdentifier].contains(identifier) && exists($0)
      }
  }

  func members(ofGroup group: Int) -> [TracedProcess] {
    processes.filter { $0.group == group && exists($0) }
  }

  /// Reparents the children of an ended process, and returns the subreaper that has adopted them, if any.
  ///
  /// A container's process 1 adopts the remaining orphans only in this table, not in the real kernel, since a real
  /// subreaper could not be restored from a snapshot.
  func rehome(childrenOf process: TracedProcess) -> TracedProcess? {
    assert(process.hasEnded, "only the children of an ended process are orphans")
    var adopter: TracedProcess?
    for child in processes where child.parent === process {
      let parent: pid_t? = ProcessFile("status", of: child.identifier).identifier(named: "PPid")
      guard let found = processes.first(where: { $0.identifier == parent && !$0.hasEnded }) else {
        guard let first = processes.first, first.isProcessOne, !child.isReaped,
          child.traits.command == nil
        else { continue }
        (child.parent, child.isAdopted, child.exitSignal) = (first, true, SIGCHLD)
        if child.hasEnded { child.forgetRealZombie() }
        continue
      }
      (child.parent, adopter) = (found, found)
      child.exitSignal = SIGCHLD
    }
    return adopter
  }

  /// Removes the processes that have been reaped from the table, except `kept`.
  func forgetReaped(besides kept: TracedProcess) {
    noteReaping()
    processes = processes.filter { $0 === kept || exists($0) }
  }

  func removeAll() {
    // Sockets close in an order of our choice, not in that in which their owners are released.
    for process in processes { process.files.close { _ in true } }
    for thread in threads { thread.end() }
    (threads, processes) = ([], [])
  }
}

extension ProcessFile {
  /// Parses the real process ID in the field `name`, such as `PPid`, of a `status` or `fdinfo` file.
  func identifier(named name: String) -> pid_t? {
    text.split(separator: "\n").first { $0.hasPrefix(name + ":") }
      .flatMap { $0.split(separator: "\t").last }.flatMap { pid_t($0) }
  }
}
#endif
