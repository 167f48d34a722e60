#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform
import Synchronization

/// Logs which files of the user's project folder and of the scenario's folder one node looks up or reads, so that edits
/// made during the runs can be detected.
///
/// All of Orrery's worker processes append to one file, which `WorkspaceEdits` reads. The simulated programs cannot
/// notice that.
final class SightingLog {
  private struct Lookup: Hashable {
    let path: String
    let (follows, isRead): (Bool, Bool)
  }

  /// The observations of files that this process has already logged, by the log file's path, so that each is written
  /// once.
  private static let logged: Mutex<[String: Set<FileSighting>]> = Mutex([:])
  /// The system calls other than `open` whose result depends on a file's contents.
  private static let readingCalls: Set<String> = [
    "execve", "execveat", "link", "linkat", "rename", "renameat", "renameat2",
  ]
  /// The system calls after which a path may lead to another file of the user's.
  private static let renamingCalls: Set<String> = [
    "symlink", "symlinkat", "link", "linkat", "rename", "renameat", "renameat2",
  ]

  private let log: String
  /// The real folder that the node sees as `/scenario`.
  private let folder: String
  /// The paths, as the node sees them, of the user's files that have appeared in its directory listings.
  private var listed: Set<String> = []

  /// The lookups that have been logged since the node last changed a name, or began a test.
  private var repeated: Set<Lookup> = []
  private var latest: Lookup?

  /// Creates the logger of the user's files that one node uses; nil unless Orrery is watching those files for edits.
  init?(scenarioFolder: String) {
    guard let path = UserEnvironment.value(of: FileSighting.logVariable) else { return nil }
    (log, folder) = (path, MachineLinks.resolved(MachinePath.absolute(scenarioFolder)))
  }

  /// Logs a system call's path, which may be relative to a descriptor; call it before the kernel executes that call.
  func note(_ location: Location, in call: CallContext) {
    // The paths of a listing's entries are Orrery's own, and not the program's.
    guard let text = location.text, !text.isEmpty, call.name != "getdents64" else { return }
    let path: String = call.kernel.view.whole(text, in: location.descriptor, for: call.thread)
    let follows: Bool = location.follows
    let lookup: Lookup = Lookup(path: path, follows: follows, isRead: Self.isReading(call))
    if Self.renamingCalls.contains(call.name) {
      forgetLookups()
    } else if !repeated.insert(lookup).inserted, !path.isPath(within: "/proc") {
      return
    }
    latest = lookup
    // A path that is its own resolution passes no link.
    if location.lookup?.resolved == path { return add(path, isRead: lookup.isRead, on: call.host) }
    note(path, follows: follows, isRead: lookup.isRead, in: call)
  }

  /// Has the next lookup of each path examined again, although an interpreter repeats most of them many times.
  func forgetLookups() { repeated.removeAll() }

  /// Remembers the entries that a listing of a folder, given by its resolved path, has shown to the node.
  func noteListing(_ entries: [DirectoryFile.Entry], of path: String, on host: Host) {
    guard host.layout.isInWorkspace(path) || path.isPath(within: NodePaths.scenario) else { return }
    for entry in entries { listed.insert("\(path)/\(FileName.text(of: entry.name))") }
  }

  /// Logs that a node has read the executable of its newly started program, which no system call of that program names.
  func noteProgram(of host: Host) {
    guard let call = host.firstCall,
      let path = FileTree.link(at: "/proc/\(call.thread.identifier)/exe")
    else { return }
    add(path, isRead: true, on: host)
  }

  /// Logs that the node has looked up or read an absolute path, and that it has read each symbolic link on the way.
  private func note(_ path: String, follows: Bool, isRead: Bool, in call: CallContext) {
    let view: FileView = call.kernel.view
    let end: String? =
      view.passesLink(path)
      ? view.resolve(path, follows: follows, in: call) { self.add($0, isRead: true, on: call.host) }
      : Self.withoutDots(path)
    if let end { add(end, isRead: isRead, on: call.host) }
  }

  private static func isReading(_ call: CallContext) -> Bool {
    guard call.name == "open" || call.name == "openat" else {
      return readingCalls.contains(call.name)
    }
    let flags: Int32 = call[call.name == "open" ? 1 : 2]
    return flags & O_ACCMODE != O_WRONLY && flags & (O_TRUNC | Linux.pathOnly) == 0
  }

  /// Resolves a path that passes no symbolic link, which takes no system call.
  private static func withoutDots(_ path: String) -> String {
    var names: [Substring] = []
    for name in path.utf8.split(separator: UInt8(ascii: "/")).map(Substring.init) where name != "."
    {
      if name == ".." { _ = names.popLast() } else { names.append(name) }
    }
    return "/" + names.joined(separator: "/")
  }

  /// Translates a node's resolved path into the real machine's; nil unless it shows a file of the scenario's folder or
  /// of the user's project folder that the node has not replaced.
  private func realPath(of path: String, on host: Host) -> String? {
    if path.isPath(within: NodePaths.scenario), !host.layout.yielded.contains(NodePaths.scenario) {
      return folder + path.dropFirst(NodePaths.scenario.count)
    }
    guard host.layout.isInWorkspace(path), host.layout.isInLayer(path) else { return nil }
    return host.files.layer?.has(path) == true ? nil : path
  }

  private func add(_ path: String, isRead: Bool, on host: Host) {
    guard let real = realPath(of: path, on: host),
      !BytecodeCalls.leftovers.contains(where: path.hasBytes)
    else { return }
    if isRead { host.stalls.tests?.note(file: real) }
    let status: stat? = FileTree.status(of: real)
    // A file that has gone since the listing, such as an editor's swap file, was not asked for by name.
    guard status != nil || !listed.contains(path) else { return }
    // The user may create a missing file before the node's next lookup.
    if status == nil, let latest { repeated.remove(latest) }
    let kind: mode_t = (status?.st_mode ?? 0) & S_IFMT
    let hasContents: Bool = isRead && (kind == S_IFREG || kind == S_IFLNK)
    let sighting: FileSighting = FileSighting(
      path: real, kind: Int(kind),
      version: status.flatMap { hasContents ? FileVersion($0).text : nil } ?? "")
    guard Self.logged.withLock({ $0[log, default: []].insert(sighting).inserted }) else { return }
    // It is unbuffered, since a worker may fork or be killed at any time.
    Descriptor.open(log, flags: O_WRONLY | O_APPEND)?.put(sighting.record, at: 0)
  }
}
#endif
