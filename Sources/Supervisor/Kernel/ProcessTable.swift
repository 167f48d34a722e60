#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// The processes and threads of a program, and their virtual IDs.
///
/// Virtual IDs lie beyond all real ones, and every call takes both kinds: libc keeps real thread IDs in
/// memory, where the kernel needs them for robust futexes.
final class ProcessTable {
  /// The first process, which leads the process group of all.
  let group: pid_t
  /// False if they stop at every call instead; see `HandOver`.
  let hasFilter: Bool
  /// Every thread that has not ended, in the order of creation.
  private(set) var threads: [TracedThread] = []
  /// The first process, and every other that lives or that its parent may still wait for.
  private(set) var processes: [TracedProcess] = []
  /// The latest virtual IDs.
  private var processCount: pid_t
  private var threadCount: pid_t

  init(group: pid_t, hasFilter: Bool, randomness: ProgramRandomness) {
    (self.group, self.hasFilter) = (group, hasFilter)
    processCount =
      TracedProcess.leastVirtualIdentifier
      + pid_t(randomness.draw(.processIdentifier).below(1_000_000))
    threadCount = processCount + 2_000_000
  }

  func thread(named identifier: pid_t) -> TracedThread? {
    threads.first { $0.identifier == identifier || $0.virtualIdentifier == identifier }
  }

  func hasSiblings(_ thread: TracedThread) -> Bool {
    threads.contains { $0.process === thread.process && $0 !== thread }
  }

  func realIdentifier(of identifier: pid_t) -> pid_t {
    thread(named: identifier)?.identifier
      ?? processes.first { $0.virtualIdentifier == identifier }?.identifier ?? identifier
  }

  func virtualIdentifier(ofProcess identifier: pid_t) -> pid_t {
    processes.last { $0.identifier == identifier }?.virtualIdentifier ?? identifier
  }

  /// Adds a process; returns its thread.
  func addProcess(_ identifier: pid_t, parent: TracedProcess?) -> TracedThread {
    processCount += 1
    let process = TracedProcess(
      identifier, virtual: processCount, parent: parent, hasFilter: hasFilter)
    processes.append(process)
    return add(TracedThread(identifier, of: process))
  }

  func addThread(_ identifier: pid_t, to process: TracedProcess) -> TracedThread {
    threadCount += 1
    return add(TracedThread(identifier, virtual: threadCount, of: process))
  }

  /// After exec a process has one thread, whichever made the call.
  func replaceThreads(of process: TracedProcess) -> TracedThread {
    for thread in threads where thread.process === process { thread.isRunnable = false }
    threads.removeAll { $0.process === process }
    return add(TracedThread(process.identifier, of: process))
  }

  private func add(_ thread: TracedThread) -> TracedThread {
    threads.append(thread)
    return thread
  }

  /// Removes the thread with a real ID, if there is one.
  func removeThread(_ identifier: pid_t) -> TracedThread? {
    guard let place = threads.firstIndex(where: { $0.identifier == identifier }) else { return nil }
    threads[place].isRunnable = false
    return threads.remove(at: place)
  }

  /// Forgets the processes that their parents have reaped, other than one.
  func forgetReaped(besides kept: TracedProcess) {
    processes.removeAll { $0.hasEnded && $0 !== kept && kill($0.identifier, 0) != 0 }
  }

  func removeAll() {
    // Sockets close in an order of our choice, not in that in which their owners are released.
    for process in processes { process.files.close { _ in true } }
    (threads, processes) = ([], [])
  }
}
#endif
