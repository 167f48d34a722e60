/// Reads the frames of CPython's threads.
///
/// `_PyRuntime` leads to the interpreters, these to their threads, a thread to its innermost frame, and a frame to its
/// caller and its code object. That way is walked anew each time, since any part of it may have been freed.
///
/// A code object points to its name, its file and its table of lines. Decoding them is dear, so the result is kept by
/// the object's address. Equal pointers do not show that it still holds: the allocator gives the next code of the same
/// shape the same four addresses. So the bytes that were decoded are kept too, and compared once for each stack. From
/// 3.12 on an interpreter numbers its code objects, and in the main one that number saves the comparison.
struct PythonStacks: RuntimeStacks {
  /// The bytes that were at an address.
  private typealias Extract = (address: Int, bytes: [UInt8])

  private struct Code {
    /// The fields of the object that say which code it is.
    let identity: [Int]
    let extracts: [Extract]
    let function: String
    let file: String
    let owner: RuntimeFrame.Owner
    let lines: PythonLines
  }

  /// Bounds for lists that damage may have made circular, and for lengths.
  private static let mostInterpreters: Int = 64
  private static let mostThreads: Int = 4096
  private static let mostFrames: Int = 2048
  private static let longestObject: Int = 1 << 20
  /// A program that keeps compiling must not fill the supervisor's memory.
  private static let mostCodes: Int = 1 << 14

  private let memory: ProcessMemory
  private let runtime: Int
  private let layout: PythonLayout
  private let types: (code: Int, string: Int, bytes: Int)
  private var codes: [Int: Code] = [:]
  /// What was read for the present stack, whose frames share files and, in a recursion, code.
  private var fresh: [Int: [UInt8]] = [:]

  init?(in memory: ProcessMemory) {
    guard let runtime: Int = memory.symbol("_PyRuntime"),
      let layout: PythonLayout = PythonLayout(in: memory, runtime: runtime),
      let code: Int = memory.symbol("PyCode_Type"),
      let string: Int = memory.symbol("PyUnicode_Type"),
      let bytes: Int = memory.symbol("PyBytes_Type")
    else { return nil }
    (self.memory, self.runtime, self.layout, types) = (
      memory, runtime, layout, (code, string, bytes)
    )
  }

  mutating func frames(of thread: StoppedThread) -> [RuntimeFrame] {
    fresh.removeAll(keepingCapacity: true)
    var next: Int? = memory.pointer(at: runtime &+ layout.interpreter.first)
    for _ in 0..<Self.mostInterpreters {
      guard let interpreter: Int = next else { break }
      next = memory.pointer(at: interpreter &+ layout.interpreter.next)
      guard let frame: Int = innermostFrame(of: thread, in: interpreter) else { continue }
      // The main interpreter is the oldest, and so the last.
      guard let found: [RuntimeFrame] = frames(from: frame, isMain: next == nil) else { break }
      if !found.isEmpty { return found }
    }
    return []
  }

  /// Prefers the handle, which a fork keeps, whereas the identifier is wrong until the child has renewed it.
  private func innermostFrame(of thread: StoppedThread, in interpreter: Int) -> Int? {
    let fields: PythonLayout.Threads = layout.thread
    guard let key: Int = thread.handle == nil ? fields.identifier : fields.handle else {
      return nil
    }
    let size: Int = max(fields.next, fields.frame, key) + MemoryLayout<Int>.size
    var address: Int = memory.pointer(at: interpreter &+ layout.interpreter.threads) ?? 0
    for _ in 0..<Self.mostThreads {
      guard address != 0, let state: [UInt8] = memory.bytes(size, address) else { break }
      address = state.field(Int.self, at: fields.next)
      guard state.field(Int.self, at: key) == thread.handle ?? thread.identifier else { continue }
      var frame: Int = state.field(Int.self, at: fields.frame)
      if let offset: Int = layout.indirection { frame = memory.pointer(at: frame &+ offset) ?? 0 }
      // The state of a thread that has not yet started can bear its creator's name, but has no frame.
      if frame != 0 { return frame }
    }
    return nil
  }

  /// Nil if a part is unreadable; leaves out the frames that have no line or that a traceback would not show.
  private mutating func frames(from innermost: Int, isMain: Bool) -> [RuntimeFrame]? {
    let fields: PythonLayout.Frames = layout.frame
    var (next, found): (Int, [RuntimeFrame]) = (innermost, [])
    for _ in 0..<Self.mostFrames where next != 0 {
      guard let frame: [UInt8] = memory.bytes(layout.frameSize, next) else { return nil }
      next = frame.field(Int.self, at: fields.caller)
      guard layout.runsCode(frame) else { continue }
      let address: Int = frame.field(Int.self, at: fields.code) & ~PythonLayout.referenceTags
      guard let object: [UInt8] = read(layout.codeSize, at: address),
        object.field(Int.self, at: PythonLayout.object.type) == types.code,
        let code: Code = code(object, at: address, isMain: isMain)
      else { return nil }
      guard let offset: Int = layout.instruction(of: frame, in: object, at: address),
        let distance: Int = code.lines.line(at: offset)
      else { continue }
      let line: Int = object.field(Int32.self, at: layout.code.firstLine) &+ distance
      found.append(
        RuntimeFrame(function: code.function, file: code.file, line: line, owner: code.owner))
    }
    return found
  }

  private mutating func code(_ object: [UInt8], at address: Int, isMain: Bool) -> Code? {
    let name: Int = object.field(Int.self, at: layout.code.name)
    let file: Int = object.field(Int.self, at: layout.code.file)
    let lines: Int = object.field(Int.self, at: layout.code.lines)
    let serial: Int =
      layout.bytecode?.serial.map { isMain ? object.field(UInt32.self, at: $0) : 0 } ?? 0
    let identity: [Int] = [name, file, lines, serial]
    if let known: Code = codes[address], known.identity == identity,
      serial != 0 || known.extracts.allSatisfy({ read($0.bytes.count, at: $0.address) == $0.bytes })
    {
      return known
    }
    var extracts: [Extract] = []
    guard let function: String = string(at: name, noting: &extracts),
      let path: String = string(at: file, noting: &extracts),
      let table: [UInt8] = contents(
        of: lines, type: types.bytes, from: PythonLayout.object.bytes, width: 1, noting: &extracts)
    else { return nil }
    let parts: [Substring] = path.split(separator: "/")
    if codes.count >= Self.mostCodes { codes.removeAll() }
    codes[address] = Code(
      identity: identity, extracts: extracts, function: function, file: String(parts.last ?? ""),
      owner: owner(of: path, parts: parts), lines: PythonLines(table, minor: layout.minor))
    return codes[address]
  }

  private func owner(of path: String, parts: [Substring]) -> RuntimeFrame.Owner {
    if path.hasPrefix("<"), path.hasSuffix(">") { return path == "<string>" ? .program : .runtime }
    if path.hasPrefix("/orrery/hooks/") { return .runtime }
    if parts.contains("site-packages") || parts.contains("dist-packages") { return .package }
    let isLibrary: Bool = zip(parts, parts.dropFirst()).contains {
      ["lib", "lib64"].contains($0)
        && ["python3.\(layout.minor)", "python3\(layout.minor).zip"].contains($1)
    }
    return isLibrary ? .runtime : .program
  }

  private mutating func string(at address: Int, noting extracts: inout [Extract]) -> String? {
    guard let state: Int = memory.number(UInt8.self, at: address &+ PythonLayout.object.state),
      let (start, width): (Int, Int) = layout.characters(inState: state),
      let bytes: [UInt8] = contents(
        of: address, type: types.string, from: start, width: width, noting: &extracts)
    else { return nil }
    let scalars: [Unicode.Scalar] = stride(from: 0, to: bytes.count, by: width).map { first in
      Unicode.Scalar(bytes[first..<first + width].reversed().reduce(0) { $0 << 8 | UInt32($1) })
        ?? "\u{FFFD}"
    }
    return String(String.UnicodeScalarView(scalars))
  }

  /// The elements of a string or of bytes; notes the object without its count of references, which keeps changing.
  private mutating func contents(
    of address: Int, type: Int, from start: Int, width: Int, noting extracts: inout [Extract]
  ) -> [UInt8]? {
    let skipped: Int = PythonLayout.object.type
    guard let length: Int = memory.number(Int.self, at: address &+ PythonLayout.object.length),
      (0...Self.longestObject).contains(length),
      let bytes: [UInt8] = read(start - skipped + length * width, at: address &+ skipped),
      bytes.field(Int.self, at: 0) == type
    else { return nil }
    extracts.append((address &+ skipped, bytes))
    return bytes.suffix(length * width)
  }

  private mutating func read(_ count: Int, at address: Int) -> [UInt8]? {
    if let bytes: [UInt8] = fresh[address], bytes.count == count { return bytes }
    fresh[address] = memory.bytes(count, address)
    return fresh[address]
  }
}
