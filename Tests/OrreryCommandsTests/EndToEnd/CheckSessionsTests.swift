import Foundation
import Testing

/// `orrery check` on sessions, whose values stay packed unless the output needs them.
@Suite struct CheckSessionsTests {
  /// The second session sees half of a transaction.
  private static let fractured: String = """
    w(1,1,0,1)
    w(9000000000,1,0,1)
    r(9000000000,0,1,2)
    w(1,7,0,-1)
    r(1,1,1,2)

    """
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  @Test(arguments: ["", "--json", "--explain", "--consistency read-committed"])
  func `the output is that of the whole history`(options: String) throws {
    let packed = try workbench.orrery("check - \(options)", input: Self.fractured)
    // Renaming needs the values of all operations.
    let whole = try workbench.orrery("check - \(options) --rename a=b", input: Self.fractured)
    #expect(packed.output == whole.output)
    #expect(packed.code == (options.contains("read-committed") ? 0 : 1))
  }

  @Test func `a page and an export show the values`() throws {
    let page = try workbench.orrery("check - --output -", input: Self.fractured).output
    let whole = try workbench.orrery("check - --output - --rename a=b", input: Self.fractured)
      .output
    #expect(page == whole.replacing(" --rename a=b", with: ""))
    let export = try workbench.orrery("check - --export edn", input: Self.fractured).output
    #expect(export.contains("[[:r 9000000000 nil] [:r 1 1]]"))
  }
}
