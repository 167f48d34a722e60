import Checking
import Determinism
import Histories

extension Audit {
  /// The verifier of certificates beside the definition of a sound one, on orders that are mostly not.
  ///
  /// A verifier that has only seen the orders of a correct search may as well accept everything.
  static func certificates(
    _ name: String, histories: RandomHistories
  ) -> Audit {
    let checker = LinearizabilityChecker(histories.specification)
    let verifier = LinearizationVerifier(histories.specification)
    return Audit("certificate \(name)") { seed in
      let history = try histories.make(seed: seed)
      var order: [OperationID]
      switch try checker.check(history) {
      case .valid(let linearization): order = linearization.partitions.first?.order ?? []
      case .invalid(let explanation): order = explanation.linearization + [explanation.operation]
      case .unknown: return Comparison(isValid: false, mismatch: "a small history is decided")
      }
      var random = SplitMix(seed: ~seed)
      for _ in 0..<random.below(3) { spoil(&order, of: history, &random) }
      let isSound = try OrderDefinition(history, specification: histories.specification)
        .isSound(order)
      let complaint = try verifier.complaint(
        about: Linearization(partitions: [.init(key: Value.none, order: order)]), of: history)
      let isExpected = (complaint == nil) == isSound
      return Comparison(
        isValid: isSound,
        mismatch: isExpected
          ? nil : "\(order.map(\.position)): \(complaint ?? "accepted"), though \(isSound)")
    }
  }

  /// Swaps, drops, repeats or moves an operation of an order, or adds one.
  private static func spoil(
    _ order: inout [OperationID], of history: History, _ random: inout SplitMix
  ) {
    let extra = OperationID(random.below(max(history.operations.count, 1)))
    guard order.count > 1 else {
      if !history.operations.isEmpty { order.append(extra) }
      return
    }
    let (first, second) = (random.below(order.count), random.below(order.count))
    switch random.below(5) {
    case 0: order.remove(at: first)
    case 1: order.insert(order[first], at: second)
    case 2: order.insert(extra, at: first)
    case 3: order.insert(order.remove(at: first), at: second)
    default: order.swapAt(first, second)
    }
  }
}

/// What makes an order of operations a linearization, clause by clause.
private struct OrderDefinition {
  let history: History
  let specification: AnySpecification

  init(_ history: History, specification: AnySpecification) {
    self.history = history
    self.specification = specification
  }

  func isSound(_ order: [OperationID]) throws -> Bool {
    let operations = order.map { history.operations[$0.position] }
    let isComplete = try history.operations.indices.allSatisfy { position in
      let operation = history.operations[position]
      guard case .ok = operation.completion, try specification.action(for: operation) != nil else {
        return true
      }
      return order.contains(OperationID(position))
    }
    let isRepeated = order.indices.contains { order[..<$0].contains(order[$0]) }
    let isBackwards = operations.indices.contains { later in
      guard case .ok = operations[later].completion, let end = operations[later].completedAt else {
        return false
      }
      return operations[..<later].contains { end < $0.invokedAt }
    }
    return try isComplete && !isRepeated && !isBackwards
      && !operations.contains { $0.completion == .fail }
      && isLegal(operations[...], from: specification.initialState)
  }

  private func isLegal(
    _ rest: ArraySlice<Operation>, from state: AnySpecification.State
  ) throws -> Bool {
    guard let first = rest.first else { return true }
    guard let action = try specification.action(for: first) else {
      return try isLegal(rest.dropFirst(), from: state)
    }
    var successors: [AnySpecification.State] = []
    specification.step(action, from: state, into: &successors)
    return try successors.contains { try isLegal(rest.dropFirst(), from: $0) }
  }
}
