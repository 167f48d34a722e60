#if os(Linux) && arch(x86_64)
  import OrreryLinux
  import OrreryPlatform
  import Testing

  @testable import OrreryDisk
  @testable import Supervisor

  extension NodeDiskTests.Model {
    func fill(_ range: Range<Int>, of name: String, with byte: UInt8 = 2) throws {
      let bytes = Array(repeating: byte, count: range.count)
      try #require(try write(bytes, to: name, at: range.lowerBound) == range.count)
    }

    /// Makes a durable file of ones.
    func prepare(_ name: String, size: Int) throws {
      try fill(0..<size, of: name, with: 1)
      try sync(name)
    }
  }

  /// How often power losses leave the states that break recovery; `NodeDiskTests` checks that all states are legal.
  @Suite struct CrashStateTests {
    /// The files after each of 100 power losses.
    private func states(after work: (NodeDiskTests.Model) throws -> Void) throws -> [[String:
      [UInt8]]]
    {
      try (UInt64(0)..<100).map { seed in
        let model = try NodeDiskTests.Model()
        try work(model)
        model.losePower(seed: seed)
        return model.found
      }
    }

    @Test func `the one append across a page is often cut there, and often all is lost`() throws {
      let sizes = try states { model in
        try model.prepare("log", size: 3_500)
        for start in stride(from: 3_500, to: 4_500, by: 100) {
          try model.fill(start..<start + 100, of: "log")
        }
      }.map { $0["log"]?.count ?? 0 }
      #expect(sizes.count { $0 == 4_096 } >= 28)
      #expect((20...45).contains(sizes.count { $0 == 3_500 }))
      #expect(sizes.allSatisfy { $0 == 4_096 || $0 % 100 == 0 })
    }

    @Test func `either of two files often survives whole without the other`() throws {
      let sizes = try states { model in
        for name in ["a", "b"] { try model.prepare(name, size: 1) }
        for start in 1...8 {
          for name in ["a", "b"] { try model.fill(start..<start + 1, of: name) }
        }
      }.map { files in ["a", "b"].map { files[$0]?.count ?? 0 } }
      for state in [[1, 9], [9, 1]] { #expect(sizes.count { $0 == state } >= 10) }
    }

    @Test func `names often survive without data, and data without names`() throws {
      let found = try states { model in
        try model.prepare("data", size: 8)
        for start in 0..<8 {
          _ = try model.make("name\(start)")
          try model.fill(start..<start + 1, of: "data")
        }
      }
      #expect(found.count { $0.count == 9 && $0["data"]?.first == 1 } >= 15)
      #expect(found.count { $0.count == 1 && $0["data"]?.last == 2 } >= 4)
    }

    @Test func `often only one overwritten page is missing, and it may be any`() throws {
      let pages = Array(stride(from: 0, to: 32_768, by: 4_096))
      let gaps = try states { model in
        try model.prepare("data", size: 32_768)
        for start in pages { try model.fill(start..<start + 1, of: "data") }
      }.map { files in pages.filter { files["data"]?[$0] == 1 } }.filter { $0.count == 1 }
      #expect(gaps.count >= 25 && Set(gaps).count >= 7)
    }

    @Test func `no append has a hole, and no replacement by rename lacks its data`() throws {
      let found = try states { model in
        for name in ["log", "current"] { try model.prepare(name, size: 1) }
        try model.fill(1..<4_200, of: "log")
        try model.fill(0..<4_200, of: "new")
        let (root, change) = (model.disk.root, model.disk.beginRename(of: "new", to: "current"))
        change.finish(Int(rename(root + "/new", root + "/current")))
        try model.fill(4_200..<8_400, of: "log")
      }
      let sizes = found.map { files in ["current", "log"].map { files[$0]?.count ?? 0 } }
      #expect(Set(sizes.map { $0[0] }) == [1, 4_200])
      #expect(sizes.allSatisfy { $0[0] > 1 || $0[1] <= 4_200 })
      for bytes in found.flatMap(\.values) {
        #expect(stride(from: 1, to: bytes.count, by: 100).allSatisfy { bytes[$0] == 2 })
      }
    }
  }
#endif
