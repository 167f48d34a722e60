import Determinism
import OrreryHooks

/// A job that is suspended between two of its instructions, with what the scheduler knew of it then.
final class SuspendedJob {
  let fiber: OpaquePointer
  let task: SimulatedTask
  fileprivate let job: UnownedJob
  fileprivate let counts: (hops: Int, immediates: Int)
  fileprivate let isInActorQueue: Bool
  fileprivate let pending: SimulatedTask?
  fileprivate let finished: [(address: UnsafeMutableRawPointer, task: SimulatedTask)]

  fileprivate init(_ job: UnownedJob, on fiber: OpaquePointer, in scheduler: Scheduler) {
    (self.job, self.fiber, task) = (job, fiber, scheduler.running)
    counts = (scheduler.hopsInJob, scheduler.immediateDepth)
    isInActorQueue = scheduler.world.pointee.is_in_actor_queue
    (pending, finished) = (scheduler.creation.pending.take(), scheduler.justFinished)
    (scheduler.immediateDepth, scheduler.world.pointee.is_in_actor_queue) = (0, false)
  }

  var stop: OrreryStop { orrery_stop_of(fiber) }
  fileprivate var entry: ReadyJob {
    ReadyJob(job: job, task: task, place: .suspended(Unmanaged.passUnretained(self)))
  }
}

/// Jobs interleave at locks, continuations and cancellation handlers, as they would on several threads.
///
/// A suspended job keeps its actor, whose other jobs wait in the runtime's queue.
extension Scheduler {
  /// A real pool has no more threads either.
  private static let mostSuspended: Int = 16

  var locks: UnsafeBufferPointer<OrreryLock> {
    UnsafeBufferPointer(start: world.pointee.locks, count: world.pointee.lock_count)
  }

  /// Runs a job, or its rest, until it ends or is suspended; returns whether it has ended.
  func perform(_ entry: ReadyJob) -> Bool {
    guard usesFibers else {
      run(entry)
      return true
    }
    var fiber: OpaquePointer?
    if case .suspended(let reference) = entry.place {
      let job: SuspendedJob = reference.takeUnretainedValue()
      (fiber, hopsInJob, immediateDepth) = (job.fiber, job.counts.hops, job.counts.immediates)
      (creation.pending, justFinished) = (job.pending, job.finished)
      world.pointee.is_in_actor_queue = job.isInActorQueue
      suspended.removeAll { $0 === job }
    }
    fiber = withUnsafePointer(to: entry) { entry in
      starting = entry
      return orrery_run(world, fiber) { address in
        Unmanaged<Scheduler>.fromOpaque(address)._withUnsafeGuaranteedRef { scheduler in
          if let entry = scheduler.starting { scheduler.run(entry.pointee) }
        }
      }
    }
    if let fiber { park(SuspendedJob(entry.job, on: fiber, in: self)) }
    if !blocked.isEmpty { unblock() }
    return fiber == nil
  }

  private func park(_ job: SuspendedJob) {
    suspended.append(job)
    trace?.suspend(job)
    guard job.stop == orrery_blocked || job.stop == orrery_stuck else {
      return ready.append(job.entry)
    }
    blocked.append(job)
    guard job.stop == orrery_stuck else { return }
    isStuck = true
    guard suspended.count == 1 else {
      return recordEscape(
        "it blocked or spun, perhaps on a lock that Orrery does not know; try .atAwaitsOnly")
    }
    trace?.list([job.task], blocked: blocked)
    fail(
      Failure(
        .deadlock,
        "deadlock: \(job.task.label) has blocked its thread for \(ORRERY_PATIENCE) s; no job may wait for another"
      ))
  }

  private func unblock() {
    blocked.removeAll { job in
      guard orrery_can_resume(job.fiber) else { return false }
      ready.append(job.entry)
      return true
    }
  }

  func shouldPreempt(at stop: OrreryStop) -> Bool {
    guard noticeCurrentTask(), !isClosed, orrery_escaped(world) == nil else { return false }
    if stop == orrery_at_handler { running.handlers += 1 }
    if !blocked.isEmpty { unblock() }
    return suspended.count < Self.mostSuspended && (!ready.isEmpty || mayOvertake)
  }
}
