import Determinism
import ProtocolKit

/// What comes of each input in each local state; a handler runs only when the pair is new.
struct StepTable {
  /// What the moves of a local state depend on.
  struct Outline: Equatable {
    let isUp: Bool
    let isSyncing: Bool
    let timerCount: UInt32
    let unsyncedCount: UInt32
  }

  /// One outcome of an input.
  struct Step {
    /// The local state afterwards.
    let local: ID
    /// The places of its letters in `sent`.
    let sent: Range<UInt32>
    /// How many outcomes the input has; they have consecutive numbers.
    var alternatives: UInt32 = 1
    let hasClientEvents: Bool
    let isViolation: Bool
  }

  /// What rules, histories and stories need to know about a step.
  struct Detail {
    /// Nil for a crash.
    var handling: Handling?
    var path: UInt64 = 0
    var clientEvents: ContiguousArray<ClientEvent> = []
    var violation: InvariantViolation?
  }

  private static let mostCombinations: UInt64 = 4_096

  let cluster: any InternedCluster
  private let nodeCount: Int
  private(set) var locals: Numbering<LocalState> = Numbering()
  private(set) var outlines: ContiguousArray<Outline> = []
  private(set) var letters: Numbering<Letter> = Numbering()
  /// What the search reads of each local state and letter; in a debug build `Numbering` is too slow for that.
  private(set) var machines: ContiguousArray<ID?> = []
  private(set) var routes: ContiguousArray<(link: UInt32, recipient: Int)> = []
  private(set) var steps: ContiguousArray<Step> = []
  private(set) var details: [Detail] = []
  private(set) var sent: ContiguousArray<ID> = []
  private var firstSteps: PairTable = PairTable()

  /// Creates the table; each node's state before its first start has the node's own number.
  init(of cluster: any InternedCluster, nodeCount: Int) {
    (self.cluster, self.nodeCount) = (cluster, nodeCount)
    for node in 0..<nodeCount { _ = number(of: LocalState(node: NodeID(node))) }
  }

  /// The outcomes of an input, one for each combination of the handler's choices.
  @inline(__always)
  mutating func outcomes(of input: Input, at local: ID) throws(Halt) -> Range<ID> {
    let first: ID =
      if let known = firstSteps[local, input.code] { known } else { try add(input, at: local) }
    return first..<first + steps[Int(first)].alternatives
  }

  func letters(of step: ID) -> ArraySlice<ID> {
    let places: Range<UInt32> = steps[Int(step)].sent
    return sent[Int(places.lowerBound)..<Int(places.upperBound)]
  }

  @inline(never)
  private mutating func add(_ input: Input, at number: ID) throws(Halt) -> ID {
    let first: Int = steps.count
    var local: LocalState = locals[number]
    switch input.kind {
    case .start: try add(.start, at: local)
    case .letter: try add(.message(letters[input.number]), at: local)
    case .timer:
      let timer: UInt64 = local.timers.remove(at: Int(input.number))
      try add(.timer(timer), at: local)
    case .sync:
      local.journal.finishSync()
      try add(.synced(local.journal.synced), at: local)
    case .crash, .powerLoss:
      local.crash()
      if input.kind == .powerLoss { local.journal.losePower(taking: Int(input.number)) }
      append(local, sending: [], detail: Detail())
    }
    steps[first].alternatives = UInt32(steps.count - first)
    firstSteps.insert(ID(first), for: number, and: input.code)
    return ID(first)
  }

  /// Calls a handler on every path.
  ///
  /// A path with fewer choices than another stands for all numbers that are congruent to it, and only the least of them
  /// counts. No path is missed: the one without its last digit comes earlier, and has more combinations than that path.
  private mutating func add(_ call: Call, at local: LocalState) throws(Halt) {
    var (path, end): (UInt64, UInt64) = (0, 1)
    while path < end {
      defer { path += 1 }
      let reaction = cluster.react(
        to: call, at: local, path: path, moment: .zero, isNarrated: false)
      end = max(end, reaction.choices.combinations)
      if let obstacle = obstacle(in: reaction) {
        throw refusal(of: call, at: local, because: obstacle)
      }
      guard path < reaction.choices.combinations || reaction.violation != nil else { continue }
      let late = cluster.react(to: call, at: local, path: path, moment: .late, isNarrated: false)
      guard reaction.isAlike(late, from: local) else {
        let again = cluster.react(to: call, at: local, path: path, moment: .zero, isNarrated: false)
        throw refusal(
          of: call, at: local,
          because: reaction.isAlike(again, from: local) ? Obstacle.clock : Obstacle.nondeterminism)
      }
      let after: LocalState = reaction.applied(to: local)
      let handling: Handling = Handling(
        call: call, before: local, after: after, sent: reaction.sent,
        journal: reaction.requests.journal, deeds: (reaction.deeds, late.deeds))
      let detail: Detail = Detail(
        handling: handling, path: path, clientEvents: reaction.requests.clientEvents,
        violation: reaction.violation)
      append(after, sending: reaction.sent, detail: detail)
    }
  }

  private enum Obstacle {
    static let clock: String =
      "depends on a clock, and the search has no time; let a timer stand for the deadline"
    static let nondeterminism: String =
      "gives different results for the same state and input; likely cause: a system generator, "
      + "shared state, or the order of a Set or Dictionary"
  }

  private func obstacle(in reaction: Reaction) -> String? {
    if reaction.choices.draws > 0 {
      return "draws 64 random bits, which cannot be enumerated; use effects.choose(among:)"
    }
    if reaction.choices.combinations > Self.mostCombinations {
      return "has more than \(Self.mostCombinations) combinations of choices"
    }
    if reaction.usesFiles { return "uses files, and the search models only the journal" }
    return reaction.sent.first { $0.recipient.denseIndex >= nodeCount }
      .map { "sends to \($0.recipient), which is not among the \(nodeCount) nodes of the model" }
  }

  private func refusal(of call: Call, at local: LocalState, because obstacle: String) -> Halt {
    .inconclusive("\(words(for: call, at: local)) \(obstacle)")
  }

  /// A handler and its input, as the subject of a sentence.
  func words(for call: Call, at local: LocalState) -> String {
    switch call {
    case .start: "the start of \(local.node)"
    case .message(let letter):
      "the handler of \(local.node) for \"\(cluster.words(forMessage: letter.message))\""
    case .timer(let timer):
      "the handler of \(local.node) for its \(cluster.name(ofTimer: timer, in: local.machine ?? 0)) timer"
    case .synced: "the handler of \(local.node) for a sync"
    }
  }

  private mutating func append(_ local: LocalState, sending mail: [Letter], detail: Detail) {
    let first: UInt32 = UInt32(sent.count)
    for letter in mail {
      sent.append(letters.number(of: letter))
      if routes.count < letters.elements.count {
        routes.append((letter.link, letter.recipient.denseIndex))
      }
    }
    steps.append(
      Step(
        local: number(of: local), sent: first..<UInt32(sent.count),
        hasClientEvents: !detail.clientEvents.isEmpty, isViolation: detail.violation != nil))
    details.append(detail)
  }

  private mutating func number(of local: LocalState) -> ID {
    let number: ID = locals.number(of: local)
    if Int(number) == outlines.count {
      machines.append(local.machine)
      outlines.append(
        Outline(
          isUp: local.machine != nil, isSyncing: local.journal.syncUnderWay != nil,
          timerCount: UInt32(local.timers.count),
          unsyncedCount: UInt32(local.journal.unsyncedCount)))
    }
    return number
  }

  /// The ghost after a step.
  func ghost(_ ghost: ID, after step: ID) throws(Halt) -> ID {
    guard let handling = details[Int(step)].handling else {
      return cluster.ghost(ghost, afterCrashOf: locals[steps[Int(step)].local])
    }
    let show = { (moment: Moment) in
      Result { () throws(InvariantViolation) in
        try cluster.ghost(ghost, after: handling, moment: moment)
      }
    }
    switch (show(.zero), show(.late)) {
    case (.success(let next), .success(let late)) where next == late: return next
    case (.failure(let violation), .failure): throw .violation(violation, isAtRest: false)
    case (.success, _), (.failure, .success):
      throw .inconclusive(
        "what the rules make of \(words(for: handling.call, at: handling.before)) depends on a "
          + "clock or is not repeatable, and the search has no time")
    }
  }
}

extension Reaction {
  fileprivate func applied(to local: LocalState) -> LocalState {
    var local: LocalState = local
    local.machine = machine
    local.carryOut(requests)
    return local
  }

  /// Whether both leave the same world; the delays of timers and the order among recipients are no part of it.
  fileprivate func isAlike(_ other: Reaction, from local: LocalState) -> Bool {
    let events = (requests.clientEvents, other.requests.clientEvents)
    return applied(to: local) == other.applied(to: local)
      && sent.sorted { $0.link < $1.link } == other.sent.sorted { $0.link < $1.link }
      && events.0.map(HistoryTable.Content.init) == events.1.map(HistoryTable.Content.init)
      && choices.choiceCount == other.choices.choiceCount && usesFiles == other.usesFiles
      && violation?.property == other.violation?.property
  }
}
