#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The call that loads a library's code.
struct CodeCalls: CallHandler {
  let call: CallContext

  /// `mmap` with `PROT_EXEC` or `MAP_SHARED`.
  func map(_ number: Int32, from offset: Int, count: Int, protection: Int32, flags: Int32)
    -> Treatment
  {
    guard flags & MAP_SHARED == 0 else {
      guard kernel.host != nil else { return .execute }
      return MappingCalls(call)
        .map(number, from: offset, count: count, protection: protection, flags: flags)
    }
    guard flags & MAP_ANONYMOUS == 0, let file = try? process.copy(of: number),
      file.status.isRegular,
      kernel.breakpoints != nil || !RandomInstructions.sites(in: file).isEmpty
    else { return .execute }
    return .rewrite { address in
      guard address > 0 else { return address }
      RandomInstructions.replace(in: file, at: offset..<offset + count, to: address, of: thread)
      kernel.breakpoints?.load(file, from: offset, at: address..<address + count, in: thread)
      return address
    }
  }
}
#endif
