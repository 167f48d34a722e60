public import Determinism

// An exhaustive search tells states apart by `Hashable`. What is the same in all states of a cluster, such as its
// configuration, or says nothing about what can happen next, such as a count of decisions, is left out.

extension RuleCounts: Hashable {
  /// Always true: counts are statistics, and would make every state of a search a new one.
  public static func == (left: Self, right: Self) -> Bool { true }

  /// Hashes nothing.
  public func hash(into hasher: inout Hasher) {}
}

extension SortedMap: Hashable where Key: Hashable, Value: Hashable {
  /// Hashes the keys and values in order.
  public func hash(into hasher: inout Hasher) {
    hasher.combine(count)
    for (key, value) in self {
      hasher.combine(key)
      hasher.combine(value)
    }
  }
}

extension DenseMap: Hashable where Value: Hashable {
  /// Hashes the values in order.
  public func hash(into hasher: inout Hasher) { hasher.combine(values) }
}

extension RoleRules: Equatable where First.Rules: Equatable, Rest.Rules: Equatable {
  /// Whether the ghosts of all roles are equal.
  public static func == (left: Self, right: Self) -> Bool {
    left.first == right.first && left.rest == right.rest
  }
}

extension RoleRules: Hashable where First.Rules: Hashable, Rest.Rules: Hashable {
  /// Hashes the ghosts of all roles.
  public func hash(into hasher: inout Hasher) {
    hasher.combine(first)
    hasher.combine(rest)
  }
}

extension GroupRules: Equatable where Member.Rules: Equatable {
  /// Whether the ghosts of all groups are equal.
  public static func == (left: Self, right: Self) -> Bool { left.groups == right.groups }
}

extension GroupRules: Hashable where Member.Rules: Hashable {
  /// Hashes the ghosts of all groups.
  public func hash(into hasher: inout Hasher) { hasher.combine(groups) }
}

extension Embedded: Equatable where Link.Inner: Equatable {
  /// Whether the inner machines are equal; between events their sinks are empty.
  public static func == (left: Self, right: Self) -> Bool { left.inner == right.inner }
}

extension Embedded: Hashable where Link.Inner: Hashable {
  /// Hashes the inner machine.
  public func hash(into hasher: inout Hasher) { hasher.combine(inner) }
}

extension JournalCompaction: Hashable {
  /// Whether both wait for the same copy of the same records.
  public static func == (left: Self, right: Self) -> Bool {
    left.superseded?.through == right.superseded?.through
      && left.superseded?.once == right.superseded?.once
  }

  /// Hashes the end of the copy.
  public func hash(into hasher: inout Hasher) { hasher.combine(superseded?.once) }
}
