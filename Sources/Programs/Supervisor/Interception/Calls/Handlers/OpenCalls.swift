#if os(Linux)
import OrreryBase
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Handles `open` and its variants, for named pipes, files below `/proc`, and the disk of a real server.
struct OpenCalls: CallHandler {
  /// The paths of devices that simulated nodes lack, and for which an `open` is reported as an unsimulated feature.
  ///
  /// Programs open these only if they need them.
  private static let absentDevices: [String] = [
    "/dev/fuse", "/dev/net/tun", "/dev/loop-control", "/dev/mapper/control", "/dev/kvm",
  ]

  /// What stories call a file of `O_TMPFILE` in its folder.
  private static let unnamedFile: String = "(unnamed)"

  let call: CallContext

  /// Handles `open` for a Maelstrom node, a program that talks through stdin and stdout and has no simulated disk.
  ///
  /// Only named pipes and `/proc` are treated specially.
  func open(_ text: Pointer<UInt8>, in folder: Int32, flags: Int32) -> Treatment {
    guard let path = thread.string(at: text) else { return .execute }
    guard !path.hasPrefix("/proc/") else { return open(path, belowProcAt: text) }
    // Below `/dev` a path may mean something else to us than to the program; no named pipe lies there.
    guard flags & O_DIRECTORY == 0, !path.hasPrefix("/dev/") || path.hasPrefix("/dev/shm/") else {
      return .execute
    }
    let start: String = path.hasPrefix("/") ? "root" : folder == AT_FDCWD ? "cwd" : "fd/\(folder)"
    let own: String = "/proc/\(thread.identifier)/\(start)/\(path)"
    var status: stat = stat()
    let isPipe: Bool =
      stat(FileName.bytes(of: own), &status) == 0 && status.st_mode & S_IFMT == S_IFIFO
    return isPipe ? open(pipeAt: own, flags: flags) : .execute
  }

  /// Handles `open` for a real server; `flagsIndex` is the index of the flags among the arguments, and nil for `creat`.
  func open(_ path: Location, flags: Int32, at flagsIndex: Int?) -> Treatment {
    guard path.text?.isEmpty == false else { return .execute }
    var isDirectory: Bool = flags & O_DIRECTORY != 0
    let treatment: Treatment = path.decide {
      isDirectory = $0.entry.isFolder
      return ProcCalls(call).open($0, at: path, flags: flags)
    } atTerminal: {
      TerminalCalls(call).open($0, flags: flags)
    } otherwise: {
      let existing: stat? =
        if isDirectory { nil } else if let known = path.lookup { known.status } else {
          path.file?.status
        }
      // These flags leave a pipe as it is.
      let opensNothing: Bool =
        flags & Linux.pathOnly != 0 || flags & (O_CREAT | O_EXCL) == O_CREAT | O_EXCL
      if let existing, existing.st_mode & S_IFMT == S_IFIFO, !opensNothing, let name = path.resolved
      {
        guard !isPipeOfMachine(path) else {
          return kernel.refuse("opening your named pipe \(name)", with: EACCES)
        }
        return open(pipeAt: "/proc/\(thread.identifier)/root\(name)", flags: flags)
      }
      isDirectory = isDirectory || existing?.isDirectory == true
      if existing?.isRegular == true {
        call.host.credentialFiles.note(path, in: call)
        call.host.usedFiles.noteOpening(path, in: call.host.layout)
      }
      return open(existing, at: path, flags: flags, flagsIndex: flagsIndex)
    }
    // These have state of their own, so the table must know them before any `dup` or `fork`.
    let isDirect: Bool = flags & Architecture.directFlag != 0
    guard isDirectory || isDirect || thread.call?.usesVolume == true else { return treatment }
    return treatment.onSuccess {
      (file(Int32($0)) as? DiskFile)?.noteOpening(isDirect: isDirect, in: call)
    }
  }

  private func open(_ existing: stat?, at path: Location, flags: Int32, flagsIndex: Int?)
    -> Treatment
  {
    if existing == nil, let text = path.text, Self.absentDevices.contains(text) {
      return kernel.refuse(text, with: ENOENT)
    }
    let buffered: Int32 = flags & ~Architecture.directFlag
    let arguments: [Int: Int] =
      flagsIndex.map { buffered == flags ? [:] : [$0: Int(buffered)] } ?? [:]
    if flags & (Linux.temporaryFile | Linux.pathOnly) == Linux.temporaryFile {
      return createUnnamed(in: path, flags: flags, arguments: arguments)
    }
    let layer: LayerCalls = LayerCalls(call)
    // With `O_PATH`, Linux ignores the flags that would change anything.
    guard flags & (O_ACCMODE | O_CREAT | O_TRUNC) != 0, flags & Linux.pathOnly == 0 else {
      if let flagsIndex, flags & Linux.pathOnly == 0,
        let copy = call.host.trust?.substitute(for: path)
      {
        return thread.opening(copy, asArgument: flagsIndex - 1)
      }
      if let flagsIndex, flags & (Linux.pathOnly | O_DIRECTORY) == 0,
        let compiled = BytecodeCalls(call).open(path, at: call[flagsIndex - 1], flags: flags)
      {
        return compiled
      }
      return layer.read(path, arguments: arguments)
    }
    return open(existing, forWritingAt: path, flags: flags, arguments: arguments)
  }

  /// Handles an `open` that may create, truncate or write a file; `existing` is the file's status, if it exists.
  ///
  /// `arguments` has replacements for the call's arguments, by index.
  private func open(
    _ existing: stat?, forWritingAt path: Location, flags: Int32, arguments: [Int: Int]
  ) -> Treatment {
    let layer: LayerCalls = LayerCalls(call)
    call.host.localState.note(writingTo: path.resolved)
    let noted: Treatment = .rewrite(arguments: arguments) {
      layer.noting($0, ofOpening: path, flags: flags)
    }
    guard let existing else {
      return flags & (O_CREAT | O_DIRECTORY) == O_CREAT && path.resolved != nil
        ? create(path, by: noted) : noted
    }
    guard existing.isRegular else { return noted }
    if flags & O_ACCMODE != O_RDONLY { layer.adopt(path, isSynced: flags & O_DSYNC != 0) }
    guard flags & O_TRUNC != 0 else { return noted }
    return path.file.flatMap { call.host.journaled($0.status) } == nil
      ? AttributeCalls(call).modifying(path, after: noted)
      : DiskCalls(call).resize(path, to: 0, arguments: arguments)
  }

  /// Handles `O_TMPFILE`, whose file is an orphan of the simulated disk until it gets a name.
  private func createUnnamed(in folder: Location, flags: Int32, arguments: [Int: Int]) -> Treatment
  {
    // With `O_EXCL` it could never get a name, so libc and Python lose nothing by unlinking a named file.
    let lack = { [kernel] () -> Treatment in
      flags & O_EXCL != 0 ? .failure(EOPNOTSUPP) : kernel.refuse("O_TMPFILE", with: EOPNOTSUPP)
    }
    let host: Host = call.host
    let inner: String = (folder.resolved ?? "") + "/" + Self.unnamedFile
    // Both know a file by its path.
    guard host.mount(at: inner) == nil, host.layerDisk == nil || folder.layerPath == nil else {
      return lack()
    }
    let entry: (disk: NodeDisk, name: String)? = host.diskEntry(of: inner)
    guard entry?.disk.hasRoomForName() != false else { return .failure(ENOSPC) }
    return .rewrite(arguments: arguments) { result in
      // An overlay has such files only since Linux 6.10.
      if result == -Int(EOPNOTSUPP) { _ = lack() }
      guard result >= 0, let file = call.location(of: Int32(result)).file else { return result }
      if let (disk, name) = entry { disk.noteUnnamed(file.status, as: name) }
      AttributeCalls(call).noteUnnamed(file)
      return result
    }
  }

  private func create(_ path: Location, by opening: Treatment) -> Treatment {
    guard !NameCalls(call).lacksRoom(for: path) else { return .failure(ENOSPC) }
    let recorded: Treatment = opening.onSuccess { number in
      // The kernel's own name for the file is right even after `chroot`.
      let whole: String = call.location(of: Int32(number)).whole
      if let (disk, name) = call.host.diskEntry(of: whole) { disk.noteMade(name) }
    }
    return AttributeCalls(call).making(path, after: recorded)
  }

  /// Opens a path in the real `/proc`, with its virtual process IDs replaced by real ones for the duration of the call.
  ///
  /// The path is changed in place: a real ID is never longer than a virtual one, and slashes fill the rest.
  private func open(_ path: String, belowProcAt text: Pointer<UInt8>) -> Treatment {
    let parts: [String] = path.split(separator: "/", omittingEmptySubsequences: false).map { part in
      let real: String =
        pid_t(part).map { String(kernel.table.realIdentifier(of: $0)) } ?? String(part)
      return real + String(repeating: "/", count: part.utf8.count - real.utf8.count)
    }
    let real: String = parts.joined(separator: "/")
    guard real != path, thread.write(all: Array(real.utf8), to: text) else { return .execute }
    return .rewrite { result in
      thread.write(all: Array(path.utf8), to: text)
      return result
    }
  }

  /// Whether the named pipe at a path is the real machine's own, so that using it would reach programs outside the
  /// simulation.
  ///
  /// Through an overlay mount, a simulated node gets a separate pipe. Through a read-only bind mount it shares the real
  /// one, since such a mount protects only stored data.
  private func isPipeOfMachine(_ path: Location) -> Bool {
    guard path.file?.isMadeByRun == false, let name = path.resolved,
      !call.host.layout.readOnly.contains(where: name.isPath), let handle = path.handle
    else { return false }
    var status: statvfs = statvfs()
    defer { withExtendedLifetime(handle) {} }
    return fstatvfs(handle.number, &status) != 0 || status.f_flag & UInt(ST_RDONLY) != 0
  }

  /// Handles `open` of a named pipe, which waits until the other end is open too.
  ///
  /// A descriptor of the supervisor stands in for a waiting reader.
  private func open(pipeAt path: String, flags: Int32) -> Treatment {
    let probe = { (mode: Int32) in
      Descriptor(owning: OrreryPlatform.open(path, mode | O_NONBLOCK | O_CLOEXEC))
    }
    let mode: Int32 = flags & O_ACCMODE
    if thread.call?.hasWaited == false { kernel.scheduler.noteChange() }
    guard flags & O_NONBLOCK == 0, mode != O_RDWR else { return .execute }
    let end: Descriptor = thread.call?.standIn ?? probe(mode)
    guard end.number >= 0 || errno == ENXIO else { return .execute }
    var byte: UInt8 = 0
    // An empty pipe without a writer reads as ended.
    let hasPeer: Bool =
      end.number >= 0
      && (mode == O_WRONLY || end.ready(for: POLLIN) != 0 || read(end.number, &byte, 1) < 0)
    guard hasPeer else {
      if mode == O_RDONLY { thread.call?.standIn = end }
      return awaitChange()
    }
    // The writer may have come and gone, so we are one until the program has its descriptor.
    let ends: [Descriptor] = [end, probe(O_WRONLY)]
    kernel.scheduler.noteChange()
    return .rewrite { result in withExtendedLifetime(ends) { result } }
  }
}
#endif
