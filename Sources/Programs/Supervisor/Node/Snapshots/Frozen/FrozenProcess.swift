#if os(Linux)
import CSupervisor
import OrreryLinux
import OrreryPlatform

/// A process of a snapshot, which never runs again; each run from the snapshot gets a fork of it.
///
/// It closes its descriptors, so that it holds no lock and no end of a pipe. It keeps its IDs reserved, which its forks
/// still have in their memory.
final class FrozenProcess {
  /// The `prctl` options `PR_SET_PDEATHSIG`, `PR_GET_PDEATHSIG` and `PR_GET_CHILD_SUBREAPER`.
  private static let (setDeathSignal, getDeathSignal, getSubreaper): (Int, Int, Int) = (1, 2, 37)

  let process: TracedProcess
  /// Executes system calls in the frozen process, or after `adopt` in its fork.
  private(set) var inject: Injector
  let kernel: SimulatedKernel
  private let directory: (path: String, inode: Inode?)
  private var memory: FrozenMemory
  private var threads: [FrozenThread] = []
  private var deathSignal: Int32 = 0

  var attachments: [FrozenMemory.Attachment] { memory.attachments }

  /// Checks that a process can be frozen for a snapshot and reads its state, without changing the process yet.
  ///
  /// `seen` collects the paths of privately mapped files, so that each is recorded for only one process.
  init(_ process: TracedProcess, of kernel: SimulatedKernel, besides seen: inout Set<String>)
    throws(SnapshotObstacle)
  {
    let threads: [TracedThread] = kernel.table.threads.filter { $0.process === process }
    guard let base = process.lastCall, threads.allSatisfy(\.isAtRest)
    else {
      throw SnapshotObstacle("a thread is in the middle of a fork or an exec")
    }
    try SnapshotObstacle.unless(
      !threads.contains(where: \.ownsRobustMutex), "a thread owns a robust mutex")
    (self.process, self.kernel) = (process, kernel)
    inject = Injector(thread: TracedThread(process.identifier, of: process), base: base)
    let path: String = kernel.view.whole("", for: inject.thread)
    directory = (path, kernel.view.open(path)?.status.inode)
    memory = try FrozenMemory(of: process, in: kernel.view, besides: &seen)
  }

  func freeze(within budget: inout SnapshotBudget) throws(SnapshotObstacle) {
    threads = kernel.table.threads.filter { $0.process === process }.map(FrozenThread.init)
    inject.scratch = try inject(
      .map, 0, Injector.scratchSize, Int(PROT_READ | PROT_WRITE), Int(MAP_PRIVATE | MAP_ANONYMOUS),
      -1)
    for index in threads.indices { try threads[index].question(by: inject) }
    try inject(.control, Self.getDeathSignal, inject.scratch)
    try inject(.control, Self.getSubreaper, inject.scratch + 4)
    let settings: [Int32] = try inject.results(2)
    try SnapshotObstacle.unless(settings[1] == 0, "a process is a subreaper")
    deathSignal = process.proxy?.deathSignal ?? settings[0]
    try memory.freeze(by: inject, within: &budget)
  }

  /// Reaps the forks from earlier runs, which stay zombies of the frozen process until then.
  func reapForks() {
    while (try? inject(.wait, -1, 0, Int(WNOHANG | Linux.allChildren))) ?? 0 > 0 {}
  }

  /// Forks the frozen process into a process group, or a new one for zero, and returns the fork's real ID.
  ///
  /// The fork waits untraced until a restored run calls `adopt`.
  func fork(into group: pid_t) throws(SnapshotObstacle) -> pid_t {
    reapForks()
    try memory.requireUnchangedFiles()
    let child: Injector = try inject.clone(flags: Int(SIGCHLD))
    try child(.control, Self.setDeathSignal, Int(SIGKILL))
    try child(.setGroup, 0, Int(group))
    child.prepare(.poll, with: [0, 0, 0, 0, 0, Int(ORRERY_FIRST_EXEC)])
    child.thread.trace(.detach)
    return child.thread.identifier
  }

  /// Begins to trace a fork of the frozen process, which takes its place in the restored run.
  func adopt(_ identifier: pid_t) throws(SnapshotObstacle) {
    inject = inject.moved(to: identifier)
    try SnapshotObstacle.unless(
      inject.thread.trace(.attach) == 0, "ptrace may not attach to a fork")
    try inject.awaitStop()
    inject.thread.trace(.setOptions, data: PtraceEvent.options)
    process.move(to: identifier)
    if kernel.view.open(directory.path)?.status.inode != directory.inode {
      try inject(.changeDirectory, inject.lend(FileName.bytes(of: directory.path)))
    }
  }

  /// Creates the `ProxyChild` by which the restored parent can wait for this process.
  ///
  /// Call it while the parent's fork has no descriptors.
  func makeProxyChild(below parent: FrozenProcess) throws(SnapshotObstacle) {
    process.proxy = ProxyChild(
      try parent.inject.clone(flags: Int(process.exitSignal)), deathSignal: deathSignal)
  }

  func restoreMemory() throws(SnapshotObstacle) { try memory.restore(by: inject, in: kernel.view) }

  /// Recreates the process's threads in its fork; this is the last step of restoring, after which no call can be
  /// injected.
  func restoreThreads() throws(SnapshotObstacle) {
    let name: [UInt8] = inject.thread.realName
    for thread in threads { try thread.recreate(by: inject, named: name) }
    try inject(.unmap, inject.scratch, Injector.scratchSize)
    for thread in threads { try thread.settle(by: inject) }
  }
}

extension TracedThread {
  /// Whether the thread owns a robust mutex, which rules out a snapshot.
  ///
  /// The mutex holds the thread's real ID, so the kernel would not mark it when a restored thread dies.
  fileprivate var ownsRobustMutex: Bool {
    var list: [Int] = [0, 0]
    list.withUnsafeMutableBytes {
      let address: Int = Int(bitPattern: $0.baseAddress)
      RealCall.getRobustList(Int(identifier), address, address + 8)
    }
    // The head of an empty list points to itself.
    return read(Pointer<Int>(list[0])) ?? list[0] != list[0]
  }

  /// Whether the thread can be frozen, because its registers are all that the real kernel has of what it is doing.
  fileprivate var isAtRest: Bool {
    (call != nil || preemption.deadline != nil) && sequel == nil && call?.standIn == nil
      && !awaitsInterruption
  }
}
#endif
