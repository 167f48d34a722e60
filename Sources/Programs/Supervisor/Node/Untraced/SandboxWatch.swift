#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// Notices when an untraced program runs into the walls of its sandbox, by what the kernel counts.
///
/// The sandbox's network has no route out, and its name server lies outside. So each attempt to reach another machine
/// or to look up its name adds to the namespace's count of packets without a route, whatever the program then says.
struct SandboxWatch {
  /// A file system is short of space once less than one in so many parts is free.
  ///
  /// It is measured only now and then, and a program may clean up as soon as a write has failed.
  private static let partsOfSpace: UInt = 8

  private let counters: (ofIPv4: ProcessFile, ofIPv6: ProcessFile)
  private let folders: [String]

  /// Watches the network of a process, and the file systems with a limit that a node has.
  init(of process: pid_t, on layer: NodeLayer?) {
    counters = (ProcessFile("net/snmp", of: process), ProcessFile("net/snmp6", of: process))
    folders =
      [layer?.files].compactMap(\.self)
      + NodeLayout.temporaryFolders.compactMap { layer?.temporary?.real($0) }
  }

  /// What the program lacks now, or has lacked; nil if nothing.
  var lack: SandboxLack? {
    hasUnroutedPackets ? .network : folders.contains(where: Self.isShortOfSpace) ? .space : nil
  }

  /// The counters of IPv4 are a row of names above a row of values; those of IPv6 have a row each.
  private var hasUnroutedPackets: Bool {
    let (table, list): ([[String]], [[String]]) = (
      Self.rows(of: counters.ofIPv4), Self.rows(of: counters.ofIPv6)
    )
    let counts: [String?] = [
      zip(table.first ?? [], table.dropFirst().first ?? []).first { $0.0 == "OutNoRoutes" }?.1,
      list.first { $0.first == "Ip6OutNoRoutes" }?.last,
    ]
    return counts.contains { $0 != nil && $0 != "0" }
  }

  private static func rows(of file: ProcessFile) -> [[String]] {
    file.lines.map { line in
      line.split { $0 <= UInt8(ascii: " ") }.map { String(decoding: $0, as: UTF8.self) }
    }
  }

  private static func isShortOfSpace(_ folder: String) -> Bool {
    var status: statvfs = statvfs()
    guard statvfs(folder, &status) == 0 else { return false }
    return status.f_bavail < status.f_blocks / partsOfSpace
      || status.f_favail < status.f_files / partsOfSpace
  }
}
#endif
