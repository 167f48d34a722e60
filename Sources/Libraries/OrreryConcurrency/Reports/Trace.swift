import Determinism
import OrreryHooks

/// What the tasks of one run did, up to its first failure.
final class Trace {
  /// What one task did before another ran, or time passed.
  struct Turn {
    let task: SimulatedTask
    let time: Nanoseconds
    var actors: [String] = []
    var started: [String] = []
    var notes: [String] = []
    /// Where the task and its callers resume, innermost first.
    var resumePoints: [UInt] = []
    var cancelled: [SimulatedTask] = []
    /// The tasks that were ready, and had to wait while time passed before it.
    var overtaken: [SimulatedTask] = []
    /// Where it has stopped within its job, if it has.
    var stop: OrreryStop?
    var hasFinished: Bool = false
    var hasFailed: Bool = false
  }

  private struct ActorName {
    weak var actor: AnyObject?
    let text: String
  }

  /// Earlier turns are only counted.
  private static let capacity: Int = 2_000

  private(set) var turns: [Turn] = []
  private(set) var droppedTurns: Int = 0
  /// The last of those that have notes.
  private(set) var droppedNotes: [Turn] = []
  /// The tasks that had not finished when the run got stuck.
  private(set) var remaining: [Turn] = []
  /// The calls that created each task, by its number.
  private(set) var origins: [Int: [UInt]] = [:]
  /// The calls that have led to a trap.
  var trap: [UInt]?
  var cycle: [LockOrder.Edge] = []
  /// The tasks that are neither cancelled nor finished.
  private var active: [SimulatedTask] = []
  private var overtaken: [SimulatedTask] = []
  private let mainActor: OrreryExecutor
  private var isRecording: Bool = true
  private var isInJob: Bool = false
  /// How many turns there were when the body returned.
  private var lengthOfBody: Int?
  /// An actor's address may be used again once it is freed, so a name counts only while its actor lives.
  private var names: [UnsafeMutableRawPointer: ActorName] = [:]
  /// Actors are numbered within their types, as they appear.
  private var actorCounts: [String: Int] = [:]

  init(mainActor: OrreryExecutor) {
    self.mainActor = mainActor
    if let identity = mainActor.identity { names[identity] = ActorName(text: "MainActor") }
  }

  func begin(_ entry: ReadyJob, at time: Nanoseconds) {
    isInJob = true
    let executor: OrreryExecutor =
      switch entry.place {
      case .pool, .suspended, .clock: OrreryExecutor()
      case .mainActor: mainActor
      // Another task's executor may carry the job for an actor's queue.
      case .actorQueue: entry.task.address == nil ? OrreryExecutor() : entry.task.destination
      case .entering(let actor): actor
      }
    pass(to: entry.task, on: executor, at: time, suspending: false)
  }

  /// Another task runs within the same job.
  func pass(
    to task: SimulatedTask, on executor: OrreryExecutor, at time: Nanoseconds,
    suspending isSuspended: Bool = true
  ) {
    guard isRecording else { return }
    if isSuspended { noteSuspension() }
    if turns.last?.task !== task || turns.last?.time != time {
      if turns.count >= Self.capacity, lengthOfBody == nil {
        droppedNotes += turns.prefix(Self.capacity / 2).filter { !$0.notes.isEmpty }
        droppedNotes = droppedNotes.suffix(Self.capacity)
        turns.removeFirst(Self.capacity / 2)
        droppedTurns += Self.capacity / 2
      }
      turns.append(Turn(task: task, time: time))
    }
    (turns[turns.count - 1].resumePoints, turns[turns.count - 1].stop) = ([], nil)
    turns[turns.count - 1].overtaken += overtaken
    overtaken = []
    if let name = executor.identity.flatMap({ names[$0]?.text }),
      turns.last?.actors.contains(name) == false
    {
      turns[turns.count - 1].actors.append(name)
    }
  }

  func endJob() {
    if isRecording { noteSuspension() }
    isInJob = false
  }

  func suspend(_ job: SuspendedJob) {
    guard isRecording else { return }
    turns[turns.count - 1].stop = job.stop
    turns[turns.count - 1].resumePoints = Self.callers(on: job.fiber)
  }

  func overtake(_ tasks: [SimulatedTask]) { overtaken = tasks.filter { $0.number > 0 } }

  static func callers(on fiber: OpaquePointer?) -> [UInt] {
    [UInt](unsafeUninitializedCapacity: 24) { points, count in
      count = points.baseAddress.map { orrery_callers(fiber, $0, points.count) } ?? 0
    }
  }

  func started(_ task: SimulatedTask) {
    if isRecording { origins[task.number] = Self.callers(on: nil) }
    // Each turn looks at all of them.
    if active.count < Self.capacity { active.append(task) }
    if isRecording, isInJob { turns[turns.count - 1].started.append(task.label) }
  }

  func note(_ text: @autoclosure () -> String) {
    if isRecording, isInJob { turns[turns.count - 1].notes.append(text()) }
  }

  func bodyHasReturned() {
    if lengthOfBody == nil { lengthOfBody = turns.count }
  }

  func list(_ tasks: [SimulatedTask], blocked: [SuspendedJob]) {
    remaining =
      blocked.map {
        Turn(task: $0.task, time: .zero, resumePoints: Self.callers(on: $0.fiber), stop: $0.stop)
      }
      + tasks.filter { task in !blocked.contains { $0.task === task } }
      .map { Turn(task: $0, time: .zero, resumePoints: Self.resumePoints(of: $0)) }
  }

  func end(with failure: Failure) {
    isRecording = false
    if isInJob { noteCancellations() }
    if isInJob { turns[turns.count - 1].hasFailed = true }
    if failure.kind == .leak, let lengthOfBody { turns.removeLast(turns.count - lengthOfBody) }
  }

  private func noteCancellations() {
    active.removeAll { task in
      guard let address = task.address else { return task.completion != nil }
      guard orrery_is_cancelled(address) else { return false }
      turns[turns.count - 1].cancelled.append(task)
      return true
    }
  }

  private func noteSuspension() {
    guard let task = turns.last?.task else { return }
    noteCancellations()
    guard turns.last?.stop == nil else { return }
    turns[turns.count - 1].resumePoints = Self.resumePoints(of: task)
    turns[turns.count - 1].hasFinished = task.address == nil
  }

  private static func resumePoints(of task: SimulatedTask) -> [UInt] {
    guard let address = task.address else { return [] }
    return [UInt](unsafeUninitializedCapacity: 16) { points, count in
      count = points.baseAddress.map { orrery_resume_points(address, $0, points.count) } ?? 0
    }
  }

  /// Names an actor while it is certain to be alive.
  func meet(_ executor: OrreryExecutor) {
    guard let identity = executor.identity, identity != mainActor.identity,
      names[identity]?.actor == nil
    else { return }
    let actor: AnyObject = Unmanaged<AnyObject>.fromOpaque(identity).takeUnretainedValue()
    let type: String = "\(type(of: actor))"
    let number: Int = actorCounts[type, default: 0] + 1
    actorCounts[type] = number
    names[identity] = ActorName(actor: actor, text: number == 1 ? type : "\(type) #\(number)")
  }
}
