#if os(Linux) && arch(x86_64)
  import OrreryPlatform

  /// All that was ever done to a file, and the states that a power loss may leave of it.
  struct FileHistory {
    enum Step {
      case put(Range<Int>, UInt8)
      case resize(Int)
    }

    var steps: [Step] = []
    /// For each page, and for the size, how many steps a sync has made durable.
    var durable: [Int] = [0, 0, 0, 0]
    var durableSizes: Int = 0

    func replay(writes: Int, sizes: Int) -> [UInt8] {
      var bytes = [UInt8](repeating: 0, count: 16_384)
      for (place, step) in steps.enumerated() {
        let (range, value, limit) =
          switch step {
          case .put(let range, let value): (range, value, writes)
          case .resize(let size): (size..<bytes.count, UInt8(0), sizes)
          }
        guard place < limit else { continue }
        _ = bytes.withUnsafeMutableBytes {
          UnsafeMutableRawBufferPointer(rebasing: $0[range]).initializeMemory(
            as: UInt8.self, repeating: value)
        }
      }
      return bytes
    }

    /// Whether one prefix of the sizes, and for each unit a prefix of the writes, give some bytes.
    func allows(_ found: [UInt8], unit: Int) -> Bool {
      (durableSizes...steps.count).contains { sizes in
        let states = (0...steps.count).map { replay(writes: $0, sizes: sizes) }
        return stride(from: 0, to: found.count, by: unit).allSatisfy { start in
          let part = Array(found[start...].prefix(unit))
          return states[durable[start / 4_096]...].contains {
            memcmp(Array($0[start..<start + part.count]), part, part.count) == 0
          }
        }
      }
    }
  }
#endif
