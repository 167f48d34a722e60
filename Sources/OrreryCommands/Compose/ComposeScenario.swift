import Determinism
import Terminal
import Text

/// The commented scenario for the converted services of a project.
struct ComposeScenario {
  let project: ComposeProject
  /// Each after those that it depends on.
  let servers: [ComposeService]
  let test: ComposeService?

  var runsTemplatesOfRoles: Bool { test == nil && servers.contains(where: \.hasTemplates) }

  /// Faults spare jobs, and the services that only hold test templates for the others.
  private var victims: [ComposeService] {
    let lasting: [ComposeService] = servers.filter { !$0.isJob }
    let needed: [String] = servers.flatMap(\.dependencies).map(\.name)
    let tested: [ComposeService] = lasting.filter { service in
      !service.hasTemplates || needed.contains(service.name)
        || ["ports", "expose"].contains { service.resolved[[$0]] != nil }
    }
    return tested.isEmpty || !runsTemplatesOfRoles ? lasting : tested
  }

  /// A line for each service of which something is not carried over, and for the project.
  var omissions: [String] {
    let all: [ComposeService] = servers + [test].compactMap(\.self)
    var lines: [String] = all.filter { !$0.omissions.isEmpty }.map {
      "\($0.name): \($0.omissions.joined(separator: "; "))"
    }
    let absent: [String] = (project.written[["services"]]?.children ?? []).map(\.step)
      .filter { !all.map(\.name).contains($0) }
    lines += absent.map { "\($0): the whole service, which has no replica or another profile" }
    if let test, !test.hasTemplates {
      lines += servers.filter(\.hasTemplates).map {
        "\($0.name): its test templates, since \(test.name) is the test"
      }
    }
    if project.resolved[["networks"]]?.children.count ?? 0 > 1 {
      lines.append("networks: their isolation, since all nodes share one")
    }
    return lines.map { PrintableText($0).description }
  }

  var text: String {
    let name: String = String(
      project.name.lowercased().map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "-" })
    let patience: Nanoseconds = servers.map(\.patience).reduce(.seconds(120), max)
    let delay: Nanoseconds = servers.compactMap(\.restartDelay).max() ?? .zero
    let notes: [String] = omissions.flatMap { TextLayout.wrap($0, width: 94) }.map {
      "//   \($0)\n"
    }
    let roles: [JSON5Value] = self.victims.map { .text($0.role) }
    let victims: String =
      roles.count == servers.count ? "" : ", victims: \(JSON5Writer.line(.list(roles)))"
    return (notes.isEmpty ? "" : "// Not carried over from Compose:\n" + notes.joined()) + """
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
            ready_within: \(JSON5Writer.line(.duration(min(patience, .seconds(600)) + delay))),
            // The day on the nodes' clocks; a certificate made later is not yet valid there.
            date: "\(TemplateDate.day)",
            // Switch threads between system calls too, and spare idle Go programs their shortest sleeps.
            preemption: true, timer_slack: true,
            // A campaign boots once for so many runs, which begin at a snapshot.
            runs_per_boot: 8,
            // Disk faults hit the folders in `disk`. Those in `files` are copies; yours are never written.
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

  private static func block(_ value: JSON5Value, at indent: Int) -> String {
    JSON5Writer.text(of: value).split(separator: "\n").joined(
      separator: "\n" + String(repeating: " ", count: indent))
  }
}
