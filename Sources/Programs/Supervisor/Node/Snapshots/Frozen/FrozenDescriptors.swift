#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// A snapshot's record of a node's open files, and of the descriptors by which its processes and the supervisor hold
/// them.
struct FrozenDescriptors {
  private let view: FileView?
  /// A path for each regular file whose contents the snapshot restores, by inode.
  private let paths: [Inode: String]
  private var files: [FrozenFile] = []
  private var indicesByInode: [Inode: [Int]] = [:]
  private var tables: [FrozenTable] = []
  private var own: [(number: Int32, file: Int)] = []

  init(in view: FileView?, among folders: [FrozenFolder]) {
    (self.view, paths) = (view, Dictionary(folders.flatMap(\.files)) { first, _ in first })
  }

  /// The descriptors that the supervisor's own process has open now, with their inodes.
  static var ownNumbers: [(number: Int32, inode: Inode)] {
    FileTree.names(in: "/proc/self/fd").compactMap { name in
      var status: stat = stat()
      return Int32(name).flatMap { fstat($0, &status) == 0 ? ($0, status.inode) : nil }
    }
  }

  var restoredNumbers: [Int32] { own.map(\.number) }

  var nameless: [Inode] { files.filter(\.isNameless).map(\.inode) }

  mutating func add(_ owner: FrozenProcess, within budget: inout SnapshotBudget)
    throws(SnapshotObstacle)
  {
    var table: FrozenTable = FrozenTable(of: owner)
    for number in FileTree.names(in: "/proc/\(owner.process.identifier)/fd").compactMap({
      Int32($0)
    }) {
      let copy: Descriptor = try SnapshotObstacle.need(
        try? owner.process.copy(of: number), "pidfd_getfd")
      let details: DescriptorDetails = DescriptorDetails(of: number, in: owner.process)
      let known: Int? = fileIndex(of: copy)
      if known == nil {
        let isPlaceholder: Bool = owner.process.files[number] is SocketFile
        let kind: FrozenFile.Kind =
          isPlaceholder ? .shared : try kind(of: copy, details, in: owner, within: &budget)
        add(FrozenFile(copy, as: kind, heldBy: (owner, number)))
      }
      try table.add(Int(number), for: known ?? files.count - 1, with: details)
    }
    tables.append(table)
  }

  /// Adds to the snapshot those of the supervisor's descriptors that refer to the node's files: duplicates, ends of
  /// pipes and files of its disk.
  mutating func add(own numbers: [(number: Int32, inode: Inode)]) {
    for (number, inode) in numbers where indicesByInode[inode] != nil || paths[inode] != nil {
      let copy: Descriptor = Descriptor(owning: fcntl(number, F_DUPFD_CLOEXEC, 0))
      if let known = fileIndex(of: copy) {
        if case .shared = files[known].kind { continue }
        own.append((number, known))
      } else if let kind = rewound(inode) ?? pipe(copy) {
        own.append((number, files.count))
        add(FrozenFile(copy, as: kind, heldBy: nil))
      }
    }
  }

  private mutating func add(_ file: FrozenFile) {
    indicesByInode[file.inode, default: []].append(files.count)
    files.append(file)
  }

  private func fileIndex(of copy: Descriptor) -> Int? {
    indicesByInode[copy.status.inode]?.first { files[$0].copy?.isSameOpenFile(as: copy) == true }
  }

  private func rewound(_ inode: Inode) -> FrozenFile.Kind? {
    paths[inode].map { path in .named { Descriptor.open(path, flags: Linux.pathOnly) } }
  }

  private func pipe(_ copy: Descriptor) -> FrozenFile.Kind? {
    guard copy.path?.hasPrefix("pipe:") == true else { return nil }
    return .pipe(capacity: fcntl(copy.number, FrozenFile.getCapacity), unread: [])
  }

  private func kind(
    of copy: Descriptor, _ details: DescriptorDetails, in owner: FrozenProcess,
    within budget: inout SnapshotBudget
  ) throws(SnapshotObstacle) -> FrozenFile.Kind {
    guard let view else { preconditionFailure("a node with a process has a view") }
    let (status, path): (stat, String) = (copy.status, copy.path ?? "")
    if let count = details.number("eventfd-count:", radix: 16) {
      return .counter(count, isSemaphore: false)
    }
    if path == "anon_inode:[eventpoll]" {
      return .epoll(try FrozenEpoll(details, of: owner.process))
    }
    if path.hasPrefix("socket:") {
      return .socket(try FrozenSocket(copy, of: owner.inject.thread, in: owner.kernel), peer: nil)
    }
    if let pipe = pipe(copy) {
      try SnapshotObstacle.unless(
        copy.flags & Architecture.directFlag == 0, "a pipe is in packet mode")
      return pipe
    }
    if status.st_mode & S_IFMT == S_IFCHR { return .shared }
    if status.isRegular || status.isDirectory, path.hasPrefix("/") {
      if view.open(path)?.status.inode == status.inode { return .named { view.open(path) } }
      if let kind = rewound(status.inode) { return kind }
      if status.isRegular, status.st_nlink == 0 {
        return .nameless(try FrozenContents(of: copy, within: &budget), mode: status.st_mode)
      }
    }
    throw SnapshotObstacle("a process has \(path) open")
  }

  /// Saves the state of all open files and closes them everywhere; the supervisor's descriptor numbers stay reserved.
  mutating func freeze() throws(SnapshotObstacle) {
    for file in files.filter(\.isEpoll) + files.filter({ !$0.isEpoll }) {
      try file.drain(among: files)
    }
    for index in tables.indices { try tables[index].freeze() }
    for file in files { file.close() }
    let filler: Descriptor = try SnapshotObstacle.need(
      Descriptor.open("/", flags: Linux.pathOnly), "open")
    for (number, _) in own { try replace(number, by: filler) }
  }

  /// Opens all files again under their old descriptors, and returns each file's old and new inode.
  func restore() throws(SnapshotObstacle) -> [(Inode, Inode)] {
    var (ends, opened): ([Inode: [Descriptor]], [Descriptor]) = ([:], [])
    for file in files { opened.append(try file.reopen(sharing: &ends, in: view)) }
    // An end that nobody has must be closed before epoll looks at the other.
    ends.removeAll()
    for (number, file) in own { try replace(number, by: opened[file]) }
    for table in tables { try table.restore(from: opened) }
    for (file, new) in zip(files, opened) {
      guard case .epoll(let epoll) = file.kind, let holder = file.holder else { continue }
      try epoll.restore(into: new, numbered: holder.number, by: holder.process.inject)
    }
    return zip(files, opened).map { ($0.inode, $1.status.inode) }
  }

  private func replace(_ number: Int32, by file: Descriptor) throws(SnapshotObstacle) {
    let result: Int = withExtendedLifetime(file) {
      RealCall.duplicate(Int(file.number), Int(number), Int(O_CLOEXEC))
    }
    guard result >= 0 else { throw SnapshotObstacle("dup3", code: Int32(-result)) }
  }
}
#endif
