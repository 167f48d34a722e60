import Determinism
import Histories

/// An object as searches know it: its states and actions are small numbers.
///
/// What they ask of its specification are closures made where its type is known. So the answers run
/// specialised, and the searches are compiled once instead of for every model (decision 0022). Copies
/// share what they know.
struct NumberedObject {
  /// The number of the state before the first operation.
  static var firstState: UInt32 { 0 }

  /// An operation as the specification sees it.
  struct Action {
    /// Its number; equal actions have equal numbers.
    var number: UInt32
    /// Whether it never changes a state in which it is legal.
    var isPure: Bool
  }

  /// The action of an operation that did not fail, or nil when it constrains nothing.
  let action: (_ operation: Operation) throws(SpecificationError) -> Action?
  /// The parts of the world that an operation touches, or nil when it may touch everything.
  let partitions: (_ operation: Operation) -> [Value]?
  /// The state in which a partition begins.
  let initialState: (_ partition: Value?) -> UInt32
  /// Appends every state that an action may lead to from a state.
  let step: (_ action: UInt32, _ state: UInt32, _ successors: inout ContiguousArray<UInt32>) -> Void
  /// Whether an action is possible in a state.
  let allows: (_ action: UInt32, _ state: UInt32) -> Bool
  /// Whether an action is impossible from a state on, unless another one restores it.
  let isLost: (_ action: UInt32, _ state: UInt32) -> Bool
  /// Whether an action may make a lost one possible again.
  let mayRestore: (_ action: UInt32, _ lost: UInt32) -> Bool
  /// For each of some actions one that may stand in for it among all those of a partition.
  let representatives: (_ actions: [UInt32], _ all: [UInt32]) -> [UInt32]
  /// A state in the words of the model.
  let describe: (_ state: UInt32) -> String
  /// How many bytes a state takes by its type, and all known ones beside that.
  let stateStride: Int
  let heldBytes: () -> Int

  init<Specification: SequentialSpecification>(_ specification: Specification) {
    let known = KnownStates(specification)
    action = { (operation) throws(SpecificationError) in
      try specification.action(for: operation).map {
        Action(number: known.actions.number(of: $0), isPure: specification.isPure($0))
      }
    }
    partitions = { specification.partitions(of: $0) }
    initialState = { known.number(of: specification.initialState(of: $0)) }
    step = { known.step($0, from: $1, into: &$2) }
    allows = { specification.allows(known.actions[$0], in: known.states[$1]) }
    isLost = { specification.isLost(known.actions[$0], in: known.states[$1]) }
    mayRestore = { specification.mayRestore(known.actions[$0], lost: known.actions[$1]) }
    representatives = { actions, all in
      specification.representatives(
        of: actions.map { known.actions[$0] }, among: all.map { known.actions[$0] }
      ).map { known.actions.number(of: $0) }
    }
    describe = { specification.describe(known.states[$0]) }
    stateStride = MemoryLayout<Specification.State>.stride
    heldBytes = { known.heldBytes }
  }
}

/// The states and actions that have numbers so far; the initial state has number zero.
private final class KnownStates<Specification: SequentialSpecification> {
  let specification: Specification
  private(set) var states = Numbering<Specification.State>()
  var actions = Numbering<Specification.Action>()
  /// How many bytes the states take beside their fixed size.
  private(set) var heldBytes = 0
  private var successors: [Specification.State] = []

  init(_ specification: Specification) {
    self.specification = specification
    _ = states.number(of: specification.initialState)
  }

  func number(of state: Specification.State) -> UInt32 {
    let count = states.elements.count
    let number = states.number(of: state)
    if Int(number) == count { heldBytes += specification.footprint(of: state) }
    return number
  }

  func step(_ action: UInt32, from state: UInt32, into numbers: inout ContiguousArray<UInt32>) {
    successors.removeAll(keepingCapacity: true)
    specification.step(actions[action], from: states[state], into: &successors)
    for successor in successors { numbers.append(number(of: successor)) }
  }
}
