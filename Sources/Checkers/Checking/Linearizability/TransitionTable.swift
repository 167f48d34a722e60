/// The part of a model that a history can reach, each step computed once.
///
/// Knossos memoises its models in the same way; here the table grows on demand, and forgets its steps
/// when they become too many. Shared by all partitions, since they are objects of one model.
struct TransitionTable {
  /// The outcome of an action in a state: nothing, one state, or a choice between several.
  struct Outcome {
    fileprivate static var impossible: UInt32 { .max }
    fileprivate static var choiceBit: UInt32 { 1 << 31 }

    fileprivate let code: UInt32

    /// Whether the action is possible at all.
    var isPossible: Bool { code != Self.impossible }
  }

  /// The largest number of steps to remember: 32 MiB with the vacant places.
  private static var maximumSteps: Int { 1 << 20 }

  let object: NumberedObject
  /// How many bytes the states may take beside their fixed size.
  var byteLimit = Int.max
  private var heldBytes = 0
  private var memo = NumberTable()
  private var choices: ContiguousArray<ContiguousArray<UInt32>> = []
  private var successors: ContiguousArray<UInt32> = []

  init(_ object: NumberedObject) {
    self.object = object
  }

  /// Whether the states take more memory than they may.
  var isFull: Bool { heldBytes > byteLimit }

  /// Where an action leads from a state.
  mutating func step(_ action: UInt32, from state: UInt32) -> Outcome {
    let key = UInt64(state) << 32 | UInt64(action)
    return Outcome(code: memo[key] ?? compute(action, from: state, key: key))
  }

  /// How many states an outcome leaves to choose from.
  func choiceCount(_ outcome: Outcome) -> Int {
    guard outcome.isPossible else { return 0 }
    guard outcome.code & Outcome.choiceBit != 0 else { return 1 }
    return choices[Int(outcome.code & ~Outcome.choiceBit)].count
  }

  /// One of the states that an outcome leaves to choose from.
  func choice(_ number: Int, of outcome: Outcome) -> UInt32 {
    guard outcome.code & Outcome.choiceBit != 0 else { return outcome.code }
    return choices[Int(outcome.code & ~Outcome.choiceBit)][number]
  }

  /// Whether an action may lead from one state to another.
  mutating func canReach(_ target: UInt32, by action: UInt32, from state: UInt32) -> Bool {
    let outcome = step(action, from: state)
    return (0..<choiceCount(outcome)).contains { choice($0, of: outcome) == target }
  }

  private mutating func compute(_ action: UInt32, from state: UInt32, key: UInt64) -> UInt32 {
    if memo.count == Self.maximumSteps {
      memo = NumberTable()
      choices = []
    }
    successors.removeAll(keepingCapacity: true)
    object.step(action, state, &successors)
    heldBytes = object.heldBytes()
    var code = Outcome.impossible
    if successors.count == 1 {
      code = successors[0]
    } else if successors.count > 1 {
      var numbers: ContiguousArray<UInt32> = []
      for successor in successors where !numbers.contains(successor) { numbers.append(successor) }
      code = Outcome.choiceBit | UInt32(choices.count)
      choices.append(numbers)
    }
    memo[key] = code
    return code
  }
}
