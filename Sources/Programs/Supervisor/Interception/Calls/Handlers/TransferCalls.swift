#if os(Linux)
import OrreryPlatform

/// Handles every form of read and write, by passing it to the descriptor's `OpenFile`.
struct TransferCalls: CallHandler {
  /// The `RWF_` flags of `preadv2` and `pwritev2`, each with the equivalent flag of `open`; `RWF_HIPRI` is only a hint.
  private static let meanings: [(flag: Int32, meaning: Int32)] = [
    (0x1, 0), (0x2, O_DSYNC), (0x4, O_SYNC), (0x10, O_APPEND),
  ]
  /// The flag `RWF_NOWAIT` of `preadv2`.
  private static let withoutWaiting: Int32 = 0x8

  let call: CallContext

  func read(_ number: Int32, into transfer: Transfer, at offset: Int? = nil) -> Treatment {
    decide(FileAccess(number: number, transfer: transfer, offset: offset), isWrite: false)
  }

  func write(_ number: Int32, from transfer: Transfer, at offset: Int? = nil) -> Treatment {
    decide(FileAccess(number: number, transfer: transfer, offset: offset), isWrite: true)
  }

  /// Handles `preadv2` and `pwritev2`, for which an offset of -1 means the open file's own offset.
  func transfer(_ transfer: Transfer, of number: Int32, at offset: Int, flags: Int32, isWrite: Bool)
    -> Treatment
  {
    // Whether a file's pages are cached depends on the machine, so they always count as cached.
    if flags == Self.withoutWaiting, !isWrite, file(number)?.isSeekable == true {
      let treatment: Treatment = read(number, into: transfer, at: offset == -1 ? nil : offset)
      return if case .execute = treatment { .rewrite(arguments: [5: 0]) } else { treatment }
    }
    let known: [(flag: Int32, meaning: Int32)] = Self.meanings.filter { flags & $0.flag != 0 }
    guard known.reduce(0, { $0 | $1.flag }) == flags else { return .failure(EOPNOTSUPP) }
    let access: FileAccess = FileAccess(
      number: number, transfer: transfer, offset: offset == -1 ? nil : offset,
      flags: known.reduce(0) { $0 | $1.meaning })
    return decide(access, isWrite: isWrite)
  }

  /// Passes a read or write to its open file.
  ///
  /// If the descriptor is closed or the call does not suit the file, the real call is left to fail.
  private func decide(_ access: FileAccess, isWrite: Bool) -> Treatment {
    guard let file = file(access.number), access.transfer.isPlain || file.isSocket,
      access.offset.map({ $0 >= 0 && file.isSeekable }) ?? true
    else { return .execute }
    guard !isWrite else { return file.write(access, in: call) }
    return ConsoleCalls(call).answerDebugger(access, of: file) ?? file.read(access, in: call)
  }
}
#endif
