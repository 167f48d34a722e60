#if os(Linux)
import OrreryBase
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// A path or descriptor in the arguments of a real server's system call, which is read and resolved only once for that
/// call.
final class Location {
  /// A real file, and the location by which it was found.
  struct File {
    let status: stat
    let location: Location
    /// What `isMadeByRun` has found, if `settleOrigin` was called.
    private var origin: Bool?

    init(status: stat, location: Location) {
      self.status = status
      self.location = location
    }

    /// Whether Orrery or a program has created or changed the file in this run.
    ///
    /// A system service's folder that Orrery presents as owned by the node's user (see `OwnerMark`) counts as made by
    /// the run.
    var isMadeByRun: Bool {
      if let origin { return origin }
      if !status.isRegular, let mark = OwnerMark(of: status) { return mark == .node }
      return status.st_nlink == 0 || location.isOfRun(status)
    }

    /// Has `isMadeByRun`, which takes system calls, keep its present answer.
    mutating func settleOrigin() { origin = isMadeByRun }
  }

  /// The path as the program gave it; nil if its memory cannot be read, and empty if the call names only a descriptor.
  let text: String?
  /// The descriptor, in the calling program, of the directory in which a relative path begins, or of the file itself if
  /// the path is empty.
  let descriptor: Int32
  /// Whether a symbolic link at the end of the path is followed.
  let follows: Bool
  private let call: CallContext

  init(_ text: String?, from descriptor: Int32 = AT_FDCWD, follows: Bool, in call: CallContext) {
    self.text = text
    self.descriptor = descriptor
    self.follows = follows
    self.call = call
    if let text {
      call.kernel.host?.inputs?.note(text, from: descriptor, follows: follows, in: call)
      call.kernel.host?.sightings?.note(self, in: call)
    }
  }

  var isDescriptor: Bool { text == "" && descriptor != AT_FDCWD }

  /// The absolute path, with its symbolic links not yet resolved.
  private(set) lazy var whole: String = call.kernel.view.whole(
    text ?? "", in: descriptor, for: call.thread)

  /// What an absolute path named when that was first asked; nil if `KnownFolders` cannot tell.
  private(set) lazy var lookup: KnownFolders.Lookup? = text.flatMap(call.kernel.view.folders.lookUp)
    .flatMap { follows && $0.isLink ? nil : $0 }

  /// The absolute path without symbolic links, `.` and `..`; nil if a link such as `/proc/PID/fd/3` leads to a pipe or
  /// a file without a name.
  private(set) lazy var resolved: String? = text.flatMap {
    $0.isEmpty
      ? whole : lookup?.resolved ?? call.kernel.view.resolve(whole, follows: follows, in: call)
  }

  /// How the path resolves within the simulated `/proc` and `/sys`; nil if it cannot lead there.
  private(set) lazy var walk: ProcWalk? = ProcCalls(call).walk(self)

  /// The simulated disk on which the path lies, and the path's name on that disk; nil if it is on none.
  var diskEntry: (disk: NodeDisk, name: String)? {
    text == "" ? nil : resolved.flatMap(call.host.diskEntry)
  }

  /// The resolved path, if it lies in the node's writable overlay over the machine's or the image's files.
  var layerPath: String? { resolved.flatMap { call.host.layout.isInLayer($0) ? $0 : nil } }

  /// A descriptor of the supervisor for the real file that is at this location now.
  var handle: Descriptor? {
    if isDescriptor { return try? call.process.copy(of: descriptor) }
    if let resolved { return call.kernel.view.open(resolved) }
    // A magic link still leads to a file that has lost its name.
    guard let last = walk?.steps.last, case .magicLink(let real, _, _) = last.entry,
      whole.fileName == last.path.fileName
    else { return nil }
    return Descriptor.open("/proc/" + real, flags: Linux.pathOnly)
  }

  /// The real file that is at this location now; nil if there is none.
  var file: File? {
    let status: stat? =
      isDescriptor || resolved == nil ? handle?.status : resolved.flatMap(call.kernel.view.status)
    return status.map { File(status: $0, location: self) }
  }

  /// The directory that contains the path's last component.
  var folder: File? {
    guard let path = resolved.map(FileTree.folder) else { return nil }
    let location: Location = Location(path.isEmpty ? "/" : path, follows: true, in: call)
    location.resolved = location.text
    return location.file
  }

  /// Whether the file at this location was made in this run, judged by where it lies.
  ///
  /// Its real times cannot tell, since anything on the machine may change them.
  private func isOfRun(_ status: stat) -> Bool {
    // Pipes and sockets have no path.
    guard let path = resolved, path.hasPrefix("/") else { return !whole.hasPrefix("anon_inode:") }
    // The path of a message queue lies in a file system that is not mounted.
    if isDescriptor, call.kernel.view.status(of: path)?.inode != status.inode { return true }
    if layerPath != nil { return call.host.files.layer?.has(path) == true }
    // Folders and devices of the machine are mounted below these.
    if let top = (NodeLayout.temporaryFolders + ["/dev"]).first(where: path.isPath) {
      return call.kernel.view.status(of: top)?.st_dev == status.st_dev
    }
    return !path.isPath(within: NodePaths.scenario)
  }

  /// Handles a system call with the closure for where its path leads: `/proc` or `/sys`, a pseudo-terminal, or a real
  /// file.
  ///
  /// A path that names nothing in `/proc` or `/sys` fails. Without `atTerminal`, a pseudo-terminal is treated as a real
  /// path, at which there is nothing.
  func decide(
    inProc: (ProcWalk.ResolvedEntry) -> Treatment,
    atTerminal: ((TerminalCalls.Device) -> Treatment)? = nil,
    otherwise real: () -> Treatment = { .execute }
  ) -> Treatment {
    if let walk {
      switch walk.end {
      case .found(let found): return inProc(found)
      case .belowFile: return .failure(ENOTDIR)
      case .missing(let path) where !isDescriptor: return ProcCalls(call).miss(path)
      // A file stays open when its process has gone.
      case .missing: break
      case .outside: ProcCalls(call).prepare(toPass: walk)
      }
    }
    guard let atTerminal, let device = TerminalCalls(call).device(at: self) else { return real() }
    return atTerminal(device)
  }
}

extension CallContext {
  /// The path in the call's argument at an index, relative to the working directory.
  func path(_ index: Int, follows: Bool = true) -> Location {
    Location(thread.string(at: self[index]), follows: follows, in: self)
  }

  /// The location that an `…at` call names by a directory's descriptor at an index and a path in the next argument.
  ///
  /// A null path names the descriptor itself.
  func pathAt(_ index: Int, follows: Bool = true) -> Location {
    let text: Pointer<UInt8> = self[index + 1]
    return Location(
      text.isNull ? "" : thread.string(at: text), from: self[index], follows: follows, in: self)
  }

  /// The location that an `…at` call names by a descriptor and a path, with flags that may have `AT_SYMLINK_NOFOLLOW`.
  func pathAt(_ index: Int, flags: Int32) -> Location {
    pathAt(index, follows: flags & AT_SYMLINK_NOFOLLOW == 0)
  }

  /// The path in the call's argument at an index, for a call that does not follow a symbolic link at the path's end.
  func entry(_ index: Int) -> Location { path(index, follows: false) }

  func entryAt(_ index: Int) -> Location { pathAt(index, follows: false) }

  func location(of descriptor: Int32) -> Location {
    Location("", from: descriptor, follows: false, in: self)
  }
}
#endif
