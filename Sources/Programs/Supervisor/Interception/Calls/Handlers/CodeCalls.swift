#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Handles `mmap`, and writes the supervisor's instruction patches and breakpoints into any code that it maps.
struct CodeCalls: CallHandler {
  let call: CallContext

  /// Handles an `mmap` that is large, or has `PROT_EXEC` or `MAP_SHARED`; others are not trapped.
  func map(
    _ number: Int32, from offset: Int, near hint: Int, count: Int, protection: Int32, flags: Int32
  )
    -> Treatment
  {
    guard flags & Linux.droppable == 0 else { return .failure(EINVAL) }
    let placed: Treatment = PlacementCalls(call).map(near: hint, count: count, flags: flags)
    if flags & MAP_SHARED != 0, kernel.host != nil {
      MappingCalls(call).noteMapping(
        of: number, from: offset, count: count, protection: protection, flags: flags)
    }
    guard protection & PROT_EXEC != 0, flags & (MAP_SHARED | MAP_ANONYMOUS) == 0,
      let file = try? process.copy(of: number), file.status.isRegular,
      kernel.breakpoints != nil || !CodePatch.all(in: file).isEmpty
    else { return placed }
    return placed.onSuccess { address in
      CodePatch.write(\.replacement, in: file, at: offset..<offset + count, to: address, of: thread)
      kernel.breakpoints?.load(file, from: offset, at: address..<address + count, in: thread)
    }
  }
}
#endif
