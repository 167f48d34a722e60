import Simulation
import Testing

/// The repository keeps its own rules.
struct TidyTests {
  /// The modules in which nothing may differ from run to run.
  private static let core: Set<String> = [
    "Determinism", "Histories", "ProtocolKit", "Checking", "Simulation", "Workloads", "Maelstrom",
    "OrreryDrivers", "OrreryServers", "OrreryCapture", "OrreryRunners", "OrreryBase",
    "OrrerySuites",
  ]

  /// The supervisor, and the modules that it is made of.
  static let supervision: Set<String> = [
    "Supervisor", "OrreryDisk", "OrreryImages", "OrreryTCP", "OrreryLinux",
  ]

  private let graph = PackageGraph(manifest: Repository.file("Package.swift")?.text ?? "")

  private func expectNone(
    _ complaints: [String], _ file: RepositoryFile,
    sourceLocation: SourceLocation = #_sourceLocation
  ) {
    for complaint in complaints {
      Issue.record("\(file.path): \(complaint)", sourceLocation: sourceLocation)
    }
  }

  @Test func `the repository is found`() {
    #expect(Repository.sources.count > 100)
    #expect(Repository.tests.count > 30)
    #expect(graph.dependencies.count >= 14)
  }

  @Test func `the lower layers see what the architecture lets them see`() {
    let architecture: [String: Set<String>] = [
      "OrreryBase": [], "Determinism": [], "Histories": ["OrreryPlatform", "Determinism"],
      "ProtocolKit": ["Histories", "Determinism"],
      "Checking": ["Histories", "Determinism"],
      "PropertyCheckers": ["Checking", "Histories", "Determinism"],
      "CheckerAudit": ["PropertyCheckers", "Checking", "Histories", "Determinism"],
      "Simulation": ["ProtocolKit", "Histories", "Determinism"],
      "Workloads": ["ProtocolKit", "Histories", "Checking", "Determinism"],
      "Text": ["OrreryPlatform", "Determinism"],
      "Scenarios": ["Text", "Simulation", "ProtocolKit", "Determinism"],
      "Traces": ["Simulation", "Determinism"], "OrreryPlatform": [],
      "Terminal": ["OrreryPlatform"],
      "OrreryCapture": ["OrreryPlatform"],
      "OrreryLinux": ["CSupervisor", "OrreryPlatform"],
      "OrreryTCP": ["OrreryLinux", "OrreryCapture", "OrreryPlatform", "Determinism"],
      "OrreryDisk": ["OrreryLinux", "OrreryCapture", "OrreryPlatform", "Determinism"],
      "OrreryImages": ["OrreryLinux", "CSupervisor", "OrreryPlatform"],
      "Supervisor": [
        "OrreryDisk", "OrreryImages", "OrreryTCP", "OrreryLinux", "CSupervisor", "OrreryCapture",
        "OrreryPlatform", "Determinism",
      ],
    ]
    for (module, dependencies) in architecture {
      #expect(graph.dependencies[module] == dependencies, "\(module) in Package.swift")
    }
  }

  @Test func `modules import what the package declares, and little of the system`() {
    for file in Repository.sources {
      let permitted = graph.dependencies[file.module, default: []]
        .union(Laws.systemImports[file.module, default: []]).union(["OrreryBase"])
      expectNone(Laws.forbiddenImports(in: file.code, permitted: permitted), file)
    }
  }

  /// The supervisor's tracer is for Linux alone, and says so in its first line.
  @Test func `only the platform and the tracer know the operating system`() {
    let condition = "#if os(Linux)"
    for file in Repository.sources where file.module != "OrreryPlatform" {
      // What it uses of the runtime must not be linked into `orrery`.
      if file.path == "Sources/Libraries/OrreryConcurrency/Scheduling/Platform.swift" { continue }
      if file.path == "Sources/Libraries/OrreryConcurrency/Reports/XCTestIssues.swift" { continue }
      let isSupervisor = Self.supervision.contains(file.module)
      if isSupervisor, file.text.hasPrefix(condition) { continue }
      let text = isSupervisor ? file.text.replacing(condition, with: "") : file.text
      expectNone(Laws.systemTies(in: text), file)
    }
  }

  /// Across modules nothing is specialised any more that touches what is imported in that way.
  @Test func `no module that others specialise imports for the package alone`() throws {
    let inner = try #require(
      Repository.file("Package.swift")?.text.firstMatch(of: /let inner: Set<String> = \[[^\]]*\]/)
    ).0
    #expect(inner.contains("\"Simulation\""))
    for file in Repository.sources where file.isOfFamily || inner.contains("\"\(file.module)\"") {
      let imports = file.code.lines.filter { $0.hasPrefix("package import ") }.map(String.init)
      // No generic code touches these: the first has nothing public, and with the second a family lists its benchmarks.
      let harmless =
        ["package import OrreryCapture"] + (file.isOfFamily ? ["package import SystemKit"] : [])
      expectNone(imports.filter { !harmless.contains($0) }, file)
    }
  }

  @Test func `cores do nothing that could differ from run to run`() {
    // They look values up by hash and never visit a table in its order.
    let permitted = [
      "Sources/Engine/Determinism/Numbering.swift": "uses hashValue",
      "Sources/Checkers/Histories/Specifications/TextStoreSpecification.swift": "uses Hasher",
      "Sources/Checkers/Histories/Specifications/GrowingList.swift": "uses Hasher",
      "Sources/Engine/ProtocolKit/StateIdentity.swift": "uses Hasher",
      "Sources/Engine/ProtocolKit/Rules/DurableGhost.swift": "uses Hasher",
      "Sources/Checkers/Checking/Assessment.swift": "uses Hasher",
      "Sources/Programs/OrreryCapture/Secrets.swift": "uses Hasher",
      "Sources/Engine/Simulation/Faults/Fault.swift": "uses Hasher",
      "Sources/Engine/Simulation/Faults/FaultKind.swift": "uses Hasher",
      // Their weights only choose the next rerun, and need nothing but the four exact operations.
      "Sources/Programs/OrrerySuites/Causes/CauseSearch+Hypotheses.swift": "uses Double",
      "Sources/Programs/OrrerySuites/Causes/CauseSearch+Order.swift": "uses Double",
      "Sources/Programs/OrrerySuites/Reruns/Rivalry.swift": "uses Double",
    ]
    for file in Repository.sources where file.isOfFamily || Self.core.contains(file.module) {
      let complaints = Laws.bannedWords(in: file.code).filter { $0 != permitted[file.path] }
      expectNone(complaints, file)
    }
  }

  /// The whole module would bring the clock and the environment of the C library.
  @Test func `cores import only pure parts of the platform`() {
    let pure = [
      "struct OrreryPlatform.CalendarDay", "struct OrreryPlatform.Data",
      "enum OrreryPlatform.FileText",
    ]
    for file in Repository.sources where Self.core.contains(file.module) || file.module == "Text" {
      let imports = file.code.lines.filter { $0.contains("OrreryPlatform") }.map(String.init)
      expectNone(imports.filter { !pure.contains(where: $0.hasSuffix) }, file)
    }
  }

  @Test func `no order of a hash table can reach behaviour`() {
    let modules = [
      "Simulation", "ProtocolKit", "Workloads", "Exploration", "Maelstrom", "OrreryDrivers",
      "OrreryServers", "OrreryRunners",
    ]
    for file in Repository.sources where file.isOfFamily || modules.contains(file.module) {
      expectNone(Laws.hashedCollections(in: file.code), file)
    }
  }

  @Test func `no function needs more than a screen`() {
    for file in Repository.sources + Repository.tests {
      expectNone(Laws.longFunctions(in: file.code, most: 40), file)
    }
  }

  @Test func `a system is declared on one screen`() {
    for file in Repository.sources where file.isOfFamily && file.name.hasSuffix("System.swift") {
      let lines = file.code.lines.count {
        !$0.allSatisfy(\.isWhitespace) && !$0.contains("import ")
      }
      #expect(lines <= 40, "\(file.path): move what reads options to …Options.swift")
    }
  }

  @Test func `families use the pieces of the kit`() {
    for file in Repository.sources where file.isOfFamily {
      expectNone(Laws.ownPieces(in: file.code), file)
    }
  }

  /// A bug that nobody planted gets no such note, so it would flatter the measure of stories.
  @Test func `no note stands in the branch of a known bug`() {
    for file in Repository.sources where file.isOfFamily {
      expectNone(Laws.notesOfDefects(in: file.code), file)
    }
  }

  /// Without the import, `contains` is `OptionSet`'s, and the probe of stories misses the defect.
  @Test func `whoever tests a defect imports the kit`() {
    for file in Repository.sources where file.isOfFamily && file.code.contains("defects.contains") {
      expectNone(file.code.contains("import ProtocolKit") ? [] : ["import ProtocolKit"], file)
    }
  }

  /// Rules do count for themselves: they must not share a mistake with what they judge.
  @Test func `protocols leave majorities to the kit`() {
    for file in Repository.sources where file.path.contains("/Protocol/") {
      expectNone(file.code.contains("/ 2 + 1") ? ["use Quorums.majority(of:)"] : [], file)
    }
  }

  @Test func `calls say what their arguments are`() {
    let lists = Repository.sources.flatMap(\.code.parameterLists)
    let mute = lists.count { !$0.unlabelled.isEmpty }
    // What is left are operands, trailing closures and rows of tables.
    // A ratchet: the share may only fall, and this number with it.
    let most = 2
    #expect(
      mute * 100 <= most * lists.count, "\(mute) of \(lists.count) functions hide an argument")
  }

  @Test func `machines and clients decide about every case`() {
    let modules: Set<String> = ["ProtocolKit", "Simulation", "Workloads"]
    // What cannot happen traps, what may happen has a case.
    for file in Repository.sources where file.isOfFamily || modules.contains(file.module) {
      expectNone(Laws.ignoredCases(in: file.code), file)
    }
  }

  @Test func `what the base module has is written once`() {
    for file in Repository.sources where file.module != "OrreryBase" {
      expectNone(Laws.ownBasics(in: file.text), file)
    }
  }

  @Test func `things have the names of the field`() {
    for file in Repository.sources { expectNone(Laws.privateWords(in: file.code), file) }
  }

  @Test func `comments name the actor`() {
    for file in Repository.sources where file.text.contains("hoever") {
      let vague = file.text.split(separator: "\n").filter {
        $0.contains("// ") && $0.contains("hoever")
      }
      expectNone(vague.map(String.init), file)
    }
  }

  @Test func `nothing is left for later`() {
    for file in Repository.sources + Repository.tests {
      expectNone(Laws.leftovers(in: file.text), file)
    }
  }

  @Test func `no module shares its name with a type in it`() {
    for file in Repository.sources {
      expectNone(Laws.namesakes(of: file.module, in: file.code), file)
    }
  }
}

/// What belongs together is there together.
struct CompletenessTests {
  @Test(arguments: Repository.folders(in: "Sources/Systems"))
  func `every family tells what it is, what it promises and how it can be broken`(name: String) {
    let folder = "Sources/Systems/\(name)"
    #expect(Repository.exists("\(folder)/README.md"), "\(folder) has no page")
    for suffix in ["Defects.swift", "System.swift"] {
      let files = Repository.files(below: folder, ending: suffix)
      #expect(!files.isEmpty, "\(folder) has no file …\(suffix)")
    }
  }

  @Test func `protocols see the kit, and the protocols that they build on`() {
    let kit: Set<String> = ["ProtocolKit", "Determinism", "Workloads", "OrreryBase"]
    let protocols = Repository.sources.filter { $0.isOfFamily && $0.path.contains("/Protocol/") }
    #expect(protocols.count > 30)
    let graph = PackageGraph(manifest: Repository.file("Package.swift")?.text ?? "")
    for file in protocols {
      let permitted = kit.union(graph.families)
      for complaint in Laws.forbiddenImports(in: file.code, permitted: permitted) {
        Issue.record("\(file.path): \(complaint)")
      }
    }
  }

  @Test func `every target name that dependents cannot have is documented`() throws {
    let page = try #require(Repository.file("docs/reference/swift.md")).text
    let names = Repository.folders(in: "Sources").flatMap {
      Repository.folders(in: "Sources/\($0)")
    }
    for name in names where !name.lowercased().hasPrefix("orrery") {
      #expect(page.contains("`\(name)`"), "\(name): list it, or give it the prefix Orrery")
    }
  }

  @Test func `every scenario is named after its place`() {
    for file in Repository.files(below: "Scenarios", ending: ".json5") {
      let complaint = Laws.wrongName(in: file.text, at: file.path)
      #expect(complaint == nil, "\(file.path) \(complaint ?? "")")
    }
  }

  @Test func `every decision has a number of its own`() {
    let names = Repository.files(below: "docs/internals/decisions", ending: ".md").map(\.name)
    let numbers = names.map { $0.prefix { $0 != "-" } }
    #expect(Set(numbers).count == names.count, "\(names)")
    #expect(numbers.allSatisfy { $0.count == 4 && $0.allSatisfy(\.isNumber) }, "\(names)")
  }

  private static let pages =
    ["README.md", "CONTRIBUTING.md", "CHANGELOG.md"].compactMap { Repository.file($0) }
    + Repository.files(below: "docs", ending: ".md")
    + Repository.files(below: "Sources", ending: ".md")

  @Test func `places that the documentation names are there`() {
    // What has changed since may have had other places.
    for page in Self.pages where page.name != "CHANGELOG.md" {
      for path in Laws.paths(in: page.text) {
        #expect(Repository.exists(path), "\(page.path) names \(path)")
      }
    }
  }

  @Test func `links in the documentation lead somewhere`() {
    for page in Self.pages {
      for target in Laws.links(in: page.text, at: page.path) {
        #expect(Repository.exists(target), "\(page.path) links to \(target)")
      }
    }
  }
}
