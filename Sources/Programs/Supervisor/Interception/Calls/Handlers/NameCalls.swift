#if os(Linux)
import OrreryBase
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Handles the calls that create, remove and rename files, and journals them on the simulated disk for a power loss to
/// undo.
struct NameCalls: ServerCallHandler {
  let call: CallContext

  /// Handles a call that creates a directory, a symbolic link or a named pipe.
  func make(_ path: Location) -> Treatment {
    change(path, failingInProc: EEXIST) { AttributeCalls(call).making(path, after: add(path)) }
  }

  /// Handles `bind` of a real Unix socket, which creates a file if its address has a path.
  func bind(to address: Pointer<UInt8>, length: Int32) -> Treatment {
    kernel.scheduler.noteChange()
    guard (3...128).contains(length), let bytes = thread.read(Int(length), at: address),
      bytes[0] == AF_UNIX, bytes[2] != 0
    else { return .execute }
    host.localState.hasFiles = true
    let path: Location = Location(
      FileName.text(of: bytes[2...].prefix { $0 != 0 }), follows: false, in: call)
    VolumeCalls(call).noteChannel(at: path)
    return make(path)
  }

  func makeLink(_ path: Location, to target: Pointer<UInt8>) -> Treatment {
    if thread.string(at: target)?.isPath(within: "/sys") == true {
      kernel.procMount.hasLinksToSys = true
    }
    return make(path)
  }

  func link(_ source: Location, as path: Location) -> Treatment {
    change(source, failingInProc: EXDEV) {
      host.credentialFiles.note(source, in: call)
      host.usedFiles.note(source, named: path)
      // Linux lets a file of `O_TMPFILE` get its first name only once, and so in only one branch.
      if let file = source.file, kernel.namelessAtSnapshot.contains(file.status.inode) {
        host.branch?.giveUp(because: "a run names a file that had no name at the snapshot")
      }
      return change(path, failingInProc: EEXIST) {
        let added: Treatment = add(path, forUnnamedFile: source.file?.status.st_nlink == 0)
        return AttributeCalls(call).naming(source, in: [path], after: added).onSuccess { _ in
          WrittenFileCalls(call).noteLink(source, as: path)
        }
      }
    }
  }

  func remove(_ path: Location) -> Treatment {
    defer { kernel.view.folders.forget(path) }
    return change(path, failingInProc: EACCES) {
      BytecodeCalls(call).clearIfOnlyHidden(path)
      let removal: Treatment =
        path.diskEntry.map { .recording($0.disk.beginRemoval(of: $0.name)) }
        ?? LayerCalls(call).change(path)
      return AttributeCalls(call).naming(path, in: [path], after: removal).onSuccess { _ in
        WrittenFileCalls(call).noteRemoval(of: path)
      }
    }
  }

  func rename(_ source: Location, to target: Location, flags: Int32 = 0) -> Treatment {
    guard [0, Linux.noReplace, Linux.exchange].contains(flags) else { return .failure(EINVAL) }
    defer { [source, target].forEach(kernel.view.folders.forget) }
    return change(source, failingInProc: EACCES) {
      host.credentialFiles.note(source, in: call)
      host.usedFiles.note(source, named: target)
      return change(target, failingInProc: EXDEV) {
        let move: Treatment = move(source, to: target, exchanges: flags == Linux.exchange)
        return AttributeCalls(call).naming(source, in: [source, target], after: move)
      }
    }
  }

  /// Whether creating a path fails with `ENOSPC` on a full disk; false if it would fail for another reason first.
  func lacksRoom(for path: Location) -> Bool {
    guard host.disks.contains(where: \.isFull), let (disk, _) = path.diskEntry else { return false }
    return path.file == nil && path.folder != nil && !disk.hasRoomForName()
  }

  /// Handles a call that creates or removes a directory entry: it fails with the errno `code` in `/proc` and `/sys`,
  /// and the closure `real` decides it elsewhere.
  ///
  /// Of those failures, only an attempt to create a cgroup is reported to the user as an unsimulated feature.
  private func change(_ path: Location, failingInProc code: Int32, otherwise real: () -> Treatment)
    -> Treatment
  {
    if case .missing(let missing) = path.walk?.end {
      guard code == EEXIST, missing.isPath(within: "/sys/fs/cgroup") else {
        return .failure(ENOENT)
      }
      return deny("writing to /sys/fs/cgroup", needing: .administer, with: ENOENT)
    }
    return path.decide(inProc: { _ in .failure(code) }, otherwise: real)
  }

  private func add(_ path: Location, forUnnamedFile isFirstName: Bool = false) -> Treatment {
    guard let (disk, name) = path.diskEntry else { return LayerCalls(call).change(path) }
    guard !lacksRoom(for: path) else { return .failure(ENOSPC) }
    return Treatment.execute.onSuccess { _ in
      isFirstName ? disk.noteNamed(name) : disk.noteMade(name)
    }
  }

  private func move(_ source: Location, to target: Location, exchanges: Bool) -> Treatment {
    let paths: [String] = [source, target].compactMap(\.layerPath)
    let treatment: Treatment =
      journaledMove(source, to: target, exchanges: exchanges)
      ?? LayerCalls(call).change(source, target)
    return treatment.onSuccess { _ in
      for path in paths { kernel.files.forgetFolders(within: path) }
      WrittenFileCalls(call).noteRename(of: source, to: target, exchanges: exchanges)
    }
  }

  /// Lets the real kernel execute a rename, and journals it on the simulated disk; nil unless both paths are on one
  /// such disk.
  ///
  /// Within a container's writable overlay, of which only the data files are journaled, it is enough that one path is
  /// such a file.
  private func journaledMove(_ source: Location, to target: Location, exchanges: Bool) -> Treatment?
  {
    let (from, to) = (source.diskEntry, target.diskEntry)
    guard let disk = from?.disk ?? to?.disk, to?.disk ?? disk === disk else { return nil }
    let isLayer: Bool = disk === host.layerDisk?.disk
    guard let old = isLayer ? source.layerPath : from?.name,
      let new = isLayer ? target.layerPath : to?.name
    else { return nil }
    guard exchanges, !old.utf8.elementsEqual(new.utf8) else {
      return .recording(disk.beginRename(of: old, to: new))
    }
    return Treatment.execute.onSuccess { _ in disk.noteExchanged(old, with: new) }
  }
}
#endif
