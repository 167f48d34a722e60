import Determinism
import Exploration
import OrreryBase
import OrreryImages
import OrreryLinux
import OrreryServers
import Reporting
import Scenarios
import Simulation
import Supervisor
import Terminal
import Text

/// What capsules and results record of external programs.
extension ScenarioFile {
  /// The kernel, the programs and the environment that its runs have here; nil if it runs no programs.
  ///
  /// The first call reads the programs, so ask only to write or to compare.
  var programRecord: ProgramRecord? {
    guard let programs = experiment.programs else { return nil }
    let inputs: [Scenario.ServerInputs] = programs.areServers ? scenario.serverInputs : []
    let sections: [JSON5Value] =
      (scenario.system.options?.value[["programs"]]?.children.map(\.value) ?? []) + [
        scenario.clients.value
      ]
    // A checksum would give away a short password.
    let secret: [String] = programs.areServers ? scenario.secretFiles : []
    let copied: [String] = inputs.flatMap(\.files).filter {
      !secret.contains($0) && !ComposeVariables.isFile(named: $0.fileName)
    }
    let files = ProgramFiles(
      commands: programs.commands, files: copied, serversIn: programs.folder)
    let variables: [(name: String, text: String)] = zip(inputs, sections).flatMap { role, section in
      // A container inherits nothing unasked.
      let isContainer: Bool = section[["image"]] != nil && section[["runner"]] == nil
      return ServerEnvironment.record(inheriting: role.inherited ?? (isContainer ? [] : nil)).filter
      { !role.given.contains($0.name) }
    }
    let machine: RealMachine = .current
    return ProgramRecord(
      revision: KernelRevision.current, fingerprints: files.fingerprints,
      environment: programs.areServers ? variables + ServerEnvironment.limits : [],
      machine: [
        ("architecture", machine.architecture), ("kernel", machine.kernel),
        ("features", machine.features.joined(separator: " ")),
      ])
  }

  /// What has changed since a capsule was made, given the run of its seed; nil if that is the recorded run.
  func changes(behind outcome: Outcome) -> RunChanges? {
    guard let capsule = scenario.capsule, outcome.seed == capsule.seed,
      outcome.digest.description != capsule.digest
    else { return nil }
    let kernel: Int? =
      runsPrograms ? capsule.programs?.kernel_revision ?? KernelRevision.first : nil
    return RunChanges(
      revisions: RevisionChange.all(simulator: capsule.simulatorRevision, kernel: kernel),
      from: capsule.programs, to: programRecord)
  }

  /// Says on stderr why a run may be another one than its capsule records, or than its `check.focus` means.
  func warnIfMoved(_ outcome: Outcome) {
    changes(behind: outcome)?.warn("this is not the run that the capsule records")
    warnIfFocusIsMissing(from: outcome)
  }

  /// Says on stderr if a run lacks the finding that `check.focus` names.
  func warnIfFocusIsMissing(from outcome: Outcome) {
    guard let focus = scenario.checks.focus,
      !outcome.findings.contains(where: { $0.isNamed(by: focus, in: outcome.scenario) })
    else { return }
    let signatures: String = outcome.findings.map(\.signature).joined(separator: ", ")
    StandardError.write(
      "\(Program.name): check.focus names \(focus), which is no finding of this run"
        + (signatures.isEmpty ? "\n" : "; it has \(signatures)\n"))
  }
}

/// The report of a run for machines, with the record of its external programs if it has any.
struct RecordedRunReport: Encodable {
  private enum CodingKeys: CodingKey { case programs }

  private let report: RunReport
  private let programs: ProgramRecord?

  init(_ outcome: Outcome, story: Story?, of file: ScenarioFile) {
    (report, programs) = (RunReport(outcome, story: story), file.programRecord)
  }

  func encode(to encoder: any Encoder) throws {
    try report.encode(to: encoder)
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encodeIfPresent(programs, forKey: .programs)
  }
}

extension CampaignHeader {
  /// Says on stderr how the programs had changed when the runs of another header of the same campaign were made.
  func warnOfChanges(in later: CampaignHeader, heading: String) {
    for (scenario, record) in (later.programs ?? [:]).sorted(by: { $0.key < $1.key }) {
      RunChanges(from: programs?[scenario], to: record).warn(heading)
    }
  }
}
