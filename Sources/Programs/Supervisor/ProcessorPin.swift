#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Pins the calling thread, and the programs that it starts, to one processor for the lifetime of this object.
///
/// Only one of them runs at a time, and waking a thread on another processor costs several times as much.
package final class ProcessorPin {
  private let thread: Int = RealCall.getThread(0, 0)
  private var original: [UInt64] = Array(repeating: 0, count: 16)
  /// A lock on the processor's directory in sysfs, by which concurrent runs choose different processors.
  private var claim: Descriptor?

  /// Pins to the current processor, or to the next one if another run has claimed that.
  package init() {
    var current: Int32 = 0
    withUnsafeMutablePointer(to: &current) { _ = RealCall.getProcessor(Int(bitPattern: $0), 0) }
    original.withUnsafeMutableBytes {
      _ = RealCall.getAffinity(0, $0.count, Int(bitPattern: $0.baseAddress))
    }
    let inTurn: [Int] = (0..<1_024).map { ($0 + Int(current)) % 1_024 }
    let allowed: [Int] = inTurn.filter { (number: Int) in
      let word: UInt64 = original[number / 64]
      return word >> UInt64(number % 64) & 1 != 0
    }
    guard let processor = allowed.first(where: claim(processor:)) ?? allowed.first else { return }
    var mask = original.map { _ in UInt64(0) }
    mask[processor / 64] = 1 << (processor % 64)
    setAffinity(to: mask)
  }

  deinit { setAffinity(to: original) }

  private func claim(processor: Int) -> Bool {
    claim = Descriptor(
      owning: open("/sys/devices/system/cpu/cpu\(processor)", O_RDONLY | O_CLOEXEC))
    return claim.map { flock($0.number, LOCK_EX | LOCK_NB) == 0 } ?? false
  }

  private func setAffinity(to mask: [UInt64]) {
    mask.withUnsafeBytes {
      _ = RealCall.setAffinity(thread, $0.count, Int(bitPattern: $0.baseAddress))
    }
  }
}
#else
/// Does nothing: no program is supervised on this system.
package final class ProcessorPin {
  package init() {}
}
#endif
