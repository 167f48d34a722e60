#if os(Linux)
package import OrreryPlatform
import Synchronization

/// A byte of a file's code that is replaced in memory, so that its instruction raises SIGILL and can be emulated.
package struct CodePatch: Sendable {
  private static let known: Mutex<[FileIdentity: [CodePatch]]> = Mutex([:])

  package let offset: Int
  package let original: UInt8
  package let replacement: UInt8

  /// The patches that a file's code needs: one for each `ProcessorQuery` that the processor cannot trap.
  package static func all(in file: Descriptor) -> [CodePatch] {
    let identity: FileIdentity = FileIdentity(file.status)
    if let patches = known.withLock({ $0[identity] }) { return patches }
    let patches: [CodePatch]? = CodeFile.reading(file) { file in
      let found: [CodePatch] = Architecture.patches(in: file)
      return found.isEmpty || file.checksItself ? [] : found
    }
    known.withLock { $0[identity] = patches ?? [] }
    return patches ?? []
  }
}

/// What an instruction asks of the processor that the supervisor has to answer.
package enum ProcessorQuery {
  /// The time stamp counter, as `rdtsc` reads it.
  case counter
  /// The processor's model and features, as `cpuid` reads them.
  case identity
  case random
}
#endif
