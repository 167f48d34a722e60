#if os(Linux)
package import OrreryPlatform
import Synchronization

/// A byte of a file's code that is replaced in memory, so that its instruction raises SIGILL and can be emulated.
package struct CodePatch: Sendable {
  private static let known: Mutex<[FileIdentity: [CodePatch]]> = Mutex([:])

  package let offset: Int
  package let original: UInt8
  package let replacement: UInt8

  /// Those for `rdrand`, `rdseed` and `cpuid`.
  package static func all(in file: Descriptor) -> [CodePatch] {
    let identity: FileIdentity = FileIdentity(file.status)
    if let patches = known.withLock({ $0[identity] }) { return patches }
    let patches: [CodePatch]? = CodeFile.reading(file) { file in
      let found: [CodePatch] = file.code.flatMap {
        RandomInstructions.patches(in: file, within: $0)
          + CPUIDInstructions.patches(in: file, within: $0)
      }
      return found.isEmpty || file.checksItself ? [] : found
    }
    known.withLock { $0[identity] = patches ?? [] }
    return patches ?? []
  }
}
#endif
