import Text

/// `linearizable` and `progress` each stood for a whole class of properties.
extension LegacySpelling {
  private static let linearizable = "linearizable"

  /// The safety properties of histories that `linearizable` switched on.
  private var safetyProperties: [String] {
    switch (knownProtocol, workload) {
    case (.locks, _): [Self.linearizable, "no-lost-update"]
    case (.redlock, _): ["no-lost-update"]
    case (.plans, _): ["record-current"]
    case (.coordination, "leader-election"): [Self.linearizable, "one-leader-per-epoch"]
    case (.coordination, "barrier"): ["barrier-holds-all"]
    case (.coordination, "config-watch"): []
    case (.coordination, _), (.raft, _), (nil, _): [Self.linearizable]
    }
  }

  /// The document with the properties that those two names stood for.
  func withProperties(_ document: JSON5Value) -> JSON5Value {
    let hasLivenessJudges = knownProtocol == .locks || workload == "leader-election"
    return document.updating(["check", "always"]) { list in
      guard let names = list.elements else { return list }
      let expanded = names.flatMap { name in
        name.string == Self.linearizable
          ? safetyProperties.map { JSON5Value(.string($0), at: name.span) } : [name]
      }
      return JSON5Value(.array(expanded), at: list.span)
    }
    .updating(["check", "eventually"]) { list in
      // Which liveness properties there are depends on the phases; without the key all are judged.
      let names = list.elements ?? []
      let isProgress =
        !names.isEmpty && names.allSatisfy { $0.string == Scenario.Checks.progressName }
      return hasLivenessJudges && isProgress ? nil : list
    }
  }
}
