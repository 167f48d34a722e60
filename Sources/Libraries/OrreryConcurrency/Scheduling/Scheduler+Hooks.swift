import Determinism
import OrreryHooks

/// The tasks that are being created.
struct TaskCreation {
  var count: Int = 0
  /// The one whose address the runtime has not shown yet.
  var pending: SimulatedTask?
}

extension Scheduler {
  /// How many hops a task that is alone may make before its job ends all the same.
  private static let longestSolo: Int = 100

  /// Whether the runtime has a layout that the hooks know; the first use installs them.
  static let areHooksInstalled: Bool = orrery_install(
    OrreryCallbacks(
      will_create: { Scheduler.at($0).willCreate(named: $1, on: $2) },
      call_as_test: { scheduler, function, argument in
        guard let context = TestContext.current else { return false }
        Scheduler.at(scheduler).call(as: context) { function(argument) }
        return true
      },
      is_outside: { Scheduler.at($0).isCurrentTaskOutside },
      did_create: { _ = Scheduler.at($0).task(at: $1) },
      will_switch: { Scheduler.at($0).willSwitch(in: $1, to: $2) },
      will_complete: { Unmanaged<SimulatedTask>.fromOpaque($0).takeUnretainedValue().complete() },
      run_immediately: { Scheduler.at($0).runImmediately($1, on: $2) },
      enqueue_global: { Scheduler.at($0).takeGlobal($1) },
      random: { Scheduler.at($0).drawBits() },
      should_preempt: { Scheduler.at($0).shouldPreempt(at: $1) },
      will_lock: { Scheduler.at($0).willLock($1, of: $2) },
      will_free: { Scheduler.at($0).lockOrder.forget(from: $1, size: $2) },
      did_trap: { Scheduler.at($0).trapReport?.print(about: Scheduler.at($0)) }))

  /// The task at an address; an unknown one is the one that is being created, if there is one.
  func task(at address: UnsafeMutableRawPointer) -> SimulatedTask? {
    if running.address == address { return running }
    guard let task = creation.pending.take() else { return tasks[address] }
    (task.address, task.completion) = (address, orrery_watch_completion(address))
    tasks[address] = task
    return task
  }

  /// Catches up with an actor's queue, which passes from one task to the next within a job.
  ///
  /// Returns whether the current task is one of this scheduler.
  @discardableResult
  func noticeCurrentTask() -> Bool {
    guard let address = orrery_current_task() else { return false }
    if running.address == address { return true }
    guard let task = tasks[address] else { return false }
    running = task
    digest.absorb(UInt64(task.number))
    trace?.pass(to: task, on: orrery_current_executor(), at: now)
    return true
  }

  /// A task from outside must go on there, since a run that ends drops its jobs.
  private func takeGlobal(_ job: UnsafeMutableRawPointer) -> Bool {
    let isTask: Bool = orrery_is_task(job)
    guard !isTask || task(at: job) != nil else {
      recordEscape("it woke a task from outside")
      return false
    }
    enqueue(UnownedJob(at: job), of: nil, at: isTask ? .pool : .actorQueue)
    return true
  }

  private var isCurrentTaskOutside: Bool {
    guard let address = orrery_current_task(), address != caller, !noticeCurrentTask(),
      justFinished.last?.address != address
    else { return false }
    recordEscape("an actor is shared with a task from outside")
    return true
  }

  private func call(as context: TestContext, _ work: @escaping () -> Void) {
    let isInActorQueue: Bool = world.pointee.is_in_actor_queue
    world.pointee.is_in_actor_queue = false
    context.perform { self.entered(work) }
    world.pointee.is_in_actor_queue = isInActorQueue
  }

  private func willCreate(
    named name: UnsafePointer<CChar>?, on initial: OrreryExecutor
  ) -> OrreryExecutor {
    noticeCurrentTask()
    creation.count += 1
    let task: SimulatedTask = SimulatedTask(number: creation.count, of: self)
    if let name { task.name = String(cString: name) }
    task.destination = initial
    trace?.meet(initial)
    creation.pending = task
    trace?.started(task)
    return task.reference
  }

  private func simulates(_ executor: OrreryExecutor) -> Bool {
    executor.identity == nil || executor.implementation == 0
      || executor.identity == world.pointee.main.identity
  }

  /// A thread of the pool can be preempted anywhere, so a hop from there is a scheduling point.
  ///
  /// The hop with which a function begins is none if it stays on the pool: correct code may hold a lock until the
  /// body of `withUnsafeContinuation`. An actor is held until its task is in the next queue.
  private func willSwitch(in frame: UnsafeMutableRawPointer, to target: OrreryExecutor)
    -> OrreryExecutor
  {
    guard noticeCurrentTask() else {
      recordEscape("a task from outside ran in it")
      return target
    }
    let lastFrame: UnsafeMutableRawPointer? = running.frame
    (running.destination, running.frame) = (target, frame)
    trace?.meet(target)
    hopsInJob += 1
    if hopsInJob > stepLimit { fail(Failure(.stepLimit, "a task never suspends")) }
    if !simulates(target) { recordEscape("an actor has a custom executor") }
    if isClosed || hopsInJob > stepLimit || !simulates(target) { return gate.reference }
    guard orrery_current_executor().identity == nil else { return target }
    guard target.identity == nil else { return gate.reference }
    guard immediateDepth == 0, let lastFrame, !orrery_is_callee(frame, lastFrame) else {
      return target
    }
    return ready.isEmpty && hopsInJob < Self.longestSolo ? target : gate.reference
  }

  private func runImmediately(_ address: UnsafeMutableRawPointer, on target: OrreryExecutor) {
    guard let task = tasks[address] else {
      preconditionFailure("a task starts before its creation")
    }
    let caller: SimulatedTask = running
    // The runtime takes this reference back when the task completes.
    _ = Unmanaged<AnyObject>.fromOpaque(address).retain()
    running = task
    trace?.pass(to: task, on: target, at: now, suspending: false)
    immediateDepth += 1
    UnownedJob(at: address).runSynchronously(
      isolatedTo: unsafeBitCast(target, to: UnownedSerialExecutor.self),
      taskExecutor: task.asUnownedTaskExecutor())
    immediateDepth -= 1
    running = caller
    trace?.pass(to: caller, on: orrery_current_executor(), at: now)
  }
}

extension SimulatedTask {
  fileprivate func complete() -> UnsafeMutableRawPointer {
    guard let scheduler, let completion, let address else {
      preconditionFailure("a task completes that was never created")
    }
    guard orrery_world() == scheduler.world else {
      scheduler.recordEscape("a task ran on another thread")
      return completion
    }
    scheduler.noticeCurrentTask()
    scheduler.justFinished.append((address, self))
    scheduler.tasks[address] = nil
    self.address = nil
    return completion
  }
}
