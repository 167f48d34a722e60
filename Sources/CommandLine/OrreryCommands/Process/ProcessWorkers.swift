import Terminal
import Determinism
import Exploration
import OrreryPlatform
import Reporting
import Supervisor

/// Workers in processes of their own, which talk in lines of JSON.
///
/// A question is one line on a worker's stdin, an answer one line on its stdout with an empty line
/// behind it, because long lines arrive in pieces.
///
/// A worker dies only of what the system under test did. After any other end of its process it gets a new one,
/// which callers do not notice; see `WorkerLoss`.
struct ProcessWorkers: WorkerPool {
  /// What surrounds a worker and must not change what it finds out.
  struct Surroundings {
    let name: String
    /// The program to run; this very one if nil.
    var program: String?
    /// Whether the process hashes with a fixed seed instead of one of its own.
    var fixesHashSeed = false
    /// How many odd blocks of memory the process holds, so that addresses differ.
    var ballast = 0

    /// Another process of this program and nothing else.
    static let plain = Surroundings(name: "another process")
  }

  /// What a caller wants when somebody asks the process to stop, or the time of the command is over.
  enum Interruption {
    /// To go on waiting; it looks for itself. Such a caller runs a campaign, which can have undecided runs.
    case ignored
    /// To give up: at once after a signal, and when the grace period after the deadline ends.
    case thrown
    /// To get a grace period of its own, for work that saves what the command has reached.
    case deferred
  }

  private struct Worker {
    let number: Int
    /// Its present process, by the number in the pool.
    var child: Int
    /// Those without an answer, the oldest first.
    var questions: [Question] = []
    var isDismissed = false
    var pieces = ""
    /// What its runtime tells when it traps: a backtrace of every trap would bury the campaign.
    var backtrace = Backtrace()
    /// The time of the oldest question, from the first look at it on.
    var clock: RunClock?
    /// The limit for which its process was ended.
    var excess: WorkerLoss?
    /// Whether the oldest question is being asked a second time.
    var isRetrying = false
    /// What it has last said of that run.
    var time: Int64?
    var busyThread: String?
    /// When it gave its last answer, on the clock of `waited`.
    var since: TimeInterval = 0
  }

  /// The name of each scenario, and whether its nodes are external programs.
  private let scenarios: [(name: String, runsPrograms: Bool)]
  private let limits: WorkLimits
  /// When the pool first saw that it has to end, on the clock of `waited`.
  private var overSince: TimeInterval?
  /// When time and memory of the workers were last looked at, on the same clock.
  private var lookedAt: TimeInterval = 0

  private let words: [String]
  private let surroundings: Surroundings
  private let interruption: Interruption
  private var pool = ChildPool()
  private var workers: [Worker] = []
  /// The seconds spent on waiting for workers, but for those in which the machine or all of its
  /// processes stood still: no worker is hung because somebody closed a lid.
  private var waited: TimeInterval = 0
  private var isStopping = false
  var noteWrongBranch: () -> Void = {}
  /// Hears of the run that has been under way for longest when the pool is stopped.
  var noteUnfinished: (Question) -> Void = { _ in }

  /// Creates a pool whose workers know the scenarios of some files.
  init(
    _ files: [ScenarioFile], in surroundings: Surroundings = .plain,
    interruption: Interruption = .thrown, usesSnapshots: Bool = false
  ) {
    limits = files.first?.limits ?? WorkLimits()
    scenarios = files.map { ($0.experiment.name, $0.runsPrograms) }
    let folder = files.first.map { ["--scenarios", $0.folder] } ?? []
    let mode: [String] = usesSnapshots && SnapshotWorker.setting != "off" ? ["--snapshots"] : []
    words = ["worker"] + files.map(\.reference) + folder + mode + ProgramPermission.options
    self.surroundings = surroundings
    self.interruption = interruption
    setenv("SWIFT_BACKTRACE", Backtrace.setting, 1)
  }

  private var slowest: Worker? {
    workers.filter { !$0.questions.isEmpty }.min { $0.since < $1.since }
  }

  mutating func start() throws(CommandFailure) -> Int {
    let child: Int = try spawn()
    workers.append(Worker(number: child, child: child))
    return child
  }

  private mutating func spawn() throws(CommandFailure) -> Int {
    let ballast = surroundings.ballast > 0 ? ["--ballast", "\(surroundings.ballast)"] : []
    let words = words + ballast
    if surroundings.fixesHashSeed { setenv("SWIFT_DETERMINISTIC_HASHING", "1", 1) }
    defer { if surroundings.fixesHashSeed { unsetenv("SWIFT_DETERMINISTIC_HASHING") } }
    let child: ChildProcess
    do throws(ProcessError) {
      child =
        if let program = surroundings.program {
          try ChildProcess.spawn(program, arguments: words, standardError: .captured)
        } else {
          try ChildProcess.spawnSelf(words, standardError: .captured)
        }
    } catch {
      throw CommandFailure(
        "\(Program.name): cannot start a worker: \(error)\n", code: .internalError)
    }
    return pool.add(child)
  }

  mutating func ask(_ question: Question, of worker: Int) {
    guard let index = workers.firstIndex(where: { $0.number == worker }) else { return }
    workers[index].questions.append(question)
    // Whether it still reads shows soon enough: its end is an event.
    _ = pool.process(workers[index].child)?.send(StableJSON.line(question))
  }

  mutating func dismiss(_ worker: Int) {
    guard let index = workers.firstIndex(where: { $0.number == worker }) else { return }
    workers[index].isDismissed = true
    pool.process(workers[index].child)?.closeInput()
  }

  mutating func stop() {
    if !isStopping, let question = slowest?.questions.first { noteUnfinished(question) }
    isStopping = true
    pool.signal(SIGKILL)
  }

  mutating func wait() throws(CommandFailure) -> [WorkerEvent] {
    var events: [WorkerEvent] = []
    let began = Date()
    let heard = pool.wait(milliseconds: 50)
    waited += min(max(Date().timeIntervalSince(began), 0), 1)
    for event in heard {
      switch event {
      case .line(let child, let line):
        if let answer = try accept(line, from: child) { events.append(answer) }
      case .errorLine(let child, let line): pass(line, from: child)
      case .ended(let child, let exit): events += try bury(child, exit: exit)
      }
    }
    if hasToGiveUp() { throw WorkLimits.cutOff("a run") }
    endExcesses()
    return events
  }

  private mutating func hasToGiveUp() -> Bool {
    guard limits.isOver else { return false }
    let since = overSince ?? waited
    overSince = since
    return switch interruption {
    case .ignored: false
    case .thrown: Interrupt.isRequested || limits.secondsLeft ?? 1 <= 0
    case .deferred: waited - since >= WorkLimits.grace
    }
  }

  private mutating func accept(
    _ line: String, from child: Int
  ) throws(CommandFailure) -> WorkerEvent? {
    guard let index = workers.firstIndex(where: { $0.child == child }) else { return nil }
    guard line.isEmpty else {
      workers[index].pieces += line
      return nil
    }
    let text = workers[index].pieces
    guard !workers[index].questions.isEmpty,
      let answer = StableJSON.read(text, as: Answer.self)
    else {
      throw CommandFailure(
        "\(Program.name): a worker said \"\(text.prefix(200))\"; is it another version of orrery?\n",
        code: .internalError)
    }
    workers[index].pieces = ""
    workers[index].questions.removeFirst()
    // An answer that overtook the end for a limit stands, and the next question is not to blame.
    (workers[index].clock, workers[index].excess, workers[index].isRetrying) = (nil, nil, false)
    (workers[index].time, workers[index].busyThread) = (nil, nil)
    workers[index].since = waited
    return .answered(worker: workers[index].number, answer)
  }

  /// Hands on what a worker says to people, such as the prints of a protocol under test.
  private mutating func pass(_ line: String, from child: Int) {
    guard let index = workers.firstIndex(where: { $0.child == child }) else { return }
    if line == Heartbeat.restart { return workers[index].clock = nil }
    if line == Heartbeat.wrongBranch { return noteWrongBranch() }
    if line.hasPrefix(Heartbeat.busyPrefix) {
      return workers[index].busyThread = String(line.dropFirst(Heartbeat.busyPrefix.count))
    }
    if let status = Heartbeat.status(in: line) {
      // Virtual time is bounded, so a run that gets on will end; a limit of the user's choice holds all the same.
      if limits.runTimeout == nil, status.time != workers[index].time { workers[index].clock = nil }
      workers[index].time = status.time
      if let slowest, slowest.child == child, let seed = slowest.questions.first?.seed {
        let text: String = "seed \(SeedText.format(seed)), \(status.text)"
        RunProgress.feed.post(ClusterFeed.Status(time: status.time, text: text))
      }
      return
    }
    guard !workers[index].backtrace.read(line) else { return }
    StandardError.write(line + "\n")
  }

  private mutating func bury(_ child: Int, exit: ChildExit) throws(CommandFailure) -> [WorkerEvent]
  {
    guard let index = workers.firstIndex(where: { $0.child == child }) else { return [] }
    let worker = workers.remove(at: index)
    guard !isStopping, !worker.isDismissed || !worker.questions.isEmpty else {
      return [.left(worker: worker.number)]
    }
    guard case .signal(let signal) = exit else {
      let how: String = worker.questions.isEmpty ? "by itself" : "without an answer"
      throw CommandFailure("\(Program.name): a worker ended \(how)\n", code: .internalError)
    }
    let loss: WorkerLoss = worker.excess ?? WorkerLoss(worker.backtrace.death(of: signal))
    let runsPrograms: Bool =
      worker.questions.first.map { scenarios[$0.scenario].runsPrograms } ?? false
    if let death = loss.death(runningPrograms: runsPrograms) {
      return [.died(worker: worker.number, death)]
    }
    guard let question = worker.questions.first, worker.isRetrying || !loss.isWorthRetrying else {
      try replace(worker, asking: worker.questions, isRetrying: !worker.questions.isEmpty)
      return []
    }
    let reason: String = loss.reason(ofSeed: question.seed, busyIn: worker.busyThread)
    // Whatever else repeats a run would take an undecided one for a run that differs, or for a mended bug.
    guard interruption == .ignored, case .outcome = question.matter else {
      throw WorkerLoss.failure(because: reason)
    }
    try replace(worker, asking: Array(worker.questions.dropFirst()), isRetrying: false)
    let outcome: Outcome = Outcome(
      unfinishedIn: scenarios[question.scenario].name, seed: question.seed, because: reason)
    return [.answered(worker: worker.number, .outcome(outcome))]
  }

  private mutating func replace(_ worker: Worker, asking questions: [Question], isRetrying: Bool)
    throws(CommandFailure)
  {
    let child: Int = try spawn()
    workers.append(
      Worker(number: worker.number, child: child, isRetrying: isRetrying, since: waited))
    for question in questions { ask(question, of: worker.number) }
    if worker.isDismissed { dismiss(worker.number) }
  }

  /// Ends the processes of workers that take too long or too much.
  private mutating func endExcesses() {
    guard waited - lookedAt > 0.05 else { return }
    lookedAt = waited
    for (index, worker) in workers.enumerated() where worker.excess == nil {
      guard let question = worker.questions.first, let process = pool.process(worker.child) else {
        continue
      }
      // An ablation is one answer for a hundred reruns or more.
      let allowance: Double = if case .ablation = question.matter { 10 } else { 1 }
      var clock: RunClock =
        worker.clock ?? RunClock(limit: limits.secondsOfRun * allowance, at: waited)
      if clock.isOver(at: waited, reading: { ProcessActivity(of: process.identifier) }) {
        workers[index].excess = .outOfTime
      } else if WatchedWork.heldBytes(by: process.identifier) > limits.bytesOfRun {
        workers[index].excess = .outOfMemory
      }
      workers[index].clock = clock
      if workers[index].excess != nil { process.signal(SIGKILL) }
    }
  }
}
