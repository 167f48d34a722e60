import Determinism
import OrreryBase
import Terminal
import Text

/// A Compose project converted for simulation, from which `text(dated:)` writes the scenario file, Orrery's JSON5
/// description of a cluster.
package struct ComposeScenario {
  /// The most container names of replicas, such as `shop-web-2`, that become host names in the simulation, both per
  /// Compose service and in all.
  private static let mostHostNames: Int = 256
  /// The least and the most time that the generated scenario file allows all services for starting, in its option
  /// `ready_within`.
  ///
  /// Images start slowly, but a service that never starts should not stall a run.
  private static let startupTimes: ClosedRange<Nanoseconds> =
    .seconds(120)...Nanoseconds.seconds(600)
  /// The column at which the generated file's opening comment, a list of unsupported Compose settings, wraps so that it
  /// fits 100 columns.
  private static let commentWidth: Int = 94

  let project: ComposeProject
  /// The Compose services, except the one that runs the tests, each after those on which it depends.
  let servers: [ComposeService]
  let test: ComposeService?
  /// Whether the container image of some Compose service was not found on this machine.
  package let lacksImages: Bool
  /// The Compose file, if the scenario refers to secrets in it.
  let secretSource: String?

  package var roleCount: Int { servers.count }
  package var testName: String? { test?.name }
  /// Whether the workload consists of test commands that the services ship for the Antithesis testing platform ("test
  /// templates"), because no Compose service runs tests itself.
  package var runsTemplatesOfRoles: Bool { test == nil && servers.contains(where: \.hasTemplates) }

  /// The Compose services that the simulation injects faults into, such as crashes.
  ///
  /// Left out are one-shot jobs, and services that only hold test commands for the Antithesis testing platform.
  private var victims: [ComposeService] {
    let lasting: [ComposeService] = servers.filter { !$0.isJob }
    let needed: [String] = servers.flatMap(\.dependencies).map(\.name)
    let tested: [ComposeService] = lasting.filter { service in
      !service.hasTemplates || needed.contains(service.name)
        || ["ports", "expose"].contains { service.resolved[[$0]] != nil }
    }
    return tested.isEmpty || !runsTemplatesOfRoles ? lasting : tested
  }

  private var all: [ComposeService] { servers + [test].compactMap(\.self) }

  /// The report of Compose settings that the simulation does not reproduce, under two headings: those that the project
  /// may need, and the harmless ones.
  package var omissions: [(heading: String, lines: [String])] {
    var needed: [String] = lines(of: \.omissions)
    if let test, !test.hasTemplates {
      needed += servers.filter(\.hasTemplates).map {
        "\($0.name): its test templates, since \(test.name) is the test"
      }
    }
    let absent: [String] = (project.written[["services"]]?.children ?? []).map(\.step)
      .filter { !all.map(\.name).contains($0) }
    var harmless: [String] =
      lines(of: \.harmlessOmissions)
      + absent.map { "\($0): the whole service, which has no replica or another profile" }
    if project.resolved[["networks"]]?.children.count ?? 0 > 1 {
      harmless.append("networks: their isolation, since all nodes share one")
    }
    return [
      ("Not carried over, and the project may need it:", needed),
      ("Not carried over, and harmless:", harmless),
    ].filter { !$1.isEmpty }.map { ($0, $1.map { PrintableText($0).description }) }
  }

  /// Returns a report line `service: a; b` for each Compose service whose `list` of settings that the simulation drops
  /// is not empty.
  private func lines(of list: KeyPath<ComposeService, [String]>) -> [String] {
    all.filter { !$0[keyPath: list].isEmpty }.map {
      "\($0.name): \($0[keyPath: list].withoutRepeats.joined(separator: "; "))"
    }
  }

  /// Returns a line such as `stop_signal (web, db)` for each Compose setting that the simulation drops although the
  /// named services may need it.
  ///
  /// The lines go into the generated scenario file as `not_carried_over`, so that every verdict names them.
  static func notCarriedOver(of services: [ComposeService]) -> [JSON5Value] {
    services.flatMap(\.omissions).withoutRepeats.map { omission in
      let names: [String] = services.filter { $0.omissions.contains(omission) }.map(\.name)
      return .text("\(PrintableText("\(omission) (\(names.joined(separator: ", ")))"))")
    }
  }

  /// Returns the generated scenario file's `hostnames`, which map each replica's container name, such as `shop-web-2`,
  /// to its simulated machine.
  ///
  /// The file's `aliases` would not do, since an alias stands for all replicas of a service.
  static func replicaNames(of servers: [ComposeService]) -> JSON5Value {
    let nodes: [[String]] = servers.flatMap { service in
      (1...min(service.replicas, Self.mostHostNames)).map {
        service.replicas > 1 ? service.containerNames(ofReplica: $0) : []
      }
    }
    let members: [(key: String, value: JSON5Value)] = nodes.enumerated().flatMap { index, names in
      names.filter { $0.wholeMatch(of: /(?:\w[\w-]{0,62}\.)*[A-Za-z][\w-]{0,62}/) != nil }.map {
        ($0, .object(of: [("nodes", .text("n\(index + 1)"))]))
      }
    }
    let free: [(key: String, value: JSON5Value)] = members.filter { member in
      !servers.contains { $0.role == member.key.lowercased() }
    }
    return .object(of: Array(free.prefix(Self.mostHostNames)))
  }

  /// The JSON5 text of the options `not_carried_over` and `hostnames` for the generated scenario file, each below a
  /// comment; an empty one is left out.
  private var furtherOptions: String {
    let options: [(comment: String, key: String, value: JSON5Value)] = [
      ("Every verdict names these.", "not_carried_over", .list(Self.notCarriedOver(of: all))),
      (
        "The containers of replicas; nodes are numbered in the order of `roles`.", "hostnames",
        Self.replicaNames(of: servers)
      ),
    ]
    let secrets: (comment: String, key: String, value: JSON5Value)? = secretSource.map {
      ("Each run reads the values of ${ORRERY_SECRET_…} from this file.", "secrets_from", .text($0))
    }
    return (options.filter { !$0.value.children.isEmpty } + [secrets].compactMap(\.self)).map {
      "// \($0.comment)\n      \($0.key): \(Self.block($0.value, at: 6)),\n      "
    }.joined()
  }

  /// Returns the commented JSON5 scenario file that runs the Compose services under faults; `day` is the date on the
  /// simulated machines' clocks.
  package func text(dated day: String) -> String {
    let name: String = String(
      project.name.lowercased().map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "-" })
    let startupTime: Nanoseconds = servers.map(\.startupTime).reduce(
      Self.startupTimes.lowerBound, max)
    let delay: Nanoseconds = servers.compactMap(\.restartDelay).max() ?? .zero
    let notes: [String] = omissions.flatMap { heading, lines in
      ["// \(heading)\n"]
        + lines.flatMap { TextLayout.wrap($0, width: Self.commentWidth) }.map { "//   \($0)\n" }
    }
    let roles: [JSON5Value] = self.victims.map { .text($0.role) }
    let victims: String =
      roles.count == servers.count ? "" : ", victims: \(JSON5Writer.line(.list(roles)))"
    return notes.joined() + """
      {
        orrery: 1,
        name: "\(name)",
        summary: "The services of a Compose file under the faults of production.",
        system: {
          protocol: "programs",
          // Each service is a role, with its number of replicas, and a host name.
          roles: \(JSON5Writer.line(.object(of: servers.map { ($0.role, .integer($0.replicas)) }))),
          options: {
            // ${NAME} is read at each run from these files, or from your shell if `inherit` names it.
            variables: \(JSON5Writer.line(.list(project.variableFiles.map(JSON5Value.text)))),
            // The time for all services to start, and to recover after the faults.
            ready_within: \(JSON5Writer.line(.duration(min(startupTime, Self.startupTimes.upperBound) + delay))),
            // The day on the nodes' clocks; a certificate made later is not yet valid there.
            date: "\(day)",
            // Switch threads between system calls too, and spare idle Go programs their shortest sleeps.
            preemption: true, timer_slack: true,
            // A campaign boots once for so many runs, which begin at a snapshot.
            runs_per_boot: 8,
            // The memory of a service without a limit. A run that needs more is undecided.
            memory_mib: \(ComposeService.usualMemory),
            \(furtherOptions)// Disk faults hit `disk` and the shared `volumes`. `files` are copies of yours.
            programs: \(Self.block(.object(of: servers.map { ($0.role, $0.keys) }), at: 6)),
          },
        },
        \(clients),
        // Crashes, restarts, partitions, lost replies and more. `"dns-failure": false` removes a kind.
        // To test a database or a consensus system itself, use the preset "adversarial".
        faults: { preset: "production"\(victims) },
        // A test meets only the faults that come before its end. Without `phases`, some runs have an outage of minutes.
        phases: { chaos: "60s", quiet: "10s" },
      }

      """
  }

  /// The JSON5 text of `clients` in the generated scenario file, which names the test program: the Compose test
  /// service, or else a `sleep`.
  private var clients: String {
    guard !runsTemplatesOfRoles else {
      return """
        // The test commands run in the containers that have them; this client only waits.
          clients: { templates: true, command: ["/bin/sleep", "999999"] }
        """
    }
    guard let test else {
      return """
        // Put your test here, or mark one for pytest; published ports answer on its localhost.
          // This one only waits, so a run shows no more than that the services survive and recover.
          clients: { command: ["sleep", "190"] }
        """
    }
    return
      "// The test; published ports answer on its localhost.\n  clients: \(Self.block(test.keys, at: 2))"
  }

  /// Formats a value as JSON5 whose further lines are indented by `indent` spaces.
  private static func block(_ value: JSON5Value, at indent: Int) -> String {
    JSON5Writer.text(of: value).split(separator: "\n").joined(
      separator: "\n" + String(repeating: " ", count: indent))
  }
}
