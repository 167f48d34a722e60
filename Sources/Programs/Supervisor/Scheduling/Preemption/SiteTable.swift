#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform
import Synchronization

/// A point in a program's code, such as a lock or a shared store, at which a thread can be delayed to provoke a race.
struct Site: Sendable {
  enum Kind {
    case synchronization, store, other
    /// A call of `exit`, which would cut the process's other threads short.
    case exit
  }

  let kind: Kind
  /// A number that identifies the site, and is the same in every run.
  let key: UInt64
  let function: String
  /// Looks up the site's source file and line, as `FILE:LINE`.
  var source: @Sendable () -> String? = { nil }
}

/// The preemption sites in the machine code of one file: calls, atomic instructions, and memory accesses outside the
/// stack.
///
/// A lock is a site where it is called, so each caller has a breakpoint and a count of its own.
final class SiteTable: Sendable {
  /// A point in the code at which a thread can be delayed, with the instruction that gets its breakpoint.
  typealias Placed = (site: Site, code: CodeFunction)

  /// The substrings by which a function's name marks it as a lock or another synchronization operation.
  private static let synchronizationWords: [String] = [
    "mutex", "lock", "cond_", "condition_variable", "condvar", "sem_", "barrier_wait", "atomic",
    "once", "sync.", "__aarch64_",
    "runtime.chan", "runtime.select", "runtime.closechan", "runtime.newproc",
  ]
  /// The C library's synchronization functions and `exit`, whose entries serve as preemption sites in a library whose
  /// code is not searched for sites.
  private static let primitives: Set<String> = [
    "pthread_mutex_lock", "pthread_rwlock_rdlock", "pthread_rwlock_wrlock", "pthread_cond_wait",
    "pthread_cond_timedwait", "pthread_cond_signal", "pthread_cond_broadcast", "sem_wait",
    "sem_post", "exit",
  ]

  /// The function of Rust's standard library into which an optimised build inlines the closure of a thread.
  private static let rustThreadBody: String = "__rust_begin_short_backtrace"
  /// The crates that Rust's standard library and test harness bring along.
  private static let cratesOfRust: Set<String> = [
    "test", "getopts", "hashbrown", "gimli", "addr2line", "object", "miniz_oxide", "rustc_demangle",
  ]

  /// The length assumed for a file's last function, whose end no later symbol marks.
  private static let longestLastFunction: Int = 65_536

  /// The first instruction of each function that is searched for sites, in the order of their offsets.
  let entries: [CodeFunction]
  let libraryLocks: [Placed]
  /// The offset of the flag that asks a goroutine to yield, within Go's `g` struct; nil for other languages.
  let preemptionField: Int?

  private let file: Descriptor?
  private let salt: UInt64
  private let isGo: Bool
  private let bodies: [Int: (entry: CodeFunction, end: Int)]
  private let callees: [Int: String]
  /// The sites found so far, by the offset of their function and by their own; a function is decoded when it first
  /// runs.
  private let decoded: Mutex<(byEntry: [Int: [Placed]], byOffset: [Int: Placed])>

  init(of table: FunctionTable, in code: CodeFile, readFrom original: Descriptor) {
    (salt, isGo) = (Digest(of: Array(table.name.utf8)).value, table.isGo)
    var extents: [Range<Int>] = table.isSearched ? code.functionExtents : []
    // Go has no unwind tables, and other programs can be built without.
    if table.isGo || extents.count < table.own.count / 2 {
      extents = Self.extents(of: table.functions)
    }
    let isRust: Bool =
      !table.isGo && table.functions.contains { strstr($0.name, Self.rustThreadBody) != nil }
    let all: [(entry: CodeFunction, end: Int)] = extents.compactMap { extent in
      Self.entry(at: extent.lowerBound, of: table, in: code, isRust: isRust).map {
        ($0, extent.upperBound)
      }
    }
    bodies = Dictionary(all.map { ($0.entry.offset, $0) }) { $1 }
    entries = bodies.values.map(\.entry).sorted { $0.offset < $1.offset }
    file = all.isEmpty ? nil : Descriptor.open("/proc/self/fd/\(original.number)", flags: O_RDONLY)
    callees =
      all.isEmpty
      ? [:]
      : table.byOffset.mapValues(\.name).merging(code.imports.map { ($0.offset, $0.name) }) { $1 }
    preemptionField = extents.first { table.byOffset[$0.lowerBound]?.name == "runtime.preemptone" }
      .flatMap { SiteCode.flagField(setBy: $0, in: code) }
    libraryLocks = table.functions.filter { all.isEmpty && Self.primitives.contains($0.name) }.map {
      (
        Site(
          kind: $0.name == "exit" ? .exit : .synchronization,
          key: Digest(of: Array($0.name.utf8)).value, function: $0.name),
        $0
      )
    }
    decoded = Mutex(([:], Dictionary(libraryLocks.map { ($0.code.offset, $0) }) { $1 }))
  }

  private static func extents(of functions: [CodeFunction]) -> [Range<Int>] {
    let starts: [Int] = Set(functions.map(\.offset)).sorted()
    return zip(starts, starts.dropFirst() + starts.suffix(1).map { $0 + longestLastFunction }).map {
      $0..<$1
    }
  }

  /// Returns the function that begins at an offset, or nil if it is part of a runtime or a sanitizer and so gets no
  /// sites.
  ///
  /// Templates of C++'s standard library do get sites, since the program's closures are inlined there. Rust's tests are
  /// not optimised, and run thousands of its library's functions; each call of one is a site in the caller.
  private static func entry(
    at offset: Int, of table: FunctionTable, in code: CodeFile, isRust: Bool
  )
    -> CodeFunction?
  {
    let head: Int = code.number(Int.self, at: offset)
    guard let known = table.byOffset[offset] else {
      let name: String = "\(table.name)+0x\(String(offset, radix: 16))"
      return BreakpointCode.canStep(over: head)
        ? CodeFunction(name: name, package: nil, offset: offset, head: head) : nil
    }
    let isForeign: Bool =
      table.isGo
      ? known.package == nil || known.name == "\(known.package ?? "").init"
      : known.name.hasPrefix("__")
        || isRust && known.package.map(cratesOfRust.contains) != false
          && strstr(known.name, rustThreadBody) == nil
    return isForeign ? nil : known
  }

  /// The instructions of the executable or library that may have a breakpoint, in no order: function entries, and the
  /// points found so far at which threads can be delayed.
  var instructions: [CodeFunction] { entries + decoded.withLock { $0.byOffset.values.map(\.code) } }

  func entry(at offset: Int) -> CodeFunction? { bodies[offset]?.entry }

  func site(at offset: Int) -> Placed? { decoded.withLock { $0.byOffset[offset] } }

  func sites(ofFunctionAt offset: Int) -> [Placed] {
    if let known = decoded.withLock({ $0.byEntry[offset] }) { return known }
    guard let file, let (entry, end) = bodies[offset] else { return [] }
    let all: [Placed] = CodeFile.reading(file) { decode(entry, until: end, in: $0) } ?? []
    decoded.withLock {
      $0.byEntry[offset] = all
      for placed in all { $0.byOffset[placed.code.offset] = placed }
    }
    return all
  }

  private func decode(_ entry: CodeFunction, until end: Int, in code: CodeFile) -> [Placed] {
    SiteCode.all(in: entry.offset..<end, of: code).compactMap { offset, effect in
      guard let kind = kind(of: effect, in: code) else { return nil }
      let site: Site = Site(kind: kind, key: salt &+ UInt64(offset), function: entry.name) {
        [self] in
        file.flatMap { CodeFile.reading($0) { source(at: offset, in: $0) } } ?? nil
      }
      return (
        site,
        CodeFunction(
          name: entry.name, package: nil, offset: offset, head: code.number(Int.self, at: offset))
      )
    }
  }

  private func kind(of effect: SiteCode.Effect, in code: CodeFile) -> Site.Kind? {
    switch effect {
    case .atomic: return .synchronization
    case .store: return .store
    case .load, .call(nil): return .other
    case .call(let target?):
      guard
        let name = callees[target]
          ?? SiteCode.slot(ofStubAt: target, in: code).flatMap({ callees[$0] })
        // Go's table has no function in assembly, such as the one that grows a stack; none is a safe point.
      else { return isGo ? nil : .other }
      // A generic search would take 7 % of a campaign of etcd.
      let lowered: String = name.lowercased()
      let has = { (word: String) -> Bool in strstr(lowered, word) != nil }
      return Self.synchronizationWords.contains(where: has)
        && !["unlock", "block", "clock"].contains(where: has)
        ? .synchronization : .other
    }
  }

  private func source(at offset: Int, in code: CodeFile) -> String? {
    guard !isGo else {
      return GoFunctions.sourceLine(at: offset, in: code).map { "\($0.file):\($0.line)" }
    }
    let own: [ThreadPlace.Frame] = code.sourceFrames(at: offset).compactMap(StackReader.ownFrame)
    guard let inner = own.first, let line = inner.source else { return nil }
    return inner.function == site(at: offset)?.site.function ? line : "`\(inner.function)`, \(line)"
  }
}
#endif
