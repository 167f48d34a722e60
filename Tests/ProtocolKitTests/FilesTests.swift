import Determinism
import ProtocolKit
import Testing

/// Files keep what was synced, and may lose exactly what was not.
struct FilesTests {
  private func draws(_ count: UInt64 = 200) -> [Draw] {
    (0..<count).map { Randomness(seed: $0).draw(.powerLoss) }
  }

  /// Ends every sync that was asked for, and returns the failures.
  @discardableResult
  private func settle(
    _ files: inout Files, _ adjust: (inout Files.Conditions) -> Void = { _ in }
  ) -> [JournalFailure] {
    var (conditions, failures) = (Files.Conditions(), [JournalFailure]())
    adjust(&conditions)
    while let ticket = files.beginSync() {
      if let failure = files.finish(ticket, under: conditions).failure { failures.append(failure) }
      files.acknowledge(ticket)
    }
    return failures
  }

  /// Durable files, on a disk with sectors of two bytes.
  private func disk(_ contents: KeyValuePairs<String, [UInt8]>) throws -> Files {
    var files = Files(sectorSize: 2)
    for (name, bytes) in contents {
      files.create(name)
      try files.write(bytes, to: name, at: 0)
      _ = try files.sync(name)
    }
    _ = files.syncDirectory()
    settle(&files)
    return files
  }

  /// All that a file can hold after a power loss; nil if it is gone.
  private func outcomes(of name: String, in files: Files, tears: Bool = false) -> Set<[UInt8]?> {
    Set(
      draws().map { draw in
        var after = files
        _ = after.losePower(draw, tears: tears)
        return try? after.read(name)
      })
  }

  @Test(arguments: [false, true])
  func `garbage stands only where an append was lost`(leavesGarbage: Bool) throws {
    var files = try disk(["a": [1, 2]])
    files.leavesGarbage = leavesGarbage
    try files.write([3, 4], to: "a", at: 2)
    try files.write([5, 6], to: "a", at: 6)
    let all = outcomes(of: "a", in: files).compactMap(\.self)
    #expect(all.allSatisfy { $0.starts(with: [1, 2]) })
    let whole = all.filter { $0.count == 8 }
    #expect(whole.allSatisfy { $0[4..<6] == [0, 0] }, "a hole has no blocks")
    #expect(whole.contains([1, 2, 3, 4, 0, 0, 5, 6]))
    for (place, bytes) in [(2, [3, 4] as [UInt8]), (6, [5, 6])] {
      let lost = Set(whole.map { Array($0[place..<place + 2]) }).subtracting([bytes])
      #expect(leavesGarbage ? lost.count > 10 : lost == [[0, 0]])
    }
    var synced = FilesOnDisk(files).synced
    #expect(try synced.read("a") == [1, 2])
  }

  @Test func `reads see writes, gaps and truncations at once`() throws {
    var files = Files()
    files.create("a")
    try files.write([1, 2], to: "a", at: 2)
    #expect(try files.read("a") == [0, 0, 1, 2])
    #expect(try files.read("a", at: 3, count: 5) == [2])
    #expect(try files.read("a", at: 9) == [])
    try files.truncate("a", to: 3)
    try files.truncate("a", to: 4)
    try files.rename("a", to: "b")
    #expect(try files.read("b") == [0, 0, 1, 0])
    #expect(files.names == ["b"] && files.size(of: "b") == 4)
    try files.remove("b")
    #expect(#expect(throws: FileError.self) { try files.read("b") }?.kind == .notFound)
  }

  @Test func `a power loss keeps any subset of unsynced sectors, and a crash all`() throws {
    var files = try disk(["a": [1, 1, 1, 1, 1, 1]])
    try files.write([2, 2, 2, 2], to: "a", at: 2)
    files.crash()
    #expect(try files.read("a") == [1, 1, 2, 2, 2, 2])
    #expect(
      outcomes(of: "a", in: files) == [
        [1, 1, 1, 1, 1, 1], [1, 1, 2, 2, 1, 1], [1, 1, 1, 1, 2, 2], [1, 1, 2, 2, 2, 2],
      ])
  }

  @Test func `an unsynced append can leave zeros, and a truncation be undone`() throws {
    var files = try disk(["a": [1, 1], "b": [1, 1, 1]])
    try files.write([2, 2], to: "a", at: 2)
    try files.truncate("b", to: 1)
    #expect(outcomes(of: "a", in: files) == [[1, 1], [1, 1, 0, 0], [1, 1, 2, 2]])
    #expect(outcomes(of: "b", in: files) == [[1, 1, 1], [1]])
  }

  @Test func `a torn sector is new in front and old behind`() throws {
    var files = try disk(["a": [1, 1]])
    try files.write([2, 2], to: "a", at: 0)
    #expect(outcomes(of: "a", in: files, tears: true) == [[2, 1]])
  }

  @Test func `a sync covers what was written before it was asked for`() throws {
    var files = try disk(["a": [1, 1]])
    try files.write([2, 2], to: "a", at: 0)
    _ = try files.sync("a")
    try files.write([3, 3], to: "a", at: 0)
    settle(&files)
    #expect(outcomes(of: "a", in: files) == [[2, 2], [3, 3]])
  }

  @Test func `syncs that wait for one under way share a ticket`() throws {
    var files = try disk(["a": [1]])
    let first = try files.sync("a")
    #expect(files.beginSync() == first)
    let second = try files.sync("a")
    #expect(try files.sync("a") == second && second != first)
    #expect(files.beginSync() == nil)
  }

  @Test func `a name is durable only after a sync of the directory`() throws {
    var files = try disk(["a": [1]])
    files.create("tmp")
    try files.write([2], to: "tmp", at: 0)
    _ = try files.sync("tmp")
    settle(&files)
    #expect(outcomes(of: "tmp", in: files) == [nil, [2]])
    try files.rename("tmp", to: "a")
    #expect(outcomes(of: "a", in: files) == [[1], [2]])
    _ = files.syncDirectory()
    settle(&files)
    #expect(outcomes(of: "a", in: files) == [[2]])
    #expect(files.extent == 1, "the replaced file is freed")
  }

  @Test func `a rename can overtake the content, and a removal the rename`() throws {
    var files = try disk(["a": [1], "log": [9]])
    files.create("tmp")
    try files.write([2], to: "tmp", at: 0)
    try files.rename("tmp", to: "a")
    try files.remove("log")
    #expect(outcomes(of: "a", in: files) == [[1], [], [0], [2]])
    #expect(
      draws().contains { draw in
        var after = FilesOnDisk(files).afterPowerLoss(draw)
        return (try? after.read("a")) == [1] && after.size(of: "log") == nil
      })
  }

  @Test(arguments: [false, true])
  func `a retry after a failed sync writes only pages that were kept`(drops: Bool) throws {
    var files = try disk(["a": [1, 1]])
    try files.write([2, 2], to: "a", at: 0)
    _ = try files.sync("a")
    #expect(settle(&files) { ($0.fails, $0.dropsPages) = (true, drops) } == [.syncFailed])
    _ = try files.sync("a")
    #expect(settle(&files) == [])
    #expect(try files.read("a") == [2, 2])
    #expect(outcomes(of: "a", in: files) == [drops ? [1, 1] : [2, 2]])
  }

  @Test func `a full disk allows overwrites only`() throws {
    var files = try disk(["a": [1, 1], "b": [1, 1]])
    try files.write([2, 2], to: "a", at: 0)
    try files.write([2, 2], to: "b", at: 2)
    _ = (try files.sync("a"), try files.sync("b"))
    #expect(settle(&files) { $0.capacity = 2 } == [.full])
    var synced = FilesOnDisk(files).synced
    #expect(try synced.read("a") == [2, 2] && synced.read("b") == [1, 1])
  }

  @Test func `damage shows in reads of clean sectors, and to rules`() throws {
    var files = try disk(["a": [0, 0], "b": [1, 1, 1, 1]])
    #expect(FilesOnDisk(files).damaged == [])
    #expect(files.flipBit(9) == "a")
    #expect(try files.read("a") == [0, 2])
    #expect(files.loseSector(2) == "b")
    #expect(try files.read("b", count: 2) == [1, 1])
    #expect(#expect(throws: FileError.self) { try files.read("b") }?.kind == .unreadable)
    #expect(throws: FileError.self) { try files.write([3], to: "b", at: 2) }
    try files.write([3, 3], to: "b", at: 2)
    #expect(try files.read("b") == [1, 1, 3, 3])
    #expect(FilesOnDisk(files).damaged == ["a", "b"])
    files.create("a")
    try files.remove("b")
    #expect(FilesOnDisk(files).damaged == ["a", "b"], "a power loss can bring them back")
  }

  @Test func `a misdirected write is missing where it belongs and overwrites another`() throws {
    var files = try disk(["a": [1, 1], "b": [5, 5]])
    try files.write([2, 2], to: "a", at: 0)
    _ = try files.sync("a")
    #expect(settle(&files) { $0.misdirection = 1 } == [])
    #expect(try files.read("a") == [1, 1] && files.read("b") == [2, 2])
  }
}
