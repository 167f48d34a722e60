import Determinism
import ProtocolKit
import Testing

@testable import StorageEngines

struct StorageEngineTests {
  private func filled(_ configuration: StorageConfiguration, batches: Int) throws -> EngineBench {
    var bench = try EngineBench(configuration)
    for _ in 0..<batches {
      try bench.write()
      bench.settle()
    }
    return bench
  }

  @Test(arguments: EngineBench.configurations)
  func `a power loss at any step leaves whole batches, and all that are durable`(
    configuration: StorageConfiguration
  ) throws {
    var bench = try EngineBench(configuration)
    for step in UInt64(0)..<160 {
      if step % 4 == 0 { try bench.write() } else { bench.endSync(newest: step % 3 == 0) }
      var files = bench.io.files
      _ = files.losePower(Randomness(seed: step).draw(.powerLoss), tears: step % 2 == 0)
      var after = try EngineBench(configuration, files: files)
      #expect((bench.engine.durable...bench.engine.sequence).contains(after.engine.sequence))
      #expect(try after.rows() == EngineBench.rows(after: after.engine.sequence), "step \(step)")
    }
    bench.settle()
    #expect(bench.engine.durable == 40)
    #expect(try bench.rows() == EngineBench.rows(after: 40))
  }

  @Test(arguments: EngineBench.configurations)
  func `a flipped bit anywhere is harmless or detected`(configuration: StorageConfiguration) throws
  {
    let files = try filled(configuration, batches: 21).io.files
    var detected = 0
    for bit in stride(from: 0, to: files.extent * 64 * 8, by: 173) {
      var damaged = files
      let name = damaged.flipBit(bit)
      do {
        var after = try EngineBench(configuration, files: damaged)
        #expect(try after.rows() == EngineBench.rows(after: 21), "bit \(bit) in \(name ?? "")")
      } catch let failure as StorageFailure {
        #expect(failure.file == name)
        detected += 1
      }
    }
    #expect(detected > 10)
  }

  @Test(arguments: StorageConfiguration.Kind.allCases)
  func `what a crash left in the page cache is durable only after a sync`(
    kind: StorageConfiguration.Kind
  ) throws {
    var bench = try filled(StorageConfiguration(kind), batches: 2)
    try bench.write()
    bench.io.files.crash()
    var after = try EngineBench(bench.engine.configuration, files: bench.io.files)
    #expect(after.engine.sequence == 3 && after.engine.durable < 3)
    after.settle()
    #expect(after.engine.durable == 3)
  }

  @Test func `an unsynced batch becomes durable with the next synced one`() throws {
    var bench = try filled(StorageConfiguration(), batches: 1)
    try bench.write(sync: false)
    bench.settle()
    #expect(bench.engine.durable == 1)
    try bench.write()
    bench.settle()
    #expect(bench.engine.durable == 3)
  }

  @Test(arguments: StorageConfiguration.Kind.allCases)
  func `the longest values and the extreme keys survive a restart`(
    kind: StorageConfiguration.Kind
  ) throws {
    var bench = try EngineBench(EngineBench.tiny(kind))
    let long = [UInt8](repeating: 9, count: min(500, bench.engine.configuration.maxValueSize))
    let batch: [StorageMutation] = [
      .put(0, []), .put(.max, long), .put(.max - 2, long), .put(.max - 1, long),
    ]
    try bench.write(batch)
    try bench.write([])
    bench.settle()
    var after = try EngineBench(
      bench.engine.configuration, files: FilesOnDisk(bench.io.files).synced)
    after.settle()
    for entry in batch { #expect(try after.engine.get(entry.key, &after.io) == entry.value) }
    #expect(after.engine.sequence == 2)
  }

  @Test func `a log without a readable synced length is refused`() throws {
    var files = try filled(StorageConfiguration(), batches: 1).io.files
    let log = try #require(files.names.first { $0.hasSuffix(".log") })
    for offset in [0, 64] { try files.write([1, 2, 3], to: log, at: offset) }
    let failure = #expect(throws: StorageFailure.self) {
      try EngineBench(StorageConfiguration(), files: files)
    }
    #expect(failure?.file == log)
  }

  @Test func `an engine that has found corruption serves nothing more`() throws {
    var bench = try filled(EngineBench.tiny(.lsm), batches: 12)
    for name in bench.io.files.names where name.hasSuffix(".sst") {
      try bench.io.files.write([0xFF, 0xFF], to: name, at: 1)
    }
    let failure = #expect(throws: StorageFailure.self) { try bench.rows() }
    #expect(failure != nil && bench.engine.failure == failure)
    #expect(throws: StorageFailure.self) { try bench.write() }
  }

  @Test func `a Bloom filter saves most reads of absent keys`() throws {
    let reads = try [0, 10].map { bits in
      var bench = try EngineBench(EngineBench.tiny(.lsm) { $0.bloomBitsPerKey = bits })
      try bench.write((0..<200).map { .put($0 * 2, [1]) })
      bench.settle()
      let before = FilesOnDisk(bench.io.files).usage.reads
      for key in UInt64(0)..<199 { #expect(try bench.engine.get(key * 2 + 1, &bench.io) == nil) }
      return FilesOnDisk(bench.io.files).usage.reads - before
    }
    #expect(reads[0] == 199 && reads[1] < 10)
  }

  @Test func `compaction into the last level frees deleted keys and their tombstones`() throws {
    var bench = try EngineBench(EngineBench.tiny(.lsm) { $0.levelCount = 2 })
    try bench.write((0..<100).map { .put($0, [1]) })
    bench.settle()
    try bench.write((0..<100).map { .delete($0) })
    bench.settle()
    #expect(!bench.io.files.names.contains { $0.hasSuffix(".sst") })
  }
}
