import Determinism

/// Decides which of a scheduler's ready jobs runs next; it is asked only if there are several.
protocol Strategy: AnyObject {
  func pick(in scheduler: Scheduler) -> Int
}

extension Scheduler {
  /// The ready job of the task that ran last, unless that has yielded; to pick another is a preemption.
  var continuingJob: Int? {
    running.hasYielded ? nil : ready.suffix(16).lastIndex { $0.task === running && !$0.isClock }
  }

  /// The job that a scheduler without preemptions would run.
  var plainPick: Int { continuingJob ?? 0 }
}

/// Picks every job with the same probability.
final class RandomStrategy: Strategy {
  private let draw: Draw

  init(seed: UInt64) {
    draw = Randomness(seed: seed).draw(.worldTie)
  }

  func pick(in scheduler: Scheduler) -> Int {
    Int(draw.purpose(UInt64(scheduler.steps)).below(UInt64(scheduler.ready.count)))
  }
}

/// Probabilistic concurrency testing: the task with the highest priority runs.
///
/// At `depth - 1` random steps the running task drops to the lowest priority (Burckhardt et al. 2010).
final class PriorityStrategy: Strategy {
  /// Priorities are drawn anew after so many steps, so that tasks which poll cannot starve the others.
  private static let epochLength: Int = 1_024
  /// Only so many jobs compete, others in each epoch, which bounds the cost of a step.
  private static let window: Int = 64

  private let draw: Draw
  private var changePoints: [Int]

  /// The paper's bound on a run's length is drawn too, since a seed must not depend on earlier runs.
  init(seed: UInt64, depth: Int) {
    let draw: Draw = Randomness(seed: seed).draw(.worldTie)
    let length: UInt64 = 8 << draw.below(8)
    self.draw = draw
    changePoints = (1..<depth).map { Int(draw.purpose(UInt64($0)).below(length)) }.sorted(by: >)
  }

  func pick(in scheduler: Scheduler) -> Int {
    let epoch: Int = scheduler.steps / Self.epochLength
    var isDemoted: Bool = scheduler.running.hasYielded && scheduler.running.steps > 64
    while let next = changePoints.last, next <= scheduler.steps {
      changePoints.removeLast()
      isDemoted = true
    }
    if isDemoted { scheduler.running.priority = (-scheduler.steps, epoch) }
    var best: (place: Int, priority: Int) = (0, .min)
    let count: Int = scheduler.ready.count
    let first: Int = count <= Self.window ? 0 : epoch * Self.window
    for offset in 0..<min(count, Self.window) {
      let place: Int = (first + offset) % count
      let task: SimulatedTask = scheduler.ready[place].task
      if task.priority.epoch != epoch {
        let bits: UInt64 = draw.purpose(0).purpose(UInt64(epoch)).purpose(UInt64(task.number)).bits
        task.priority = (Int(bits >> 1), epoch)
      }
      if task.priority.value > best.priority { best = (place, task.priority.value) }
    }
    return best.place
  }
}

/// A place where a schedule leaves the plain order: after a certain step of one task, another task runs.
struct TaskSwitch {
  /// Counted within the task, so that it stays in place when other switches are left out.
  struct Point: Hashable {
    let task: Int
    let step: Int

    init(in scheduler: Scheduler) {
      (task, step) = (scheduler.running.number, scheduler.running.steps)
    }
  }

  let point: Point
  let next: Int
}

/// Follows another strategy and writes down its switches.
final class RecordingStrategy: Strategy {
  private let original: any Strategy
  private(set) var switches: [TaskSwitch] = []

  init(_ original: any Strategy) {
    self.original = original
  }

  func pick(in scheduler: Scheduler) -> Int {
    let place: Int = original.pick(in: scheduler)
    if place != scheduler.plainPick, scheduler.failure == nil {
      switches.append(
        TaskSwitch(point: .init(in: scheduler), next: scheduler.ready[place].task.number))
    }
    return place
  }
}

/// Keeps to the plain order except at some switches; one to a task that is not ready is ignored.
final class SwitchingStrategy: Strategy {
  private var switches: [TaskSwitch.Point: Int]

  init(_ switches: [TaskSwitch]) {
    self.switches = Dictionary(switches.map { ($0.point, $0.next) }) { first, _ in first }
  }

  func pick(in scheduler: Scheduler) -> Int {
    switches.removeValue(forKey: TaskSwitch.Point(in: scheduler))
      .flatMap { next in scheduler.ready.firstIndex { $0.task.number == next } }
      ?? scheduler.plainPick
  }
}
