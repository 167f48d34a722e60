#if os(Linux) && arch(x86_64)
  import Determinism
  import OrreryPlatform
  import Testing

  @testable import Supervisor

  /// The undo log against a model that keeps every state that a file or the directory has had.
  @Suite struct NodeDiskTests {
    private final class Model {
      let directories: WorkingDirectories
      let disk: NodeDisk
      /// The contents of each file, and the names of the files, since their last sync.
      var contents: [[[UInt8]]] = []
      var names: [[String: Int]] = [[:]]

      init() throws {
        directories = try WorkingDirectories()
        disk = NodeDisk(
          root: directories.directory(of: "n"), aside: directories.directory(of: "a"),
          capacity: 1 << 30, commitsNamesWithData: true)
      }

      func act(_ draw: Draw, step: UInt8) throws {
        let (name, other) = ("f\(draw.purpose(1).below(3))", "f\(draw.purpose(2).below(3))")
        var now = names[names.count - 1]
        let copy = try #require(Descriptor.open("\(disk.root)/\(name)", flags: O_RDWR | O_CREAT))
        guard let number = now[name], let file = disk[copy.status] else {
          disk.noteMade(name)
          contents.append([[]])
          return names.append(now.merging([name: contents.count - 1]) { $1 })
        }
        switch draw.below(8) {
        case 0:
          #expect(disk.sync(file, isDirectory: false, through: disk.sequence) == 0)
          (contents[number], names) = (contents[number].suffix(1), [now])
        case 1 where name != other:
          let (isReplacing, finish) = (disk.has(other), disk.prepareRemoval(of: other))
          finish(rename("\(disk.root)/\(name)", "\(disk.root)/\(other)") == 0)
          disk.noteRenamed(name, to: other, isReplacing: isReplacing)
          (now[other], now[name]) = (number, nil)
          names.append(now)
        case 2:
          disk.prepareRemoval(of: name)(unlink("\(disk.root)/\(name)") == 0)
          now[name] = nil
          names.append(now)
        default: change(file, through: copy, number: number, by: draw, step: step)
        }
      }

      private func change(
        _ file: DataFile, through copy: Descriptor, number: Int, by draw: Draw, step: UInt8
      ) {
        let start = Int(draw.purpose(3).below(9_000))
        let range =
          draw.below(8) == 3 ? 0..<0 : start..<start + 1 + Int(draw.purpose(4).below(5_000))
        let size = range.isEmpty ? start : max(file.size, range.upperBound)
        #expect(disk.prepare(file, toWrite: range, size: size, through: copy))
        if range.isEmpty { ftruncate(copy.number, size) }
        // A write may reach the disk up to any page.
        for end in range.isEmpty
          ? [0] : range.filter({ $0 > start && $0 % 4_096 == 0 }) + [range.upperBound]
        {
          copy.put(Array(repeating: step, count: max(0, end - start)), at: start)
          contents[number].append(copy.bytes(at: 0, count: copy.status.st_size))
        }
      }

      /// The files as they are on the disk.
      var found: [String: [UInt8]] {
        Dictionary(
          uniqueKeysWithValues: FileTree.entries(of: disk.root).map { path, status in
            (
              path,
              Descriptor.open("\(disk.root)/\(path)", flags: O_RDONLY)?.bytes(
                at: 0, count: status.st_size) ?? []
            )
          })
      }
    }

    @Test(arguments: [false, true])
    func `a power loss leaves only states that the disk could have held`(tears: Bool) throws {
      var (losses, torn) = (0, 0)
      for seed in UInt64(0)..<60 {
        let (model, randomness) = (try Model(), Randomness(seed: seed))
        for step in UInt8(1)...25 {
          try model.act(randomness.draw(.nodeChoice, UInt64(step)), step: step)
        }
        let loss = model.disk.losePower(by: randomness.draw(.powerLoss), tears: tears)
        (losses, torn) = (losses + min(1, loss.items.count), torn + (loss.isTorn ? 1 : 0))
        let found = model.found
        let isLegal = model.names.contains { names in
          Set(names.keys) == Set(found.keys)
            && names.allSatisfy {
              Self.isLegal(found[$0] ?? [], among: model.contents[$1], tears: tears)
            }
        }
        #expect(isLegal, "seed \(seed)")
        #expect(model.disk.used == found.values.map(\.count).reduce(0, +))
      }
      #expect(losses > 30 && (torn > 10) == tears)
    }

    @Test func `on ext4 a later name never survives without a truncation`() throws {
      var survivals = 0
      for seed in UInt64(0)..<40 {
        let model = try Model()
        let (disk, flags) = (model.disk, O_RDWR | O_CREAT)
        let copy = try #require(Descriptor.open("\(disk.root)/f", flags: flags))
        disk.noteMade("f")
        let file = try #require(disk[copy.status])
        #expect(disk.prepare(file, toWrite: 0..<1, size: 1, through: copy) && copy.put([1], at: 0))
        #expect(disk.sync(file, isDirectory: false, through: disk.sequence) == 0)
        #expect(disk.prepare(file, toWrite: 0..<0, size: 0, through: copy))
        ftruncate(copy.number, 0)
        _ = Descriptor.open("\(disk.root)/done", flags: flags)
        disk.noteMade("done")
        _ = disk.losePower(by: Randomness(seed: seed).draw(.powerLoss), tears: false)
        guard model.found["done"] != nil else { continue }
        survivals += 1
        #expect(model.found["f"] == [], "seed \(seed)")
      }
      #expect(survivals > 3)
    }

    private static func isLegal(_ bytes: [UInt8], among states: [[UInt8]], tears: Bool) -> Bool {
      guard tears else { return states.contains(bytes) }
      let padded = states.map { $0 + repeatElement(0, count: max(0, bytes.count - $0.count)) }
      return states.contains { $0.count == bytes.count }
        && stride(from: 0, to: bytes.count, by: 512).allSatisfy { start in
          let sector = bytes[start...].prefix(512)
          return padded.contains { $0[sector.indices] == sector }
        }
    }

    @Test(arguments: [false, true])
    func `pages that a failed sync has dropped never reach the disk`(drops: Bool) throws {
      let model = try Model()
      let copy = try #require(Descriptor.open("\(model.disk.root)/f", flags: O_RDWR | O_CREAT))
      model.disk.noteMade("f")
      let file = try #require(model.disk[copy.status])
      #expect(
        model.disk.prepare(file, toWrite: 0..<2, size: 2, through: copy) && copy.put([1, 2], at: 0))
      for failure in [drops, nil] {
        model.disk.failureDropsPages = failure
        #expect(
          model.disk.sync(file, isDirectory: false, through: model.disk.sequence)
            == (failure == nil ? 0 : EIO))
      }
      _ = model.disk.losePower(by: Randomness(seed: 0).draw(.powerLoss), tears: false)
      #expect(model.found["f"] == (drops ? [0, 0] : [1, 2]))
    }
  }
#endif
