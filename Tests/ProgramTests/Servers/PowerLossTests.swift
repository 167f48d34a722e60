import Foundation
import Testing

/// The simulated disk against what `power.py` states about ext4, which `scripts/checks/disk-against-ext4` checks.
@Suite(.enabled(if: Workbench.canHost)) struct PowerLossTests {
  @Test func `a power loss can take what it takes on ext4, and nothing that ext4 keeps`() throws {
    let bench = try Workbench.withNodes()
    let names = try bench.shell("\(Workbench.python) power.py names").output.split(
      whereSeparator: \.isWhitespace)
    let losses = (1...8).map { #"{ at: "\#($0)s", for: "10ms", do: "power-loss", node: "store" }"# }
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { store: \(names.count) }, options: { programs: { store: {
          command: ["\(Workbench.python)", "-IS", "power.py", "serve"], ready: { log: "ext4" } } } } },
        clients: { command: ["sleep", "9"] }, disk: { sync: "1ms" },
        faults: { script: [\(losses.joined(separator: ", "))] }, phases: { chaos: "9s", quiet: "1s" } }
      """, to: "s.json5")
    let result = try bench.host()
    try #require(result.code == 0 && names.count > 20, "\(result.output)\(result.errors)")
    for (place, name) in names.enumerated() {
      let states = { (word: String) in
        try bench.logged(word, by: "n\(place + 1)").map { Set($0.split(separator: " ")) }
      }
      let (left, cached, real) = (
        try states("left"), try states("cached")[0], try states("ext4")[0]
      )
      #expect(left.count == losses.count && left.contains(real), "\(name): \(left)")
      #expect(left.allSatisfy(cached.intersection(real).isSubset), "\(name): \(left)")
    }
  }
}
