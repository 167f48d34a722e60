#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Applies layers to a folder, as the OCI image specification says.
///
/// The kernel resolves each entry's folder within the root, and its last name is removed and made anew. So no
/// name and no link in a hostile layer reaches another file. Devices, FIFOs and set-user-ID bits are left out.
struct Unpacker {
  let root: RootFolder
  /// The user and group of each path that is not root's; the real files are all ours.
  private(set) var owners: [String: [UInt32]] = [:]
  private var room: Int = ImageCache.limit
  /// What the present layer has made, with the folders above; its whiteouts hide only earlier layers.
  private var fresh: Set<String> = []

  init(into folder: String) {
    FileTree.makeFolder(folder)
    root = RootFolder(folder)
  }

  /// Applies an archive, which may be compressed if it is a file; returns the digest of the plain one.
  mutating func apply(_ input: Descriptor) throws(ImageError) -> String {
    let tools: [[UInt8]: String] = [[0x1f, 0x8b, 8]: "gzip", [0x28, 0xb5, 0x2f]: "zstd"]
    guard let tool = tools[input.bytes(at: 0, count: 3)] else { return try apply(plain: input) }
    return try MachineTool.reading([tool, "-dc"], from: input) { (plain) throws(ImageError) in
      try apply(plain: plain)
    }
  }

  private mutating func apply(plain input: Descriptor) throws(ImageError) -> String {
    var reader: TarReader = TarReader(input, room: room)
    fresh = []
    while let entry = try reader.next() {
      guard let (folder, name) = try place(of: entry.path) else { continue }
      fresh.formUnion(FileTree.ancestors(of: folder + "/"))
      if name == ".wh..wh..opq" {
        for name in FileTree.names(in: root.path + folder) { hide("\(folder)/\(name)") }
      } else if name.utf8.starts(with: ".wh.".utf8) {
        let hidden: String = String(decoding: name.utf8.dropFirst(4), as: UTF8.self)
        guard !["", ".", ".."].contains(hidden) else { throw Self.escape(by: entry.path) }
        hide("\(folder)/\(hidden)")
      } else {
        try make(entry, at: "\(folder)/\(name)", from: &reader)
      }
      guard fresh.count <= ImageCache.limit / 4_096 else { throw ImageCache.excess }
    }
    room = min(reader.room, room - fresh.count * 4_096)
    return reader.digest.hex
  }

  private static func escape(by path: [UInt8]) -> ImageError {
    ImageError("the entry \(FileName.text(of: path.prefix(200))) leads out of its archive")
  }

  /// Makes the folder of an entry, and returns it without links; nil for the root itself.
  private func place(of path: [UInt8]) throws(ImageError) -> (folder: String, name: String)? {
    var names: [String] = path.split(separator: 47).map(FileName.text).filter { $0 != "." }
    guard !names.contains("..") else { throw Self.escape(by: path) }
    guard let last = names.popLast() else { return nil }
    if let folder = root.existing(names.joined(separator: "/")) { return (folder, last) }
    var folder: String = ""
    for name in names {
      FileTree.makeFolder("\(root.path)\(folder)/\(name)")
      guard let inner = root.existing("\(folder)/\(name)") else { throw Self.escape(by: path) }
      folder = inner
    }
    return (folder, last)
  }

  private func hide(_ path: String) {
    guard fresh.contains(path) else { return FileTree.remove(root.path + path) }
    guard FileTree.status(of: root.path + path)?.isDirectory == true else { return }
    for name in FileTree.names(in: root.path + path) { hide("\(path)/\(name)") }
  }

  private mutating func make(
    _ entry: TarReader.Entry, at path: String, from reader: inout TarReader
  )
    throws(ImageError)
  {
    let real: [CChar] = FileName.bytes(of: root.path + path)
    let old: stat? = FileTree.status(of: root.path + path)
    let stays: Bool = entry.kind == "5" && old?.isDirectory == true
    if old != nil, !stays { FileTree.remove(root.path + path) }
    let isMade: Bool
    switch entry.kind {
    case "5": isMade = (stays || mkdir(real, 0o700) == 0) && chmod(real, entry.mode | 0o700) == 0
    case "2": isMade = symlink(entry.link.map(CChar.init(truncatingIfNeeded:)) + [0], real) == 0
    case "1":
      guard let (folder, name) = try place(of: entry.link) else {
        throw Self.escape(by: entry.link)
      }
      let original: [CChar] = FileName.bytes(of: "\(root.path)\(folder)/\(name)")
      isMade = linkat(AT_FDCWD, original, AT_FDCWD, real, 0) == 0
    case "3", "4", "6": return
    default: isMade = try write(entry, to: root.path + path, from: &reader)
    }
    guard isMade else { throw ImageError(failureTo: "unpack \(path.prefix(200))") }
    let time: timespec = timespec(tv_sec: entry.modified, tv_nsec: 0)
    utimensat(AT_FDCWD, real, [time, time], AT_SYMLINK_NOFOLLOW)
    owners[path] = entry.owner == [0, 0] ? nil : entry.owner
    fresh.insert(path)
  }

  private func write(_ entry: TarReader.Entry, to real: String, from reader: inout TarReader)
    throws(ImageError) -> Bool
  {
    guard let file = Descriptor.open(real, flags: O_WRONLY | O_CREAT | O_EXCL) else { return false }
    for offset in stride(from: 0, to: entry.size, by: TarReader.chunk) {
      let bytes: [UInt8] = try reader.contents(min(TarReader.chunk, entry.size - offset))
      guard file.put(bytes, at: offset) else { throw ImageError("the disk of the cache is full") }
    }
    return fchmod(file.number, entry.mode | 0o400) == 0
  }
}
#endif
