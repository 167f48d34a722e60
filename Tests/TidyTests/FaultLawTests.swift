import Testing

@testable import Simulation

/// One fault is one file, one entry of a list, and its part of the documentation.
struct FaultLawTests {
  private static let folder = "Sources/Engine/Simulation/Faults"

  /// What the world itself is told to do by a fault, or one fault shares with another.
  private static let shared = [
    "Sources/Engine/Simulation/Faults/FaultTarget.swift",
    "Sources/Engine/Simulation/Faults/CutSampler.swift",
    "Sources/Engine/Simulation/Faults/ClogFault.swift",
    "Sources/Engine/Simulation/Simulator+Slowness.swift",
    "Sources/Engine/Simulation/Simulator.swift",
  ]

  /// The lists that say which faults their file creates, or in which order it prefers them, and those of other types
  /// whose cases are named like faults.
  private static let repertoires: [String: [String]] = [
    "AdversarialPreset.swift": [
      "cut clog crash powerLoss pause stalledDisk tornWrite fullDisk syncError connectionReset gracefulStop lateRequest"
    ],
    "NemesisMode.swift": ["cut clog crash powerLoss pause stalledDisk", "powerLoss crash"],
    "Nemesis+Moves.swift": ["stalledDisk slowDisk powerLoss"],
    "PerTestNemesis.swift": [
      "httpError httpDelay httpTruncation lostReply connectionReset connectionDrop crash powerLoss gracefulStop "
        + "processKill processPause cut"
    ],
    "Stress.swift": ["slowDisk powerLoss", "crash powerLoss crashLoop"],
    "CombinationFaultBuilder.swift": ["crash powerLoss", "cut clog"],
    "Simulator+Aims.swift": ["crash powerLoss"],
    // These are of `DesignFault.Kind`.
    "DesignFault.swift": ["crash powerLoss"],
    "DesignScript.swift": ["crash powerLoss pause", "pause cut"],
    "FaultPace.swift": ["crash powerLoss pause cut loadSpike"],
    // Stored files keep their old spellings, whatever faults are added.
    "LegacySpelling+Faults.swift": ["rolling-restart rolling-upgrade"],
  ]

  /// The names of the members of `FaultKind` that stand for kinds.
  private var members: [String] {
    files.compactMap { $0.text.firstMatch(of: /static let (\w+)(?:: FaultKind)? = FaultKind\(/) }
      .map { String($0.1) }
  }

  /// The arrays, cases and chains of comparisons in a file that name several kinds, each as those names.
  private func lists(in file: RepositoryFile, of members: [String]) -> [String] {
    let (code, tokens): (SwiftCode, Set<String>) = (file.code, Set(members))
    var found: [[String]] = []
    for (start, token) in code.tokens.enumerated() where token == "[" || token == "case" {
      let body = code.tokens[(start + 1)...].prefix { $0 != "]" && $0 != ":" && $0 != "[" }
      let items = body.split(separator: ",").map { $0.drop { $0 == "FaultKind" } }
      let names = items.filter { $0.count == 2 && $0.first == "." }.compactMap(\.last)
      // A list with a member that is no kind is of another type.
      if names.allSatisfy(tokens.contains), !body.contains("(") { found.append(names) }
    }
    for line in code.lines where line.contains("||") || line.contains("&&") {
      let compared = line.matches(of: /(?:[=!]= |contains\()(?:FaultKind)?\.(\w+)/)
      found.append(compared.map { String($0.1) }.filter(tokens.contains))
    }
    for line in file.text.split(separator: "\n") where line.contains("\", \"") {
      for list in line.matches(of: /(?:\[|case )("[a-z-]+"(?:, "[a-z-]+")+)[\]:]/) {
        let names = list.1.split(separator: ", ").map { String($0.dropFirst().dropLast()) }
        if names.allSatisfy({ FaultKind(rawValue: $0) != nil }) { found.append(names) }
      }
    }
    return found.filter { Set($0).count > 1 }.map { $0.joined(separator: " ") }
  }

  private var files: [RepositoryFile] {
    Repository.files(below: Self.folder, ending: "Fault.swift").filter { $0.name != "Fault.swift" }
  }

  @Test func `every file of a fault is in the list of kinds, once`() {
    let listed = FaultKind.allCases.map { "\($0.type).swift" }
    #expect(files.map(\.name).sorted() == listed.sorted())
  }

  @Test func `no other file knows one kind of fault from another`() {
    let types = FaultKind.allCases.map { "\($0.type)" }
    for file in Repository.sources where !Self.shared.contains(file.path) {
      for type in types where !file.name.hasPrefix(type) {
        #expect(!file.code.tokens.contains(type), "\(file.path) knows of \(type)")
      }
    }
  }

  @Test func `no other file lists kinds of fault, except those that it creates`() {
    let members = members
    #expect(members.count == FaultKind.allCases.count)
    for file in Repository.sources where file.name != "FaultKind.swift" {
      guard file.module == "Simulation" || file.code.contains("import Simulation") else { continue }
      #expect(
        lists(in: file, of: members) == Self.repertoires[file.name] ?? [],
        "\(file.path): ask a kind for its layer, its timing or a trait")
    }
  }

  @Test(arguments: [
    ("let all: [FaultKind] = [\n  .cut,\n  .clog,\n]", ["cut clog"]),
    ("[FaultKind.crash, .wipe].contains(kind)", ["crash wipe"]),
    ("switch kind { case .crash, .wipe: true }", ["crash wipe"]),
    ("kind == .crash || kind == .wipe", ["crash wipe"]),
    ("kinds.contains(.crash) || kinds.contains(.wipe)", ["crash wipe"]),
    (#"["crash", "power-loss"].contains(name)"#, ["crash power-loss"]),
    ("scope.fault(.crash, at: node); kind == .wipe; [.crash]; [.crash, .timeout]", []),
  ])
  func `a list of kinds is found in each of its forms`(text: String, found: [String]) {
    let file = RepositoryFile(path: "Sample.swift", text: text, code: SwiftCode(text))
    #expect(lists(in: file, of: members) == found)
  }

  @Test func `keys of draws and names are each used once, and plans are drawn in their order`() {
    let kinds = FaultKind.allCases
    #expect(Set(kinds.map(\.rawValue)).count == kinds.count)
    let keys = kinds.map(\.key)
    #expect(zip(keys, keys.dropFirst()).allSatisfy { $0 < $1 })
  }
}
