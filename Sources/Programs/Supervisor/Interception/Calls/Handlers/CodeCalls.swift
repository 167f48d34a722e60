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
      kernel.breakpoints?.concernsAllCode == true || !CodePatch.all(in: file).isEmpty, !isTranslator
    else { return placed }
    return placed.onSuccess { address in
      CodePatch.write(\.replacement, in: file, at: offset..<offset + count, to: address, of: thread)
      kernel.breakpoints?.load(file, from: offset, at: address..<address + count, in: thread)
    }
  }

  /// Whether the process runs a tool of Valgrind, which translates the code that it maps, and would reject a patch.
  ///
  /// It answers `cpuid` and `rdrand` by instructions of its own program, which is patched like any other.
  private var isTranslator: Bool {
    guard let program = Descriptor.open("/proc/\(thread.identifier)/exe", flags: O_RDONLY) else {
      return false
    }
    // The tools are linked statically, which spares nearly all other programs the search.
    return CodeFile.reading(program) {
      $0.sectionAddress(named: ".interp") == nil
        && !$0.occurrences(of: Array("LibVEX is Copyright".utf8), in: 0..<$0.bytes.count).isEmpty
    } ?? false
  }
}
#endif
