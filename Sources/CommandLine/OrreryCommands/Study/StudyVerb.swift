import Text

/// What somebody who studies a run can ask for, in the order in which `help` lists it.
enum StudyVerb: String, CaseIterable {
  // To move.
  case step, back, goto, until, run
  // To look.
  case events, diagram, state, nodes, net, timers, journal, clocks, faults, history
  case answers, why, check, goal
  // To intervene.
  case drop, deliver, delay, duplicate
  case cut, crash, powerLoss = "power-loss", pause, stepClock = "step-clock", fault
  case restart, resume, heal, ask
  // To compare.
  case fork, set, branches, `switch`, compare, diff, undo
  // To keep.
  case note, save, export
  case help, quit

  /// What a verb is for, as a heading over it and its like.
  enum Group: String, CaseIterable {
    case move = "MOVE"
    case look = "INSPECT"
    case intervene = "INTERVENE"
    case compare = "BRANCH"
    case keep = "SAVE"
  }

  /// The verb that a word stands for: its name, or any beginning of it; of several verbs the first.
  init?(word: String) {
    let aliases = ["?": StudyVerb.help, "exit": .quit, "log": .events, "clock-step": .stepClock]
    guard
      let verb = StudyVerb(rawValue: word) ?? aliases[word]
        ?? Self.allCases.first(where: { $0.rawValue.hasPrefix(word) })
    else { return nil }
    self = verb
  }

  /// The verb that somebody has typed.
  init(typed word: String) throws(StudyComplaint) {
    guard let verb = StudyVerb(word: word) else {
      let hint: String? = Suggestion.hint(for: word, among: Self.allCases.map(\.rawValue))
      throw StudyComplaint("there is no command \"\(word)\"", hint: hint ?? "help lists all")
    }
    self = verb
  }

  /// The fewest letters that stand for it.
  var shortForm: String {
    let prefixes = (1...rawValue.count).map { String(rawValue.prefix($0)) }
    return prefixes.first { StudyVerb(word: $0) == self } ?? rawValue
  }

  /// Whether it leaves the run, its branches and its notes as they are.
  var onlyLooks: Bool {
    group == .look
      || [.branches, .compare, .diff, .undo, .save, .export, .help, .quit].contains(self)
  }

  var group: Group {
    switch self {
    case .step, .back, .goto, .until, .run: .move
    case .events, .diagram, .state, .nodes, .net, .timers, .journal, .clocks, .faults, .history,
      .answers, .why, .check, .goal:
      .look
    case .drop, .deliver, .delay, .duplicate, .cut, .crash, .powerLoss, .pause, .stepClock, .fault,
      .restart, .resume, .heal, .ask:
      .intervene
    case .fork, .set, .branches, .switch, .compare, .diff, .undo: .compare
    case .note, .save, .export, .help, .quit: .keep
    }
  }

  /// What follows the verb, and what comes of it.
  var guide: (arguments: String, meaning: String) {
    switch self {
    case .step: ("[N|n2|message|10ms]", "step forward by events, node, message or time")
    case .back: ("[N|n2|message|10ms]", "step backward likewise")
    case .goto: ("#N|1.5s|start|end|violation", "go to an event or a virtual time")
    case .until: ("CONDITION", "run until a condition holds (alone: list them)")
    case .run: ("", "run to the end and check every property")
    case .events: ("[N]", "the last events")
    case .diagram: ("[N]", "the last events as a space-time diagram")
    case .state: ("[n2]", "roles, logs and data; of one node every field")
    case .nodes: ("", "process status and leadership")
    case .net: ("[n2]", "messages in flight")
    case .timers: ("[n2]", "pending timers")
    case .journal: ("", "write-ahead logs: records written and synced")
    case .clocks: ("", "local clocks, their offset and drift")
    case .faults: ("", "past, active and future faults")
    case .history: ("[N|n4]", "client operations and their results")
    case .answers: ("[KEY]", "the values that a read may return now")
    case .why: ("[#N|term@n2]", "the events that caused an event or a field's value")
    case .check: ("", "check the run up to here")
    case .goal: ("", "the scenario's properties and coverage goals")
    case .drop: ("MESSAGE", "drop a message")
    case .deliver: ("MESSAGE", "deliver a message now")
    case .delay: ("MESSAGE 10ms", "delay a message")
    case .duplicate: ("MESSAGE", "duplicate a message")
    case .cut: ("n1 [| n2 n3]", "partition nodes from all others, or from some")
    case .crash: ("n2", "crash a process")
    case .powerLoss: ("n2", "crash it and lose its unsynced writes")
    case .pause: ("n2", "pause a process")
    case .stepClock: ("n2 -200ms", "step a wall clock")
    case .fault: ("KIND ...", "inject any kind of fault")
    case .restart: ("n2", "restart a crashed node")
    case .resume: ("n2", "resume a paused process")
    case .heal: ("[N]", "end all active faults, or one")
    case .ask: ("n4 [OPERATION]", "make a client send its next request now, or a chosen one")
    case .fork: ("[NAME]", "continue in a copy of this branch")
    case .set: ("KEY=VALUE ...", "try other settings on the same faults, in a new branch")
    case .branches: ("", "list the branches")
    case .switch: ("BRANCH", "continue in another branch")
    case .compare: ("BRANCH", "the verdicts and states of two branches, side by side")
    case .diff: ("BRANCH", "where two branches diverge")
    case .undo: ("", "undo the last command")
    case .note: ("[TEXT]", "add a note (alone: list the notes)")
    case .save: ("FILE", "save this run as a replayable scenario")
    case .export: ("FILE", "save the commands, for --script")
    case .help: ("[COMMAND]", "list the commands, or explain one")
    case .quit: ("", "exit")
    }
  }
}
