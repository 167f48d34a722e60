#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Turns off LeakSanitizer's check at exit, which needs ptrace from an untraced thread and so cannot run under Orrery.
///
/// A sanitizer reads its options from `/proc/self/environ`. Turning the check off there reaches it whatever a script
/// has done to the environment, and no other program sees a difference.
struct LeakCheck: CallHandler {
  /// The `clone` flag `CLONE_UNTRACED`, with which LeakSanitizer starts its checking thread.
  static let untraced: UInt32 = 0x80_0000
  /// The variable with LeakSanitizer's options, which AddressSanitizer reads too, after its own.
  private static let variable: String = "LSAN_OPTIONS"

  let call: CallContext

  /// Whether the current system call comes from a sanitizer's runtime.
  ///
  /// A sanitizer makes its calls without libc, so the executable or library with the calling instruction then also
  /// contains the string `LSAN_OPTIONS`.
  private var isCallerSanitizer: Bool {
    let maps: ProcessFile = ProcessFile("maps", of: thread.identifier)
    guard let (mapping, _) = maps.mapping(of: thread.registers.instruction),
      mapping.path.hasPrefix("/"),
      let file = Descriptor.open(
        "/proc/\(thread.identifier)/root\(mapping.path)", flags: O_RDONLY | O_NONBLOCK)
    else { return false }
    let name: [UInt8] = Array(Self.variable.utf8) + [0]
    return CodeFile.reading(file) { !$0.occurrences(of: name, in: 0..<$0.bytes.count).isEmpty }
      ?? false
  }

  /// Returns the contents of `/proc/self/environ`, with `detect_leaks=0` added if the reader is a sanitizer and the
  /// user has not set that option.
  func turnedOff(in environment: [UInt8]) -> [UInt8] {
    let entries: [ArraySlice<UInt8>] = environment.split(separator: 0)
    let value = { (name: String) -> ArraySlice<UInt8> in
      entries.first { $0.starts(with: "\(name)=".utf8) }?.dropFirst(name.utf8.count + 1) ?? []
    }
    let options: [ArraySlice<UInt8>] = [Self.variable, "ASAN_OPTIONS"].flatMap { name in
      value(name).split { " ,:\t\n".utf8.contains($0) }
    }
    guard !options.contains(where: { $0.starts(with: "detect_leaks=".utf8) }), isCallerSanitizer
    else {
      return environment
    }
    noteNeglect(of: ProgramStep.leakCheck)
    // Of two entries with one name, it takes the first.
    var entry: [UInt8] = Array("\(Self.variable)=detect_leaks=0:".utf8)
    entry += value(Self.variable)
    return entry + [0] + environment
  }

  /// Fails a `clone` with `CLONE_UNTRACED`, whose child would run outside the simulation.
  func refuseUntracedChild() -> Treatment {
    guard isCallerSanitizer else { return kernel.refuse("CLONE_UNTRACED", with: EPERM) }
    kernel.failure = .checksForLeaks
    return .failure(EPERM)
  }
}
#endif
