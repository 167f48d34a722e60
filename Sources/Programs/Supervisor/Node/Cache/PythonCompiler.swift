#if os(Linux)
import CSupervisor
import OrreryLinux
import OrreryPlatform

/// A helper process that compiles Python modules to bytecode with the script `compiler.py`.
///
/// It runs in a node's namespaces but is not supervised, so the simulated run cannot notice it.
final class PythonCompiler {
  /// The environment variables that a Python interpreter needs to find its own files.
  private static let variables: [String] = ["PYTHONHOME", "LD_LIBRARY_PATH"]
  private static let patience: timeval = timeval(tv_sec: 300, tv_usec: 0)
  private static let largestAnswer: Int = 1 << 28
  /// The `personality` flag `ADDR_NO_RANDOMIZE`, which turns address space randomization off.
  private static let fixedAddresses: Int = 0x4_0000

  private let socket: Descriptor
  private let identifier: pid_t

  /// Starts a compiler with the same Python executable and namespaces as a running process; nil if that fails.
  init?(like process: pid_t, on host: Host, arguments: [String]) {
    guard let program = FileTree.link(at: "/proc/\(process)/exe"),
      let (ours, theirs) = try? Descriptor.socketPair(),
      let nothing = Descriptor.open("/dev/null", flags: O_WRONLY)
    else { return nil }
    let words: [String] = [program, "-S", "-B", "-c", String(cString: orrery_compiler_script())]
    var launch: Launch = Launch(
      command: words + arguments, directory: "/", limits: host.plan.limits)
    let inherited: [String] = ProcessFile("environ", of: process).bytes.split(separator: 0)
      .map { String(decoding: $0, as: UTF8.self) }
      .filter { Self.variables.contains($0.variableName) }
    launch.path = program
    launch.server = (inherited + ["PYTHONHASHSEED=0"], false)
    // Before Python 3.11, hashes and so addresses decide the order of a set of constants.
    let before: Int = RealCall.personality(Self.fixedAddresses, 0)
    defer { if before >= 0 { RealCall.personality(before, 0) } }
    defer { withExtendedLifetime((theirs, nothing)) {} }
    guard
      let started = try? host.spawn(
        launch, beside: process, streams: [theirs.number, theirs.number, nothing.number], group: 0,
        filter: nil)
    else { return nil }
    (socket, identifier) = (ours, started)
    for option in [SO_RCVTIMEO, SO_SNDTIMEO] {
      setsockopt(ours.number, SOL_SOCKET, option, [Self.patience], 16)
    }
  }

  deinit {
    kill(-identifier, SIGKILL)
    while Reaper.report(of: -identifier) != nil {}
  }

  /// Compiles a source to a `.pyc` without timestamps; empty if the source has an error, and nil if the compiler fails.
  func compile(_ source: [UInt8], at path: String) -> [UInt8]? {
    let name: [UInt8] = FileName.bytes(of: path).dropLast().map(UInt8.init(truncatingIfNeeded:))
    var rest: ArraySlice<UInt8> = (Array("\(name.count) \(source.count)\n".utf8) + name + source)[
      ...]
    while !rest.isEmpty {
      let count: Int = rest.withUnsafeBytes {
        send(socket.number, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
      }
      guard count > 0 || errno == EINTR else { return nil }
      rest = rest.dropFirst(max(count, 0))
    }
    guard let size = receive(8)?.withUnsafeBytes({ $0.loadUnaligned(as: Int.self) }),
      size == 0 || (16...Self.largestAnswer).contains(size)
    else { return nil }
    return receive(size)
  }

  private func receive(_ count: Int) -> [UInt8]? {
    (try? Descriptor.read(socket.number, atMost: count)).flatMap { $0.count == count ? $0 : nil }
  }
}
#endif
