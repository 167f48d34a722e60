#if os(Linux) && arch(x86_64)
  import Foundation
  import OrreryPlatform
  import Testing

  @testable import OrreryLinux

  /// The decoder against objdump, on the machine's own libraries.
  struct InstructionTests {
    /// The path of a library, and the lines of its disassembly that pass a filter, split at the tabs.
    private func disassemble(_ library: String, keeping filter: String) throws
      -> (path: String, lines: [[Substring]])
    {
      let bench = try Workbench(withScenarios: false)
      let path = String(
        try bench.shell("${CC:-clang} -print-file-name=\(library)").output.dropLast())
      let listing = try bench.shell(
        "objdump -d --insn-width=15 '\(path)' | grep -P ':\\t.*\\t' | \(filter)")
      let lines = listing.output.split(separator: "\n").map { $0.split(separator: "\t") }
      try #require(!lines.isEmpty, "\(listing.errors)")
      return (path, lines)
    }

    @Test func `instructions have the lengths that objdump finds`() throws {
      // One of each mnemonic and length; objdump joins `fwait` to the next instruction.
      let filter = #"awk -F'\t' '$2 !~ /^9b/ && !seen[split($2, b, " "), substr($3, 1, 12)]++'"#
      let lines = try disassemble("libc.so.6", keeping: filter).lines
      let wrong = lines.filter { line in
        let bytes = line[1].split(separator: " ").compactMap { UInt8($0, radix: 16) }
        return Instruction(bytes + [0x90, 0x90])?.length != bytes.count
      }
      #expect(lines.count > 1_000 && wrong.isEmpty, "\(wrong.prefix(10))")
    }

    @Test(arguments: ["libstdc++.so.6", "ld-linux-x86-64.so.2"])
    func `every rdrand, rdseed and cpuid of a library is found, and nothing else`(name: String)
      throws
    {
      let (path, lines) = try disassemble(name, keeping: #"grep -P '\t(rdrand|rdseed|cpuid)'"#)
      let file = try #require(Descriptor.open(path, flags: O_RDONLY))
      // The library is linked with its offsets as addresses.
      let expected = lines.map { line in
        (Int(line[0].filter(\.isHexDigit), radix: 16) ?? 0) + line[1].split(separator: " ").count
          - (line[2].hasPrefix("cpuid") ? 1 : 2)
      }
      #expect(!expected.isEmpty && CodePatch.all(in: file).map(\.offset).sorted() == expected)
    }
  }
#endif
