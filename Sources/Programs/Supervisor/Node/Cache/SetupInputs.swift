#if os(Linux)
import CSupervisor
import OrreryBase
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// The paths that a node's setup command has looked at, each with a fingerprint of its state before the command began.
///
/// The fingerprints come from a witness: an identical second node, whose program is started but never runs. So checking
/// them later needs no knowledge of mounts, overlays and images, and the files that the command has made itself are
/// simply missing.
final class SetupInputs {
  /// How the command has used a path; an input is recorded as this character followed by the path.
  private enum Use: Character {
    case status = "s"
    case content = "c"
    case listing = "l"
  }

  private static let statusCalls: Set<String> = [
    "stat", "lstat", "newfstatat", "statfs", "access", "faccessat", "faccessat2", "readlink",
    "readlinkat", "chdir", "getdents64",
  ]
  /// The size above which an installed file is not read, but fingerprinted by its inode, size and ctime.
  private static let largestRead: Int = 1 << 20
  /// The longest chain of interpreters that is followed from a program, which is as long as Linux allows.
  private static let mostInterpreters: Int = 5

  let witness: Host
  private(set) var paths: [String] = []
  private(set) var fingerprints: [String] = []
  private var known: Set<String> = []

  init(witness: Host) { self.witness = witness }

  /// Records a system call's path, which may be relative to a descriptor; call it before the kernel executes that call.
  func note(_ text: String, from descriptor: Int32, follows: Bool, in call: CallContext) {
    let isExec: Bool = call.name.hasPrefix("execve")
    // What has been opened is known already.
    guard !text.isEmpty || isExec || call.name == "getdents64" else { return }
    let path: String = call.kernel.view.whole(text, in: descriptor, for: call.thread)
    guard !isExec else { return note(program: path, in: call) }
    let use: Use =
      text.isEmpty ? .listing : Self.statusCalls.contains(call.name) ? .status : .content
    note(path, as: use, follows: follows, in: call)
  }

  /// Records an executed program and its interpreters (`#!` or the ELF loader), which Linux opens without a system
  /// call.
  func note(program: String, in call: CallContext) {
    var next: String? = program
    for _ in 0...Self.mostInterpreters {
      guard let path = next.map({ call.kernel.view.whole($0, for: call.thread) }),
        let end = note(path, as: .content, follows: true, in: call)
      else { return }
      next = call.kernel.view.reading(end).flatMap(Self.interpreter)
    }
  }

  /// Records a path and the entries through which it is resolved, and returns the resolved path.
  @discardableResult
  private func note(_ path: String, as use: Use, follows: Bool, in call: CallContext) -> String? {
    let end: String? = call.kernel.view.resolve(path, follows: follows, in: call) {
      self.add($0, as: .status)
    }
    if let end { add(end, as: use) }
    return end
  }

  /// Records a resolved path with its fingerprint, unless it lies on the node's disk or in `/proc`, `/sys` or `/dev`.
  ///
  /// The disk is compared as a whole, and the kernel's folders are simulated.
  private func add(_ path: String, as use: Use) {
    guard witness.layout.name(onDisk: path) == nil,
      !["/proc", "/sys", "/dev"].contains(where: path.isPath),
      case let input = "\(use.rawValue)\(path)", known.insert(input).inserted
    else { return }
    paths.append(input)
    fingerprints.append(fingerprint(of: input))
  }

  /// Whether the paths that a setup command once looked at still have their recorded fingerprints, on a node where the
  /// command has not run.
  func confirms(_ paths: [String], _ fingerprints: [String]) -> Bool {
    paths.elementsEqual(fingerprints) { fingerprint(of: $0) == $1 }
  }

  private func fingerprint(of input: String) -> String {
    guard let call = witness.firstCall else { preconditionFailure("a witness has its program") }
    let use: Use? = input.first.flatMap(Use.init)
    let location: Location = Location(String(input.dropFirst()), follows: false, in: call)
    guard let path = location.resolved, let file = location.file else { return "" }
    let (status, real): (stat, String) = (file.status, call.thread.real(path))
    let time: Int64 = AttributeCalls(call).attributes(of: file).modified
    let facts: String = "\(path) \(status.st_mode) \(status.st_uid) \(status.st_gid) \(time) "
    if status.isDirectory {
      guard use == .listing else { return facts }
      let names: [String] = FileTree.names(in: real).filter {
        !BytecodeCalls(call).hides($0, in: path) && $0 != ".orrery"
      }
      return facts
        + names.map { "\($0)/\((FileTree.status(of: "\(real)/\($0)")?.st_mode ?? 0) & S_IFMT)/" }
        .joined()
    }
    guard status.isRegular else { return facts + (FileTree.link(at: real) ?? "") }
    guard use == .content else { return facts + "\(status.st_size)" }
    // Each process has its own copy of `/etc`.
    let isRead: Bool =
      status.st_size <= Self.largestRead || file.isMadeByRun
      || [NodePaths.scenario, "/etc"].contains(where: path.isPath)
    let content: String =
      isRead ? "\(orrery_checksum(FileName.bytes(of: real)))" : "\(FileIdentity(status))"
    return facts + "\(status.st_size) \(content) \(ExtendedAttributes(at: real).bytes)"
  }

  private static func interpreter(of file: Descriptor) -> String? {
    let head: [UInt8] = file.bytes(at: 0, count: 256)
    if head.starts(with: "#!".utf8) {
      return head.dropFirst(2).split(whereSeparator: " \t\n\0".utf8.contains).first.map {
        FileName.text(of: $0)
      }
    }
    let number = { (offset: Int, size: Int) -> Int in
      file.bytes(at: offset, count: size).reversed().reduce(0) { $0 << 8 | Int($1) }
    }
    guard head.starts(with: "\u{7f}ELF".utf8) else { return nil }
    // `e_phoff`, `e_phnum` and `PT_INTERP`, whose `p_offset` follows.
    let headers: [Int] = (0..<min(number(56, 2), 64)).map { number(32, 4) + 56 * $0 }
    return headers.first { number($0, 4) == 3 }.map { header in
      FileName.text(of: file.bytes(at: number(header + 8, 4), count: 4_096).prefix { $0 != 0 })
    }
  }
}

extension Host {
  /// A call context for the first thread of the node's newly started program, in which to resolve paths as it would.
  ///
  /// It is nil if no program has been started.
  var firstCall: CallContext? {
    guard let kernel = program?.kernel, let thread = kernel.table.threads.first else { return nil }
    return CallContext(thread: thread, kernel: kernel)
  }
}
#endif
