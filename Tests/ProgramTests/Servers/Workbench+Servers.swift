import Foundation
import Testing

extension Workbench {
  static let canHost = can("host")

  /// Writes `s.json5` with one server and one test program, each a mode of `hosted.py`.
  func hosting(
    _ server: String, client: String = "sleeps 3", role: String = "", clients: String = "",
    options: String = "", script: String = ""
  ) throws {
    let command = { (mode: String) in
      "command: \(([Self.python, "hosted.py"] + mode.split(separator: " ").map(String.init)).description)"
    }
    try write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { store: 1 },
          options: { programs: { store: { \(command(server)), \(role) } }, \(options) } },
        clients: { \(command(client)), \(clients) }, disk: { sync: "1ms" },
        faults: { script: [\(script)] }, phases: { chaos: "10s", quiet: "1s" } }
      """, to: "s.json5")
  }

  /// Runs seed 1 of that scenario, and keeps its logs.
  func host() throws -> Result {
    try orrery("run s.json5 --allow-scenario --keep --no-story --json")
  }

  /// The rest of each line of a node's log that begins with a word.
  func logged(_ word: String, by node: String, in folder: String = ".") throws -> [String] {
    let log = try read("\(folder)/.orrery/runs/s@0x1/\(node).log")
    return log.split(separator: "\n").compactMap { line -> String? in
      let parts: [Substring] = line.split(separator: " ", maxSplits: 2)
      return parts.count == 3 && parts[1] == word ? String(parts[2]) : nil
    }
  }
}
