#if os(Linux) && arch(x86_64)
import CSupervisor
import OrreryPlatform

/// The root directory that the nodes of one run see, each in namespaces of its own.
///
/// The machine's software is there, read-only. Its network, its temporary files and its `/proc` are not, and
/// a node's paths and user are the same wherever and as whomever Orrery runs.
final class Sandbox {
  /// A mount below the root; the kinds are those of `orrery_mount`.
  private typealias Mount = (source: String, target: String, kind: orrery_mount_kind)

  private static let replaced: [String] = [
    "proc", "sys", "dev", "tmp", "run", "node", "scenario", "orrery", "lost+found",
  ]
  private static let devices: [String] = ["null", "zero", "full", "random", "urandom"]
  private static let links: [(String, String)] =
    [("dev/fd", "fd"), ("dev/stdin", "fd/0"), ("dev/stdout", "fd/1"), ("dev/stderr", "fd/2")]
    + ["exe", "cwd", "fd", "maps", "cmdline", "environ"].map { ("proc/self/\($0)", $0) }
  private static let madeUp: [(String, String)] = [
    ("proc/meminfo", "MemTotal: 8388608 kB\nMemFree: 4194304 kB\nMemAvailable: 4194304 kB"),
    ("proc/cpuinfo", "processor\t: 0\nmodel name\t: virtual\ncpu cores\t: 1\n"),
    ("proc/stat", "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\nbtime 1767224600"),
    ("proc/loadavg", "0.00 0.00 0.00 1/1 1"), ("proc/uptime", "1000.00 1000.00"),
    ("proc/sys/net/core/somaxconn", "4096"), ("proc/sys/vm/overcommit_memory", "1"),
    ("sys/devices/system/cpu/online", "0"), ("sys/devices/system/cpu/possible", "0"),
  ]

  let directories: WorkingDirectories
  private let root: String
  private var shared: [Mount] = []
  private let names: [String]
  private let birth: timespec

  /// Prepares the root for nodes with some names, which see a folder as `/scenario`.
  init(nodes names: [String], folder: String) throws(ProgramFailure) {
    // Each unsynced file costs us a descriptor.
    var limit = rlimit()
    getrlimit(Int32(RLIMIT_NOFILE.rawValue), &limit)
    limit.rlim_cur = limit.rlim_max
    setrlimit(Int32(RLIMIT_NOFILE.rawValue), &limit)
    directories = try WorkingDirectories()
    (root, self.names) = (directories.directory(of: "root"), names)
    var status = stat()
    stat(root, &status)
    birth = status.st_ctim
    for path in ["node", "scenario", "tmp", "run", "dev/shm", "orrery/proc", "orrery/out"] {
      makeDirectories(to: path + "/")
    }
    for (path, text) in Self.madeUp + Self.devices.map({ ("dev/\($0)", "") }) {
      makeDirectories(to: path)
      FileTree.write(text + "\n", to: "\(root)/\(path)")
    }
    makeDirectories(to: "proc/self/")
    for (path, target) in Self.links { symlink("/orrery/proc/self/\(target)", "\(root)/\(path)") }
    mirrorSoftware()
    shared += Self.devices.map { ("/dev/\($0)", "/dev/\($0)", orrery_read_only) }
    shared += [
      ("/proc", "/orrery/proc", orrery_read_only), (folder, NodePaths.scenario, orrery_read_only),
    ]
    shared += ["/tmp", "/run", "/dev/shm"].map { ("tmpfs", $0, orrery_temporary) }
  }

  private func makeDirectories(to path: String) {
    for end in path.indices where path[end] == "/" { mkdir("\(root)/\(path[..<end])", 0o755) }
  }

  private func mirrorSoftware() {
    let entries: [String] = (try? FileManager.default.contentsOfDirectory(atPath: "/")) ?? []
    for name in entries.sorted() where !Self.replaced.contains(name) {
      var status = stat()
      if let target = FileTree.link(at: "/\(name)") {
        symlink(target, "\(root)/\(name)")
      } else if stat("/\(name)", &status) == 0, status.isDirectory {
        mkdir("\(root)/\(name)", 0o755)
        shared.append(("/\(name)", "/\(name)", orrery_read_only))
      }
    }
  }

  /// Whether a file was made in this run.
  func hasMade(_ status: stat) -> Bool {
    (status.st_ctim.tv_sec, status.st_ctim.tv_nsec) >= (birth.tv_sec, birth.tv_nsec)
  }

  /// Writes the files of `/etc` that differ for a node; returns their names.
  private func writeSettings(of host: Host) -> [String] {
    let hosts: [String] = names.enumerated().map {
      "\(Endpoint.text(of: Endpoint.address(ofNode: $0))) \($1)"
    }
    let users: [(name: String, number: uid_t)] =
      [("root", 0)] + (host.user == 0 ? [] : [(host.userName, host.user)])
    let files: [(name: String, lines: [String])] = [
      ("hosts", ["127.0.0.1 localhost"] + hosts), ("hostname", [host.name]), ("resolv.conf", []),
      ("nsswitch.conf", ["passwd: files", "group: files", "hosts: files", "services: files"]),
      ("passwd", users.map { "\($0):x:\($1):\($1)::\(NodePaths.directory):/bin/sh" }),
      ("group", users.map { "\($0):x:\($1):" }),
    ]
    return files.filter { name, lines in
      var status = stat()
      return lstat("/etc/\(name)", &status) == 0 && status.isRegular
        && FileTree.write(lines.map { $0 + "\n" }.joined(), to: "\(host.annex)/\(name)")
    }.map(\.name)
  }

  /// The entries of the machine's `/tmp` that some texts name, such as a virtual environment on `PATH`.
  private static func temporaryFolders(namedIn texts: [String]) -> [String] {
    let named: [String] = texts.flatMap { $0.split { ":= ".contains($0) } }
      .filter { $0.hasPrefix("/tmp/") }.map { "/tmp/" + $0.dropFirst(5).prefix { $0 != "/" } }
    return Set(named).sorted().filter { path in
      var status = stat()
      return path != "/tmp/" && stat(path, &status) == 0 && status.isDirectory
    }
  }

  /// Lets some work see how a node's next program is confined; `texts` are its words and environment.
  func confining<Result>(
    _ host: Host, texts: [String], work: (UnsafePointer<orrery_sandbox>) -> Result
  ) -> Result {
    var mounts: [Mount] = shared
    mounts += writeSettings(of: host).map {
      ("\(host.annex)/\($0)", "/etc/\($0)", orrery_read_only)
    }
    mounts += Self.temporaryFolders(namedIn: texts).map { ($0, $0, orrery_read_only) }
    mounts += [(host.disk.root, NodePaths.directory, orrery_writable)]
    mounts += [("\(host.annex)/out", "/orrery/out", orrery_writable)]
    var strings: [UnsafeMutablePointer<CChar>] = []
    defer { for text in strings { free(text) } }
    let keep = { (text: String) -> UnsafePointer<CChar> in
      strings.append(strdup(text))
      return UnsafePointer(strings[strings.count - 1])
    }
    let plain: [orrery_mount] = mounts.map {
      orrery_mount(source: keep($0.source), target: keep(root + $0.target), kind: $0.kind)
    }
    return plain.withUnsafeBufferPointer { plain in
      let sandbox = orrery_sandbox(
        root: keep(root), host_name: keep(host.name), user_map: keep("\(host.user) \(geteuid()) 1"),
        group_map: keep("\(host.user) \(getegid()) 1"), mounts: plain.baseAddress,
        mount_count: Int32(plain.count))
      return withUnsafePointer(to: sandbox, work)
    }
  }
}
#endif
