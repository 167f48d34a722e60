#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// A node of a real server on Linux.
final class Host: ServerHost {
  /// An fsync under way.
  final class Sync {
    fileprivate let number: Int
    fileprivate let finish: () -> Int32
    /// Its errno, once it has ended.
    fileprivate(set) var error: Int32?

    fileprivate init(number: Int, finish: @escaping () -> Int32) {
      (self.number, self.finish) = (number, finish)
    }
  }

  let name: String
  let userName: String
  let sandbox: Sandbox
  /// The real directory for all that belongs to the node but is not on its disk.
  let annex: String
  private(set) var stack: NetworkStack
  private(set) var disk: NodeDisk
  private let place: Int
  private let plan: HostPlan
  private var program: SupervisedProgram?
  /// When the program has to run without input; zero if it has some.
  private var programWake: Int64?
  private var syncs: [Sync] = []
  private var syncCount: Int = 0

  init(_ place: Int, of plan: HostPlan, user: String, in sandbox: Sandbox, seed: UInt64) {
    (self.place, self.plan, name, userName) = (place, plan, plan.names[place], user)
    (self.sandbox, annex) = (sandbox, sandbox.directories.directory(of: name + ".host"))
    for folder in ["out", "aside"] { mkdir("\(annex)/\(folder)", 0o755) }
    FileTree.write("", to: "\(annex)/out/assertions.jsonl")
    let own: UInt64 = Randomness(seed: seed).draw(.nodeChoice, UInt64(place)).bits
    stack = NetworkStack(node: place, among: plan.names.count, seed: own)
    disk = Self.disk(at: sandbox.directories.directory(of: name), beside: annex, of: plan)
  }

  /// The program ends before its files are removed.
  deinit { program?.kill() }

  private static func disk(at root: String, beside annex: String, of plan: HostPlan) -> NodeDisk {
    NodeDisk(
      root: root, aside: "\(annex)/aside", capacity: plan.diskSize << 20,
      commitsNamesWithData: plan.commitsNamesWithData)
  }

  /// Its user and group ID.
  var user: uid_t { userName == "root" ? 0 : 1_000 }
  var directory: String { disk.root }
  var hasExceededCapacity: Bool { disk.hasExceededCapacity }
  var mappedFile: String? { disk.mappedFiles.first?.name }
  var diskErrors: (full: Int, failed: Int) { disk.errors }

  var history: [UInt8]? {
    let file: Descriptor? = Descriptor.open("\(annex)/out/history", flags: O_RDONLY | O_NONBLOCK)
    return file.map { $0.bytes(at: 0, count: min($0.status.st_size, 1 << 30)) }
  }

  private func isMapped(_ name: String) -> Bool {
    program?.kernel.table.processes.contains { process in
      !process.hasEnded
        && ProcessFile("maps", of: process.identifier).sharesForWriting(
          "\(NodePaths.directory)/\(name)")
    } ?? false
  }

  var assertionsInode: Inode? {
    Descriptor.open("\(annex)/out/assertions.jsonl", flags: O_RDONLY)?.status.inode
  }

  func install(_ files: [(source: String, name: String)]) -> Bool {
    precondition(program == nil, "files are installed while nothing runs")
    let old: NodeDisk = disk
    for folder in [old.root, "\(annex)/aside"] {
      WorkingDirectories.remove(folder)
      mkdir(folder, 0o700)
    }
    let isCopied: Bool = files.allSatisfy { FileTree.copy($0, to: "\(old.root)/\($1)") }
    disk = Self.disk(at: old.root, beside: annex, of: plan)
    (disk.errors, disk.isFull, disk.failureDropsPages) = (
      old.errors, old.isFull, old.failureDropsPages
    )
    return isCopied
  }

  func export(to path: String) -> Bool { FileTree.copy(disk.root, to: path) }

  func start(_ command: ServerCommand, seed: UInt64) throws(ProgramFailure) {
    guard AllowedCommands.all.contains(command.written) else { throw .notAllowed }
    try launch(command, seed: seed)
  }

  func launch(_ command: ServerCommand, seed: UInt64) throws(ProgramFailure) {
    precondition(program == nil, "a node runs one program at a time")
    let words: [String] = command.words.map {
      plan.hasFile($0) ? "\(NodePaths.scenario)/\($0.trimmingPrefix("./"))" : $0
    }
    var launch = Launch(command: words, directory: NodePaths.directory, limits: plan.limits)
    (launch.node, launch.isSetup) = (name, command.isSetup)
    let own: [String] = [
      "HOME=\(NodePaths.directory)", "USER=\(userName)", "TMPDIR=/tmp", "PYTHONUNBUFFERED=1",
    ]
    let home: String? = getenv("HOME").map { String(cString: $0) + "/.local" }
    let packages: [String] =
      home.flatMap { access($0 + "/lib", F_OK) == 0 ? ["PYTHONUSERBASE=\($0)"] : nil } ?? []
    launch.server = (own + packages + command.environment, command.replies)
    program = try SupervisedProgram(launch, seed: seed, switching: plan.switching, on: self)
    programWake = 0
  }

  func stop() {
    program.take()?.kill()
    programWake = nil
  }

  func feed(_ line: String) {
    program?.feed(line)
    programWake = 0
  }

  func isListening(on port: UInt16) -> Bool { stack.isListening(on: port) }

  func receive(_ segment: Segment, at now: Int64) {
    let before: Int = stack.changes
    stack.now = now
    stack.deliver(segment)
    if stack.changes != before { wakeProgram() }
  }

  private func wakeProgram() {
    program?.kernel.scheduler.noteChange()
    programWake = 0
  }

  func beginSync(of file: DataFile?, isDirectory: Bool) -> Sync {
    for file in file.map({ [$0] }) ?? disk.mappedFiles where file.isMapped {
      file.isMapped = isMapped(file.name)
    }
    syncCount += 1
    syncs.append(
      Sync(number: syncCount) { [disk, sequence = disk.sequence] in
        disk.sync(file, isDirectory: isDirectory, through: sequence)
      })
    return syncs[syncs.count - 1]
  }

  func finishSyncs(through number: Int) {
    while let sync = syncs.first, sync.number <= number {
      syncs.removeFirst()
      sync.error = sync.finish()
      wakeProgram()
    }
  }

  func run(at now: Int64, wallClock: Int64) -> HostStep {
    var (step, syncsBefore) = (HostStep(), syncCount)
    (stack.now, disk.time, disk.hasChanged) = (now, (now, wallClock), false)
    disk.writeBack()
    if let program, programWake ?? .max <= now {
      step.program = program.run(at: now, wallClock: wallClock)
      programWake = step.program.wake
      if stack.bufferedBytes > NetworkStack.mostBuffered { step.program.failure = .exceedsBuffers }
      if step.program.failure != nil { stop() }
    }
    // A connection may time out, and the program then has something to see.
    let before: Int = stack.changes
    step.segments = stack.takeSegments()
    if stack.changes != before { wakeProgram() }
    let wake: Int64 = min(
      program == nil ? .max : programWake ?? .max, stack.deadline ?? .max,
      disk.writeBackTime ?? .max)
    step.program.wake = wake == .max ? nil : max(wake, now)
    (step.hasWritten, step.sync) = (disk.hasChanged, syncCount > syncsBefore ? syncCount : nil)
    return step
  }

  func losePower(seed: UInt64, tears: Bool) -> (items: [String], isTorn: Bool) {
    let draw: Draw = Randomness(seed: seed).draw(.powerLoss)
    stop()
    syncs = []
    stack = NetworkStack(node: place, among: plan.names.count, seed: draw.purpose(1).bits)
    return disk.losePower(by: draw.purpose(2), tears: tears)
  }

  func setDisk(isFull: Bool, failureDropsPages: Bool?) {
    (disk.isFull, disk.failureDropsPages) = (isFull, failureDropsPages)
  }

  func flipBit(at place: UInt64) -> String? { disk.flipBit(at: place) }
}
#endif
