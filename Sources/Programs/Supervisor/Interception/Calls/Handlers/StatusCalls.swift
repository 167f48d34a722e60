#if os(Linux)
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Handles a real server's calls for the status of files and of the kernel, hiding all that differs between machines.
struct StatusCalls: ServerCallHandler {
  private static let blockSize: Int = 4_096
  private static let nfsMagic: Int = 0x6969
  /// The flag `AT_EMPTY_PATH`, with which a call without a path describes its descriptor.
  static let emptyPath: Int32 = 0x1000

  let call: CallContext

  /// Handles `stat` and its variants, replacing the real inode number, owner and times by virtual ones.
  func describe(_ path: Location, into status: Pointer<stat>, flags: Int32 = 0) -> Treatment {
    let give = { (facts: stat) -> Treatment in
      status.isNull ? .failure(EFAULT) : answer(0, writing: facts, to: status)
    }
    if case .outside(let socket?) = path.walk?.end {
      return give(ProcCalls(call).status(ofSocket: socket))
    }
    if let copy = host.trust?.substitute(for: path),
      let file = Location(copy, follows: true, in: call).file
    {
      return give(disguised(file.status, at: file.location))
    }
    return path.decide {
      give(ProcCalls(call).status(of: $0))
    } atTerminal: {
      give(TerminalCalls(call).status(of: $0))
    } otherwise: {
      describeAtOnce(path, into: status, flags: flags)
        ?? Treatment.execute.onSuccess { _ in
          if let real = thread.read(status) { thread.write(disguised(real, at: path), to: status) }
          WrittenFileCalls(call).noteLook(at: path)
        }
    }
  }

  /// Answers a `stat` from the supervisor's own, which spares the stop at the call's end; nil if the two could differ.
  private func describeAtOnce(_ path: Location, into status: Pointer<stat>, flags: Int32)
    -> Treatment?
  {
    guard flags & ~(AT_SYMLINK_NOFOLLOW | Self.emptyPath) == 0, thread.call?.usesVolume != true
    else { return nil }
    if let lookup = path.lookup, lookup.status == nil { return .failure(ENOENT) }
    let real: stat? =
      path.isDescriptor && flags & Self.emptyPath != 0 ? path.file?.status : path.lookup?.status
    guard let real, thread.write(disguised(real, at: path), to: status) else { return nil }
    WrittenFileCalls(call).noteLook(at: path)
    return .answer(0)
  }

  private func disguised(_ real: stat, at path: Location) -> stat {
    var (status, file) = (real, host.file(real))
    let journaled: (disk: NodeDisk, file: DataFile)? = host.journaled(real)
    let mount: VolumeMount? = journaled.flatMap { host.mount(of: $0.disk) }
    let calls = AttributeCalls(call)
    var target: Location.File = Location.File(status: real, location: path)
    if file == nil { target.settleOrigin() }
    let attributes: FileAttributes = calls.attributes(of: target)
    let owner: FileAttributes.Owner = calls.owner(of: target, known: attributes.owner)
    status.st_atim = FileAttributes.parts(of: attributes.accessed)
    status.st_mtim = FileAttributes.parts(of: attributes.modified)
    status.st_ctim = FileAttributes.parts(of: attributes.changed)
    (status.st_dev, status.st_ino) = (
      file == nil ? 1 : mount?.volume.device ?? 2,
      ino_t(file?.number ?? kernel.files.number(of: real.inode))
    )
    (status.st_uid, status.st_gid) = (owner.user, owner.group)
    if real.isDirectory { status.st_size = Self.blockSize }
    // A file that has lost a name may be linked aside.
    let aside: nlink_t = nlink_t(journaled?.file.linksAside ?? 0)
    let links: nlink_t = real.st_nlink - min(aside, real.st_nlink)
    status.st_nlink = real.isDirectory ? 1 : file == nil ? min(links, 1) : links
    if let file, let old = mount?.volume.server?.copies.version(of: file, on: host.nodeIndex) {
      (status.st_size, status.st_mtim) = (
        old.size, FileAttributes.parts(of: clock.epoch + old.modified)
      )
      status.st_ctim = status.st_mtim
    }
    let taken: Int = (real.isRegular ? file?.blocks.bytes : nil) ?? status.st_size
    (status.st_blksize, status.st_blocks) = (blksize_t(Self.blockSize), (taken + 511) / 512)
    return status
  }

  /// The result of `statfs` for a path: ext4 with the size of the node's disk, or NFS for a shared volume that is
  /// served by NFS.
  private func fileSystem(of path: Location) -> FileSystemStatus {
    let volume: SharedVolume? = path.resolved.flatMap(host.mount(at:))?.mount.volume
    let all: Int = host.disk.capacity / Self.blockSize
    let free: Int = (volume?.disk ?? host.disk).room / Self.blockSize
    return FileSystemStatus(
      type: volume?.server == nil ? FileSystemStatus.ext4 : Self.nfsMagic,
      blockSize: Self.blockSize, blocks: all, freeBlocks: free,
      availableBlocks: free, files: 1 << 20, freeFiles: 1 << 19, fragmentSize: Self.blockSize)
  }

  func describeFileSystem(of path: Location, into status: Pointer<FileSystemStatus>) -> Treatment {
    path.decide {
      answer(0, writing: ProcCalls.fileSystem(of: $0), to: status)
    } otherwise: {
      Treatment.execute.onSuccess { _ in thread.write(fileSystem(of: path), to: status) }
    }
  }

  func list(_ number: Int32, into buffer: Pointer<UInt8>, room: Int32) -> Treatment {
    (file(number) as? DirectoryFile)?.list(
      call.location(of: number), into: buffer, room: Int(room), in: call) ?? .execute
  }

  func describeKernel(into names: Pointer<KernelNames>) -> Treatment {
    let facts = KernelNames(
      system: .init("Linux"), host: .init(host.hostname), release: .init("6.1.0"),
      version: .init("#1 SMP"), machine: .init(Architecture.name), domain: .init("(none)"))
    return answer(0, writing: facts, to: names)
  }
}

#endif
