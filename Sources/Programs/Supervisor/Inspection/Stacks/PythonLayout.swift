/// Where one version of CPython on a 64-bit machine keeps what a stack is made of, in bytes from a struct's start.
///
/// The numbers are those of `offsetof` in each version's headers. From 3.13 on, `_PyRuntime` begins with a table of
/// the offsets in the private structs, which a patch release may move, so for interpreters, threads and frames the
/// numbers here are places in that table. Its own order changes with each version, so an unknown one stays unknown.
struct PythonLayout {
  typealias Interpreters = (first: Int, next: Int, threads: Int)
  typealias Threads = (next: Int, handle: Int, identifier: Int?, frame: Int)
  typealias Frames = (caller: Int, code: Int, instruction: Int, owner: Int?)
  /// The name is the qualified one from 3.11 on.
  typealias Codes = (firstLine: Int, file: Int, name: Int, lines: Int)
  /// From 3.11 on a code object ends with its instructions, the first few of which only set up the frame.
  typealias Bytecode = (start: Int, setup: Int, serial: Int?)

  /// The same in all versions: the type of any object, the length of a string or of bytes, and what follows that.
  static let object: (type: Int, length: Int, state: Int, bytes: Int) = (8, 16, 32, 32)
  static let instructionSize: Int = 2
  /// From 3.14 on a frame has flags in the low bits of its pointer to code.
  static let referenceTags: Int = 0b11
  /// The owner of a generator's or coroutine's frame, and the first of those whose frames only mark a call from C.
  private static let owners: (generator: Int, marker: Int) = (1, 3)
  /// The bits of a string's state: the bytes per character, whether these follow the header, and whether all are ASCII.
  private static let state: (width: Int, compact: Int, ascii: Int) = (0x1C, 0x20, 0x40)
  /// Functions that tell the versions without `Py_Version` apart, each with the first version that has it.
  private static let novelties: [(name: String, minor: Int)] = [
    ("Py_NewRef", 10), ("PyFrame_GetCode", 9), ("PyCode_NewWithPosOnlyArgs", 8),
  ]
  /// Functions that only debug builds and free-threaded builds have.
  private static let otherBuilds: [String] = ["_Py_NegativeRefcount", "_Py_MergeZeroLocalRefcount"]
  /// The level of a release candidate in `Py_Version`; until then layouts still change.
  private static let candidate: UInt8 = 0xC0
  private static let tableSize: Int = 512
  /// No struct is larger, so a table that says otherwise is damaged.
  private static let largestOffset: Int = 1 << 16

  let minor: Int
  private(set) var interpreter: Interpreters = (first: 32, next: 0, threads: 8)
  private(set) var thread: Threads = (next: 8, handle: 176, identifier: nil, frame: 24)
  /// In 3.11 and 3.12 a thread points to a struct on the C stack, which has the frame at this offset.
  private(set) var indirection: Int?
  private(set) var frame: Frames = (caller: 24, code: 32, instruction: 104, owner: nil)
  private(set) var code: Codes = (firstLine: 40, file: 104, name: 112, lines: 120)
  private(set) var bytecode: Bytecode?
  /// Where the characters of a string begin.
  private var starts: (ascii: Int, other: Int) = (ascii: 48, other: 72)

  init?(in memory: ProcessMemory, runtime: Int) {
    guard let minor: Int = Self.minor(in: memory),
      Self.otherBuilds.allSatisfy({ memory.symbol($0) == nil })
    else { return nil }
    self.minor = minor
    switch minor {
    case 8, 9: break
    case 10: frame.instruction = 96
    case 11:
      (interpreter, thread, frame) = ((40, 0, 16), (8, 152, 160, 56), (48, 32, 56, 69))
      (code, bytecode, indirection) = ((72, 112, 128, 136), (184, 168, nil), 8)
    case 12:
      (interpreter, thread, frame) = ((40, 0, 72), (8, 136, 144, 56), (8, 0, 56, 70))
      (code, bytecode, indirection) = ((68, 112, 128, 136), (192, 176, 92), 0)
    case 13:
      (interpreter, thread, frame) = ((40, 64, 72), (168, 192, 200, 184), (232, 240, 248, 264))
      (code, bytecode) = ((68, 112, 128, 136), (200, 184, 92))
    case 14:
      (interpreter, thread, frame) = ((40, 64, 72), (192, 216, 224, 208), (256, 264, 272, 288))
      (code, bytecode) = ((68, 112, 128, 136), (208, 192, 92))
    case 15:
      (interpreter, thread, frame) = ((40, 64, 72), (192, 240, 248, 208), (320, 328, 336, 352))
      (code, bytecode) = ((68, 112, 128, 136), (208, 192, 92))
    default: return nil
    }
    if minor >= 12 { starts = (ascii: 40, other: 56) }
    if minor >= 13, !lookUp(in: memory.bytes(Self.tableSize, runtime)) { return nil }
  }

  var frameSize: Int {
    max(
      max(frame.caller, frame.code, frame.instruction) + MemoryLayout<Int>.size,
      (frame.owner ?? 0) + 1)
  }

  var codeSize: Int { bytecode?.start ?? code.lines + MemoryLayout<Int>.size }

  func runsCode(_ copy: [UInt8]) -> Bool { owner(of: copy) < Self.owners.marker }

  /// The offset in bytes of the instruction that a frame is at; nil while the frame is being set up.
  func instruction(of copy: [UInt8], in object: [UInt8], at address: Int) -> Int? {
    guard let bytecode: Bytecode else {
      let last: Int = copy.field(Int32.self, at: frame.instruction)
      return last < 0 ? nil : last * (minor == 10 ? Self.instructionSize : 1)
    }
    let offset: Int = copy.field(Int.self, at: frame.instruction) &- address &- bytecode.start
    let setup: Int = object.field(UInt32.self, at: bytecode.setup) * Self.instructionSize
    return offset < (owner(of: copy) == Self.owners.generator ? 0 : setup) ? nil : offset
  }

  /// Where a string's characters begin and how many bytes each has; nil if they are stored elsewhere.
  func characters(inState state: Int) -> (start: Int, width: Int)? {
    let width: Int = (state & Self.state.width) >> Self.state.width.trailingZeroBitCount
    guard state & Self.state.compact != 0, width.nonzeroBitCount == 1 else { return nil }
    return (state & Self.state.ascii == 0 ? starts.other : starts.ascii, width)
  }

  private func owner(of copy: [UInt8]) -> Int {
    frame.owner.map { copy.field(UInt8.self, at: $0) } ?? 0
  }

  private static func minor(in memory: ProcessMemory) -> Int? {
    guard let address: Int = memory.symbol("Py_Version") else {
      return novelties.first { memory.symbol($0.name) != nil }?.minor
    }
    // The bytes are the level, the patch, the minor and the major version.
    guard let version: [UInt8] = memory.bytes(4, address), version[3] == 3, version[0] >= candidate
    else { return nil }
    return Int(version[2])
  }

  /// Replaces places in the table by the offsets that stand there; false if it is no such table.
  private mutating func lookUp(in table: [UInt8]?) -> Bool {
    guard let table: [UInt8], table.starts(with: "xdebugpy".utf8) else { return false }
    var isSound: Bool = true
    func at(_ place: Int) -> Int {
      let offset: Int = table.field(Int.self, at: place)
      isSound = isSound && (0..<Self.largestOffset).contains(offset)
      return offset
    }
    interpreter = (at(interpreter.first), at(interpreter.next), at(interpreter.threads))
    thread = (at(thread.next), at(thread.handle), thread.identifier.map(at), at(thread.frame))
    frame = (at(frame.caller), at(frame.code), at(frame.instruction), frame.owner.map(at))
    return isSound
  }
}

extension [UInt8] {
  /// A number in the copy of a struct; zero if the copy ends before it.
  func field<Value: FixedWidthInteger & BitwiseCopyable>(_: Value.Type, at offset: Int) -> Int {
    guard offset >= 0, offset <= count - MemoryLayout<Value>.size else { return 0 }
    return withUnsafeBytes {
      Int(truncatingIfNeeded: $0.loadUnaligned(fromByteOffset: offset, as: Value.self))
    }
  }
}
