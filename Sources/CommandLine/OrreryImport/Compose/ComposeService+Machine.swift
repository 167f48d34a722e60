import Text

/// Converts a Compose service's limits on memory, processors and open files, and its `init`, `stdin_open` and `tty`,
/// into options in Orrery's scenario file.
extension ComposeService {
  /// The number of bytes in a MiB.
  private static let bytesPerMebibyte: Double = 1_048_576
  /// The most memory that Orrery can give a simulated machine, in MiB (1 TiB); a higher Compose limit is lowered to
  /// this.
  private static let mostMebibytes: Double = 1_048_576
  /// The most processors that Orrery can give a simulated machine; a higher Compose limit is lowered to this.
  private static let mostProcessors: Double = 64
  /// The lowest limit on open files that a simulated machine can have; a lower `ulimits.nofile` in the Compose file is
  /// raised to this.
  private static let fewestDescriptors: Int = 16
  /// Docker's default for `cpu_period`, of which `cpu_quota` is a share.
  private static let defaultPeriodMicroseconds: Double = 100_000

  /// The memory in MiB of the simulated machine for a Compose service that sets no memory limit.
  ///
  /// Runtimes size their heaps by the machine's memory, so this cannot be huge.
  static let usualMemory: Int = 8_192
  /// The cap on a Compose service's `ulimits.nofile`, which is systemd's hard limit; a simulated machine gets less if
  /// the Orrery process's own limit is lower.
  private static let mostDescriptors: Int = 524_288

  mutating func convertMachine() {
    let limits: JSON5Value? = resolved[["deploy", "resources", "limits"]]
    let bytes: Double? = [limits?[["memory"]], resolved[["mem_limit"]]].lazy
      .compactMap { $0?.scalar.flatMap(Self.bytes) }.first
    set(
      "memory_mib", bytes.map { Self.whole($0 / Self.bytesPerMebibyte, atMost: Self.mostMebibytes) }
    )
    let quota: Double? = number(resolved[["cpu_quota"]]).map {
      $0 / (number(resolved[["cpu_period"]]) ?? Self.defaultPeriodMicroseconds)
    }
    let shares: [Double?] = [
      number(limits?[["cpus"]]) ?? number(resolved[["cpus"]]), quota,
      number(resolved[["cpu_count"]]), resolved[["cpuset"]]?.scalar.flatMap(Self.count),
    ]
    set(
      "processors",
      shares.compactMap(\.self).min().map { Self.whole($0, atMost: Self.mostProcessors) })
    // A node has one limit, and many runtimes raise the soft one to the hard one.
    let files: JSON5Value? = resolved[["ulimits", "nofile"]]
    if let most = (files?[["hard"]] ?? files?[["soft"]] ?? files)?.scalar.flatMap({ Int($0) }) {
      set(
        "descriptors",
        .integer(
          most < 0
            ? Self.mostDescriptors : min(max(most, Self.fewestDescriptors), Self.mostDescriptors)))
    }
    if resolved[["init"]]?.scalar == "true" { set("init", .flag(true)) }
    // A terminal never ends either.
    if ["stdin_open", "tty"].contains(where: { resolved[[$0]]?.scalar == "true" }) {
      set("stdin_open", .flag(true))
    }
  }

  /// Parses a Compose limit such as `cpus: 1.5`; returns nil if it is unset, or zero or less, which mean that there is
  /// no limit.
  private func number(_ value: JSON5Value?) -> Double? {
    value?.scalar.flatMap { Double($0) }.flatMap { $0 > 0 ? $0 : nil }
  }

  /// Rounds a number up to an integer from 1 to `most`.
  private static func whole(_ number: Double, atMost most: Double) -> JSON5Value {
    .integer(max(1, Int(min(number, most).rounded(.up))))
  }

  /// Parses a size such as `512m` or `1.5GB` into bytes; the units are powers of 1,024.
  private static func bytes(_ text: String) -> Double? {
    guard let match = text.lowercased().wholeMatch(of: /([0-9.]+) ?([kmgt]?)i?b?/),
      let number = Double(match.1), number > 0
    else { return nil }
    let power: Int = ["", "k", "m", "g", "t"].firstIndex(of: match.2) ?? 0
    return number * Double(1 << (10 * power))
  }

  /// Counts the processors in a list such as `0-2,5`.
  private static func count(in list: String) -> Double? {
    let sizes: [Double] = list.split(separator: ",").map { range in
      let ends: [UInt16] = range.split(separator: "-").compactMap { UInt16($0) }
      return Double(ends.last ?? 0) - Double(ends.first ?? 0) + 1
    }
    return sizes.isEmpty ? nil : max(1, sizes.reduce(0, +))
  }
}
