#if os(Linux)
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// Generates the folder `/proc/PID/net`, with the tables of the node's sockets.
struct NetworkFiles {
  let tree: ProcTree

  var entries: ProcEntry.Listing {
    let simulated: ProcEntry.Listing = NetworkStack.procFiles.filter { $0 != "unix" }.map { name in
      (name, .text(tree.host.stack.procFile(name) ?? ""))
    }
    return simulated + [("unix", .text(unixSockets))]
  }

  /// The text of `/proc/net/unix`, which lists the real Unix sockets in the order of the processes and descriptors that
  /// hold them.
  private var unixSockets: String {
    var rows: [ino_t: [Substring]] = [:]
    for line in ProcessFile("net/unix", of: tree.reader.identifier).lines {
      let fields: [Substring] = String(decoding: line, as: UTF8.self).split(
        separator: " ", maxSplits: 7)
      if fields.count > 6, let inode = ino_t(fields[6]) { rows[inode] = fields }
    }
    var text: String = "Num       RefCount Protocol Flags    Type St Inode Path\n"
    for process in tree.processes {
      let files = DescriptorFiles(of: process, in: tree)
      for number in files.numbers where files.socket(number) == nil {
        guard let status = files.status(of: number), status.st_mode & S_IFMT == S_IFSOCK,
          let fields = rows.removeValue(forKey: status.st_ino)
        else { continue }
        let inode: Substring = "\(tree.kernel.files.number(of: status.inode))"
        let shown: [Substring] = Array(fields[2...5]) + [inode] + Array(fields[7...])
        text += "0000000000000000: 00000002 \(shown.joined(separator: " "))\n"
      }
    }
    return text
  }
}
#endif
