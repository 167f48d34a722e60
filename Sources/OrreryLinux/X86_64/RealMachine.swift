/// The machine that Orrery runs on, as far as a supervised program can tell it from another.
package struct RealMachine: Equatable, Sendable {
  package static var current: RealMachine { found }

  private static let found: RealMachine = RealMachine(
    kernel: text(of: "sys/kernel/osrelease"), cpuinfo: text(of: "cpuinfo"))

  /// x86-64-v3 and AES, as Linux names them.
  ///
  /// Without AES Go's maps have another order, and without FMA libm rounds differently.
  private static let usualFeatures: [String] = [
    "abm", "aes", "avx", "avx2", "bmi1", "bmi2", "f16c", "fma", "movbe", "pclmulqdq", "popcnt",
    "sse4_1", "sse4_2", "ssse3", "xsave",
  ]
  /// These change the size of a signal's frame, or the code that a JIT compiler generates.
  private static let furtherFeatures: [String] = ["amx_tile", "avx512f"]

  /// As in `uname -m` on Linux.
  package let architecture: String
  /// The release of Linux; empty on other systems.
  package let kernel: String
  /// The model name; empty if Linux does not tell it.
  package let processor: String
  /// The processor's features that can change a run, sorted.
  package let features: [String]

  /// What it lacks of x86-64-v3 with AES.
  package var missingFeatures: [String] { Self.usualFeatures.filter { !features.contains($0) } }

  package init(kernel: String, cpuinfo: String) {
    func words(of key: String) -> [String] {
      let line: Substring = cpuinfo.split(separator: "\n").first { $0.hasPrefix(key) } ?? ""
      return line.drop { $0 != ":" }.dropFirst().split(separator: " ").map(String.init)
    }
    architecture = Self.ownArchitecture
    self.kernel = kernel.filter { !$0.isNewline }
    processor = words(of: "model name").joined(separator: " ")
    let known: [String] = Self.usualFeatures + Self.furtherFeatures
    features = words(of: "flags").filter { known.contains($0) }.sorted()
  }

  private static var ownArchitecture: String {
    #if arch(arm64)
    "aarch64"
    #else
    "x86_64"
    #endif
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
