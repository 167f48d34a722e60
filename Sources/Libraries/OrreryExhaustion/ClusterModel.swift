public import ProtocolKit

/// Who is in the cluster of a model, and which known bug is on.
public struct ModelInstance: Sendable {
  /// The first nodes; only they crash.
  public let servers: Membership
  /// The nodes behind them.
  public let clients: [NodeID]
  /// One of the model's `defects`, if any.
  public let defect: String?
}

/// Nodes that are interchangeable, so that a search needs to visit only one of the states that differ in their names.
///
/// The search derives the renaming from the handlers themselves and verifies it at every step.
public struct SymmetricNodes: Sendable {
  let nodes: @Sendable (ModelInstance) -> [NodeID]

  /// All servers.
  public static let servers: Self = Self { $0.servers.nodes }
  /// All clients.
  public static let clients: Self = Self { $0.clients }

  /// All servers but some, such as a coordinator.
  public static func servers(except others: NodeID...) -> Self {
    Self { $0.servers.nodes.filter { !others.contains($0) } }
  }

  /// These nodes.
  public static func nodes(_ nodes: [NodeID]) -> Self { Self { _ in nodes } }
}

/// A small cluster of state machines, all of whose states can be visited.
///
/// Machines, messages and rules are told apart by `Hashable`, so equal values must behave alike.
public struct ClusterModel: Sendable {
  /// The name on a command line.
  public let name: String
  /// What it models, in one line.
  public let summary: String
  /// The names of its known bugs.
  public let defects: [String]
  /// The number of servers.
  public var servers: Int
  /// The number of clients.
  public var clients: Int
  /// The known bug that is on.
  public var defect: String?
  /// What may happen, and how often.
  public var bounds: ModelBounds
  /// The groups of interchangeable nodes.
  public var symmetry: [SymmetricNodes]

  let history: String?
  let makeCluster: @Sendable (ModelInstance) -> any InternedCluster

  /// Declares a model; the machine's own `Rules` are always checked.
  ///
  /// - Parameters:
  ///   - name: The name on a command line.
  ///   - summary: What it models, in one line.
  ///   - machine: What every node runs.
  ///   - servers: How many nodes may crash.
  ///   - clients: How many nodes follow them.
  ///   - bounds: What may happen, and how often.
  ///   - symmetry: The groups of interchangeable nodes.
  ///   - history: A model or checker of `orrery check` for what clients see, such as `register`.
  ///   - defects: The names of known bugs that `configuration` can switch on.
  ///   - properties: Conditions on the machines.
  ///   - configuration: What the nodes are told.
  public init<Machine: StateMachine & Hashable>(
    _ name: String, summary: String = "", of machine: Machine.Type, servers: Int, clients: Int = 0,
    bounds: ModelBounds = ModelBounds(), symmetry: [SymmetricNodes] = [], history: String? = nil,
    defects: [String] = [], properties: [ClusterProperty<Machine>] = [],
    configuration: @escaping @Sendable (ModelInstance) -> Machine.Configuration
  ) where Machine.Message: Hashable, Machine.Rules: Hashable {
    (self.name, self.summary, self.defects) = (name, summary, defects)
    (self.servers, self.clients, self.bounds) = (servers, clients, bounds)
    (self.symmetry, self.history) = (symmetry, history)
    makeCluster = { instance in
      TypedCluster<Machine>(
        configuration(instance), nodeCount: instance.servers.count + instance.clients.count,
        properties: properties)
    }
  }

  /// Visits every state within the bounds, breadth first, until a property is violated.
  ///
  /// - Parameters:
  ///   - maxDepth: The longest path to follow; a search that this cuts short is inconclusive.
  ///   - watch: Is called every few hundred expanded states, or sooner if they add many.
  ///     It returns nil, or why the search is to stop.
  /// - Returns: The verdict with its counts.
  /// - Throws: If the size, the bounds or a name make no sense.
  public func search(
    maxDepth: Int? = nil, watch: (ModelProgress) -> String? = { _ in nil }
  ) throws(ModelError) -> ModelVerdict {
    if let maxDepth, maxDepth < 0 { throw ModelError("maxDepth must not be negative") }
    var search: Search = try Search(of: self, in: instance(), maxDepth: maxDepth)
    let halt: Halt? = search.run(watch: watch)
    return search.verdict(of: self, after: halt)
  }

  private func instance() throws(ModelError) -> ModelInstance {
    try bounds.validate()
    guard (1...64).contains(servers), (0...64 - servers).contains(clients) else {
      throw ModelError("a model has at least one server and at most 64 nodes")
    }
    if let defect, !defects.contains(defect) {
      let known: String =
        defects.isEmpty ? "it has none" : "it has \(defects.joined(separator: ", "))"
      throw ModelError("\(name) has no known bug \"\(defect)\"; \(known)")
    }
    return ModelInstance(
      servers: .first(servers), clients: (servers..<servers + clients).map { NodeID($0) },
      defect: defect)
  }
}
