#if os(Linux)
import OrreryBase
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Maintains the virtual owners and times of a real server's files: the calls that set them, and the effects of other
/// calls.
struct AttributeCalls: ServerCallHandler {
  /// The folders in which installed packages keep files that belong to a service account instead of root.
  private static let ownedFolders: [String] = ["/var/", "/etc/", "/srv/", "/opt/"]

  let call: CallContext

  /// The time to stamp on a file now; as on Linux, it is coarser than the clock that programs read.
  private var now: RawInstant { kernel.clock.epoch + host.disk.time.wall }

  private var ownIdentity: FileAttributes.Owner {
    let own: Credentials = UserCalls(call).credentials
    return FileAttributes.Owner(user: own.users.files, group: own.groups.files)
  }

  /// The virtual owner and times of a file.
  ///
  /// Installed files keep their real modification time, since Python and Java compare it with that in their caches.
  func attributes(of target: Location.File) -> FileAttributes {
    let real: stat = target.status
    guard let file = host.file(real) else {
      if let known = record(of: target).attributes { return known }
      let isInstalled: Bool =
        real.isRegular && !target.isMadeByRun
        && ![target.location.whole, target.location.resolved ?? ""].contains {
          $0.isPath(within: NodePaths.scenario)
        }
      let installed: RawInstant = FileAttributes.time(
        seconds: Int64(real.st_mtim.tv_sec), nanoseconds: Int64(real.st_mtim.tv_nsec))
      return FileAttributes(time: isInstalled ? installed : kernel.clock.epoch)
    }
    // The disk notes writes by itself.
    let modified: RawInstant = kernel.clock.epoch + file.modified
    var known: FileAttributes = file.attributes ?? FileAttributes(time: modified)
    if known.modified != modified { known.changed = max(known.changed, modified) }
    known.modified = modified
    return known
  }

  /// Returns the owner that `stat` shows for a file; `known` is the simulated owner that is recorded for it, if any.
  ///
  /// Without one, the owner from its package or image applies. Otherwise the file belongs to the caller if it is on the
  /// simulated disk, in the workspace or was created during the run, and else to root.
  func owner(of target: Location.File, known: FileAttributes.Owner?) -> FileAttributes.Owner {
    if let owner = known ?? packagedOwner(of: target) { return owner }
    // Git refuses a repository that belongs to another user.
    let isOwn: Bool =
      host.file(target.status) != nil || target.isMadeByRun
      || target.location.resolved.map(host.layout.isInWorkspace) == true
    return isOwn ? ownIdentity : FileAttributes.Owner(user: 0, group: 0)
  }

  /// Returns the owner that a file has in the container image or in a package installed on this machine; nil if neither
  /// applies.
  ///
  /// Servers' start scripts check that owner.
  private func packagedOwner(of target: Location.File) -> FileAttributes.Owner? {
    if let container = host.container { return target.location.resolved.flatMap(container.owner) }
    var status = stat()
    guard host.user == 0, case let path = target.location.whole,
      Self.ownedFolders.contains(where: { path.hasPrefix($0) }),
      lstat(FileName.bytes(of: path), &status) == 0, status.st_uid < 1_000, status.st_gid < 1_000
    else { return nil }
    return FileAttributes.Owner(user: status.st_uid, group: status.st_gid)
  }

  private func record(of target: Location.File) -> FileTable.Record {
    kernel.files.recognize(target.status, inLayerAt: target.location.layerPath)
    if target.status.isDirectory { kernel.files.number(of: target.status.inode) }
    return kernel.files.record(of: target.status.inode)
  }

  private func store(_ attributes: FileAttributes, for target: Location.File) {
    guard let file = host.file(target.status) else {
      return record(of: target).attributes = attributes
    }
    (file.attributes, file.modified) = (attributes, attributes.modified - kernel.clock.epoch)
  }

  /// Applies a change to a file's virtual attributes, and sets its ctime to now.
  private func change(_ target: Location.File?, by work: (inout FileAttributes) -> Void = { _ in })
  {
    guard let target else { return }
    var new: FileAttributes = attributes(of: target)
    new.changed = now
    work(&new)
    store(new, for: target)
  }

  /// Sets a file's virtual mtime and ctime to now, after a change of its contents.
  private func modify(_ target: Location.File?) { change(target) { $0.modified = now } }
}

/// The calls that set a file's mode, owner or times; the real kernel executes each first, and so supplies its errors.
extension AttributeCalls {
  private func decide(_ path: Location, changing part: String, as real: Treatment) -> Treatment {
    path.decide(
      inProc: { _ in .failure(EPERM) }, atTerminal: { _ in .answer(0) },
      otherwise: { journaling(part, of: path) { real } })
  }

  /// Returns the decision on a call that `treat` makes, and journals the call's change of a file attribute so that a
  /// simulated power loss can undo it.
  ///
  /// `part` names the attribute, such as "mode". Only files on the simulated disk are journaled.
  private func journaling(_ part: String, of path: Location, by treat: () -> Treatment) -> Treatment
  {
    guard let status = path.file?.status else { return treat() }
    defer { if status.isDirectory { kernel.view.folders.forget(path) } }
    guard let (disk, file) = host.journaled(status) else { return treat() }
    let change: DiskChange = disk.beginChange(
      of: part, in: file, withMode: Int(status.st_mode))
    return treat().onSuccess(change.finish)
  }

  /// Returns the decision that `treat` makes on a call which changes a file attribute, extended to journal the change
  /// and set the ctime.
  ///
  /// `part` names the attribute, such as "mode". The journal lets a simulated power loss undo the change.
  func changing(_ part: String, of path: Location, by treat: () -> Treatment) -> Treatment {
    journaling(part, of: path, by: treat).onSuccess { _ in change(path.file) }
  }

  /// Handles `chown` and its variants, which change only the virtual owner.
  func setOwner(of path: Location, user: CallContext.Slot, group: CallContext.Slot) -> Treatment {
    let real: Treatment = .rewrite(arguments: [user.index: -1, group.index: -1]) { result in
      guard result == 0, let target = path.file else { return result }
      guard user.value != -1 || group.value != -1 else {
        change(target)
        return 0
      }
      let old: FileAttributes.Owner = owner(of: target, known: attributes(of: target).owner)
      let new = FileAttributes.Owner(
        user: UserCalls.given(UInt32(bitPattern: user.value)) ?? old.user,
        group: UserCalls.given(UInt32(bitPattern: group.value)) ?? old.group)
      guard UserCalls(call).credentials.mayChange(old, to: new) else { return -Int(EPERM) }
      change(target) { $0.owner = new }
      return 0
    }
    return decide(path, changing: "owner", as: real)
  }

  /// Handles `chmod` and its variants, which the real kernel executes.
  func setMode(of path: Location) -> Treatment {
    decide(path, changing: "mode", as: Treatment.execute.onSuccess { _ in change(path.file) })
  }

  /// Handles `utimensat`, and with microseconds `utimes` and `futimesat`.
  func setTimes<Format: TimeFormat>(of path: Location, to given: Pointer<Format>) -> Treatment {
    let times: [RawInstant?]? = (given.isNull ? nil : thread.read(2, at: given))?.map { time in
      guard time.fraction != FileTimes.omitted else { return nil }
      guard time.fraction != FileTimes.now else { return now }
      return FileAttributes.time(seconds: time.seconds, nanoseconds: time.fraction &* Format.unit)
    }
    let both: [RawInstant?] = times ?? [now, now]
    return setTimes(of: path, access: both[0], modification: both[1])
  }

  /// Handles `utime`, whose times are whole seconds.
  func setTimes(of path: Location, toSeconds given: Pointer<Int64>) -> Treatment {
    let times: [RawInstant]? = (given.isNull ? nil : thread.read(2, at: given))?.map {
      FileAttributes.time(seconds: $0, nanoseconds: 0)
    }
    return setTimes(of: path, access: times?[0] ?? now, modification: times?[1] ?? now)
  }

  private func setTimes(of path: Location, access: RawInstant?, modification: RawInstant?)
    -> Treatment
  {
    guard access != nil || modification != nil else { return .execute }
    let real: Treatment = Treatment.execute.onSuccess { _ in
      change(path.file) {
        $0.accessed = access ?? $0.accessed
        $0.modified = modification ?? $0.modified
      }
    }
    return decide(path, changing: "times", as: real)
  }
}

/// The side effects of calls such as `write` and `rename` on files' simulated owners and times, which apply if the call
/// succeeds.
extension AttributeCalls {
  func noteWrite(through number: Int32) {
    guard let copy = try? process.copy(of: number), case let status = copy.status, status.isRegular,
      copy.flags & O_ACCMODE != O_RDONLY
    else { return }
    noteWrite(to: status, at: call.location(of: number))
  }

  func noteWrite(to status: stat, at path: Location) {
    modify(Location.File(status: status, location: path))
  }

  func modifying(_ path: Location, after treatment: Treatment) -> Treatment {
    treatment.onSuccess { _ in modify(path.file) }
  }

  func making(_ path: Location, after treatment: Treatment) -> Treatment {
    treatment.onSuccess { _ in noteMade(path.file, in: path.folder) }
  }

  /// Gives a file of `O_TMPFILE` its owner and times; its folder does not change.
  func noteUnnamed(_ file: Location.File) {
    store(FileAttributes(owner: ownIdentity, time: now), for: file)
  }

  /// Extends the treatment of a link, unlink or rename so that it updates the times of the file and of the folders
  /// involved.
  func naming(_ path: Location, in folders: [Location], after treatment: Treatment) -> Treatment {
    let file: Location.File? = path.file
    let parents: [Location.File] = folders.compactMap(\.folder)
    // The disk forgets a file with its last name, and another may then get its inode.
    let known: DataFile? = file.flatMap { host.file($0.status) }
    return treatment.onSuccess { _ in
      if let file, known?.hasName != false { change(file) }
      for parent in parents { modify(parent) }
    }
  }

  private func noteMade(_ file: Location.File?, in parent: Location.File?) {
    guard let file else { return }
    var maker: FileAttributes.Owner = ownIdentity
    if let parent, parent.status.st_mode & S_ISGID != 0 {
      maker.group = owner(of: parent, known: attributes(of: parent).owner).group
    }
    store(FileAttributes(owner: maker, time: now), for: file)
    modify(parent)
  }
}
#endif
