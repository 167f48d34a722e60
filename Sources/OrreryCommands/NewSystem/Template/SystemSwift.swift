// Written by scripts/embed-example.

extension SystemTemplate {
  /// `Sources/own-system/System.swift` of the example.
  static let systemSwift = File(
    path: "Sources/own-system/System.swift",
    text: #"""
      import OrreryKit

      /// Known mistakes, as switches.
      struct RegisterDefects: DefectSet {
        let rawValue: UInt32

        /// The primary counts a write as its own before its disk has it.
        static let answersBeforeSync = RegisterDefects(rawValue: 1 << 0)

        static let catalogue = [(slug: "answers-before-sync", defect: answersBeforeSync)]
      }

      extension System {
        /// A store on a primary and its backups, with clients that are there already.
        static let primaryBackup = System(
          "primary-backup", of: Roles<Register, DatabaseClient<Register.Message>>.self,
          summary: "A key-value store on a primary that waits for all of its backups.",
          workloads: [DatabaseWorkload.name], defects: RegisterDefects.slugs,
          judges: Guarantee.allCases.map(\.declaration), marks: DatabaseWorkload.marks
        ) { (scenario, defects) throws(ScenarioError) in
          let workload = try DatabaseWorkload(scenario, data: [.register])
          let (servers, clients) = (scenario.serverMembers, scenario.clientMembers)
          return Setup(
            machine: .init(
              servers.nodes, play: .init(members: servers, defects: RegisterDefects(named: defects)),
              others: .init(workload: workload, servers: servers, clients: clients)),
            judges: workload.judges(promising: [.linearizable], in: scenario.world))
        }
      }

      """#)
}
