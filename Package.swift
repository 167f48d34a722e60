// swift-tools-version: 6.2

import Foundation
import PackageDescription

/// Whether a variable of the environment is 1; `usual` if it is unset or empty.
func isOn(_ variable: String, usual: Bool = false) -> Bool {
  let value = Context.environment[variable] ?? ""
  return value.isEmpty ? usual : value == "1"
}

func frontend(_ flags: String...) -> [String] { flags.flatMap { ["-Xfrontend", $0] } }

/// An expression that takes the type checker more steps than this is a noticeable part of its module's build.
let mostSolverSteps = 20_000

/// With `ORRERY_STRICT=1`, as in the gate, a warning is an error, and so is an expression that is slow to type-check.
///
/// The limit counts the solver's steps, so it does not depend on the machine. It is not the default, because Xcode's
/// build system suppresses the warnings of dependencies, and refuses a target that asks for both.
let checks: [SwiftSetting] =
  isOn("ORRERY_STRICT")
  ? [
    .treatAllWarnings(as: .error),
    .unsafeFlags(frontend("-solver-scope-threshold=\(mostSolverSteps)")),
  ] : []

/// A debug build omits the compiler's checks of itself, and the variables that debuggers show.
///
/// Backtraces keep their lines. `ORRERY_DEBUGGER=1` brings the variables back.
let lean: [SwiftSetting] = [
  .unsafeFlags(
    ["-index-ignore-system-modules"]
      + frontend("-disable-llvm-verify", "-disable-incremental-llvm-codegen")
      + (isOn("ORRERY_DEBUGGER") ? [] : frontend("-gline-tables-only")),
    .when(platforms: [.linux], configuration: .debug))
]

/// Whether the build was started in this package, and not in one that depends on it.
///
/// A dependent may use Xcode's build system, which fails if a flag changes what files the compiler writes.
let isRoot: Bool = {
  let resolved = { (path: String) in URL(filePath: path).resolvingSymlinksInPath().pathComponents }
  return resolved(Context.environment["PWD"] ?? "/") == resolved(Context.packageDirectory)
}()

/// With more cores, batch mode is sooner done, because many modules form one chain of dependencies.
let mostCoresForWholeModules = 4

/// Whether the build system may be Swift Build, and not the native one.
///
/// SwiftPM does not tell a manifest. From Swift 6.4 it is the default, and before that the command must ask for it.
/// SwiftPM keeps the first answer until the environment changes, which `ORRERY_WHOLE_MODULES=0` does.
let mayUseSwiftBuild: Bool = {
  #if compiler(>=6.4)
    return true
  #elseif os(Linux)
    let command: Data =
      FileHandle(forReadingAtPath: "/proc/\(getppid())/cmdline")?.availableData ?? Data()
    let words: [Substring] = String(decoding: command, as: UTF8.self).split { "\0=".contains($0) }
    return zip(words, words.dropFirst()).contains { $0 == "--build-system" && $1 == "swiftbuild" }
  #else
    return false
  #endif
}()

/// On few cores a debug build compiles each module in one job, unless `ORRERY_WHOLE_MODULES=0`.
///
/// A build from clean is then faster, and one after an edit slower. Swift Build fails with these flags.
let wholeModules: [SwiftSetting] =
  isOn(
    "ORRERY_WHOLE_MODULES",
    usual: isRoot && !mayUseSwiftBuild
      && ProcessInfo.processInfo.activeProcessorCount <= mostCoresForWholeModules)
  ? [
    // With `-num-threads` each file still gets an object file, which SwiftPM expects.
    .unsafeFlags(
      ["-whole-module-optimization", "-no-emit-module-separately-wmo", "-num-threads", "1"]
        + ["-disable-batch-mode"] + frontend("-enable-single-module-llvm-emission"),
      .when(platforms: [.linux], configuration: .debug))
  ] : []

/// Settings shared by every target: the strictest the toolchain offers, and no exceptions.
let strict: [SwiftSetting] =
  [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("InferIsolatedConformances"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
  ] + checks + lean + wholeModules

/// Specialises public generics across modules; without it the event loop runs many times slower.
let specialized: [SwiftSetting] = [
  .unsafeFlags(["-cross-module-optimization"], .when(configuration: .release))
]

/// Modules whose generic code runs in the loops of other modules.
///
/// For any other the option only costs: it keeps code that would be left out.
let inner: Set<String> = [
  "Determinism", "Histories", "ProtocolKit", "Checking", "Simulation", "Workloads", "Consensus",
]

/// Modules that only pass on what others do: they are built without the optimiser (decision 0022).
let thin: Set<String> = ["Catalog"]
let unoptimized: [SwiftSetting] = [.unsafeFlags(["-Onone"], .when(configuration: .release))]

/// Large modules in which campaigns spend little time: they are optimised for size.
let cold: Set<String> = [
  "OrreryServers", "OrreryImages", "OrreryCapture", "OrreryCommands", "Reporting", "CheckerAudit",
  "OrreryDrivers", "Maelstrom", "Scenarios", "OrreryImport", "OrreryRunners", "OrreryServerStories",
  "OrreryWorkers", "OrrerySuites", "OrreryUserFiles",
]
let small: [SwiftSetting] = [.unsafeFlags(["-Osize"], .when(configuration: .release))]

/// Backtraces need lines; the variables that debuggers show take a tenth of a build.
let lines: [SwiftSetting] = [
  .unsafeFlags(["-Xfrontend", "-gline-tables-only"], .when(configuration: .release))
]

/// With one LLVM module for each file, every file has its own copy of the helpers that it shares with others.
let oneUnit: [SwiftSetting] =
  isRoot
  ? [
    .unsafeFlags(
      ["-num-threads", "1"]
        + frontend("-enable-single-module-llvm-emission", "-disable-llvm-verify"),
      .when(platforms: [.linux], configuration: .release))
  ] : []

/// An ELF linker drops unused and duplicate code only by whole sections.
let sections: [SwiftSetting] = [
  .unsafeFlags(
    ["-Xfrontend", "-function-sections"], .when(platforms: [.linux], configuration: .release))
]

/// Copies a value of a specialised generic type with code of its own, not through the type's generic value witnesses.
let copies: [SwiftSetting] = [
  .unsafeFlags(["-Xfrontend", "-disable-type-layout"], .when(configuration: .release))
]

/// The scheduler of async code and the exhaustive search run under `swift test`, which builds in debug.
let scheduling: [SwiftSetting] = [.unsafeFlags(["-O", "-enforce-exclusivity=unchecked"])]

/// Small modules in which every simulation spends much of its time: optimised, they halve a debug run.
///
/// The families and the checkers would cost more to optimise than the tests would save.
let hot: Set<String> =
  isOn("ORRERY_DEBUGGER") ? [] : ["OrreryBase", "Determinism", "ProtocolKit", "Simulation", "Text"]
let optimizedWithAssertions: [SwiftSetting] = [
  .unsafeFlags(["-O", "-assert-config", "Debug"], .when(configuration: .debug))
]

/// The modules that handle each system call of a real program; debug builds still check their exclusive accesses.
let supervising: Set<String> = ["Supervisor", "OrreryTCP", "OrreryDisk", "OrreryLinux"]
let uncheckedAccesses: [SwiftSetting] = [
  .unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release))
]

/// How a layer is optimised.
func optimization(of layer: String) -> [SwiftSetting] {
  if ["OrreryConcurrency", "OrreryExhaustion"].contains(layer) { return scheduling }
  if cold.contains(layer) { return copies + small }
  if thin.contains(layer) { return unoptimized }
  if supervising.contains(layer) { return copies + uncheckedAccesses }
  return copies + (inner.contains(layer) ? specialized : [])
    + (hot.contains(layer) ? optimizedWithAssertions : [])
}

/// Calls of the standard library go straight to it, not through a table of the dynamic linker.
let standalone: [LinkerSetting] = [
  .unsafeFlags(
    ["-static-stdlib", "-l_FoundationCollections", "-l_FoundationCShims"]
      // Nothing looks up our symbols at run time, and their table would take 1.5 MB.
      + ["-Xlinker", "--no-export-dynamic"]
      // Modules specialise the same generics, and folding identical code saves 3 MB. Swift compares no functions.
      + ["-Xlinker", "--icf=all"],
    .when(platforms: [.linux], configuration: .release))
]

/// The module below all others: paths, searches and text, written once.
let base: String = "OrreryBase"

/// The layers, lowest first.
///
/// A module may depend only on modules above it in this list. Every Swift module may import `base`.
let libraries: [(name: String, dependencies: [Target.Dependency])] = [
  ("OrreryBase", []),
  ("OrreryPlatform", []),
  ("Determinism", []),
  ("Histories", ["OrreryPlatform", "Determinism"]),
  ("ProtocolKit", ["Histories", "Determinism"]),
  ("Checking", ["Histories", "Determinism"]),
  ("PropertyCheckers", ["Checking", "Histories", "Determinism"]),
  ("CheckerAudit", ["PropertyCheckers", "Checking", "Histories", "Determinism"]),
  ("Simulation", ["ProtocolKit", "Histories", "Determinism"]),
  ("Workloads", ["ProtocolKit", "Histories", "Checking", "Determinism"]),
  ("Exploration", ["Simulation", "Checking", "Histories", "ProtocolKit", "Determinism"]),
  ("Text", ["OrreryPlatform", "Determinism"]),
  ("Scenarios", ["Text", "Simulation", "ProtocolKit", "Determinism"]),
  ("Traces", ["Simulation", "Determinism"]),
  ("Terminal", ["OrreryPlatform"]),
  ("OrreryCapture", ["OrreryPlatform"]),
  ("OrreryLinux", ["CSupervisor", "OrreryPlatform"]),
  ("OrreryTCP", ["OrreryLinux", "OrreryCapture", "OrreryPlatform", "Determinism"]),
  ("OrreryDisk", ["OrreryLinux", "OrreryCapture", "OrreryPlatform", "Determinism"]),
  ("OrreryImages", ["OrreryLinux", "CSupervisor", "OrreryPlatform"]),
  (
    "Supervisor",
    [
      "OrreryDisk", "OrreryImages", "OrreryTCP", "OrreryLinux", "CSupervisor", "OrreryCapture",
      "OrreryPlatform",
      "Determinism",
    ]
  ),
  (
    "SystemKit",
    [
      "Workloads", "Exploration", "Scenarios", "Text", "PropertyCheckers", "Checking",
      "Simulation", "ProtocolKit", "Histories", "Determinism",
    ]
  ),
  (
    "Benchmarks",
    [
      "SystemKit", "CheckerAudit", "PropertyCheckers", "Checking", "Simulation", "ProtocolKit",
      "Histories", "Determinism", "OrreryPlatform",
    ]
  ),
  (
    "OrreryDrivers",
    [
      "SystemKit", "Exploration", "Scenarios", "Text", "PropertyCheckers", "Checking",
      "Simulation", "ProtocolKit", "Histories", "Determinism", "OrreryPlatform",
    ]
  ),
  ("OrreryRunners", ["OrreryCapture", "Text", "ProtocolKit", "Determinism"]),
  (
    "OrreryUserFiles",
    ["OrreryImages", "OrreryLinux", "OrreryCapture", "Terminal", "Text", "OrreryPlatform"]
  ),
  (
    "OrrerySuites",
    [
      "OrreryRunners", "Supervisor", "OrreryTCP", "OrreryCapture", "Exploration", "Text",
      "ProtocolKit", "OrreryPlatform", "Determinism",
    ]
  ),
  (
    "OrreryServers",
    [
      "OrrerySuites", "OrreryRunners", "OrreryUserFiles", "OrreryPlatform",
      "OrreryDrivers", "OrreryCapture", "Supervisor", "OrreryImages", "OrreryTCP", "OrreryLinux",
      "SystemKit", "Exploration", "Scenarios", "Text",
      "PropertyCheckers", "Checking", "Simulation", "ProtocolKit", "Histories", "Determinism",
    ]
  ),
  (
    "Maelstrom",
    [
      "OrreryServers", "OrreryDrivers", "Supervisor", "SystemKit", "Exploration", "Scenarios",
      "Text", "PropertyCheckers", "Checking",
      "Simulation", "ProtocolKit", "Histories", "Determinism",
    ]
  ),
  (
    "OrreryExhaustion",
    [
      "Exploration", "Text", "PropertyCheckers", "Checking", "Simulation", "ProtocolKit",
      "Histories", "Determinism",
    ]
  ),
  ("Catalog", ["Maelstrom", "SystemKit"]),
  (
    "Reporting",
    [
      "Terminal", "Traces", "Exploration", "Checking", "Histories", "Simulation", "ProtocolKit",
      "Determinism", "OrreryPlatform", "OrreryExhaustion", "OrreryPageScripts",
    ]
  ),
  (
    "OrreryServerStories",
    [
      "Reporting", "Terminal", "OrreryCapture", "Exploration", "Checking", "Histories",
      "Simulation", "ProtocolKit", "Determinism", "Supervisor",
    ]
  ),
  (
    "OrreryImport",
    [
      "OrreryServers", "Supervisor", "OrreryImages", "OrreryLinux", "SystemKit", "Scenarios",
      "OrreryUserFiles", "Terminal", "Text", "OrreryPlatform", "Determinism",
    ]
  ),
  (
    "OrreryWorkers",
    [
      "Reporting", "Terminal", "Exploration", "Simulation", "Supervisor", "OrreryLinux",
      "ProtocolKit", "OrreryPlatform", "Determinism",
    ]
  ),
  (
    "OrreryCommands",
    [
      "OrreryImport", "OrreryWorkers", "OrrerySuites",
      "Benchmarks", "SystemKit", "Reporting", "Terminal", "Scenarios", "Text", "Traces",
      "Exploration", "CheckerAudit", "PropertyCheckers", "Checking", "Histories", "Simulation",
      "ProtocolKit", "Determinism", "Maelstrom", "Supervisor", "OrreryPlatform", "OrreryExhaustion",
      "OrreryExamples", "OrreryCapture", "OrreryServers", "OrreryImages", "OrreryTCP",
      "OrreryLinux", "OrreryRunners", "OrreryServerStories",
    ]
  ),
  (
    "OrreryKit",
    [
      "SystemKit", "Workloads", "Exploration", "Scenarios", "Text", "PropertyCheckers", "Checking",
      "Simulation", "ProtocolKit", "Histories", "Determinism", "OrreryExhaustion",
    ]
  ),
  (
    "OrreryModels",
    ["OrreryKit", "OrreryExhaustion", "SystemKit", "ProtocolKit", "Histories", "Determinism"]
  ),
  ("OrreryScripting", ["ProtocolKit", "Histories", "Determinism"]),
  ("OrreryReplay", ["Terminal", "OrreryPlatform"]),
  (
    "OrreryConcurrency",
    ["OrreryHooks", "OrreryReplay", "Terminal", "OrreryPlatform", "Determinism"]
  ),
  (
    "OrreryTesting",
    [
      "OrreryKit", "OrreryScripting", "OrreryReplay", "Reporting", "Terminal", "OrreryPlatform",
      "SystemKit", "OrreryExhaustion", "Exploration",
      "Scenarios", "Text", "Simulation", "ProtocolKit", "Histories", "Determinism",
    ]
  ),
  ("OrreryInterfaces", []),
  (
    "OrreryHosts",
    [
      "OrreryInterfaces", "OrreryConcurrency", "OrreryTesting", "OrreryReplay", "OrreryPlatform",
      "SystemKit", "Exploration", "Text", "PropertyCheckers", "Checking", "Simulation",
      "ProtocolKit",
      "Histories", "Determinism",
    ]
  ),
]

/// What links Swift Testing or hooks into the runtime, and so is for test targets alone.
let forTests: Set<String> = ["OrreryReplay", "OrreryConcurrency", "OrreryTesting", "OrreryHosts"]

/// What has no public declaration, and comes with the modules that use it.
let unlisted: Set<String> = [
  "OrreryCapture", "OrreryDrivers", "OrreryServers", "OrreryDisk", "OrreryImages", "OrreryTCP",
  "OrreryLinux", "OrreryImport", "OrreryRunners", "OrreryServerStories", "OrreryWorkers",
  "OrrerySuites", "OrreryUserFiles",
  base,
]

/// Families of systems, each in a folder of its own below `Sources/Systems`, and the families whose
/// protocols it builds on; the catalog sees all.
let families: [(name: String, buildsOn: [String])] = [
  ("AtomicCommit", ["Consensus"]),
  ("Batch", ["LogBroker"]),
  ("ClusterMembership", []),
  ("Consensus", []),
  ("DerivedData", ["Replication", "LogBroker", "Locks"]),
  ("EventSourcing", ["Replication", "LogBroker"]),
  ("EndToEnd", ["Replication", "LogBroker"]),
  ("Leaderless", []),
  ("Ledgers", []),
  ("Locks", ["Consensus"]),
  ("LogBroker", ["Consensus"]),
  ("PageViews", ["LogBroker", "Batch", "Streams"]),
  ("PBFT", ["Consensus"]),
  ("Percolator", []),
  ("Plans", ["Consensus"]),
  ("Replication", ["Consensus"]),
  ("MultiLeader", []),
  ("MultiPaxos", ["Consensus"]),
  ("QueueBroker", ["Consensus"]),
  ("Sagas", []),
  ("SchemaEvolution", ["LogBroker"]),
  ("Sharding", ["Consensus"]),
  ("StorageEngines", []),
  ("Streams", ["LogBroker"]),
  ("Transactions", ["StorageEngines"]),
  ("Viewstamped", ["Consensus"]),
  ("Zab", ["Consensus"]),
]

/// Some families together with all that they build on, directly or through others.
func withDependencies(_ names: [String]) -> Set<String> {
  let direct = families.filter { names.contains($0.name) }.flatMap(\.buildsOn)
  let all = Set(names + direct)
  return all == Set(names) ? all : withDependencies(Array(all))
}

/// The families that are not built: none, unless `ORRERY_FAMILIES=Consensus,Locks` chooses some.
///
/// `ORRERY_FAMILIES=none` omits all, which leaves `check` and external programs.
let omitted: Set<String> = {
  let all = families.map(\.name).sorted()
  let chosen = (Context.environment["ORRERY_FAMILIES"] ?? "")
    .split { $0 == "," || $0.isWhitespace }.map(String.init)
  if let unknown = chosen.first(where: { $0 != "none" && !all.contains($0) }) {
    let message = """
      error: ORRERY_FAMILIES: unknown family "\(unknown)"
        the families are \(all.joined(separator: ", ")); "none" builds without any

      """
    FileHandle.standardError.write(Data(message.utf8))
    exit(1)
  }
  return chosen.isEmpty ? [] : Set(all).subtracting(withDependencies(chosen))
}()
let built = families.filter { !omitted.contains($0.name) }

/// What every family may see.
let family: (folder: String, dependencies: [Target.Dependency]) = (
  "Systems",
  [
    "SystemKit", "Workloads", "Exploration", "Scenarios", "Text", "Checking", "Simulation",
    "ProtocolKit", "Histories", "Determinism",
  ]
)

/// The folders of `Sources`, which group the modules as docs/internals/ARCHITECTURE.md describes.
let groups = ["Engine", "Checkers", "Systems", "Programs", "Libraries", "CommandLine"]

/// The folder of a module, in whichever group it lies.
func folder(of module: String) -> String {
  let candidates = groups.map { "Sources/\($0)/\(module)" }
  // For a missing folder SwiftPM reports the module's name and this path.
  return candidates.first {
    FileManager.default.fileExists(atPath: "\(Context.packageDirectory)/\($0)")
  } ?? "Sources/\(module)"
}

/// The pages and transcripts that lie beside the code of a target, which are not for the compiler.
func pages(in folder: String) -> [String] {
  let files = FileManager.default.enumerator(atPath: "\(Context.packageDirectory)/\(folder)")
  return (files?.allObjects ?? []).compactMap { $0 as? String }
    .filter { ($0.hasSuffix(".md") || $0.hasSuffix(".txt")) && !$0.contains(".docc/") }.sorted()
}

let testTargets: [(name: String, dependencies: [String])] = [
  ("OrreryBaseTests", []),
  ("DeterminismTests", ["Determinism", "TestKit"]),
  ("ProtocolKitTests", ["ProtocolKit", "Histories", "Determinism", "TestKit"]),
  ("SimulationTests", ["Simulation", "ProtocolKit", "Histories", "Determinism", "TestKit"]),
  ("TidyTests", ["Simulation"]),
  ("HistoriesTests", ["Histories", "Determinism"]),
  (
    "SystemsTests",
    built.map(\.name) + [
      "Workloads", "Checking", "ProtocolKit", "Histories", "Determinism", "TestKit",
    ]
  ),
  ("CheckingTests", ["CheckerAudit", "PropertyCheckers", "Checking", "Histories", "Determinism"]),
  (
    "WorkloadsTests",
    ["Workloads", "Consensus", "ProtocolKit", "Histories", "Determinism", "TestKit"]
  ),
  ("OrreryCaptureTests", ["Determinism", "OrreryCapture"]),
  ("OrreryTCPTests", ["Determinism", "OrreryLinux", "OrreryTCP", "Supervisor"]),
  (
    "OrreryDiskTests", ["Determinism", "OrreryDisk", "OrreryLinux", "OrreryPlatform", "Supervisor"]
  ),
  ("SupervisorTests", ["OrreryImages", "OrreryPlatform", "Supervisor"]),
  ("OrreryDriversTests", ["Checking", "Determinism", "Exploration", "Histories", "OrreryDrivers"]),
  ("OrreryRunnersTests", ["OrreryCapture", "OrreryRunners", "ProtocolKit"]),
  (
    "OrreryServersTests",
    [
      "Determinism", "Histories", "OrreryCapture", "OrreryDrivers", "OrreryServers", "ProtocolKit",
      "OrreryRunners", "OrrerySuites", "Scenarios", "Simulation", "Supervisor", "Text",
    ]
  ),
  (
    "OrrerySuitesTests",
    [
      "Determinism", "Exploration", "OrreryCapture", "OrreryRunners", "OrreryServers",
      "OrrerySuites", "ProtocolKit",
      "Scenarios", "Supervisor", "Text",
    ]
  ),
  (
    "MaelstromTests",
    [
      "Determinism", "Histories", "Maelstrom", "OrreryDrivers", "OrreryServers", "ProtocolKit",
      "SystemKit", "Text",
    ]
  ),
  ("TextTests", ["Text", "Determinism"]),
  ("ScenariosTests", ["Scenarios", "Text", "Simulation", "ProtocolKit", "Determinism"]),
  ("TracesTests", ["Traces", "Determinism"]),
  (
    "ExplorationTests",
    ["Exploration", "Simulation", "Checking", "Histories", "ProtocolKit", "Determinism", "TestKit"]
  ),
  (
    "ConformanceTests",
    [
      "Catalog", "Consensus", "SystemKit", "Workloads", "Reporting", "Exploration", "Scenarios",
      "Text",
      "Traces",
      "Simulation", "ProtocolKit", "Determinism", "TestKit", "JournalWriter",
    ]
  ),
  (
    "ReportingTests",
    [
      "Reporting", "Terminal", "Exploration", "Simulation", "Checking", "Histories",
      "ProtocolKit", "Determinism", "TestKit", "OrreryServerStories",
    ]
  ),
  (
    "OrreryCommandsTests",
    [
      "OrreryCommands", "orrery", "Reporting", "Terminal", "Scenarios", "Text", "Determinism",
      "Supervisor", "TestKit", "CheckerAudit", "OrreryPlatform", "OrreryWorkbench", "Consensus",
      "Catalog", "SystemKit", "OrreryImport", "OrreryWorkers",
    ]
  ),
  (
    "ProgramTests",
    [
      "orrery", "ProtocolKit", "Simulation", "Supervisor", "OrreryLinux", "OrreryWorkbench",
      "TestKit",
    ]
  ),
  ("OrreryPlatformTests", ["OrreryPlatform"]),
  ("OrreryTestingTests", ["OrreryTesting"]),
  ("OrreryExhaustionTests", ["OrreryExhaustion", "OrreryModels", "OrreryTesting", "ProtocolKit"]),
]

/// The test targets that are built: all that can be, unless `ORRERY_TESTS=ProgramTests,TidyTests` chooses some.
///
/// `ConformanceTests` runs scenarios of every family.
/// SwiftPM links all test targets into one program, so `--filter` alone saves no compilation.
let testable = testTargets.filter {
  let chosen = (Context.environment["ORRERY_TESTS"] ?? "").split(separator: ",")
  return omitted.isDisjoint(with: $0.dependencies)
    && (omitted.isEmpty || $0.name != "ConformanceTests")
    && (chosen.isEmpty || chosen.contains($0.name[...]))
}

/// What needs an omitted family in `Tests/SystemsTests`: its folder, and the files that import it.
func omittedTests() -> [String] {
  let folder = "\(Context.packageDirectory)/Tests/SystemsTests"
  guard !omitted.isEmpty else { return [] }
  return (FileManager.default.subpaths(atPath: folder) ?? []).sorted().filter { path in
    if let top = path.split(separator: "/").first, omitted.contains(String(top)) {
      return path == top
    }
    let text = (try? String(contentsOfFile: "\(folder)/\(path)", encoding: .utf8)) ?? ""
    return omitted.contains { text.contains("import \($0)\n") }
  }
}

/// Tests that do most of their work themselves: they read every source character by character, or count bits.
let busy: Set<String> = ["TidyTests", "DeterminismTests"]
let optimized: [SwiftSetting] = [.unsafeFlags(["-O"])]

let libraryTargets: [Target] = libraries.map {
  let linked = $0.name == "Catalog" ? built.map(\.name) : []
  // Not `canImport`: that also finds the modules which an earlier build has left behind.
  let conditions: [SwiftSetting] = linked.map { .define("WITH_\($0)") }
  return .target(
    name: $0.name, dependencies: $0.dependencies + linked.map { .byName(name: $0) },
    path: folder(of: $0.name), exclude: pages(in: folder(of: $0.name)),
    swiftSettings: strict + lines + oneUnit + sections + optimization(of: $0.name) + conditions)
}

let familyTargets: [Target] = built.map {
  .target(
    name: $0.name,
    dependencies: family.dependencies + $0.buildsOn.map { .byName(name: $0) },
    path: folder(of: $0.name), exclude: pages(in: folder(of: $0.name)),
    swiftSettings: strict + lines + oneUnit + sections + optimization(of: $0.name))
}

let otherTargets: [Target] = [
  // Valgrind 3.19, which counts instructions, cannot read a program with clang's DWARF 5 in it.
  .target(
    name: "CSupervisor", path: folder(of: "CSupervisor"),
    cSettings: [.unsafeFlags(["-gdwarf-4"])]),
  .target(
    name: "OrreryExamples", path: folder(of: "OrreryExamples"),
    cSettings: [.unsafeFlags(["-gdwarf-4"])]),
  .target(
    name: "OrreryPageScripts", path: folder(of: "OrreryPageScripts"),
    exclude: ["explorer", "timeline.js"], cSettings: [.unsafeFlags(["-gdwarf-4"])]),
  // Every job and every lock of a debug build passes through it; it follows frame pointers.
  .target(
    name: "OrreryHooks", path: folder(of: "OrreryHooks"),
    cSettings: [.unsafeFlags(["-O2", "-fno-omit-frame-pointer"])]),
  .executableTarget(
    name: "orrery",
    dependencies: ["Catalog", "OrreryCommands", "OrreryModels"], path: folder(of: "orrery"),
    swiftSettings: strict + lines, linkerSettings: standalone),
  .executableTarget(
    name: "orrery-raft",
    dependencies: ["Consensus", "OrreryCommands", "SystemKit"], path: folder(of: "orrery-raft"),
    swiftSettings: strict + lines, linkerSettings: standalone),
  // What several test targets share: dice, statistics, machines in scripts.
  .target(
    name: "TestKit",
    dependencies: ["OrreryScripting", "OrreryPlatform", "ProtocolKit", "Histories", "Determinism"],
    path: "Tests/TestKit", swiftSettings: strict),
  // What the end-to-end tests share: a scratch folder in which they start the program.
  .target(
    name: "OrreryWorkbench", dependencies: ["OrreryPlatform"], path: "Tests/OrreryWorkbench",
    swiftSettings: strict),
  // What a test of journals in real files starts and kills.
  .executableTarget(
    name: "JournalWriter", dependencies: ["OrreryPlatform", "ProtocolKit", "TestKit"],
    path: "Tests/JournalWriter",
    swiftSettings: strict),
]

/// Swift Build would link a debug test that depends on the program with `standalone`, which fails.
///
/// The tests only start the program, and `swift test` builds it in any case.
let unlinked: Set<String> = mayUseSwiftBuild ? ["orrery"] : []

let tests: [Target] = testable.map {
  .testTarget(
    name: $0.name,
    dependencies: $0.dependencies.filter { !unlinked.contains($0) }.map { .byName(name: $0) },
    exclude: pages(in: "Tests/\($0.name)") + ($0.name == "SystemsTests" ? omittedTests() : []),
    swiftSettings: strict + (busy.contains($0.name) ? optimized : []))
}

let package = Package(
  name: "orrery",
  platforms: [.macOS(.v15), .iOS(.v18)],
  products: [
    .library(
      name: "Orrery",
      targets: libraries.map(\.name).filter { !forTests.contains($0) && !unlisted.contains($0) }),
    // What the author of a system needs, under one import.
    .library(name: "OrreryKit", targets: ["OrreryKit"]),
    // The same for a test target, with simulations as Swift Testing tests.
    .library(name: "OrreryTesting", targets: ["OrreryTesting"]),
    // Seeded schedules and virtual time for async code, in a test target.
    .library(name: "OrreryConcurrency", targets: ["OrreryConcurrency"]),
    // Async code on simulated hosts, in a test target.
    .library(name: "OrreryHosts", targets: ["OrreryHosts"]),
    // The network and file protocols of those hosts, for production code.
    .library(name: "OrreryInterfaces", targets: ["OrreryInterfaces"]),
    // Readers, models and checkers alone, for those who judge histories of their own systems.
    .library(name: "OrreryChecking", targets: ["Histories", "Checking", "PropertyCheckers"]),
    // What a package with systems of its own needs: every verb, the world, the kit for protocols.
    .library(
      name: "OrreryLab",
      targets: [
        "OrreryCommands", "OrreryKit", "SystemKit", "Workloads", "Exploration", "Scenarios", "Text",
        "Simulation", "PropertyCheckers", "Checking", "ProtocolKit", "Histories", "Determinism",
        "OrreryExhaustion",
      ]),
    .executable(name: "orrery", targets: ["orrery"]),
    .executable(name: "orrery-raft", targets: ["orrery-raft"]),
  ],
  targets: libraryTargets + familyTargets + otherTargets + tests,
  swiftLanguageModes: [.v6]
)

if omitted.contains("Consensus") {
  package.products.removeAll { $0.name == "orrery-raft" }
  package.targets.removeAll { $0.name == "orrery-raft" }
}

/// The names of all that a target needs, directly or through libraries.
@MainActor func transitiveDependencies(of target: Target) -> Set<String> {
  var found: Set<String> = []
  var open = target.dependencies
  while let dependency = open.popLast() {
    guard case .byNameItem(let name, _) = dependency, found.insert(name).inserted else { continue }
    // A test only starts the programs that it depends on.
    open += package.targets.first { $0.name == name && $0.type == .regular }?.dependencies ?? []
  }
  return found
}

for target in libraryTargets + familyTargets + tests where target.name != base {
  target.dependencies.append(.byName(name: base))
}

// SwiftPM rebuilds a module only for its direct dependencies, yet its code has the layouts of indirect ones.
// The rows above say what a module may import, which `TidyTests` enforces.
for target in package.targets {
  target.dependencies = transitiveDependencies(of: target).sorted().map { .byName(name: $0) }
}
