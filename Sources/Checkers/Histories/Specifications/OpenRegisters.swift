/// A specification of registers whose initial values may be unknown.
public protocol OpenRegisters: SequentialSpecification {
  /// What the registers hold before the first write.
  var initialValues: InitialValues { get }

  /// The same specification with other initial values.
  func holding(_ initialValues: InitialValues) -> Self

  /// The values that an action found in registers, and those that it left behind.
  func accesses(
    of action: Action, in operation: Operation
  ) -> (found: [InitialValues.Access], left: [InitialValues.Access])
}

extension OpenRegisters {
  /// The specifications to judge a history by, one after the other until one accepts it.
  ///
  /// Reads that decide what a register held make a search slow. So the registers that the history
  /// leaves no choice about are decided first, and the others hold what is never read. That is nearly
  /// always enough; where it is not, the second specification leaves them open. Cost: O(n).
  public func alternatives(
    for history: History, inRealTime: Bool
  ) throws(SpecificationError) -> [Self] {
    guard initialValues.hasOpen else { return [self] }
    let (values, isForced) = try initialValues.decided(by: history, inRealTime: inRealTime) {
      (operation) throws(SpecificationError) in
      try action(for: operation).map { accesses(of: $0, in: operation) } ?? ([], [])
    }
    return isForced ? [holding(values)] : [holding(values), self]
  }
}
