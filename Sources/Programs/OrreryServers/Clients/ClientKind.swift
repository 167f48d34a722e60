import Determinism
import Exploration
import OrreryDrivers
import ProtocolKit
import Supervisor
import Text

/// The kind of client that a scenario asks for, and all that depends on it before a run begins.
enum ClientKind: Sendable {
  case drivers(WorkloadOptions)
  case observer(ObservedWorkload)
  case testPrograms
  case templates

  func makeGroup(in cluster: Cluster) -> any ClientGroup {
    switch self {
    case .drivers(let workload): DriverPool(running: workload, in: cluster)
    case .observer(let workload): Observer(of: workload, in: cluster)
    case .testPrograms: TestGroup(in: cluster, making: TestProgram.init)
    case .templates: TemplateClient.makeGroup(in: cluster)
    }
  }

  /// Whether programs may inject faults, heal and record operations through the control interface.
  var maySteer: Bool {
    switch self {
    case .drivers, .observer: false
    case .testPrograms, .templates: true
    }
  }

  var judges: [HistoryJudge] {
    switch self {
    case .drivers(let workload): workload.judges()
    case .observer(let workload): workload.judges
    case .testPrograms, .templates: []
    }
  }

  /// The operations that nobody waits for, and that therefore measure no outage.
  var reportFunctions: [String] {
    if case .observer = self { ObservedEvent.allCases.map(\.rawValue) } else { [] }
  }

  /// What every node, servers included, finds in its environment.
  var variables: [(String, String)] {
    switch self {
    case .drivers(let workload):
      workload.workload == .jobs ? [("ORRERY_JOBS", NodePaths.assertions)] : []
    case .observer: [("ORRERY_EVENTS", NodePaths.assertions)]
    case .testPrograms, .templates: []
    }
  }

  /// How long after the quiet phase the clients end the run at the latest, by their own clocks.
  func overtime(under options: ServerOptions) -> Nanoseconds {
    if case .observer(let workload) = self {
      return Observer.overtime(of: workload, under: options)
    }
    guard case .drivers(let workload) = self else {
      return options.patience + options.testOvertime + TestDeadline.tracebackTime
        + Aftermath.longest + (options.testTime == nil ? .zero : DurationText.longestVirtual)
    }
    let patience: Nanoseconds = options.patience
    let postponement: Nanoseconds =
      workload.workload.hasFinalPhase ? options.end - options.heal + patience : .zero
    let jobs: Nanoseconds =
      workload.timeForJobs(patience: patience) + workload.timeForRedelivery + workload.probingTime
    let hang: Nanoseconds = HangWatch.backoff + patience + TestDeadline.tracebackTime
    let rest: Nanoseconds = options.end - options.heal
    let reads: Nanoseconds = workload.workload.readsEveryServer ? rest + patience * 2 : .zero
    let restarts: Nanoseconds = DiskTrouble.longestRestarts(under: options)
    let waits: Nanoseconds = hang + postponement + jobs + reads + restarts + Aftermath.longest * 2
    return waits + patience + workload.timeout * 2 + WorkloadOptions.finalTime
  }
}
