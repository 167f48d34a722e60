#if os(Linux)
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// The calls that make, remove and rename files; on a node's disk, its journal of names must see them.
struct NameCalls: ServerCallHandler {
  let call: CallContext

  /// A directory, a symbolic link or a named pipe.
  func make(_ path: Location) -> Treatment {
    change(path, failingInProc: EEXIST) { AttributeCalls(call).making(path, after: add(path)) }
  }

  /// `bind` of a real socket, which makes a file if its address has a path.
  func bind(to address: Pointer<UInt8>, length: Int32) -> Treatment {
    kernel.scheduler.noteChange()
    guard (3...128).contains(length), let bytes = thread.read(Int(length), at: address),
      bytes[0] == AF_UNIX, bytes[2] != 0
    else { return .execute }
    host.localState.hasFiles = true
    return make(
      Location(FileName.text(of: bytes[2...].prefix { $0 != 0 }), follows: false, in: call))
  }

  func link(_ source: Location, as path: Location) -> Treatment {
    change(source, failingInProc: EXDEV) {
      change(path, failingInProc: EEXIST) {
        AttributeCalls(call).naming(source, in: [path], after: add(path))
      }
    }
  }

  func remove(_ path: Location) -> Treatment {
    change(path, failingInProc: EACCES) {
      BytecodeCalls(call).clearIfOnlyHidden(path)
      let removal: Treatment =
        path.diskName.map { .recording(host.disk.beginRemoval(of: $0)) }
        ?? LayerCalls(call).change(path)
      return AttributeCalls(call).naming(path, in: [path], after: removal)
    }
  }

  func rename(_ source: Location, to target: Location, flags: Int32 = 0) -> Treatment {
    guard [0, Linux.noReplace, Linux.exchange].contains(flags) else { return .failure(EINVAL) }
    return change(source, failingInProc: EACCES) {
      change(target, failingInProc: EXDEV) {
        let move: Treatment = move(source, to: target, exchanges: flags == Linux.exchange)
        return AttributeCalls(call).naming(source, in: [source, target], after: move)
      }
    }
  }

  /// Whether a new name fails for want of room; one that fails for another reason does not.
  func lacksRoom(for path: Location) -> Bool {
    host.disk.isFull && path.diskName != nil && path.file == nil && path.folder != nil
      && !host.disk.hasRoomForName()
  }

  /// No name can be made or removed in `/proc` and `/sys`, so a missing one is no refusal, but for a new cgroup.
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

  private func add(_ path: Location) -> Treatment {
    guard let name = path.diskName else { return LayerCalls(call).change(path) }
    guard !lacksRoom(for: path) else { return .failure(ENOSPC) }
    return Treatment.execute.onSuccess { _ in host.disk.noteMade(name) }
  }

  private func move(_ source: Location, to target: Location, exchanges: Bool) -> Treatment {
    guard let old = source.diskName, let new = target.diskName else {
      let paths: [String] = [source, target].compactMap(\.layerPath)
      return LayerCalls(call).change(source, target).onSuccess { _ in
        for path in paths { kernel.files.forgetFolders(within: path) }
      }
    }
    guard exchanges, !old.utf8.elementsEqual(new.utf8) else {
      return .recording(host.disk.beginRename(of: old, to: new))
    }
    return Treatment.execute.onSuccess { _ in host.disk.noteExchanged(old, with: new) }
  }
}
#endif
