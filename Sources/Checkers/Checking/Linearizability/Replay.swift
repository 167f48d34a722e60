import Determinism
import Histories

/// What certificates are held against: a specification, one operation after the other.
///
/// Its type is out of sight (decision 0022). It keeps no state but the last, and shares nothing with
/// the searches, whose certificates it replays.
struct Replay: Sendable {
  /// The first operation of an order that is illegal at its place in a partition, if any.
  let firstIllegal:
    @Sendable (_ order: [OperationID], _ history: History, _ partition: Value?)
      throws(SpecificationError) -> OperationID?
  /// Whether an operation means anything to the specification.
  let constrains: @Sendable (_ operation: Operation) throws(SpecificationError) -> Bool
  /// The parts of the world that an operation touches, or nil when it may touch everything.
  let partitions: @Sendable (_ operation: Operation) -> [Value]?

  init<Specification: SequentialSpecification>(_ specification: Specification) {
    constrains = { (operation) throws(SpecificationError) in
      try specification.action(for: operation) != nil
    }
    partitions = { specification.partitions(of: $0) }
    firstIllegal = { (order, history, partition) throws(SpecificationError) in
      var states = [specification.initialState(of: partition)]
      for id in order {
        guard let action = try specification.action(for: history.operations[id.position]) else {
          continue
        }
        var successors: [Specification.State] = []
        for state in states { specification.step(action, from: state, into: &successors) }
        if successors.isEmpty { return id }
        states = []
        for state in successors where !states.contains(state) { states.append(state) }
      }
      return nil
    }
  }
}
