import Determinism
import Exploration
import ProtocolKit
import Simulation

/// A run that somebody studies by commands: its branches, and how they came to be.
///
/// A command turns into lines of text and perhaps another state; nothing here reads or writes.
struct StudySession {
  /// One course that the run takes, and where somebody stands in it.
  struct Branch {
    let name: String
    var run: StudiedRun
    /// The branch that it comes from, and the last event that both have.
    var origin: (name: String, event: EventID)?
    /// The farthest event that somebody has seen in it.
    var seen = EventID.genesis
    /// Its scenario, if `set` has changed that.
    var variant: Variant?
    /// Where `until violation` has stopped, as long as nothing was done by hand since.
    var harm: HarmfulEvent?

    /// The event at which it stands.
    var here: EventID { EventID(run.world.eventCount) }
  }

  /// Something that was written down at an event.
  struct Note {
    let text: String
    let branch: String
    let event: EventID
  }

  /// What a command can change, and `undo` brings back.
  struct State {
    var branches: [Branch]
    var current = 0
    var notes: [Note] = []
    /// The commands that led here.
    var commands: [String] = []

    /// The branch in which somebody stands.
    var branch: Branch {
      get { branches[current] }
      set { branches[current] = newValue }
    }
  }

  /// The scenario with which the study began.
  let file: ScenarioFile
  /// What opens it again with other settings.
  let product: Product
  let seed: UInt64
  /// How wide lines may be.
  let width: Int
  var state: State
  private var earlier: [State] = []
  /// Whether somebody wants to leave.
  private(set) var isOver = false

  /// Begins to study the run of a seed; nil if there is nothing to study.
  init?(_ file: ScenarioFile, of product: Product, seed: UInt64, width: Int) {
    guard let run = Self.run(of: file.experiment, seed: seed) else { return nil }
    (self.file, self.product, self.seed, self.width) = (file, product, seed, width)
    state = State(branches: [Branch(name: "main", run: run)])
  }

  /// The run of a seed before its first event; nil if there is no world behind it.
  static func run(of experiment: Experiment, seed: UInt64) -> StudiedRun? {
    experiment.simulation?(seed).study(seed: seed) ?? experiment.study(seed: seed)
  }

  /// The scenario of the branch in which somebody stands.
  var fileOfBranch: ScenarioFile { state.branch.variant?.file ?? file }

  /// The run where somebody stands.
  var run: StudiedRun { state.branch.run }
  /// The world there.
  var world: Simulator { run.world }
  var cluster: ClusterShape { world.configuration.cluster }

  /// What stands before each command.
  var prompt: String { "[\(state.branch.name) \(world.now) #\(world.eventCount)] > " }

  /// Carries out a command and returns what there is to read.
  mutating func perform(_ line: String) throws(StudyComplaint) -> [String] {
    let words = line.split(separator: " ").map(String.init)
    guard let word = words.first, !word.hasPrefix("#") else { return [] }
    let verb: StudyVerb = try StudyVerb(typed: word)
    let arguments = StudyWords(Array(words.dropFirst()), in: world)
    guard !verb.onlyLooks else { return try look(verb, with: arguments) }
    let before = state
    do throws(StudyComplaint) {
      let lines = try change(verb, with: arguments)
      earlier.append(before)
      state.commands.append(line)
      return StudyText.fitted(lines, to: width)
    } catch {
      state = before
      throw error
    }
  }

  /// Carries out a verb that may change where somebody stands, and in what.
  private mutating func change(
    _ verb: StudyVerb, with words: StudyWords
  ) throws(StudyComplaint) -> [String] {
    switch verb {
    case .step: try step(words)
    case .back: try back(words)
    case .goto: try goTo(words)
    case .until: try goOn(until: words)
    case .run: runToEnd()
    case .fork: try fork(words)
    case .set: try set(words)
    case .switch: try switchBranch(words)
    case .note: note(words)
    default: try intervene(verb, with: words)
    }
  }

  private mutating func look(
    _ verb: StudyVerb, with words: StudyWords
  ) throws(StudyComplaint) -> [String] {
    switch verb {
    case .undo: return try undo()
    case .quit:
      isOver = true
      return []
    case .help: return try StudyHelp(width: width).lines(about: words.first)
    case .branches: return StudyText.fitted(branches, to: width)
    case .compare: return StudyText.fitted(try compare(words), to: width)
    case .diff: return StudyText.fitted(try diff(words), to: width)
    case .save: return try save(words)
    case .export: return try export(words)
    default:
      let lines: [String] = try StudyView(of: self, width: width).lines(verb, with: words)
      return verb == .diagram ? lines : StudyText.fitted(lines, to: width)
    }
  }

  private mutating func undo() throws(StudyComplaint) -> [String] {
    guard let last = earlier.popLast() else { throw StudyComplaint("there is nothing to undo") }
    let command = state.commands.last ?? ""
    state = last
    return ["undone: \(command)"]
  }
}
