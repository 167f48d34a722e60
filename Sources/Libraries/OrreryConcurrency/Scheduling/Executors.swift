import OrreryHooks

/// What the scheduler knows of one task; it is also that task's executor preference.
final class SimulatedTask: TaskExecutor, @unchecked Sendable {
  /// From one, in the order of creation.
  let number: Int
  var scheduler: Scheduler?
  var name: String?
  /// Nil before the runtime has created the task, and once it has finished.
  var address: UnsafeMutableRawPointer?
  /// The runtime's function that completes it.
  var completion: UnsafeMutableRawPointer?
  /// The executor for which it last asked.
  var destination: OrreryExecutor = OrreryExecutor()
  /// The async frame of its last hop; it is only compared.
  var frame: UnsafeMutableRawPointer?
  var steps: Int = 0
  /// How many cancellation handlers it has installed so far.
  var handlers: Int = 0
  var draws: UInt64 = 0
  /// Whether its last job ended with `Task.yield()`.
  var hasYielded: Bool = false
  /// What `PriorityStrategy` gave it, and when.
  var priority: (value: Int, epoch: Int) = (0, -1)

  init(number: Int, of scheduler: Scheduler) {
    (self.number, self.scheduler) = (number, scheduler)
  }

  var label: String { name.map { "task \(number) \"\($0)\"" } ?? "task \(number)" }

  var reference: OrreryExecutor { unsafeBitCast(asUnownedTaskExecutor(), to: OrreryExecutor.self) }

  func enqueue(_ job: UnownedJob) {
    guard let scheduler else { return }
    let isTask: Bool = orrery_is_task(job.address)
    if isTask, orrery_world() == scheduler.world, scheduler.running === self {
      hasYielded = orrery_current_executor().identity == nil
    }
    scheduler.enqueue(job, of: self, at: isTask ? .pool : .actorQueue)
  }
}

/// A scheduler's main actor, or its gate.
final class SimulatedExecutor: SerialExecutor, @unchecked Sendable {
  private let isMainActor: Bool
  var scheduler: Scheduler?

  init(isMainActor: Bool) {
    self.isMainActor = isMainActor
  }

  var reference: OrreryExecutor {
    unsafeBitCast(asUnownedSerialExecutor(), to: OrreryExecutor.self)
  }

  func enqueue(_ job: UnownedJob) {
    guard let scheduler else { return }
    guard !isMainActor else { return scheduler.enqueue(job, of: nil, at: .mainActor) }
    let target: OrreryExecutor = scheduler.running.destination
    scheduler.enqueue(job, of: nil, at: target.identity == nil ? .pool : .entering(target))
  }

  func checkIsolated() {
    preconditionFailure("the code assumes that it runs on the main actor, and does not")
  }
}
