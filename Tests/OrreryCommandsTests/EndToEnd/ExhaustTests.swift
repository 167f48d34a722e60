import Foundation
import Testing

/// `orrery exhaust` as its users see it.
@Suite struct ExhaustTests {
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  @Test func `a pass names its bounds and counts`() throws {
    #expect(try workbench.orrery("exhaust").output.contains("no-tie-break"))
    let result = try workbench.orrery("exhaust single-copy")
    #expect(result.code == 0 && result.lines.last == "no violation in any state within the bounds")
    #expect(
      result.output.contains("0 losses, 0 duplicates") && result.output.contains(" 93 states"))
    let lossy = try workbench.orrery("exhaust single-copy --losses any --ignored consumed")
    #expect(
      lossy.code == 0 && lossy.output.contains("any losses") && !lossy.output.contains(" 93 states")
    )
  }

  @Test func `a violation has a story of numbered steps, and a page`() throws {
    let result = try workbench.orrery("exhaust single-copy --servers 2 --output run.html")
    #expect(result.code == 1 && result.lines.allSatisfy { $0.count <= 80 })
    #expect(
      result.lines.contains(
        "violation of \"linearizable\" 4 moves after the start; no path is shorter"))
    #expect(result.output.contains("<- impossible") && !result.output.contains(" ms"))
    let page = try workbench.read("run.html")
    #expect(
      page.contains("<div class=\"lab\" data-untimed>")
        && page.contains("a shortest counterexample"))
  }

  @Test(
    .needsAllFamilies,
    arguments: ["exhaust", "exhaust abd --losses any", "exhaust abd --defect no-tie-break"])
  func `records are as the schema says`(line: String) throws {
    #expect(try workbench.orrery("\(line) --json").record()["bounds"] != nil)
  }

  @Test(arguments: ["--max-depth 3", "--memory 1MiB", "--for 1ns", "--symmetry servers"])
  func `a search that is cut short is inconclusive`(option: String) throws {
    let result = try workbench.orrery("exhaust abd \(option)")
    #expect(result.code == 2 && result.output.contains("inconclusive: the search is incomplete"))
  }

  @Test(arguments: [
    "paxo", "abd --defect typo", "abd --losses 64", "abd --duplicates any --network ordered",
    "two-phase-commit --clients 1", "abd --symmetry none,servers",
  ])
  func `a wrong command line is refused`(words: String) throws {
    let result = try workbench.orrery("exhaust \(words)")
    #expect(result.code == 64 && result.output.isEmpty && !result.errors.isEmpty)
  }

  @Test(arguments: [SIGINT, SIGUSR1, SIGILL])
  func `an interrupt keeps the counts, and only a trap is a finding`(signal: Int32) throws {
    let command = try workbench.start(
      "exhaust paxos --clients 6 --for 60s", environment: ["SWIFT_BACKTRACE": "enable=no"])
    let child = try #require(try command.waitForChildren(1).first)
    // The search is under way once its process catches the signal of its parent.
    try command.wait {
      let status = try String(contentsOfFile: "/proc/\(child)/status", encoding: .utf8)
      let caught = status.split(separator: "\n").first { $0.hasPrefix("SigCgt:") }?.suffix(8)
      return (UInt32(caught ?? "", radix: 16) ?? 0) >> (SIGUSR2 - 1) & 1 == 1
    }
    kill(signal == SIGINT ? command.process.processIdentifier : child, signal)
    let result = try command.result()
    if signal == SIGINT {
      #expect(result.code == 130 && result.output.contains("it was interrupted"))
      #expect(result.errors == "stopping; press again to quit now\n")
    } else {
      #expect(result.code == (signal == SIGILL ? 1 : 2) && result.errors.contains("died of signal"))
      #expect(result.errors.contains("trapped") == (signal == SIGILL))
    }
  }
}
