#if os(Linux) && arch(x86_64)
  import Determinism
  import OrreryLinux
  import OrreryPlatform
  import Testing

  @testable import OrreryDisk
  @testable import Supervisor

  /// The undo log against a model that keeps all that was ever done to a file, and replays it.
  @Suite struct NodeDiskTests {
    final class Model {
      let directories: WorkingDirectories
      let disk: NodeDisk
      var histories: [FileHistory] = []
      /// The names of the files since the last sync of the directory.
      var names: [[String: Int]] = [[:]]

      init(capacity: Int = 1 << 30) throws {
        directories = try WorkingDirectories()
        disk = NodeDisk(
          root: directories.directory(of: "n"), volumes: ([], ""),
          aside: directories.directory(of: "a"),
          capacity: capacity, isExt4: true)
      }

      func make(_ name: String) throws -> (file: DataFile, copy: Descriptor) {
        let copy = try #require(Descriptor.open("\(disk.root)/\(name)", flags: O_RDWR | O_CREAT))
        if disk[copy.status] == nil { disk.noteMade(name) }
        return (try #require(disk[copy.status]), copy)
      }

      func write(_ bytes: [UInt8], to name: String, at start: Int = 0, isDirect: Bool = false)
        throws -> Int
      {
        let (file, copy) = try make(name)
        guard
          let change = disk.beginWrite(
            to: file, range: start..<start + bytes.count, through: copy, isDirect: isDirect)
        else { return 0 }
        change.finish(pwrite(copy.number, bytes, change.range.count, start))
        return change.range.count
      }

      func resize(_ name: String, to size: Int) throws {
        let (file, copy) = try make(name)
        let change = try #require(disk.beginResize(of: file, to: size, through: copy))
        change.finish(Int(ftruncate(copy.number, size)))
      }

      @discardableResult
      func sync(_ name: String, range: Range<Int> = UndoLog.everything) throws -> Int32 {
        disk.beginSync(of: .contents([(try make(name).file, range)], withInode: false)).finish()
      }

      func act(_ draw: Draw, step: UInt8) throws {
        let (name, other) = ("f\(draw.purpose(1).below(2))", "f\(draw.purpose(2).below(3))")
        var now = names[names.count - 1]
        _ = try make(name)
        guard let number = now[name] else {
          histories.append(FileHistory())
          return names.append(now.merging([name: histories.count - 1]) { $1 })
        }
        switch draw.below(16) {
        case 0:
          #expect(disk.beginSync(of: .directory).finish() == 0)
          names = [now]
        case 1 where name != other:
          let change = disk.beginRename(of: name, to: other)
          change.finish(Int(rename("\(disk.root)/\(name)", "\(disk.root)/\(other)")))
          (now[other], now[name]) = (number, nil)
          names.append(now)
        case 2:
          let change = disk.beginRemoval(of: name)
          change.finish(Int(unlink("\(disk.root)/\(name)")))
          now[name] = nil
          names.append(now)
        default: try change(name, of: &histories[number], by: draw, step: step)
        }
      }

      private func change(_ name: String, of history: inout FileHistory, by draw: Draw, step: UInt8)
        throws
      {
        let start = Int(draw.purpose(3).below(9_000))
        let range = start..<start + 1 + Int(draw.purpose(4).below(5_000))
        switch draw.below(16) {
        case 3, 4, 5:
          let synced = draw.below(16) == 3 ? UndoLog.everything : range
          #expect(try sync(name, range: synced) == 0)
          for page in 0..<4 where synced.overlaps(page * 4_096..<(page + 1) * 4_096) {
            history.durable[page] = history.steps.count
          }
          history.durableSizes = history.steps.count
        case 6, 7:
          try resize(name, to: start)
          history.steps.append(.resize(start))
        case 8, 9, 10:
          let (file, copy) = try make(name)
          let part = range.clamped(to: 0..<file.size)
          disk.watch(file, range: 0..<16_384, through: copy)
          copy.put(Array(repeating: step, count: part.count), at: part.lowerBound)
          history.steps.append(.put(part, step))
        default:
          #expect(try write(Array(repeating: step, count: range.count), to: name, at: start) > 0)
          history.steps.append(.put(range, step))
        }
      }

      @discardableResult
      func losePower(seed: UInt64, tears: Bool = false) -> (items: [String], isTorn: Bool) {
        disk.losePower(by: Randomness(seed: seed).draw(.powerLoss), tears: tears)
      }

      /// The files as they are on the disk.
      var found: [String: [UInt8]] {
        let files = FileTree.entries(of: disk.root).map { path, status in
          let file = Descriptor.open("\(disk.root)/\(path)", flags: O_RDONLY)
          return (path, file?.bytes(at: 0, count: status.st_size) ?? [])
        }
        return Dictionary(uniqueKeysWithValues: files)
      }
    }

    @Test(arguments: [false, true])
    func `a power loss leaves only states that the disk could have held`(tears: Bool) throws {
      var (losses, torn, mapped) = (0, 0, 0)
      for seed in UInt64(0)..<150 {
        let (model, randomness) = (try Model(), Randomness(seed: seed))
        for step in UInt8(1)...25 {
          try model.act(randomness.draw(.nodeChoice, UInt64(step)), step: step)
        }
        let loss = model.losePower(seed: seed, tears: tears)
        (losses, torn) = (losses + min(1, loss.items.count), torn + (loss.isTorn ? 1 : 0))
        mapped += loss.items.count { $0.contains("mapping") }
        let found = model.found
        let isLegal = model.names.contains { names in
          Set(names.keys) == Set(found.keys)
            && names.allSatisfy {
              model.histories[$1].allows(found[$0] ?? [], unit: tears ? 512 : 4_096)
            }
        }
        #expect(isLegal, "seed \(seed)")
        let most = found.values.map { FileBlocks.roundedUp($0.count) }.reduce(0, +)
        #expect((0...most).contains(model.disk.capacity - model.disk.room))
      }
      #expect(losses > 75 && mapped > 20 && (torn > 20) == tears)
    }

    /// What is left of a file in each of 60 power losses.
    private func outcomes(of name: String, after work: (Model) throws -> Void) throws -> Set<
      [UInt8]?
    > {
      Set(
        try (UInt64(0)..<60).map { seed in
          let model = try Model()
          try work(model)
          model.losePower(seed: seed)
          return model.found[name].map { bytes in
            stride(from: 0, to: bytes.count, by: 4_096).map { bytes[$0] }
          }
        })
    }

    @Test(arguments: [false, true])
    func `overwritten pages reach the disk in any order`(throughMapping: Bool) throws {
      let seen = try outcomes(of: "f") { model in
        try #require(try model.write(Array(repeating: 1, count: 8_192), to: "f") == 8_192)
        try model.sync("f")
        let (file, copy) = try model.make("f")
        if throughMapping { model.disk.watch(file, range: 0..<8_192, through: copy) }
        for start in [0, 4_096] {
          #expect(
            try throughMapping
              ? copy.put([2], at: start) : model.write([2], to: "f", at: start) == 1)
        }
      }
      #expect(seen == [[1, 1], [1, 2], [2, 1], [2, 2]])
    }

    @Test func `appended pages reach the disk in order`() throws {
      let seen = try outcomes(of: "f") { model in
        try model.sync("f")
        for start in [0, 4_096] {
          _ = try model.write(Array(repeating: 2, count: 4_096), to: "f", at: start)
        }
      }
      #expect(seen == [[], [2], [2, 2]])
    }

    @Test func `on ext4 no metadata survives without all earlier metadata`() throws {
      var survivals = 0
      for seed in UInt64(0)..<60 {
        let model = try Model()
        for name in ["cut", "log"] {
          #expect(try model.write([1], to: name) == 1 && model.sync(name) == 0)
        }
        try model.resize("cut", to: 0)
        _ = try model.make("done")
        _ = try model.write([2], to: "log", at: 1)
        model.losePower(seed: seed)
        let found = model.found
        let survived = [found["cut"] == [], found["done"] != nil, found["log"] == [1, 2]]
        #expect(!survived.drop { $0 }.contains(true), "seed \(seed)")
        survivals += survived[2] ? 1 : 0
      }
      #expect(survivals > 3)
    }

    @Test(
      arguments: [(4, [nil, [], [1]]), (5, [[], [1]]), (30, [[1]])] as [(Int64, Set<[UInt8]?>)])
    func `a name is durable after 5 seconds, and data after 30`(seconds: Int64, left: Set<[UInt8]?>)
      throws
    {
      let seen = try outcomes(of: "f") { model in
        _ = try model.write([1], to: "f")
        model.disk.time.now = seconds * 1_000_000_000
      }
      #expect(seen == left)
    }

    @Test func `a write takes the room that is left, and a hole takes none`() throws {
      let model = try Model(capacity: 12_288)
      try model.resize("sparse", to: 1 << 32)
      #expect(try model.write([1], to: "sparse", at: 1 << 31) == 1)
      #expect(try model.write(Array(repeating: 1, count: 10_000), to: "f", at: 100) == 8_092)
      #expect(try model.write([1], to: "f", at: 8_192) == 0 && model.disk.hasExceededCapacity)
      try model.resize("f", to: 10)
      model.disk.isFull = true
      #expect(try model.write(Array(repeating: 1, count: 5_000), to: "f", at: 10) == 4_086)
      #expect(model.disk.errors.full == 1)
    }

    @Test func `an undone truncation fills no hole`() throws {
      for seed in UInt64(0)..<10 {
        let model = try Model(capacity: 8_192)
        try model.resize("f", to: 1 << 30)
        #expect(try model.write([1], to: "f") == 1 && model.sync("f") == 0)
        try model.resize("f", to: 1)
        model.losePower(seed: seed)
        #expect(model.disk.room == 4_096)
      }
    }

    @Test func `a synced range keeps its size when an earlier append is lost`() throws {
      for seed in UInt64(0)..<10 {
        let model = try Model()
        #expect(try model.write([1], to: "f") == 1 && model.sync("f") == 0)
        #expect(try model.write([2], to: "f", at: 9_000) == 1)
        for start in 1...3 {
          #expect(try model.write([3], to: "f", at: start) == 1)
          try model.sync("f", range: start..<start + 1)
        }
        #expect(try model.make("f").file.log.changes.count == 2)
        model.losePower(seed: seed)
        #expect(model.found["f"]?.prefix(4) == [1, 3, 3, 3])
      }
    }

    @Test func `the syncs of one file write no other back`() throws {
      let model = try Model()
      _ = try model.write([1], to: "unsynced")
      for _ in 0..<4_200 {
        #expect(try model.write([1], to: "log") == 1 && model.sync("log") == 0)
        model.disk.writeBack()
      }
      #expect(try model.make("unsynced").file.isDirty)
    }

    @Test func `a page that is written during a failing sync is not dropped`() throws {
      let model = try Model()
      _ = try model.write([1], to: "f")
      let finish = model.disk.beginSync(of: .everything).finish
      _ = try model.write([2], to: "f", at: 1)
      model.disk.failureDropsPages = true
      #expect(finish() == EIO)
      model.disk.failureDropsPages = nil
      try model.sync("f")
      model.losePower(seed: 0)
      #expect(model.found["f"] == [1, 2])
    }

    @Test(arguments: [false, true])
    func `pages that a failed sync has dropped never reach the disk`(drops: Bool) throws {
      let model = try Model()
      _ = try model.write([1, 2], to: "f")
      for failure in [drops, nil] {
        model.disk.failureDropsPages = failure
        #expect(try model.sync("f") == (failure == nil ? 0 : EIO))
      }
      model.losePower(seed: 0)
      #expect(model.found["f"] == (drops ? [0, 0] : [1, 2]))
    }
  }
#endif
