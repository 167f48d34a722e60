import OrreryPlatform

/// The machine that Orrery runs on, as far as a supervised program can tell it from another.
package struct RealMachine: Equatable, Sendable {
  package static var current: RealMachine { found }

  private static let found: RealMachine = RealMachine(
    kernel: text(of: "sys/kernel/osrelease"), cpuinfo: text(of: "cpuinfo"))

  /// What the virtual processor needs of the real one.
  ///
  /// Without AES Go's maps have another order, and without FMA libm rounds differently. The further features change
  /// the size of a signal's frame, or the code that a JIT compiler generates.
  private struct Level {
    let architecture: String
    let name: String
    /// The key of the line in `/proc/cpuinfo` that lists the processor's features.
    let key: String
    let usual: String
    let further: String
  }

  #if arch(arm64)
  private static let level: Level = Level(
    architecture: "aarch64", name: "Armv8.2 with AES", key: "Features",
    usual: "aes asimddp asimdhp asimdrdm atomics crc32 dcpop fphp lrcpc pmull sha1 sha2",
    further: "sme sve")
  #else
  private static let level: Level = Level(
    architecture: "x86_64", name: "x86-64-v3 with AES", key: "flags",
    usual: "abm aes avx avx2 bmi1 bmi2 f16c fma movbe pclmulqdq popcnt sse4_1 sse4_2 ssse3 xsave",
    further: "amx_tile avx512f")
  #endif

  /// The name of the features that the virtual processor has.
  package static var usualLevel: String { level.name }

  /// The processor's architecture, as `uname -m` names it on Linux.
  package let architecture: String
  /// The release of Linux; empty on other systems.
  package let kernel: String
  /// The model name; empty if Linux does not tell it.
  package let processor: String
  /// The processor's features that can change a run, sorted.
  package let features: [String]

  /// The features of the `usualLevel` that this machine's processor lacks.
  package var missingFeatures: [String] {
    Self.level.usual.split(separator: " ").map(String.init).filter { !features.contains($0) }
  }

  /// Whether the counter of time can be trapped in code that a program generates; on arm64 that came with Linux 6.12.
  package var trapsCounter: Bool {
    let version: [Int] = kernel.split { !$0.isNumber }.prefix(2).compactMap { Int($0) }
    return architecture != "aarch64" || !version.lexicographicallyPrecedes([6, 12])
  }

  /// Whether the JVM that the `java` at a path starts may see the real processor; true also if that JVM cannot be
  /// found.
  package static func isVisible(toJava path: String) -> Bool {
    #if os(Linux)
    guard let program = realpath(path, nil) else { return true }
    defer { free(program) }
    let home: [Substring] = String(cString: program).split(separator: "/").dropLast(2)
    return !(["lib"] + Architecture.oldJavaFolders).contains { folder in
      let library: String = "/\(home.joined(separator: "/"))/\(folder)/server/libjvm.so"
      return Descriptor.open(library, flags: O_RDONLY)
        .flatMap { CodeFile.reading($0, work: Architecture.hidesProcessor(fromJVM:)) } ?? false
    }
    #else
    return true
    #endif
  }

  package init(kernel: String, cpuinfo: String) {
    func words(of key: String) -> [String] {
      let line: Substring = cpuinfo.split(separator: "\n").first { $0.hasPrefix(key) } ?? ""
      return line.drop { $0 != ":" }.dropFirst().split(separator: " ").map(String.init)
    }
    architecture = Self.level.architecture
    self.kernel = kernel.filter { !$0.isNewline }
    processor = words(of: "model name").joined(separator: " ")
    let known: [Substring] = "\(Self.level.usual) \(Self.level.further)".split(separator: " ")
    features = words(of: Self.level.key).filter { known.contains($0[...]) }.sorted()
  }

  /// The first page of a file in `/proc`, which for `cpuinfo` covers the first processor.
  private static func text(of name: String) -> String {
    #if os(Linux)
    ProcessFile(ofMachine: name).text
    #else
    ""
    #endif
  }
}
