import Determinism
import OrreryHooks

/// What `explore` runs again and again.
struct Trial: Sendable {
  var stepLimit: Int
  let allowsLeaks: Bool
  let body: @Sendable @concurrent () async throws -> Void
  /// Nil for Orrery's own trials, which run on the caller's stack.
  var scheduling: Scheduling?
  var trapReport: TrapReport?
}

/// One run of a trial, from its first job to its verdict.
final class Run: @unchecked Sendable {
  /// How often time may pass after the body has returned before the remaining tasks count as leaked.
  private static let patience: Int = 1_000

  let scheduler: Scheduler
  let trace: Trace?
  /// Whether a timer fell due because jobs never left the scheduler idle.
  private(set) var hasOutrunTimer: Bool = false
  private var hasReturned: Bool = false
  private var lateAlarms: Int = 0

  var failure: Failure? { scheduler.failure }
  var length: Int { scheduler.jobs }
  var digest: Digest { scheduler.digest }

  convenience init(_ trial: Trial, seed: UInt64, scheduling: Scheduling) {
    self.init(trial, seed: seed, strategy: scheduling.strategy(for: seed))
  }

  init(_ trial: Trial, seed: UInt64, strategy: any Strategy, isTraced: Bool = false) {
    scheduler = Scheduler(seed: seed, strategy: strategy, stepLimit: trial.stepLimit)
    trace = isTraced ? Trace(mainActor: scheduler.world.pointee.main) : nil
    (scheduler.trace, scheduler.trapReport) = (trace, trial.trapReport)
    scheduler.usesFibers = trial.scheduling != nil && orrery_has_fibers()
    scheduler.world.pointee.preempts = trial.scheduling?.isFine == true && orrery_can_preempt()
    scheduler.timers.slack = trial.scheduling?.slack(for: seed)
    scheduler.entered {
      scheduler.start { [self] in
        defer { hasReturned = true }
        try await trial.body()
      }
      while orrery_escaped(scheduler.world) == nil, proceed(trial) {}
    }
    scheduler.close()
  }

  /// Runs one job or lets time pass; false at the end of the run.
  private func proceed(_ trial: Trial) -> Bool {
    if scheduler.hopsInJob > trial.stepLimit || scheduler.isStuck { return false }
    if hasReturned {
      if trial.allowsLeaks || (scheduler.tasks.isEmpty && scheduler.isIdle) { return false }
      trace?.bodyHasReturned()
    }
    if let busy = scheduler.takeBusyTime(), let next = scheduler.nextAlarm, scheduler.canFireAlarms
    {
      if failure == nil, next <= scheduler.now + busy { hasOutrunTimer = true }
      scheduler.advance(to: min(scheduler.now + busy, next))
    }
    if scheduler.jobs >= trial.stepLimit {
      return stop(hasReturned ? .leak : .stepLimit)
    } else if !scheduler.isIdle {
      scheduler.step()
    } else if let next = scheduler.nextAlarm, lateAlarms < Self.patience, !isDeadlocked {
      scheduler.advance(to: next)
      if hasReturned, !scheduler.isIdle { lateAlarms += 1 }
    } else {
      return stop(hasReturned && scheduler.blocked.isEmpty ? .leak : .deadlock)
    }
    return true
  }

  /// Whether an idle run has jobs that hold locks and wait for others; no timer frees those.
  private var isDeadlocked: Bool {
    !scheduler.canFireAlarms
      || !scheduler.locks.isEmpty && scheduler.locks.allSatisfy { $0.owner != nil }
  }

  private func stop(_ kind: ConcurrencyFinding.Kind) -> Bool {
    guard failure == nil else { return false }
    if !simulatesSystem, kind != .stepLimit, scheduler.isIdle, scheduler.nextAlarm == nil {
      scheduler.recordEscape(
        "every task waits, and only on Linux can a deadlock be told from a wait for another thread")
      return false
    }
    let count: Int = scheduler.tasks.count
    let text: String =
      if kind == .deadlock, !scheduler.blocked.isEmpty {
        "deadlock: a task waits for a lock that is never released"
      } else if kind == .deadlock {
        "deadlock: every task waits, and no timer is pending"
      } else if kind == .leak {
        "\(count == 1 ? "1 task has" : "\(count) tasks have") leaked: "
          + "the body has returned, and \(count == 1 ? "it does" : "they do") not end"
      } else {
        "the body has not returned within the step limit of \(scheduler.stepLimit) jobs"
      }
    trace?.list(scheduler.tasks.values.sorted { $0.number < $1.number }, blocked: scheduler.blocked)
    scheduler.fail(Failure(kind, text))
    return false
  }
}

extension Scheduler {
  /// Starts a task whose error is a failure; the scheduler must be entered.
  package func start(_ body: @escaping @Sendable @concurrent () async throws -> Void) {
    Task { [self] in
      do { try await body() } catch { fail(Failure(.error, "an error was thrown: \(error)")) }
    }
  }
}
