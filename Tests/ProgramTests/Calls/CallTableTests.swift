#if os(Linux) && arch(x86_64)
  import Foundation
  import OrreryLinux
  import Testing

  @testable import Supervisor

  /// The table of system calls is whole, and the filter and the reference page say what it says.
  struct CallTableTests {
    private let rows = CallTable.sections.flatMap(\.rows)

    @Test func `every number has one row`() {
      #expect(rows.map(\.name).sorted() == CallNumbers.byName.keys.map(String.init).sorted())
      #expect(rows.allSatisfy { CallTable.row(of: $0.number) === $0 })
    }

    @Test func `the numbers are those of the kernel's headers`() throws {
      let macros = try Workbench(withScenarios: false)
        .shell("echo '#include <asm/unistd.h>' | ${CC:-clang} -E -dM -").lines
        .map { $0.split(separator: " ") }.filter { $0[1].hasPrefix("__NR_") }
      #expect(macros.count > 340)
      let last = try #require(rows.map(\.number).max())
      // Newer headers have calls that the table may not know yet.
      for words in macros {
        guard let number = Int(words[2]), number <= last else { continue }
        #expect("__NR_\(CallTable.row(of: number).name)" == words[1])
      }
    }

    @Test func `what is simulated has a probe, and what is partial a note`() throws {
      let probes = try Probe.all().map(\.name)
      for row in rows {
        let supports = [row.forNodes.support, row.forServers.support]
        if supports.contains(.simulated) || supports.contains(.partial) || row.probe != nil {
          #expect(probes.contains(row.probe ?? ""), "\(row.name)")
        }
        #expect(!supports.contains(.partial) || !row.note.isEmpty, "\(row.name)")
      }
    }

    /// Runs a filter as the kernel would, on the words of a `seccomp_data`.
    private func run(_ filter: [UInt], on data: [UInt32]) -> UInt32 {
      var (place, value) = (0, UInt32(0))
      while true {
        let (opcode, operand) = (filter[place] & 0xffff, UInt32(filter[place] >> 32))
        if opcode == 0x06 { return operand }
        if opcode == 0x20 { value = data[Int(operand) / 4] }
        let holds = [0x15: value == operand, 0x35: value >= operand, 0x45: value & operand != 0]
        place += 1 + (holds[Int(opcode)].map { Int(filter[place] >> ($0 ? 16 : 24) & 0xff) } ?? 0)
      }
    }

    @Test(arguments: [false, true], [UInt32(0), .max])
    func `the filter treats each number as its row says`(isServer: Bool, arguments: UInt32) {
      let table = isServer ? CallTable.ofServers : .ofNodes
      let filter = table.filter(showingAnswers: false)
      let (allow, trace, fail): (UInt32, UInt32, UInt32) = (0x7fff_0000, 0x7ff0_0000, 0x5_0000)
      // The calls of x32 have bit 30.
      for number in Array(0...600) + [1 << 30, 1 << 30 + 39, Int(UInt32.max)] {
        let row = CallTable.row(of: number)
        let expected =
          switch table.handling(of: row).action {
          case .allow: isServer && row.unrestored != nil ? trace : allow
          case .answer(let code): fail | UInt32(code)
          case .trap: !row.conditions.isEmpty && arguments == 0 ? allow : trace
          }
        let data = [UInt32(number), 0xc000_003e, 0, 0] + Array(repeating: arguments, count: 12)
        #expect(run(filter, on: data) == expected, "\(row.name)")
      }
      #expect(run(filter, on: [0, 0x4000_0003]) == 0x8000_0000)
    }

    @Test func `the reference page is the table`() throws {
      let url = Workbench.repository.appending(path: "docs/reference/system-calls.md")
      let page = try String(contentsOf: url, encoding: .utf8)
      let mark = try #require(page.firstRange(of: "ORRERY_RECORD_CALLS=1"))
      let introduction = page[..<mark.lowerBound] + page[mark.lowerBound...].prefix { $0 != "\n" }
      let expected = introduction + "\n" + CallTable.sections.map(Self.text).joined()
      if ProcessInfo.processInfo.environment["ORRERY_RECORD_CALLS"] != nil {
        return try Data(expected.utf8).write(to: url)
      }
      #expect(page == expected, "ORRERY_RECORD_CALLS=1 scripts/test-programs CallTableTests")
    }

    /// Calls of which the same is said share a line.
    private static func text(of section: CallTable.Section) -> String {
      var lines: [(rows: [SystemCall], facts: String)] = []
      for row in section.rows {
        let note = [row.note, row.unrestored.map { "No snapshot restores \($0.name)." } ?? ""]
          .filter { !$0.isEmpty }.joined(separator: " ")
        let facts = "\(row.forNodes.support) | \(row.forServers.support) | \(note)"
        if let place = lines.firstIndex(where: { $0.facts == facts }) {
          lines[place].rows.append(row)
        } else {
          lines.append(([row], facts))
        }
      }
      return "\n## \(section.title)\n\n| call | nodes | servers | note |\n|---|---|---|---|\n"
        + lines.map { rows, facts in
          let names = rows.map { "`\($0.name)`" }.joined(separator: ", ")
          return "| \(names) | \(facts) |\n"
        }.joined()
    }
  }
#endif
