#if os(Linux)
import Determinism
import OrreryCapture
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Handles the calls on files of an NFS mount as nfs(5) describes: each is answered from the cache, or waits for the
/// server.
struct NFSCalls: ServerCallHandler {
  typealias Target = VolumeCalls.Target

  private static let lookups: [String] = [
    "stat", "lstat", "newfstatat", "access", "faccessat", "faccessat2",
  ]
  /// The calls that only read an open file, and so can be answered from the client's cache.
  private static let readers: [String] = [
    "read", "readv", "pread64", "preadv", "preadv2", "fstat", "newfstatat",
  ]
  private static let localCalls: [String] = ["dup", "dup2", "dup3", "fcntl", "ioctl"]

  let call: CallContext

  func decide(_ targets: [Target], by handler: () -> Treatment) -> Treatment {
    let target: Target = targets[targets.count - 1]
    guard let client = target.mount.client else { preconditionFailure("it comes by NFS") }
    guard let open = target.open else { return decide(names: targets, of: client, by: handler) }
    if let treatment = NFSLockCalls(call).decide(open, on: target.mount) { return treatment }
    if call.name == "close" { return close(open, on: target.mount, by: handler) }
    guard !Self.localCalls.contains(call.name) else { return handler() }
    let isReader: Bool = Self.readers.contains(call.name)
    let isBuffered: Bool =
      isReader || call.name.contains("write") && open.copy.flags & O_DSYNC == 0
    if !isBuffered || open.isDirect || !client.server.copies.isCached(open.data, on: host.nodeIndex)
    {
      if let wait = awaitServer(of: client) { return wait }
      guard open.data.hasName || open.data.user == host.nodeIndex else { return .failure(ESTALE) }
      revalidate(open.data, through: client)
    }
    guard !isReader else { return handler() }
    thread.call?.staleEnd =
      client.server.copies.serverVersion(of: open.data, for: host.nodeIndex)?.size
    take(targets, withFolders: false)
    return handler()
  }

  /// Blocks the call until the NFS server has answered, ignoring signals as a hard mount does; nil once it has.
  func awaitServer(of client: NFSClient) -> Treatment? {
    guard client.server.node != host.nodeIndex else {
      client.server.locks.renew(ofNode: host.nodeIndex, at: clock.now.raw)
      return nil
    }
    let request: NFSRequest = thread.call?.request ?? client.ask(call.name, at: 0)
    thread.call?.request = request
    return request.isAnswered ? nil : .hold(.change)
  }

  func revalidate(_ file: DataFile, through client: NFSClient) {
    client.server.copies.revalidate(
      file, on: host.nodeIndex, until: client.expiry(after: clock.now.raw))
  }

  /// Prepares NFS files for a change by this node: it writes back other nodes' changes, and brings this node's cache up
  /// to date.
  ///
  /// `withFolders` also flushes the files, and drops the cached look-ups in their folders.
  private func take(_ targets: [Target], withFolders: Bool) {
    for target in targets {
      guard let client = target.mount.client else { continue }
      client.forget(target.name, withFolder: withFolders)
      target.mount.volume.noteAccess(to: target.file, by: host.nodeIndex)
      guard let file = target.file else { continue }
      if withFolders { target.mount.volume.disk.flush(file) }
      if client.server.copies.version(of: file, on: host.nodeIndex) != nil {
        revalidate(file, through: client)
      }
    }
  }

  private func decide(names targets: [Target], of client: NFSClient, by handler: () -> Treatment)
    -> Treatment
  {
    let target: Target = targets[call.name == "lstat" ? 0 : targets.count - 1]
    let flags: Int32? = argument(.openFlags).map { call[$0] }
    let isLookup: Bool = Self.lookups.contains(call.name)
    let isPlain: Bool = targets.count == 1 && (isLookup || flags.map { $0 & O_CREAT == 0 } == true)
    let buffer: Pointer<stat>? = argument(.status).map { call[$0] }
    if isPlain, thread.call?.request == nil,
      let known = client.lookup(of: target.name, at: clock.now.raw)
    {
      if let file = target.file, known.status?.st_size != file.size {
        host.capture?.note(
          known.status == nil ? .staleName : .staleFile, of: target.name, on: host.nodeIndex)
      }
      guard let status = known.status else { return .failure(ENOENT) }
      if isLookup { return buffer.map { answer(0, writing: status, to: $0) } ?? .answer(0) }
    }
    if let wait = awaitServer(of: client) { return wait }
    if isPlain, target.file == nil { client.remember(target.name, as: nil, at: clock.now.raw) }
    if isLookup {
      return handler().onSuccess { _ in
        guard isPlain, let status = buffer.flatMap({ thread.read($0) }) else { return }
        client.remember(target.name, as: status, at: clock.now.raw)
      }
    }
    if let flags, let file = target.file, flags & O_TRUNC == 0 {
      client.forget(target.name, withFolder: false)
      revalidate(file, through: client)
    } else if !isPlain || target.file != nil {
      take(targets, withFolders: !["getdents64", "fstat", "chdir"].contains(call.name))
    }
    return handler()
  }

  private func argument(_ format: ArgumentFormat) -> Int? {
    thread.call?.row.arguments.firstIndex(of: format)
  }

  /// Handles `close` on NFS, which flushes the file's writes to the server and reports their error.
  private func close(_ open: DiskFile, on mount: VolumeMount, by handler: () -> Treatment)
    -> Treatment
  {
    guard let client = mount.client else { return handler() }
    var error: Int32 = 0
    if open.data.isDirty, open.data.user == host.nodeIndex, open.copy.flags & O_ACCMODE != O_RDONLY
    {
      if let wait = awaitServer(of: client) { return wait }
      error = open.disk.beginSync(of: .contents([(open.data, UndoLog.everything)], withInode: true))
        .finish()
    }
    NFSLockCalls(call).releaseAll(of: open, on: client.server)
    let treatment: Treatment = handler()
    guard error != 0 else { return treatment }
    return .rewrite { [error] in $0 < 0 ? $0 : -Int(error) }
  }
}
#endif
