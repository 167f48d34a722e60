#if os(Linux)
import CSupervisor
import OrreryLinux
import OrreryPlatform

/// A temporary folder with the preemption hooks for CPython and the JVM, which nodes mount read-only.
///
/// Orrery writes it once per process, from `Sources/Programs/OrreryRuntimeHooks`.
final class HookFolder: @unchecked Sendable {
  /// The path at which nodes see the folder of hooks.
  static let target: String = "/orrery/hooks"
  static let shared: Result<HookFolder, ProgramFailure> = Result { () throws(ProgramFailure) in
    try HookFolder()
  }

  let path: String
  private let directories: WorkingDirectories

  private init() throws(ProgramFailure) {
    directories = try WorkingDirectories()
    path = directories.directory(of: "hooks")
    chmod(path, 0o755)
    // Nodes see the real time of an installed file.
    let time: timeval = timeval(tv_sec: 1_000_000_000, tv_usec: 0)
    var count: Int = 0
    let first: UnsafePointer<orrery_hook_file> = orrery_hook_files(&count)
    for file in UnsafeBufferPointer(start: first, count: count) {
      let bytes: [UInt8] = Array(UnsafeBufferPointer(start: file.bytes, count: file.size))
      let name: String = "\(path)/\(String(cString: file.name))"
      guard Descriptor.open(name, flags: O_WRONLY | O_CREAT)?.put(bytes, at: 0) == true,
        chmod(name, 0o644) == 0, utimes(name, [time, time]) == 0
      else { throw .notStarted(call: "write", code: errno) }
    }
  }
}
#endif
