#if os(Linux)
import Determinism
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Generates the folders `/proc/PID/fd` and `/proc/PID/fdinfo` of a process.
struct DescriptorFiles {
  private let process: TracedProcess
  private let tree: ProcTree

  init(of process: TracedProcess, in tree: ProcTree) {
    (self.process, self.tree) = (process, tree)
  }

  var numbers: [Int32] {
    let names: [String]? = try? FileManager.default.contentsOfDirectory(
      atPath: "/proc/\(process.identifier)/fd")
    return (names ?? []).compactMap { Int32($0) }.sorted()
  }

  /// The size of the process's descriptor table, as `FDSize` in `/proc/PID/status` shows it.
  var tableSize: Int { max(64, 1 << (Int32.bitWidth - (numbers.last ?? 0).leadingZeroBitCount)) }

  var links: ProcEntry {
    folder { number in
      .magicLink(
        real: path(of: number), text: { target(of: number) }, socket: socket(number)?.inodeNumber)
    }
  }

  var details: ProcEntry { folder { .text(describe($0)) } }

  /// The real `stat` of the file behind one of the process's descriptors; nil if that is not open.
  func status(of number: Int32) -> stat? {
    var status = stat()
    return stat("/proc/" + path(of: number), &status) == 0 ? status : nil
  }

  func socket(_ number: Int32) -> SocketFile? { process.files[number] as? SocketFile }

  private func path(of number: Int32) -> String { "\(process.identifier)/fd/\(number)" }

  private func folder(of entry: @escaping (Int32) -> ProcEntry) -> ProcEntry {
    .folder(list: { numbers.map { ("\($0)", entry($0)) } }) { name in
      Int32(name).flatMap { String($0) == name && status(of: $0) != nil ? entry($0) : nil }
    }
  }

  private func inode(of number: Int32) -> Int {
    if let socket = socket(number) { return socket.inodeNumber }
    if let path = tree.kernel.procMount.path(behind: FileTree.link(at: "/proc/" + path(of: number)))
    {
      return ProcWalk.ResolvedEntry(path: path, entry: .text("")).inode
    }
    return status(of: number).map {
      tree.host.file($0)?.number ?? tree.kernel.files.number(of: $0.inode)
    } ?? 0
  }

  private func target(of number: Int32) -> String {
    let real: String = FileTree.link(at: "/proc/" + path(of: number)) ?? ""
    if let text = process.files[number]?.linkText ?? tree.kernel.procMount.path(behind: real) {
      return text
    }
    // The name of a pipe, a socket or a namespace has its inode.
    guard !real.hasPrefix("/"), !real.hasPrefix("anon_inode:") else { return real }
    return "\(real.prefix { $0 != ":" }):[\(inode(of: number))]"
  }

  /// The text of a descriptor's `fdinfo`, with only the lines that every kind of file has.
  private func describe(_ number: Int32) -> String {
    let real: [[UInt8]] = ProcessFile("fdinfo/\(number)", of: process.identifier).lines
    return real.prefix(2).map { String(decoding: $0, as: UTF8.self) + "\n" }.joined()
      + "mnt_id:\t1\nino:\t\(inode(of: number))\n"
  }
}
#endif
