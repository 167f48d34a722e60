/// Where the parts of a state lie among its words: these three, a local state for each node, then the letters.
///
/// Letters are sorted: by number in an unordered network, and by link and age in an ordered one.
enum Layout {
  static let budget: Int = 0
  static let ghost: Int = 1
  static let history: Int = 2
  static let locals: Int = 3
}

/// A kind of bounded move; a state counts in six bits of one word how many of each have led to it.
enum Budget: UInt8, CaseIterable {
  case timeouts, losses, duplicates, crashes, powerLosses

  static let most: Int = 63

  var unit: ID { 1 << (6 * ID(rawValue)) }

  func used(in word: ID) -> Int { Int(word >> (6 * ID(rawValue))) & Self.most }
}

extension ModelBounds {
  @inline(__always)
  subscript(budget: Budget) -> Int {
    switch budget {
    case .timeouts: timeouts
    case .losses: losses
    case .duplicates: duplicates
    case .crashes: crashes
    case .powerLosses: powerLosses
    }
  }
}

/// Something that can happen in a state.
struct Move {
  let node: Int
  /// What the node takes; nil if a letter for it is lost.
  let input: Input?
  /// The place of its letter among the words of the state, if it has one.
  var letter: Int?
  var budget: Budget?
}

/// The moves of states.
extension Search {
  var firstLetter: Int { Layout.locals + nodeCount }

  /// Nodes start in their order before anything else happens; the states in between are no states of the model.
  func hasStarted(_ state: Words) -> Bool { state[firstLetter - 1] >= nodeCount }

  /// Whether all nodes are up, and no message, timer or sync is pending.
  func isAtRest(_ state: Words) -> Bool {
    state.count == firstLetter
      && state[Layout.locals...].allSatisfy { local in
        let outline: StepTable.Outline = table.outlines[Int(local)]
        return outline.isUp && !outline.isSyncing && outline.timerCount == 0
      }
  }

  /// Lists the moves of a state, faults last: of equally short counterexamples, one without them tends to come first.
  mutating func list(movesOf state: Words, into moves: inout ContiguousArray<Move>) {
    moves.removeAll(keepingCapacity: true)
    guard hasStarted(state) else {
      let node: Int = state[Layout.locals...].prefix { $0 >= nodeCount }.count
      return moves.append(Move(node: node, input: Input(kind: .start)))
    }
    let allows = { [bounds] (budget: Budget) in
      budget.used(in: state[Layout.budget]) < bounds[budget]
    }
    list(lettersOf: state, budget: bounds.duplicates == .max ? .duplicates : nil, into: &moves)
    for node in 0..<nodeCount {
      let outline: StepTable.Outline = table.outlines[Int(state[Layout.locals + node])]
      if !outline.isUp { moves.append(Move(node: node, input: Input(kind: .start))) }
      if outline.isSyncing { moves.append(Move(node: node, input: Input(kind: .sync))) }
      for timer in 0..<outline.timerCount {
        guard allows(.timeouts) else {
          hasWithheldTimers = true
          break
        }
        moves.append(Move(node: node, input: Input(kind: .timer, number: timer), budget: .timeouts))
      }
    }
    if allows(.losses) { list(lettersOf: state, budget: .losses, into: &moves) }
    if allows(.duplicates), bounds.duplicates < .max {
      list(lettersOf: state, budget: .duplicates, into: &moves)
    }
    for node in 0..<serverCount where allows(.crashes) || allows(.powerLosses) {
      let outline: StepTable.Outline = table.outlines[Int(state[Layout.locals + node])]
      if allows(.crashes), outline.isUp {
        moves.append(Move(node: node, input: Input(kind: .crash), budget: .crashes))
      }
      // A process that is down can still lose what it wrote.
      for lost in (0...outline.unsyncedCount).reversed()
      where allows(.powerLosses) && (outline.isUp || lost > 0) {
        moves.append(
          Move(node: node, input: Input(kind: .powerLoss, number: lost), budget: .powerLosses))
      }
    }
  }

  /// Adds a delivery, loss or duplicate of each letter that can be next.
  private func list(
    lettersOf state: Words, budget: Budget?, into moves: inout ContiguousArray<Move>
  ) {
    for place in firstLetter..<state.count {
      guard place == firstLetter || rank(of: state[place - 1]) != rank(of: state[place]) else {
        continue
      }
      let node: Int = table.routes[Int(state[place])].recipient
      if !table.outlines[Int(state[Layout.locals + node])].isUp {
        // What arrives at a node that is down is lost, whatever the bound on losses.
        if budget == nil || budget == .duplicates && bounds.duplicates == .max {
          moves.append(Move(node: node, input: nil, letter: place))
        }
        continue
      }
      let input: Input? = budget == .losses ? nil : Input(kind: .letter, number: state[place])
      moves.append(Move(node: node, input: input, letter: place, budget: budget))
    }
  }

  /// What letters are sorted by; of those with equal rank only the first can move.
  @inline(__always)
  private func rank(of letter: ID) -> UInt32 {
    isOrdered ? table.routes[Int(letter)].link : letter
  }

  /// Puts a letter into the network of a state.
  @inline(__always)
  func post(_ letter: ID, into state: inout Words) {
    if bounds.duplicates == .max, state[firstLetter...].contains(letter) { return }
    var place: Int = state.count
    state.append(letter)
    while place > firstLetter, rank(of: state[place - 1]) > rank(of: letter) {
      state[place] = state[place - 1]
      place -= 1
    }
    state[place] = letter
  }

  /// The steps that a move can take; a lost letter has one, whose number means nothing.
  @inline(__always)
  mutating func steps(of move: Move, in state: Words) throws(Halt) -> Range<ID> {
    guard let input = move.input else { return 0..<1 }
    let local: ID = state[Layout.locals + move.node]
    let steps: Range<ID> = try table.outcomes(of: input, at: local)
    guard isSymmetric else { return steps }
    // A violation ends the search, and needs no images.
    if let step = steps.first(where: { table.steps[Int($0)].isViolation }) {
      return step..<step + 1
    }
    try symmetry?.match(steps, of: input, at: local, in: &table)
    return steps
  }

  /// Writes the state after a move; false if it is the delivery of an ignored message that stays in the network.
  mutating func make(_ move: Move, step: ID, from state: Words, into next: inout Words) throws(Halt)
    -> Bool
  {
    let gone: Int = move.budget == .duplicates ? -1 : move.letter ?? -1
    next.removeAll(keepingCapacity: true)
    for place in state.indices where place != gone { next.append(state[place]) }
    if let budget = move.budget, bounds[budget] < .max { next[Layout.budget] += budget.unit }
    guard move.input != nil else { return true }
    let (outcome, local) = (table.steps[Int(step)], Layout.locals + move.node)
    if outcome.isViolation, let violation = table.details[Int(step)].violation {
      throw .violation(violation, isAtRest: false)
    }
    next[local] = outcome.local
    next[Layout.ghost] = try ghost(state[Layout.ghost], after: step)
    if outcome.hasClientEvents, judgesHistory {
      next[Layout.history] = try history(state[Layout.history], after: step)
    }
    for place in outcome.sent { post(table.sent[Int(place)], into: &next) }
    guard next.count - firstLetter <= Self.mostLetters else {
      throw .inconclusive("a state has more than \(Self.mostLetters) messages in flight")
    }
    let isIgnored: Bool =
      move.letter != nil && next[local] == state[local] && outcome.sent.isEmpty
      && !outcome.hasClientEvents && next[Layout.ghost] == state[Layout.ghost]
    return !(isIgnored && keepsIgnored)
  }

  @inline(__always)
  private mutating func ghost(_ ghost: ID, after step: ID) throws(Halt) -> ID {
    if let known = nextGhosts[ghost, step] { return known }
    let next: ID = try table.ghost(ghost, after: step)
    try symmetry?.match(ghost: next, from: ghost, after: step, in: table)
    nextGhosts.insert(next, for: ghost, and: step)
    return next
  }

  private mutating func history(_ history: ID, after step: ID) throws(Halt) -> ID {
    if let known = nextHistories[history, step] { return known }
    guard var all = histories.take() else { return history }
    defer { histories = all }
    let next: ID = try all.history(history, after: table.details[Int(step)])
    try symmetry?.match(history: next, from: history, after: step, in: &all, table: table)
    nextHistories.insert(next, for: history, and: step)
    return next
  }
}
