import OrreryLinux
import OrreryPlatform

extension HostPlan {
  /// The first bytes of the file that a word of a command names; nil if it names no regular file.
  package func head(ofFile word: String) -> [UInt8]? {
    let path: String = hasFile(word) ? "\(folder)/\(word)" : word
    guard hasFile(word) || word.hasPrefix("/"), MachinePath.isFile(path) else { return nil }
    let file: Descriptor = Descriptor(owning: open(path, O_RDONLY | O_CLOEXEC))
    return [UInt8](unsafeUninitializedCapacity: 1 << 16) { buffer, filled in
      filled = max(0, read(file.number, buffer.baseAddress, 1 << 16))
    }
  }

  /// Whether this machine has a file at an absolute path.
  package static func isInstalled(_ path: String) -> Bool { MachinePath.isFile(path) }
}
