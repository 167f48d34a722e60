#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// `/dev/random` or `/dev/urandom`, whose bytes come from the seed.
final class RandomFile: OpenFile {
  /// The device numbers of `/dev/random` (1:8) and `/dev/urandom` (1:9).
  static let devices: [dev_t] = [0x108, 0x109]
  /// The most bytes that a runtime takes to seed its hash tables.
  private static let longestHashSeed: Int = 32

  func read(_ access: FileAccess, in call: CallContext) -> Treatment {
    call.kernel.stalls?.tests?.note(.randomBytes)
    if case .buffer(let buffer) = access.transfer { return Self.fill(buffer, in: call) }
    guard let buffers = access.transfer.buffers(in: call.thread) else { return .failure(EFAULT) }
    return .answer(
      buffers.reduce(0) { total, buffer in
        guard case .answer(let count) = Self.fill(buffer, in: call) else { return total }
        return total + max(0, count)
      })
  }

  func peek(at end: CopyEnd, atMost limit: Int, in call: CallContext) -> [UInt8]? {
    call.kernel.randomness.bytes(count: min(limit, CopyCalls.most.ofStream))
  }

  /// Fills a program's buffer with seeded random bytes; like Linux, it gives at most 32 MiB in one call.
  ///
  /// `flags` are those of `getrandom`. Python, Rust and Ruby ask for a few bytes without blocking to seed their hashes.
  static func fill(_ buffer: IOVector, flags: Int32 = 0, in call: CallContext) -> Treatment {
    let bytes: [UInt8] = call.kernel.randomness.bytes(
      count: min(max(0, buffer.length), 1 << 25),
      isHashSeed: flags != 0 && buffer.length <= longestHashSeed)
    return call.answer(bytes.count, writingAll: bytes, to: buffer.base)
  }
}
#endif
