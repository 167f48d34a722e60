import Foundation
import Testing

/// docs/reference/environment.md is generated from `VariableGroup.all`, and that table agrees with the code.
@Suite struct EnvironmentPageTests {
  private static let prefix = "ORRERY_"
  private static let path = "docs/reference/environment.md"
  private static let table = "Tests/TidyTests/EnvironmentVariables.swift"

  /// Macros of the C preprocessor, whose names look like those of variables.
  private static let macros: Set = [
    "ORRERY_EXAMPLES_H", "ORRERY_FIRST_EXEC", "ORRERY_HOOKS_H", "ORRERY_PAGE_SCRIPTS_H",
    "ORRERY_PATIENCE",
    "ORRERY_WITHOUT_SUPERVISION",
  ]

  private static let inProduct = names(in: ["Sources", "python", "Package.swift"])

  /// Returns every word that begins with `ORRERY_` in these files and below these folders, except in the table.
  private static func names(in paths: [String]) -> Set<String> {
    let files = paths.flatMap { path in
      let below = FileManager.default.subpaths(atPath: Repository.root.appending(path: path).path)
      return [path] + (below ?? []).map { "\(path)/\($0)" }
    }
    let words = files.filter { $0 != table }.flatMap { file in
      let text = try? String(contentsOf: Repository.root.appending(path: file), encoding: .utf8)
      return (text ?? "").components(separatedBy: prefix).dropFirst().map { rest in
        prefix + rest.prefix { $0.isUppercase || $0.isNumber || $0 == "_" }
      }
    }
    return Set(words).subtracting(macros + [prefix])
  }

  /// Returns the `ORRERY_` variables of these groups as the code spells them, without a part that varies.
  private static func names(of groups: [VariableGroup]) -> Set<String> {
    let names = groups.flatMap(\.variables).map { String($0.name.prefix { $0 != "<" }) }
    return Set(names.filter { $0.hasPrefix(prefix) })
  }

  @Test func `the page is current`() throws {
    let file = Repository.root.appending(path: Self.path)

    let isCurrent = try String(contentsOf: file, encoding: .utf8) == VariableGroup.page
    #expect(isCurrent, "run: scripts/generate/reference ORRERY")
  }

  @Test func `the table has every variable that the code names`() {
    let missing = Self.inProduct.subtracting(Self.names(of: VariableGroup.all)).sorted()
    #expect(missing.isEmpty, "add them to \(Self.table)")
  }

  @Test func `the code names every variable of the table`() {
    let ofProduct = VariableGroup.all.filter { $0.heading != VariableGroup.tests.heading }
    #expect(Self.names(of: ofProduct).subtracting(Self.inProduct).sorted() == [])
    let inTests = Self.names(in: ["scripts", ".ci"] + Repository.tests.map(\.path))
    #expect(Self.names(of: [.tests]).subtracting(inTests).sorted() == [])
  }
}
