#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// What a real server learns about files and its machine: nothing that differs from one machine to the next.
extension SupervisedProgram {
  private static var blockSize: Int { 4_096 }

  /// Programs do without `statx`, which older kernels lack.
  func describeFile(_ call: HostCall, for thread: TracedThread, on host: Host) -> Treatment {
    guard call != .statx else { return .failure(ENOSYS) }
    let (arguments, view) = (thread.registers, view)
    let address: Int = arguments[call == .fstatat ? 2 : 1]
    return .rewrite { [unowned thread] result in
      guard result == 0, let real = thread.read(1, of: stat.self, at: address)?.first else {
        return result
      }
      let path = { () -> String in
        let text: String =
          call == .fstat ? "" : thread.string(at: arguments[call == .fstatat ? 1 : 0]) ?? ""
        let hasFolder: Bool = call == .fstat || call == .fstatat
        return view.whole(text, in: hasFolder ? arguments.integer(0) : AT_FDCWD, for: thread)
      }
      thread.write([Self.disguised(real, on: host, in: view, path: path)], at: address)
      return result
    }
  }

  /// Installed files keep their time of change: Python and Java compare it with that in their caches.
  private static func disguised(_ real: stat, on host: Host, in view: FileView, path: () -> String)
    -> stat
  {
    var (status, file) = (real, host.disk[real])
    let isOfRun: Bool = file != nil || host.sandbox.hasMade(real)
    var changed: timespec = real.st_mtim
    if isOfRun || !real.isRegular || path().hasPrefix(NodePaths.scenario + "/") {
      let time: Int64 = VirtualClock.epoch + (file?.modified ?? 0)
      changed = timespec(tv_sec: Int(time / 1_000_000_000), tv_nsec: Int(time % 1_000_000_000))
    }
    (status.st_atim, status.st_mtim, status.st_ctim) = (changed, changed, changed)
    (status.st_dev, status.st_ino) = (
      file == nil ? 1 : 2, ino_t(file?.number ?? view.number(of: real.inode))
    )
    (status.st_uid, status.st_gid) = isOfRun ? (host.user, host.user) : (0, 0)
    if real.isDirectory { status.st_size = blockSize }
    // A file that has lost a name may be linked aside.
    let aside: UInt = file.map { UInt(host.disk.linksAside(of: $0)) } ?? 0
    status.st_nlink =
      real.isDirectory
      ? 1 : file == nil ? min(real.st_nlink, 1) : real.st_nlink - min(aside, real.st_nlink)
    (status.st_blksize, status.st_blocks) = (blockSize, (status.st_size + 511) / 512)
    return status
  }

  /// `utimensat` on a file of the node sets the time that `stat` shows.
  func setTimes(for thread: TracedThread, on host: Host) -> Treatment {
    let (arguments, (now, omitted)) = (thread.registers, (Int64(1) << 30 - 1, Int64(1) << 30 - 2))
    let target: Descriptor? =
      arguments[1] == 0
      ? try? thread.process.copy(of: arguments.integer(0))
      : view.path(at: 1, besideFolder: true, for: thread).flatMap { view.open($0) }
    let times: [Int64] = thread.read(4, of: Int64.self, at: arguments[2]) ?? [0, 0, 0, now]
    guard let file = target.flatMap({ host.disk[$0.status] }), times[3] != omitted else {
      return .execute
    }
    let given: Int64 = min(max(0, times[2]), 1 << 32) * 1_000_000_000 + min(max(0, times[3]), now)
    file.modified = times[3] == now ? host.disk.time.wall : given - VirtualClock.epoch
    return .execute
  }

  /// Every file system looks like the node's: ext4, with the size of its limit.
  func describeFileSystem(for thread: TracedThread, on host: Host) -> Treatment {
    let address: Int = thread.registers[1]
    let all: Int = host.disk.capacity / Self.blockSize
    let free: Int = host.disk.isFull ? 0 : max(0, all - host.disk.used / Self.blockSize)
    let facts: [Int] = [0xef53, Self.blockSize, all, free, free, 1 << 20, 1 << 19, 0, 255]
    return .rewrite { [unowned thread] result in
      if result == 0 { thread.write(facts + [Self.blockSize, 0x20], at: address) }
      return result
    }
  }

  /// Gives the entries of a directory in the order of their names; all are read at the first call.
  func listDirectory(for thread: TracedThread) -> Treatment {
    let (arguments, process) = (thread.registers, thread.process)
    let number: Int32 = arguments.integer(0)
    guard let copy = try? process.copy(of: number), copy.status.isDirectory else { return .execute }
    let isRewound: Bool = lseek(copy.number, 0, SEEK_CUR) == 0
    var records: ArraySlice<[UInt8]> =
      (isRewound ? nil : process.files.listings[number]) ?? self.records(of: copy)[...]
    var bytes: [UInt8] = []
    while let next = records.first, bytes.count + next.count <= Int(arguments.integer(2)) {
      bytes += records.removeFirst()
    }
    process.files.listings[number] = records
    guard !bytes.isEmpty || records.isEmpty else { return .failure(EINVAL) }
    return answer(bytes.count, writing: bytes, at: arguments[1], in: thread)
  }

  /// Each `linux_dirent64`, sorted, with the inode number that `stat` shows and its place as its offset.
  private func records(of directory: Descriptor) -> [[UInt8]] {
    var (found, buffer): ([[UInt8]], [UInt8]) = ([], Array(repeating: 0, count: 32_768))
    while true {
      let count: Int = buffer.withUnsafeMutableBytes {
        Kernel.listDirectory(Int(directory.number), Int(bitPattern: $0.baseAddress), $0.count)
      }
      guard count > 0 else { break }
      var start: Int = 0
      while start < count {
        let length: Int = Int(buffer[start + 16]) | Int(buffer[start + 17]) << 8
        let text: ArraySlice<UInt8> = buffer[(start + 19)...].prefix { $0 != 0 }
        let padding = [UInt8](repeating: 0, count: length - 19 - text.count)
        found.append(Array(buffer[(start + 16)..<text.endIndex]) + padding)
        start += length
      }
    }
    let status: stat = directory.status
    let parent: Int = host?.disk[status]?.number ?? view.number(of: status.inode)
    return found.sorted { $0.dropFirst(3).lexicographicallyPrecedes($1.dropFirst(3)) }.enumerated()
      .map { place, record in
        let name: [UInt8] = record.dropFirst(3).prefix { $0 != 0 }
        // Zero would mark the entry as deleted.
        let number: Int = number(of: name, in: directory, numbered: parent) ?? 1
        return [number, place + 1].withUnsafeBytes { Array($0) } + record
      }
  }

  private func number(of name: [UInt8], in directory: Descriptor, numbered parent: Int) -> Int? {
    var status = stat()
    let path: [CChar] = name.map(CChar.init(bitPattern:)) + [0]
    guard fstatat(directory.number, path, &status, AT_SYMLINK_NOFOLLOW) == 0 else { return nil }
    return host?.disk[status]?.number ?? view.number(of: status.inode, named: name, in: parent)
  }

  /// The made-up `/proc/self` has links to the real one, but reading a link follows only one.
  func readLink(_ call: HostCall, for thread: TracedThread) -> Treatment {
    let (arguments, place) = (thread.registers, call == .readlink ? 0 : 1)
    guard let path = thread.string(at: arguments[place]),
      ["/proc/self/exe", "/proc/self/cwd"].contains(path),
      let target = FileTree.link(at: "/proc/\(thread.identifier)/\(path.suffix(3))")
    else { return .execute }
    let bytes = Array(target.utf8.prefix(max(0, Int(arguments.integer(place + 2)))))
    return answer(bytes.count, writing: bytes, at: arguments[place + 1], in: thread)
  }

  func describeKernel(for thread: TracedThread, on host: Host) -> Treatment {
    let bytes: [UInt8] = ["Linux", host.name, "6.1.0", "#1 SMP", "x86_64", "(none)"].flatMap {
      Array($0.utf8) + repeatElement(0, count: 65 - $0.utf8.count)
    }
    return answer(0, writing: bytes, at: thread.registers[0], in: thread)
  }
}
#endif
