#if os(Linux) && arch(x86_64)
  import Testing

  @testable import OrreryLinux

  /// Lines as Linux writes them in `maps` and `smaps`.
  struct MappingTests {
    private func mapping(_ line: String, onlyShared: Bool = false) -> Mapping? {
      Mapping(Array(line.utf8), onlyShared: onlyShared)
    }

    @Test func aPathKeepsItsSpaces() throws {
      let line = "7f00a000-7f00c000 rw-s 0001f000 fd:01 4711       /node/a b  c (deleted)"
      let found = try #require(mapping(line, onlyShared: true))
      #expect(found.addresses == 0x7f00_a000..<0x7f00_c000)
      #expect(found.permissions == "rw-s" && found.device == "fd:01")
      #expect(found.offset == 0x1f000 && found.inode == 4_711)
      #expect(found.path == "/node/a b  c (deleted)")
    }

    @Test func anonymousMemoryHasNoPath() {
      let line = "00400000-00401000 ---p 00000000 00:00 0 "
      #expect(mapping(line)?.path == "")
      #expect(mapping(line, onlyShared: true) == nil)
    }

    @Test(arguments: [
      "", "Anonymous:             4 kB", "VmFlags: rd wr mr mw me ac",
      "ffffffffff600000-ffffffffff601000 --xp 00000000 00:00 0                  [vsyscall]",
    ])
    func otherLinesAreNoMappings(line: String) {
      #expect(mapping(line) == nil)
    }
  }
#endif
