// Written by scripts/embed-example.

extension SystemTemplate {
  /// `Sources/own-system/RegisterRules.swift` of the example.
  static let registerRulesSwift = File(
    path: "Sources/own-system/RegisterRules.swift",
    text: #"""
      import OrreryKit

      /// What must hold after every event.
      struct RegisterRules: Invariants, RuleKeeper {
        enum Name: Int, RuleName {
          case backupsFollow

          var rule: Rule {
            Rule(
              "backups-follow", "a backup's log is a part of its primary's",
              because: "A backup with more than its primary would bring back what was never promised.")
          }
        }

        var counts = RuleCounts<Name>()
        /// The log of the primary as it was last seen.
        private var primary: [Write] = []

        init(configuration: Register.Configuration, nodeCount: Int) {}

        mutating func observe(
          _ machine: Register, at node: NodeID, synced: JournalPosition
        ) throws(InvariantViolation) {
          if machine.isPrimary { primary = machine.log }
          guard !machine.isPrimary, let last = machine.log.last else { return }
          let place = machine.log.count
          let follows = place <= primary.count && primary[place - 1] == last
          try require(
            .backupsFollow, that: follows, otherwise: "a backup's log is no part of the primary's",
            detail: "\(node) has a write \(place) that the primary has not")
        }
      }

      """#)
}
