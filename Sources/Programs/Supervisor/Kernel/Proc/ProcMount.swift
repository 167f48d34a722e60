#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// Manages the two tmpfs mounts that stand at a server's `/proc` and `/sys`, and hold real copies of simulated entries.
///
/// Most calls are answered without them. An entry is made there just before a call that needs a real file: `open`,
/// `chdir`, or one that follows a magic link. Between such calls `self` and `thread-self` lead to folders with only the
/// magic links, which are right for every process and so serve untrapped calls too.
final class ProcMount {
  /// The path at which a node has the machine's real `/proc` mounted.
  static let real: String = "/orrery/proc"
  /// The symbolic links in a node's `/dev`, with their targets.
  static let deviceLinks: [(path: String, target: String)] = [
    ("dev/fd", "/proc/self/fd"), ("dev/stdin", "/proc/self/fd/0"),
    ("dev/stdout", "/proc/self/fd/1"),
    ("dev/stderr", "/proc/self/fd/2"),
  ]
  private static let ownLinks: [String] = ["self", "thread-self"]
  /// How many new entries are created in the mounts before stale ones are removed; each such sweep looks at all
  /// entries.
  private static let mostEntries: Int = 2_000

  /// Whether the program has ever opened any entry of `/proc` or `/sys`, and whether it has opened a folder there.
  private(set) var hasOpened: (entry: Bool, folder: Bool) = (false, false)
  /// Whether the program has made a symbolic link into `/sys`, after which any path may lead there.
  var hasLinksToSys: Bool = false
  /// When the program made its first system call, by the monotonic clock.
  let start: RawInstant
  private let view: FileView
  private let root: Descriptor?
  private let prefix: String
  private var made: [String] = []
  /// Which of the links `/proc/self` and `/proc/thread-self` have been pointed at one process's folder for a system
  /// call, and must be reset after it.
  private var turnedLinks: [String] = ProcMount.ownLinks
  private var limit: Int = ProcMount.mostEntries
  /// How much of the program's processor time has been attributed to its threads so far.
  private var charged: RawDuration = 0

  init(in view: FileView, at start: RawInstant) {
    let root: Descriptor? = view.open("/")
    self.view = view
    (self.root, self.start, prefix) = (root, start, "/proc/self/fd/\(root?.number ?? -1)")
    for name in Self.ownLinks {
      mkdir("\(prefix)/proc/.\(name)", 0o755)
      for link in ["exe", "cwd", "root", "fd", "ns"] {
        symlink("\(Self.real)/\(name)/\(link)", "\(prefix)/proc/.\(name)/\(link)")
      }
    }
    restoreOwnLinks()
  }

  /// The path in `/proc` or `/sys` of an open file, given the text of its real descriptor's link; nil for any other
  /// file.
  func path(behind link: @autoclosure () -> String?) -> String? {
    guard hasOpened.entry, let path = link(), ["/proc", "/sys"].contains(where: path.isPath) else {
      return nil
    }
    let mark: String = " (deleted)"
    return path.hasSuffix(mark) ? String(path.dropLast(mark.count)) : path
  }

  /// Adds the processor time since the program's previous system call to the figures of a thread and its process.
  ///
  /// `total` is the processor time that the whole program has used so far.
  func charge(_ thread: TracedThread, until total: RawDuration) {
    thread.traits.processorTime += total - charged
    thread.process.traits.processorTime += total - charged
    charged = total
  }

  /// Creates the real entries along a path that a system call is about to open.
  ///
  /// Call `restoreOwnLinks` after that system call.
  func prepare(toOpen walk: ProcWalk) {
    for step in walk.steps { make(step) }
    for name in Self.ownLinks where walk.steps.contains(where: { $0.path == "/proc/\(name)" }) {
      turnedLinks.append(name)
    }
    hasOpened.entry = true
    if case .found(let step) = walk.end, step.entry.isFolder { hasOpened.folder = true }
  }

  /// Creates the real entries along a path that enters `/proc` and leaves it again, so that the kernel can follow it.
  func prepare(toPass walk: ProcWalk) {
    for step in walk.steps {
      guard Self.ownLinks.contains(where: { step.path == "/proc/\($0)" }) else {
        make(step)
        continue
      }
      if case .link(let target) = step.entry, step.path == "/proc/self" {
        link("/proc/.self/task", to: "../\(target)/task")
      }
    }
  }

  func restoreOwnLinks() {
    for name in turnedLinks { link("/proc/\(name)", to: ".\(name)") }
    turnedLinks = []
  }

  /// Removes the entries of processes, threads and descriptors that are gone, once there are many.
  func sweep(keeping exists: (String) -> Bool) {
    guard made.count > limit else { return }
    var kept: [String] = []
    // A folder was made before its entries.
    for path in made.reversed() {
      if exists(path) { kept.append(path) } else if isInside(path) { remove(prefix + path) }
    }
    (made, limit) = (kept.reversed(), Self.mostEntries + 2 * kept.count)
  }

  /// Whether the parent folder of a path can be reached without a symbolic link.
  ///
  /// A link that the program has put there would lead the supervisor to the real machine's files.
  private func isInside(_ path: String) -> Bool { !view.passesLink(FileTree.folder(of: path)) }

  private func make(_ step: ProcWalk.ResolvedEntry) {
    guard isInside(step.path) else { return }
    let isNew: Bool
    switch step.entry {
    case .folder: isNew = mkdir(prefix + step.path, 0o755) == 0
    case .link(let target): isNew = link(step.path, to: target)
    case .magicLink(let real, _, _): isNew = link(step.path, to: "\(Self.real)/\(real)")
    case .file(let read, _):
      // Each open file has an inode of its own, so that no other reader changes what it is in the middle of.
      isNew = unlink(prefix + step.path) != 0
      let file: Descriptor? = Descriptor.open(prefix + step.path, flags: O_WRONLY | O_CREAT)
      file?.put(read(), at: 0)
    }
    if isNew { made.append(step.path) }
  }

  /// Creates or replaces a symbolic link in the mount, and returns whether its name is new.
  @discardableResult
  private func link(_ path: String, to target: String) -> Bool {
    guard isInside(path) else { return false }
    let isNew: Bool = unlink(prefix + path) != 0
    symlink(target, prefix + path)
    return isNew
  }
}
#endif
