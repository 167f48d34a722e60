import ProtocolKit
import Simulation
import Text

/// A command that a role lists for its operator; a `command` fault with its words is that action.
struct OperatorAction: Hashable, Sendable {
  enum Change: String, CaseIterable, Sendable {
    case add, remove
  }

  let name: String
  /// With the name of the node in place of `$ORRERY_MEMBER`.
  let words: [String]
  /// As the scenario writes it, and the user permits it.
  let written: [String]
  var change: Change?
  /// The node that it adds or removes.
  var target: NodeID?

  var changesMembers: Bool { change != nil }
}

/// The keys `actions` and `members` of a role.
struct RoleActions: Hashable, Sendable {
  static let memberVariable: String = "ORRERY_MEMBER"

  /// A change of members has an entry for each node that it can apply to.
  private(set) var all: [OperatorAction] = []
  /// The last nodes of the role, which do not start at the boot.
  private(set) var spares: [NodeID] = []
  /// No removal leaves fewer members; nil without `members`.
  private(set) var fewestMembers: Int?

  init() {}

  init(_ section: inout StrictObject, of nodes: [NodeID]) throws(ScenarioError) {
    try section.optional("members")?.object { (members) throws(ScenarioError) in
      try read(members: &members, of: nodes)
    }
    try section.optional("actions")?.object { (actions) throws(ScenarioError) in
      for name in actions.keys {
        let value: StrictValue = try actions.required(name)
        let words: [String] = try value.command()
        guard name.isIdentifier(besides: "-") else {
          throw value.failure(
            "\"\(name)\" cannot name an action", hint: "use letters, digits and dashes")
        }
        try add(OperatorAction(name: name, words: words, written: words), at: value)
      }
    }
  }

  func action(with words: [String]) -> OperatorAction? { all.first { $0.words == words } }

  private mutating func read(members section: inout StrictObject, of nodes: [NodeID])
    throws(ScenarioError)
  {
    let most: Int = max(1, nodes.count)
    let count: Int = try section.value("spares", default: .integer(0)).nodeCount(in: 0...most - 1)
    spares = Array(nodes.suffix(count))
    fewestMembers =
      try section.optional("fewest", otherwise: "the number of members at the start")?.nodeCount(
        in: 1...most) ?? nodes.count - count
    for change in OperatorAction.Change.allCases {
      guard let value = section.optional(change.rawValue) else { continue }
      let written: [String] = try value.command()
      for node in change == .add ? spares : nodes {
        let words: [String] = written.map { $0.expanding([Self.variable(for: node)]) }
        guard words != written else {
          throw value.failure(
            "the command does not say which node to \(change.rawValue)",
            hint: "give it the argument \"$\(Self.memberVariable)\"")
        }
        let action: OperatorAction = OperatorAction(
          name: "\(change.rawValue)-member", words: words, written: written, change: change,
          target: node)
        try add(action, at: value)
      }
    }
  }

  private mutating func add(_ new: OperatorAction, at value: StrictValue) throws(ScenarioError) {
    if let twin = action(with: new.words) {
      throw value.failure(
        "\(new.name) has the same command as \(twin.name)", hint: "let an argument differ")
    }
    all.append(new)
  }

  static func variable(for member: NodeID) -> ServerProgram.Pair {
    ServerProgram.Pair(name: memberVariable, text: NodeNaming.numbered.name(of: member))
  }
}

extension StrictValue {
  /// The schema takes its bounds from the first check, so that one must not depend on the role.
  fileprivate func nodeCount(in bounds: ClosedRange<Int>) throws(ScenarioError) -> Int {
    let _: Int = try integer(in: bounds.lowerBound...ClusterShape.serverLimit)
    return try integer(in: bounds)
  }
}

extension ServerOptions {
  var actions: [OperatorAction] { programs.flatMap(\.actions.all) }

  func isSpare(_ node: NodeID) -> Bool { programs[role(of: node)].actions.spares.contains(node) }
}
