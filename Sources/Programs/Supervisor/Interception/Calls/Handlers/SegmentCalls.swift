#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Handles a real server's calls for System V shared memory segments.
///
/// The real kernel executes them. Only a program that was restored from a snapshot needs its IDs translated.
struct SegmentCalls: ServerCallHandler {
  /// The commands of `shmctl` that take or return an index into the real kernel's table: `IPC_INFO`, `SHM_STAT`,
  /// `SHM_INFO` and `SHM_STAT_ANY`.
  private static let listingCommands: [Int32] = [3, 13, 14, 15]

  let call: CallContext

  private var identifiers: SegmentIdentifiers? { host.branch?.segmentIdentifiers(of: kernel) }

  func get() -> Treatment {
    guard let identifiers else { return .execute }
    return .rewrite { real in
      guard real >= 0 else { return real }
      if let virtual = identifiers.virtual(of: real) { return virtual }
      host.branch?.giveUp(
        because: "a program has made over \(SegmentIdentifiers.cycle) System V segments")
      return real
    }
  }

  func translate(_ segment: CallContext.Slot) -> Treatment {
    guard let identifiers else { return .execute }
    return .rewrite(arguments: [segment.index: identifiers.real(of: Int(segment.value))])
  }

  func control(_ segment: CallContext.Slot, command: Int32) -> Treatment {
    if identifiers != nil, Self.listingCommands.contains(command) {
      host.branch?.giveUp(because: "a process lists the System V segments")
    }
    return translate(segment)
  }
}
#endif
