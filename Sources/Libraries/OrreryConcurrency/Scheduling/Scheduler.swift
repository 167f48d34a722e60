package import Determinism
import OrreryHooks

/// A job that may run next.
struct ReadyJob {
  enum Place {
    /// The concurrent pool.
    case pool
    case mainActor
    /// The runtime's job that runs all that is queued on one actor.
    case actorQueue
    /// A task that leaves the pool for an actor and has not reached the actor's queue yet.
    case entering(OrreryExecutor)
    /// The rest of a job.
    case suspended(Unmanaged<SuspendedJob>)
    /// No job, but the passing of time up to the next timer.
    case clock
  }

  let job: UnownedJob
  let task: SimulatedTask
  let place: Place

  var isClock: Bool { if case .clock = place { true } else { false } }

  /// Whether it must run even at the end, since it may hold an actor or a lock.
  var locksActor: Bool {
    switch place {
    case .actorQueue, .suspended: true
    default: false
    }
  }
}

/// Runs the tasks of one process on the calling thread, one job at a time, on virtual time.
///
/// Actors keep the runtime's own queues, so every order that it guarantees is kept. Only that thread may touch
/// a scheduler; what another does to its tasks is recorded as an escape.
package final class Scheduler: @unchecked Sendable {
  /// The scheduler of the code that is running, if that is simulated.
  package static var current: Scheduler? {
    orrery_world()?.pointee.scheduler.map(Scheduler.at)
  }

  let world: UnsafeMutablePointer<OrreryWorld> = .allocate(capacity: 1)
  let strategy: any Strategy
  /// How many jobs may run, and how many hops one job may make.
  let stepLimit: Int
  private let randomness: Randomness
  private let mainActor: SimulatedExecutor = SimulatedExecutor(isMainActor: true)
  /// Where a task waits while the strategy decides whether it runs on.
  let gate: SimulatedExecutor = SimulatedExecutor(isMainActor: false)

  /// In the order of their arrival while they are few; of the main actor's jobs only the first is here.
  var ready: [ReadyJob] = []
  /// Nil while no job of the main actor is ready or running.
  private var mainBacklog: ArraySlice<ReadyJob>?
  /// The tasks that have not finished, by their addresses; never visited in hash order.
  var tasks: [UnsafeMutableRawPointer: SimulatedTask] = [:]
  /// Stands for the runtime's own jobs, which belong to no task of the program.
  private(set) lazy var runtime: SimulatedTask = SimulatedTask(number: 0, of: self)
  /// The task that runs, or ran last.
  lazy var running: SimulatedTask = runtime
  var creation: TaskCreation = TaskCreation()
  /// The runtime still uses a task's executor in the job in which it finishes.
  var justFinished: [(address: UnsafeMutableRawPointer, task: SimulatedTask)] = []
  /// The task on whose stack the scheduler runs.
  private(set) var caller: UnsafeMutableRawPointer?
  var timers: Timers = Timers()
  var hopsInJob: Int = 0
  /// How many calls of `Task.immediate` are on the stack.
  var immediateDepth: Int = 0
  var usesFibers: Bool = false
  /// The job that a new fiber is to run.
  var starting: UnsafePointer<ReadyJob>?
  /// The jobs that have begun and do not run, and those of them that are not ready.
  var suspended: [SuspendedJob] = []
  var blocked: [SuspendedJob] = []
  /// Whether a job has blocked the thread.
  var isStuck: Bool = false
  var lockOrder: LockOrder = LockOrder()
  var trapReport: TrapReport?
  var trace: Trace?
  /// Takes the notes of a host.
  package var narrate: ((() -> String) -> Void)?

  /// How often a job has begun or gone on, and how many have ended.
  private(set) var (steps, jobs): (Int, Int) = (0, 0)
  var digest: Digest = Digest()
  /// The first thing that went wrong.
  package private(set) var failure: Failure?
  private(set) var isClosed: Bool = false

  init(seed: UInt64, strategy: any Strategy, stepLimit: Int) {
    (randomness, self.strategy, self.stepLimit) = (Randomness(seed: seed), strategy, stepLimit)
    world.initialize(to: OrreryWorld())
    world.pointee.scheduler = Unmanaged.passUnretained(self).toOpaque()
    world.pointee.main = mainActor.reference
    (mainActor.scheduler, gate.scheduler) = (self, self)
    setClocks(monotonic: .zero, wall: .zero)
  }

  /// Creates a scheduler that picks each job at random.
  package convenience init(seed: UInt64, stepLimit: Int) {
    self.init(seed: seed, strategy: RandomStrategy(seed: seed), stepLimit: stepLimit)
  }

  deinit { world.deallocate() }

  static func at(_ address: UnsafeMutableRawPointer) -> Scheduler {
    Unmanaged<Scheduler>.fromOpaque(address).takeUnretainedValue()
  }

  var isIdle: Bool { ready.isEmpty }

  /// How work has left the simulation, if it has.
  package var escape: String? { orrery_escaped(world).map { String(cString: $0) } }

  func recordEscape(_ how: StaticString) {
    orrery_escape(world, UnsafeRawPointer(how.utf8Start).assumingMemoryBound(to: CChar.self))
  }

  package func fail(_ failure: Failure) {
    guard self.failure == nil, !isClosed else { return }
    self.failure = failure
    noticeCurrentTask()
    trace?.end(with: failure)
  }

  /// Does some work with the hooks of this thread turned to this scheduler.
  package func entered<Result>(_ work: () -> Result) -> Result {
    let before: UnsafeMutablePointer<OrreryWorld>? = orrery_enter(world)
    defer { orrery_enter(before) }
    return work()
  }

  /// Random bits, keyed by the task so that another schedule leaves them alone.
  func drawBits() -> UInt64 {
    noticeCurrentTask()
    running.draws += 1
    return randomness.draw(.nodeChoice, UInt64(running.number), running.draws).bits
  }

  /// Takes a job from one of the executors, which any thread may have called.
  func enqueue(_ job: UnownedJob, of owner: SimulatedTask?, at place: ReadyJob.Place) {
    guard orrery_world() == world else { return refuse(job, at: place) }
    var task: SimulatedTask = owner ?? runtime
    if orrery_is_task(job.address) { task = self.task(at: job.address) ?? task }
    if world.pointee.lock_count > 0, task !== running { willResume(task) }
    let entry: ReadyJob = ReadyJob(job: job, task: task, place: place)
    if case .mainActor = place {
      guard mainBacklog == nil else { return mainBacklog?.append(entry) ?? () }
      mainBacklog = []
    }
    ready.append(entry)
  }

  /// The task stays suspended, but an actor that others use must not stay locked.
  private func refuse(_ job: UnownedJob, at place: ReadyJob.Place) {
    recordEscape("a task was resumed by another thread")
    Scheduler.current?.recordEscape(
      "it resumed a task of another simulation through state that they share")
    guard case .actorQueue = place else { return }
    outsideSimulation { orrery_enqueue(job.address, OrreryExecutor()) }
  }

  /// Runs the job that the strategy picks; the scheduler must be entered and not idle.
  func step() {
    let offersTime: Bool = mayOvertake
    if offersTime { ready.append(ReadyJob(job: ready[0].job, task: runtime, place: .clock)) }
    var place: Int = ready.count == 1 ? 0 : strategy.pick(in: self)
    steps += 1
    if offersTime { ready.removeLast() }
    guard place < ready.count else { return overtake() }
    // Among many jobs, keeping their order would make each step cost as much as there are jobs.
    if ready.count > 256 {
      ready.swapAt(place, ready.count - 1)
      place = ready.count - 1
    }
    let entry: ReadyJob = ready.remove(at: place)
    hopsInJob = 0
    running = entry.task
    running.steps += 1
    running.hasYielded = false
    digest.absorb(UInt64(running.number))
    trace?.begin(entry, at: now)
    let hasEnded: Bool = perform(entry)
    trace?.endJob()
    if hasEnded {
      jobs += 1
      timers.count(isYield: running.hasYielded)
    }
    if !justFinished.isEmpty { justFinished.removeAll(keepingCapacity: true) }
  }

  /// Runs jobs until none is ready; or returns the time that must pass first, because they have been busy.
  package func runUntilIdle() -> Nanoseconds? {
    while !ready.isEmpty, failure == nil, orrery_escaped(world) == nil {
      step()
      // An actor that the hosts of a test share must not stay locked while another host runs.
      guard timers.isTimeOwed, !ready.contains(where: \.locksActor) else { continue }
      return takeBusyTime()
    }
    return takeBusyTime()
  }

  func run(_ entry: ReadyJob) {
    switch entry.place {
    case .pool:
      entry.job.runSynchronously(on: entry.task.asUnownedTaskExecutor())
    case .actorQueue:
      (caller, world.pointee.is_in_actor_queue) = (orrery_current_task(), true)
      entry.job.runSynchronously(on: entry.task.asUnownedTaskExecutor())
      world.pointee.is_in_actor_queue = false
    case .mainActor:
      entry.job.runSynchronously(
        isolatedTo: mainActor.asUnownedSerialExecutor(),
        taskExecutor: entry.task.asUnownedTaskExecutor())
      guard let next = mainBacklog?.popFirst() else { return mainBacklog = nil }
      ready.append(next)
    case .entering(let actor):
      let count: Int = ready.count
      orrery_enqueue(entry.job.address, actor)
      // To wait again at an idle actor would give no order that waiting at the gate did not.
      if ready.count > count { run(ready.removeLast()) }
    case .suspended, .clock: preconditionFailure("it is no new job")
    }
  }

  /// Ends the process as a crash would: no task runs past its next `await`, and no `defer` runs.
  package func close() {
    guard !isClosed else { return }
    isClosed = true
    (trace, narrate) = (nil, nil)
    // A global actor would stay locked by the job for its queue.
    entered {
      while let entry = ready.popLast() {
        hopsInJob = 0
        running = entry.task
        if entry.locksActor { _ = perform(entry) }
      }
      if tasks.isEmpty { endAllSleeps() }
    }
    orrery_release_locks(world)
    (lockOrder, trapReport) = (LockOrder(), nil)
    (ready, mainBacklog, timers) = ([], nil, Timers())
    // Suspended tasks refer to their executors without owning them, so those must stay for good.
    guard tasks.isEmpty, escape == nil else { return }
    (running, justFinished) = (runtime, [])
    (mainActor.scheduler, gate.scheduler, runtime.scheduler) = (nil, nil, nil)
  }
}

extension UnownedJob {
  var address: UnsafeMutableRawPointer { unsafeBitCast(self, to: UnsafeMutableRawPointer.self) }

  init(at address: UnsafeMutableRawPointer) {
    self = unsafeBitCast(address, to: UnownedJob.self)
  }
}
