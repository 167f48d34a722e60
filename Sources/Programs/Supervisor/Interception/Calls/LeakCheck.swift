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
  /// The variables of all sanitizers; Go's race detector is ThreadSanitizer with a variable of its own.
  private static let variables: [String] = [
    variable, "ASAN_OPTIONS", "MSAN_OPTIONS", "TSAN_OPTIONS", "UBSAN_OPTIONS", "GORACE",
  ]

  let call: CallContext

  /// Whether the current system call comes from the runtime of a sanitizer that reads a variable.
  ///
  /// A sanitizer makes its calls without libc, so the executable or library with the calling instruction then also
  /// contains the variable's name.
  private func isCallerSanitizer(reading variable: String) -> Bool {
    let maps: ProcessFile = ProcessFile("maps", of: thread.identifier)
    guard let (mapping, _) = maps.mapping(of: thread.registers.instruction),
      mapping.path.hasPrefix("/"),
      let file = Descriptor.open(
        "/proc/\(thread.identifier)/root\(mapping.path)", flags: O_RDONLY | O_NONBLOCK)
    else { return false }
    let name: [UInt8] = Array(variable.utf8) + [0]
    return CodeFile.reading(file) { !$0.occurrences(of: name, in: 0..<$0.bytes.count).isEmpty }
      ?? false
  }

  /// Returns the contents of `/proc/self/environ`, with options added if the reader is a sanitizer.
  ///
  /// They are `detect_leaks=0`, unless the user has set that option, and `log_path=stderr` after any other `log_path`,
  /// since a report in a file would pass unseen.
  func adjusting(_ environment: [UInt8]) -> [UInt8] {
    let entries: [ArraySlice<UInt8>] = environment.split(separator: 0)
    let value = { (name: String) -> ArraySlice<UInt8> in
      entries.first { $0.starts(with: "\(name)=".utf8) }?.dropFirst(name.utf8.count + 1) ?? []
    }
    let sets = { (name: String, option: String) -> Bool in
      value(name).split { " ,:\t\n".utf8.contains($0) }.contains {
        $0.starts(with: "\(option)=".utf8)
      }
    }
    let checksLeaks: Bool =
      ![Self.variable, "ASAN_OPTIONS"].contains { sets($0, "detect_leaks") }
      && isCallerSanitizer(reading: Self.variable)
    let logged: [String] = Self.variables.filter {
      sets($0, "log_path") && isCallerSanitizer(reading: $0)
    }
    if checksLeaks { noteNeglect(of: ProgramStep.leakCheck) }
    var added: [UInt8] = []
    for name in Self.variables {
      let before: String = checksLeaks && name == Self.variable ? "detect_leaks=0:" : ""
      let after: String = logged.contains(name) ? ":log_path=stderr" : ""
      guard !before.isEmpty || !after.isEmpty else { continue }
      added += "\(name)=\(before)".utf8
      added += value(name)
      added += "\(after)\0".utf8
    }
    // Of two entries with one name, it takes the first.
    return added + environment
  }

  /// Fails a `clone` with `CLONE_UNTRACED`, whose child would run outside the simulation.
  func refuseUntracedChild() -> Treatment {
    guard isCallerSanitizer(reading: Self.variable) else {
      return kernel.refuse("CLONE_UNTRACED", with: EPERM)
    }
    kernel.failure = .checksForLeaks
    return .failure(EPERM)
  }
}
#endif
