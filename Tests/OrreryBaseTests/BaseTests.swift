import OrreryBase
import Testing

struct BaseTests {
  @Test(
    arguments: [
      ("a/b/c.txt", "c.txt", "a/b", "a/b/"), ("c", "c", nil, ""), ("/c", "c", "", "/"),
      ("/", "", "", "/"), ("", "", nil, ""), ("a/b/", "b", "a/b", "a/b/"),
      ("a/\u{301}b", "\u{301}b", "a", "a/"),
    ] as [(String, String, String?, String)])
  func `a path splits at its last slash`(
    path: String, name: String, parent: String?, prefix: String
  ) {
    #expect(path.fileName == name && path[...].fileName == name)
    #expect(path.parentFolder == parent)
    #expect(path.folderPrefix == prefix)
  }

  @Test func `a path is normalised without the file system`() {
    #expect("/a//b/./../c/".normalizedPath == "/a/c")
    #expect("/../..".normalizedPath == "/")
    #expect("~/x".normalizedComponents == ["~", "x"])
    #expect(["/a/b", "/a", "/ab"].map { $0.isPath(within: "/a") } == [true, true, false])
  }

  @Test func `bisection agrees with a linear search`() {
    for count in 0...9 {
      let numbers = (0..<count).map { $0 / 2 }
      for limit in -1...5 {
        for part in [numbers[...], numbers.dropFirst(3)] {
          let expected = part.firstIndex { $0 >= limit } ?? part.endIndex
          #expect(part.partitioningIndex { $0 >= limit } == expected)
        }
      }
    }
    let (range, edge): (Range<Int64>, Int64) = (5..<Int64.max, .max - 8)
    #expect(range.partitioningIndex { $0 >= edge } == edge)
  }

  @Test func `repeats and margins are dropped`() {
    #expect([3, 1, 3, 2, 1].withoutRepeats == [3, 1, 2])
    #expect(" \ta b\r\n".trimmed == "a b" && "  ".trimmed == "")
    #expect("::a:b::".trimmingSuffix { $0 == ":" } == "::a:b")
    #expect("::a:b::".trimming { $0 == ":" } == "a:b")
  }

  @Test func `numbers, words and lines are formatted`() {
    #expect(String(7, width: 3) == "007" && String(1234, width: 3) == "1234")
    #expect(String(255, width: 4, radix: 16, uppercase: true) == "00FF")
    #expect("it's".shellQuoted == #"'it'\''s'"# && "".shellQuoted == "''")
    #expect("'\u{301}".shellQuoted == "''\\''\u{301}'")
    #expect(["ab", "c d", "efghijk", "l"].wrapped(to: 6) == ["ab c d", "efghijk", "l"])
  }
}
