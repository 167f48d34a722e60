#if os(Linux) && arch(x86_64)
  import OrreryPlatform
  import Testing

  @testable import OrreryDisk

  /// What a sync makes durable of direct writes, and what a failed one does not.
  @Suite struct DeviceCacheTests {
    /// What power losses leave of the file `f`, which begins with a synced byte, after some work.
    private func states(after work: (NodeDiskTests.Model) throws -> Void) throws -> Set<[UInt8]> {
      try Set(
        (0..<24).map { (seed: UInt64) in
          let model = try NodeDiskTests.Model()
          for name in ["f", "other"] {
            #expect(try model.write([1], to: name) == 1 && model.sync(name) == 0)
          }
          try work(model)
          model.losePower(seed: seed)
          return try #require(model.found["f"])
        })
    }

    @Test(arguments: [false, true], [false, true])
    func `a sync of another file flushes only direct overwrites`(isDirect: Bool, syncs: Bool) throws
    {
      let left = try states { model in
        _ = try model.write([2], to: "f", isDirect: isDirect)
        if syncs { try model.sync("other") }
      }
      #expect(left == (isDirect && syncs ? [[2]] : [[1], [2]]))
    }

    @Test(arguments: [false, true])
    func `a direct append needs a commit too`(commits: Bool) throws {
      let left = try states { model in
        _ = try model.write([2], to: "f", at: 1, isDirect: true)
        _ = try model.write([3], to: "other", at: commits ? 1 : 0)
        try model.sync("other")
      }
      #expect(left == (commits ? [[1, 2]] : [[1], [1, 2]]))
    }

    @Test func `a direct write during a sync is not flushed by it`() throws {
      let left = try states { model in
        let other = try model.make("other").file
        let finish = model.disk.beginSync(of: .contents([(other, 0..<1)], withInode: false)).finish
        _ = try model.write([2], to: "f", isDirect: true)
        #expect(finish() == 0)
      }
      #expect(left == [[1], [2]])
    }

    @Test(arguments: [false, true])
    func `the size after a failed sync waits for the journal`(commits: Bool) throws {
      let left = try states { model in
        _ = try model.write([2], to: "f", at: 1)
        model.disk.failureDropsPages = true
        #expect(try model.sync("f") == EIO)
        model.disk.time.now += commits ? Journal.commitInterval : 0
      }
      #expect(left == (commits ? [[1, 0]] : [[1], [1, 0]]))
    }
  }
#endif
