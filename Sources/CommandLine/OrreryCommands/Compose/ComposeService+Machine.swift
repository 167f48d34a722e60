import Text

/// A service's limits, and how its container is made.
extension ComposeService {
  /// In MiB, for a service without a limit.
  ///
  /// Runtimes size their heaps by it, so it cannot be huge.
  static let usualMemory: Int = 8_192
  /// The hard limit under systemd; a run takes less if its own is lower.
  private static let mostDescriptors: Int = 524_288

  mutating func convertMachine() {
    let limits: JSON5Value? = resolved[["deploy", "resources", "limits"]]
    let bytes: Double? = [limits?[["memory"]], resolved[["mem_limit"]]].lazy
      .compactMap { $0?.scalar.flatMap(Self.bytes) }.first
    set("memory_mib", bytes.map { Self.whole($0 / 1_048_576, atMost: 1_048_576) })
    let quota: Double? = number(resolved[["cpu_quota"]]).map {
      $0 / (number(resolved[["cpu_period"]]) ?? 100_000)
    }
    let shares: [Double?] = [
      number(limits?[["cpus"]]) ?? number(resolved[["cpus"]]), quota,
      number(resolved[["cpu_count"]]), resolved[["cpuset"]]?.scalar.flatMap(Self.count),
    ]
    set("processors", shares.compactMap(\.self).min().map { Self.whole($0, atMost: 64) })
    // A node has one limit, and many runtimes raise the soft one to the hard one.
    let files: JSON5Value? = resolved[["ulimits", "nofile"]]
    if let most = (files?[["hard"]] ?? files?[["soft"]] ?? files)?.scalar.flatMap({ Int($0) }) {
      set(
        "descriptors",
        .integer(most < 0 ? Self.mostDescriptors : min(max(most, 16), Self.mostDescriptors)))
    }
    if resolved[["init"]]?.scalar == "true" { set("init", .flag(true)) }
    // A terminal never ends either.
    if ["stdin_open", "tty"].contains(where: { resolved[[$0]]?.scalar == "true" }) {
      set("stdin_open", .flag(true))
    }
  }

  /// Zero and less mean that there is no limit.
  private func number(_ value: JSON5Value?) -> Double? {
    value?.scalar.flatMap { Double($0) }.flatMap { $0 > 0 ? $0 : nil }
  }

  private static func whole(_ number: Double, atMost most: Double) -> JSON5Value {
    .integer(max(1, Int(min(number, most).rounded(.up))))
  }

  /// A size such as `512m` or `1.5GB`, whose units are powers of 1,024.
  private static func bytes(_ text: String) -> Double? {
    guard let match = text.lowercased().wholeMatch(of: /([0-9.]+) ?([kmgt]?)i?b?/),
      let number = Double(match.1), number > 0
    else { return nil }
    let power: Int = ["", "k", "m", "g", "t"].firstIndex(of: match.2) ?? 0
    return number * Double(1 << (10 * power))
  }

  /// The processors in a list such as `0-2,5`.
  private static func count(in list: String) -> Double? {
    let sizes: [Double] = list.split(separator: ",").map { range in
      let ends: [UInt16] = range.split(separator: "-").compactMap { UInt16($0) }
      return Double(ends.last ?? 0) - Double(ends.first ?? 0) + 1
    }
    return sizes.isEmpty ? nil : max(1, sizes.reduce(0, +))
  }
}
