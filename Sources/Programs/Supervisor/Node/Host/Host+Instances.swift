#if os(Linux)
import Determinism
import OrreryCapture
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// The state of a rolling deployment on a node, during which an old instance of its program runs beside the new one.
struct Instances {
  /// How many times a rolling deployment has replaced the node's program with a new instance.
  var number: Int = 0
  var old: SupervisedProgram?
  /// When the program that a rolling deployment replaces has to run next, even without input; nil if only input can
  /// wake it.
  var oldWake: RawInstant?
  /// When the old and the new program of a rolling deployment next retry the file locks for which they wait.
  var nextLockPoll: RawInstant = 0
  var arePaused: Bool = false
}

extension Host {
  /// The nanoseconds between retries of blocked file locks while an old and a new instance of a program share a node.
  ///
  /// They must poll, since neither's simulated kernel hears when the other releases a lock.
  private static let lockPollInterval: RawDuration = 20_000_000

  var hostname: String {
    layout.hostname ?? NameZone.hostname(ofNode: name, instance: instances.number)
  }

  /// When the node's program, or its old instance during a rolling deployment, has to run next even without input;
  /// `max` for never.
  var processWake: RawInstant {
    guard !instances.arePaused else { return .max }
    let own: RawInstant = program == nil ? .max : programWake ?? .max
    guard instances.old != nil else { return own }
    return min(own, instances.oldWake ?? .max, localState.hasLocked ? instances.nextLockPoll : .max)
  }

  func wakeProgram() {
    program?.kernel.scheduler.noteChange()
    instances.old?.kernel.scheduler.noteChange()
    (programWake, instances.oldWake) = (0, 0)
  }

  func stop() {
    instances.old.take()?.kill()
    stopProgram()
  }

  func stopProgram() {
    program.take()?.kill()
    programWake = nil
    collectKeys(at: ownKeyLogs, into: capture)
    guard instances.old == nil else { return }
    stack.addresses.dropOwn()
    capture?.note(.down, of: nodeIndex)
  }

  /// Makes the running program the old instance of a rolling deployment, so that a new one can start beside it.
  func retireProgram() {
    precondition(instances.old == nil, "a node has at most two instances")
    (instances.old, instances.oldWake) = (program.take(), programWake.take())
    instances.number += 1
    stack.instance += 1
    guard let path = files.layer?.path(ofSetting: "hostname"),
      FileTree.status(of: path)?.isRegular == true,
      let file = Descriptor.open(path, flags: O_RDWR | O_NOFOLLOW)
    else { return }
    let line: [UInt8] = Array("\(hostname)\n".utf8)
    if file.put(line, at: 0) { ftruncate(file.number, line.count) }
  }

  /// Runs `work` with a deployment's old instance swapped in as the host's `program`, with its host name and ports.
  func asOldInstance<Result>(_ work: () -> Result) -> Result {
    func exchange(by step: Int) {
      (program, instances.old) = (instances.old, program)
      instances.number += step
      stack.instance += step
    }
    exchange(by: -1)
    defer { exchange(by: 1) }
    return work()
  }

  /// Lets the old instance of a deployment run at an instant, and adds its output to the node's `step`.
  func runOldInstance(at now: RawInstant, wallClock: RawInstant, into step: inout HostStep) {
    guard let old = instances.old, !instances.arePaused else { return }
    if localState.hasLocked, instances.nextLockPoll <= now {
      instances.nextLockPoll = now + Self.lockPollInterval
      wakeProgram()
    }
    guard instances.oldWake ?? .max <= now else { return }
    var own: ProgramStep = asOldInstance { old.run(at: now, wallClock: wallClock) }
    if !plan.secrets.isEmpty { own.mask(plan.secrets) }
    instances.oldWake = own.wake
    step.program.errors += own.errors
    step.program.assertions += own.assertions
    step.program.refusedCalls += own.refusedCalls
    step.program.failpoints += own.failpoints
    step.program.unmaskedLines.merge(own.unmaskedLines) { $0 + $1 }
    if own.checksum != Digest().value { step.program.digest.absorb(own.checksum) }
    step.endOfOldInstance = own.failure
    if own.failure != nil { perform(.killOldInstance) }
  }
}
#endif
