import Determinism
import Exploration
import OrreryBase
import ProtocolKit
import Scenarios
import Simulation
import Terminal
import Text

/// How one run becomes several.
extension StudySession {
  /// A name for the next branch of another one, such as `main-1`.
  func freeName(after name: String) -> String {
    let taken = state.branches.map(\.name)
    return (1...).lazy.map { "\(name)-\($0)" }.first { !taken.contains($0) } ?? name
  }

  /// Goes on in a copy of this branch.
  mutating func add(branch name: String) {
    let origin = (state.branch.name, state.branch.here)
    var branch = Branch(name: name, run: run, origin: origin)
    (branch.seen, branch.variant) = (branch.here, state.branch.variant)
    state.branches.append(branch)
    state.current = state.branches.count - 1
  }

  mutating func fork(_ words: StudyWords) throws(StudyComplaint) -> [String] {
    let name = words.first ?? freeName(after: state.branch.name)
    guard !state.branches.contains(where: { $0.name == name }) else {
      throw StudyComplaint("there is a branch \"\(name)\" already", hint: "switch \(name)")
    }
    let origin = state.branch.name
    add(branch: name)
    return ["now in \(name), a copy of \(origin) from #\(world.eventCount) on"]
  }

  /// The place of a branch by its name.
  private func place(of word: String) throws(StudyComplaint) -> Int {
    guard let place = state.branches.firstIndex(where: { $0.name == word }) else {
      let names = state.branches.map(\.name)
      let hint = Suggestion.hint(for: word, among: names)
      throw StudyComplaint(
        "there is no branch \"\(word)\"", hint: hint ?? "branches lists them")
    }
    return place
  }

  mutating func switchBranch(_ words: StudyWords) throws(StudyComplaint) -> [String] {
    state.current = try place(of: try words.required("the name of a branch"))
    return arrival
  }

  /// All branches with where they come from and what was done by hand in them.
  var branches: [String] {
    TextLayout.columns(
      state.branches.enumerated().map { place, branch in
        let count = branch.run.interventions.count
        return [
          place == state.current ? "*" : " ", branch.name, "at \(branch.here)",
          branch.origin.map { "from \($0.name) \($0.event)" } ?? "",
          count == 0 ? "" : TextLayout.counted(count, noun: "intervention"),
          branch.variant?.summary ?? "",
        ]
      }
    ).map(\.trimmingBlanks)
  }

  /// The verdicts of two branches, and what differs where they stand.
  func compare(_ words: StudyWords) throws(StudyComplaint) -> [String] {
    let other: Branch = try otherBranch(in: words)
    guard state.branch.variant?.draft == other.variant?.draft else { return results(beside: other) }
    return divergence(from: other) { branch, _ in
      StudyText.verdict(ofRunUpTo: branch.run.judged().outcome)
    } + (parting(from: other) == nil ? [] : differences(to: other))
  }

  /// Where two branches part, and what comes next in each.
  func diff(_ words: StudyWords) throws(StudyComplaint) -> [String] {
    let other: Branch = try otherBranch(in: words)
    guard state.branch.variant?.draft == other.variant?.draft else {
      throw StudyComplaint(
        "the events of branches with different settings cannot be matched",
        hint: "compare shows their results")
    }
    return divergence(from: other) { branch, parting in
      branch.run.events(parting.number + 1...parting.number + 3)
        .map { TextLayout.truncated(EventLog.line($0), to: width - 2) }
    }
  }

  private func otherBranch(in words: StudyWords) throws(StudyComplaint) -> Branch {
    state.branches[try place(of: try words.required("the name of another branch"))]
  }

  /// The last event that two branches share; nil if they have the same interventions.
  private func parting(from other: Branch) -> EventID? {
    let common: Int = zip(run.interventions, other.run.interventions).prefix { $0 == $1 }.count
    return [run, other.run].compactMap { $0.interventions.dropFirst(common).first?.after }.min()
  }

  private func divergence(from other: Branch, showing lines: (Branch, EventID) -> [String])
    -> [String]
  {
    guard let parting = parting(from: other) else {
      return ["\(state.branch.name) and \(other.name) do not diverge"]
    }
    var all: [String] = [
      parting == .genesis ? "they diverge at the start" : "the same until \(parting)"
    ]
    for branch in [state.branch, other] {
      all.append("\(branch.name), at \(branch.here):")
      all += lines(branch, parting).map { "  " + $0 }
    }
    return all
  }

  /// What comes of the whole runs of two branches with different settings, whose events cannot be matched.
  private func results(beside other: Branch) -> [String] {
    let results: [String] = [state.branch, other].flatMap { branch in
      ["\(branch.name), with \(branch.variant?.summary ?? "the scenario's settings"), at its end:"]
        + StudyText.verdict(of: branch.run.record(.none).outcome).map { "  " + $0 }
    }
    let places: String =
      "\(state.branch.name) at \(world.now), \(other.name) at \(other.run.world.now):"
    return results + [places] + differences(to: other)
  }

  /// What the servers show otherwise in another branch, in the words of `state`.
  private func differences(to other: Branch) -> [String] {
    let room: Int = (width - 30) / 2
    let rows: [[String]] = cluster.servers.flatMap { node -> [[String]] in
      var (own, others) = (world.facts(of: node), other.run.world.facts(of: node))
      // A server that is down has nothing else to compare.
      if (world.status(of: node) == .down) != (other.run.world.status(of: node) == .down) {
        own = [("status", world.condition(of: node))]
        others = [("status", other.run.world.condition(of: node))]
      }
      let names: [String] = (own + others).map(\.name).withoutRepeats
      return names.compactMap { name in
        let values: [String] = [own, others].map { $0.first { $0.name == name }?.value ?? "-" }
        guard values[0] != values[1] else { return nil }
        return ["\(node) \(name)"] + values.map { TextLayout.truncated($0, to: room) }
      }
    }
    guard rows.isEmpty else {
      return TextLayout.columns([["", state.branch.name, other.name]] + rows)
        .map { TextLayout.truncated($0.trimmingBlanks, to: width) }
    }
    let differing: NodeID? = cluster.servers.first {
      world.state(of: $0) != other.run.world.state(of: $0)
    }
    guard let differing else { return ["the servers have the same state in both"] }
    return ["the servers differ only in internal fields, which state \(differing) shows"]
  }
}

extension Simulator {
  /// What an operator would see of a node; its raw fields only if it has no view.
  fileprivate func facts(of node: NodeID) -> [StateView.Fact] {
    guard let view = stateView(of: node) else { return state(of: node).map { ($0.name, $0.text) } }
    let logs: [StateView.Fact] = view.logs.map { log in
      ("\(log.name), last index", log.indices.last?.description ?? "none")
    }
    return [("role", view.role)] + view.facts + view.rows + logs
  }
}
