import Determinism
import Exploration
import OrreryPlatform
import Reporting

/// Workers in processes of their own, which talk in lines of JSON.
///
/// A question is one line on a worker's stdin, an answer one line on its stdout with an empty line
/// behind it, because long lines arrive in pieces.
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
    /// To go on waiting; it looks for itself.
    case ignored
    /// To give up: at once after a signal, and when the grace period after the deadline ends.
    case thrown
    /// To get a grace period of its own, for work that saves what the command has reached.
    case deferred
  }

  private struct Worker {
    let number: Int
    var openQuestions = 0
    var isDismissed = false
    var pieces = ""
    /// What its runtime tells when it traps: a backtrace of every trap would bury the campaign.
    var backtrace = Backtrace()
    /// When it last answered or was asked something, on the clock of `waited`.
    var lastSign: TimeInterval = 0
    /// How many times the limit of one run it may take for an answer.
    var allowance: Double = 1
  }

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

  /// Creates a pool whose workers know the scenarios of some files.
  init(
    _ files: [ScenarioFile], in surroundings: Surroundings = .plain,
    interruption: Interruption = .thrown
  ) {
    limits = files.first?.limits ?? WorkLimits()
    let folder = files.first.map { ["--scenarios", $0.folder] } ?? []
    words = ["worker"] + files.map(\.reference) + folder + ProgramPermission.options
    self.surroundings = surroundings
    self.interruption = interruption
    setenv("SWIFT_BACKTRACE", Backtrace.setting, 1)
  }

  mutating func start() throws(CommandFailure) -> Int {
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
    workers.append(Worker(number: pool.add(child)))
    return workers[workers.count - 1].number
  }

  mutating func ask(_ question: Question, of worker: Int) {
    guard let index = workers.firstIndex(where: { $0.number == worker }) else { return }
    if workers[index].openQuestions == 0 { workers[index].lastSign = waited }
    workers[index].openQuestions += 1
    // An ablation is one answer for a hundred reruns or more.
    workers[index].allowance = if case .ablation = question.matter { 10 } else { 1 }
    // Whether it still reads shows soon enough: its end is an event.
    _ = pool.process(worker)?.send(StableJSON.line(question))
  }

  mutating func dismiss(_ worker: Int) {
    guard let index = workers.firstIndex(where: { $0.number == worker }) else { return }
    workers[index].isDismissed = true
    pool.process(worker)?.closeInput()
  }

  mutating func stop() {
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
      case .ended(let child, let exit): events.append(try bury(child, exit: exit))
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
    guard let index = workers.firstIndex(where: { $0.number == child }) else { return nil }
    guard line.isEmpty else {
      workers[index].pieces += line
      return nil
    }
    let text = workers[index].pieces
    guard workers[index].openQuestions > 0,
      let answer = StableJSON.read(text, as: Answer.self)
    else {
      throw CommandFailure(
        "\(Program.name): a worker said \"\(text.prefix(200))\"; is it another version of orrery?\n",
        code: .internalError)
    }
    workers[index].pieces = ""
    workers[index].openQuestions -= 1
    workers[index].lastSign = waited
    return .answered(worker: child, answer)
  }

  /// Hands on what a worker says to people, such as the prints of a protocol under test.
  private mutating func pass(_ line: String, from child: Int) {
    guard let index = workers.firstIndex(where: { $0.number == child }),
      !workers[index].backtrace.read(line)
    else { return }
    StandardError.write(line + "\n")
  }

  private mutating func bury(_ child: Int, exit: ChildExit) throws(CommandFailure) -> WorkerEvent {
    guard let index = workers.firstIndex(where: { $0.number == child }) else {
      return .left(worker: child)
    }
    let worker = workers.remove(at: index)
    switch exit {
    case .signal(let signal) where !isStopping:
      return .died(worker: child, worker.backtrace.death(of: signal))
    case .code where worker.openQuestions > 0 && !isStopping:
      throw CommandFailure(
        "\(Program.name): a worker ended without an answer\n", code: .internalError)
    case .code where !worker.isDismissed && !isStopping:
      throw CommandFailure("\(Program.name): a worker ended by itself\n", code: .internalError)
    case .code, .signal: return .left(worker: child)
    }
  }

  /// Ends workers that take too long or too much, by the signals with which a system does so.
  private mutating func endExcesses() {
    guard waited - lookedAt > 0.05 else { return }
    lookedAt = waited
    for worker in workers where worker.openQuestions > 0 {
      guard let process = pool.process(worker.number) else { continue }
      if waited - worker.lastSign > limits.secondsOfRun * worker.allowance {
        process.signal(SIGXCPU)
      } else if WatchedWork.heldBytes(by: process.identifier) > limits.bytesOfRun {
        process.signal(SIGXFSZ)
      }
    }
  }
}
