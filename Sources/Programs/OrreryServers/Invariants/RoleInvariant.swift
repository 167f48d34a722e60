import OrreryBase
import ProtocolKit
import Text

/// An entry of a role's `invariants`: a rule over what its servers log, or over what a command prints on them.
struct RoleInvariant: Hashable, Sendable {
  /// The capture that every pattern has: the name of the node on which the line was written.
  static let node: String = "node"

  let name: String
  private(set) var patterns: [LinePattern] = []
  /// The command in whose output the patterns are looked for; nil for the server's log.
  private(set) var command: [String]?
  /// The captures that must determine `value`, or within which it must never decrease.
  let key: [String]
  let value: String
  private(set) var isMonotonic: Bool = false

  /// Creates a rule without patterns, whose statements come from elsewhere.
  init(named name: String, key: [String], value: String) {
    (self.name, self.key, self.value) = (name, key, value)
  }

  init(named name: String, in section: inout StrictObject) throws(ScenarioError) {
    self.name = name
    let (log, output): (StrictValue?, StrictValue?) = (
      section.optional("log"), section.optional("output")
    )
    let written: [(text: String, place: StrictValue)] =
      try (log?.texts() ?? []) + (output?.texts() ?? [])
    command = try section.optional("command")?.command()
    let keys: [String]? = try section.optional("key")?.texts().map(\.text)
    let determined: String? = try section.optional("value")?.text()
    let rising: String? = try section.optional("never_decreases")?.text()
    guard !written.isEmpty, (log == nil) == (command != nil), (output == nil) == (command == nil)
    else {
      throw section.failure(
        "\(name) needs either log, or command and output",
        hint: #"such as log: "became leader at term {term}""#)
    }
    guard (determined == nil) != (rising == nil), keys != nil || rising != nil else {
      throw section.failure(
        "\(name) needs either key and value, or never_decreases",
        hint: #"key: "term", value: "node" allows one node for each term"#)
    }
    (key, value, isMonotonic) = (keys ?? [Self.node], determined ?? rising ?? "", rising != nil)
    guard !key.contains(value) else {
      throw section.failure(
        "\(name) can never fail, since \(value) is part of its key", hint: "remove it from key")
    }
    for (text, place) in written { patterns.append(try pattern(text, at: place)) }
  }

  /// Whether it compares only the lines of one node with each other.
  var isPerNode: Bool { key.contains(Self.node) }

  /// What it demands, as a clause.
  var demand: String {
    let keys: String = key.joined(separator: " and ")
    if isMonotonic {
      return "\(value) never decreases" + (key.isEmpty ? "" : " for the same \(keys)")
    }
    return "there is only one \(value)" + (key.isEmpty ? "" : " for each \(keys)")
  }

  private func pattern(_ text: String, at place: StrictValue) throws(ScenarioError) -> LinePattern {
    let pattern: LinePattern = LinePattern(text)
    if pattern.names.contains(Self.node) {
      throw place.failure(
        "{node} is the node that wrote the line", hint: "give this capture another name")
    }
    if let missing = (key + [value]).first(where: { $0 != Self.node && !pattern.names.contains($0) }
    ) {
      throw place.failure(
        "this pattern has no capture {\(missing)}",
        hint: Suggestion.hint(for: missing, among: pattern.names)
          ?? "write {\(missing)} in place of that word; a pattern is no regular expression")
    }
    guard pattern.names.withoutRepeats == pattern.names else {
      throw place.failure(
        "this pattern has a capture twice", hint: "give each capture a name of its own")
    }
    guard !pattern.hasAdjacentCaptures else {
      throw place.failure(
        "two captures need some text between them", hint: "such as {index} {hash}")
    }
    return pattern
  }
}

/// The key `invariants` of a role.
struct RoleInvariants: Hashable, Sendable {
  private(set) var all: [RoleInvariant] = []
  /// Whether the role's `leader` line may get the rule `LeaderTerm.invariant`.
  private(set) var allowsLeaderRule: Bool = true

  init() {}

  init(_ section: inout StrictObject) throws(ScenarioError) {
    for name in section.keys {
      let value: StrictValue = try section.required(name)
      if name == LeaderTerm.invariant.name { allowsLeaderRule = false }
      if case .string = value.value.kind {
        throw value.failure(
          "\(name) must be an object",
          hint: #"such as { log: "term {term}", never_decreases: "term" }"#)
      }
      if case .object = value.value.kind {
        all.append(
          try value.object { (rule) throws(ScenarioError) in
            try RoleInvariant(named: name, in: &rule)
          })
      } else if try value.boolean() {
        throw value.failure("\(name) must be an object, or false to switch it off")
      }
      guard name.isIdentifier(besides: "-"), !ServerRules.rules.contains(where: { $0.slug == name })
      else {
        throw value.failure(
          "\"\(name)\" cannot name an invariant",
          hint: "use letters, digits and dashes, and no name of a built-in property")
      }
    }
  }

  /// The different commands that they read.
  var commands: [[String]] {
    all.compactMap(\.command).withoutRepeats
  }
}

extension StrictValue {
  /// One text or a list of them, each with its place.
  fileprivate func texts() throws(ScenarioError) -> [(text: String, place: StrictValue)] {
    guard isList else { return [(try text(), self)] }
    return try list { (one) throws(ScenarioError) in (try one.text(), one) }
  }
}
