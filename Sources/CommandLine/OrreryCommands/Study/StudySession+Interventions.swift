import Determinism
import Exploration
import ProtocolKit
import Scenarios
import Simulation
import Text

/// How somebody changes what happens.
extension StudySession {
  mutating func intervene(
    _ verb: StudyVerb, with words: StudyWords
  ) throws(StudyComplaint) -> [String] {
    switch verb {
    case .drop, .deliver, .delay, .duplicate:
      let lines = try carryOut([try messageDeed(verb, with: words)])
      return verb == .deliver ? lines + next : lines
    case .ask: return try carryOut([.ask(try words.node(try words.required("a client")))]) + next
    case .restart, .resume, .heal:
      return try carryOut(try faultsToEnd(verb, with: words).map { .end(fault: $0.number) })
    default: return try carryOut([try faultDeed(verb, with: words)])
    }
  }

  /// The very next event, in which something happens that was moved to this instant.
  private var next: [String] {
    mutating get {
      go(to: EventID(world.eventCount + 1))
      return arrival
    }
  }

  /// Does some things one after the other, in a branch of their own if they change the past.
  private mutating func carryOut(_ deeds: [Intervention.Deed]) throws(StudyComplaint) -> [String] {
    var lines: [String] = []
    if state.branch.seen > state.branch.here {
      let name = freeName(after: state.branch.name)
      add(branch: name)
      lines.append("this changes the past: new branch \(name)")
    }
    let mark = WorldMark.interventionMissed.rawValue
    for deed in deeds {
      let missed = world.marks[mark] ?? 0
      state.branch.run.intervene(deed)
      guard world.marks[mark] ?? 0 == missed else {
        throw StudyComplaint(run.event?.text ?? "that cannot be done")
      }
      lines += arrival
    }
    state.branch.seen = state.branch.here
    return lines
  }

  private func messageDeed(
    _ verb: StudyVerb, with words: StudyWords
  ) throws(StudyComplaint) -> Intervention.Deed {
    let name = try words.required("the name of a message, as net shows it,")
    // What one event sent to one node needs no further words.
    let found = world.messagesUnderWay.map(\.id).filter {
      $0.description == name || "\($0)".hasPrefix("\(name)-")
    }
    guard let message = found.first else {
      throw StudyComplaint("no message \(name) is in flight", hint: "net shows all")
    }
    guard found.count == 1 else {
      throw StudyComplaint("\(name) may be \(Sentence.list(found.map(\.description), with: "or"))")
    }
    switch verb {
    case .drop: return .drop(message)
    case .deliver: return .deliver(message)
    case .duplicate: return .duplicate(message)
    default:
      guard words.all.count > 1 else {
        throw StudyComplaint("how much later?", hint: "such as delay \(name) 50ms")
      }
      let span = try StudyWords.span(words.all[1])
      guard span > .zero else { throw StudyComplaint("a message cannot arrive earlier than sent") }
      return .delay(message, by: span)
    }
  }

  /// The active faults that keep a node from running, or those that somebody names.
  private func faultsToEnd(
    _ verb: StudyVerb, with words: StudyWords
  ) throws(StudyComplaint) -> [FaultView] {
    let active = world.faults.filter { $0.status == .active }
    guard verb == .heal else {
      let node = try words.node(try words.required("a node"))
      let found = active.filter { fault in
        fault.fault.victims.contains(node)
          && (verb == .restart ? fault.fault.isDowntime : fault.fault.isPause)
      }
      guard found.isEmpty else { return found }
      throw StudyComplaint("no fault keeps \(node) \(verb == .restart ? "down" : "paused")")
    }
    guard let word = words.first else {
      guard active.isEmpty else { return active }
      throw StudyComplaint("no fault is active")
    }
    guard let fault = active.first(where: { "\($0.number + 1)" == word }) else {
      throw StudyComplaint("fault \(word) is not active", hint: "faults shows all")
    }
    return [fault]
  }

  private func faultDeed(
    _ verb: StudyVerb, with words: StudyWords
  ) throws(StudyComplaint) -> Intervention.Deed {
    var words = words.all
    let name: String
    switch verb {
    case .cut: name = FaultKind.cut.rawValue
    case .stepClock: name = FaultKind.clockStep.rawValue
    case .fault:
      guard !words.isEmpty else {
        throw StudyComplaint(
          "which fault?",
          hint: FaultKind.allCases.filter { !$0.needsHosts }.map(\.rawValue).joined(separator: ", ")
        )
      }
      name = words.removeFirst()
    default: name = verb.rawValue
    }
    var members: [(key: String, value: JSON5Value)] = [("do", JSON5Value(made: .string(name)))]
    if let kind = FaultKind(rawValue: name) {
      members += try FaultWords(words, about: kind, in: cluster).members
    }
    do throws(ScenarioError) {
      return try file.scenario(of: seed).deed(members)
    } catch {
      throw StudyComplaint(error.message, hint: error.hint)
    }
  }
}
