import Histories

/// A specification whose type is out of sight, so that audits are compiled once for all models.
///
/// Histories of an audit have a few operations: boxes cost less here than compiling did (decision 0023).
struct AnySpecification: SequentialSpecification {
  typealias State = Box
  typealias Action = Box

  private let base: any SequentialSpecification

  init(_ base: any SequentialSpecification) {
    self.base = base
  }

  var initialState: State { base.boxedInitialState }

  func initialState(of partition: Value?) -> State { base.boxedInitialState(of: partition) }

  func action(for operation: Operation) throws(SpecificationError) -> Action? {
    try base.boxedAction(for: operation)
  }

  func step(_ action: Action, from state: State, into successors: inout [State]) {
    base.step(boxed: action, from: state, into: &successors)
  }

  func allows(_ action: Action, in state: State) -> Bool { base.allows(boxed: action, in: state) }

  func isPure(_ action: Action) -> Bool { base.isPure(boxed: action) }

  func isLost(_ action: Action, in state: State) -> Bool { base.isLost(boxed: action, in: state) }

  func mayRestore(_ action: Action, lost: Action) -> Bool {
    base.mayRestore(boxed: action, lost: lost)
  }

  func partition(of operation: Operation) -> Value? { base.partition(of: operation) }

  func partitions(of operation: Operation) -> [Value]? { base.partitions(of: operation) }

  func describe(_ state: State) -> String { base.describe(boxed: state) }

  func footprint(of state: State) -> Int { base.footprint(ofBoxed: state) }
}

extension SequentialSpecification {
  fileprivate var boxedInitialState: Box { Box(initialState) }

  fileprivate func boxedInitialState(of partition: Value?) -> Box {
    Box(initialState(of: partition))
  }

  fileprivate func boxedAction(for operation: Operation) throws(SpecificationError) -> Box? {
    try action(for: operation).map { Box($0) }
  }

  fileprivate func step(boxed action: Box, from state: Box, into boxes: inout [Box]) {
    var successors: [State] = []
    step(action.opened(), from: state.opened(), into: &successors)
    for successor in successors { boxes.append(Box(successor)) }
  }

  fileprivate func allows(boxed action: Box, in state: Box) -> Bool {
    allows(action.opened(), in: state.opened())
  }

  fileprivate func isPure(boxed action: Box) -> Bool { isPure(action.opened()) }

  fileprivate func isLost(boxed action: Box, in state: Box) -> Bool {
    isLost(action.opened(), in: state.opened())
  }

  fileprivate func mayRestore(boxed action: Box, lost: Box) -> Bool {
    mayRestore(action.opened(), lost: lost.opened())
  }

  fileprivate func describe(boxed state: Box) -> String { describe(state.opened()) }

  fileprivate func footprint(ofBoxed state: Box) -> Int { footprint(of: state.opened()) }
}

/// A state or an action of some specification.
struct Box: Hashable, Sendable {
  private let content: any Hashable & Sendable

  fileprivate init(_ content: any Hashable & Sendable) {
    self.content = content
  }

  static func == (one: Box, other: Box) -> Bool { one.holds(other.content) }

  func hash(into hasher: inout Hasher) { content.hash(into: &hasher) }

  private func holds(_ other: some Hashable) -> Bool { other == opened() }

  fileprivate func opened<Content>() -> Content {
    guard let content = content as? Content else {
      preconditionFailure("a specification is shown its own states and actions")
    }
    return content
  }
}
