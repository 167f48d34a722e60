#if os(Linux)
import CSupervisor
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// Lets gdb read a node's files, including those of its container image or layer, and its memory as it would be without
/// the supervisor's patches.
struct GDBFiles {
  private static let mostOpen: Int = 512
  /// The replies of gdb's file protocol for `ENOENT`, `EBADF`, `EINVAL` and `EROFS`.
  private static let (missing, unopened, invalid, readOnly): (String, String, String, String) = (
    "F-1,2", "F-1,9", "F-1,16", "F-1,1e"
  )

  /// The files that gdb has opened, by descriptor; the dictionary is never iterated.
  private var opened: [Int: Descriptor] = [:]
  private var code: (thread: pid_t, parts: [Mapping])?

  mutating func forgetMappings() { code = nil }

  /// Reads a range of a thread's memory for gdb, up to the first byte that cannot be read.
  ///
  /// Code comes from its file, which has none of the supervisor's patches.
  mutating func memory(_ range: Range<Int>, of thread: TracedThread) -> [UInt8] {
    if code?.thread != thread.identifier {
      let all: [Mapping] = ProcessFile("maps", of: thread.identifier).mappings(onlyShared: false)
      code = (thread.identifier, all.filter { $0.permissions == "r-xp" })
    }
    var bytes: [UInt8] = []
    while bytes.count < range.count {
      let address: Int = range.lowerBound + bytes.count
      let count: Int = min(range.count - bytes.count, Machine.pageSize - address % Machine.pageSize)
      guard let part: [UInt8] = thread.read(count, at: Pointer(address)) else { break }
      let original: [UInt8]? = code?.parts.first { $0.addresses.contains(address) }.flatMap {
        Self.original(count, at: $0.offset + address - $0.addresses.lowerBound, in: $0, of: thread)
      }
      bytes += original?.padded(to: count) ?? part
    }
    return bytes
  }

  private static func original(
    _ count: Int, at offset: Int, in part: Mapping, of thread: TracedThread
  ) -> [UInt8]? {
    if part.inode != 0 { return open(part.path, as: thread)?.bytes(at: offset, count: count) }
    // Ours is the same, and still has its section headers.
    guard part.path == "[vdso]", let own = orrery_vdso() else { return nil }
    return Array(UnsafeRawBufferPointer(start: own + offset, count: count))
  }

  /// Answers one of gdb's `vFile:` requests to open, read or close a file; returns the reply's text and binary data.
  mutating func answer(_ request: Substring, as thread: TracedThread) -> (String, [UInt8]) {
    let verb: Substring = request.prefix { $0 != ":" }
    let arguments: Substring = request.dropFirst(verb.count + 1)
    guard verb != "setfs" else { return ("F0", []) }
    guard verb != "open" else { return (open(arguments, as: thread), []) }
    guard ["close", "fstat", "pread"].contains(verb) else { return ("", []) }
    let numbers: [Int] = arguments.hexadecimalNumbers
    guard numbers.count == (verb == "pread" ? 3 : 1) else { return (Self.invalid, []) }
    guard let file = opened[numbers[0]] else { return (Self.unopened, []) }
    guard verb != "close" else {
      opened[numbers[0]] = nil
      return ("F0", [])
    }
    let data: [UInt8] =
      verb == "fstat"
      ? Self.status(of: file)
      : file.bytes(at: numbers[2], count: min(numbers[1], GDBLink.longestPacket))
    return ("F\(String(data.count, radix: 16));", data)
  }

  private mutating func open(_ arguments: Substring, as thread: TracedThread) -> String {
    let words: [Substring] = arguments.split(separator: ",")
    guard words.count == 3, case let digits = Array(words[0]), digits.count % 2 == 0,
      opened.count < Self.mostOpen
    else { return Self.invalid }
    let path: [UInt8] = stride(from: 0, to: digits.count, by: 2).map {
      UInt8(String(digits[$0...$0 + 1]), radix: 16) ?? 0
    }
    guard !path.contains(0) else { return Self.invalid }
    guard words[1].hexadecimalNumbers == [0] else { return Self.readOnly }
    guard let file = Self.open(FileName.text(of: path), as: thread) else { return Self.missing }
    opened[Int(file.number)] = file
    return "F" + String(file.number, radix: 16)
  }

  /// Opens a file for gdb as a thread sees it, but only a regular one: opening a pipe or a device would affect the run.
  private static func open(_ path: String, as thread: TracedThread) -> Descriptor? {
    let folder: String = "/proc/\(thread.identifier)"
    guard path != thread.executable else { return .open(folder + "/exe", flags: O_RDONLY) }
    guard !path.hasPrefix("/proc/") else {
      let name: String = path.fileName
      guard name == "maps" || name == "smaps" else { return nil }
      return Descriptor.open("\(folder)/\(name)", flags: O_RDONLY)
    }
    let view: FileView = FileView(of: thread.identifier, layout: NodeLayout())
    guard let file = view.open(view.whole(path, for: thread)), file.status.isRegular else {
      return nil
    }
    defer { withExtendedLifetime(file) {} }
    return Descriptor.open("/proc/self/fd/\(file.number)", flags: O_RDONLY)
  }

  /// Encodes a file's mode, size and modification time as the big-endian `struct stat` of gdb's protocol.
  private static func status(of file: Descriptor) -> [UInt8] {
    let status: stat = file.status
    var bytes: [UInt8] = Array(repeating: 0, count: 64)
    bytes[8..<12] = [UInt8](integer: UInt32(status.st_mode).bigEndian)[...]
    bytes[28..<36] = [UInt8](integer: Int64(status.st_size).bigEndian)[...]
    bytes[56..<60] = [UInt8](integer: UInt32(clamping: status.st_mtim.tv_sec).bigEndian)[...]
    return bytes
  }
}
#endif
