#if os(Linux) && arch(x86_64)
  import OrreryLinux
  import OrreryPlatform
  import Testing

  @testable import OrreryDisk
  @testable import Supervisor

  @Suite struct DiskActivityTests {
    private let model: NodeDiskTests.Model

    init() throws { model = try NodeDiskTests.Model() }

    private func step() -> DiskActivity { DiskActivity(takingFrom: [model.disk], ofNode: 0) }

    @Test func `what is unsynced outlasts its step, until the sync`() throws {
      try model.fill(0..<4_096, of: "log")
      let first = step()
      #expect(first.dirtyFiles == 1 && first.hasUncommittedName && !first.crossesPage)
      try model.fill(4_096..<8_193, of: "log")
      #expect(step().signature != first.signature)
      let idle = step()
      #expect(idle.signature == nil && idle.crossesPage && !idle.canTear)
      try model.sync("log")
      #expect(step().signature != nil)
      #expect(step() == DiskActivity())
    }

    @Test func `an overwrite of several sectors can tear, unless an append is unsynced`() throws {
      try model.prepare("data", size: 2_000)
      try model.fill(0..<512, of: "data")
      #expect(!step().canTear)
      try model.fill(500..<600, of: "data")
      #expect(step().canTear)
      try model.fill(0..<1, of: "log")
      #expect(!step().canTear)
      try model.sync("log")
      #expect(step().canTear)
    }

    @Test func `a committed removal or size leaves no dirty file`() throws {
      try model.fill(0..<1, of: "scratch")
      try model.resize("spare", to: 100)
      let removal = model.disk.beginRemoval(of: "scratch")
      removal.finish(Int(unlink(model.disk.root + "/scratch")))
      #expect(step().dirtyFiles == 2)
      #expect(model.disk.beginSync(of: .directory).finish() == 0)
      #expect(step().dirtyFiles == 0)
    }

    @Test func `a full disk takes what was preallocated, and each error shows once`() throws {
      let file = try model.make("log").file
      #expect(model.disk.promise(0..<8_192, of: file))
      model.disk.isFull = true
      try model.fill(0..<100, of: "log")
      #expect(!step().hasFailedCall)
      #expect(try model.write(Array(repeating: 1, count: 9_000), to: "log", at: 100) == 8_092)
      #expect(!model.disk.promise(8_192..<9_000, of: file))
      #expect(step().hasFailedCall)
      #expect(!step().hasFailedCall)
      model.disk.failureDropsPages = false
      #expect(try model.sync("log") == EIO)
      #expect(step().hasFailedCall)
    }

    @Test(arguments: [
      ("wal/000000000000000a-00000000000003f2.wal", "walwal"), ("snap/db", "snapdb"),
      ("MANIFEST-000012", "MANIFEST"), ("ib_logfile0", "iblogfile"), ("tmpqz_kwert", "tmp"),
      ("state.xKqPzw", "state"), ("01HV3K9QZ7/index", "index"), ("beef-f47a.log", "log"),
    ])
    func `a signature ignores the counted and random parts of a name`(path: String, stem: String) {
      #expect(DiskOperation.stem(of: path) == Array(stem.utf8))
    }
  }
#endif
