#if os(Linux) && arch(x86_64)
  import Determinism
  import Foundation
  import Testing

  @testable import OrreryLinux

  /// The readers of symbols, DWARF and unwind tables must neither trap nor loop, whatever a file holds.
  struct DamagedCodeFileTests {
    private static let source = """
      void lock(void);
      volatile int total;
      static inline void add(int step) { total += step; if (total > 9) lock(); total--; }
      int deposit(int step) { lock(); add(step); lock(); return total; }
      """
    private static let sections = [
      ".debug_info", ".debug_abbrev", ".debug_line", ".debug_str", ".debug_line_str",
      ".debug_str_offsets", ".debug_addr", ".debug_ranges", ".debug_rnglists", ".eh_frame",
      ".eh_frame_hdr", ".symtab", ".dynsym", ".rela.plt", ".text", ".note.gnu.build-id",
    ]
    private static let extremes: [[UInt8]] = [
      [0], [0xff], [0xff, 0xff, 0xff, 0xff], [0xff, 0xff, 0xff, 0x7f], [0, 0, 0, 0, 0, 0, 0, 0x80],
      Array(repeating: 0xff, count: 7) + [0x7f], Array(repeating: 0xff, count: 12),
      Array(repeating: 0x80, count: 9) + [1],
    ]

    private func library(dwarf: Int) throws -> [UInt8] {
      let bench = try Workbench(withScenarios: false)
      try Data(Self.source.utf8).write(to: bench.folder.appending(path: "bank.c"))
      let result = try bench.shell(
        "${CC:-clang} -O2 -gdwarf-\(dwarf) -ffunction-sections -fPIC -shared -nostdlib -o bank bank.c"
      )
      try #require(result.code == 0, "\(result.errors)")
      return Array(try Data(contentsOf: bench.folder.appending(path: "bank")))
    }

    /// All that the readers tell about a file and about some offsets in it.
    private func facts(of bytes: [UInt8], at offsets: [Int]) -> [String] {
      bytes.withUnsafeBytes { bytes in
        guard let file = CodeFile(bytes) else { return [] }
        var facts = (file.symbols + file.imports).map(\.name) + [file.debugPath ?? ""]
        for extent in file.functionExtents {
          #expect(file.code.contains { extent.clamped(to: $0) == extent })
          let sites = SiteCode.all(in: extent, of: file).map(\.offset)
          #expect(sites.allSatisfy(extent.contains))
          facts.append("\(sites.count) sites")
        }
        for offset in offsets {
          facts += file.sourceFrames(at: offset).map {
            "\($0.name) \($0.source?.file ?? ""):\($0.source?.line ?? 0)"
          }
          let caller = StackFrame(Registers()).caller(at: offset, in: file) { _ in 8 }
          facts.append("returns to \(caller?.address ?? 0)")
        }
        return facts
      }
    }

    private func damage(_ bytes: inout [UInt8], in parts: [Range<Int>], by draw: Draw) {
      let part = parts[Int(draw.below(UInt64(parts.count)))]
      let start = part.lowerBound + Int(draw.purpose(1).below(UInt64(part.count)))
      let choice = Int(draw.purpose(2).below(UInt64(2 * Self.extremes.count)))
      let patch =
        choice < Self.extremes.count
        ? Self.extremes[choice] : [UInt8(draw.purpose(3).below(256))]
      for (place, byte) in zip(start..<part.upperBound, patch) { bytes[place] = byte }
    }

    @Test(arguments: [4, 5]) func `a damaged file is read to its end`(dwarf: Int) throws {
      let intact = try library(dwarf: dwarf)
      let (parts, offsets) = try intact.withUnsafeBytes { bytes in
        let file = try #require(CodeFile(bytes))
        let sites = file.functionExtents.flatMap { SiteCode.all(in: $0, of: file) }
        let headers = [0x20..<0x40, 0x40..<0x200, file.sectionTable.offset..<bytes.count]
        return (
          Self.sections.compactMap(file.section).filter { !$0.isEmpty } + headers,
          [try #require(sites.first { $0.effect == .store }).offset]
        )
      }
      let known = facts(of: intact, at: offsets)
      #expect(
        Set(known).isSuperset(of: ["lock", "add bank.c:3", "deposit bank.c:4", "returns to 7"]))
      let changed = (0..<300).count { seed in
        var bytes = intact
        let draw = Randomness(seed: UInt64(seed)).draw(.nodeChoice)
        for round in 0...UInt64(seed % 8) { damage(&bytes, in: parts, by: draw.purpose(round)) }
        return facts(of: bytes, at: offsets) != known
      }
      #expect(changed > 100, "the damage misses what is read")
    }

    /// Random damage never moves a section together with its segment.
    @Test func `addresses may wrap around`() throws {
      var bytes = try library(dwarf: 5)
      try bytes.withUnsafeMutableBytes { bytes in
        let file = try #require(CodeFile(UnsafeRawBufferPointer(bytes)))
        let (extents, table) = (file.functionExtents, file.sectionTable)
        let shift = try .max - #require(file.sectionAddress(named: ".eh_frame"))
        let segments = (0..<file.number(UInt16.self, at: 0x38)).map { 0x40 + 56 * $0 }
        for header in segments + (0..<table.count).map({ table.offset + 64 * $0 }) {
          let address = file.number(Int.self, at: header + 16) &+ shift
          bytes.storeBytes(of: address, toByteOffset: header + 16, as: Int.self)
        }
        #expect(!extents.isEmpty)
        #expect(CodeFile(UnsafeRawBufferPointer(bytes))?.functionExtents == extents)
      }
    }
  }
#endif
