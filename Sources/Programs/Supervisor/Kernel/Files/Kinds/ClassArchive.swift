#if os(Linux)
import CSupervisor
import OrreryLinux
import OrreryPlatform

/// The class-data archive (AppCDS) of a JVM, which saves it much of its start.
///
/// Java expands a class path such as `libs/*` in the order of the directory's listing, and silently drops an archive
/// that was dumped with another order. So a JVM with an archive gets that archive's order of JAR files.
struct ClassArchive {
  private static let option: [UInt8] = Array("-XX:SharedArchiveFile=".utf8)
  private static let ending: [UInt8] = Array(".jar".utf8)
  private static let largestSize: Int = 1 << 30

  /// The position of each JAR file's name in the archive's class path.
  private var ranks: [[UInt8]: Int] = [:]

  /// Returns a listing in the order of the caller's archive; unchanged unless it has JAR files and the caller has one.
  static func ordering(_ entries: [DirectoryFile.Entry], for call: CallContext)
    -> [DirectoryFile.Entry]
  {
    guard entries.contains(where: { $0.name.suffix(ending.count) == ending[...] }),
      let ranks = ClassArchive(of: call)?.ranks
    else { return entries }
    return entries.sorted { ranks[$0.name] ?? .max < ranks[$1.name] ?? .max }
  }

  private init?(of call: CallContext) {
    let thread: pid_t = call.thread.identifier
    guard FileTree.link(at: "/proc/\(thread)/exe")?.hasSuffix("/java") == true else { return nil }
    // Options also come from variables such as `JAVA_TOOL_OPTIONS`, and the last one counts.
    let words: [UInt8] = ["environ", "cmdline"].flatMap { ProcessFile($0, of: thread).bytes }
    guard let start = words.ranges(of: Self.option).last?.upperBound,
      // Of `base:top`, only the top archive has the application's classes.
      let name = words[start...].prefix(while: { $0 != 0 && $0 != UInt8(ascii: " ") })
        .split(separator: UInt8(ascii: ":")).last,
      let file = call.kernel.view.reading(
        call.kernel.view.whole(FileName.text(of: name), for: call.thread))
    else { return nil }
    readNames(in: file.bytes(at: 0, count: min(file.status.st_size, Self.largestSize)))
  }

  /// Ranks the last components of the C strings that end in `.jar`, among which the class path's entries come first.
  private mutating func readNames(in bytes: [UInt8]) {
    let wanted: [UInt8] = Self.ending + [0]
    bytes.withUnsafeBytes { all in
      guard let base = all.baseAddress else { return }
      var done: Int = 0
      while let found = orrery_find(
        base + done, UInt(all.count - done), wanted, UInt(wanted.count))
      {
        let end: Int = found - base + Self.ending.count
        let start: Int =
          (all[done..<end].lastIndex { $0 == 0 || $0 == UInt8(ascii: "/") } ?? done - 1) + 1
        let name: [UInt8] = Array(all[start..<end])
        if ranks[name] == nil { ranks[name] = ranks.count }
        done = end
      }
    }
  }
}
#endif
