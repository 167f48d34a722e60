#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// The folders in `/run` that systemd or an init script would make for the installed packages.
enum RunFolders {
  /// The paths of the folders to create in `/run`, sorted so that each comes before those in it.
  static let all: [String] = {
    let declared: [Substring] =
      lines(inFilesOf: "tmpfiles.d", ending: ".conf").flatMap(folders(ofRule:))
      + lines(inFilesOf: "systemd/system", ending: ".service").flatMap(folders(ofSetting:))
      + lines(inFilesOf: "init.d", ending: "").flatMap(folders(ofCommand:))
    let paths: [String] = declared.map { String($0.trimmingPrefix("/var")) }.filter { path in
      path.hasPrefix("/run/") && !path.contains { "%$*".contains($0) } && !path.contains("..")
        && !ofSystemd.contains(where: path.isPath)
    }
    return Set((paths + ["/run/lock"]).flatMap { FileTree.ancestors(of: $0).dropFirst() + [$0] })
      .sorted()
  }()

  /// The folders of `/run` that are left out, since programs take them for a sign that systemd runs.
  private static let ofSystemd: [String] = ["/run/systemd", "/run/user", "/run/dbus", "/run/log"]

  private static func lines(inFilesOf name: String, ending suffix: String) -> [Substring] {
    let folders: Set<String> = Set(
      ["/etc", "/usr/lib", "/lib"].map { MachineLinks.resolved("\($0)/\(name)") })
    return folders.sorted().flatMap { (folder: String) -> [Substring] in
      FileTree.names(in: folder).filter { $0.hasSuffix(suffix) && !$0.hasPrefix("systemd") }
        .flatMap { FileTree.lines(of: "\(folder)/\($0)") }
    }
  }

  /// The folder that a line of tmpfiles.d(5) creates, such as `d /run/mysqld 0755 mysql root -`.
  private static func folders(ofRule line: Substring) -> [Substring] {
    guard line.hasPrefix("d") || line.hasPrefix("D") else { return [] }
    return Array(line.split(whereSeparator: \.isWhitespace).dropFirst().prefix(1))
  }

  /// The words of an init script's line that may name folders, if it is a command such as `mkdir -p /var/run/slapd`.
  private static func folders(ofCommand line: Substring) -> [Substring] {
    let words: [Substring] = line.split(whereSeparator: \.isWhitespace)
    return words.first == "mkdir" ? words : []
  }

  /// The folders that a line of a systemd unit may create: by `RuntimeDirectory=redis`, or by a command before the
  /// start.
  private static func folders(ofSetting line: Substring) -> [Substring] {
    let key: String = "RuntimeDirectory="
    if line.hasPrefix(key) {
      return line.dropFirst(key.count).split(separator: " ").map {
        "/run/" + $0.prefix { $0 != ":" }
      }
    }
    guard line.hasPrefix("ExecStartPre="), line.contains("mkdir ") || line.contains(" -d ")
    else { return [] }
    return line.split(separator: " ")
  }
}
#endif
