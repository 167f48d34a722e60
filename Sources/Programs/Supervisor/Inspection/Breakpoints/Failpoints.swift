#if os(Linux)
import Determinism
import OrreryDisk

/// Tracks which function entries of one node are marks, the named points at which faults can be injected.
///
/// It outlasts the node's crashes. Besides the scenario's marks there is the automatic `rare-function`, for functions
/// that first run after the boot.
final class Failpoints {
  private struct File {
    /// The names of the fault injection points at each function's entry, by the function's offset.
    ///
    /// The automatic point for rarely called functions is not among them: `countdowns` has the number of calls of each
    /// function that are left until it triggers that one.
    var marks: [Int: [String]] = [:]
    var countdowns: [Int: Int] = [:]
  }

  /// The number of a function's first calls among which a random one triggers the fault injection point
  /// `rare-function`.
  ///
  /// Recovery often calls the function in which a node has crashed, so the first entry alone would tell little.
  private static let mostEntries: UInt64 = 3

  /// Whether the cluster's boot is over.
  ///
  /// No fault is injected during the boot, and a function that runs during it never triggers `rare-function`, the
  /// automatic fault injection point for rarely called functions.
  var hasBooted: Bool = false
  /// The scenario's marks (fault injection points) whose functions are in no file that the node has loaded so far.
  private(set) var unresolved: [BreakpointPlan.Mark]
  let isAutomatic: Bool
  /// Whether the automatic points include `rare-function`, which needs a breakpoint in every function.
  let hasRareFunctions: Bool
  private let marks: [BreakpointPlan.Mark]
  private var randomness: Randomness
  private var files: [ObjectIdentifier: File] = [:]

  init(of node: Int, in plan: BreakpointPlan, seed: UInt64) {
    (marks, isAutomatic) = (plan.marks.isEmpty ? [] : plan.marks[node], plan.hasFailpoints)
    hasRareFunctions = isAutomatic && !plan.leanNodes.contains(node)
    (unresolved, randomness) = (marks, Randomness(seed: seed))
  }

  var hasMarks: Bool { !marks.isEmpty }

  /// The offsets, in no order, of a binary's functions that need breakpoints because faults can be injected at their
  /// entries.
  ///
  /// `withRare` includes the functions that may yet trigger the automatic injection point for rarely called functions.
  func offsets(in table: FunctionTable, withRare: Bool) -> [Int] {
    let file: File = files[ObjectIdentifier(table)] ?? survey(table)
    files[ObjectIdentifier(table)] = file
    return Array(file.marks.keys) + (withRare ? Array(file.countdowns.keys) : [])
  }

  /// Counts an entry into a function; returns the fault injection points that it triggers, and whether its breakpoint
  /// is still needed.
  ///
  /// `withRare` lets the entry count towards the automatic injection point for rarely called functions.
  func enter(_ function: CodeFunction, of table: FunctionTable, withRare: Bool) -> (
    hits: [FailpointHit], stays: Bool
  ) {
    let (key, offset) = (ObjectIdentifier(table), function.offset)
    let named: [String] = files[key]?.marks[offset] ?? []
    let left: Int = hasBooted && withRare ? files[key]?.countdowns[offset] ?? 0 : 0
    if withRare { files[key]?.countdowns[offset] = left > 1 ? left - 1 : nil }
    let reached: [(String, String)] =
      named.map { ($0, $0) } + (left == 1 ? [("rare-function", function.package ?? "")] : [])
    return (
      reached.map { FailpointHit(mark: $0, deed: "enters \(function.name)", kind: $1) },
      !named.isEmpty || left > 1
    )
  }

  func drawAnew(from seed: UInt64) {
    randomness = Randomness(seed: seed)
    for (key, file) in files {
      for offset in file.countdowns.keys { files[key]?.countdowns[offset] = countdown(at: offset) }
    }
  }

  private func countdown(at offset: Int) -> Int {
    1 + Int(randomness.draw(.nodeChoice, UInt64(offset)).below(Self.mostEntries))
  }

  private func survey(_ table: FunctionTable) -> File {
    var file = File()
    for mark in marks {
      // A function may stand in both of a file's symbol tables.
      for offset in Set(table.functions.filter { $0.answers(to: mark.function) }.map(\.offset)) {
        file.marks[offset, default: []].append(mark.name)
        unresolved.removeAll { $0 == mark }
      }
    }
    for function in hasRareFunctions ? table.own : [] {
      file.countdowns[function.offset] = countdown(at: function.offset)
    }
    return file
  }
}

extension SimulatedKernel {
  /// Reports the automatic fault injection point `file-change` if a disk operation has created, renamed, removed or
  /// resized a file.
  func reachFileChange(by operation: DiskOperation) {
    let deed: String
    switch operation.kind {
    case .create: deed = "has created"
    case .rename: deed = "has renamed a file to"
    case .remove: deed = "has removed"
    case .resize: deed = "has resized"
    case .append, .overwrite, .setAttribute, .beginSync, .endSync: return
    }
    reach("file-change", by: "\(deed) \(operation.name)")
  }

  /// Reports that a file operation has reached the fault injection point named `mark`, if the scenario has automatic
  /// injection points and the cluster's boot is over.
  ///
  /// `deed` says for the failure report what the program has just done.
  func reach(_ mark: String, by deed: @autoclosure () -> String) {
    guard let failpoints = host?.failpoints, failpoints.isAutomatic, failpoints.hasBooted else {
      return
    }
    streams.step.failpoints.append(FailpointHit(mark: mark, deed: deed(), kind: deed()))
  }
}
#endif
