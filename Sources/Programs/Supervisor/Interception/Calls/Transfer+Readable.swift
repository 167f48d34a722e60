#if os(Linux)
import OrreryLinux

extension Transfer {
  private static let pageSize: Int = 4_096

  /// How many of a write's first `limit` bytes lie in readable memory; Linux writes those, and fails if there are none.
  ///
  /// It reads one byte of each page, so checking a usual write costs one system call.
  func readableCount(of limit: Int, in thread: TracedThread) -> Int {
    var (samples, starts, total): ([IOVector], [Int], Int) = ([], [], 0)
    for buffer in buffers(in: thread) ?? [] {
      var done: Int = 0
      while done < buffer.length, total < limit {
        let pointer: Pointer<UInt8> = buffer.base.advanced(by: done)
        let step: Int = min(
          buffer.length - done, Self.pageSize - (pointer.address & (Self.pageSize - 1)))
        samples.append(IOVector(base: pointer, length: 1))
        starts.append(total)
        (done, total) = (done + step, total + step)
        guard samples.count == Linux.mostVectors else { continue }
        if let bad = Self.firstUnreadable(of: samples, in: thread) { return starts[bad] }
        (samples, starts) = ([], [])
      }
    }
    return Self.firstUnreadable(of: samples, in: thread).map { starts[$0] } ?? min(total, limit)
  }

  private static func firstUnreadable(of samples: [IOVector], in thread: TracedThread) -> Int? {
    let count: Int = withUnsafeTemporaryAllocation(of: UInt8.self, capacity: Linux.mostVectors) {
      room in
      let local = IOVector(base: Pointer(Int(bitPattern: room.baseAddress)), length: samples.count)
      return ([local] + samples).withUnsafeBufferPointer { vectors in
        let first = Int(bitPattern: vectors.baseAddress)
        return RealCall.readMemory(
          Int(thread.identifier), first, 1, first + MemoryLayout<IOVector>.stride, samples.count)
      }
    }
    return count == samples.count ? nil : max(0, count)
  }
}
#endif
